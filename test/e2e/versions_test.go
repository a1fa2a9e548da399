//go:build e2e && linux

package e2e_test

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// The versions that are built from source; hosts.DebianVersion comes besides.
const (
	etcd36      = "3.6.16"
	etcd36Older = "3.6.14"
	etcd35      = "3.5.35"
)

// TestFaults: the faults of the lab are diagnosed right and repaired on real
// machines too, with each minor version of etcd. Unless everything is asked for, the
// newest has the fault that no other test repairs, and the oldest has
// a restore, as 3.6 has in TestKubeadm. A sample has every fault, and every procedure with every version.
func TestFaults(t *testing.T) {
	besideOthers(t)
	var cases []labtest.Case
	for _, version := range []string{hosts.Newest, etcd36, etcd35} {
		for _, c := range suite.Cases {
			// TestForms replaces members, and the lab has the others.
			if full || version == hosts.Newest && c.Name == "kill-loop" || version == etcd35 && c.Name == "lose-all" {
				cases = append(cases, labtest.Case{
					Name: version + "/" + c.Name, Traits: []string{c.Name, c.Procedure + " with " + version},
					Run: func(t *testing.T) { suite.Run(t, start(t, hosts.Options{Versions: []string{version}}), c) },
				})
			}
		}
	}
	labtest.RunCases(t, cases)
}

// TestMixedPatchVersions: members of two patch versions of one minor, as in the
// middle of an upgrade. Only in the full tier.
func TestMixedPatchVersions(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, name := range []string{"lose-all", "stop", "corrupt-db", "lose-quorum"} {
		t.Run(name, func(t *testing.T) {
			suite.Run(t, start(t, hosts.Options{Versions: []string{etcd36Older, etcd36}}), named(t, name))
		})
	}
}

// TestFiveNodes: two of five may be down, and three of five are a majority. Only in the
// full tier; the plans for five nodes are read by the tests of the workflows.
func TestFiveNodes(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for _, c := range []suite.Case{
		{Name: "lose-all", Fault: "lose-all", Procedure: "restore", Restored: true},
		{Name: "corrupt-db", Fault: "corrupt-db", Nodes: []int{3}, Procedure: "rejoin", On: []int{3}, Cause: "db-corrupt"},
		{Name: "lose-quorum", Fault: "lose-quorum", Procedure: "salvage"},
	} {
		t.Run(c.Name, func(t *testing.T) { suite.Run(t, start(t, hosts.Options{Nodes: 5}), c) })
	}
	t.Run("stop two", func(t *testing.T) {
		h := start(t, hosts.Options{Nodes: 5})
		c := suite.Case{Fault: "stop", Nodes: []int{1, 4}}
		before := c.Break(t, h)
		for _, i := range c.Nodes { // while quorum holds, one at a time
			d := suite.Diagnose(t, h)
			if on := d.Recommended.Nodes; d.Recommended.Procedure != "restart" || len(on) != 1 || on[0] != h.Nodes()[i] {
				t.Fatalf("recommended %s on %v, want restart on %s", d.Recommended.Procedure, on, h.Nodes()[i])
			}
			suite.Apply(t, h, nil, suite.Plan(t, h, d))
		}
		c.Proved(t, h, before)
	})
}

// TestDebianEtcd repairs nine faults on Debian's own etcd, which is 3.4.
func TestDebianEtcd(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	o := hosts.Options{Versions: []string{hosts.DebianVersion}}
	cases := []suite.Case{
		named(t, "stop"), named(t, "lose-all"), named(t, "corrupt-db"), named(t, "lose-quorum"), named(t, "nospace"),
		named(t, "cert-expired"), named(t, "cert-expired-all"), suite.Clock, suite.NewAddress,
	}
	for _, c := range labtest.ChooseCases(t, cases, func(c suite.Case) []string { return []string{c.Procedure} }) {
		t.Run(c.Name, func(t *testing.T) { suite.Run(t, start(t, o), c) })
	}
}

// unchanged: no file came or went on any node, except for the agent, which even a refused plan may upload.
func unchanged(t *testing.T, before, after map[string]map[string]bool) {
	t.Helper()
	for node := range before {
		for path := range after[node] {
			isAgent := path == "/var/lib/novatui" || strings.HasPrefix(path+"/", "/var/lib/novatui/bin/")
			if !before[node][path] && !isAgent {
				t.Errorf("%s: %s is new", node, path)
			}
		}
		for path := range before[node] {
			if !after[node][path] {
				t.Errorf("%s: %s is gone", node, path)
			}
		}
	}
}
