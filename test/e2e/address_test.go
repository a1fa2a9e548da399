//go:build e2e && linux

package e2e_test

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/scripttest"
)

// TestNewAddress: the machine of one master got another address. Its member comes back with
// its data, and who writes beside loses nothing and waits 5 s at most.
func TestNewAddress(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h, c := start(t, hosts.Options{}), suite.NewAddress
	before := c.Break(t, h)
	plan := suite.Plan(t, h, recommended(t, h, c.Procedure))
	written := beside(t, h, []string{h.Nodes()[0], h.Nodes()[2]}, func() { suite.Apply(t, h, nil, plan) })
	for key, value := range written {
		before[key] = value
	}
	c.Proved(t, h, before)
}

// TestAllAddressesNew: every machine got another address, and no member finds another one.
func TestAllAddressesNew(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{})
	c := suite.Case{Name: "new-address of all", Fault: "new-address", Nodes: []int{0, 1, 2}, Procedure: "salvage"}
	before := c.Break(t, h)
	suite.Apply(t, h, nil, suite.Plan(t, h, recommended(t, h, c.Procedure)))
	c.Proved(t, h, before)
}

// TestNewAddressKilledAgainAndAgain: one run is killed with signal 9 at the boundaries of each
// kind of step in turn, and ends proved healthy all the same.
func TestNewAddressKilledAgainAndAgain(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h, c := start(t, hosts.Options{}), suite.NewAddress
	before := c.Break(t, h)
	killed := suite.KillAgainAndAgain(t, h, suite.Plan(t, h, recommended(t, h, c.Procedure)))
	t.Logf("killed %d times: %v", len(killed), killed)
	c.Proved(t, h, before)
}

// TestNewAddressTakenBack: a run that was interrupted before its member had started is taken
// back, to settings, certificates and membership as they were, and can be made again.
func TestNewAddressTakenBack(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h, c := start(t, hosts.Options{}), suite.NewAddress
	before := c.Break(t, h)
	node := h.Nodes()[c.Nodes[0]]
	env, err := os.ReadFile(h.Path(node, "/etc/etcd.env"))
	if err != nil {
		t.Fatal(err)
	}
	plan := suite.Plan(t, h, recommended(t, h, c.Procedure))
	ctx, cancel := context.WithTimeout(t.Context(), 2*suite.Limit)
	defer cancel()
	at := "NOVATUI_KILL_AT=step-done:cert-server/" + node
	if a := h.Novatui(ctx, []string{at}, "apply", plan, "--confirm", h.Cluster()); !a.WasKilled() {
		t.Fatalf("apply was not killed: exit %d\n%s", a.Exit, a.Stderr)
	}
	if a := h.Novatui(ctx, nil, "rollback", lastRun(t, h), "--confirm", h.Cluster()); a.Exit != 0 {
		t.Fatalf("rollback: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if now, err := os.ReadFile(h.Path(node, "/etc/etcd.env")); err != nil || string(now) != string(env) {
		t.Errorf("the settings are not as they were: %v\n%s", err, now)
	}
	suite.Apply(t, h, nil, suite.Plan(t, h, recommended(t, h, c.Procedure)))
	c.Proved(t, h, before)
}

func TestSwappedAddressesAreRolledBack(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, inPods)
	before := swappedAddresses.Break(t, h)
	node := h.Nodes()[1]
	readConfig := func() string { return scripttest.Read(t, h.Path(node, "/etc/kubernetes/kubelet.conf")) }
	original := readConfig()
	plan := planned(t, h, recommended(t, h, swappedAddresses.Procedure))
	ctx, cancel := context.WithTimeout(t.Context(), 5*suite.Limit)
	defer cancel()
	a := h.Novatui(ctx, []string{"NOVATUI_KILL_AT=step-done:kube/" + node}, "apply", plan, "--confirm", h.Cluster())
	if !a.WasKilled() || readConfig() == original {
		t.Fatalf("apply was not killed after the change: exit %d\n%s", a.Exit, a.Stderr)
	}
	if a := h.Novatui(ctx, nil, "rollback", lastRun(t, h), "--confirm", h.Cluster()); a.Exit != 0 || readConfig() != original {
		t.Fatalf("the rollback did not restore the kubeconfig: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	applied(t, h, planned(t, h, recommended(t, h, swappedAddresses.Procedure)))
	swappedAddresses.Proved(t, h, before)
	servesKubernetes(t, h)
}

// Two of five members swap addresses. The repair is refused until one has an unused address, and the other then needs
// its old one. The run is killed when both peer URLs have changed, but only one config.
func TestSwappedAddressesWithQuorum(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{Nodes: 5})
	before := swappedAddresses.Break(t, h)
	first, second := h.Nodes()[1], h.Nodes()[2]
	ctx, cancel := context.WithTimeout(t.Context(), 5*suite.Limit)
	defer cancel()
	recommended(t, h, "fix-cause")
	a := h.Novatui(ctx, nil, "plan", "readdress", "--node", first+","+second)
	if screen := string(a.Stdout) + string(a.Stderr); a.Exit != refused || !strings.Contains(screen, "peer-url-free") {
		t.Fatalf("the swap was not refused: exit %d\n%s", a.Exit, screen)
	}
	if err := h.Network.ChangeAddress(ctx, first); err != nil {
		t.Fatal(err)
	}
	plan := planned(t, h, recommended(t, h, "readdress"))
	if a := h.Novatui(ctx, []string{"NOVATUI_KILL_AT=step-done:address/" + second}, "apply", plan, "--confirm", h.Cluster()); !a.WasKilled() {
		t.Fatalf("apply was not killed after the second update: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	if a := h.Novatui(ctx, nil, "resume"); a.Exit != done {
		t.Fatalf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	swappedAddresses.Proved(t, h, before)
}

// recommended looks until a procedure is recommended: on a busy machine a look can be cut off,
// and then it says so and recommends nothing that rests on it.
func recommended(t *testing.T, h *hosts.Hosts, procedure string) suite.Diagnosis {
	t.Helper()
	var d suite.Diagnosis
	for range 5 {
		if d = suite.Diagnose(t, h); d.Recommended.Procedure == procedure {
			return d
		}
		t.Logf("recommended %s %v; causes %+v", d.Recommended.Procedure, d.Recommended.Nodes, d.Causes)
	}
	t.Fatalf("%s is not recommended", procedure)
	return d
}

// beside has somebody write keys through some nodes while something is done, and gives those that
// were acknowledged.
func beside(t *testing.T, h *hosts.Hosts, through []string, do func()) map[string]string {
	t.Helper()
	return suite.Keys{Prefix: h.Prefix(), Through: through, Dial: h.Client}.Beside(t, do)
}
