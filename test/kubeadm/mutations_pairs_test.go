//go:build e2e && linux

package kubeadm_test

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// drawPairs returns pairs of mutations of one node each, which may be the same node, and of different files.
func drawPairs(drawn []mutation, count int) (pairs [][2]mutation) {
	single := slices.DeleteFunc(drawn, func(mu mutation) bool { return len(mu.nodes) > 1 })
	for i := 0; i+1 < len(single) && len(pairs) < count; i += 2 {
		if single[i].first().file != single[i+1].first().file {
			pairs = append(pairs, [2]mutation{single[i], single[i+1]})
		}
	}
	return pairs
}

// TestPairsOfMutations has `novatui repair` mend two generated faults at once. PAIRS says how many pairs of SEED.
func TestPairsOfMutations(t *testing.T) {
	if os.Getenv("PAIRS") == "" {
		labtest.OnlyFull(t)
	}
	count, countErr := readNumber("PAIRS", 20)
	seed, seedErr := readNumber("SEED", 1)
	if err := errors.Join(countErr, seedErr); err != nil {
		t.Fatal(err)
	}
	place := kit.Places()[0]
	m := startMutator(startCluster(t, place, 3), place)
	var scores []score
	for _, pair := range drawPairs(drawMutations(m.listFaults(), faultKinds, uint64(seed)), count) {
		began := time.Now()
		both := mutation{name: pair[0].name + " + " + pair[1].name, nodes: slices.Concat(pair[0].nodes, pair[1].nodes)}
		m.note("PAIR %s", both.name)
		for _, mu := range pair {
			m.must(m.apply(mu))
			if err := m.pollUntil(effectLimit, time.Second, func() error { return m.checkSettled(mu) }); err != nil {
				m.note("neither healthy nor exited after %s: %v", effectLimit, err)
			}
		}
		s := score{name: both.name, naming: harmless}
		if len(m.findHarm(both.nodes).harm) > 0 {
			s.naming, s.repair = "", m.repair(both)
		}
		if s.repair.works {
			m.must(m.forgetLogs())
		} else {
			m.must(m.reboot())
		}
		s.took = time.Since(began)
		scores = append(scores, s)
		fmt.Println(s)
	}
	for _, finding := range judgeRepairs(scores, repairedPairsPercent) {
		t.Error(finding)
	}
}
