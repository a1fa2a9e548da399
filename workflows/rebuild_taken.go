package workflows

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

// Blank nodes show too little to check a rebuild that comes from them (taken.go). What it says of the backup is
// therefore replaced with what this machine reads in its own copy, and the nodes are surveyed again.

// backupSite is a Site that knows directories of this machine with backups.
type backupSite interface {
	collect.Conns
	ListBackupDirs() []string
}

// resurvey is what the targets of a rebuild show now. One that was unreachable is not among them.
type resurvey struct{ targets []fullbackup.Target }

// PlanResume is Rebuild for a run that may have been begun on another machine. If that rebuilds blank nodes, it is
// refused unless this machine has the same backup.
func PlanResume(ctx context.Context, site draft.Site, p engine.Plan, state engine.State) (engine.Plan, error) {
	o, err := Open(p)
	if err != nil {
		return engine.Plan{}, err
	}
	if !state.Taken || o.input().Rebuild == nil {
		return Rebuild(site, p)
	}
	f, err := site.Collect(ctx, o.Before.Facts, nil)
	if err != nil {
		return engine.Plan{}, fmt.Errorf("refreshing the cluster state: %w", err)
	}
	pl, err := newTakenPlanner(ctx, site, f, o.Before, o.Request)
	if err != nil {
		return engine.Plan{}, err
	}
	return build(pl)
}

// newTakenPlanner returns the planner of a rebuild from another machine, or of its rollback, on this machine's backup.
func newTakenPlanner(ctx context.Context, site draft.Site, f etcdops.Facts, s planning.Stored, r planning.Request) (*draft.Planner, error) {
	local, can := site.(backupSite)
	if !can {
		return nil, fmt.Errorf("looking for the backup: %w", errors.ErrUnsupported)
	}
	s, err := relocateBackup(ctx, site, f, s, local.ListBackupDirs())
	if err != nil {
		return nil, err
	}
	pl := newPlanner(site, s, r)
	targets, err := pl.In.Rebuild.SurveyAgain(ctx, local, f.Nodes)
	pl.Frame = frame{&resurvey{targets}}
	return pl, err
}

// relocateBackup returns what a run stores, with the backup as it is in the first directory that has it: the one that
// the run names, or one of dirs. A copy that another user could have written is passed over, because they could have
// written the run too.
func relocateBackup(ctx context.Context, site draft.Site, f etcdops.Facts, s planning.Stored, dirs []string) (planning.Stored, error) {
	was := planning.NewInput(s, planning.Request{}).Rebuild
	expected := was.Backup.Snapshot
	why := msg.M("rebuild.taken.absent", "name", filepath.Base(expected), "dir", filepath.Dir(expected))
	for _, dir := range append([]string{filepath.Dir(expected)}, dirs...) {
		r, found := was.Relocate(dir, restore.ListRoots(f)...)
		var snapshots []nodeops.Snapshot
		if found && s.Undone == nil { // A rollback does not read the snapshot.
			snapshots, found = inspectCopy(ctx, site, f, s.Snapshots, r.Backup.Snapshot)
		}
		switch {
		case ctx.Err() != nil:
			return s, fmt.Errorf("looking for the backup: %w", ctx.Err())
		case !found && isFile(filepath.Join(dir, filepath.Base(expected))):
			why = msg.M("rebuild.taken.differs", "name", filepath.Base(expected), "dir", dir)
		case !found:
		case isShared(r, snapshots):
			why = msg.M("rebuild.taken.shared", "dir", dir)
		default:
			if s.Snapshots = snapshots; len(snapshots) > 0 {
				r.PeerURLs = snapshots[0].PeerURLs
			}
			return withRebuild(s, r), nil
		}
	}
	return s, fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: engine.Rewritten(why, remote.OneLine)})
}

// inspectCopy inspects a file of this machine, and reports whether it is the one snapshot that a run names.
func inspectCopy(ctx context.Context, site draft.Site, f etcdops.Facts, named []nodeops.Snapshot, file string) ([]nodeops.Snapshot, bool) {
	if len(named) != 1 || !isFile(file) {
		return nil, false
	}
	if named[0].Member != "" {
		file += "#" + named[0].Member
	}
	found, err := site.Inspect(ctx, f, etcdops.LocalNode, file, nil)
	return []nodeops.Snapshot{found}, err == nil && found.Error == "" && found.SHA256 == named[0].SHA256
}

func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func isShared(r fullbackup.Rebuild, snapshots []nodeops.Snapshot) bool {
	return slices.ContainsFunc(r.Targets, func(t fullbackup.Target) bool { return t.From.Shared }) ||
		slices.ContainsFunc(snapshots, func(s nodeops.Snapshot) bool { return s.Doubt.Reason != "" })
}

// withRebuild replaces the rebuild that a run stores, or that a rollback takes back.
func withRebuild(s planning.Stored, r fullbackup.Rebuild) planning.Stored {
	if s.Undone == nil {
		s.Rebuild = &r
		return s
	}
	u := *s.Undone
	u.Rebuild, u.Facts = &r, r.Assume(u.Facts)
	s.Undone = &u
	return s
}

// listMissing returns the targets of a rebuild that were not surveyed again.
func (r *resurvey) listMissing(in *planning.Input) []string {
	if r == nil {
		return nil
	}
	return lists.Without(in.Rebuild.Nodes(), fullbackup.Rebuild{Targets: r.targets}.Nodes())
}

// rewindTarget takes from the facts of a rebuilt node what it did not have before the run, and has got with its files
// and images.
func rewindTarget(now, was nodeops.NodeFacts) nodeops.NodeFacts {
	if was.Versions.EtcdctlPath == "" {
		now.Versions.Etcdctl, now.Versions.EtcdctlPath = "", ""
	}
	if was.Versions.EtcdutlPath == "" {
		now.Versions.Etcdutl, now.Versions.EtcdutlPath = "", ""
	}
	if len(was.APIEtcd) == 0 {
		now.APIEtcd = nil
	}
	if len(was.Certs) == 0 {
		now.Certs, now.Authorities = nil, nil
	}
	return now
}
