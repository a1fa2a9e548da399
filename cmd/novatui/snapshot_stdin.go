package main

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/backupfile"
	"github.com/novatui/novatui/session"
)

// isStdin reports whether a backup's name is that of standard input, with or without #MEMBER.
func isStdin(name string) bool {
	file, _, _ := strings.Cut(name, "#")
	return file == "-" || file == "/dev/stdin"
}

// openStream returns the stream that a backup's name stands for: standard input, or a pipe as <(…) makes it. It is nil for a file.
func (p *program) openStream(name string) (io.ReadCloser, error) {
	if isStdin(name) {
		if onTerminal(p.stdin) {
			return nil, wrongUsage(msg.M("backup.stdin.terminal"), msg.M("backup.stdin.hint"))
		}
		return io.NopCloser(p.stdin), nil
	}
	// Opening a named pipe would wait for a writer.
	if info, err := os.Stat(name); err == nil && info.Mode()&fs.ModeNamedPipe != 0 && strings.HasPrefix(name, "/dev/fd/") {
		return os.Open(name)
	}
	return nil, nil
}

// openLocalBackup returns a backup file on this machine. A stream is first written to a private temporary file called
// stdinName, which remove deletes.
func (p *program) openLocalBackup(name, stdinName string) (file session.File, remove func(), err error) {
	file, remove = session.File{Path: name, Scratch: string(p.stateDir())}, func() {}
	stream, err := p.openStream(name)
	if stream == nil || err != nil {
		return file, remove, err
	}
	defer func() { _ = stream.Close() }()
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return file, remove, badFile(err, msg.Msg{})
	}
	var size int64
	path, err := keep("", stdinName, func(w io.Writer) (err error) {
		size, err = io.Copy(w, io.LimitReader(stream, limits.Bytes+1))
		return err
	})
	if err != nil {
		return file, remove, err
	}
	remove = func() { _ = os.RemoveAll(filepath.Dir(path)) }
	if size > limits.Bytes {
		remove()
		tooLarge := history.Inspection{Copy: history.Copy{Path: name}, Problem: history.ProblemLarge, MaxBytes: limits.Bytes}
		return file, remove, wrongUsage(tooLarge.Explain(), msg.Msg{})
	}
	file.Path, file.Name = path, name
	if _, member, chosen := strings.Cut(name, "#"); chosen {
		file.Path += "#" + member
	}
	return file, remove, nil
}
