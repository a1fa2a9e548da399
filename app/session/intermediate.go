package session

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// An intermediate file is the snapshot that a replay or a rescue makes for one plan, or one that came from a pipe. It
// contains Secrets, so it is deleted when that plan is blocked or has run, and otherwise expires. A name proves nothing:
// only a file with a marker beside it is deleted.

const (
	// intermediateDays lets a saved plan wait over a weekend.
	intermediateDays = 3
	markerSuffix     = ".expiry.json"
)

var intermediateName = regexp.MustCompile(`^((replayed|rescued)_.*\.db|` + streamPattern + `)$`)

// marker identifies an intermediate file.
type marker struct {
	SizeBytes int64     `json:"size_bytes"`
	Modified  time.Time `json:"modified"`
	// Expires is zero once the operator has chosen the file as a snapshot, which makes it theirs.
	Expires time.Time `json:"expires,omitzero"`
}

// readMarker returns the marker of a file, unless that is gone or another one has taken its name.
func readMarker(path string) (m marker, found bool) {
	content, err := os.ReadFile(path + markerSuffix)
	if err != nil || json.Unmarshal(content, &m) != nil {
		return m, false
	}
	info, err := os.Lstat(path)
	return m, err == nil && info.Size() == m.SizeBytes && info.ModTime().Equal(m.Modified)
}

func (m marker) write(path string) error {
	content, err := json.Marshal(m)
	if err == nil {
		err = engine.WriteFile(path+markerSuffix, append(content, '\n'))
	}
	if err != nil {
		return fmt.Errorf("recording the expiry of %s: %w", path, err)
	}
	return nil
}

func (d StateDir) mayBeIntermediate(path string) bool {
	return intermediateName.MatchString(filepath.Base(path)) && isSameFile(filepath.Dir(path), d.Saved())
}

// TrackIntermediate has a snapshot expire that a replay or a rescue has just made. Build does that for a plan's.
func (d StateDir) TrackIntermediate(path string) error {
	if !d.mayBeIntermediate(path) {
		return nil
	}
	info, err := os.Lstat(path)
	if _, found := readMarker(path); found || err != nil {
		return nil //nolint:nilerr // A plan reports a file that cannot be read.
	}
	return marker{info.Size(), info.ModTime(), time.Now().UTC().AddDate(0, 0, intermediateDays)}.write(path)
}

// DiscardIntermediate deletes a snapshot that a replay or a rescue has made, with the nodes' archives beside it. It
// leaves one that an unfinished run needs, or that the operator has chosen since.
func (d StateDir) DiscardIntermediate(path string) error {
	if m, found := readMarker(path); found && m.Expires.IsZero() || !d.mayBeIntermediate(path) {
		return nil
	}
	if needed, _ := d.findUses(path); needed {
		return nil
	}
	return removeIntermediate(path)
}

// removeIntermediate deletes the marker last, so that a failure is tried again. A rescue's report has no values, and stays.
func removeIntermediate(path string) error {
	for _, file := range append(fullbackup.ListArchives(path), path, path+".inexact.json", path+markerSuffix) {
		if err := os.Remove(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("deleting a file with Secrets: %w", err)
		}
	}
	return nil
}

// expireIntermediates deletes the files whose run has finished, and those that no run has claimed in time.
func (d StateDir) expireIntermediates(now time.Time) (err error) {
	entries, _ := os.ReadDir(d.Saved()) // There may be none.
	for _, entry := range entries {
		path, isMarker := strings.CutSuffix(filepath.Join(d.Saved(), entry.Name()), markerSuffix)
		if !isMarker || !intermediateName.MatchString(filepath.Base(path)) {
			continue
		}
		m, found := readMarker(path)
		if m.Expires.IsZero() || !found && !isMissing(path) {
			continue
		}
		if needed, used := d.findUses(path); !needed && (used || now.After(m.Expires)) {
			err = errors.Join(err, removeIntermediate(path))
		}
	}
	return err
}

// findUses reports whether a run from a snapshot is under way or can be resumed, and whether one has finished.
func (d StateDir) findUses(path string) (needed, used bool) {
	runs, _ := engine.Runs(d.Runs()) // One that cannot be read cannot be resumed.
	for _, r := range runs {
		plan, _, err := engine.LoadRun(d.Runs(), r.ID)
		opened, openErr := workflows.Open(plan)
		if err != nil || openErr != nil || filepath.Base(findLocalSource(opened.Request)) != filepath.Base(path) {
			continue
		}
		needed = needed || r.Active || r.Resumable
		used = used || r.Outcome == engine.OutcomeDone || r.Overtaken || r.RolledBack
	}
	return needed, used
}

// clean must not fail what it follows. The next session tries again.
func (m *Intermediates) clean() {
	if m.options.Dirs == "" {
		return
	}
	scratch.Sweep(m.options.Dirs.Saved())
	scratch.Sweep(os.TempDir())
	if err := m.options.Dirs.expireIntermediates(time.Now()); err != nil && m.options.Log != nil {
		m.options.Log.Warn("delete intermediate files", "error", err.Error())
	}
}

// findLocalSource returns the snapshot on this machine that a request restores, or "".
func findLocalSource(r planning.Request) string {
	if len(r.Snapshots) == 0 || r.Snapshots[0].Node != etcdops.LocalNode {
		return ""
	}
	path := r.Snapshots[0].Path
	if file, _, _ := strings.Cut(path, "#"); isStream(file) {
		return file
	}
	return path
}

// isRecovery reports whether a request's snapshot was made for it.
func isRecovery(r planning.Request) bool { return r.Rescue != nil || r.Replay.BaseRevision > 0 }

// FindIntermediate returns the snapshot that a replay or a rescue has made for a plan, or "".
func FindIntermediate(plan engine.Plan) string {
	opened, err := workflows.Open(plan)
	if err != nil || !isRecovery(opened.Request) {
		return ""
	}
	return findLocalSource(opened.Request)
}

// claimSource has a snapshot expire that was made for a request, and keeps one that the operator has named.
func (d StateDir) claimSource(r planning.Request) error {
	path := findLocalSource(r)
	if isRecovery(r) {
		return d.TrackIntermediate(path)
	}
	m, found := readMarker(path)
	if !found || m.Expires.IsZero() || isStream(path) {
		return nil
	}
	m.Expires = time.Time{}
	return m.write(path)
}

// isFinallyBlocked reports whether no typed phrase lets a plan run.
func isFinallyBlocked(plan engine.Plan) bool {
	return slices.ContainsFunc(plan.Blocked(), func(f engine.Finding) bool { return f.Override == "" })
}

// checkIntermediate refuses a saved plan whose intermediate file is gone.
func checkIntermediate(r planning.Request) error {
	path := findLocalSource(r)
	if isStream(path) && isMissing(path) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("local.stream.gone", "path", path)})
	}
	if !isRecovery(r) || !intermediateName.MatchString(filepath.Base(path)) || !isMissing(path) {
		return nil
	}
	hint := msg.M("archive.intermediate.hint.replay")
	if r.Rescue != nil {
		hint = msg.M("archive.intermediate.hint.rescue")
	}
	return msg.WithHint(fmt.Errorf("%w: %w", engine.ErrRefused, msg.Error{Msg: msg.M("archive.intermediate.gone", "path", path)}), hint)
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

func isSameFile(a, b string) bool {
	first, err := os.Stat(a)
	second, otherErr := os.Stat(b)
	return err == nil && otherErr == nil && os.SameFile(first, second)
}
