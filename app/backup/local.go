package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/term"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/workflows/planning"
)

// IsStdin reports whether a backup's name is that of standard input, with or without #MEMBER.
func IsStdin(name string) bool {
	file, _, _ := strings.Cut(name, "#")
	return file == "-" || file == "/dev/stdin"
}

// OpenSnapshot is OpenLocal, but a directory stands for its newest intact snapshot, as in a restore. With a session that
// is one of its cluster. s may be nil.
func (c Client) OpenSnapshot(ctx context.Context, s *session.Session, name, stdinName string) (file session.File, remove func(), err error) {
	if file, remove, err = c.OpenLocal(ctx, name, stdinName); err != nil || !isDirectory(file.Path) {
		return file, remove, err
	}
	if file.Path, err = c.chooseInDirectory(ctx, s, file.Path); err != nil {
		return file, remove, cmp.Or(ctx.Err(), clierr.BadFile(err, msg.Msg{}))
	}
	c.Console.PrintWrapped(c.Console.T("local.chosen", "path", file.Path))
	return file, remove, nil
}

func (c Client) chooseInDirectory(ctx context.Context, s *session.Session, dir string) (string, error) {
	if s != nil {
		chosen, err := s.ChooseSnapshots(ctx, []planning.SnapshotRef{{Node: etcdops.LocalNode, Path: dir}})
		if err != nil {
			return "", err
		}
		return chosen[0].Path, nil
	}
	dir, err := filepath.Abs(dir)
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return "", err
	}
	return collect.ChooseInDirectory(ctx, c.ScratchDir, dir)
}

// OpenLocal returns a backup file on this machine. A stream is first written to a private temporary file called
// stdinName, which remove deletes.
func (c Client) OpenLocal(ctx context.Context, name, stdinName string) (file session.File, remove func(), err error) {
	return c.spoolStream(ctx, strings.TrimPrefix(name, etcdops.LocalNode+":"), "", stdinName)
}

// openStream returns the stream that a backup's name stands for: standard input, or a pipe as <(…) makes it. It is nil for a file.
func (c Client) openStream(name string) (*os.File, error) {
	if IsStdin(name) {
		if term.IsTerminal(int(c.Stdin.Fd())) {
			return nil, clierr.Usage(msg.M("backup.stdin.terminal"), msg.M("backup.stdin.hint"))
		}
		return c.Stdin, nil
	}
	// A named pipe may never get a writer.
	if info, err := os.Stat(name); err == nil && info.Mode()&fs.ModeNamedPipe != 0 && strings.HasPrefix(name, "/dev/fd/") {
		return ctxio.Open(name)
	}
	return nil, nil
}

// spoolStream is OpenLocal with the directory of the temporary file, as for writeTemp.
func (c Client) spoolStream(ctx context.Context, name, parent, stdinName string) (file session.File, remove func(), err error) {
	file, remove = session.File{Path: name, Scratch: c.ScratchDir}, func() {}
	stream, err := c.openStream(name)
	if stream == nil || err != nil {
		return file, remove, err
	}
	if stream != c.Stdin {
		defer func() { _ = stream.Close() }()
	}
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return file, remove, clierr.BadFile(err, msg.Msg{})
	}
	if parent != "" {
		if err := os.MkdirAll(parent, 0o700); err != nil {
			return file, remove, fmt.Errorf("keeping a snapshot: %w", err)
		}
	}
	limited := &io.LimitedReader{R: ctxio.NewReader(ctx, stream), N: limits.Bytes + 1}
	// An endless stream must not fill the disk, which on a node may be etcd's.
	path, removeTemp, err := writeTemp(parent, stdinName, func(to *os.File) error { return etcddb.Extract(to, limited) })
	if err != nil {
		return file, remove, err
	}
	if limited.N == 0 {
		removeTemp()
		tooLarge := etcddb.Inspection{Copy: etcddb.Copy{Path: name}, Problem: etcddb.ProblemLarge, MaxBytes: limits.Bytes}
		return file, remove, clierr.Usage(tooLarge.Explain(), msg.Msg{})
	}
	file.Path, file.Name = path, name
	if _, member, chosen := strings.Cut(name, "#"); chosen {
		file.Path += "#" + member
	}
	return file, removeTemp, nil
}

// writeTemp has a snapshot written to a file in a scratch directory below parent, which remove deletes.
func writeTemp(parent, name string, write func(*os.File) error) (path string, remove func(), err error) {
	dir, err := scratch.New(parent)
	if err != nil {
		return "", nil, err
	}
	f, err := dir.Create(name)
	if err == nil {
		err = errors.Join(write(f), f.Close())
	}
	if err != nil {
		dir.Remove()
		return "", nil, fmt.Errorf("keeping a snapshot: %w", err)
	}
	return f.Name(), dir.Remove, nil
}
