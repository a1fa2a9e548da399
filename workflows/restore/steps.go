package restore

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
)

// restoreBeside restores the snapshot into a fresh directory beside the final
// one. The script knows a complete earlier try by its mark and leaves it. What
// was unpacked from an archive is compared with the plan here, before anything
// was stopped: by the sha256 that etcd appended, which the tool compares with
// the database, so that nobody else has to read it.
func (sb restoreSteps) restoreBeside(b nodeops.Snapshot, node string) engine.Step {
	h, n := sb.Host(node), sb.In.Node(node)
	sum, etcdSum, noHash := "", "", b.Hash == nodeops.HashMissing // a copied database file has none
	if b.Archive {
		sum = b.ContentSHA256
		if !noHash {
			etcdSum = b.EtcdSum
		}
	}
	restore, err := h.Restorer().RestoreSnapshot(nodeops.Restore{
		Snapshot: stepkit.Snapshot(sb).DatabasePath(b, node), Sum: sum, EtcdSum: etcdSum, Name: n.Env.Name(), PeerURLs: sb.In.ReaddressedEnv(node).PeerURLs(),
		InitialCluster: sb.In.RestoredCluster(), Token: sb.In.RestoredToken(), Bump: uint64(sb.In.RevisionBump(n)), SkipHashCheck: noHash, Tag: sb.In.Request.Tag, //nolint:gosec // BumpAfter is positive.
	})
	staging := nodeops.StagingPath(n.Data, sb.In.Request.Tag)
	withdraw, withdrawErr := h.Restorer().Withdraw(sb.In.Request.Tag)
	s := engine.Step{
		ID: planning.StepID("prepare", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.prepare.title", "path", staging), Why: msg.M("step.prepare.why"), IfItFails: msg.M("step.prepare.fail"),
		Commands: []engine.NodeCommand{sb.On(node, restore, err)},
		Undo:     []engine.NodeCommand{sb.On(node, withdraw, withdrawErr)},
		Guards:   sb.GuardIdentity(node),
	}
	return sb.DoneWhen(noteCorruptSource(s), []string{staging, staging + ".ok"}, func(found stepkit.PathStats) (bool, error) {
		// Without its mark a staging directory is half of a restore.
		return found[staging].HasMember && found[staging+".ok"].Exists(), nil
	})
}

// placeRestored renames the restored directories into their place.
func (sb restoreSteps) placeRestored(node string) engine.Step {
	h := sb.Host(node)
	s := engine.Step{
		ID: planning.StepID(planning.StepPlace, node), Node: node, Effect: remote.Change,
		Title: msg.M("step.place.title", "node", node), Why: msg.M("step.place.why"), IfItFails: msg.M("step.place.fail"),
		Guards: sb.Guards(guard.RequireStopped(node), sb.In.RequireIdentity([]string{node})),
	}
	if data := h.Facts.Data; sb.In.Rebuild == nil && (!data.Exists || data.Empty) {
		// Nothing was renamed, so no step has probed the node since etcd was stopped.
		s.Look = []string{node}
	}
	var paths []string
	for _, d := range h.StateDirs() {
		place, err := h.Restorer().PlaceRestored(d, sb.In.Request.Tag)
		s.Commands = append(s.Commands, sb.On(node, place, err))
		paths = append(paths, d.Actual(), nodeops.StagingPath(d, sb.In.Request.Tag))
	}
	return sb.DoneWhen(s, paths, func(found stepkit.PathStats) (bool, error) {
		for i := 0; i < len(paths); i += 2 {
			final, staging := found[paths[i]], found[paths[i+1]]
			if staging.Exists() || !final.Exists() || final.Empty {
				return false, nil
			}
		}
		return true, nil
	})
}

// startNew starts a member of the cluster that a run has restored, after those before it have compared their data.
func (sb restoreSteps) startNew(node string, before ...string) engine.Step {
	s := stepkit.Service(sb).UnmaskAndStart(node)
	if len(before) > 0 {
		last := before[len(before)-1]
		if compared, wanted := sb.Host(last).AwaitCheck(); wanted {
			s.Commands = append([]engine.NodeCommand{sb.On(last, compared, nil)}, s.Commands...)
		}
	}
	if len(sb.In.Gone()) > 0 {
		s.Guards = append(s.Guards, sb.Guard(draft.StayedAway(sb.In)))
		s.Look = sb.In.Gone()
	}
	return s
}

// markOldMembersRemoved lets a restored member know that every member of the old cluster was removed, so
// that a machine that was given up and comes back is told to stop (etcdops.RestoredLog). It
// is left out where no machine is gone: then all old members are stopped by the run itself.
func (sb restoreSteps) markOldMembersRemoved(node string) []engine.Step {
	cluster, old, known := query.OldCluster(sb.In.Facts)
	if len(sb.In.Gone()) == 0 || !known {
		return nil
	}
	h, tag := sb.Host(node), sb.In.Request.Tag
	at := slices.Index(query.NodeNames(sb.In.Facts), node)
	slots, names := make([]string, collect.LogParts), make([]string, collect.LogParts)
	for i := range slots {
		names[i] = fmt.Sprintf("old-members-%d-%d", at, i)
		slots[i] = "@{" + names[i] + "}"
	}
	file := fmt.Sprintf("restored-log-%d", at)
	read, readErr := h.Restorer().StagedLog(tag)
	write, writeErr := h.Restorer().WriteStagedLog(tag, "@{"+file+"}", slots...)
	probe := func(ctx context.Context, x *engine.Exec) (collect.RestoredLog, error) {
		r, err := x.Run(ctx, node, read)
		if err != nil {
			return collect.RestoredLog{}, err
		}
		return collect.ParseRestoredLog(r.Stdout)
	}
	return []engine.Step{{
		ID: planning.StepID("bury", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.bury.title", "node", node), Why: msg.M("step.bury.why"), IfItFails: msg.M("step.bury.fail"),
		Commands: []engine.NodeCommand{sb.On(node, write, writeErr)},
		Checks:   []engine.NodeCommand{sb.On(node, read, readErr)},
		Guards:   sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			log, err := probe(ctx, x)
			return stepkit.DoneIf(log.ClusterID == cluster, err)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			log, err := probe(ctx, x)
			if err != nil {
				return err
			}
			parts, err := log.Bury(cluster, old)
			if err != nil {
				return fmt.Errorf("marking the old members as removed in the WAL of %s: %w", node, err)
			}
			values := map[string]string{file: log.File}
			for i, part := range parts {
				values[names[i]] = part
			}
			if err := stepkit.SetAll(x, values); err != nil {
				return err
			}
			_, err = x.Run(ctx, node, write)
			return err
		},
	}}
}

// readAtRest reads the database of a member once etcd is stopped everywhere, and before the data
// directory is set aside. Only from then on is it one and the same file for every node.
func (sb restoreSteps) readAtRest(b nodeops.Snapshot) engine.Step {
	h := sb.Host(b.Node)
	check, checkErr := nodeops.HashSnapshot(b.Path)
	status, statusErr := h.Snapshots().SnapshotStatus(b.Path)
	return noteCorruptSource(engine.Step{
		ID: planning.StepID("database", b.Node), Node: b.Node, Effect: remote.Read,
		Title: msg.M("step.database.title", "member", sb.In.Label(b.Node)), Why: msg.M("step.database.why"), IfItFails: msg.M("step.database.fail"),
		Checks: []engine.NodeCommand{sb.On(b.Node, check, checkErr), sb.On(b.Node, status, statusErr)},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			return stepkit.Snapshot(sb).CheckAndRecord(ctx, x, b.Node, check, status)
		},
	})
}

// isOwnDatabase reports whether a file is the database of its node's own member, where that has it. An
// etcd that fails and is started again and again writes to it each time.
func isOwnDatabase(f etcdops.Facts, s nodeops.Snapshot) bool {
	n, _ := f.NodeByName(s.Node)
	for _, dir := range []string{n.Data.Path, n.Data.Actual()} {
		if dir != "" && s.Path == path.Join(dir, "member/snap/db") {
			return true
		}
	}
	// The folder in it may be a link to another disk.
	return slices.ContainsFunc(f.Copies.List, func(c etcdops.Copy) bool {
		return c.Kind == etcddb.Data && c.Node == s.Node && c.Path == s.Path
	})
}
