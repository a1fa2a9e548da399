package etcddb

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.etcd.io/bbolt"
)

// sample is a small database of a Kubernetes, as a snapshot has it.
func sample(t testing.TB) []byte {
	t.Helper()
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	s.kubernetes("8c1e")
	s.renew("master-1", born.Add(time.Hour))
	for i := range 300 {
		s.put(fmt.Sprintf("/registry/configmaps/default/c%d", i), strings.Repeat("x", i))
	}
	b, err := os.ReadFile(s.copy())
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func lay(t testing.TB, file string, content []byte) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestFindKnowsEveryLayout: each place and form in which Kubernetes' distributions and their operators
// leave copies is found without being told where, and read.
func TestFindKnowsEveryLayout(t *testing.T) {
	db := sample(t)
	config := entry{"k0s.yaml", []byte(strings.Repeat("a: b\n", 5000))}
	for _, c := range []struct {
		name, path string
		content    []byte
		kind       Kind
		packing    Packing
	}{
		{"kubeadm", "/var/lib/etcd/member/snap/db", db, Data, Plain},
		{"K3s", "/var/lib/rancher/k3s/server/db/etcd/member/snap/db", db, Data, Plain},
		{"RKE2", "/var/lib/rancher/rke2/server/db/etcd/member/snap/db", db, Data, Plain},
		{"k0s", "/var/lib/k0s/etcd/member/snap/db", db, Data, Plain},
		{"set aside by hand", "/var/lib/etcd.bak/member/snap/db", db, Aside, Plain},
		{"set aside by hand, elsewhere", "/root/old-etcd/master-1/member/snap/db", db, Aside, Plain},
		{"only member renamed", "/var/lib/etcd/member.bak/snap/db", db, Aside, Plain},
		{"set aside by novatui", "/var/lib/etcd.novatui-20261103-140314/member/snap/db", db, Aside, Plain},
		{"set aside in a mount point", "/var/lib/etcd/novatui-20261103-140314/member/snap/db", db, Aside, Plain},
		{"kubeadm before an upgrade", "/etc/kubernetes/tmp/kubeadm-backup-etcd-2026-11-03-14-03-14/etcd/member/snap/db", db, Aside, Plain},
		{"K3s before a restore", "/var/lib/rancher/k3s/server/db/etcd-old-1700000000/member/snap/db", db, Aside, Plain},
		{"RKE2 after a removal", "/var/lib/rancher/rke2/server/db/etcd-backup-1700000000/member/snap/db", db, Aside, Plain},
		{"OpenShift before a restore", "/var/lib/etcd-backup/member/snap/db", db, Aside, Plain},
		{"OpenShift, a removed member", "/var/lib/etcd/member-removed-archive-2026-11-03/snap/db", db, Aside, Plain},
		{"OpenShift's backup", "/home/core/assets/backup/snapshot_2026-11-03_140314.db", db, Snapshot, Plain},
		{"K3s' snapshot", "/var/lib/rancher/k3s/server/db/snapshots/etcd-snapshot-node-1-1700000000", db, Snapshot, Plain},
		{"K3s' packed snapshot", "/var/lib/rancher/k3s/server/db/snapshots/on-demand-node-1-1700000000.zip", zipped(t, entry{"on-demand-node-1-1700000000", db}), Snapshot, Zip},
		{"k0s' backup", "/root/k0s_backup_2026-11-03.tar.gz", tarred(t, config, entry{"pki/", nil}, entry{"etcd-snapshot.db", db}), Snapshot, Tar},
		{"Deckhouse's backup", "/var/lib/etcd/etcd-backup.tar.gz", tarred(t, entry{"etcd-backup.snapshot", db}), Snapshot, Tar},
		{"kubespray's backup", "/var/backups/etcd-2026-12-22_06:00:00/snapshot.db", db, Snapshot, Plain},
		{"RKE's backup", "/opt/rke/etcd-snapshots/daily", db, Snapshot, Plain},
		{"a folder behind a database", "/srv/etcd.tgz", tarred(t, entry{"etcd/", nil}, entry{"etcd/member/snap/db", db}), Snapshot, Tar},
		{"gzip", "/opt/backup/2026.db.gz", gzipped(t, db), Snapshot, Gzip},
		{"gzip without a name", "/backup/nightly/x", gzipped(t, db), Snapshot, Gzip},
		{"zstd", "/tmp/before.db.zst", zstandard(t, db), Snapshot, Zstd},
		{"the cluster file's folder", "/mnt/nas/kube/prod/2026/11/03", db, Snapshot, Plain},
		{"the settings' data directory", "/disk/kv/member/snap/db", db, Data, Plain},
		{"beside the settings' data directory", "/disk/kv-2/member/snap/db", db, Aside, Plain},
	} {
		t.Run(c.name, func(t *testing.T) {
			root := t.TempDir()
			lay(t, root+c.path, c.content)
			p := Places{Root: root, Dirs: []string{"/mnt/nas"}}
			if strings.HasPrefix(c.path, "/disk") {
				p.Data = []string{root + "/disk/kv"} // a lab's settings name the real place
			}
			all := Search(t.Context(), p).Copies
			if len(all) != 1 {
				t.Fatalf("%d copies: %+v", len(all), all)
			}
			got := all[0]
			if got.Path != root+c.path || got.Kind != c.kind || got.Packing != c.packing || got.SizeBytes != int64(len(c.content)) {
				t.Errorf("%s, %s, %q, %d bytes", got.Path, got.Kind, got.Packing, got.SizeBytes)
			}
			if got.Condition != Whole || got.Kubernetes.UID != "8c1e" || got.Revision < 300 {
				t.Errorf("%+v", got)
			}
			if _, err := os.Stat(root + "/var/lib/novatui"); err == nil {
				t.Error("something is left of unpacking")
			}
		})
	}
}

// TestFindTellsNothingElse: what is no database of etcd is no copy, and nothing but plain files is
// opened.
func TestFindTellsNothingElse(t *testing.T) {
	root, db := t.TempDir(), sample(t)
	dir := root + "/var/backups/"
	noise := make([]byte, 100_000)
	rand.NewChaCha8([32]byte{}).Read(noise)
	for name, content := range map[string][]byte{
		"etcd.db": noise, "etcd-empty.db": nil, "etcd.db.gz": gzipped(t, noise), "snapshot.db.zst": zstandard(t, noise),
		"etcd.tar.gz": tarred(t, entry{"a", noise}, entry{"b.db", noise}), "etcd.zip": zipped(t, entry{"snapshot.db", noise}),
		"etcd\n.db": db, "etcd\x1b[2J.db": db, "etcd\xff.db": db,
	} {
		lay(t, dir+name, content)
	}
	other, err := bbolt.Open(dir+"etcd-meta.db", 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = other.Update(func(tx *bbolt.Tx) error {
		b, err := tx.CreateBucket([]byte("v1"))
		if err != nil {
			return err
		}
		return b.Put([]byte("k"), []byte("v"))
	})
	if err != nil || other.Close() != nil {
		t.Fatal(err)
	}
	outside := t.TempDir()
	lay(t, outside+"/etcd.db", db)
	for _, err := range []error{
		syscall.Mkfifo(dir+"etcd-pipe.db", 0o600),
		os.Symlink(outside+"/etcd.db", dir+"etcd-link.db"),
		os.Symlink(outside, dir+"etcd-outside"),
		os.Symlink(dir, dir+"etcd-loop"),
		os.Symlink(outside, root+"/backup"),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range Search(t.Context(), Places{Root: root, Dirs: []string{"/backup"}}).Copies {
		t.Errorf("found %q: %s %s", c.Path, c.Condition, c.Error)
	}
}

// TestFindTellsWhatIsBeingWritten: by its name, by who has it open, and by whether it changes.
func TestFindTellsWhatIsBeingWritten(t *testing.T) {
	root, db := t.TempDir(), sample(t)
	dir := root + "/var/backups/etcd/"
	for _, name := range []string{"a.db.part", "b.tmp", ".c.db.Xy12Zw", "db.tmp.1234"} {
		lay(t, dir+name, db)
	}
	lay(t, dir+"open.db", db)
	lay(t, dir+"read.db", db)
	for name, flags := range map[string]int{"open.db": os.O_WRONLY, "read.db": os.O_RDONLY} {
		f, err := os.OpenFile(dir+name, flags, 0)
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
	}
	// An etcd goes on with its data when somebody renames their folder.
	if err := os.MkdirAll(root+"/var/lib/etcd.old/member/snap", 0o755); err != nil {
		t.Fatal(err)
	}
	openStore(t, root+"/var/lib/etcd.old/member/snap/db").kubernetes("8c1e")
	// The machine of this lab has one process, which is the test itself.
	if err := os.Mkdir(root+"/proc", 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(fmt.Sprintf("/proc/%d", os.Getpid()), root+"/proc/1"); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(root + "/proc/1/fdinfo"); err != nil {
		t.Skip("this system does not tell who has a file open")
	}
	got := map[string]string{}
	for _, c := range Search(t.Context(), Places{Root: root}).Copies {
		got[strings.TrimPrefix(c.Path, root)] = string(c.Kind) + " " + string(c.Condition)
	}
	want := map[string]string{
		"/var/backups/etcd/a.db.part": "snapshot growing", "/var/backups/etcd/b.tmp": "snapshot growing",
		"/var/backups/etcd/.c.db.Xy12Zw": "snapshot growing", "/var/backups/etcd/db.tmp.1234": "snapshot growing",
		"/var/backups/etcd/open.db": "snapshot growing", "/var/backups/etcd/read.db": "snapshot whole",
		"/var/lib/etcd.old/member/snap/db": "data whole",
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}

// TestFindNeverCallsABrokenFileWhole: cut off anywhere, or with other bytes in a compressed stream,
// no copy in any form is whole. A plain database has no checksums, so only cuts count there.
func TestFindNeverCallsABrokenFileWhole(t *testing.T) {
	db := sample(t)
	random := rand.New(rand.NewPCG(1, 1))
	forms := map[string][]byte{
		"plain.db": db, "x.db.gz": gzipped(t, db), "x.db.zst": zstandard(t, db),
		"x.db.tar.gz": tarred(t, entry{"x.db", db}), "x.db.zip": zipped(t, entry{"x.db", db}),
	}
	root := t.TempDir()
	for name, b := range forms {
		for i := range 30 {
			end := random.IntN(len(b))
			if i < 5 {
				end = len(b) - 1 - i*2
			}
			lay(t, fmt.Sprintf("%s/backup/cut-%d-%s", root, end, name), b[:end])
			if name != "plain.db" {
				spoilt := slices.Clone(b)
				at := random.IntN(len(b)*9/10-100) + 100
				spoilt[at] ^= 1 << random.IntN(8)
				lay(t, fmt.Sprintf("%s/backup/spoilt-%d-%s", root, at, name), spoilt)
			}
		}
	}
	lay(t, root+"/var/lib/etcd/member/snap/db", make([]byte, len(db))) // as a power failure leaves it
	lay(t, root+"/var/lib/etcd.old/member/snap/db", nil)
	all := Search(t.Context(), Places{Root: root}).Copies
	if !slices.ContainsFunc(all, func(c Copy) bool { return c.Kind == Data }) || !slices.ContainsFunc(all, func(c Copy) bool { return c.Kind == Aside }) {
		t.Error("the data directories are not told")
	}
	if len(all) < 100 {
		t.Errorf("only %d of them are told", len(all))
	}
	for _, c := range all {
		// A spoilt bit may change nothing: zeros are copied from other zeros then.
		if c.Condition == Whole && c.Packing != Plain {
			if x, _ := Inspect(t.Context(), root, c.Path); x.ContentSHA256 == sumOf(db) {
				continue
			}
		}
		if c.Condition == Whole || c.Condition == Unread {
			t.Errorf("%s: %q %s", filepath.Base(c.Path), c.Condition, c.Error)
		}
	}
}

// TestFindListsWhatItCannotRead: when time is up, everything is told, and what was read is what
// matters most.
func TestFindListsWhatItCannotRead(t *testing.T) {
	root, db := t.TempDir(), sample(t)
	lay(t, root+"/var/lib/etcd/member/snap/db", db)
	packed := gzipped(t, db)
	for i := range 400 {
		lay(t, fmt.Sprintf("%s/backup/%03d.db.gz", root, i), packed)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	begin := time.Now()
	all := Search(ctx, Places{Root: root}).Copies
	if took := time.Since(begin); took > 5*time.Second {
		t.Errorf("it took %s", took)
	}
	unread := 0
	for _, c := range all {
		if c.Condition == Unread {
			unread++
		}
	}
	// The first to be read.
	data := slices.IndexFunc(all, func(c Copy) bool { return c.Kind == Data })
	if data < 0 || len(all)-unread > 20 && all[data].Condition != Whole {
		t.Errorf("%d were read, the data directory was not", len(all)-unread)
	}
	t.Logf("%d told, %d not read", len(all), unread)
	if left, _ := filepath.Glob(root + ScratchDir + "/*"); len(left) > 0 {
		t.Errorf("left: %v", left)
	}
}

// TestFindTellsOneFileOnce: by whatever names and folders it is reached.
func TestFindTellsOneFileOnce(t *testing.T) {
	root, db := t.TempDir(), sample(t)
	lay(t, root+"/backup/a.db", db)
	if err := os.Link(root+"/backup/a.db", root+"/backup/b.db"); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("backup", root+"/snapshots"); err != nil {
		t.Fatal(err)
	}
	all := Search(t.Context(), Places{Root: root, Dirs: []string{"/backup", "/snapshots", "/", root + "/backup"}}).Copies
	if len(all) != 1 {
		t.Errorf("%d: %+v", len(all), all)
	}
}

// TestFindFollowsLinksOfTheDataDirectory: its folders may lie on another disk.
func TestFindFollowsLinksOfTheDataDirectory(t *testing.T) {
	db := sample(t)
	for _, link := range []string{"/var/lib/etcd", "/var/lib/etcd/member", "/var/lib/etcd/member/snap"} {
		root := t.TempDir()
		lay(t, root+"/ssd/x"+strings.TrimPrefix("/var/lib/etcd/member/snap/db", link), db)
		if err := errors.Join(os.MkdirAll(filepath.Dir(root+link), 0o755), os.Symlink(root+"/ssd/x", root+link)); err != nil {
			t.Fatal(err)
		}
		all := Search(t.Context(), Places{Root: root}).Copies
		if len(all) != 1 || all[0].Kind != Data || all[0].Condition != Whole {
			t.Errorf("%s is a link: %+v", link, all)
		}
	}
}

// TestFindStaysInItsLab: also when nobody says where the lab's machine is.
func TestFindStaysInItsLab(t *testing.T) {
	lab, db := t.TempDir(), sample(t)
	lay(t, lab+"/master-1/backup/a.db", db)
	lay(t, lab+"/master-2/backup/b.db", db)
	t.Setenv("NOVATUI_LAB", lab)
	t.Setenv("NOVATUI_LAB_NODE", "master-1")
	all := Search(t.Context(), Places{}).Copies
	if len(all) != 1 || all[0].Path != lab+"/master-1/backup/a.db" {
		t.Errorf("%+v", all)
	}
}

// TestFindIsNotFlooded: a user who makes thousands of files neither hides root's snapshot nor is
// trusted.
func TestFindIsNotFlooded(t *testing.T) {
	if os.Getuid() != 0 {
		t.Skip("only root can make files of another user")
	}
	root, db := t.TempDir(), sample(t)
	lay(t, root+"/tmp/etcd.db", db)
	if err := os.Chmod(root+"/tmp", os.ModeSticky|0o777); err != nil {
		t.Fatal(err)
	}
	for i := range 3000 {
		file := fmt.Sprintf("%s/tmp/etcd-%04d.db", root, i)
		lay(t, file, db[:1<<13])
		if err := os.Chown(file, 65534, 65534); err != nil {
			t.Fatal(err)
		}
	}
	all := Search(t.Context(), Places{Root: root, Dirs: []string{"/tmp"}}).Copies
	if len(all) != mostOfOther+1 {
		t.Errorf("%d are told", len(all))
	}
	for _, c := range all {
		if ours := filepath.Base(c.Path) == "etcd.db"; ours != (c.Doubt.Reason == "") || ours != (c.Condition == Whole) || ours != (c.Owner == "root") {
			t.Errorf("%+v", c)
		}
	}
}

// noTimeToList never ends, but half of its remaining time is always over.
type noTimeToList struct{ context.Context }

func (noTimeToList) Deadline() (time.Time, bool) { return time.Now(), true }

func TestSearchReportsWhatItSkipped(t *testing.T) {
	root, _ := filepath.EvalSymlinks(t.TempDir())
	lay(t, root+"/mnt/nas/etcd.db", sample(t))
	p := Places{Root: root, Dirs: []string{"/mnt/nas", "/absent"}}
	if got := Search(t.Context(), p); len(got.Copies) != 1 || len(got.Unsearched) > 0 {
		t.Errorf("with enough time: %+v", got)
	}
	got := Search(noTimeToList{context.Background()}, p)
	if len(got.Copies) > 0 || len(got.Unsearched) == 0 || got.Unsearched[0] != root+"/mnt/nas" || slices.Contains(got.Unsearched, root+"/absent") {
		t.Errorf("out of time: %+v", got)
	}
}

func TestNamedDirectoriesAreSearchedFirst(t *testing.T) {
	root, _ := filepath.EvalSymlinks(t.TempDir())
	db := sample(t)
	for _, file := range []string{"/mnt/nas/nightly", "/disk/kv.old/member/snap/db", "/var/lib/novatui/etcd.db"} {
		lay(t, root+file, db)
	}
	s := newSearch(Places{Root: root, Dirs: []string{"/mnt/nas"}, Data: []string{"/disk/kv"}})
	named, usual := s.areas()
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	s.list(ctx, named, false)
	s.sniffListed(ctx)
	cancel()
	s.list(ctx, usual, false)
	var got []string
	for _, f := range s.take(ctx) {
		got = append(got, strings.TrimPrefix(f.Path, root))
	}
	slices.Sort(got)
	if !slices.Equal(got, []string{"/disk/kv.old/member/snap/db", "/mnt/nas/nightly"}) || !slices.Contains(s.listUnsearched(), root+"/var/lib/novatui") {
		t.Errorf("found %v, unsearched %v", got, s.listUnsearched())
	}
}
