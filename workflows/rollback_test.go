package workflows

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/rollback"
)

// TestRollbackStopsAMemberWithoutALog: a run may have died before it came to stop
// it. Without the one that turns it away it would found an empty cluster, so that
// a rollback stops it, before it lets the unit go, and does not start it.
func TestRollbackStopsAMemberWithoutALog(t *testing.T) {
	for name, c := range map[string]struct {
		log  bool
		want []string // the commands about the unit, in order
	}{
		"with its log":    {true, []string{"reset-failed", "start"}},
		"without its log": {false, []string{"stop"}},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			down(&f, &v, 1, etcdops.Cause{})
			f.Nodes[1].Service.State = nodeops.ServiceRetrying
			f.Nodes[1].WAL.HasWAL = c.log
			node := f.Nodes[1].Node
			pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v, Undone: &planning.Undone{Facts: f, Verdict: v, Begun: []string{"stop/" + node}}}, planning.Request{})
			steps := rollback.Steps{Builder: pl.Builder}.ServiceAsBefore(node)
			if len(steps) != 1 {
				t.Fatalf("%d steps", len(steps))
			}
			var got []string
			for _, cmd := range steps[0].Commands {
				if cmd.Command.Argv[0] == "systemctl" {
					got = append(got, cmd.Command.Argv[1])
				}
			}
			if first := steps[0].Commands[0].Command.Argv[0] == "systemctl"; first == c.log || !slices.Equal(got, c.want) {
				t.Errorf("systemctl %q, want %q; it is asked first: %t", got, c.want, first)
			}
		})
	}
}

// planBesideEmptyCluster plans the rollback of a run that has stopped all members. The first has the real data and was
// crashing; the others have founded an empty cluster, and responded.
func planBesideEmptyCluster(platform nodeops.Platform, hasQuorum bool) *draft.Planner {
	f, v := factsOf(3)
	f.MembersFrom, f.Members[0].ClientURLs = etcdops.FromLinearizable, nil
	var begun []string
	for i := range f.Nodes {
		n := &f.Nodes[i]
		n.Platform, n.WAL.HasWAL, n.Data.DBUsedBytes = platform, true, 20<<10
		n.Endpoint = nodeops.EndpointFacts{Answers: true, Healthy: hasQuorum, DBSize: 20 << 10}
		begun = append(begun, "stop/"+n.Node)
	}
	full := &f.Nodes[0]
	full.Endpoint, full.Data.DBUsedBytes, full.Service.State = nodeops.EndpointFacts{}, 5<<20, nodeops.ServiceRetrying
	return newPlanner(nil, planning.Stored{Facts: f, Verdict: v, Undone: &planning.Undone{Facts: f, Verdict: v, Begun: begun}}, planning.Request{})
}

func TestRollbackStartsOnlyOneOfTwoClusters(t *testing.T) {
	const started, left = "step.unit-up.title", "step.unit-stranger.title"
	for _, platform := range []nodeops.Platform{nodeops.PlatformSystemd, nodeops.PlatformKubeadm} {
		for hasQuorum, want := range map[bool][]string{true: {left, started, started}, false: {started, left, left}} {
			pl := planBesideEmptyCluster(platform, hasQuorum)
			var got []string
			for _, n := range pl.In.Facts.Nodes {
				for _, step := range (rollback.Steps{Builder: pl.Builder}).ServiceAsBefore(n.Node) {
					got = append(got, step.Title.ID)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s, quorum %t: got %q, want %q", platform, hasQuorum, got, want)
			}
			said := rollback.DescribeNotStarted(pl.In, etcdops.Facts{})
			if len(said) != 1 || said[0].ID != "proof.rollback.strangers" {
				t.Errorf("%s, quorum %t: the proof is %q", platform, hasQuorum, msg.New("en").S(draft.JoinSentences(said...)))
			}
		}
	}
}

func TestRollbackAcceptsAStrangerThatAnEarlierVersionStarted(t *testing.T) {
	in := planBesideEmptyCluster(nodeops.PlatformKubeadm, true).In
	for _, isHeld := range []bool{false, true} {
		now := planBesideEmptyCluster(nodeops.PlatformKubeadm, true).In.Facts
		now.Nodes[0].Service.Held, now.Nodes[1].Service.Held = isHeld, isHeld
		if differs := rollback.NodeAsBefore(in, now, "master-1"); !differs.Zero() {
			t.Errorf("held %t: the stranger has %s", isHeld, differs.ID)
		}
		if differs := rollback.NodeAsBefore(in, now, "master-2"); differs.Zero() == isHeld {
			t.Errorf("held %t: a member that served has %q", isHeld, differs.ID)
		}
	}
}

// TestRollbackKnowsWhatTheRunWrote: an env file that differs from its copy only in what
// the run itself wrote was changed by nobody else. And only what was restored has
// served clients: a rejoin starts its member in the cluster that is there.
func TestRollbackKnowsWhatTheRunWrote(t *testing.T) {
	const joined = "etcd1=https://10.0.0.1:2380,etcd2=https://10.0.0.2:2380"
	for name, c := range map[string]struct {
		procedure nodeops.Procedure
		place     string
		written   map[string]string
		ours      engine.GuardResult
		writes    engine.GuardResult
	}{
		"a rejoin": {nodeops.ProcedureRejoin, "dir", map[string]string{
			"ETCD_INITIAL_CLUSTER_STATE": "existing", "ETCD_INITIAL_CLUSTER": joined,
		}, engine.Pass, engine.Pass},
		"a rejoin, and somebody's edit": {nodeops.ProcedureRejoin, "dir", map[string]string{
			"ETCD_INITIAL_CLUSTER_STATE": "existing", "ETCD_INITIAL_CLUSTER": joined, "ETCD_HEARTBEAT_INTERVAL": "500",
		}, engine.Block, engine.Pass},
		"a restore": {nodeops.ProcedureRestore, "place", map[string]string{
			"ETCD_INITIAL_CLUSTER_STATE": "new", "ETCD_INITIAL_CLUSTER_TOKEN": "k8s_etcd-novatui-20261103-140314",
		}, engine.Pass, engine.Block},
	} {
		t.Run(name, func(t *testing.T) {
			f, v := factsOf(3)
			now, _ := factsOf(3)
			now.Nodes[1].Env.SHA256 = "written"
			maps.Copy(now.Nodes[1].Env.Values, c.written)
			pl := newPlanner(nil, planning.Stored{Facts: f, Verdict: v, Undone: &planning.Undone{
				Facts: f, Verdict: v, Joined: joined, Request: planning.Request{Procedure: c.procedure, Nodes: []string{"master-2"}, Tag: "20261103-140314"},
				Begun: []string{"aside/master-2", c.place + "/master-2", "env/master-2", "start/master-2"},
			}}, planning.Request{})
			if said := rollback.EnvOurs(pl.In).Evaluate(now, v); said.Status != c.ours {
				t.Errorf("the env file: %s, want %s", said.Status, c.ours)
			}
			if said := rollback.CheckWrites(pl.In).Evaluate(now, v); said.Status != c.writes {
				t.Errorf("what clients wrote: %s, want %s", said.Status, c.writes)
			}
		})
	}
}

func TestRollbackLosesWritesFromTheFirstStart(t *testing.T) {
	f, v := factsOf(3)
	at := func(seconds int) time.Time { return f.CollectedAt.Add(time.Duration(seconds) * time.Second) }
	start := func(kind engine.EventType, node string, seconds int) engine.Event {
		return engine.Event{Type: kind, Step: planning.StepID(planning.StepStart, node), Time: at(seconds)}
	}
	begun := []engine.Event{start(engine.StepIntent, "master-1", 61), start(engine.StepIntent, "master-2", 60)}
	for name, c := range map[string]struct {
		events []engine.Event
		want   time.Time
	}{
		"started":         {begun, at(60)},
		"resumed":         {append(begun[:2:2], start(engine.StepIntent, "master-1", 900), start(engine.StepIntent, "master-2", 900)), at(60)},
		"started by hand": {append(begun[:2:2], start(engine.StepSkipped, "master-3", 62)), at(0)},
	} {
		undone := &planning.Undone{Facts: f, Verdict: v, Begun: []string{planning.StepID(planning.StepPlace, "master-1"), planning.StepID(planning.StepStart, "master-1")}}
		undone.ServesFrom = findFirstStart(planning.RestoreHosts(f), engine.Replay(c.events))
		if got := loss.State(planning.NewInput(planning.Stored{Facts: f, Verdict: v, Undone: undone}, planning.Request{})).After; !got.Equal(c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
