package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/backupfile"
	"github.com/novatui/novatui/session"
)

// isStdin reports whether a backup's name is "-", or "-#MEMBER" for one database of an archive.
func isStdin(name string) bool { return name == "-" || strings.HasPrefix(name, "-#") }

// openLocalBackup returns a backup file on this machine. Standard input is first written to a private temporary file called
// stdinName, which remove deletes.
func (p *program) openLocalBackup(name, stdinName string) (file session.File, remove func(), err error) {
	file, remove = session.File{Path: name, Scratch: string(p.stateDir())}, func() {}
	if !isStdin(name) {
		return file, remove, nil
	}
	if onTerminal(p.stdin) {
		return file, remove, wrongUsage(msg.M("backup.stdin.terminal"), msg.M("backup.stdin.hint"))
	}
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return file, remove, badFile(err, msg.Msg{})
	}
	var size int64
	path, err := keep("", stdinName, func(w io.Writer) (err error) {
		size, err = io.Copy(w, io.LimitReader(p.stdin, limits.Bytes+1))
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
	file.Path, file.Name = path+strings.TrimPrefix(name, "-"), name
	return file, remove, nil
}
