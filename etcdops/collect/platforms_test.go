package collect_test

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestAFurtherPlatform: a row of the table is all that a further way of running etcd takes. It is recognised
// by its files, and planned for as its traits say; without a driver it is left alone.
func TestAFurtherPlatform(t *testing.T) {
	const name, sign = "made-up", "srv/made-up/etcd.conf"
	row := nodeops.Traits{Name: name, Signs: []string{"/" + sign}, JoinedBy: "made-up join", Look: []string{"made-up status"}}
	f := oneStopped(t)
	f.Config.Platform = "auto"
	for i := range f.Nodes {
		f.Nodes[i].Platform = name
	}
	restart := planning.Request{Procedure: nodeops.ProcedureRestart, Nodes: []string{"master-2"}}
	t.Run("repaired", func(t *testing.T) {
		collect.WithPlatform(t, row, nodeops.PlatformSystemd)
		if got := collect.PlatformOfFiles(t, map[string]string{sign: ""}); got != name {
			t.Errorf("it is taken for %q", got)
		}
		v := diagnosis.Diagnose(f)
		p, err := workflows.Build(t.Context(), nil, f, v, restart)
		if err != nil || len(p.Stages) == 0 || len(p.Blocked()) > 0 {
			t.Errorf("a restart has %d stages and is blocked by %+v, %v", len(p.Stages), p.Blocked(), err)
		}
		join := restart
		join.Procedure = nodeops.ProcedureJoin
		p, err = workflows.Build(t.Context(), nil, f, v, join)
		if err != nil || !slices.ContainsFunc(p.Blocked(), func(g engine.Finding) bool { return g.ID == "join-platform" }) {
			t.Errorf("a join, which is the platform's own, is blocked by %+v, %v", p.Blocked(), err)
		}
	})
	t.Run("left alone", func(t *testing.T) {
		collect.WithPlatform(t, row, "")
		v := diagnosis.Diagnose(f)
		if _, err := workflows.Build(t.Context(), nil, f, v, restart); !errors.Is(err, engine.ErrRefused) || v.State != etcdops.ClusterUnknown {
			t.Errorf("the cluster is %s, and a restart: %v", v.State, err)
		}
	})
}

// oneStopped are the facts of a cluster in which master-2 was stopped.
func oneStopped(t *testing.T) etcdops.Facts {
	t.Helper()
	file, err := os.Open("../../workflows/testdata/earlier/cd9cfaa-restart.json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close() //nolint:errcheck // only read
	z, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	p, err := engine.DecodePlan(b)
	if err != nil {
		t.Fatal(err)
	}
	o, err := workflows.Open(p)
	if err != nil {
		t.Fatal(err)
	}
	return o.Before.Facts
}
