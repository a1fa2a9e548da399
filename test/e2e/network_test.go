//go:build e2e && linux

package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestUnreachable: a host that does not answer, in one way or another, is named
// as such, in time, and nothing that destroys is recommended. When it answers
// again the cluster is healthy and nothing has to be done.
func TestUnreachable(t *testing.T) {
	besideOthers(t)
	for _, way := range []struct {
		name        string
		cut, mend   func(*hosts.Hosts, context.Context, string) error
		unreachable bool // for the operator
		away        bool // for the other members
	}{
		{"cable out", onNetwork((*hosts.Network).CableOut), onNetwork((*hosts.Network).CableIn), true, true},
		{"sshd frozen", (*hosts.Hosts).FreezeSSHD, (*hosts.Hosts).ThawSSHD, true, false},
		{"peers cut", one((*hosts.Network).PeersCut), one((*hosts.Network).PeersHealed), false, true},
	} {
		t.Run(way.name, func(t *testing.T) {
			if way.name == "sshd frozen" {
				labtest.OnlyFull(t)
			}
			h := start(t, hosts.Options{})
			ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
			defer cancel()
			node := h.Nodes()[2]
			before, err := h.Keys(ctx, node)
			if err != nil {
				t.Fatal(err)
			}
			if err := way.cut(h, ctx, node); err != nil {
				t.Fatal(err)
			}
			if way.away {
				if err := h.Settled(ctx, node); err != nil {
					t.Fatal(err)
				}
			}
			began := time.Now()
			d := suite.Diagnose(t, h)
			took := time.Since(began)
			t.Logf("%s after %.1f s: recommended %s %v; causes %+v", d.State, took.Seconds(), d.Recommended.Procedure, d.Recommended.Nodes, d.Causes)
			if took > 40*time.Second {
				t.Errorf("diagnose took %.1f s", took.Seconds())
			}
			if slices.Contains([]string{"rejoin", "restore", "salvage"}, d.Recommended.Procedure) {
				t.Errorf("recommended %s", d.Recommended.Procedure)
			}
			if !way.unreachable {
				if causes := readPartitions(t, h); len(causes) != 1 || causes[0].Node != node || causes[0].Evidence[0].Source != "network" {
					t.Errorf("partitions: %+v, want a measured one on %s", causes, node)
				}
			}
			if reached := reachable(t, h); way.unreachable && slices.Contains(reached, node) || len(reached) < 2 {
				t.Errorf("reachable: %v", reached)
			}
			if err := way.mend(h, ctx, node); err != nil {
				t.Fatal(err)
			}
			if err := h.Healthy(ctx); err != nil {
				t.Fatal(err)
			}
			suite.Case{Name: way.name}.Proved(t, h, before)
		})
	}
}

type partition struct {
	ID, Node string
	Evidence []struct{ Source, Text string }
	Commands []struct{ Node, Command string }
}

func readPartitions(t *testing.T, h *hosts.Hosts) []partition {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	var d struct{ Causes []partition }
	if err := json.Unmarshal(h.Novatui(ctx, nil, "diagnose", "-o", "json").Stdout, &d); err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(d.Causes, func(c partition) bool { return c.ID != "network-partition" })
}

// TestFirewall: a default policy that admits all but the other nodes is named on each node, and the printed commands end the outage.
func TestFirewall(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{})
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	run := func(ctx context.Context, node, script string) {
		if out, err := h.Exec(ctx, node, "sh", "-c", script); err != nil {
			t.Errorf("%s: %s: %v\n%s", node, script, err, out)
		}
	}
	if err := errors.Join(h.EnableFirewalls(ctx), h.Healthy(ctx)); err != nil {
		t.Fatal(err)
	}
	for _, node := range h.Nodes() {
		run(ctx, node, "nft 'table inet filter { chain input { type filter hook input priority 0; policy drop; iif lo accept; "+
			"ip saddr != "+h.Address(h.Nodes()[0])+"-"+h.Address(h.Nodes()[2])+" accept; }; }'")
		defer run(t.Context(), node, "nft flush ruleset") // The next test gets these hosts.
	}
	var causes []partition
	for len(causes) == 0 && ctx.Err() == nil { // The members need an election timeout to notice.
		causes = readPartitions(t, h)
	}
	t.Logf("%+v", causes)
	if len(causes) != len(h.Nodes()) {
		t.Error("not every node is blamed")
	}
	for _, c := range causes {
		if !strings.Contains(c.Evidence[0].Text, "policy drop") {
			t.Errorf("%s: the policy is not named", c.Node)
		}
		for _, command := range c.Commands {
			run(ctx, command.Node, command.Command)
		}
	}
	if err := h.Healthy(ctx); err != nil {
		t.Fatal(err)
	}
}

func onNetwork(f func(*hosts.Network, context.Context, string) error) func(*hosts.Hosts, context.Context, string) error {
	return func(h *hosts.Hosts, ctx context.Context, name string) error { return f(h.Network, ctx, name) }
}

func one(f func(*hosts.Network, context.Context, ...string) error) func(*hosts.Hosts, context.Context, string) error {
	return func(h *hosts.Hosts, ctx context.Context, name string) error { return f(h.Network, ctx, name) }
}

// reachable are the nodes that diagnose could look at.
func reachable(t *testing.T, h *hosts.Hosts) []string {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	var d struct {
		Nodes []struct {
			Name      string
			Reachable bool
		}
	}
	if err := json.Unmarshal(h.Novatui(ctx, nil, "diagnose", "-o", "json").Stdout, &d); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, n := range d.Nodes {
		if n.Reachable {
			names = append(names, n.Name)
		}
	}
	return names
}

// TestWrongClock: a node whose clock is beyond its certificates is not made to
// start anything.
func TestWrongClock(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{})
	ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
	defer cancel()
	node := h.Nodes()[1]
	if err := h.Break(ctx, "corrupt-db", node); err != nil {
		t.Fatal(err)
	}
	if err := h.ClockShift(ctx, node, "+400d"); err != nil {
		t.Fatal(err)
	}
	files := allFiles(t, h)
	a := h.Novatui(ctx, nil, "plan", "rejoin", "--node", node, "--out", filepath.Join(t.TempDir(), "plan.json"))
	if a.Exit != refused || !strings.Contains(string(a.Stderr), "clock") && !strings.Contains(string(a.Stderr), "certs-valid") {
		t.Errorf("exit %d: %s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	unchanged(t, files, allFiles(t, h))
}
