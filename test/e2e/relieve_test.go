//go:build e2e && linux

package e2e_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRelieve: a full disk and a wrong clock end healthy by following only what diagnose
// recommends, while somebody writes. What a full disk has torn it recommends to mend next.
func TestRelieve(t *testing.T) {
	besideOthers(t)
	for name, options := range map[string]hosts.Options{
		"disk-full": {VarMount: true}, "clock": {},
		"disk-full-in-pods": {Kubeadm: true, VarMount: true, Versions: []string{etcd36}}, "clock-in-pods": inPods,
	} {
		t.Run(name, func(t *testing.T) {
			labtest.OnlyFull(t)
			h := start(t, options)
			c := suite.Clock
			if options.VarMount {
				c = suite.DiskFull
			}
			before := c.Break(t, h)
			d := suite.Diagnose(t, h)
			if d.Recommended.Procedure != "relieve" || len(d.Recommended.Nodes) != 1 || d.Recommended.Nodes[0] != h.Nodes()[1] {
				t.Fatalf("recommended %+v:\n%s", d.Recommended, d)
			}
			if options.VarMount {
				namesWhatFillsIt(t, h, options.Kubeadm)
			}
			var followed []string
			written := beside(t, h, []string{h.Nodes()[0], h.Nodes()[2]}, func() { followed = follow(t, h, d) })
			t.Logf("recommended and done: %v", followed)
			maps.Copy(before, written)
			c.Proved(t, h, before)
			if d := suite.Diagnose(t, h); d.Recommended.Procedure != "none" || len(d.Causes) > 0 && d.Causes[0].ID == "clock-skew" {
				t.Errorf("still recommended: %+v; causes %+v", d.Recommended, d.Causes)
			}
		})
	}
}

// follow does what is recommended until there is nothing more to do. A run may stop only where it
// finds data that the full disk has torn.
func follow(t *testing.T, h *hosts.Hosts, d suite.Diagnosis) []string {
	t.Helper()
	var done []string
	for range 4 {
		if d.Recommended.Procedure == "none" {
			return done
		}
		done = append(done, d.Recommended.Procedure)
		ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
		a := h.Novatui(ctx, nil, "apply", suite.Plan(t, h, d), "--confirm", h.Cluster())
		cancel()
		if a.Exit == 0 { // A run does not wait for an API server that was not ready before it.
			if err := h.Healthy(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		d = suite.Diagnose(t, h)
		if a.Exit != 0 && d.Recommended.Procedure != "rejoin" {
			t.Errorf("%s: exit %d, and then %+v is recommended\n%s%s", done[len(done)-1], a.Exit, d.Recommended, a.Stdout, a.Stderr)
		}
	}
	t.Fatalf("after %v still recommended: %+v", done, d.Recommended)
	return nil
}

// TestRenewBesideAWriter: the certificates of one member are renewed while somebody writes through
// the others.
func TestRenewBesideAWriter(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{})
	suite.RunBeside(t, h, named(t, "cert-expired"), suite.Keys{Prefix: h.Prefix(), Dial: h.Client})
}

// TestRelieveKilledAgainAndAgain: novatui is killed at the boundaries of each kind of step.
// Only in the full tier.
func TestRelieveKilledAgainAndAgain(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	killAgainAndAgain(t, start(t, hosts.Options{VarMount: true}), suite.DiskFull)
}

// namesWhatFillsIt: the diagnosis of a full disk says what is large there. With static pods that
// are images of containers too, which it does not touch.
func namesWhatFillsIt(t *testing.T, h *hosts.Hosts, pods bool) {
	t.Helper()
	a := h.Novatui(t.Context(), nil, "diagnose")
	large := []string{"somebody-elses.log"}
	if pods {
		large = append(large, "/var/lib/containerd", "crictl rmi --prune")
	}
	for _, name := range large {
		if !strings.Contains(string(a.Stdout), name) {
			t.Errorf("it does not name %s among what fills the disk:\n%s", name, a.Stdout)
		}
	}
}
