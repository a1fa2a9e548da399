package maintain

import (
	"context"
	"fmt"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Backup has OpenShift's script save a snapshot and the files of the control plane on one master, and checks both. The
// script asks an API server whether a rollout is under way. Where none could say no, it is forced.
func Backup(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	node, forced := BackupSource(pl.In)
	p := draft.New(pl, r, msg.M("backup.title"))
	p.Estimate(1)
	p.Guards(BackupGuards(pl.In, nil)...)
	if node == "" {
		return p.Finish()
	}
	h := pl.Host(node).OpenShift()
	dir := h.BackupDir(r.Tag)
	p.Kept(msg.M("backup.kept", "node", node, "path", dir))
	p.Afterwards(msg.M("backup.afterwards", "node", node, "path", dir))
	save, err := h.Backup(r.Tag, forced)
	p.Stage("backup", msg.M("step.backup.title", "node", node), pl.DoneWhenExists(stepkit.New("backup", node, remote.Change), dir, pl.On(node, save, err)))
	p.Stage("prove", msg.M("step.prove-pair.title"), provePair(pl, node, dir))
	return p.Finish()
}

// BackupSource is a healthy follower, or without quorum the member that has most.
func BackupSource(in *planning.Input) (node string, forced bool) {
	helper, ok := in.ChooseHelper()
	if !ok {
		n, _ := in.FindSurvivor()
		return n.Node, true
	}
	node = in.ChooseOCNode(helper.Node)
	return node, !in.Node(node).Readyz.OK || len(in.Facts.Kubernetes.Operators.Progressing) > 0
}

func BackupGuards(in *planning.Input, _ []string) []guard.Rule {
	node, forced := BackupSource(in)
	source := guard.RequireBackupSource(node, forced)
	if node == "" {
		return []guard.Rule{source}
	}
	return []guard.Rule{source, guard.RequireEncryptionSettled(), guard.RequireNoRollout(), guard.RequireSpace([]string{node}, query.LeaderDB)}
}

// provePair reads both files to their ends. The script's own check does not look at etcd's checksum.
func provePair(pl *draft.Planner, node, dir string) engine.Step {
	s := stepkit.New("prove-pair", node, remote.Read)
	s.ID, s.Recheck = verify.StepID, verify.Repeat
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		f, _ := pl.Live.Latest()
		found, err := pl.Live.Source.Inspect(ctx, f, node, dir, nil)
		if err != nil {
			return fmt.Errorf("inspecting %s: %w", dir, err)
		}
		for _, r := range []guard.Rule{guard.RequireIntactSnapshot([]nodeops.Snapshot{found}, f.Copies), guard.RequireBackupPair(found)} {
			if said := r.Evaluate(pl.Live.Latest()); said.Status == engine.Block {
				return msg.Error{Msg: said.Reason}
			}
		}
		return verify.Record(x, []verify.Proof{
			verify.New("backup-snapshot", msg.M("proof.backup-snapshot.detail", "path", found.Path, "revision", found.Revision), msg.Msg{}, nil),
			verify.New("backup-archive", msg.Raw(found.Pair.Archive), msg.Msg{}, nil),
		})
	}
	return s
}
