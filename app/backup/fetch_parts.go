package backup

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/app/backup/kopia"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// errPartsMissing means that the etcd snapshot was fetched, and another part of its backup was not.
var errPartsMissing = fmt.Errorf("%w: the backup is incomplete", clierr.ErrReported)

// fetchParts downloads the other files of a snapshot's backup into dir. One that fails does not stop the others.
// members is how many the snapshot lists: each should have an archive.
func (scan *Scan) fetchParts(ctx context.Context, of kopia.Snapshot, members int, dir string) error {
	console := scan.Client.Console
	parts, err := scan.Repository.FindParts(ctx, of)
	if err != nil {
		// Not returned: as kopia.ErrUnreadable it would make the scan fetch an older snapshot as well.
		console.PrintWrapped(console.T("vaultbackup.fetch.unsearched") + " " + console.FormatError(err))
		return errors.Join(errPartsMissing, ctx.Err())
	}
	for _, b := range parts.Unreadable {
		console.PrintWrapped(console.T("fetch.skipped", "name", "", "time", msg.Stamp(b.Started), "why", console.FormatError(b.Err)))
	}
	fetch := func(part kopia.Snapshot, verify func(context.Context, string) error) bool {
		err := scan.fetchPart(ctx, part, dir, verify)
		if err != nil && ctx.Err() == nil {
			console.PrintWrapped(console.T("vaultbackup.fetch.failed", "name", part.Name) + " " + console.FormatError(err))
		}
		return err == nil
	}
	archives := 0
	for _, part := range parts.Archives {
		if fetch(part, verifyArchive) {
			archives++
		}
	}
	vault := parts.StarVault.Name != "" && fetch(parts.StarVault, verifyVault)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	console.PrintWrapped(console.T("vaultbackup.fetch.done", "archives", archives, "starvault", vault))
	if len(parts.Archives) < members {
		console.PrintWrapped(console.T("cmd.fetch.too-few", "members", members, "archives", len(parts.Archives)))
	}
	if !vault || archives < max(1, members, len(parts.Archives)) || len(parts.Unreadable) > 0 {
		console.PrintWrapped(console.Printer.Marked().T("vaultbackup.fetch.incomplete", "time", formatBefore(of)))
		return errPartsMissing
	}
	return nil
}

// fetchPart gives a file its name in dir only after verify has accepted it, and prints its path.
func (scan *Scan) fetchPart(ctx context.Context, part kopia.Snapshot, dir string, verify func(context.Context, string) error) error {
	file, remove, err := writeTemp(dir, part.Name, func(w *os.File) error { return scan.Repository.Fetch(ctx, part, w) })
	if err != nil {
		return err
	}
	defer remove()
	if err := verify(ctx, file); err != nil {
		return err
	}
	path := filepath.Join(dir, part.Name)
	if err := session.IntoPlace(file, path); err != nil {
		return err
	}
	return output.WriteText(scan.Client.Console.Stdout, "the result", path+"\n")
}

func verifyVault(ctx context.Context, path string) error {
	s, err := readVaultFile(ctx, path)
	if err == nil && s.Problem != "" {
		return msg.Error{Msg: msg.M("vaultbackup.problem."+string(s.Problem), "path", filepath.Base(path), "detail", s.Detail)}
	}
	return err
}

// verifyArchive reads a node's .tar.gz to gzip's checksum. What Nova puts into it is not published.
func verifyArchive(ctx context.Context, path string) error {
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return err
	}
	f, err := os.Open(filepath.Clean(path))
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	unzipped, err := backupfile.NewGzipReader(f)
	if err != nil {
		return fmt.Errorf("reading the archive: %w", err)
	}
	limited := &io.LimitedReader{R: unzipped, N: limits.Bytes + 1}
	for archive := tar.NewReader(limited); err == nil; {
		if err = ctx.Err(); err == nil {
			_, err = archive.Next()
		}
	}
	if errors.Is(err, io.EOF) {
		_, err = io.Copy(io.Discard, limited)
	}
	if limited.N == 0 {
		return msg.Error{Msg: msg.M("vaultbackup.problem.too-large", "path", filepath.Base(path))}
	}
	if err != nil {
		return fmt.Errorf("reading the archive: %w", err)
	}
	return nil
}
