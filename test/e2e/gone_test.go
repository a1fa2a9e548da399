//go:build e2e && linux

package e2e_test

import (
	"bytes"
	"context"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestGone: the power of two machines of three fails for good, and what the third one has is
// saved as a cluster of one. Then both come back with their old data, a majority of the old
// cluster: every version of etcd must tell them that they were removed, so that they stop. At
// last they join again. The full tier takes every version.
//
// The run is killed once its member serves. That member has only flags, so neither a file nor the id of its
// cluster, which is the old one, tells the resume whose work it is.
func TestGone(t *testing.T) {
	besideOthers(t)
	for _, version := range []string{hosts.Newest, etcd36, etcd35, hosts.DebianVersion} {
		t.Run(version, func(t *testing.T) {
			if version != hosts.Newest {
				labtest.OnlyFull(t)
			}
			h := start(t, hosts.Options{Versions: []string{version}, Forms: slices.Repeat([]hosts.Form{hosts.OnlyFlags}, 3)})
			before, err := h.Keys(t.Context(), h.Nodes()[0])
			if err != nil {
				t.Fatal(err)
			}
			dead := h.Nodes()[1:]
			if err := h.PowerCut(dead...); err != nil {
				t.Fatal(err)
			}
			for _, n := range dead { // its address would still answer
				if err := h.Network.CableOut(t.Context(), n); err != nil {
					t.Fatal(err)
				}
			}
			var gone, said []string
			for _, n := range dead {
				gone, said = append(gone, "--gone", n), append(said, "--override", "gone:"+n+"="+n+" is gone")
			}
			file := filepath.Join(t.TempDir(), "plan.json")
			does(t, h, slices.Concat([]string{"plan", "salvage", "--out", file}, gone, said)...)
			apply := append([]string{"apply", file, "--confirm", h.Cluster()}, said...)
			if a := h.Novatui(t.Context(), []string{"NOVATUI_KILL_AT=step-done:wait/master-1"}, apply...); !a.WasKilled() {
				t.Fatal("the run was not killed")
			}
			does(t, h, "resume")
			if a := h.Novatui(t.Context(), nil, "history", "-o", "json"); bytes.Contains(a.Stdout, []byte(`"overtaken"`)) {
				t.Fatalf("the run was closed as somebody else's work: %s", a.Stdout)
			}
			if err := h.Workstation.ListMachines(); err != nil {
				t.Fatal(err)
			}
			for _, n := range dead {
				if err := h.Network.CableIn(t.Context(), n); err != nil {
					t.Fatal(err)
				}
			}
			if err := h.Boot(t.Context(), dead...); err != nil {
				t.Fatal(err)
			}
			for end := time.Now().Add(time.Minute); !bothRemoved(t, h, dead); {
				if time.Now().After(end) {
					t.Fatalf("the old members did not hear that they were removed: %+v", suite.Diagnose(t, h).Members)
				}
			}
			for range dead {
				suite.Apply(t, h, nil, suite.Plan(t, h, suite.Diagnose(t, h)))
			}
			suite.Case{}.Proved(t, h, before)
		})
	}
}

func does(t *testing.T, h *hosts.Hosts, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	if a := h.Novatui(ctx, nil, args...); a.Exit != 0 {
		t.Fatalf("%v: exit %d\n%s\n%s", args, a.Exit, a.Stdout, a.Stderr)
	}
}

// bothRemoved reports whether the diagnosis calls these members removed, and the first one
// alone healthy.
func bothRemoved(t *testing.T, h *hosts.Hosts, dead []string) bool {
	t.Helper()
	removed := 0
	for _, m := range suite.Diagnose(t, h).Members {
		if slices.Contains(dead, m.Node) && m.State == "removed" {
			removed++
		} else if !m.Healthy {
			return false
		}
	}
	return removed == len(dead)
}
