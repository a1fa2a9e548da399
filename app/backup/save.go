// Package backup saves, lists, verifies, fetches and rehearses snapshots. It asks no questions.
package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

// Client works with backups, and prints what it does.
type Client struct {
	Console output.Console
	// Stdin is read for a backup that is named "-".
	Stdin *os.File
	// ScratchDir is where an archive is unpacked while it is read.
	ScratchDir string
}

// SaveOptions say what Save does beside taking the snapshot.
type SaveOptions struct {
	Full     bool // archives of the masters
	KeepDays int  // 0 keeps everything
	// AllowEmpty saves an etcd without the cluster's objects too.
	AllowEmpty bool
	// TokenFile is where Token, that of StarVault, was read from. Both are empty without one.
	TokenFile string
	Token     starvault.Secret
	// FindVault is needed with Full.
	FindVault func(context.Context, *session.Session) starvault.Cluster
	JSON      bool
	Schedule  Schedule
	// MetricsFile is where a scheduled backup writes its Prometheus metrics, if anywhere.
	MetricsFile string
}

// Save saves a snapshot of the cluster to a file, or into a directory, and prints its path.
func (c Client) Save(ctx context.Context, s *session.Session, path string, o SaveOptions) (err error) {
	o.Schedule.registerJob()
	var out SaveResult
	defer func() { c.RecordRun(o, out, err) }()
	saved, err := saveNewest(ctx, s, path, o)
	from, x := saved.Node, saved.Inspection
	if err != nil {
		if o.Full && ctx.Err() == nil { // the files are there, and needed most, when etcd is not
			masters, _ := c.saveMasters(ctx, s, path, o.JSON) // what came of it is said
			_ = c.saveVault(ctx, s, path, masters, o, &out)   // likewise
		}
		return err //nolint:wrapcheck // it says what was done
	}
	if out.TakenFrom = saved.From; !saved.Caveat().Zero() {
		c.Console.PrintWrapped(c.Console.Printer.S(saved.Caveat()))
		o.KeepDays = 0 // An older backup may have more than this one.
	}
	if !o.JSON {
		c.Console.PrintWrapped(c.Console.T("copies.saved", "node", from) + " " + c.Describe(x))
		if dir, err := filepath.Abs(filepath.Dir(x.Path)); err == nil && !filepath.IsAbs(x.Path) {
			c.Console.PrintWrapped(c.Console.T("backupjob.saved-in", "dir", remote.OneLine(dir)))
		}
		if err := output.WriteText(c.Console.Stdout, "the answer", x.Path+"\n"); err != nil {
			return err
		}
	}
	return c.saveExtras(ctx, s, x, o, &out)
}

// saveNewest does without quorum, except in a scheduled run: that has to fail, so that its alerts fire.
func saveNewest(ctx context.Context, s *session.Session, path string, o SaveOptions) (saved session.SavedData, err error) {
	if o.Schedule.Store == "" {
		return s.Saver().SaveNewest(ctx, path, o.AllowEmpty)
	}
	saved.From = session.FromQuorum
	saved.Node, saved.Inspection, err = takeSnapshot(ctx, s, path, o)
	return saved, err
}

func takeSnapshot(ctx context.Context, s *session.Session, path string, o SaveOptions) (from string, x etcddb.Inspection, err error) {
	if o.AllowEmpty {
		return s.Saver().SaveEvenEmpty(ctx, path)
	}
	return s.Saver().Save(ctx, path)
}

// errPartial: the snapshot was saved, and the files of some master were not.
var errPartial = fmt.Errorf("%w: not every master's files were saved", clierr.ErrReported)

// SaveResult is the JSON of `novatui snapshot save -o json`.
type SaveResult struct {
	Schema    string             `json:"schema"`
	Files     []VerifiedFile     `json:"files"`
	TakenFrom session.DataOrigin `json:"taken_from,omitempty"`
	Masters   []masterJSON       `json:"masters,omitempty"`
	Deleted   []string           `json:"deleted,omitempty"`
	Kept      []string           `json:"kept,omitempty"` // old ones that another cluster's data or damage kept
	StarVault []VaultFile        `json:"starvault,omitempty"`
	// StarVaultMissing means that a full backup lacks StarVault's snapshot: for StarVaultError, or without a token.
	StarVaultMissing bool   `json:"starvault_missing,omitempty"`
	StarVaultError   string `json:"starvault_error,omitempty"`
	// StarVaultToken is the lifetime of the token after its renewal.
	StarVaultToken starvault.TokenLifetime `json:"starvault_token,omitzero"`
}

type masterJSON struct {
	Node      string   `json:"node"`
	Path      string   `json:"path,omitempty"`
	SizeBytes int64    `json:"size_bytes,omitempty"`
	Files     []string `json:"files,omitempty"`
	Absent    []string `json:"absent,omitempty"`
	StarVault bool     `json:"starvault,omitempty"`
	Error     string   `json:"error,omitempty"`
}

// saveExtras does what the options ask for once the snapshot is there, and prints the result.
func (c Client) saveExtras(ctx context.Context, s *session.Session, x etcddb.Inspection, o SaveOptions, out *SaveResult) error {
	cluster, err := ReadCluster(ctx, s)
	if err != nil {
		return err
	}
	out.Schema, out.Files = "novatui/verify/v1", []VerifiedFile{{x, cluster.checkToken(x.Copy)}}
	var masters []session.MasterFiles
	var failed error
	if o.Full {
		if masters, failed = c.saveMasters(ctx, s, x.Path, o.JSON); failed != nil && !errors.Is(failed, errPartial) {
			return failed
		}
		failed = cmp.Or(c.saveVault(ctx, s, x.Path, masters, o, out), failed, ctx.Err())
	}
	for _, note := range cluster.DescribeSaved(x, slices.ContainsFunc(masters, cluster.isComplete)) {
		c.Console.PrintWrapped(c.Console.Printer.Marked().S(note))
	}
	for _, m := range masters {
		j := masterJSON{Node: m.Node, Path: m.Path, SizeBytes: m.SizeBytes, Files: m.Files, Absent: m.Absent, StarVault: m.StarVault}
		if m.Err != nil {
			j.Error = c.Console.FormatError(m.Err)
		}
		out.Masters = append(out.Masters, j)
	}
	if o.KeepDays > 0 {
		e, err := expire(ctx, s, x, masters, out.StarVault, o.KeepDays)
		for _, path := range e.Deleted {
			c.Console.PrintWrapped(c.Console.T("full.deleted", "path", path, "n", o.KeepDays))
		}
		for _, path := range e.Kept {
			c.Console.PrintWrapped(c.Console.T("full.kept", "path", path))
		}
		if err != nil {
			return err
		}
		out.Deleted, out.Kept = e.Deleted, e.Kept
	}
	if o.JSON {
		if err := output.WriteJSON(c.Console.Stdout, out); err != nil {
			return err
		}
	}
	return failed
}

// expire deletes old backups. Each part goes only if the new backup has one in its place.
func expire(ctx context.Context, s *session.Session, x etcddb.Inspection, masters []session.MasterFiles, vault []VaultFile, days int) (session.Expired, error) {
	e, err := s.Saver().Expire(ctx, x, masters, days)
	if err != nil || len(vault) == 0 {
		return e, err
	}
	more, err := expireVault(ctx, s, vault[0], days)
	return session.Expired{Deleted: append(e.Deleted, more.Deleted...), Kept: append(e.Kept, more.Kept...)}, err
}

// saveMasters saves the files of every master beside a snapshot, or into a folder. The error is errPartial where
// some were saved, or none, and all was said.
func (c Client) saveMasters(ctx context.Context, s *session.Session, path string, asJSON bool) ([]session.MasterFiles, error) {
	masters, err := s.Saver().SaveMasters(ctx, path)
	if err == nil {
		err = c.printMasters(masters, asJSON)
	}
	if err == nil && slices.ContainsFunc(masters, func(m session.MasterFiles) bool { return m.Err != nil }) {
		err = errPartial
	}
	return masters, err
}

// printMasters tells of every archive.
func (c Client) printMasters(masters []session.MasterFiles, asJSON bool) error {
	for _, m := range masters {
		if m.Err != nil {
			c.Console.PrintWrapped(c.Console.T("full.failed", "node", m.Node, "why", c.Console.FormatError(m.Err)))
			continue
		}
		c.Console.PrintWrapped(c.Console.T("full.saved", "node", m.Node, "n", len(m.Files), "size", nodeops.SizeText(m.SizeBytes), "absent", m.Absent))
		if len(m.Ignored) > 0 {
			c.Console.PrintWrapped(c.Console.T("full.ignored", "node", m.Node, "processes", m.Ignored))
		}
		if asJSON {
			continue
		}
		if err := output.WriteText(c.Console.Stdout, "the answer", m.Path+"\n"); err != nil {
			return err
		}
	}
	return nil
}
