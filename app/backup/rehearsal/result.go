package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// Result is what a rehearsal has shown, and the JSON of `novatui rehearse -o json`.
type Result struct {
	Schema string            `json:"schema"`
	At     time.Time         `json:"at"`
	File   etcddb.Inspection `json:"file"`
	// Restored is how many members were restored and proved to be healthy, of which version of etcd.
	Restored int    `json:"restored"`
	Etcd     string `json:"etcd"`
	TookMS   int64  `json:"took_ms"`
	Objects  int    `json:"objects"`
	// Differs is what the restored cluster serves otherwise than the file has it: nothing, if all is well.
	Differs objects.Difference `json:"differs"`
	OK      bool               `json:"ok"`
	// Archive is absent unless a WAL archive continues the file.
	Archive *Archive `json:"archive,omitempty"`
	// Rebuild is absent unless the file is the snapshot of a full backup.
	Rebuild *Rebuild `json:"rebuild,omitempty"`
}

// stage copies the file to a lab's node, whose file system is at root, and returns its name there.
func (r *Result) stage(file session.File, root string) (string, error) {
	here := etcddb.FileOf(file.Path, r.File.Member)
	there := filepath.Join(root, "var/tmp", filepath.Base(here))
	return there + strings.TrimPrefix(file.Path, here), copyFile(here, there) // With #MEMBER, if one was chosen.
}

// check fills in the result, once a run has restored the file from a node.
func (r *Result) check(ctx context.Context, s *session.Session, file session.Source, plan engine.Plan, run *engine.Run, node string) error {
	result := run.Wait()
	r.TookMS = result.Ended.Sub(result.Started).Milliseconds()
	opened, err := workflows.Open(plan)
	if err != nil {
		return err
	}
	revision, err := opened.RestoredRevision(run.Values(), node)
	if err != nil {
		return err
	}
	return r.Compare(ctx, s, file, revision)
}

// Compare compares the file with what the lab served at the revision of the restore. Later revisions differ:
// no client renews the snapshot's leases, so etcd deletes their keys as they expire.
func (r *Result) Compare(ctx context.Context, s *session.Session, file session.Source, revision int64) error {
	f, _, err := s.Diagnose(ctx)
	if err != nil {
		return err //nolint:wrapcheck // it speaks for itself
	}
	var have, want etcddb.Index
	if have, err = s.IndexAt(ctx, f, revision); err == nil {
		want, err = file.Index(ctx)
	}
	if err != nil {
		return fmt.Errorf("comparing the restored data: %w", err)
	}
	for _, n := range f.Nodes {
		if n.Endpoint.Healthy {
			r.Restored++
			r.Etcd = n.Endpoint.Version
		}
	}
	r.Objects, r.Differs = len(objects.List(want)), objects.Diff(want, have)
	r.OK = r.Restored == len(f.Nodes) && etcddb.Compare(want, have).Line == etcddb.Same &&
		len(r.Differs.Removed)+len(r.Differs.Changed)+len(r.Differs.Added) == 0
	return nil
}

func copyFile(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return fmt.Errorf("copying the snapshot: %w", err)
	}
	defer func() { _ = in.Close() }()
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil { //nolint:gosec // the file itself is private
		return fmt.Errorf("copying the snapshot: %w", err)
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("copying the snapshot: %w", err)
	}
	_, err = io.Copy(out, in)
	if err = errors.Join(err, out.Close()); err != nil {
		return fmt.Errorf("copying the snapshot: %w", err)
	}
	return nil
}

// format returns the report of a rehearsal by a version of novatui.
func (r *Result) format(c output.Console, version string) string {
	verdict := "rehearse.failed"
	if r.OK {
		verdict = "rehearse.ok"
	}
	lines := []string{
		c.T(verdict),
		"",
		c.T("rehearse.when", "time", msg.Stamp(r.At), "version", version),
		c.T("rehearse.file", "path", r.File.Path, "sha256", r.File.SHA256),
		c.T("rehearse.data", "revision", r.File.Revision, "keys", r.File.Keys, "n", r.Objects, "known", !r.File.Kubernetes.AsOf.IsZero(), "time", msg.Stamp(r.File.Kubernetes.AsOf)),
		c.T("rehearse.restored", "n", r.Restored, "etcd", r.Etcd, "took", c.FormatDuration(time.Duration(r.TookMS)*time.Millisecond)),
	}
	switch counts := r.Differs.Count(); {
	case r.Archive != nil && r.Archive.Problem != "":
	case r.OK:
		lines = append(lines, c.T("rehearse.checked", "hash", r.File.Hash == etcddb.HashOK))
	case counts == objects.Counts{}: // It counts neither events and leases nor other keys.
		lines = append(lines, c.T("rehearse.differs-otherwise"))
	default:
		lines = append(lines, c.T("rehearse.differs", "objects", counts.Message(false)))
	}
	lines = slices.Concat(lines, r.Archive.format(c), r.Rebuild.format(c))
	for i := range lines {
		lines[i] = output.WrapSentence(lines[i], "")
	}
	return strings.Join(lines, "\n")
}
