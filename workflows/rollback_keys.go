package workflows

import (
	"context"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// A node whose run was rolled back is not part of the cluster, so it must not keep keys that the cluster trusts. They
// are not data: each is a copy, or was generated for that run.

const (
	stepUploadFiles planning.StepKind = "upload-files"
	stepJoinPrepare planning.StepKind = "join-prepare"
)

// deleteCopies deletes the bundle in the run's directory, and the unchanged files that were taken back there.
func (sb rebuildSteps) deleteCopies() engine.Step {
	brief := msg.M("command.delete-copies", "path", sb.Host(sb.Node).RunDir(sb.tag()))
	return sb.newStep("delete-copies", sb.changeFiles("delete", configFiles, brief), "check-deleted")
}

// DeleteBackupCopies is deleteCopies, unless the node's copies have become the only ones.
func (sb rebuildSteps) DeleteBackupCopies() []engine.Step {
	if !sb.hasBegun(stepUploadFiles) {
		return nil
	}
	s := sb.deleteCopies()
	if sb.In.Undone.Request.IsRecovered() { // The run has read copies of the archives, which went with its snapshot.
		return []engine.Step{s}
	}
	commands := s.Commands
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := sb.From.ReadBundle(); err != nil {
			return err
		}
		return x.RunAll(ctx, commands)
	}
	return []engine.Step{s}
}

// deleteJoinKeys deletes the keys that a join under systemd has generated. With them the node could read and write all
// of etcd.
func (sb rollbackSteps) deleteJoinKeys(p *draft) {
	u := sb.In.Undone
	if u.Request.Procedure != nodeops.ProcedureJoin {
		return
	}
	var steps []engine.Step
	for _, node := range u.Request.Nodes {
		if !slices.ContainsFunc([]string{"server", "peer", "client"}, func(use string) bool { return u.HasBegun(planning.CertKind(use), node) }) {
			continue
		}
		remove := script.Command("join-keys.sh", remote.Change, filesTimeout, msg.M("command.delete-keys"), "delete", sb.Host(node).Certs().Dir(u.Request.Tag))
		on := rebuildSteps{Builder: sb.Builder}
		on.Node = node
		steps = append(steps, on.newStep("delete-keys", remove, "check"))
	}
	p.Stage("delete-keys", msg.M("rollback.stage.delete-keys"), steps...)
}
