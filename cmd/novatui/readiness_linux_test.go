package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// rota is a lab whose cluster file lies where `status --all` finds it.
type rota struct{ *archiveLab }

func newRota(t testing.TB, nodes int) rota {
	r := rota{newArchiveLab(t, nodes)}
	r.addCluster("nova-lab", r.readClusterFile())
	return r
}

func (r rota) readClusterFile() string {
	content, err := os.ReadFile(r.ClusterFile())
	r.check(err)
	return string(content)
}

func (r rota) addCluster(name, content string) {
	dir := filepath.Join(r.home, "novatui/clusters")
	r.check(os.MkdirAll(dir, 0o700))
	r.check(os.WriteFile(filepath.Join(dir, name+".yaml"), []byte(strings.Replace(content, "nova-lab", name, 1)), 0o600))
}

// addSilentCluster adds one whose nodes accept a connection and never answer.
func (r rota) addSilentCluster(name string) {
	hole := remotetest.NewProxy(r.t, "127.0.0.1:1")
	hole.BlackHole(true)
	r.addCluster(name, regexp.MustCompile(`port: \d+`).ReplaceAllString(r.readClusterFile(), fmt.Sprint("port: ", hole.Port())))
}

// prepare returns a command that names no cluster unless args do.
func (r rota) prepare(args ...string) *exec.Cmd {
	cmd := r.buildCommand(args...)
	cmd.Args = cmd.Args[:len(cmd.Args)-2]
	return cmd
}

func (r rota) expect(status int, args ...string) string {
	r.t.Helper()
	cmd, errs := r.prepare(args...), &shared{}
	cmd.Stderr = errs
	out, err := cmd.Output()
	if r.t.Logf("%v\n%.2500s%.2500s", args, out, errs); cmd.ProcessState.ExitCode() != status {
		r.t.Fatalf("%v, want exit status %d", err, status)
	}
	return string(out)
}

// requireRisk requires a risk in the table, the metrics and the JSON, and returns it.
func (r rota) requireRisk(kind risk.Kind, label string) output.Risk {
	r.t.Helper()
	r.requireText(r.expect(exitNeedsAction, "status", "--all", "--check", "-o", "wide"), label)
	r.requireText(r.expect(0, "status", "--all", "-o", "prometheus"), `novatui_cluster_ready{etcd_cluster="nova-lab"} 0`,
		fmt.Sprintf(`novatui_cluster_risks{etcd_cluster="nova-lab",id=%q,`, kind))
	text, err := lookUp(r.expect(0, "status", "--all", "-o", "json"), "clusters.0.risks.id="+string(kind))
	r.check(err)
	var found output.Risk
	r.check(json.Unmarshal([]byte(text), &found))
	return found
}

// runFix runs the command that a risk names.
func (r rota) runFix(found output.Risk, flags ...string) {
	r.t.Helper()
	calls, err := listCalls(found.Fix)
	r.check(err)
	r.expect(0, append(calls[0], flags...)...)
}

func (r rota) requireReady() {
	r.t.Helper()
	metrics := r.expect(0, "status", "--all", "--check", "-o", "prometheus")
	if r.requireText(metrics, `novatui_cluster_ready{etcd_cluster="nova-lab"} 1`); strings.Contains(metrics, "novatui_cluster_risks") {
		r.t.Fatal("a cluster that needs nothing has a risk")
	}
}

// protect takes a new cluster to a green row by what its risks say.
func (r rota) protect() {
	r.t.Helper()
	r.requireRisk(risk.NoBackup, "no backup")
	r.requireText(r.expect(0, "status"), "novatui snapshot install-timer")
	r.expect(0, "backup", r.dir, "--cluster", "nova-lab")
	r.runFix(r.requireRisk(risk.PartialBackup, "backup not rehearsed (+1)"))
	r.runFix(r.requireRisk(risk.Unrehearsed, "backup not rehearsed"))
	r.requireReady()
}

func TestRisksOfBackupsEndWithTheirFixes(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	r := newRota(t, 1)
	r.protect()

	// The newest backup rots. What status says of the loss no longer rests on it.
	r.put("newer", "x")
	rotten := strings.TrimSpace(r.expect(0, "backup", r.dir))
	r.check(etcdnode.Scribble(rotten, 0, 8<<10))
	r.expect(1, "rehearse", r.dir)
	failed := r.requireRisk(risk.FailedRehearsal, "rehearsal failed")
	r.requireText(r.expect(0, "status"), "Loss if all disks fail: unknown")
	r.expect(0, "backup", r.dir)
	r.runFix(failed)
	r.requireReady()

	// The follower has been dead for an hour.
	r.follow("--interval", "1s")
	r.put("archived", "x")
	r.awaitCopy()
	r.requireText(r.expect(0, "rehearse", r.dir), "The WAL archive was replayed")
	r.check(r.follower.Process.Signal(syscall.SIGTERM))
	r.check(r.follower.Wait())
	states, _ := filepath.Glob(filepath.Join(r.dir, "wal_*/0*/history.json"))
	r.edit(states[0], `"copied_at": ?"[^"]*"`, fmt.Sprintf(`"copied_at": %q`, time.Now().Add(-time.Hour).Format(time.RFC3339)))
	r.requireRisk(risk.Archive, "WAL does not continue the backup")
	r.follow("--interval", "1s")
	r.awaitCopy()
	r.requireReady()

	// A scheduled backup fails once.
	job := []string{"backup", r.dir, "--every", "24h"}
	r.systemctl("master-1", "stop", "etcd")
	r.expect(1, job...)
	r.runFix(r.requireRisk(risk.Fault, "down"), "--confirm", "nova-lab")
	r.requireRisk(risk.BackupJob, "scheduled backup fails")
	r.expect(0, job...)
	r.requireReady()
}

// edit replaces what a regular expression matches in a file.
func (r rota) edit(path, pattern, replacement string) {
	r.t.Helper()
	content, err := os.ReadFile(path) //nolint:gosec // It is the lab's.
	r.check(err)
	edited := regexp.MustCompile(pattern).ReplaceAllLiteral(content, []byte(replacement))
	if slices.Equal(content, edited) {
		r.t.Fatalf("%s does not have %s", path, pattern)
	}
	r.check(os.WriteFile(path, edited, 0o600)) //nolint:gosec // likewise
}

func TestRisksOfNodesEndWithTheirFixes(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	r := newRota(t, 3)
	confirm := []string{"--confirm", "nova-lab"}
	r.protect()

	r.systemctl("master-2", "disable", "etcd")
	disabled := r.requireRisk(risk.DisabledUnit, "master-2: unit not enabled")
	r.systemctl("master-2", strings.Fields(regexp.MustCompile("systemctl (enable [^`]+)").FindStringSubmatch(disabled.Text)[1])...)
	r.requireReady()

	env := filepath.Join(r.NodeRoot("master-3"), "etc/etcd.env")
	r.edit(env, `(?m)^ETCD_NAME=`, "ETCD_MAX_WALS=7\nETCD_NAME=")
	r.requireRisk(risk.UnreadEdit, "master-3: edit awaits a restart")
	r.edit(env, "ETCD_MAX_WALS=7\n", "")
	r.requireReady()

	certs := func(node string) string { return filepath.Join(r.NodeRoot(node), "etc/ssl/etcd/ssl") }
	authority, err := etcdnode.LoadAuthority(filepath.Join(certs("master-1"), "ca.pem"), filepath.Join(certs("master-1"), "ca-key.pem"))
	r.check(err)
	r.check(authority.EndAt(certs("master-2"), time.Now().Add(5*24*time.Hour+time.Hour)))
	expiring := r.requireRisk(risk.Certificate, "certificate expires in 5d")
	if expiring.Due.IsZero() || !slices.Equal(expiring.Nodes, []string{"master-2"}) {
		t.Errorf("the risk lacks its date or its node: %+v", expiring)
	}
	r.runFix(expiring, confirm...)
	r.requireReady()

	r.check(r.Break(t.Context(), "corrupt-db", "master-2"))
	r.runFix(r.requireRisk(risk.Fault, "master-2: "), confirm...)
	r.requireReady()
}

func TestTableHasTheWorstClusterFirst(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	r := newRota(t, 1)
	r.addCluster("wrong", "nme: x\n")
	r.addCluster("gone", regexp.MustCompile(`port: \d+`).ReplaceAllString(r.readClusterFile(), fmt.Sprint("port: ", labtest.FreePorts(t, 1)[0])))
	table := r.expect(0, "status", "--all")
	if !regexp.MustCompile(`(?s)^CLUSTER .*\ngone +unknown .*no node responds\nwrong.yaml +unknown .*\nnova-lab +working .*no backup\n`).MatchString(table) {
		t.Error("want the clusters that are unknown above the one that works")
	}
	r.expect(exitNeedsAction, "status", "--check", "--cluster", "nova-lab")
	r.expect(exitUsage, "status", "--all", "--cluster", "nova-lab")
	r.expect(exitUsage, "status", "--cluster", "no-such-name")
}

// BenchmarkStatusAll checks many cluster files, which lead to three labs in turn. Each has one node, because the nodes'
// work is on this machine too.
func BenchmarkStatusAll(b *testing.B) {
	var labs []string
	r := rota{newArchiveLab(b, 1)}
	for _, l := range []*archiveLab{r.archiveLab, newArchiveLab(b, 1), newArchiveLab(b, 1)} {
		labs = append(labs, rota{l}.readClusterFile())
	}
	for _, size := range []struct{ working, silent int }{{1, 0}, {3, 0}, {30, 0}, {0, 1}, {3, 5}} {
		b.Run(fmt.Sprint(size.working, "-working-", size.silent, "-silent"), func(b *testing.B) {
			r.t, r.home = b, b.TempDir()
			for i := range size.working {
				r.addCluster(fmt.Sprint("working-", i), labs[i%len(labs)])
			}
			for i := range size.silent {
				r.addSilentCluster(fmt.Sprint("silent-", i))
			}
			for b.Loop() {
				cmd := r.prepare("status", "--all")
				if table, err := cmd.Output(); strings.Count(string(table), " working ") != size.working {
					b.Fatalf("%v\n%s", err, table)
				}
				usage, _ := cmd.ProcessState.SysUsage().(*syscall.Rusage)
				b.ReportMetric(float64(usage.Maxrss)/1024, "MiB")
				b.ReportMetric((cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), "CPU-s")
			}
		})
	}
}
