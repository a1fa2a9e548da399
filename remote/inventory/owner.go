package inventory

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// A cluster file decides on which machines commands run as root, and the machine of whoever
// starts novatui can be one of them. So it matters who could have written it.

// Stranger is what gives somebody besides the user and root a say in a file.
type Stranger struct {
	// File is the file, or a link on the way to it.
	File string
	// Owner is its owner, by name as far as that is known, and by number.
	Owner string
	// Mode is set where the owner is the user or root, and others may write the file.
	Mode fs.FileMode
}

// Message says whose the file is, or who may write it.
func (s Stranger) Message() msg.Msg {
	if s.Mode != 0 {
		return msg.M("trust.writable", "file", shownPath(s.File), "owner", s.Owner, "mode", fmt.Sprintf("%04o", s.Mode))
	}
	return msg.M("trust.owner", "file", shownPath(s.File), "owner", s.Owner)
}

// shownPath is a path on one line, whole: whoever left the file may have chosen its name.
func shownPath(path string) string {
	return strings.NewReplacer("\n", "␊", "\t", "␉").Replace(remote.Clean(path))
}

// StrangerError refuses a file that nobody has named, and in which a stranger has a say.
type StrangerError struct{ Stranger }

// Error is the English text.
func (e *StrangerError) Error() string { return msg.New("en").S(e.Message()) }

// errExchanged: a link led elsewhere a moment ago.
var errExchanged = errors.New("the file was replaced while being opened")

// maxLinks is how many links the system follows to a file.
const maxLinks = 40

// open opens a file to read it, and tells who has a say in it: the file that is open is
// looked at, so that nobody can exchange it after that. Links count too, because whoever
// owns one chooses the file.
func open(path string) (*os.File, *Stranger, error) {
	// Without O_NONBLOCK a FIFO under the name of a cluster file would hang the start.
	f, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) //nolint:gosec // it is judged below
	if err != nil {
		return nil, strangerAt(path), err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, nil, errors.Join(err, f.Close())
	}
	end, links, theirs := follows(path)
	if theirs == nil {
		theirs = strangerIn(end, info)
	}
	if theirs == nil && info.Mode().Perm()&0o020 != 0 && listsWriters(f) {
		theirs = &Stranger{File: end, Owner: ownerOf(info), Mode: info.Mode().Perm()}
	}
	// A link of /proc leads to an open file, which need not have a name any more.
	if now, err := os.Lstat(end); links && err == nil && !os.SameFile(now, info) {
		return nil, theirs, errors.Join(errExchanged, f.Close())
	}
	return f, theirs, nil
}

// strangerAt is who has a say in a file that cannot be opened.
func strangerAt(path string) *Stranger {
	end, _, theirs := follows(path)
	if info, err := os.Lstat(end); theirs == nil && err == nil {
		return strangerIn(end, info)
	}
	return theirs
}

// follows goes from link to link to the file that a path means, up to the first link that
// is a stranger's.
func follows(path string) (end string, links bool, theirs *Stranger) {
	for range maxLinks {
		info, err := os.Lstat(path)
		if err != nil || info.Mode()&fs.ModeSymlink == 0 {
			break
		}
		if theirs := strangerIn(path, info); theirs != nil {
			return path, true, theirs
		}
		to, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(to) {
			// Not Join: that would take a ".." behind a linked folder for the folder above.
			to = filepath.Dir(path) + "/" + to
		}
		path, links = to, true
	}
	return path, links, nil
}

// strangerIn judges a file, or a link itself, by its owner and mode.
func strangerIn(path string, info fs.FileInfo) *Stranger {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return nil
	}
	uid, gid, mode := int(stat.Uid), int(stat.Gid), info.Mode()
	mine := trusted()
	s := &Stranger{File: path, Owner: ownerOf(info)}
	if !slices.Contains(mine, uid) {
		return s
	}
	ours := func(uid int) bool { return privateGroup(uid, gid) }
	// The mode of a link means nothing.
	if mode.IsRegular() && (mode.Perm()&0o002 != 0 || mode.Perm()&0o020 != 0 && !slices.ContainsFunc(mine, ours)) {
		s.Mode = mode.Perm()
		return s
	}
	return nil
}

// trusted are the users whose files count as one's own: root, whoever started the program,
// and who he was before sudo.
func trusted() []int {
	uids := []int{0, os.Geteuid()}
	if uid, err := strconv.Atoi(os.Getenv("SUDO_UID")); err == nil && os.Geteuid() == 0 {
		uids = append(uids, uid)
	}
	return uids
}

// ownerOf is a file's owner for people.
func ownerOf(info fs.FileInfo) string {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return "?"
	}
	uid := strconv.Itoa(int(stat.Uid))
	if u, err := user.LookupId(uid); err == nil {
		return remote.Clean(u.Username) + " (uid " + uid + ")"
	}
	return "uid " + uid
}

// listsWriters reports whether the access control list of a file (acl(5)) lets more users or
// groups write it than its mode names. The group's part of the mode is then the most that the
// list allows.
func listsWriters(f *os.File) bool {
	const user, group, write = 0x02, 0x08, 0o2                             // ACL_USER, ACL_GROUP, ACL_WRITE
	list := make([]byte, 64<<10)                                           // no list is longer
	n, err := unix.Fgetxattr(int(f.Fd()), "system.posix_acl_access", list) //nolint:gosec // a descriptor
	if err != nil {
		return false // there is none
	}
	for entry := list[min(n, 4):n]; len(entry) >= 8; entry = entry[8:] {
		tag, may, id := binary.LittleEndian.Uint16(entry), binary.LittleEndian.Uint16(entry[2:]), binary.LittleEndian.Uint32(entry[4:])
		if may&write != 0 && (tag == group || tag == user && !slices.Contains(trusted(), int(id))) {
			return true
		}
	}
	return false
}

// privateGroup reports whether a group is the one that a user has for himself: many systems
// give everybody such a group, of his own name, and let it write his files (umask 002).
func privateGroup(uid, gid int) bool {
	u, errUser := user.LookupId(strconv.Itoa(uid))
	g, errGroup := user.LookupGroupId(strconv.Itoa(gid))
	if errUser != nil || errGroup != nil {
		// Known to a directory service alone, if at all. Those number such groups as their user.
		return errUser != nil && errGroup != nil && uid == gid
	}
	return u.Gid == g.Gid && u.Username == g.Name && !hasMembers("/etc/group", g.Name, u.Username)
}

// hasMembers reports whether a list of groups gives a group more members than its user.
func hasMembers(file, group, name string) bool {
	list, err := os.ReadFile(file) //nolint:gosec // the system's own
	if err != nil {
		return false
	}
	for line := range strings.SplitSeq(string(list), "\n") {
		fields := strings.Split(line, ":")
		if len(fields) < 4 || fields[0] != group {
			continue
		}
		for member := range strings.SplitSeq(fields[3], ",") {
			if member = strings.TrimSpace(member); member != "" && member != name {
				return true
			}
		}
	}
	return false
}
