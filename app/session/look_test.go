package session

import (
	"context"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
)

func TestSlowDiagnosisDoesNotReplaceNewerFacts(t *testing.T) {
	s := New(inventory.Cluster{Name: "oak"}, Options{Dirs: StateDir(t.TempDir())})
	defer s.Close()
	newer := etcdops.Facts{CollectedAt: time.Now()}
	older := etcdops.Facts{CollectedAt: newer.CollectedAt.Add(-time.Second)}
	for _, f := range []etcdops.Facts{newer, older} {
		_, err := s.prober.keep(f, nil)
		testkit.Must(t, err)
	}
	if last, err := s.LastFacts(t.Context()); err != nil || !last.CollectedAt.Equal(newer.CollectedAt) {
		t.Errorf("the last facts are of %s: %v", last.CollectedAt, err)
	}
	if own, _ := s.prober.judgeKept(older); !own.CollectedAt.Equal(older.CollectedAt) {
		t.Error("the slow diagnosis returns another probe's facts")
	}
}

func TestReportDoesNotRestOnAProbeThatWasCutOff(t *testing.T) {
	c := inventory.Cluster{Name: "oak", Nodes: []remote.Node{{Name: "a", Address: "127.0.0.1", Port: 1}}}
	s := New(c, Options{Dirs: StateDir(t.TempDir()), Words: english})
	defer s.Close()
	for probeErr, isKept := range map[string]bool{"": true, "connection lost": false} {
		last := etcdops.Facts{CollectedAt: time.Now().Add(-time.Second), Nodes: []nodeops.NodeFacts{{Node: "a", Reachable: true, Error: probeErr}}}
		after := s.reporter().lookAfterRun(t.Context(), engine.Plan{}, func(context.Context) (etcdops.Facts, etcdops.Verdict, error) {
			return last, etcdops.Verdict{}, nil
		})
		if !after.Known || after.Facts.CollectedAt.Equal(last.CollectedAt) != isKept {
			t.Errorf("after a probe with the error %q, the report has facts of %s", probeErr, after.Facts.CollectedAt)
		}
	}
}
