package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// runOnTerminal is recordTerminal without the line breaks.
func (a *archiveLab) runOnTerminal(status int, args []string, dialogue ...string) string {
	a.t.Helper()
	return strings.Join(strings.Fields(a.recordTerminal(status, args, dialogue...)), " ")
}

// recordTerminal is run on a terminal. The dialogue alternates a text to wait for and the keys to type then.
func (a *archiveLab) recordTerminal(status int, args []string, dialogue ...string) string {
	a.t.Helper()
	cmd := a.buildCommand(args...)
	cmd.Args = slices.DeleteFunc(cmd.Args, func(arg string) bool { return arg == "--batch" })
	tty, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 24, Cols: 80})
	a.check(err)
	defer tty.Close()
	var shown strings.Builder
	for buf := make([]byte, 4096); err == nil; { // Reading fails when the program ends.
		var n int
		n, err = tty.Read(buf)
		if shown.Write(buf[:n]); len(dialogue) > 0 && strings.Contains(shown.String(), dialogue[0]) {
			_, err = io.WriteString(tty, dialogue[1])
			dialogue = dialogue[2:]
		}
	}
	a.t.Logf("%v\n%s", args, &shown)
	if err := cmd.Wait(); cmd.ProcessState.ExitCode() != status || len(dialogue) > 0 {
		a.t.Fatalf("%v: %v, want exit status %d; not reached: %q", args, err, status, dialogue)
	}
	return strings.ReplaceAll(shown.String(), "\r", "")
}

func TestCommonTasksOnATerminal(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 1)
	const key = "/registry/namespaces/mail"
	undelete, defrag := []string{"undelete", "ns", "mail"}, []string{"defrag"}
	restore := []string{"restore", "before.db", "--override", "restore-while-quorum=restore-while-quorum nova-lab", "--override", "newer-data-exists=newer-data-exists nova-lab"}
	a.run(0, "backup", "before.db")
	_, err := a.etcd.Put(t.Context(), key, `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"mail"}}`)
	a.check(err)
	a.requireText(a.run(2, undelete...), "exists in the cluster")
	a.run(0, "backup", "with-mail.db")
	const obsolete = "/registry/configmaps/mail/obsolete"
	for _, op := range []clientv3.Op{
		clientv3.OpPut(obsolete, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"obsolete","namespace":"mail"}}`),
		clientv3.OpDelete(obsolete),
		clientv3.OpPut(key, `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"mail","deletionTimestamp":"2027-01-01T00:00:00Z"}}`),
		clientv3.OpDelete(key),
	} {
		_, err = a.etcd.Do(t.Context(), op)
		a.check(err)
	}
	a.put("later", "")

	said := a.runOnTerminal(0, undelete)
	saved, _ := filepath.Glob(filepath.Join(a.home, "novatui/saved/undelete-*.yaml"))
	a.requireText(said, "Source: etcd's recent", "in the output: - Namespace (1): mail", "on purpose: - ConfigMap (1): obsolete", "has not changed the cluster", "kubectl create -f "+saved[0])
	a.requireText(read(t, saved[0]), "name: mail")
	if info, _ := os.Stat(saved[0]); info.Mode().Perm() != 0o600 {
		t.Errorf("the YAML has mode %v", info.Mode())
	}

	a.requireText(a.run(3, defrag...), "--confirm=nova-lab")
	a.runOnTerminal(3, defrag, "Type yes", "\n")
	a.requireText(a.run(3, "restore", "before.db", "--confirm=nova-lab"), "BLOCKED restore-while-quorum")
	a.runOnTerminal(3, restore[:2:2], "To override", "yes\n")
	a.runOnTerminal(3, restore, "Type the cluster name", "yes\n")
	a.requireText(a.run(0, "history", "-o", "json"), `"runs": []`)

	a.requireText(a.runOnTerminal(0, defrag, "Type yes", "yes\n"), "etcd is healthy")
	a.requireText(a.run(0, undelete...), "Source: the WALs", "name: mail")

	said = a.runOnTerminal(130, append(restore, "--verbose"), "Type the cluster name", "nova-lab\n", "$ systemctl stop", "\x03")
	before, _, _ := strings.Cut(said, "Interrupted.")
	a.requireText(before, "etcd is stopped on master-1.")
	if strings.Count(said, "novatui resume") != 1 || strings.Count(said, "Interrupted") != 1 {
		t.Errorf("the end of a stopped run repeats itself: %s", said)
	}
	a.run(0, "resume")
	a.requireKeys(0)
	a.requireText(a.run(0, undelete...), "Source: snapshot", "name: mail")
	_, err = a.etcd.Put(t.Context(), obsolete, `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"obsolete","namespace":"mail"}}`)
	a.check(err)
	a.requireText(a.run(0, undelete...), "only part of", "Source: snapshot", "kind: Namespace")

	rollback := []string{"rollback", regexp.MustCompile(`novatui resume (\S+)`).FindStringSubmatch(said)[1]}
	a.requireText(a.run(2, "rollback"), "needs a run")
	a.runOnTerminal(3, rollback, "Type the cluster name", "\n")
	a.requireText(a.runOnTerminal(0, rollback[:1:1], "Type the cluster name", "nova-lab\n"), "What this rollback costs: - the rollback discards")
	a.requireKeys(1)

	// A colleague's machine knows of a run and its rollback only from the nodes.
	said = a.runOnTerminal(130, append(restore, "--verbose"), "Type the cluster name", "nova-lab\n", "$ systemctl stop", "\x03")
	stopped := regexp.MustCompile(`novatui resume (\S+)`).FindStringSubmatch(said)[1]
	a.run(0, "rollback", stopped, "--confirm=nova-lab")
	a.check(os.Rename(filepath.Join(a.home, "novatui/runs"), filepath.Join(a.home, "other-machine")))
	if said = a.run(0, "status"); strings.Contains(said, stopped) {
		t.Errorf("a run that was rolled back is still open: %s", said)
	}
	a.requireText(a.run(3, "resume", stopped), "rolled back")
}

func TestRepairFollowsTheRecommendations(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	confirmed := []string{"repair", "--confirm=nova-lab"}
	a.put("kept", "")
	a.requireText(a.run(0, "repair"), "Nothing to repair")

	a.check(a.Break(t.Context(), "corrupt-db", "master-2"))
	a.check(a.Break(t.Context(), "stop", "master-3"))
	a.requireText(a.run(3, "repair"), "--confirm=nova-lab")
	a.requireText(a.run(3, "repair", "--confirm=prod"), "does not match")
	a.requireText(a.run(0, "history", "-o", "json"), `"runs": []`)
	a.requireText(a.run(0, confirmed...), "Restart etcd3", "Rejoin etcd2", "Repaired: etcd is healthy")
	a.requireKeys(1)

	a.check(a.Break(t.Context(), "lose-all"))
	a.requireText(a.run(3, confirmed...), "needs your decision")
}

func TestRunsPrintALineForEachStep(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	requireShort := func(out string) {
		t.Helper()
		before, rest, _ := strings.Cut(out, "Step 1 of 10: ")
		steps, ending, _ := strings.Cut(rest, "All steps completed.")
		timed := len(regexp.MustCompile(`(?m)\((master-\d|all nodes), [0-9.ms]+\)$`).FindAllString(steps, -1))
		// On a busy machine a slow step adds what it waits for.
		lines := strings.Count(before+ending, "\n") + timed
		t.Logf("%d lines", lines)
		if lines > 52 || timed != 10 || strings.Contains(steps, "] $ ") || !strings.Contains(ending, "Data loss: none") {
			t.Errorf("%d lines:\n%s", lines, out)
		}
	}
	a.requireText(a.run(0, "backup", "./backups"), "backups/etcd_snapshot_")
	a.put("later", "")
	a.check(a.Break(t.Context(), "corrupt-db"))
	requireShort(a.recordTerminal(0, []string{"rejoin", "--node", "master-2"}, "Type the cluster name", "nova-lab\n"))
	a.check(a.Break(t.Context(), "lose-databases"))
	restored := a.recordTerminal(0, []string{"restore", "./backups"}, "Type the cluster name", "nova-lab\n")
	requireShort(restored)
	a.requireText(restored, "Step 10 of 10: Verify health; etcd already serves (")
	a.requireKeys(1)
	a.requireText(a.run(0, "defrag", "--verbose", "--confirm=nova-lab"), "[master-1] $ ")
}

func TestRollbackNamesTheNextCommand(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.check(a.Break(t.Context(), "lose-quorum"))
	salvaged := regexp.MustCompile(`\d{8}-\d{6}-salvage-\w+`).FindString(a.run(0, "salvage", "--confirm=nova-lab"))
	_, err := a.etcd.Put(t.Context(), "/registry/configmaps/mail/after-salvage", `{"apiVersion":"v1","kind":"ConfigMap"}`)
	a.check(err)
	a.put("uncounted-by-diff", "")
	a.requireText(a.run(3, "rollback", salvaged, "--confirm=nova-lab"), "since the restored cluster started (2 so far)")
	said := a.run(0, "rollback", salvaged, "--confirm=nova-lab",
		"--override", "rollback-serving=rollback-serving nova-lab", "--override", "rollback-writes=rollback-writes nova-lab")
	a.requireText(said, "The rollback succeeded", "broken again")
	a.requireText(a.run(0, "report"), "when the rollback was planned: 2.")
	a.requireText(said, "Start with: novatui repair --cluster "+a.ClusterFile())
	// The salvage has staged a snapshot of the survivor, so a restore loses no more.
	staged, _ := filepath.Glob(filepath.Join(a.NodeRoot("master-1"), "var/lib/novatui/*/snapshot.db"))
	older, _ := filepath.Glob(filepath.Join(a.NodeRoot("master-1"), "tmp/*.tar.gz"))
	for file, isNewest := range map[string]bool{staged[0]: true, older[0]: false} {
		out, _ := a.buildCommand("plan", "restore", "--snapshot", "master-1:"+file, "--override", discardLater, "-o", "json").Output()
		if !strings.Contains(string(out), `"loss"`) || strings.Contains(string(out), `"only_abandoned"`) != isNewest {
			t.Errorf("the loss of a restore from %s:\n%.3000s", file, out)
		}
	}
	a.requireText(a.runOnTerminal(0, []string{"repair"}, "Type the cluster name", "nova-lab\n"), "discarded may be in the renamed data",
		"Data loss: none seen, beyond what an earlier repair or rollback discarded; at most")
	report := a.run(0, "report")
	list := regexp.MustCompile(`novatui (snapshot diff live \S+ --cluster \S+)`).FindStringSubmatch(report)
	if list == nil {
		t.Fatalf("no command for the renamed data in\n%s", report)
	}
	a.requireText(a.run(0, strings.Fields(list[1])...), "+ added ConfigMap mail after-salvage")
}

// Nothing renews the lab's Leases, so only the record of the backup can date it.
func TestLossIsBoundedByTheTimeOfTheBackup(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	before := time.Now()
	a.run(0, "backup", "own.db")
	lost := time.Now()
	a.put("later", "")
	a.check(a.Break(t.Context(), "lose-quorum"))
	planLoss := func(args ...string) dataloss.Statement {
		var plan struct{ Loss dataloss.Statement }
		a.run(0, append([]string{"plan", "restore", "--out", "plan.json", "--override", "newer-data-exists=newer-data-exists nova-lab"}, args...)...)
		a.check(json.Unmarshal([]byte(read(t, filepath.Join(a.home, "plan.json"))), &plan))
		a.check(os.Remove(filepath.Join(a.home, "plan.json")))
		return plan.Loss
	}
	const skew = time.Second // It is measured over SSH.
	if got := planLoss("--snapshot", "own.db").After; got.Before(before.Add(-skew)) || got.After(lost) {
		t.Errorf("the loss begins at %v, and the backup ran from %v to %v", got, before, lost)
	}
	a.check(os.WriteFile(filepath.Join(a.home, "copy.db"), []byte(read(t, filepath.Join(a.home, "own.db"))), 0o600))
	if got := planLoss("--snapshot", "copy.db").After; !got.Before(before) {
		t.Errorf("a copy is dated %v, after its last Lease", got)
	}
	if got := planLoss("--snapshot", "own.db", "--replay"); got.Kind != dataloss.AtMost || !got.Seen.None {
		t.Errorf("a replay up to the survivor's data loses %+v, %+v", got.Bounds, got.Seen)
	}
}
