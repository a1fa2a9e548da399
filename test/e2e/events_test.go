//go:build e2e && linux

package e2e_test

import (
	"context"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

// events is the second etcd of the hosts, as kubespray lays it for Kubernetes' events.
type events struct{ *hosts.Hosts }

const eventsUnit = "etcd-events.service"

// Novatui implements suite.World.
func (e events) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	return e.Hosts.Novatui(ctx, env, append(args, "--unit", "etcd-events")...)
}

// Cluster implements suite.World.
func (e events) Cluster() string { return e.Hosts.Cluster() + "-events" }

// sh runs a script on a node, with the settings of the second etcd as variables.
func (e events) sh(t *testing.T, node, script string) string {
	t.Helper()
	out, err := e.Exec(t.Context(), node, "sh", "-euc", "set -a; . /etc/etcd-events.env; "+script)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// secondEtcd starts it on all nodes: its settings are those of the first one, with other ports and folders.
func secondEtcd(t *testing.T, h *hosts.Hosts) events {
	t.Helper()
	other := strings.NewReplacer(":2379", ":2381", ":2380", ":2382", "/var/lib/etcd", "/var/lib/etcd-events",
		"=k8s_etcd", "=k8s_events_etcd", "etcd1=", "etcd1-events=", "etcd2=", "etcd2-events=", "etcd3=", "etcd3-events=",
		"NAME=etcd1", "NAME=etcd1-events", "NAME=etcd2", "NAME=etcd2-events", "NAME=etcd3", "NAME=etcd3-events",
		"/etc/etcd.env", "/etc/etcd-events.env")
	e := events{h}
	for _, node := range h.Nodes() {
		for from, to := range map[string]string{
			"/etc/etcd.env": "/etc/etcd-events.env", "/etc/systemd/system/etcd.service": "/etc/systemd/system/" + eventsUnit,
		} {
			text, err := os.ReadFile(h.Path(node, from))
			if err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(h.Path(node, to), []byte(other.Replace(string(text))), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		e.sh(t, node, "systemctl daemon-reload; systemctl enable "+eventsUnit+"; systemctl start --no-block "+eventsUnit)
	}
	return e
}

// TestEventsCluster: a second etcd on the same machines is named, and repaired as the first, which nobody
// touches meanwhile.
func TestEventsCluster(t *testing.T) {
	besideOthers(t)
	h := start(t, hosts.Options{})
	e, node := secondEtcd(t, h), h.Nodes()[1]
	await(t, e, "healthy", "none")
	if a := h.Novatui(t.Context(), nil, "diagnose"); !strings.Contains(string(a.Stdout), "--unit "+eventsUnit) {
		t.Errorf("the first cluster's diagnosis does not name the second:\n%s", a.Stdout)
	}
	e.sh(t, node, "/opt/etcd/etcdctl put /registry/events/a kept")
	before := processes(t, h)
	e.sh(t, node, "systemctl stop "+eventsUnit+"; dd if=/dev/urandom of=$ETCD_DATA_DIR/member/snap/db bs=8k count=1 conv=notrunc; systemctl start --no-block "+eventsUnit)
	suite.Apply(t, e, nil, suite.Plan(t, e, await(t, e, "degraded", "rejoin")))
	await(t, e, "healthy", "none")
	for _, node := range h.Nodes() {
		if got := e.sh(t, node, "/opt/etcd/etcdctl get --print-value-only /registry/events/a"); strings.TrimSpace(got) != "kept" {
			t.Errorf("%s has %q", node, got)
		}
	}
	if now := processes(t, h); !slices.Equal(now, before) {
		t.Errorf("the first etcd was touched: processes %v, were %v", now, before)
	}
}

// await diagnoses until the cluster is in a state in which a procedure is recommended.
func await(t *testing.T, w suite.World, state, procedure string) (d suite.Diagnosis) {
	t.Helper()
	testkit.WaitFor(t, time.Minute, state+", with "+procedure+" recommended", func() error {
		d = suite.Diagnose(t, w)
		return testkit.Expect(d.State == state && d.Recommended.Procedure == procedure, "got %s and %s: %+v", d.State, d.Recommended.Procedure, d.Causes)
	})
	return d
}

// processes are those of the first etcd on each node.
func processes(t *testing.T, h *hosts.Hosts) []string {
	t.Helper()
	var all []string
	for _, node := range h.Nodes() {
		pid, err := h.Exec(t.Context(), node, "systemctl", "show", "--property=MainPID", "--value", "etcd.service")
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, strings.TrimSpace(pid))
	}
	return all
}
