package main

import (
	"errors"
	"slices"
	"testing"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
)

// TestNodesMeant: what the diagnosis recommends can be asked for in its own words.
func TestNodesMeant(t *testing.T) {
	v := etcdops.Verdict{Recommended: etcdops.Recommendation{Procedure: nodeops.ProcedureSalvage, Nodes: []string{"m3"}}}
	for _, node := range []string{"m1", "m2", "m3"} {
		v.Members = append(v.Members, etcdops.MemberVerdict{Node: node, State: nodeops.StateHealthy})
	}
	v.Members = append(v.Members, etcdops.MemberVerdict{Node: "m4", State: nodeops.StateNoEtcd})
	for _, c := range []struct {
		procedure   nodeops.Procedure
		given, want []string
		refused     bool
	}{
		{nodeops.ProcedureRestart, []string{"m2"}, []string{"m2"}, false},
		{nodeops.ProcedureDefrag, nil, nil, false},
		{nodeops.ProcedureDefrag, []string{"m3", "m1", "m2"}, nil, false},
		{nodeops.ProcedureDefrag, []string{"m3"}, nil, true},
		{nodeops.ProcedureSalvage, []string{"m3"}, nil, false},
		{nodeops.ProcedureSalvage, []string{"m2"}, nil, true},
		{nodeops.ProcedureRestore, []string{"m1", "m2", "m3"}, nil, false},
	} {
		got, err := nodesMeant(planning.Request{Procedure: c.procedure, Nodes: c.given}, v)
		if usage := new(clierr.UsageError); !slices.Equal(got, c.want) || (err != nil) != c.refused || errors.As(err, &usage) != c.refused {
			t.Errorf("%s on %v: %v, %v", c.procedure, c.given, got, err)
		}
	}
}
