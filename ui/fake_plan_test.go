package ui

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

func (f *fake) Snapshots(context.Context) ([]nodeops.Snapshot, error) {
	var out []nodeops.Snapshot
	for i, age := range []time.Duration{50 * time.Hour, 26 * time.Hour, 3 * time.Hour} {
		at := f.now().Add(-age)
		out = append(out, nodeops.Snapshot{Node: fmt.Sprintf("master-%d", i+1), SizeBytes: int64(38-i) * mib, Modified: at, TakenAt: at, Archive: true,
			NovaVersion: "6.0.1", KubernetesVersion: "1.27.11",
			Path: "/tmp/etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_" + at.Format("2006-01-02T15-04-05") + ".db.tar.gz"})
	}
	if f.planted {
		out = append(out, nodeops.Snapshot{Node: "master-1", Path: "/tmp/evil.db", SizeBytes: mib, Modified: f.now(),
			Doubt: nodeops.SnapshotDoubt{Reason: "owner", Who: "nobody"}},
			nodeops.Snapshot{Node: "master-1", Path: "/tmp/staging.db", SizeBytes: mib, Modified: f.now(), Foreign: true})
	}
	return out, nil
}

func (f *fake) Plan(_ context.Context, r backend.PlanRequest) (engine.Plan, error) {
	f.wait(400 * time.Millisecond)
	f.mu.Lock()
	f.planned = append(f.planned, r)
	f.mu.Unlock()
	if f.planErr != nil {
		return engine.Plan{}, f.planErr
	}
	return f.plan(r), nil
}

func (f *fake) plan(r backend.PlanRequest) engine.Plan {
	p := engine.Plan{Schema: engine.PlanSchema, Procedure: string(r.Procedure), Cluster: f.Cluster().Name, Environment: f.Cluster().Environment,
		Tag: "20261103-140314", CreatedAt: f.now(), Estimate: 20, Nodes: []string{"master-1", "master-2", "master-3"}, Guards: f.planGuards()}
	node := "master-2"
	if len(r.Nodes) > 0 {
		node = r.Nodes[0]
	}
	if r.Procedure == nodeops.ProcedureRestart {
		p.Title = f.say("Restart etcd2 on "+node, "Перезапустить etcd2 на "+node)
		p.Kept = f.say("No data is changed.", "Данные не затрагиваются.")
		p.Stages = []engine.Stage{
			f.stage("restart", "Restart etcd2", "Перезапустить etcd2", node, remote.Change, "systemctl reset-failed etcd.service", "systemctl restart --no-block etcd.service"),
			f.stage("prove", "Verify health", "Проверить кластер", node, remote.Read, "etcdctl endpoint health --cluster"),
		}
		return p
	}
	if r.Procedure == nodeops.ProcedureRollback {
		return f.rollbackPlan(p, r)
	}
	p.Title = f.say("Rejoin etcd2 on "+node, "Заменить etcd2 на "+node)
	p.Kept = f.say("Nothing is deleted: old data stays in /var/lib/etcd.novatui-1103.", "Ничего не удаляется: старые данные останутся в /var/lib/etcd.novatui-1103.")
	p.NoReturn = f.say("etcd2's old data can't be reused", "старые данные etcd2 больше нельзя использовать")
	p.NoReturnStage = "remove"
	p.Loss = loseNothing()
	p.WayBack = msg.M("rejoin.way-back")
	if r.Procedure == nodeops.ProcedureRestore {
		p.NoReturn, p.NoReturnStage, p.NoReturnCosts, p.WayBack = msg.M("restore.no-return"), "start", true, msg.M("restore.way-back")
		p.Afterwards = msg.M("restore.afterwards")
		p.Title = f.say("Restore the cluster (3 nodes) from a snapshot", "Восстановить кластер (3 узла) из снапшота")
		p.Loss = loseAtMost(f.say("All writes after the snapshot of 2026-11-03 11:03 (revision 300912) will be lost: at least 205 changes.", "Всё, что записано после снапшота от 2026-11-03 11:03 (ревизия 300912), будет потеряно: как минимум 205 изменений."))
		if f.state() == "one-down" {
			p.Guards = append(p.Guards, f.restoreBlock())
		}
	}
	p.Stages = []engine.Stage{
		f.stage("way-back", "Take a safety snapshot", "Сделать страховочный снапшот", "master-3", remote.Read, "etcdctl snapshot save /var/lib/novatui/way-back.db", "etcdutl snapshot status /var/lib/novatui/way-back.db"),
		f.stage("stop", "Stop etcd2", "Остановить etcd2", node, remote.Change, "systemctl stop etcd.service", "systemctl mask --runtime etcd.service"),
		f.stage("remove", "Rejoin the member", "Заменить участника", "master-1", remote.Destroy, "etcdctl member remove e42bdaa6ace5c691", "etcdctl member add etcd2 --learner --peer-urls=https://172.31.100.105:2380"),
		f.stage("aside", "Rename the old data dir", "Переименовать каталог данных", node, remote.Change, "mv -T /var/lib/etcd /var/lib/etcd.novatui-1103"),
		f.stage("env", "Update the etcd config", "Обновить конфиг etcd", node, remote.Change, "novatui put-file /etc/etcd.env"),
		f.stage("start", "Start etcd", "Запустить etcd", node, remote.Change, "systemctl unmask etcd.service", "systemctl start --no-block etcd.service"),
		f.stage("prove", "Verify health", "Проверить кластер", "master-1", remote.Read, "etcdctl endpoint status --cluster -w json"),
	}
	return p
}

// rollbackPlan takes a full restore back whose new cluster was started.
func (f *fake) rollbackPlan(p engine.Plan, r backend.PlanRequest) engine.Plan {
	p.Undoes, p.Guards = r.Run, append(p.Guards, f.blocks...)
	p.Title = f.say("Roll back run "+r.Run+" (Restore the cluster)", "Откатить операцию "+r.Run+" (Восстановить кластер)")
	p.Kept = f.say("Nothing is deleted: the old data is moved back, the restored data is kept.", "Ничего не удаляется: старые данные вернутся на место, восстановленные останутся рядом.")
	p.Loss = loseAtMost(f.say("Writes to the restored cluster will no longer be served.", "Записанное клиентами в восстановленный кластер перестанет быть доступно."))
	p.NoReturn = f.say("A rollback repairs nothing. It returns to the state before the run: quorum is lost.", "Откат ничего не чинит. Он вернёт состояние до операции: кворума нет.")
	p.WayBack = msg.M("rollback.way-back")
	p.Stages = []engine.Stage{
		f.stage("stop", "Stop etcd everywhere", "Остановить etcd везде", "master-1", remote.Change, "systemctl stop etcd.service"),
		f.stage("restored-aside", "Rename the restored data dir", "Переименовать новый каталог данных", "master-1", remote.Destroy, "mv -T /var/lib/etcd /var/lib/etcd.novatui-1104"),
		f.stage("back", "Move the old data back", "Вернуть старые данные", "master-1", remote.Destroy, "mv -T /var/lib/etcd.novatui-1103 /var/lib/etcd"),
		f.stage("prove", "Verify the rollback", "Проверить откат", "master-1", remote.Read, "etcdctl endpoint status --cluster -w json"),
	}
	return p
}

func (f *fake) stage(id, en, ru, node string, effect remote.Effect, lines ...string) engine.Stage {
	step := engine.Step{ID: id + "/" + node, Title: f.say(en, ru), Node: node, Effect: effect,
		Why:       f.say("The next steps depend on this one.", "От этого шага зависят следующие."),
		IfItFails: f.say("Nothing else was changed. Read the error, then resume.", "Больше ничего не изменено. Прочтите ошибку и продолжите.")}
	for _, l := range lines {
		step.Commands = append(step.Commands, engine.NodeCommand{Node: node, Command: remote.Command{Argv: strings.Fields(l), Effect: effect, Timeout: time.Minute}})
	}
	return engine.Stage{ID: id, Title: f.say(en, ru), Steps: []engine.Step{step}}
}

func (f *fake) Start(_ context.Context, p engine.Plan, a engine.Approval) (backend.Run, error) {
	f.wait(300 * time.Millisecond)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.approvals = append(f.approvals, a)
	if f.startErr != nil {
		return nil, f.startErr
	}
	f.runs++
	f.started = newFakeRun(f, p, f.ending)
	return f.started, nil
}

func loseNothing() dataloss.Statement {
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.None}, Reason: msg.M("loss.reason.majority", "healthy", 2, "voters", 3)}
}

func loseAtMost(summary msg.Msg) dataloss.Statement {
	return dataloss.Statement{Bounds: dataloss.Bounds{Kind: dataloss.AtMost, AfterRevision: 300912}, Summary: summary}
}
