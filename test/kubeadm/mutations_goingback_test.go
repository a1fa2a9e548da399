//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// The shares of the harmful edits that must be repaired.
const (
	recordedPercent   = 95
	unrecordedPercent = 85
)

// startLimitOfEdit lets a node start on a busy machine, so that a slow start does not count as harm.
const startLimitOfEdit = time.Minute

func TestEditsOnOneNode(t *testing.T) { repairEdits(t, 1) }

func TestEditsOnAllNodes(t *testing.T) { repairEdits(t, 3) }

// repairEdits has `novatui repair` mend COUNT mutations of SEED, each on every node. The first half meets nodes with a record.
func repairEdits(t *testing.T, nodes int) {
	t.Helper()
	if os.Getenv("COUNT") == "" {
		labtest.OnlyFull(t)
	}
	only, onlyErr := regexp.Compile(os.Getenv("ONLY"))
	count, countErr := readNumber("COUNT", 100)
	seed, seedErr := readNumber("SEED", 1)
	if err := errors.Join(onlyErr, countErr, seedErr); err != nil {
		t.Fatal(err)
	}
	scores := make([]score, count)
	var taken atomic.Int64
	var wg sync.WaitGroup
	for _, place := range kit.Places() {
		wg.Go(func() {
			t.Run(fmt.Sprint("cluster-", place), func(t *testing.T) {
				m := startMutator(startCluster(t, place, nodes), place)
				drawn := slices.DeleteFunc(drawMutations(m.listEdits(), slices.Concat(editKinds, faultKinds), uint64(seed)), func(mu mutation) bool { return len(mu.nodes) < nodes })
				for i := int(taken.Add(1)) - 1; i < min(count, len(drawn)); i = int(taken.Add(1)) - 1 {
					if only.MatchString(drawn[i].name) {
						scores[i] = m.playEdit(t, drawn[i], i < count/2)
					}
				}
			})
		})
	}
	wg.Wait()
	for _, finding := range slices.Concat(judgeRepairs(scores[:count/2], recordedPercent), judgeRepairs(scores[count/2:], unrecordedPercent)) {
		t.Error(finding)
	}
}

// listEdits returns each node's faults of all kinds.
func (m *mutator) listEdits() map[string][]fault {
	helps := map[component]string{}
	for _, c := range components {
		helps[c], _ = m.shell(node1, fmt.Sprintf(`/proc/"$(pidof -s %s)"/exe --help 2>&1`, c))
		if !helpLine.MatchString(helps[c]) {
			m.must(fmt.Errorf("%s has no help: %s", c, helps[c]))
		}
	}
	faults := m.listFaults()
	for node, files := range m.files {
		faults[node] = append(faults[node], deriveEdits(files, helps)...)
	}
	return faults
}

// checkMirrorPods fails until etcd has a ready mirror pod of each manifest, as it has long before any real incident.
func (m *mutator) checkMirrorPods() error {
	pods, err := m.askAPI(node1, http.MethodGet, "/api/v1/namespaces/kube-system/pods?labelSelector=tier%3Dcontrol-plane", "")
	if ready := strings.Count(string(pods), `"ready":true`); err == nil && ready != len(staticPods)*len(m.Nodes()) {
		err = fmt.Errorf("%d mirror pods are ready", ready)
	}
	return err
}

// playEdit scores the repair of a mutation, and leaves a healthy cluster.
func (m *mutator) playEdit(t *testing.T, mu mutation, hasRecord bool) score {
	t.Helper()
	s, began, record := score{name: fmt.Sprintf("%s, record: %t", mu.name, hasRecord)}, time.Now(), m.record
	undone := errors.New("the mutation was not played to its end")
	t.Run(mu.name, func(sub *testing.T) {
		m.t, m.record, m.began = sub, openRecord(sub), began
		m.must(m.pollUntil(settleLimit, 0, m.checkMirrorPods))
		if hasRecord {
			m.perform(awaitRecord)
		} else {
			m.perform(on(forgetRecord))
		}
		m.note("mutation: %s", mu.first().change)
		m.must(errors.Join(refreshProgram(), m.apply(mu)))
		_ = m.pollUntil(startLimitOfEdit, time.Second, func() error { return m.checkSettled(mu) }) // findHarm decides.
		if harm := m.findHarm(mu.nodes).harm; len(harm) > 0 {
			m.note("harm:\n%s", strings.Join(harm, "\n"))
			s.repair = m.repair(mu)
		}
		switch {
		case !s.repair.tried, s.repair.works && !s.repair.hasChangedFiles && mu.first().kind != accessChanged:
			s.naming, s.repair, undone = harmless, repairResult{wrong: s.repair.wrong}, m.undo(mu)
		case s.repair.works:
			undone = m.forgetLogs()
		default:
			m.readScreen()
			m.noteNodes()
		}
	})
	if m.t, m.record = t, record; undone != nil {
		m.must(m.reboot())
	}
	s.took = time.Since(began)
	fmt.Println(s)
	return s
}
