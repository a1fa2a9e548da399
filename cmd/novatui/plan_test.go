package main

import (
	"errors"
	"slices"
	"testing"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
)

// TestNodesMeant: what the diagnosis recommends can be asked for in its own words.
func TestNodesMeant(t *testing.T) {
	v := etcdops.Verdict{Recommended: etcdops.Recommendation{Procedure: etcdops.ProcedureSalvage, Nodes: []string{"m3"}}}
	for _, node := range []string{"m1", "m2", "m3"} {
		v.Members = append(v.Members, etcdops.MemberVerdict{Node: node, State: etcdops.StateHealthy})
	}
	v.Members = append(v.Members, etcdops.MemberVerdict{Node: "m4", State: etcdops.StateNoEtcd})
	for _, c := range []struct {
		procedure   etcdops.Procedure
		given, want []string
		refused     bool
	}{
		{etcdops.ProcedureRestart, []string{"m2"}, []string{"m2"}, false},
		{etcdops.ProcedureDefrag, nil, nil, false},
		{etcdops.ProcedureDefrag, []string{"m3", "m1", "m2"}, nil, false},
		{etcdops.ProcedureDefrag, []string{"m3"}, nil, true},
		{etcdops.ProcedureSalvage, []string{"m3"}, nil, false},
		{etcdops.ProcedureSalvage, []string{"m2"}, nil, true},
		{etcdops.ProcedureRestore, []string{"m1", "m2", "m3"}, nil, false},
	} {
		got, err := nodesMeant(workflows.Request{Procedure: c.procedure, Nodes: c.given}, v)
		if usage := new(clierr.UsageError); !slices.Equal(got, c.want) || (err != nil) != c.refused || errors.As(err, &usage) != c.refused {
			t.Errorf("%s on %v: %v, %v", c.procedure, c.given, got, err)
		}
	}
}
