// Package scratch provides private temporary directories that do not outlive the process, however it ends. They hold
// copies of databases and keys, so a leftover is a leak.
//
// A directory has two safeguards. A shell waits for the end of the process, and then deletes it. If that is killed too,
// as in a power cut, the next process that works in the same parent finds the directory's lock free, and deletes it.
package scratch

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/gofrs/flock"
)

const (
	prefix = ".novatui-"
	// ownerFile is locked while the directory is in use, and has the name of the host. NFS cannot lock a directory.
	ownerFile = ".owner"
	// abandonedAfter applies where a free lock proves nothing: a share may not pass on the locks of another host.
	abandonedAfter = 6 * time.Hour
)

// inUse keeps the garbage collector from closing the pipe and the lock of a directory of which only the path is kept.
var inUse sync.Map

// Dir is a temporary directory that only its owner can enter.
type Dir struct {
	// Path is absolute.
	Path string

	lock    *flock.Flock
	cleaner *exec.Cmd
	// alive is the pipe whose end the cleaner waits for.
	alive  *os.File
	remove sync.Once
}

// New creates a directory in parent, or among the temporary files if that is empty. It sweeps the parent first.
func New(parent string) (*Dir, error) {
	parent, err := filepath.Abs(cmp.Or(parent, os.TempDir()))
	if err != nil {
		return nil, err
	}
	Sweep(parent)
	path, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return nil, fmt.Errorf("creating a temporary directory: %w", err)
	}
	d := &Dir{Path: path, lock: newLock(path, os.O_CREATE)}
	inUse.Store(d, nil)
	d.startCleaner()
	// Without the host's name, as on a file system that has no locks, a sweep goes by the age.
	if d.lock.Lock() == nil {
		_ = writeHost(d.lock.Path())
	}
	return d, nil
}

// writeHost comes after the lock, so that a sweep never finds the name with a lock that is not yet taken.
func writeHost(path string) error { return os.WriteFile(path, []byte(hostname()), 0o600) }

func hostname() string {
	name, _ := os.Hostname() // An empty name matches no host.
	return name
}

func newLock(dir string, flag int) *flock.Flock {
	return flock.New(filepath.Join(dir, ownerFile), flock.SetFlag(os.O_RDWR|syscall.O_NOFOLLOW|flag), flock.SetPermissions(0o600))
}

// startCleaner starts the shell in its own session, which the signals to the terminal's processes do not reach. If it
// cannot start, the sweep remains.
func (d *Dir) startCleaner() {
	ended, alive, err := os.Pipe()
	if err != nil {
		return
	}
	defer func() { _ = ended.Close() }()
	cmd := exec.Command("/bin/sh", "-c", `trap '' HUP INT TERM; read -r _; command -p rm -rf -- "$1"`, "novatui-cleaner", d.Path)
	cmd.Stdin, cmd.Dir, cmd.Env, cmd.SysProcAttr = ended, "/", []string{}, &syscall.SysProcAttr{Setsid: true}
	if cmd.Start() != nil {
		_ = alive.Close()
		return
	}
	d.cleaner, d.alive = cmd, alive
}

// Share makes the cleaner wait for a command that writes to the directory, and may outlive this process.
func (d *Dir) Share(cmd *exec.Cmd) {
	if d.alive != nil {
		cmd.ExtraFiles = append(cmd.ExtraFiles, d.alive)
	}
}

// Join returns the path of a file in the directory.
func (d *Dir) Join(name string) string { return filepath.Join(d.Path, name) }

// Create creates a new file in the directory.
func (d *Dir) Create(name string) (*os.File, error) {
	return os.OpenFile(d.Join(name), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
}

// Remove deletes the directory. What cannot be deleted now is left to a later sweep.
func (d *Dir) Remove() {
	d.remove.Do(func() {
		inUse.Delete(d)
		_ = d.lock.Close() // NFS keeps a directory in which a file is open.
		_ = os.RemoveAll(d.Path)
		if d.cleaner != nil {
			_ = d.cleaner.Process.Kill()
			_ = d.cleaner.Wait()
			_ = d.alive.Close()
		}
	})
}

// IsName reports whether a file's name is that of a temporary directory. What is in one is not a finished backup.
func IsName(name string) bool {
	number, found := strings.CutPrefix(name, prefix)
	return found && number != "" && strings.Trim(number, "0123456789") == ""
}

// Sweep deletes what this user's dead processes have left in parent.
func Sweep(parent string) {
	entries, _ := os.ReadDir(parent) // A directory that cannot be read cannot be swept.
	for _, entry := range entries {
		if !IsName(entry.Name()) {
			continue
		}
		path := filepath.Join(parent, entry.Name())
		if info, err := entry.Info(); err == nil && isOwn(info) && isAbandoned(path, info) {
			_ = os.RemoveAll(path) // The next sweep tries again.
		}
	}
}

func isOwn(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Geteuid() && (info.IsDir() || info.Mode().IsRegular())
}

func isAbandoned(path string, info fs.FileInfo) bool {
	host, _ := os.ReadFile(filepath.Join(path, ownerFile)) // Without a name the age decides.
	lock := newLock(path, 0)
	defer func() { _ = lock.Close() }()
	free, err := lock.TryLock()
	if err == nil && !free {
		return false
	}
	return free && len(host) > 0 && string(host) == hostname() || time.Since(info.ModTime()) > abandonedAfter
}
