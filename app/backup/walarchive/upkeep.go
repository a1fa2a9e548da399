package walarchive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

const (
	day = 24 * time.Hour
	// maxSnapshotAge lets a daily timer save first.
	maxSnapshotAge = day + time.Hour
	pauseAfterSave = time.Hour
	// defaultKeepDays is how far back entries are kept where snapshots are kept for ever.
	defaultKeepDays = 7
	// stoppedAfter is the age of the last copy at which an archive counts as stopped.
	stoppedAfter = 3 * MaxInterval
)

// upkeep renews the snapshot of the running history, and deletes the entries that no snapshot needs. It shares only the
// files with the copying, which writes to the last segment of the last stream.
type upkeep struct {
	dir, root, scratch string
	keepDays           int
	now                func() time.Time
	save               func(context.Context) (etcddb.Copy, error)
	report             func(msg.Msg)

	notBefore time.Time
	// heldBy is the full backup that was last reported to keep old entries.
	heldBy string
	// read has the snapshots in each file: reading one takes seconds.
	read map[fileVersion][]etcddb.Copy
}

type fileVersion struct {
	name           string
	size, modified int64
}

func newUpkeep(f *follower) *upkeep {
	return &upkeep{
		dir: f.Dir, root: f.root, scratch: f.Scratch, keepDays: cmp.Or(f.KeepDays, defaultKeepDays), now: time.Now,
		save: f.saveSnapshot, report: f.Report,
	}
}

func (u *upkeep) run(ctx context.Context) error {
	all, _ := readArchive(u.root) // What cannot be read is left alone.
	if len(all) == 0 {
		return nil
	}
	running := all[len(all)-1]
	if u.now().Sub(running.CopiedAt) > stoppedAfter { // During an outage, everything may be needed.
		return nil
	}
	snapshots, err := u.listSnapshots(ctx)
	if err != nil {
		return fmt.Errorf("listing the snapshots: %w", err)
	}
	archives := fullbackup.CountArchives(u.dir)
	for i, h := range all {
		err = errors.Join(err, u.prune(newRetention(u.now(), u.keepDays, h.listBackups(snapshots, archives), all), i))
	}
	if newest := slices.IndexFunc(snapshots, running.includes); newest < 0 || u.now().Sub(snapshots[newest].Modified) > maxSnapshotAge {
		err = errors.Join(err, u.renewSnapshot(ctx))
	}
	return err
}

// listBackups describes snapshots for the retention of a history. Those of another Kubernetes replace none of its own.
func (h historyDir) listBackups(snapshots []etcddb.Copy, archives map[string]int) (backups []Backup) {
	for _, s := range snapshots {
		valid := s.Condition == etcddb.Whole && s.Kubernetes.UID == h.Base.Kubernetes
		backups = append(backups, Backup{
			Path: s.Path, SavedAt: s.Modified, Archives: archives[filepath.Base(s.File())],
			Read: func() (etcddb.Copy, bool) { return s, valid || h.includes(s) },
		})
	}
	return backups
}

// listSnapshots returns the snapshots in the directory, newest first.
func (u *upkeep) listSnapshots(ctx context.Context) (all []etcddb.Copy, err error) {
	files, err := listSnapshotFiles(u.dir)
	if err != nil {
		return nil, err
	}
	read := map[fileVersion][]etcddb.Copy{}
	for _, file := range files {
		version := fileVersion{file.Name(), file.Size(), file.ModTime().UnixNano()}
		found, known := u.read[version]
		if !known {
			// The file of another user is no reason to let the archive grow.
			found, err = etcddb.ListFile(ctx, u.scratch, filepath.Join(u.dir, file.Name()))
			if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
				return nil, err
			}
		}
		read[version], all = found, append(all, found...)
	}
	u.read = read
	return all, nil
}

func (u *upkeep) renewSnapshot(ctx context.Context) error {
	if u.now().Before(u.notBefore) {
		return nil
	}
	_, err := u.save(ctx)
	if u.notBefore = u.now().Add(pauseAfterSave); err != nil {
		u.notBefore = u.now().Add(maxPauseAfterFailure)
	}
	return err
}

// prune deletes what a history has beyond the retention. One that the window reaches stays without a snapshot too, in
// case that is only moved.
func (u *upkeep) prune(r retention, i int) error {
	h := r.histories[i]
	window, full := r.listReplayed(i)
	if i == len(r.histories)-1 && len(window) > 0 && len(full) > 0 {
		u.reportGrowth(full[len(full)-1], window[len(window)-1], r.start)
	}
	switch needed := append(window, full...); {
	case len(needed) > 0:
		return u.deleteBefore(h, needed)
	case r.reaches(i):
		return nil
	}
	if err := os.RemoveAll(h.path); err != nil {
		return err
	}
	u.report(msg.M("archive.deleted", "path", h.path))
	return nil
}

// reportGrowth says once that the archive grows beyond the window, which only a new full backup ends.
func (u *upkeep) reportGrowth(full, oldest etcddb.Copy, start time.Time) {
	if full.Modified.Before(start) && full.Applied < oldest.Applied && u.heldBy != full.Path {
		u.heldBy = full.Path
		u.report(msg.M("archive.held", "path", full.Path, "dir", u.dir))
	}
}

// deleteBefore deletes the streams and segments that end before what the snapshots need.
func (u *upkeep) deleteBefore(h historyDir, snapshots []etcddb.Copy) error {
	first := h.LastIndex
	for _, s := range snapshots {
		first = min(first, lineage.FindFirstNeeded(s))
	}
	var paths []string
	ended := h.countStreamsBefore(first)
	for _, s := range h.streams[:ended] {
		paths = append(paths, s.path)
	}
	dir := h.streams[ended].path
	names, err := raftlog.ListSegments(dir, 0)
	if err != nil {
		return err
	}
	for _, name := range names[:len(names)-len(raftlog.SelectSegments(names, first))] {
		paths = append(paths, filepath.Join(dir, name))
	}
	for _, path := range paths {
		if err := os.RemoveAll(path); err != nil {
			return err
		}
		u.report(msg.M("archive.deleted", "path", path))
	}
	return nil
}
