package workflows

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

func TestOnlyCorruptDataBlamesTheSource(t *testing.T) {
	for stderr, want := range map[string]bool{
		"panic: freepages: failed to get all reachable pages (page 7: multiple references)":         true,
		"freepages: failed to get all reachable pages (page 7: multiple references)":                true,
		`{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}`:                  true,
		"Error: snapshot file integrity check failed. 2 errors found":                               true,
		"Error: write /var/lib/etcd/member/snap/db: no space left on device":                        false,
		`{"level":"panic","msg":"failed to commit tx","error":"write db: no space left on device"}`: false,
		`{"level":"panic","msg":"failed to open database","error":"open db: input/output error"}`:   false,
		"Error: expected sha256 [1 2], got [3 4]":                                                   false, // the copy, in transit
		"etcdutl ended with status 137":                                                             false,
	} {
		err := fmt.Errorf("restoring: %w", &remote.ExitError{Result: remote.Result{Exit: 1, Stderr: []byte(stderr)}})
		if got := restore.BlamesSource(err); got != want {
			t.Errorf("%s: blamed: %t", stderr, got)
		}
	}
	if restore.BlamesSource(context.DeadlineExceeded) {
		t.Error("a timeout is blamed on the source")
	}
}

func TestSalvageRefusesACorruptDatabase(t *testing.T) {
	for condition, want := range map[etcddb.Condition]bool{etcddb.Whole: false, etcddb.Damaged: true, etcddb.Torn: true} {
		f, v := factsOf(3)
		loseAll(&f, &v)
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"master-1"}}
		f.Copies = etcdops.CopiesFacts{LookedAt: f.CollectedAt, List: []etcdops.Copy{
			{Copy: etcddb.Copy{Node: "master-1", Kind: etcddb.Data, Path: "/db", Condition: condition, Error: "page 7"}},
		}}
		p := mustBuild(t, noSite{}, f, v, planning.Request{Procedure: nodeops.ProcedureSalvage})
		refused := slices.ContainsFunc(p.Guards, func(g engine.Finding) bool {
			return g.Reason.ID == "guard.salvage.corrupt" && g.Result == engine.Block && g.Override == "" && g.Fact == "page 7"
		})
		if refused != want {
			t.Errorf("%s: %+v", condition, p.Guards)
		}
	}
}
