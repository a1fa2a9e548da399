package rollforward

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/recovery/rescue"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// InputKind says what was found among copied files.
type InputKind string

// The kinds of input.
const (
	InputMember   InputKind = "member" // A data directory, or a part of one.
	InputSnapshot InputKind = "snapshot"
	InputArchive  InputKind = "wal-archive"
)

// Input is a member's files, a snapshot, or a stream of a WAL archive.
type Input struct {
	Name string
	Kind InputKind
	// Database has no path if there is none, and WAL is nil.
	Database etcddb.Copy
	WAL      *raftlog.WAL
	// copyErr is as database.err.
	copyErr error
}

// Files are what was copied from a cluster.
type Files struct {
	Inputs []Input
	// Histories begin with the newest. Current is the one that a rescue of the nodes would choose.
	Histories []*lineage.History
	Current   *lineage.History
	// Notes say what could not be read.
	Notes []msg.Msg

	wals []*raftlog.WAL
	dir  string
	// restores are the records of the runs that may have restored the cluster.
	restores []ancestry.Restore
}

// OpenFiles reads the data under some paths. dir is a private directory for the work files, which the caller removes.
// restores may be of any cluster. progress counts bytes.
func OpenFiles(ctx context.Context, dir string, paths []string, restores []ancestry.Restore, progress func(done, total uint64)) (*Files, error) {
	set, err := collected.Open(ctx, dir, paths)
	if err != nil {
		return nil, err
	}
	f := &Files{dir: dir, restores: restores, Notes: set.Skipped}
	var done, total uint64
	for _, d := range set.DataDirs {
		total += sumSizes(d.Database) + sumSizes(d.WALs...)
	}
	for _, d := range set.DataDirs {
		in := Input{Name: d.Name, Kind: InputMember}
		// The database comes first, so that a running member's is not ahead of its WAL.
		progress(done, total)
		if err := f.addDatabase(ctx, &in, d, func(copied uint64) { progress(done+copied, total) }); err != nil {
			return nil, fmt.Errorf("reading %s: %w", d.Database.Name, err)
		}
		done += sumSizes(d.Database)
		progress(done, total)
		f.addWAL(ctx, &in, d)
		done += sumSizes(d.WALs...)
		progress(done, total)
		if in.WAL != nil || in.Database.Path != "" {
			f.Inputs = append(f.Inputs, in)
		}
	}
	histories := lineage.Group(f.wals)
	f.Histories, f.Current = histories.List(), histories.ChooseCurrent()
	return f, ctx.Err()
}

func sumSizes(files ...collected.File) (sum uint64) {
	for _, file := range files {
		sum += uint64(max(file.Size, 0))
	}
	return sum
}

// addDatabase uses a snapshot where it is. It copies any other database, which etcd may have locked and be writing to,
// or which may be on a bad disk.
func (f *Files) addDatabase(ctx context.Context, in *Input, d collected.DataDir, progress func(copied uint64)) error {
	const sector = 512
	if d.Database.Path == "" || ctx.Err() != nil {
		return ctx.Err()
	}
	suspect := d.Database.Partial
	if len(d.WALs) == 0 && d.Database.Size%sector == sha256.Size {
		x, err := etcddb.Inspect(ctx, f.dir, d.Database.Path)
		isRestored := slices.ContainsFunc(f.restores, func(r ancestry.Restore) bool { return r.SourceSHA256 == x.ContentSHA256 })
		switch {
		case err != nil || x.Hash != etcddb.HashOK || x.Condition != etcddb.Whole:
			suspect = true
		case x.Applied == 0 && !isRestored: // An earlier rescue has made it, so it may not be exact.
			f.Notes = append(f.Notes, msg.M("recover.rescued-before", "name", in.Name))
			return nil
		default:
			in.Kind, in.Database = InputSnapshot, x.Copy
			in.Database.Modified = cmp.Or(x.Kubernetes.AsOf, d.Database.Modified)
			return nil
		}
	}
	path := filepath.Join(f.dir, fmt.Sprintf("member-%d.db", len(f.Inputs)))
	in.copyErr = writeFile(path, func(to io.Writer) error {
		return d.Database.Read(func(content *io.SectionReader) error {
			return copyInChunks(ctx, to, content, progress)
		})
	})
	if failed, ok := errors.AsType[*fs.PathError](in.copyErr); ok && (failed.Path == path || failed.Op == "open") {
		return in.copyErr // A full disk or a missing permission must not pass for corruption.
	}
	in.readDatabase(path, suspect)
	return nil
}

// readDatabase reads the copy of a member's database. A suspect one counts as corrupt, whatever its structure.
func (in *Input) readDatabase(path string, suspect bool) {
	if in.Database = etcddb.Read(path); in.Database.Condition == etcddb.Whole && (suspect || in.copyErr != nil) {
		in.Database.Condition = etcddb.Damaged
	}
	in.Database.Modified = in.Database.Kubernetes.AsOf // The file's time is that of a copy.
}

func copyInChunks(ctx context.Context, to io.Writer, from io.Reader, progress func(copied uint64)) error {
	const chunk = 8 << 20
	for copied := uint64(0); ctx.Err() == nil; copied += chunk {
		progress(copied)
		if _, err := io.CopyN(to, from, chunk); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (f *Files) addWAL(ctx context.Context, in *Input, d collected.DataDir) {
	if len(d.WALs) == 0 {
		return
	}
	w, err := raftlog.Scan(ctx, in.Name, d.WALDir())
	if err != nil {
		f.Notes = append(f.Notes, msg.M("replay.node.unread", "node", in.Name, "why", remote.OneLine(err.Error())))
		return
	}
	if walarchive.IsStream(in.Name) {
		in.Kind, w.Archived, w.EndLost = InputArchive, true, true
	}
	in.WAL, f.wals = w, append(f.wals, w)
}

// listIntact returns the inputs of a kind whose database is intact and may be of a history, the highest revision first.
func (f *Files) listIntact(kind InputKind, h *lineage.History) []Input {
	intact := slices.DeleteFunc(slices.Clone(f.Inputs), func(in Input) bool {
		return in.Kind != kind || in.Database.Condition != etcddb.Whole || in.Database.Keys == 0 || h.ExcludesDatabase(in.Name)
	})
	slices.SortStableFunc(intact, func(a, b Input) int { return cmp.Compare(b.Database.Revision, a.Database.Revision) })
	return intact
}

// buildFacts lists the databases as a probe would, each under its input's name.
func (f *Files) buildFacts() (facts etcdops.Facts) {
	facts.Copies.Restores = f.restores
	for _, in := range f.Inputs {
		c := in.Database
		if c.Kind, c.Node, c.Path = etcddb.Data, in.Name, in.Name; in.Kind == InputSnapshot {
			c.Kind, c.Node = etcddb.Snapshot, etcdops.LocalNode
		}
		facts.Copies.List = append(facts.Copies.List, etcdops.Copy{Copy: c})
	}
	return facts
}

func (f *Files) readBase(_ context.Context, s nodeops.Snapshot) (etcddb.Copy, error) {
	for _, in := range f.Inputs {
		if in.Name == s.Path && in.Database.Condition == etcddb.Whole {
			return in.Database, nil
		}
	}
	return etcddb.Copy{}, fs.ErrNotExist
}

func (f *Files) readListed(ctx context.Context, s nodeops.Snapshot) (etcddb.Copy, error) {
	return f.readBase(ctx, s)
}

func (f *Files) readWALs(context.Context, uint64) (wals []*raftlog.WAL, notes []msg.Msg, err error) {
	for _, in := range f.Inputs {
		if in.Kind == InputMember && in.WAL == nil {
			notes = append(notes, msg.M("replay.node.none", "node", in.Name))
		}
	}
	return f.wals, notes, nil
}

func (f *Files) readDatabases(context.Context) []database {
	return f.selectDatabases(func(Input) bool { return true })
}

// readUncompared includes an intact database without a WAL, because nothing else tells its history. If no
// WAL was applied, nothing tells that of the new snapshot either.
func (f *Files) readUncompared(_ context.Context, made *newest) []database {
	return f.selectDatabases(func(in Input) bool {
		compared := made.Last.Index > 0 && in.Database.Condition == etcddb.Whole && made.History.Includes(in.WAL)
		return !compared && in.Database.Path != made.base.Path && !made.History.ExcludesDatabase(in.Name)
	})
}

func (f *Files) selectDatabases(wanted func(Input) bool) (dbs []database) {
	for _, in := range f.Inputs {
		if in.Kind == InputMember && in.Database.Path != "" && wanted(in) {
			dbs = append(dbs, database{rescue.Source{Name: in.Name, Path: in.Database.Path}, in.copyErr})
		}
	}
	return dbs
}
