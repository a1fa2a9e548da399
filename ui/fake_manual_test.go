package ui

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

const manualBackup = "/var/lib/rancher/k3s/server/db/etcd.novatui-1103"

// manualFake is a K3s cluster without quorum, whose restore is a runbook. A test changes the nodes and calls probe.
type manualFake struct {
	*fake
	d       *driver
	cluster etcdops.Facts
	// block is a preflight check that the plan fails, if it has an ID.
	block  engine.Finding
	record func(monitor.Probe)
	shells []backend.StepShell
}

// openManual returns the wizard on the diagnosis.
func openManual(t *testing.T, lang string) (*driver, *manualFake) {
	t.Helper()
	d := &driver{t: t, now: epoch}
	d.f = newFake(lang, "quorum-lost", func() time.Time { return d.now })
	f := &manualFake{fake: d.f, d: d, cluster: d.f.facts()}
	for i := range f.cluster.Nodes {
		n := &f.cluster.Nodes[i]
		n.Platform, n.Distro = nodeops.PlatformK3s, distro.Facts{Unit: "k3s.service", Datastore: distro.DatastoreEtcd}
	}
	return d.begin(newModel(f.services(), look{lang: lang, colour: true}, d.world()), 120, 40).toDiagnose(), f
}

func (f *manualFake) Collect(ctx context.Context) (etcdops.Facts, etcdops.Verdict, []workflows.Assessed, error) {
	_, v, assessed, err := f.fake.Collect(ctx)
	v.Recommended.Snapshot = "master-1:" + f.findSnapshot().Path
	for i, a := range assessed {
		assessed[i].Runbook, assessed[i].Verdict = a.Verdict, workflows.Blocked
	}
	return f.cluster, v, assessed, err
}

func (f *manualFake) findSnapshot() nodeops.Snapshot {
	s := nodeops.Snapshot{Node: "master-1", Path: "/var/lib/rancher/k3s/server/db/snapshots/etcd-snapshot-master-1-1793703600", Hash: nodeops.HashOK}
	s.Modified, s.Revision = epoch.Add(-3*time.Hour), 300000
	return s
}

func (f *manualFake) Snapshots(context.Context) ([]nodeops.Snapshot, error) {
	return []nodeops.Snapshot{f.findSnapshot()}, nil
}

func (f *manualFake) Plan(ctx context.Context, r backend.PlanRequest) (engine.Plan, error) {
	f.planned = append(f.planned, r)
	return f.PlanAgain(ctx, engine.Plan{}, nil)
}

func (f *manualFake) PlanAgain(_ context.Context, _ engine.Plan, overrides map[string]string) (engine.Plan, error) {
	p := engine.Plan{
		Manual: true, Procedure: "restore", Tag: "1103", CreatedAt: f.now(), Guards: f.planGuards()[:5], Input: []byte("{}"),
		Title: f.say("Restore the cluster from a snapshot", "Восстановление кластера из снапшота"),
		Loss:  loseAtMost(f.say("All writes after 11:03 UTC", "Все записи после 11:03 UTC")), Kept: msg.M("restore.kept", "aside", ".novatui-1103"),
	}
	if block := f.block; block.ID != "" {
		block.Overridden = block.Override != "" && overrides[block.ID] == block.Override
		p.Guards = append(p.Guards, block)
	}
	var err, bookErr error
	p.Basis, err = json.Marshal(planning.Stored{Facts: f.cluster, Verdict: f.judgeNow(), Snapshots: []nodeops.Snapshot{f.findSnapshot()}})
	if len(p.Blocked()) == 0 {
		p.Runbook, bookErr = json.Marshal(f.writeBook())
	}
	return p, errors.Join(err, bookErr)
}

func (f *manualFake) writeBook() runbook.Runbook {
	step := func(kind runbook.EffectKind, node string, title, verify msg.Msg, commands string) runbook.Step {
		return runbook.Step{
			ID: string(kind) + "/" + node, Node: node, Title: title, Verify: verify, Effect: runbook.Effect{Kind: kind, Node: node, Path: manualBackup},
			Commands: []string{`( { [ "$(uname -n)" = ` + node + ` ] || ! echo 'wrong node'; } &&` + "\n  " + commands + "\n) && echo OK || ! echo FAILED"},
		}
	}
	stop := func(node string) runbook.Step {
		return step(runbook.Stopped, node, f.say("Stop and disable k3s", "Остановить и отключить k3s"), f.say("no etcd runs", "etcd не запущен"), "systemctl disable --now k3s.service")
	}
	rename := func(node string) runbook.Step {
		return step(runbook.Renamed, node, f.say("Rename the old data dir", "Переименовать каталог данных"), f.say("the old data is kept", "старые данные сохранены"),
			"cd /var/lib/rancher/k3s/server/db &&\n  mv -T etcd etcd.novatui-1103")
	}
	voter := f.say("a healthy voter", "исправный голосующий участник")
	book := runbook.Runbook{Goal: runbook.Goal{Nodes: f.d.m.s.NodeNames(), Seed: "master-1", Replaces: true, Revision: 300000}}
	book.Steps = []runbook.Step{
		stop("master-1"), stop("master-2"), stop("master-3"), rename("master-1"),
		step(runbook.Reset, "master-1", f.say("Restore the snapshot", "Восстановить из снапшота"), f.say("the new data is written", "новые данные записаны"),
			"/usr/local/bin/k3s server --cluster-reset --server= \\\n    --cluster-reset-restore-path="+f.findSnapshot().Path),
		step(runbook.Serving, "master-1", f.say("Start k3s", "Запустить k3s"), voter, "systemctl enable --now k3s.service"),
	}
	for _, node := range book.Goal.Nodes[1:] {
		book.Steps = append(book.Steps, rename(node), step(runbook.Joined, node, f.say("Start and join", "Запустить и присоединить"), voter, "systemctl enable --now k3s.service"))
	}
	book.Steps = append(book.Steps, runbook.Step{
		ID: "verify", Title: f.say("Verify health", "Проверить кластер"), Verify: f.say("one healthy cluster", "один исправный кластер"),
		Commands: []string{"novatui diagnose"}, Effect: runbook.Effect{Kind: runbook.Healthy},
	})
	book.FollowUp = []runbook.Step{step("", "master-1", f.say("Check the nodes", "Проверить узлы"), msg.Msg{}, "k3s kubectl get nodes")}
	book.Rollback = []runbook.Step{stop("master-1")}
	return book
}

func (f *manualFake) WatchEtcd(_ context.Context, record func(monitor.Probe)) { f.record = record }

func (f *manualFake) PrepareStepShell(_ context.Context, s backend.StepShell) (backend.Shell, error) {
	f.shells = append(f.shells, s)
	return nil, errors.New("no terminal")
}

// judgeNow returns a verdict that repeats what the nodes show.
func (f *manualFake) judgeNow() etcdops.Verdict {
	v := etcdops.Verdict{State: etcdops.ClusterQuorumLost, Quorum: etcdops.Quorum{Voters: 3, Needed: 2}}
	for i, n := range f.cluster.Nodes {
		v.Members = append(v.Members, etcdops.MemberVerdict{Member: f.cluster.Members[i], Node: n.Node, State: n.PlainState(), Healthy: n.Endpoint.Healthy, Lag: -1})
		if n.Endpoint.Healthy {
			v.Quorum.Healthy++
		}
	}
	if v.Quorum.Healthy == v.Quorum.Voters {
		v.State, v.Quorum.Holds = etcdops.ClusterHealthy, true
	}
	return v
}

// change edits the nodes with the given numbers, and reports a probe that the wizard has yet to show.
func (f *manualFake) change(edit func(n *nodeops.NodeFacts), numbers ...int) {
	f.cluster.Nodes, f.cluster.CollectedAt = slices.Clone(f.cluster.Nodes), f.now()
	for _, number := range numbers {
		edit(&f.cluster.Nodes[number-1])
	}
	f.record(monitor.Probe{Facts: f.cluster, Verdict: f.judgeNow()})
}

// probe is change, and lets the wizard show it.
func (f *manualFake) probe(edit func(n *nodeops.NodeFacts), numbers ...int) {
	f.change(edit, numbers...)
	f.d.pass(time.Second)
}

func stopServer(n *nodeops.NodeFacts) {
	n.Service = nodeops.ServiceFacts{Name: "k3s.service", State: nodeops.ServiceStopped, Active: "inactive", Sub: "dead", Enabled: "disabled"}
	n.Endpoint, n.Ports = nodeops.EndpointFacts{Asked: true, Error: "connection refused"}, nil
}

func renameData(n *nodeops.NodeFacts) { n.Asides = []string{manualBackup} }

func loseNode(n *nodeops.NodeFacts) {
	*n = nodeops.NodeFacts{Node: n.Node, ErrorKind: "unreachable", Error: "i/o timeout"}
}

// serveCluster returns the edit that starts a server in a cluster of the given nodes.
func serveCluster(nodes ...string) func(*nodeops.NodeFacts) {
	return func(n *nodeops.NodeFacts) {
		n.Service = nodeops.ServiceFacts{Name: "k3s.service", State: nodeops.ServiceRunning, Active: "active", Sub: "running", Enabled: "enabled", MainPID: 900}
		n.Endpoint = nodeops.EndpointFacts{Asked: true, Answers: true, Healthy: true, ClusterID: nodes[0], MemberID: "new-" + n.Node, LeaderID: "new-" + nodes[0], Revision: 300007, DBSize: 98e6}
		for _, node := range nodes {
			n.Endpoint.OwnMembers = append(n.Endpoint.OwnMembers, nodeops.Member{ID: "new-" + node})
		}
	}
}

// restoreSeed performs the steps up to the start of master-1.
func (f *manualFake) restoreSeed() {
	f.probe(stopServer, 1, 2, 3)
	f.probe(renameData, 1)
	f.probe(serveCluster("master-1"), 1)
}

// joinOthers performs the remaining steps.
func (f *manualFake) joinOthers() {
	f.probe(renameData, 2, 3)
	f.probe(serveCluster("master-1", "master-2", "master-3"), 1, 2, 3)
}

// PollEndpoint agrees with the last probe.
func (f *manualFake) PollForScreen(_ context.Context, n nodeops.NodeFacts) nodeops.EndpointFacts {
	return n.Endpoint
}

// PollService agrees with the last probe.
func (f *manualFake) PollService(_ context.Context, n nodeops.NodeFacts) nodeops.ServiceFacts {
	return n.Service
}

func (f *manualFake) services() backend.Services {
	all := f.fake.services()
	all.Backend, all.Guide, all.Monitor = f, f, func() backend.Monitor { return f }
	return all
}
