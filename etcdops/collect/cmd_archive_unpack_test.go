package collect

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit"
)

// advisedUnpacking returns the tar command that a help text advises.
func advisedUnpacking(t *testing.T, file string) string {
	t.Helper()
	command := regexp.MustCompile(`(?m)^ *tar -x(.*\\\n)*.*`).FindString(read(t, file))
	if !strings.Contains(command, " -C / ") {
		t.Fatalf("%s advises %q", file, command)
	}
	return command
}

// TestArchiveUnpacksOnANewNode runs the advised command: nothing that starts etcd is put in place, the node's own
// directories stay as they are, and the others get their modes and owners back.
func TestArchiveUnpacksOnANewNode(t *testing.T) {
	if version, _ := exec.Command("tar", "--version").Output(); !strings.Contains(string(version), "GNU") {
		t.Skip("nodes have GNU tar")
	}
	old := newToolNode(t, map[string]string{
		"etc/kubernetes/manifests/etcd.yaml": etcdManifest, "etc/kubernetes/manifests/kube-apiserver.yaml": "",
		"etc/kubernetes/ssl/etcd/ca.key": "key", "etc/ssl/etcd/ssl/member.pem": "certificate", "opt/secrets/enc.yaml": "secret",
		"etc/systemd/system/etcd.service": "", "etc/systemd/system/multi-user.target.wants/other": "", "var/lib/kubelet/config.yaml": "",
	})
	old.play(t, map[string]string{"systemctl": `[ "$2" != etcd.service ] || echo FragmentPath=` + old.dir + "/etc/systemd/system/etcd.service"})
	testkit.Must(t, os.Symlink("../etcd.service", old.dir+"/etc/systemd/system/multi-user.target.wants/etcd.service"))
	testkit.Must(t, os.Symlink(old.dir+"/etc/kubernetes/ssl", old.dir+"/etc/kubernetes/pki")) // as kubespray does
	restored := map[string]fs.FileMode{"etc/kubernetes/ssl/etcd": 0o700, "etc/ssl/etcd": 0o750, "etc/ssl/etcd/ssl": 0o710, "opt/secrets": 0o770}
	for dir, mode := range restored {
		testkit.Must(t, os.Chmod(old.dir+"/"+dir, mode))
	}
	owner := os.Getuid()
	if owner == 0 {
		owner = 4711
	}
	testkit.Must(t, os.Chown(old.dir+"/etc/ssl/etcd/ssl", owner, -1))
	out, errOut, status := runScript(shells(t)[0], "", "archive.sh", old.dir, "etcd.service",
		old.dir+"/etc/ssl/etcd/ssl/member.pem", old.dir+"/opt/secrets/enc.yaml", old.dir+"/etc/kubernetes/pki/etcd/ca.key")
	if err := nodeops.ParseArchived([]byte(errOut)).CheckArchive(strings.NewReader(out)); status != 0 || err != nil {
		t.Fatalf("status %d, %v\n%s", status, err, errOut)
	}
	archive := filepath.Join(t.TempDir(), "files.tar.gz")
	write(t, archive, out)

	for _, file := range []string{"../../assets/locales/en/full.yaml", "../../assets/locales/ru/full.yaml"} {
		fresh := t.TempDir()
		own := []string{".", "etc", "etc/ssl", "etc/systemd", "etc/systemd/system", "opt", "var", "var/lib"}
		for _, dir := range own {
			testkit.Must(t, os.MkdirAll(fresh+"/"+dir, 0o751))
			testkit.Must(t, os.Chmod(fresh+"/"+dir, 0o751))
		}
		testkit.Must(t, os.Symlink("../../opt", fresh+"/var/lib/kubelet")) // on another disk
		command := strings.NewReplacer("ARCHIVE", archive, "АРХИВ", archive, " -C / ", " -C "+fresh+" ").Replace(advisedUnpacking(t, file))
		if said, err := exec.Command("sh", "-c", command).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", command, err, said)
		}
		for _, starts := range []string{"/etc/kubernetes/manifests/*", "/etc/systemd/system/*.wants/*"} {
			if found, _ := filepath.Glob(fresh + starts); len(found) > 0 {
				t.Errorf("%s put %v in place", command, found)
			}
		}
		for _, kept := range []string{"etc/kubernetes/manifests.saved/etcd.yaml", "etc/kubernetes/ssl/etcd/ca.key", "etc/systemd/system/etcd.service", "opt/config.yaml"} {
			_, err := os.Stat(fresh + "/" + kept)
			testkit.Must(t, err)
		}
		for dir, mode := range restored {
			if info, err := os.Stat(fresh + "/" + dir); err != nil || info.Mode().Perm() != mode {
				t.Errorf("%s: got %v, %v, want mode %o", dir, info, err, mode)
			}
		}
		if info, err := os.Stat(fresh + "/etc/ssl/etcd/ssl"); err != nil || int(info.Sys().(*syscall.Stat_t).Uid) != owner {
			t.Errorf("the owner is lost: %v, %v", info, err)
		}
		for _, dir := range own {
			if info, err := os.Stat(fresh + "/" + dir); err != nil || info.Mode().Perm() != 0o751 {
				t.Errorf("%s was changed: %v, %v", dir, info, err)
			}
		}
		// A restore or a rejoin puts the manifest in place when the data is there.
		if said, _, _ := runScript(shells(t)[0], "", "show-pod.sh", fresh, "etcd"); !strings.Contains(said, "away="+fresh+"/etc/kubernetes/manifests.saved/etcd.yaml") {
			t.Errorf("the saved manifest is not found:\n%s", said)
		}
	}
}
