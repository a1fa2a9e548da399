//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// repairResult is what `novatui repair` has made of a harmful mutation.
type repairResult struct {
	tried, works, hasChangedFiles bool
	// wrong has what must never happen, whether the repair works or not.
	wrong findings
}

func (r repairResult) String() string {
	switch {
	case !r.tried:
		return ""
	case r.works:
		return "repaired"
	}
	return "not repaired"
}

// repair runs `novatui repair` on a mutated cluster, and judges it with kubectl and etcd's client.
func (m *mutator) repair(mu mutation) repairResult {
	before, files := m.poll(), m.readAllFiles()
	out, err := m.operate(repairCommand)
	m.note("$ %s\n%s", repairCommand, out)
	r, limit := repairResult{tried: true}, time.Duration(0)
	switch {
	case err != nil:
	case strings.Contains(unwrap(out), "Deploys were not verified"):
		limit = reviveLimit + time.Minute // That is what it has asked for.
	default:
		limit = reviveLimit // The judge's own requests can time out on a busy machine.
	}
	harm := m.waitFor(limit, func() error {
		if harm := m.findHarm(mu.nodes).harm; len(harm) > 0 {
			return fmt.Errorf("%s", strings.Join(harm, "; "))
		}
		return nil
	})
	r.works = harm == nil
	r.wrong.require(err != nil || r.works, "exit status 0, but: %v", harm)
	for _, node := range before.ready {
		r.wrong.require(r.works || slices.Contains(m.poll().ready, node), "the API server of %s was ready before", node)
	}
	for node, now := range m.readAllFiles() {
		changed := listChangedFiles(files[node], now)
		r.hasChangedFiles = r.hasChangedFiles || len(changed) > 0
		r.wrong.require(len(changed) == 0 || slices.Contains(mu.nodes, node), "files of %s have changed: %s", node, changed)
	}
	return r
}

// A share of the harmful mutations must be repaired. A pair needs two repairs, so its share is about the square.
const (
	repairedPercent      = 90
	repairedPairsPercent = 80
)

// judgeRepairs requires a percentage of the repairs to work. It is rounded down, but not to none.
func judgeRepairs(scores []score, percent int) (f findings) {
	var tried, repaired, wrong int
	for _, s := range scores {
		if s.repair.tried {
			tried, wrong = tried+1, wrong+min(len(s.repair.wrong), 1)
		}
		if s.repair.works {
			repaired++
		}
	}
	fmt.Printf("repaired: %d of %d; worse, falsely reported or with changes on another node: %d\n", repaired, tried, wrong)
	floor := max(min(tried, 1), tried*percent/100)
	f.require(repaired >= floor, "%d of %d harmful mutations are repaired, want %d", repaired, tried, floor)
	f.require(wrong == 0, "a repair must make nothing worse, claim no false success, and change no other node")
	return f
}

func TestJudgeOfRepairsHasAFloor(t *testing.T) {
	for _, c := range []struct {
		works, fails int
		passes       bool
	}{{25, 1, true}, {22, 4, false}, {3, 1, true}, {2, 2, false}, {0, 1, false}} {
		scores := slices.Concat(
			slices.Repeat([]score{{repair: repairResult{tried: true, works: true}}}, c.works),
			slices.Repeat([]score{{repair: repairResult{tried: true}}}, c.fails))
		if found := judgeRepairs(scores, repairedPercent); (len(found) == 0) != c.passes {
			t.Errorf("%d work and %d fail: got %q, want success: %t", c.works, c.fails, found, c.passes)
		}
	}
}
