package fullbackup

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"strings"
	"syscall"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// An archive is read into memory. The files of a control-plane node are a few hundred, and a few megabytes.
const (
	maxBytes   = 256 << 20
	maxEntries = 20000
	maxLinks   = 8
)

// entry is a file, a symbolic link or a directory of an archive.
type entry struct {
	kind        byte // tar.TypeReg, tar.TypeSymlink or tar.TypeDir
	mode        int64
	user, group string
	content     []byte // of a link, its target
}

// archive has the entries by their absolute paths on the node.
type archive map[string]entry

// openArchive reads an archive, and reports whether another user could have written it.
func openArchive(file string) (a archive, shared bool, err error) {
	f, err := os.OpenFile(file, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a pipe of that name would block
	if err != nil {
		return nil, false, err
	}
	defer func() { _ = f.Close() }() // it was only read
	info, err := f.Stat()
	if err != nil {
		return nil, false, err
	}
	if !info.Mode().IsRegular() {
		return nil, false, errors.New("not a regular file")
	}
	owner, known := info.Sys().(*syscall.Stat_t)
	shared = info.Mode().Perm()&0o002 != 0 || known && owner.Uid != 0 && int(owner.Uid) != os.Getuid()
	a, err = parseArchive(f)
	return a, shared, err
}

func parseArchive(from io.Reader) (archive, error) {
	plain, err := backupfile.NewGzipReader(from)
	if err != nil {
		return nil, fmt.Errorf("decompressing: %w", err)
	}
	limited := &io.LimitedReader{R: plain, N: maxBytes}
	a, r, total := archive{}, tar.NewReader(limited), int64(0)
	for {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("reading the next entry: %w", err)
		}
		// A sparse file is larger than what is read for it.
		if total += min(h.Size, maxBytes+1); total > maxBytes || len(a) == maxEntries {
			return nil, errTooLarge
		}
		if err := a.add(h, r); err != nil {
			return nil, fmt.Errorf("entry %q: %w", remote.OneLine(h.Name), err)
		}
	}
	// gzip's checksum comes after the last entry.
	if _, err := io.Copy(io.Discard, limited); err != nil {
		return nil, fmt.Errorf("reading the end: %w", err)
	}
	if limited.N <= 0 {
		return nil, errTooLarge
	}
	return a, a.checkParents()
}

var (
	errTooLarge = errors.New("too large for the files of a control-plane node")
	errName     = errors.New("the name is not a plain relative path")
	accountName = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.-]{0,31}$`)
)

// isPlainPath reports whether a path can stand in a command of a plan, and on a line of a bundle's index.
func isPlainPath(p string) bool {
	return script.CheckPath(p) == nil && remote.OneLine(p) == p && strings.TrimSpace(p) == p && !strings.Contains(p, "@{")
}

func (a archive) add(h *tar.Header, content io.Reader) (err error) {
	name := "/" + strings.TrimSuffix(h.Name, "/")
	if !isPlainPath(name) {
		return errName
	}
	if _, seen := a[name]; seen {
		return errors.New("duplicate")
	}
	// Setuid, setgid and write permission for everyone are not restored.
	e := entry{kind: h.Typeflag, mode: h.Mode & 0o775, user: nameAccount(h.Uname, h.Uid), group: nameAccount(h.Gname, h.Gid)}
	switch h.Typeflag {
	case tar.TypeDir:
	case tar.TypeReg:
		e.content, err = io.ReadAll(content)
	case tar.TypeSymlink:
		e.content = []byte(h.Linkname)
	case tar.TypeLink:
		if e = a["/"+h.Linkname]; e.kind != tar.TypeReg {
			err = errors.New("a hard link to no file of the archive")
		}
	default:
		err = errors.New("not a file, link or directory")
	}
	a[name] = e
	return err
}

// nameAccount prefers the name of a user or group, because a new installation may give it another ID.
func nameAccount(name string, id int) string {
	if id != 0 && accountName.MatchString(name) {
		return name
	}
	return fmt.Sprint(max(id, 0))
}

// checkParents refuses an entry below a link or a file: writing it would follow that link.
func (a archive) checkParents() error {
	for name := range a {
		for dir := path.Dir(name); dir != "/"; dir = path.Dir(dir) {
			if e, listed := a[dir]; listed && e.kind != tar.TypeDir {
				return fmt.Errorf("entry %q is below %q, which is not a directory", name, dir)
			}
		}
	}
	return nil
}

// resolve follows the archive's links. It returns them and, last, the path that they lead to, which may be absent.
func (a archive) resolve(name string) []string {
	var chain []string
	for range maxLinks {
		link := name
		for link != "/" && link != "." && a[link].kind != tar.TypeSymlink {
			link = path.Dir(link)
		}
		if link == "/" || link == "." {
			break
		}
		chain = append(chain, link)
		name = path.Join(a.findTarget(link), strings.TrimPrefix(name, link))
	}
	return append(chain, name)
}

// findTarget returns the absolute target of a link.
func (a archive) findTarget(link string) string {
	target := string(a[link].content)
	if path.IsAbs(target) {
		return path.Clean(target)
	}
	return path.Join(path.Dir(link), target)
}

// findFile returns the regular file that a path leads to.
func (a archive) findFile(name string) (entry, bool) {
	chain := a.resolve(name)
	e := a[chain[len(chain)-1]]
	return e, e.kind == tar.TypeReg
}

// readFile returns the content of findFile, or nil.
func (a archive) readFile(name string) []byte {
	if e, ok := a.findFile(name); ok {
		return e.content
	}
	return nil
}
