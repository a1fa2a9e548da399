package backup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/novatui/novatui/app/backup/kopia"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// pageSize is how many snapshots of a repository are listed at a time.
const pageSize = 5

// maxUnreadable is how many unreadable backups and files are skipped before the storage itself is taken to be down.
const maxUnreadable = 10

// Scan goes through the selected snapshots of a repository, the newest first.
type Scan struct {
	Repository *kopia.Repository
	Client     Client
	// Name and Before select snapshots, unless they are zero.
	Name   string
	Before time.Time
	// Full makes FetchToDir download the other parts of the backup too.
	Full bool
	// State is where FetchToDir records the directory, so that a diagnosis finds the snapshot.
	State session.StateDir
	// skipped has the times of what could not be read.
	skipped []time.Time
}

// each calls visit until it returns true or an error. An unreadable backup is reported and skipped, and so is a
// snapshot for which visit returns kopia.ErrUnreadable. It is an error if visit accepts no snapshot.
func (scan *Scan) each(ctx context.Context, visit func(kopia.Snapshot) (done bool, err error)) error {
	console := scan.Client.Console
	accepted := false
	for s, err := range scan.Repository.Snapshots(ctx, scan.Before) {
		var backup *kopia.BackupError
		done := false
		switch {
		case errors.As(err, &backup):
			s.Saved = backup.Started
		case err != nil:
			return err
		case scan.Name != "" && scan.Name != s.Name:
			continue
		default:
			done, err = visit(s)
		}
		switch {
		case errors.Is(err, kopia.ErrUnreadable):
			console.PrintWrapped(console.T("fetch.skipped", "name", s.Name, "time", msg.Stamp(s.Saved), "why", engine.Explain(err)))
			if scan.skipped = append(scan.skipped, s.Saved); len(scan.skipped) == maxUnreadable {
				return msg.WithHint(msg.Error{Msg: msg.M("fetch.gave-up", "count", maxUnreadable)}, msg.M("fetch.older", "time", formatBefore(s)))
			}
		case err != nil || done || scan.Name != "":
			return err
		default:
			accepted = true
		}
	}
	if accepted {
		return nil
	}
	return msg.Error{Msg: msg.M("fetch.none", "name", scan.Name, "before", msg.Stamp(scan.Before), "skipped", len(scan.skipped) > 0)}
}

// RepositoryList is the JSON of `novatui snapshot fetch -o json`.
type RepositoryList struct {
	Schema    string           `json:"schema"`
	Snapshots []kopia.Snapshot `json:"snapshots"`
	// Unreadable has the start time of each backup that was skipped.
	Unreadable []time.Time `json:"unreadable,omitempty"`
}

// formatBefore returns the value of --before that leads to the snapshots before one.
func formatBefore(s kopia.Snapshot) string { return s.Saved.Local().Format(time.DateTime) }

// List returns the first page of snapshots. With an error it returns those that were found before it.
func (scan *Scan) List(ctx context.Context) ([]kopia.Snapshot, error) {
	var found []kopia.Snapshot
	err := scan.each(ctx, func(s kopia.Snapshot) (bool, error) {
		found = append(found, s)
		return len(found) == pageSize, nil
	})
	return found, err
}

// Print prints what List has returned, and how to go on.
func (scan *Scan) Print(found []kopia.Snapshot, asJSON bool) error {
	console := scan.Client.Console
	if asJSON {
		return output.WriteJSON(console.Stdout, RepositoryList{Schema: "novatui/repository/v1", Snapshots: found, Unreadable: scan.skipped})
	}
	// No table: a name has 66 characters, and is copied whole.
	for _, s := range found {
		if err := output.WriteText(console.Stdout, "the answer", fmt.Sprintf("%s, %s\n  %s\n", msg.Stamp(s.Saved), console.FormatBytes(s.SizeBytes), s.Name)); err != nil {
			return err
		}
	}
	if len(found) == pageSize {
		console.PrintWrapped(console.Printer.Marked().T("fetch.older", "time", formatBefore(found[len(found)-1])))
	}
	console.PrintWrapped(console.Printer.Marked().T("fetch.next"))
	return nil
}

// FetchToNode downloads the newest snapshot, verifies it and copies it to NODE[:PATH].
func (scan *Scan) FetchToNode(ctx context.Context, s *session.Session, to string) error {
	node, path := nodepath.Split(to)
	check := func(x kopia.Snapshot) error { return s.CheckPut(ctx, x.Name, x.SizeBytes, node, path) }
	return scan.fetch(ctx, "", check, func(_ kopia.Snapshot, x etcddb.Inspection) error { return scan.Client.Put(ctx, s, x, to) })
}

// FetchToDir downloads the newest snapshot into a directory, if it is valid, and prints its path.
func (scan *Scan) FetchToDir(ctx context.Context, dir string) error {
	check := func(s kopia.Snapshot) error {
		if _, err := os.Lstat(filepath.Join(dir, s.Name)); err == nil {
			return msg.Error{Msg: msg.M("copies.there", "path", filepath.Join(dir, s.Name))}
		}
		return nil
	}
	return scan.fetch(ctx, dir, check, func(s kopia.Snapshot, x etcddb.Inspection) error {
		path := filepath.Join(dir, filepath.Base(x.Path))
		if err := session.IntoPlace(x.Path, path); err != nil {
			return err
		}
		_ = scan.State.RememberSnapshot("", x.Renamed(path).Copy) // The command below works without the record.
		console := scan.Client.Console
		console.PrintWrapped(console.Printer.Marked().T("local.restore-next", "path", remote.Quote(path)))
		if _, err := fmt.Fprintln(console.Stdout, path); err != nil || !scan.Full {
			return err //nolint:wrapcheck // it names the stream
		}
		return scan.fetchParts(ctx, s, len(x.Members), dir)
	})
}

// fetch calls use with the newest snapshot that can be downloaded, if it is valid. check may refuse its target
// before the download. Until use returns the file is in a directory below dir, as for writeTemp.
func (scan *Scan) fetch(ctx context.Context, dir string, check func(kopia.Snapshot) error, use func(kopia.Snapshot, etcddb.Inspection) error) error {
	console := scan.Client.Console
	return scan.each(ctx, func(s kopia.Snapshot) (bool, error) {
		if err := check(s); err != nil {
			return false, err
		}
		console.PrintWrapped(console.T("fetch.fetching", "name", s.Name, "time", msg.Stamp(s.Saved), "size", console.FormatBytes(s.SizeBytes)))
		file, remove, err := writeTemp(dir, s.Name, func(w *os.File) error { return scan.Repository.Fetch(ctx, s, w) })
		if err != nil {
			return false, err
		}
		defer remove()
		x, err := scan.Client.VerifyLocal(ctx, session.File{Path: file, Scratch: scan.Client.ScratchDir})
		if x.Problem != "" {
			console.PrintWrapped(console.Printer.Marked().T("fetch.older", "time", formatBefore(s)))
		}
		if err != nil {
			return false, err
		}
		console.PrintWrapped(console.T("fetch.sound", "time", msg.Stamp(x.Kubernetes.AsOf)))
		if len(scan.skipped) > 0 && scan.Name == "" {
			console.PrintWrapped(console.T("fetch.not-newest", "time", msg.Stamp(scan.skipped[0])))
		}
		return true, use(s, x)
	})
}
