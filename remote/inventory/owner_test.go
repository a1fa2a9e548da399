package inventory

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

const strangersCluster = "cluster: nova\nnodes: [{name: a}]\n"

// somebody is a user who is neither root nor, most likely, anybody on this machine.
const somebody = 54321

// TestOwnFiles: a file that was only found counts where nobody else has a say in it. The group
// that many systems give to each user alone may write it.
func TestOwnFiles(t *testing.T) {
	for name, c := range map[string]struct {
		mode os.FileMode
		own  bool
	}{
		"nobody else writes": {0o644, true}, "everybody writes": {0o666, false}, "everybody may only write": {0o602, false},
	} {
		path := write(t, t.TempDir(), FileName, strangersCluster)
		if err := os.Chmod(path, c.mode); err != nil {
			t.Fatal(err)
		}
		got, _, err := Open(FindOptions{Dir: filepath.Dir(path)})
		var theirs *StrangerError
		if c.own != (err == nil && got.Name == "nova") || c.own == errors.As(err, &theirs) {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
		// Whoever names it, has it, and whoever asks is told.
		if got, _, err := Load(path); err != nil || c.own != (got.Stranger == nil) {
			t.Errorf("%s, but named: %+v, %v", name, got, err)
		}
	}
}

// TestOwners: whose a file may be, and whose a link that leads to it.
func TestOwners(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	for name, c := range map[string]struct {
		file, link int // owners; no link is -1
		group      int
		mode       os.FileMode
		sudo       string
		want       string // a part of what is said
	}{
		"root's":                            {0, -1, 0, 0o664, "", ""},
		"somebody's":                        {somebody, -1, 0, 0o644, "", "is owned by uid 54321"},
		"his who called sudo":               {somebody, -1, somebody, 0o664, "54321", ""},
		"his, and root's group writes":      {somebody, -1, 0, 0o664, "54321", ""}, // root's own group
		"root's, and a group writes":        {0, -1, somebody, 0o664, "", "(mode 0664)"},
		"a link of root's to somebody's":    {somebody, 0, 0, 0o644, "", "is owned by uid 54321"},
		"somebody's link to a file of ours": {0, somebody, 0, 0o644, "", "is owned by uid 54321"},
		"root's link to root's":             {0, 0, 0, 0o644, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("SUDO_UID", c.sudo)
			dir := t.TempDir()
			path := write(t, dir, FileName, strangersCluster)
			if c.link >= 0 {
				path = write(t, dir, "elsewhere/real.yaml", strangersCluster)
				link := filepath.Join(dir, FileName)
				if err := errors.Join(os.Remove(link), os.Symlink("elsewhere/real.yaml", link), os.Lchown(link, c.link, 0)); err != nil {
					t.Fatal(err)
				}
			}
			if err := errors.Join(os.Chown(path, c.file, c.group), os.Chmod(path, c.mode)); err != nil {
				t.Fatal(err)
			}
			_, _, err := Open(FindOptions{Dir: dir})
			if c.want == "" && err != nil || c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

// TestAccessControlList: somebody whom the list of a file lets write it has a say in it.
func TestAccessControlList(t *testing.T) {
	for name, c := range map[string]struct {
		tag, may byte
		own      bool
	}{"a user writes": {2, 6, false}, "a group writes": {8, 6, false}, "a user reads": {2, 4, true}} {
		path := write(t, t.TempDir(), FileName, strangersCluster)
		// Version 2; then owner, somebody, group, mask and others, each with tag, rights and id.
		list := []byte{2, 0, 0, 0, 1, 0, 6, 0, 255, 255, 255, 255}
		entry := []byte{c.tag, 0, c.may, 0, somebody & 255, somebody >> 8, 0, 0}
		groupObj := []byte{4, 0, 4, 0, 255, 255, 255, 255}
		if c.tag == 8 {
			list = append(append(list, groupObj...), entry...)
		} else {
			list = append(append(list, entry...), groupObj...)
		}
		list = append(list, 16, 0, 6, 0, 255, 255, 255, 255, 32, 0, 4, 0, 255, 255, 255, 255)
		if err := unix.Setxattr(path, "system.posix_acl_access", list, 0); err != nil {
			t.Skipf("no access control lists here: %v", err)
		}
		if _, _, err := Open(FindOptions{Dir: filepath.Dir(path)}); c.own != (err == nil) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestPrivateGroup: a group is a user's own by its name, and while nobody was added to it.
func TestPrivateGroup(t *testing.T) {
	file := write(t, t.TempDir(), "group", "root:x:0:\nann:x:1000:\nbob:x:1001:bob\neve:x:1002:eve,www-data\n")
	for name, more := range map[string]bool{"ann": false, "bob": false, "eve": true, "nobody": false} {
		if hasMembers(file, name, name) != more {
			t.Errorf("%s: more members than the user: %t", name, !more)
		}
	}
	if !privateGroup(somebody, somebody) || privateGroup(somebody, somebody+1) {
		t.Error("users that the system does not know have the group of their own number")
	}
}

// TestKeptFile: a file that was named once counts as long as it is the same.
func TestKeptFile(t *testing.T) {
	path := write(t, t.TempDir(), "c.yaml", strangersCluster)
	if err := os.Chmod(path, 0o666); err != nil { //nolint:gosec // that is what is tested
		t.Fatal(err)
	}
	sum := Sum(path)
	if c, _, err := LoadOwn(path, sum); err != nil || c.Stranger != nil {
		t.Errorf("%+v, %v", c, err)
	}
	write(t, filepath.Dir(path), "c.yaml", strangersCluster+"# changed\n")
	var theirs *StrangerError
	if _, _, err := LoadOwn(path, sum); !errors.As(err, &theirs) {
		t.Errorf("it was changed: %v", err)
	}
}
