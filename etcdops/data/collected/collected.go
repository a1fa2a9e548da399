// Package collected lists files that were copied from a cluster, and finds etcd's data among them. They are untrusted.
package collected

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// File is a regular file.
type File struct {
	// Name is as the user knows it, such as m1.tgz/member/snap/db, and safe to print.
	Name string
	// Path has its unpacked content. The files of an archive keep their layout.
	Path     string
	Size     int64
	Modified time.Time
	// Partial means that unpacking it failed, so a defect in it says nothing about the original.
	Partial bool
}

// DataDir is a data directory, a part of one, or a database alone. That includes an INDEX.snap.db that a leader has sent,
// and the bbolt file of another program. Each stream of a WAL archive is one too.
type DataDir struct {
	Name string
	// Database is zero if it is missing.
	Database File
	// WALs are in their order, and are the only segments in WALDir. Snaps are the raft snapshots, *.snap.
	WALs, Snaps []File
}

// WALDir returns the directory for raftlog.Scan, or "" if there is no WAL.
func (d DataDir) WALDir() string {
	if len(d.WALs) == 0 {
		return ""
	}
	return filepath.Dir(d.WALs[0].Path)
}

// Set is what was found.
type Set struct {
	// Paths are those that Open was given.
	Paths    []string
	DataDirs []DataDir
	Others   []File
	// Skipped says what could not be read, and why.
	Skipped []msg.Msg
}

// maxSkipped keeps a directory of dangling symlinks from filling the screen.
const maxSkipped = 20

// Open lists the regular files under paths, which it only reads. It unpacks archives under scratch, which the caller
// removes. A path that is missing or is a rejected archive is an error. Any other failure is in Skipped.
func Open(ctx context.Context, scratch string, paths []string) (Set, error) {
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return Set{}, err
	}
	if err := os.MkdirAll(scratch, 0o700); err != nil {
		return Set{}, err
	}
	l := &lister{scratch: scratch, limits: limits, seen: map[string]bool{resolvePath(scratch): true}}
	for _, name := range paths {
		if err := l.addPath(ctx, name, resolvePath(name)); err != nil {
			return Set{}, err
		}
	}
	for _, link := range l.links {
		l.followLink(ctx, link)
	}
	if err := ctx.Err(); err != nil {
		return Set{}, fmt.Errorf("listing the files: %w", err)
	}
	set, err := l.groupFiles()
	set.Paths = paths
	if set.Skipped = l.skipped; len(l.skipped) > maxSkipped {
		set.Skipped = append(set.Skipped[:maxSkipped], msg.M("collected.more", "count", len(l.skipped)-maxSkipped))
	}
	return set, err
}

// entry is a file with its place: an absolute path in which an archive counts as a directory.
type entry struct {
	File
	place string
}

type lister struct {
	scratch string
	limits  backupfile.Limits
	seen    map[string]bool
	files   []entry
	// links are followed last, so that a file that is also there itself is listed under its own name.
	links   []entry
	skipped []msg.Msg
}

// resolvePath returns a path as absolute and without symlinks, as far as it can. Opening it reports what is wrong.
func resolvePath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

func (l *lister) addPath(ctx context.Context, path, place string) error {
	info, err := os.Stat(path)
	resolved := resolvePath(path)
	if err != nil || l.seen[resolved] || ctx.Err() != nil {
		return err
	}
	l.seen[resolved] = true
	switch {
	case info.IsDir():
		return l.addDirectory(ctx, path, place)
	case !info.Mode().IsRegular():
		l.skipped = append(l.skipped, msg.M("collected.special", "path", untrusted.OneLine(path)))
		return nil
	}
	e := entry{File{Name: untrusted.OneLine(filepath.Clean(path)), Path: resolved, Size: info.Size(), Modified: info.ModTime()}, place}
	return e.Read(func(content *io.SectionReader) error {
		if backupfile.IsPacked(content) {
			return l.unpackFile(ctx, e, content)
		}
		l.files = append(l.files, e)
		return nil
	})
}

// Read calls read with the content, up to the size that was listed.
func (f File) Read(read func(*io.SectionReader) error) error {
	file, err := os.OpenFile(f.Path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // It may have become a pipe.
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // It was only read.
	return read(io.NewSectionReader(file, 0, f.Size))
}

func (l *lister) addDirectory(ctx context.Context, dir, dirPlace string) error {
	children, err := os.ReadDir(dir)
	for _, child := range children {
		path, place := filepath.Join(dir, child.Name()), filepath.Join(dirPlace, child.Name())
		// A part of a data directory may be on another disk.
		if child.Type() == fs.ModeSymlink && !slices.Contains([]string{memberDir, walDir, snapDir}, child.Name()) {
			l.links = append(l.links, entry{File{Name: untrusted.OneLine(path), Path: path}, place})
			continue
		}
		l.noteFailure(path, l.addPath(ctx, path, place))
	}
	return err
}

// followLink leaves directories out: on a mounted disk, such a link leads into this machine's own files.
func (l *lister) followLink(ctx context.Context, link entry) {
	switch info, err := os.Stat(link.Path); {
	case errors.Is(err, fs.ErrNotExist):
		l.skipped = append(l.skipped, msg.M("collected.dangling", "path", link.Name))
	case err == nil && info.IsDir() && !l.seen[resolvePath(link.Path)]:
		l.skipped = append(l.skipped, msg.M("collected.linked-dir", "path", link.Name))
	default:
		l.noteFailure(link.Name, l.addPath(ctx, link.Path, link.place))
	}
}

func (l *lister) noteFailure(name string, err error) {
	if err != nil {
		l.skipped = append(l.skipped, ExplainFailure(name, err))
	}
}
