package walarchive

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
	"github.com/novatui/novatui/internal/replay"
)

const (
	day = 24 * time.Hour
	// maxSnapshotAge lets a daily timer save first.
	maxSnapshotAge = day + time.Hour
	pauseAfterSave = time.Hour
	// defaultRetention is how far back entries are kept where snapshots are kept for ever.
	defaultRetention = 7 * day
	// stoppedAfter is the age of the last copy at which an archive counts as stopped.
	stoppedAfter = 3 * MaxInterval
)

// upkeep renews the snapshot of the running history, and deletes the entries that no snapshot needs. It shares only the
// files with the copying, which writes to the last segment of the last stream.
type upkeep struct {
	dir, root, scratch string
	retention          time.Duration
	save               func(context.Context) (history.Copy, error)
	report             func(msg.Msg)

	notBefore time.Time
	// read has the snapshots in each file: reading one takes seconds.
	read map[fileVersion][]history.Copy
}

type fileVersion struct {
	name           string
	size, modified int64
}

func newUpkeep(f *follower) *upkeep {
	u := &upkeep{dir: f.Dir, root: f.root, scratch: f.Scratch, retention: defaultRetention, save: f.saveSnapshot, report: f.Report}
	if f.KeepDays > 0 { // A snapshot expires only when the next one is saved.
		u.retention = time.Duration(min(f.KeepDays, 36_500)+2) * day
	}
	return u
}

func (u *upkeep) run(ctx context.Context) error {
	all, _ := readArchive(u.root) // What cannot be read is left alone.
	if len(all) == 0 {
		return nil
	}
	running := all[len(all)-1]
	if time.Since(running.CopiedAt) > stoppedAfter { // During an outage, everything may be needed.
		return nil
	}
	snapshots, err := u.listSnapshots(ctx)
	if err != nil {
		return fmt.Errorf("listing the snapshots: %w", err)
	}
	for _, h := range all[:len(all)-1] {
		err = errors.Join(err, u.pruneEnded(h, filterSnapshots(snapshots, h.continues)))
	}
	own := filterSnapshots(snapshots, running.includes)
	if len(own) > 0 {
		// A snapshot that is never deleted must not make the archive grow for ever.
		recent := filterSnapshots(own[1:], func(s history.Copy) bool { return time.Since(s.Modified) <= u.retention })
		err = errors.Join(err, u.deleteBefore(running, append(recent, own[0])))
	}
	if len(own) == 0 || time.Since(own[0].Modified) > maxSnapshotAge {
		err = errors.Join(err, u.renewSnapshot(ctx))
	}
	return err
}

func filterSnapshots(all []history.Copy, keep func(history.Copy) bool) []history.Copy {
	return slices.DeleteFunc(slices.Clone(all), func(s history.Copy) bool { return !keep(s) })
}

// listSnapshots returns the snapshots in the directory, newest first.
func (u *upkeep) listSnapshots(ctx context.Context) (all []history.Copy, err error) {
	files, err := listSnapshotFiles(u.dir)
	if err != nil {
		return nil, err
	}
	read := map[fileVersion][]history.Copy{}
	for _, file := range files {
		version := fileVersion{file.Name(), file.Size(), file.ModTime().UnixNano()}
		found, known := u.read[version]
		if !known {
			// The file of another user is no reason to let the archive grow.
			found, err = history.ListFile(ctx, u.scratch, filepath.Join(u.dir, file.Name()))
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
	if time.Now().Before(u.notBefore) {
		return nil
	}
	_, err := u.save(ctx)
	if u.notBefore = time.Now().Add(pauseAfterSave); err != nil {
		u.notBefore = time.Now().Add(maxPauseAfterFailure)
	}
	return err
}

// pruneEnded keeps a history that has ended as long as one of its snapshots. It waits, in case that is only moved.
func (u *upkeep) pruneEnded(h historyDir, snapshots []history.Copy) error {
	if len(snapshots) > 0 {
		return u.deleteBefore(h, snapshots)
	}
	if time.Since(h.CopiedAt) <= u.retention {
		return nil
	}
	if err := os.RemoveAll(h.path); err != nil {
		return err
	}
	u.report(msg.M("archive.deleted", "path", h.path))
	return nil
}

// deleteBefore deletes the streams and segments that end before what the snapshots need.
func (u *upkeep) deleteBefore(h historyDir, snapshots []history.Copy) error {
	first := h.LastIndex
	for _, s := range snapshots {
		first = min(first, replay.FindFirstNeeded(s))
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
