package nodeops

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/testkit"
)

// TestSpaceUsed on a real small file system: it names what is large, and not etcd's own
// data; what a package manager and the journal could spare; a deleted file that somebody
// has open. A file that is named like a line of the answer does not pass for one.
func TestSpaceUsed(t *testing.T) {
	for _, shell := range shells(t) {
		disk := tree(t, map[string]string{"x": ""}) + "/disk"
		mountTmpfs(t, disk, "200m")
		fill := func(name string, mib int) {
			t.Helper()
			if err := os.MkdirAll(filepath.Dir(disk+"/"+name), 0o700); err != nil {
				t.Fatal(err)
			}
			write(t, disk+"/"+name, strings.Repeat("x", mib<<20))
		}
		fill("var/lib/etcd/member/snap/db", 30)
		fill("var/lib/etcd/somebody's.dump", 20)
		fill("var/cache/apt/archives/a.deb", 6)
		fill("var/tmp/many/1", 3)
		fill("x\n99999\t.//./var/lib/etcd/member", 4)
		fill("gone", 12)
		held, err := os.Open(disk + "/gone")
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Remove(disk + "/gone"); err != nil {
			t.Fatal(err)
		}
		journals := disk + "/var/log/journal/" + machine
		fill("var/log/journal/"+machine+"/system@"+machine+"-0000000000000001-0005f00000000000.journal", 5)
		old := time.Now().AddDate(0, 0, -KeepJournalDays-1)
		first, err := filepath.Glob(journals + "/*")
		if err != nil || len(first) != 1 {
			t.Fatal(first, err)
		}
		if err := os.Chtimes(first[0], old, old); err != nil {
			t.Fatal(err)
		}
		fill("etc/machine-id", 0)
		write(t, disk+"/etc/machine-id", machine+"\n")

		out, errOut, status := runScript(shell, "", "space-used.sh", disk, disk+"/var/lib/etcd", "5", fmt.Sprint(KeepJournalDays))
		if err := held.Close(); err != nil {
			t.Fatal(err)
		}
		r := ParseRoom([]byte(out), "", disk+"/var/lib/etcd/member")
		if status != 0 || !r.Looked || r.Partly || r.Mount != disk {
			t.Fatalf("%v: status %d, %s\n%s%+v", shell, status, errOut, out, r)
		}
		if _, err := exec.LookPath("apt-get"); err == nil && (r.PackageManager != "apt-get" || r.PackageBytes>>20 != 6) {
			t.Errorf("%v: packages %+v", shell, r)
		}
		if r.JournalDir != journals || r.OldJournalBytes != 5<<20 {
			t.Errorf("%v: journal %+v", shell, r)
		}
		var found []string
		for _, u := range r.Uses {
			found = append(found, fmt.Sprintf("%d %s", u.Bytes>>20, strings.TrimPrefix(u.Path, disk)))
			if u.Kind == UseDeleted && u.PID != os.Getpid() {
				t.Errorf("%v: the deleted file is held by %+v", shell, u)
			}
		}
		want := []string{"20 /var/lib/etcd/somebody's.dump", "12 /gone", "6 /var/cache/apt/archives/a.deb"}
		if len(found) < 3 || !slices.Equal(found[:3], want) || strings.Contains(strings.Join(found, " "), "99999") {
			t.Errorf("%v: found %q\n%s", shell, found, out)
		}
		if out, errOut, status := runScript(shell, "", "space-used.sh", disk+"/var", disk+"/var/lib/etcd", "5", "10"); status != 0 || out != "" {
			t.Errorf("%v: a node that is a folder there tells of the disk of its machine: status %d, %s%s", shell, status, out, errOut)
		}
	}
}

func TestOnlyRotatedLogsAreDeleted(t *testing.T) {
	rotated := []string{"app.log-20270109", "b c.log.2.gz", "gone.log.2027-01-08.zst", "messages.1", "pods/a/0.log.20270109-101500"}
	kept := []string{
		"app.log", "pods/a/0.log", "app-20270110.log", "today.log.20270110", "open.log.1", "snapshot.db", "snapshot.db.gz", "snapshot.db.1",
		"snapshot.1", "backup-20270109.tar.gz", "audit/kube.log.1", "etcd.log.1", "auth.log.1", "secure.1", "api.log.1", "a.log.1\nb.log.1",
	}
	for _, shell := range shells(t) {
		disk := t.TempDir()
		mountTmpfs(t, disk, "100m")
		logs := disk + "/var/log/"
		for _, name := range slices.Concat(rotated, kept) {
			testkit.Must(t, os.MkdirAll(filepath.Dir(logs+name), 0o700))
			write(t, logs+name, strings.Repeat("x", 2<<20))
		}
		testkit.Must(t, os.MkdirAll(disk+"/etc/kubernetes/manifests", 0o700))
		write(t, disk+"/etc/kubernetes/manifests/kube-apiserver.yaml", "    - --audit-log-path=/var/log/api.log\n")
		held, err := os.Open(logs + "open.log.1")
		testkit.Must(t, err)
		out, _, _ := runScript(shell, "", "space-used.sh", disk, disk+"/var", "0", "1")
		r := ParseRoom([]byte(out), "")
		if got := strings.ReplaceAll(strings.Join(slices.Sorted(slices.Values(r.RotatedLogs)), "|"), logs, ""); got != strings.Join(rotated, "|") {
			t.Errorf("%v: got %s\n%s", shell, got, out)
		}
		deletes := func(changed int64, files ...string) bool {
			_, _, status := runScript(shell, "", "fix-logs.sh", append([]string{disk, fmt.Sprint(changed)}, files...)...)
			return status == 0
		}
		if deletes(r.RotatedChanged-1, r.RotatedLogs...) || deletes(r.RotatedChanged+60, logs+"messages.1", logs+"open.log.1") {
			t.Errorf("%v: a file was deleted that has changed since the plan, or is open", shell)
		}
		for _, what := range []string{"deletion", "repetition"} {
			if !deletes(r.RotatedChanged, r.RotatedLogs...) {
				t.Errorf("%v: the %s was refused", shell, what)
			}
		}
		for _, name := range slices.Concat(rotated, kept) {
			if _, err := os.Stat(logs + name); (err == nil) != slices.Contains(kept, name) {
				t.Errorf("%v: %q: %v", shell, name, err)
			}
		}
		testkit.Must(t, held.Close())
	}
}

// TestKindBelowARoot: what a file is does not depend on where the root of its node lies.
func TestKindBelowARoot(t *testing.T) {
	const answer = "mount=/lab/m1/var\nsizes\n300000\t.//.\n200000\t.//./cache\n200000\t.//./cache/apt\n100000\t.//./log\n100000\t.//./log/a\n"
	for root, want := range map[string][]UseKind{"/lab/m1": {UsePackages, UseLog}, "": {UseOther, UseOther}} {
		r := ParseRoom([]byte(answer), root)
		var kinds []UseKind
		for _, u := range r.Uses {
			kinds = append(kinds, u.Kind)
		}
		if !slices.Equal(kinds, want) {
			t.Errorf("root %q: %v, want %v of %+v", root, kinds, want, r.Uses)
		}
	}
}

const machine = "0123456789abcdef0123456789abcdef"

// TestClosedJournals: journalctl takes whole files, the oldest first by their first line. A
// file that was written to lately stays, and every one that began later.
func TestClosedJournals(t *testing.T) {
	name := func(first int) string {
		return fmt.Sprintf("log/system@%s-%016x-%016x.journal", machine, first, first)
	}
	text := strings.Repeat("x", 8192)
	dir := tree(t, map[string]string{name(1): text, name(2): text, name(3): text, name(4): text, "log/system.journal": text, "log/notes": text})
	days := func(n, ago int) {
		at := time.Now().AddDate(0, 0, -ago)
		if err := os.Chtimes(dir+"/"+name(n), at, at); err != nil {
			t.Fatal(err)
		}
	}
	days(1, 40)
	days(2, 20)
	days(3, 2)
	days(4, 30) // it began after one that is young
	for _, shell := range shells(t) {
		c := exec.Command(shell[0], append(slices.Clone(shell[1:]), "-c", libOf(t)+"\nclosed_journals \"$1\" 10", "sh", dir+"/log")...)
		out, err := c.CombinedOutput()
		if err != nil || strings.TrimSpace(string(out)) != "16384 16384" {
			t.Errorf("%v: %s %v", shell, out, err)
		}
	}
}

// libOf is lib.sh as it is.
func libOf(t *testing.T) string { return read(t, "../../assets/remote/lib.sh") }

// TestDiskLoad watches a process that writes.
func TestDiskLoad(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root sees what others write")
	}
	if _, err := os.Stat("/proc/self/io"); err != nil {
		t.Skip("this kernel does not count what a process writes")
	}
	file := t.TempDir() + "/written"
	writer := exec.Command("sh", "-c", `while :; do head -c 4194304 /dev/zero >"$1"; sync "$1"; done`, "sh", file)
	if err := writer.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _, _ = writer.Process.Kill(), writer.Wait() }() // it never ends by itself
	for _, shell := range shells(t) {
		out, errOut, status := runScript(shell, "", "disk-load.sh", filepath.Dir(file))
		l := ParseLoad([]byte(out))
		if status != 0 || l.Millis < 900 || l.AllBytes == 0 || len(l.Writers) == 0 || l.Writers[0].PID == 0 {
			t.Errorf("%v: status %d, %s%s%+v", shell, status, out, errOut, l)
		}
	}
}

func TestTimeService(t *testing.T) {
	const stopped, running, none = "Id=chrony.service\nLoadState=loaded\nActiveState=inactive\n", "Id=systemd-timesyncd.service\nLoadState=loaded\nActiveState=active\n",
		"Id=ntp.service\nLoadState=not-found\nActiveState=inactive\n"
	for out, want := range map[string]TimeFacts{
		none + "\nsynchronised=no\n":                            {Looked: true, Synchronised: "no"},
		stopped + "\n" + none + "\nsynchronised=\n":             {Looked: true, Service: "chrony.service"},
		stopped + "\n" + running + "\n\nsynchronised=yes\n":     {Looked: true, Service: "systemd-timesyncd.service", Running: true, Synchronised: "yes"},
		running + "\n" + stopped + "\n\nsynchronised=\x1b[2J\n": {Looked: true, Service: "systemd-timesyncd.service", Running: true},
	} {
		if got := ParseTimeService([]byte(out)); got != want {
			t.Errorf("%q: %+v, want %+v", out, got, want)
		}
	}
}
