package ui

import (
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// The facts, verdicts and checks of the fake's scenarios.

func (f *fake) state() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.cured {
		return "healthy"
	}
	return f.scenario
}

func (f *fake) node(i int) nodeops.NodeFacts {
	name := fmt.Sprintf("master-%d", i+1)
	id := []string{"8e9e05c52164694d", "e42bdaa6ace5c691", "91bc3c398fb3c146", "fd422379fda50e48", "a1b2c3d4e5f60718"}[i]
	n := nodeops.NodeFacts{
		Node: name, Address: addresses[i], Reachable: true,
		Host:    nodeops.HostFacts{Hostname: name, SkewMillis: int64(3 * i)},
		Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceRunning, Active: "active", Sub: "running", Result: "success", Enabled: "enabled", SinceSeconds: 86400 * 12},
		Env: etcdconf.EnvFacts{Path: "/etc/etcd.env", Exists: true, Values: map[string]string{
			"ETCD_NAME": fmt.Sprintf("etcd%d", i+1), "ETCD_DATA_DIR": "/var/lib/etcd", "ETCD_INITIAL_CLUSTER_STATE": "existing"}},
		Versions: nodeops.ToolVersions{
			Etcd: "3.7.3", Etcdctl: "3.7.3", Etcdutl: "3.7.3",
			EtcdPath: "/opt/etcd/etcd", EtcdctlPath: "/opt/etcd/etcdctl", EtcdutlPath: "/opt/etcd/etcdutl",
		},
		Data: nodeops.DirFacts{Path: "/var/lib/etcd", Exists: true, Owner: "etcd", Group: "etcd", Mode: "0700", HasMember: true,
			SizeBytes: 212 * mib, FreeBytes: 62 * mib * 1024 / 100, TotalBytes: mib * 1024},
		Certs:  []nodeops.CertFacts{{Path: "/etc/ssl/etcd/ssl/node.pem", Use: "server", Subject: "CN=etcd-node", NotAfter: epoch.Add(211*24*time.Hour + time.Hour)}},
		Readyz: nodeops.ReadyzFacts{Asked: true, OK: true},
		Ports:  []etcdconf.PortFact{{Port: 2379, Use: "client", Listening: true, PID: 811, Process: "etcd"}, {Port: 2380, Use: "peer", Listening: true, PID: 811, Process: "etcd"}},
		Endpoint: nodeops.EndpointFacts{ClientURL: "https://" + addresses[i] + ":2379", Asked: true, Answers: true, Healthy: true,
			TookMillis: int64(2 + i), ClusterID: "dae05cd826ec589", MemberID: id, LeaderID: "8e9e05c52164694d", Version: "3.7.3",
			RaftTerm: 5, RaftIndex: 376222, Applied: 376222, Revision: 301117, DBSize: 151 * 1000 * 1000, DBSizeInUse: 98 * 1000 * 1000, Hash: "2c7f9a10"},
	}
	for j, t := range []string{
		`{"level":"info","msg":"established TCP streaming connection with remote peer","remote-peer-id":"8e9e05c52164694d"}`,
		`{"level":"info","msg":"saved snapshot","snapshot-index":370037}`,
	} {
		n.Journal = append(n.Journal, nodeops.LogLine{N: j + 1, Time: epoch.Add(time.Duration(j) * time.Second), Text: t})
	}
	return n
}

func breakNode(n *nodeops.NodeFacts) {
	n.Service = nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceRetrying, Active: "activating", Sub: "auto-restart", Result: "exit-code", Enabled: "enabled", ExitStatus: 2, Restarts: 14, SinceSeconds: 8}
	n.Endpoint = nodeops.EndpointFacts{ClientURL: n.Endpoint.ClientURL, Asked: true, Error: "dial tcp: connection refused"}
	n.Readyz.OK = false
	for i := range n.Ports {
		n.Ports[i].Listening = false
	}
	n.Journal = append(n.Journal,
		nodeops.LogLine{N: 3, Time: epoch.Add(14 * time.Second), Text: "panic: failed to open database: invalid database"},
		nodeops.LogLine{N: 4, Time: epoch.Add(14 * time.Second), Text: "goroutine 1 [running]: go.etcd.io/etcd/server/v3/storage/backend.newBackend"},
		nodeops.LogLine{N: 5, Time: epoch.Add(15 * time.Second), Text: "etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"},
	)
}

func (f *fake) facts() etcdops.Facts {
	facts := etcdops.Facts{CollectedAt: f.now(), MembersFrom: "linearizable", Config: nodeops.Config{Cluster: "nova-prod", Environment: "production"}}
	state := f.state()
	for i := range f.nodes {
		n := f.node(i)
		switch {
		case state == "one-down" && i == 1, state == "outside" && i == 1, state == "quorum-lost" && i > 0:
			breakNode(&n)
		case state == "quorum-lost":
			n.Endpoint.Healthy, n.Endpoint.LeaderID = false, ""
			n.Readyz.OK = false
		case state == "unreachable" && i == 2:
			n = nodeops.NodeFacts{Node: n.Node, Address: n.Address, ErrorKind: "unreachable", Error: "dial tcp 172.31.100.106:22: i/o timeout", Env: n.Env}
		}
		if n.Node == f.mute {
			n.Endpoint = nodeops.EndpointFacts{ClientURL: n.Endpoint.ClientURL, Asked: true, Error: "context deadline exceeded"}
		}
		if n.Node == f.stopped {
			stopServer(&n)
		}
		if f.alarmed == "" || n.Node == f.alarmed {
			n.Endpoint.Alarms = f.alarms
		}
		n.OtherEtcd = f.beside
		facts.Nodes = append(facts.Nodes, n)
		facts.Members = append(facts.Members, nodeops.Member{ID: n.Endpoint.MemberID, Name: fmt.Sprintf("etcd%d", i+1), Node: n.Node, Learner: n.Node == f.learning})
	}
	return facts
}

func (f *fake) verdict(facts etcdops.Facts) etcdops.Verdict {
	v := etcdops.Verdict{State: etcdops.ClusterHealthy, Quorum: etcdops.Quorum{Voters: f.nodes, Healthy: f.nodes, Needed: f.nodes/2 + 1, Holds: true}}
	v.Kubernetes = etcdops.KubernetesVerdict{Writes: etcdops.ClaimWorking, Deploys: etcdops.ClaimWorking, State: f.kubernetes}
	for i, m := range facts.Members {
		v.Members = append(v.Members, etcdops.MemberVerdict{Member: m, Node: m.Node, State: nodeops.StateHealthy, Healthy: true, Leader: i == 0, Sound: true, SoundKnown: true,
			Why: f.say("a linearizable read through it succeeded", "линеаризуемое чтение через него удалось")})
	}
	state := f.state()
	switch state {
	case "healthy":
		v.Headline = f.say("All three members are healthy. Quorum holds: 3 healthy, 2 needed. Writes work.", "Исправны все 3 участника. Кворум есть: исправно 3, нужно 2. Запись работает.")
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureNone, Why: f.say("Nothing to do: all members are healthy.", "Ничего делать не нужно: все участники исправны.")}
	case "one-down", "outside":
		f.oneDown(&v, state)
	case "quorum-lost":
		v.State, v.Quorum.Healthy, v.Quorum.Holds = etcdops.ClusterQuorumLost, 0, false
		v.Headline = f.say("Quorum is lost: 1 of three members responds, 2 needed. Writes fail.", "Кворум потерян: отвечает 1 из трёх, нужны 2. Запись не работает.")
		v.Second = f.say("etcd2 and etcd3: their data is missing (certain).", "etcd2 и etcd3: данные пропали (точно).")
		for i := range v.Members {
			v.Members[i].Healthy, v.Members[i].Leader, v.Members[i].Lag = false, false, -1
			v.Members[i].State = nodeops.StateFailed
			v.Members[i].Sound = false
		}
		v.Members[0].State, v.Members[0].Sound = nodeops.StateNoQuorum, true
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRestore, Nodes: []string{"master-1", "master-2", "master-3"},
			Why: f.say("Restore all members from the newest verified snapshot: quorum cannot be regained.", "Восстановить всех из самого свежего проверенного снапшота: кворум не вернуть.")}
	case "unreachable":
		v.State, v.Quorum.Healthy = etcdops.ClusterDegraded, 2
		v.Headline = f.say("One node is unreachable. Quorum holds: 2 healthy, 2 needed. Writes work.", "Один узел недоступен. Кворум есть: исправно 2, нужно 2. Запись работает.")
		v.Members[2].State, v.Members[2].Healthy, v.Members[2].SoundKnown, v.Members[2].Lag = nodeops.StateUnreachable, false, false, -1
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: []string{"master-3"}, Why: f.say("Bring the node back first.", "Сначала верните узел.")}
	}
	return v
}

func (f *fake) oneDown(v *etcdops.Verdict, state string) {
	v.State, v.Quorum.Healthy = etcdops.ClusterDegraded, 2
	v.Members[1].State, v.Members[1].Healthy, v.Members[1].Sound, v.Members[1].Lag = nodeops.StateFailed, false, false, -1
	v.Members[1].Why = f.say("crash loop: 14 restarts so far", "crash loop: уже 14 перезапусков")
	v.Headline = f.say("One of three members is down. Quorum holds: 2 healthy, 2 needed. Writes work.", "Один etcd из трёх не работает. Кворум есть: исправно 2, нужно 2. Запись работает.")
	v.Second = f.say("etcd2 on master-2: database is corrupt (certain).", "etcd2 на master-2: база повреждена (точно).")
	v.Causes = []etcdops.Cause{{
		ID: "db-corrupt", Node: "master-2", Confidence: etcdops.Certain, Data: true,
		Title:    f.say("corrupt database", "база повреждена"),
		Why:      f.say("etcd reads its database when it starts, and this one cannot be read.", "При запуске etcd читает базу, а эту прочитать нельзя."),
		Evidence: []etcdops.Evidence{{Source: "log", Node: "master-2", Line: 3, Text: "panic: failed to open database: invalid database"}, {Source: "unit", Node: "master-2", Text: "activating (auto-restart), NRestarts=14"}},
		Do:       []msg.Msg{f.say("rejoin the member", "замените участника")},
		DoNot:    []msg.Msg{f.say("Do not delete the data directory.", "Не удаляйте каталог данных.")},
	}}
	v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}, Why: f.say("Rejoin the member on master-2: its data is unusable (corrupt database), and the others have quorum.", "Замените участника на master-2: его данные непригодны (база повреждена), у остальных есть кворум.")}
	if state == "outside" {
		v.Causes[0].ID, v.Causes[0].Data, v.Causes[0].Outside = "cert-expired", false, true
		v.Causes[0].Title = f.say("expired certificate", "истёк сертификат")
		v.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureFixCause, Nodes: []string{"master-2"}, Why: f.say("Renew the certificate, then restart.", "Обновите сертификат, потом перезапустите.")}
	}
}

func (f *fake) finding(id, result, en, ru string) engine.Finding {
	return engine.Finding{ID: id, Title: f.say(strings.ReplaceAll(id, "-", " "), strings.ReplaceAll(id, "-", " ")), Result: engine.GuardResult(result), Reason: f.say(en, ru)}
}

func (f *fake) assess(v etcdops.Verdict) []workflows.Assessed {
	list := f.judge(v)
	for i, a := range list {
		p := f.plan(backend.PlanRequest{Procedure: a.Procedure, Nodes: a.Nodes})
		for _, s := range p.Stages {
			list[i].Stages = append(list[i].Stages, workflows.StageTitle{Title: s.Title, NoReturn: s.ID == p.NoReturnStage})
		}
	}
	return list
}

func (f *fake) judge(v etcdops.Verdict) []workflows.Assessed {
	blocked := func(p nodeops.Procedure, nodes []string, id, en, ru string) workflows.Assessed {
		return workflows.Assessed{Procedure: p, Nodes: nodes, Verdict: workflows.Blocked, Why: f.say(en, ru), Guards: []engine.Finding{f.finding(id, "block", en, ru)}}
	}
	all := []string{"master-1", "master-2", "master-3"}
	switch f.state() {
	case "one-down":
		return []workflows.Assessed{
			{Procedure: nodeops.ProcedureRestart, Nodes: []string{"master-2"}, Loss: loseNothing(), Verdict: workflows.Allowed,
				Why: f.say("not useful: tried 14 times, the same panic each time", "бесполезно: 14 попыток, каждый раз та же паника")},
			{Procedure: nodeops.ProcedureRejoin, Nodes: []string{"master-2"}, Loss: loseNothing(), Verdict: workflows.Allowed, Guards: f.planGuards()},
			blocked(nodeops.ProcedureSalvage, all, "quorum-holds", "quorum holds", "кворум есть"),
			{Procedure: nodeops.ProcedureRestore, Nodes: all, Verdict: workflows.Confirm,
				Why:    f.say("quorum holds, and the data is newer than any snapshot", "кворум есть, и данные новее любого снапшота"),
				Guards: []engine.Finding{f.restoreBlock()}},
		}
	case "quorum-lost":
		return []workflows.Assessed{
			{Procedure: nodeops.ProcedureRestart, Nodes: all[1:], Verdict: workflows.Allowed, Why: f.say("will not bring the data back", "данных не вернёт")},
			blocked(nodeops.ProcedureRejoin, all[1:2], "quorum-holds-remove", "quorum is lost: the membership cannot be changed", "кворум потерян: состав менять нельзя"),
			{Procedure: nodeops.ProcedureSalvage, Nodes: all, Verdict: workflows.Allowed, Why: f.say("etcd1 still has newer data than the snapshot", "у etcd1 данные новее снапшота")},
			{Procedure: nodeops.ProcedureRestore, Nodes: all, Verdict: workflows.Allowed, Guards: f.planGuards()},
		}
	}
	return []workflows.Assessed{
		blocked(nodeops.ProcedureRestart, all, "member-down", "every member is up", "все участники работают"),
		blocked(nodeops.ProcedureRejoin, all[:1], "remove-healthy", "a healthy member is never removed", "исправный участник не исключается"),
		blocked(nodeops.ProcedureSalvage, all, "quorum-holds", "quorum holds", "кворум есть"),
		blocked(nodeops.ProcedureRestore, all, "restore-while-quorum", "quorum holds", "кворум есть"),
	}
}

func (f *fake) restoreBlock() engine.Finding {
	b := f.finding("restore-while-quorum", "block", "quorum holds: a restore loses the writes made since the snapshot", "кворум есть: восстановление потеряет записанное после снапшота")
	b.Override = "restore anyway"
	return b
}

func (f *fake) planGuards() []engine.Finding {
	out := []engine.Finding{f.finding("clock", "warn", "the clock of master-3 is 1.2s ahead", "часы master-3 спешат на 1,2 с")}
	for _, id := range []string{"quorum-holds-remove", "remove-healthy", "one-at-a-time", "cause-outside-data", "data-dir-sane", "space", "identity", "versions", "certs-valid", "lease", "safety-snapshot"} {
		out = append(out, f.finding(id, "pass", "as expected", "в порядке"))
	}
	return out
}
