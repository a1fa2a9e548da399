//go:build e2e && linux

package e2e_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

// The targets: of the playbook's time, of the floor, of the typed commands' time, of the time for a tenth of the data,
// and of memory.
const (
	targetPlaybook = 0.5
	targetFloor    = 1.1
	targetTyped    = 0.15
	targetScaling  = 11
	targetMemory   = 150 // MB
)

// bigLimit bounds one command on the largest database.
const bigLimit = 30 * time.Minute

// BenchmarkRestoreGiB restores a database of 1 GiB, of which the archive lies
// on one node and etcd is lost on all three: by novatui, by an Ansible playbook
// that does the same, and by nothing but the commands that it cannot be done
// without. restore-s is the time of apply, from its start to its end, the proof
// and the report included; plan-s that of plan, which reads the archive once
// more so that the operator sees what is in it. The playbook has no like of
// that, so with-plan/ansible is given besides.
func BenchmarkRestoreGiB(b *testing.B) {
	d, err := bigDatabase(b.Context(), archivedGiB)
	if err != nil {
		b.Fatal(err)
	}
	var ours restoreRounds
	var playbook, floor testkit.Rounds
	for b.Loop() {
		ours.add(restoreByNovatui(b, d))
		playbook = append(playbook, restoreByPlaybook(b, d))
		floor = append(floor, restoreFloor(b, d))
	}
	plan, apply, ansible := ours.plan.Report(b, "plan"), ours.apply.Report(b, "restore"), playbook.Report(b, "ansible")
	testkit.ReportAgainst(b, "restore/ansible", apply/ansible, targetPlaybook)
	testkit.ReportAgainst(b, "restore/floor", apply/floor.Report(b, "floor"), targetFloor)
	testkit.ReportAgainst(b, "peak-MB", ours.memory, targetMemory)
	b.ReportMetric((plan+apply)/ansible, "with-plan/ansible")
}

// BenchmarkScaling restores a plain snapshot of 8 GB, etcd's suggested maximum, and one of a tenth of that. It needs
// 60 GB of disk.
func BenchmarkScaling(b *testing.B) {
	small, errSmall := bigDatabase(b.Context(), dataRecipe{bytes: 8e8})
	large, errLarge := bigDatabase(b.Context(), dataRecipe{bytes: 8e9})
	testkit.Must(b, errSmall, errLarge)
	var tenth, whole restoreRounds
	for b.Loop() {
		tenth.add(restoreByNovatui(b, small))
		whole.add(restoreByNovatui(b, large))
	}
	testkit.ReportAgainst(b, "8GB/0.8GB", whole.apply.Report(b, "8GB")/tenth.apply.Report(b, "0.8GB"), targetScaling)
	testkit.ReportAgainst(b, "peak-MB", max(tenth.memory, whole.memory), targetMemory)
}

// restored is one restore by novatui.
type restored struct {
	plan, apply time.Duration
	memory      float64 // MB
}

// restoreRounds are several, with the most memory of all.
type restoreRounds struct {
	plan, apply testkit.Rounds
	memory      float64
}

func (r *restoreRounds) add(one restored) {
	r.plan, r.apply, r.memory = append(r.plan, one.plan), append(r.apply, one.apply), max(r.memory, one.memory)
}

// spent is what something took: time, and processor time of the nodes.
type spent struct{ took, cpu time.Duration }

// clocked starts to measure; the function ends it.
func clocked(b *testing.B, h *hosts.Hosts) func() spent {
	b.Helper()
	touchMemory(b)
	cpu, err := h.CPU()
	if err != nil {
		b.Fatal(err)
	}
	began := time.Now()
	return func() spent {
		took := time.Since(began)
		now, err := h.CPU()
		if err != nil {
			b.Fatal(err)
		}
		return spent{took, now - cpu}
	}
}

// touchMemory uses 8 GiB of free memory once and gives them back, so that everybody
// begins on the same machine. A virtual machine gets its memory from its host when it
// first touches it, and loses what it does not use: writing 1 GiB took 2.7 s of a
// core there, and 0.25 s where the memory had just been used. Who came after a pause
// paid for it.
func touchMemory(b *testing.B) {
	b.Helper()
	all, err := syscall.Mmap(-1, 0, 8<<30, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_POPULATE)
	if err == nil {
		err = syscall.Munmap(all)
	}
	if err != nil {
		b.Fatal(err)
	}
}

// lostCluster gives hosts on which etcd is lost everywhere, with the archive
// on the given nodes. What was written for it is on the disk, so that nobody
// has to wait for it later.
func lostCluster(b *testing.B, d bigData, on ...string) (h *hosts.Hosts, archive string) {
	b.Helper()
	h = start(b, hosts.Options{})
	c := named(b, "lose-all")
	c.Break(b, h)
	// The playbook needs Python on the nodes, and novatui uses it where it is:
	// all work on the same machines.
	if err := h.AddPython(b.Context()); err != nil {
		b.Fatal(err)
	}
	if d.DB > defaultQuota {
		for _, node := range h.Nodes() {
			_, err := h.Exec(b.Context(), node, "sh", "-c", fmt.Sprintf("echo ETCD_QUOTA_BACKEND_BYTES=%d >>/etc/etcd.env", largestQuota))
			testkit.Must(b, err)
		}
	}
	archive = "/opt/backup/" + filepath.Base(d.Archive)
	for _, node := range on {
		// Reading it once also brings it into the page cache, for everybody.
		if out, err := exec.Command("cp", d.Archive, h.Path(node, archive)).CombinedOutput(); err != nil {
			b.Fatalf("cp: %v: %s", err, out)
		}
	}
	syscall.Sync()
	return h, archive
}

// restoreByNovatui plans and applies, and looks at what is left.
func restoreByNovatui(b *testing.B, d bigData) restored {
	b.Helper()
	h, archive := lostCluster(b, d, "master-1")
	files := allFiles(b, h)
	old := map[string]string{}
	for _, node := range h.Nodes() {
		old[node] = database(b, h, node, "/var/lib/etcd")
	}
	if diagnosis := suite.Diagnose(b, h); diagnosis.Recommended.Procedure != "restore" {
		b.Fatalf("recommended %+v", diagnosis.Recommended)
	}
	var r restored
	began := time.Now()
	ctx, cancel := context.WithTimeout(b.Context(), bigLimit)
	defer cancel()
	plan, elsewhere := planBig(ctx, b, h, archive)
	r.plan = time.Since(began)
	syscall.Sync()

	c := h.Command(ctx, nil, "apply", plan, "--confirm", h.Cluster(), "--override", elsewhere, "-o", "json")
	var events, words bytes.Buffer
	c.Stdout, c.Stderr = &events, &words
	ended := clocked(b, h)
	began = time.Now()
	memory, err := measured(c)
	nodes := ended()
	if err != nil {
		b.Fatalf("apply: %v\n%s", err, words.Bytes()[max(0, words.Len()-4000):])
	}
	r.apply, r.memory = nodes.took, memory
	detail("novatui: plan %.1f s, apply %.1f s, %.0f MB, %.1f s of CPU and %.1f s on the nodes", r.plan.Seconds(), r.apply.Seconds(), r.memory,
		(c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds(), nodes.cpu.Seconds())
	detail("where the time of apply went: from, to and how long in seconds\n%s", timeline(b, began, events.Bytes()))

	provedWhole(b, h, d)
	requireHealthyDiagnosis(b, h)
	nothingLeft(b, h, files)
	for node, sum := range old {
		oldDataThere(b, h, node, sum)
	}
	if b.Failed() {
		b.FailNow()
	}
	left := "left on the nodes, all of it named by the report:"
	for node, now := range allFiles(b, h) {
		left += "\n" + node + " " + added(files[node], now)
	}
	detail("%s", left)
	return r
}

// requireHealthyDiagnosis waits longer than suite.Diagnose: databases that do not fit into memory take minutes to hash.
func requireHealthyDiagnosis(b *testing.B, h *hosts.Hosts) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.Context(), bigLimit)
	defer cancel()
	began := time.Now()
	a := h.Novatui(ctx, nil, "diagnose", "-o", "json")
	detail("diagnose afterwards: %.1f s", time.Since(began).Seconds())
	var diagnosis suite.Diagnosis
	if err := json.Unmarshal(a.Stdout, &diagnosis); err != nil || a.Exit != done || diagnosis.State != "healthy" {
		b.Fatalf("novatui finds the cluster %q afterwards: exit %d, %v\n%s", diagnosis.State, a.Exit, err, a.Stderr)
	}
}

// planBig plans to restore the big database, and gives the override that it takes: it was written by an etcd of its own.
func planBig(ctx context.Context, b *testing.B, h *hosts.Hosts, archive string) (plan, override string) {
	b.Helper()
	plan, override = filepath.Join(b.TempDir(), "plan.json"), "snapshot-ours=snapshot-ours "+h.Cluster()
	if a := h.Novatui(ctx, nil, "plan", "restore", "--snapshot", "master-1:"+archive, "--out", plan, "--override", override); a.Exit != done {
		b.Fatalf("plan: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	return plan, override
}

// detail says at length what -v asks for; of a benchmark's own log go test shows
// the first lines only.
func detail(format string, args ...any) {
	if testing.Verbose() {
		fmt.Fprintf(os.Stderr, format+"\n", args...)
	}
}

// added lists the highest of the new files and folders.
func added(before, after map[string]bool) string {
	var list []string
	for path := range after {
		if !before[path] && (before[filepath.Dir(path)] || !after[filepath.Dir(path)]) {
			list = append(list, path)
		}
	}
	return strings.Join(list, " ")
}

// measured runs a command and gives the most memory that it held at one time,
// in MB. It is read from the process itself: what wait tells counts this
// process too, from which it was forked.
func measured(c *exec.Cmd) (float64, error) {
	if err := c.Start(); err != nil {
		return 0, err
	}
	ended := make(chan error, 1)
	go func() { ended <- c.Wait() }()
	status := fmt.Sprintf("/proc/%d/status", c.Process.Pid)
	most := 0.0
	for {
		select {
		case err := <-ended:
			return most, err
		case <-time.After(10 * time.Millisecond):
		}
		text, _ := os.ReadFile(status)
		_, rest, found := strings.Cut(string(text), "VmHWM:")
		var kib float64
		if _, err := fmt.Sscanf(rest, "%f", &kib); found && err == nil {
			most = max(most, kib*1024/1e6)
		}
	}
}

// restoreByPlaybook runs testdata/restore.yml.
func restoreByPlaybook(b *testing.B, d bigData) time.Duration {
	b.Helper()
	if _, err := exec.LookPath("ansible-playbook"); err != nil {
		b.Fatal("the playbook needs Debian's ansible-core: apt-get install --no-install-recommends ansible-core")
	}
	h, archive := lostCluster(b, d, "master-1")
	ctx, cancel := context.WithTimeout(b.Context(), 5*time.Minute)
	defer cancel()
	here, err := filepath.Abs("testdata")
	if err != nil {
		b.Fatal(err)
	}
	inventory := "[etcd]\n"
	for _, node := range h.Nodes() {
		inventory += node + " ansible_host=" + h.Address(node) + " ansible_user=root ansible_ssh_private_key_file=id_ed25519\n"
	}
	c := h.Workstation.Operate(ctx, "/usr/bin/ansible-playbook", "-i", "inventory.ini", filepath.Join(here, "restore.yml"),
		"-e", "snapshot="+archive, "-e", "source=master-1", "-e", "scratch="+b.TempDir(), "-e", "stamp="+time.Now().Format("20060102-150405"))
	if err := os.WriteFile(filepath.Join(c.Dir, "inventory.ini"), []byte(inventory), 0o600); err != nil {
		b.Fatal(err)
	}
	c.Env = append(c.Env, "ANSIBLE_CONFIG="+filepath.Join(here, "ansible.cfg"))
	syscall.Sync()
	ended := clocked(b, h)
	out, err := c.CombinedOutput()
	s := ended()
	if err != nil {
		b.Fatalf("the playbook: %v\n%s", err, out)
	}
	detail("%s\nplaybook: %.1f s, %.1f s of CPU on the nodes", out, s.took.Seconds(), s.cpu.Seconds())
	provedWhole(b, h, d)
	return s.took
}

// floorFiles unpacks and restores, and tells how long it took. The unit is
// down, the data directory is free, and the env file is right.
const floorFiles = `set -eu
cd /var/tmp
set -a; . /etc/etcd.env; set +a
unset ETCDCTL_ENDPOINTS
began=$(date +%s%N)
tar -xzf @ARCHIVE@
/opt/etcd/etcdutl snapshot restore /var/tmp/@DB@ --name="$ETCD_NAME" --initial-cluster="$ETCD_INITIAL_CLUSTER" \
  --initial-cluster-token="$ETCD_INITIAL_CLUSTER_TOKEN" --initial-advertise-peer-urls="$ETCD_INITIAL_ADVERTISE_PEER_URLS" \
  --data-dir="$ETCD_DATA_DIR" --bump-revision=1000000000 --mark-compacted >/dev/null 2>&1
echo $(($(date +%s%N) - began))`

// restoreFloor takes the time of what no restore can do without: unpacking and
// restoring, on all nodes at once with the archive already there, until the
// slowest is ready, and then from the start of all members to the first answer
// that needs a quorum.
func restoreFloor(b *testing.B, d bigData) time.Duration {
	b.Helper()
	nodes := []string{"master-1", "master-2", "master-3"}
	h, archive := lostCluster(b, d, nodes...)
	ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
	defer cancel()
	onAll(b, h, func(_ int, node string) error {
		_, err := overSSH(ctx, h, node, "systemctl stop etcd; systemctl reset-failed etcd; mv /var/lib/etcd /var/lib/etcd.old; sync")
		return err
	})
	script := strings.NewReplacer("@ARCHIVE@", archive, "@DB@", filepath.Base(strings.TrimSuffix(archive, ".tar.gz"))).Replace(floorFiles)
	took := make([]time.Duration, len(nodes))
	ended := clocked(b, h)
	onAll(b, h, func(i int, node string) error {
		out, err := overSSH(ctx, h, node, script)
		if err == nil {
			_, err = fmt.Sscan(string(out), (*int64)(&took[i]))
		}
		return err
	})
	files := ended()
	ended = clocked(b, h)
	onAll(b, h, func(_ int, node string) error {
		_, err := h.Exec(ctx, node, "systemctl", "start", "--no-block", "etcd")
		return err
	})
	if err := h.Answers(ctx); err != nil {
		b.Fatal(err)
	}
	election := ended()
	detail("floor: files %v, election %.1f s, %.1f s of CPU on the nodes", took, election.took.Seconds(), (files.cpu + election.cpu).Seconds())
	if err := h.Healthy(ctx); err != nil {
		b.Fatal(err)
	}
	provedWhole(b, h, d)
	return slices.Max(took) + election.took
}

// provedWhole proves from outside that the cluster has the archive's data: one
// leader, one hash at one revision, no alarm, three members, and every key with
// its value.
func provedWhole(b *testing.B, h *hosts.Hosts, d bigData) {
	b.Helper()
	ctx, cancel := context.WithTimeout(b.Context(), bigLimit)
	defer cancel()
	var leaders, hashes []string
	revision := int64(0)
	for i, node := range h.Nodes() {
		c, err := h.Client(node)
		if err != nil {
			b.Fatal(err)
		}
		// Three large databases do not fit into the page cache, and etcd reads a page at a time.
		_, err = h.Exec(ctx, node, "sh", "-c", "cat /var/lib/etcd/member/snap/db >/dev/null")
		testkit.Must(b, err)
		leader, hash, err := seen(ctx, c, &revision)
		if i == 0 && err == nil {
			var n int
			var digest string
			if n, digest, err = contents(ctx, c); err == nil && (n != d.Keys || digest != d.Digest) {
				err = fmt.Errorf("%d keys with the digest %s, of %d with %s", n, digest, d.Keys, d.Digest)
			}
		}
		if err = errors.Join(err, c.Close()); err != nil {
			b.Fatalf("%s: %v", node, err)
		}
		leaders, hashes = append(leaders, leader), append(hashes, hash)
	}
	for i := range leaders {
		if leaders[i] != leaders[0] || hashes[i] != hashes[0] {
			b.Fatalf("leaders %v, hashes %v", leaders, hashes)
		}
	}
}

func seen(ctx context.Context, c *clientv3.Client, revision *int64) (leader, hash string, err error) {
	endpoint := c.Endpoints()[0]
	st, err := c.Status(ctx, endpoint)
	if err != nil {
		return "", "", err
	}
	if *revision == 0 {
		*revision = st.Header.Revision
	}
	h, err := c.HashKV(ctx, endpoint, *revision)
	if err != nil {
		return "", "", err
	}
	members, err := c.MemberList(ctx)
	if err != nil {
		return "", "", err
	}
	alarms, err := c.AlarmList(ctx)
	if err == nil && (len(members.Members) != 3 || len(alarms.Alarms) > 0 || st.Leader == 0) {
		err = fmt.Errorf("members %v, alarms %v, leader %x", members.Members, alarms.Alarms, st.Leader)
	}
	return fmt.Sprintf("%x of %x", st.Leader, st.Header.ClusterId), fmt.Sprintf("%x", h.Hash), err
}
