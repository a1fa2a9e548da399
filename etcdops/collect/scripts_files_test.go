package collect

import (
	"os"
	"os/user"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote/script"
)

func TestMakeDir(t *testing.T) {
	me, group := whoami(t)
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"x": ""})
		for range 2 {
			out, errOut, status := runScript(shell, "", "make-dir.sh", dir+"/a/etcd", me, group, "0700", "")
			info, err := os.Stat(dir + "/a/etcd")
			if status != 0 || err != nil || info.Mode().Perm() != 0o700 {
				t.Fatalf("%v: status %d, %s%s, %v", shell, status, out, errOut, info)
			}
		}
		write(t, dir+"/a/etcd/f", "")
		if _, _, status := runScript(shell, "", "make-dir.sh", dir+"/a/etcd", me, group, "0700", ""); status != script.Refused {
			t.Errorf("%v: status %d for a folder that is not empty", shell, status)
		}
	}
}

func whoami(t testing.TB) (name, group string) {
	t.Helper()
	u, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	g, err := user.LookupGroupId(u.Gid)
	if err != nil {
		t.Fatal(err)
	}
	return u.Username, g.Name
}

func TestStat(t *testing.T) {
	me, group := whoami(t)
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{"d/member/f": "12345"})
		if err := os.Symlink("nowhere", dir+"/l"); err != nil {
			t.Fatal(err)
		}
		out, errOut, status := runScript(shell, "", "stat.sh", dir+"/d", dir+"/d/member/f", dir+"/none/at/all", dir+"/l")
		s, err := nodeops.ParseStat([]byte(out))
		if status != 0 || err != nil || len(s) != 4 {
			t.Fatalf("%v: status %d, %v %s", shell, status, err, errOut)
		}
		d, f, none := s[dir+"/d"], s[dir+"/d/member/f"], s[dir+"/none/at/all"]
		if d.Kind != "dir" || !d.HasMember || d.Empty || d.Owner != me || d.Group != group || d.Mode != "0700" ||
			d.FreeBytes == 0 || d.TotalBytes == 0 || d.Mount || d.Device == "" {
			t.Errorf("%v: dir %+v", shell, d)
		}
		if f.Kind != "file" || f.SizeBytes != 5 || f.Inode == "" || f.Modified.IsZero() {
			t.Errorf("%v: file %+v", shell, f)
		}
		if none.Exists() || none.FreeBytes == 0 || none.Device != d.Device || s[dir+"/l"].Kind != "link" {
			t.Errorf("%v: absent %+v, link %+v", shell, none, s[dir+"/l"])
		}
		out, _, _ = runScript(shell, "", "stat.sh", "brief", dir+"/d", dir+"/none/at/all")
		d.FreeBytes, d.TotalBytes, d.SELinux = 0, 0, ""
		if s, err = nodeops.ParseStat([]byte(out)); err != nil || len(s) != 2 || s[dir+"/d"] != d || s[dir+"/none/at/all"].Exists() {
			t.Errorf("%v: brief: got %+v, %v, want %+v", shell, s, err, d)
		}
	}
}
