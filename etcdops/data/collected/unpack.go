package collected

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// unpackFile lists the content of an archive or a compressed file. Of a truncated one it keeps what is there.
func (l *lister) unpackFile(ctx context.Context, packed entry, content *io.SectionReader) error {
	dir, err := os.MkdirTemp(l.scratch, "unpacked-")
	if err != nil {
		return err
	}
	var files []entry
	options := backupfile.Options{
		Limits:   l.limits,
		Match:    func([]byte) bool { return true },
		TempFile: func() (*os.File, error) { return os.CreateTemp(l.scratch, "zip-") },
		Skip:     func(member string, why error) { l.noteFailure(packed.Name+"/"+member, why) },
	}
	err = backupfile.Walk(ctx, content, content.Size(), options, func(inner backupfile.Database) (err error) {
		e := locateInner(packed, inner, dir)
		e.Size, err = writeFile(e.Path, inner)
		if etcddb.ProblemOf(err) == etcddb.ProblemRoom {
			return &fs.PathError{Op: "unpack", Path: e.Name, Err: err} // This type ends the walk.
		}
		if disk, ok := errors.AsType[*fs.PathError](err); ok && e.Size == 0 { // This file system may refuse the name.
			l.noteFailure(e.Name, disk)
			return nil
		}
		e.Partial = err != nil
		files = append(files, e)
		return err
	})
	switch problem := etcddb.ProblemOf(err); {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && problem == "", problem == etcddb.ProblemLarge, problem == etcddb.ProblemName, problem == etcddb.ProblemRoom:
		_ = os.RemoveAll(dir) // The caller removes it too.
		return msg.Error{Msg: ExplainFailure(packed.Name, err)}
	case problem == etcddb.ProblemDamaged: // A wrong checksum at the end does not tell which file has changed.
		for i := range files {
			files[i].Partial = true
		}
	}
	l.noteFailure(packed.Name, err)
	l.files = append(l.files, files...)
	return nil
}

// locateInner names a file within a packed one. backupfile has made its name relative, and no link is ever unpacked.
func locateInner(packed entry, inner backupfile.Database, dir string) entry {
	e := packed
	e.Path = filepath.Join(dir, filepath.Base(packed.place))
	if inner.Member != "" {
		e.Name, e.place, e.Modified = e.Name+"/"+inner.Member, e.place+"/"+inner.Member, inner.Modified
		e.Path = filepath.Join(dir, inner.Member)
	}
	innermost, _, _ := strings.Cut(inner.Packing, ".")
	e.place = strings.TrimSuffix(e.place, "."+innermost)
	return e
}

func writeFile(path string, content io.Reader) (size int64, err error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return 0, err
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return 0, err
	}
	err = etcddb.Extract(file, content)
	size, seekErr := file.Seek(0, io.SeekCurrent)
	return size, errors.Join(err, seekErr, file.Close())
}

// ExplainFailure returns the line of Set.Skipped for an error of reading a file.
func ExplainFailure(name string, err error) msg.Msg {
	if known, ok := errors.AsType[msg.Error](err); ok {
		return known.Msg
	}
	x := etcddb.Inspection{Copy: etcddb.Copy{Path: untrusted.OneLine(name)}, Problem: etcddb.ProblemOf(err)}
	if limit, ok := errors.AsType[*backupfile.LimitError](err); ok {
		x.MaxBytes, x.MaxEntries = limit.Bytes, limit.Entries
	}
	if disk, ok := errors.AsType[*fs.PathError](err); ok {
		err = disk.Err
	}
	switch {
	case errors.As(err, &x.Unreadable):
	case x.Problem == "":
		return msg.M("collected.unreadable", "path", x.Path, "why", untrusted.OneLine(err.Error()))
	case x.Problem == etcddb.ProblemTorn:
		return msg.M("collected.truncated", "path", x.Path)
	case x.Problem == etcddb.ProblemDamaged:
		return msg.M("collected.corrupt", "path", x.Path, "why", untrusted.OneLine(err.Error()))
	case x.Problem == etcddb.ProblemNone:
		return msg.M("collected.no-files", "path", x.Path)
	}
	return x.Explain()
}
