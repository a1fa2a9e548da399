package runbook_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const backup = "/db/etcd.novatui-1"

// watch follows a runbook on the RKE2 servers a, b and c, whose members begin with the same names as IDs.
type watch struct {
	t        *testing.T
	book     runbook.Runbook
	facts    etcdops.Facts
	progress runbook.Progress
}

func newWatch(t *testing.T, goal runbook.Goal, effects ...runbook.Effect) *watch {
	t.Helper()
	goal.Nodes = []string{"a", "b", "c"}
	w := &watch{t: t, book: runbook.Runbook{Goal: goal}}
	for _, e := range append(effects, runbook.Effect{Kind: runbook.Healthy}) {
		w.book.Steps = append(w.book.Steps, runbook.Step{ID: string(e.Kind) + "/" + e.Node, Effect: e})
	}
	for _, name := range goal.Nodes {
		w.facts.Nodes = append(w.facts.Nodes, nodeops.NodeFacts{
			Node: name, Reachable: true, Platform: nodeops.PlatformRKE2, WAL: nodeops.DirFacts{HasWAL: true}, Distro: distro.Facts{Program: "/usr/bin/rke2"},
		})
		w.serve(name, name, "a", "b", "c")
	}
	return w
}

func (w *watch) node(name string) *nodeops.NodeFacts { return &w.facts.Nodes[name[0]-'a'] }

func (w *watch) serve(name, id string, members ...string) {
	n := w.node(name)
	n.Service = nodeops.ServiceFacts{State: nodeops.ServiceRunning, Enabled: "enabled", MainPID: 100}
	n.Endpoint = nodeops.EndpointFacts{Answers: true, Healthy: true, ClusterID: "1", MemberID: id, Revision: 1000}
	for _, member := range members {
		n.Endpoint.OwnMembers = append(n.Endpoint.OwnMembers, nodeops.Member{ID: member})
	}
}

func (w *watch) stop(name string) {
	w.node(name).Service, w.node(name).Endpoint = nodeops.ServiceFacts{State: nodeops.ServiceStopped, Enabled: "disabled"}, nodeops.EndpointFacts{}
}

// expect observes, and compares the newly observed steps and the warnings ("!KIND/NODE").
func (w *watch) expect(want ...string) {
	w.t.Helper()
	next, warnings := w.book.Observe(w.progress, w.facts)
	var got []string
	for _, s := range w.book.Steps {
		if (next[s.ID] == runbook.Observed) != (w.progress[s.ID] == runbook.Observed) {
			got = append(got, s.ID)
		}
	}
	for _, warning := range warnings {
		got = append(got, fmt.Sprintf("!%s/%s", warning.Kind, warning.Node))
		for _, lang := range msg.Languages {
			if text := msg.New(lang).S(warning.Text); !strings.Contains(text, "rke2") || strings.Contains(text, "<no value>") {
				w.t.Errorf("%s: %q", lang, text)
			}
		}
	}
	if w.progress = next; !slices.Equal(got, want) {
		w.t.Fatalf("got %q, want %q", got, want)
	}
}

func newRestore(t *testing.T) *watch {
	t.Helper()
	return newWatch(t, runbook.Goal{Seed: "a", Replaces: true, Revision: 900, KubernetesUID: "ours", OldMembers: map[string]string{"b": "b", "c": "c"}},
		runbook.Effect{Kind: runbook.Stopped, Node: "b"}, runbook.Effect{Kind: runbook.Stopped, Node: "c"}, runbook.Effect{Kind: runbook.Stopped, Node: "a"},
		runbook.Effect{Kind: runbook.Renamed, Node: "a", Path: backup}, runbook.Effect{Kind: runbook.Reset, Node: "a", Path: backup},
		runbook.Effect{Kind: runbook.Serving, Node: "a", Path: backup},
		runbook.Effect{Kind: runbook.Renamed, Node: "b", Path: backup}, runbook.Effect{Kind: runbook.Joined, Node: "b", MemberID: "b"},
		runbook.Effect{Kind: runbook.Renamed, Node: "c", Path: backup}, runbook.Effect{Kind: runbook.Joined, Node: "c", MemberID: "c"})
}

// reset leads a restore up to the start of the seed.
func (w *watch) reset() {
	w.t.Helper()
	w.stop("a")
	w.stop("b")
	w.stop("c")
	w.node("a").Asides, w.node("a").Distro.ResetFlag = []string{backup}, "reset-flag"
	w.expect("stopped/b", "stopped/c", "stopped/a", "renamed/a", "reset/a")
}

func TestRestore(t *testing.T) {
	w := newRestore(t)
	w.node("a").Distro.ResetFlag = "left by an earlier reset"
	w.expect()
	w.reset()
	w.serve("a", "a", "a") // The IDs of the cluster and of its first member are the old ones again.
	w.expect("serving/a")
	w.node("b").Asides, w.node("c").Asides = []string{backup}, []string{backup}
	w.serve("a", "a", "a", "b2")
	w.serve("b", "b2", "a", "b2")
	w.node("b").Endpoint.Learner = true
	w.expect("renamed/b", "renamed/c")
	w.node("b").Endpoint.Learner = false
	w.expect("joined/b")
	for name, id := range map[string]string{"a": "a", "b": "b2", "c": "c2"} {
		w.serve(name, id, "a", "b2", "c2")
	}
	w.expect("joined/c", "healthy/")
	if got := w.book.FindCurrent(w.progress); got != len(w.book.Steps) {
		t.Errorf("the current step is %d", got)
	}
}

func TestStopNeedsEvidence(t *testing.T) {
	w := newRestore(t)
	*w.node("a") = nodeops.NodeFacts{Node: "a"}
	w.node("b").Service = nodeops.ServiceFacts{State: nodeops.ServiceStopped}
	w.stop("c")
	w.expect("stopped/c", "!still-running/b")
	if a, current := w.progress["stopped/a"], w.book.FindCurrent(w.progress); a != runbook.Unknown || current != 0 {
		t.Errorf("the unreachable node is %q, and the current step %d", a, current)
	}
}

func TestWarnings(t *testing.T) {
	for want, change := range map[string]func(*watch){
		"!second-cluster/b": func(w *watch) { w.serve("b", "b", "b") },
		"serving/a !second-cluster/c": func(w *watch) {
			w.serve("a", "a", "a")
			w.serve("c", "c2", "x", "c2")
			w.node("c").Endpoint.ClusterID = "2"
		},
		"!old-member/c":    func(w *watch) { w.serve("c", "c", "a", "b", "c") },
		"!data-missing/a":  func(w *watch) { w.serve("a", "a", "a"); w.node("a").Endpoint.Revision = 899 },
		" !data-missing/a": func(w *watch) { w.serve("a", "a", "a"); w.node("a").Endpoint.Kubernetes.UID = "new" },
		"":                 func(w *watch) { w.serve("a", "a", "a"); w.node("a").Service.State = nodeops.ServiceStopped }, // the reset's own etcd
	} {
		w := newRestore(t)
		w.reset()
		change(w)
		w.expect(strings.Fields(want)...)
	}
}

func TestRestartOfHealthyMember(t *testing.T) {
	w := newWatch(t, runbook.Goal{}, runbook.Effect{Kind: runbook.Restarted, Node: "b", PID: 100})
	w.expect()
	w.node("b").Service.MainPID, w.node("b").Endpoint.Healthy = 200, false
	w.expect()
	w.node("b").Endpoint.Healthy = true
	w.expect("restarted/b", "healthy/")
}

func TestCrashLoopIsNoRestart(t *testing.T) {
	w := newWatch(t, runbook.Goal{}, runbook.Effect{Kind: runbook.Starting, Node: "b", PID: 100})
	w.stop("b")
	w.node("b").Service = nodeops.ServiceFacts{State: nodeops.ServiceStarting, MainPID: 200, Restarts: 7}
	w.expect()
	w.node("b").Service.Restarts = 0
	w.expect("starting/b")
}

func TestRejoin(t *testing.T) {
	w := newWatch(t, runbook.Goal{Seed: "a"},
		runbook.Effect{Kind: runbook.Removed, Node: "b", MemberID: "b"}, runbook.Effect{Kind: runbook.Joined, Node: "b", MemberID: "b"})
	w.expect() // Health with the old member is not the result.
	w.serve("a", "a", "a", "c")
	w.node("a").Endpoint.Healthy = false
	w.expect()
	w.node("a").Endpoint.Healthy = true
	w.expect("removed/b", "!old-member/b")
	for name, id := range map[string]string{"a": "a", "b": "b2", "c": "c"} {
		w.serve(name, id, "a", "b2", "c")
	}
	w.expect("joined/b", "healthy/")
}
