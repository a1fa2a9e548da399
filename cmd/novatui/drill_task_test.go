package main

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drilltask"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/vaulttest"
)

// taskPlayer is a trainee at the terminal of a drill that has a task.
type taskPlayer struct {
	t     *testing.T
	store drill.Store
	task  drills.Task
	cmd   *exec.Cmd
	tty   *os.File
	lab   *lab.Lab
	shown strings.Builder
}

// startTaskDrill starts a drill with the programs of a directory, and opens its shell.
func startTaskDrill(t *testing.T, name string, task drills.Task, programs string) *taskPlayer {
	t.Helper()
	home := t.TempDir()
	p := &taskPlayer{t: t, store: drill.Store{Dir: session.StateDir(filepath.Join(home, "state/novatui"))}, task: task}
	p.cmd = command(t, home, "drill", name)
	p.cmd.Env = append(p.cmd.Env, "PATH="+programs+string(os.PathListSeparator)+os.Getenv("PATH"), "KUBECONFIG="+filepath.Join(home, "production"))
	var err error
	if p.tty, err = pty.StartWithSize(p.cmd, &pty.Winsize{Rows: 24, Cols: 200}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = p.tty.Close() })
	p.enter("", "Incident channel")
	state, _, err := p.store.Load()
	if err == nil {
		p.lab, err = lab.Open(state.Lab)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = drill.StopLab(t.Context(), p.lab) }) // A graded drill has stopped it already.
	p.enter("!", `drill\$ `)
	return p
}

// enter types keys, and returns the output up to a pattern. The program's own deadline ends the waiting.
func (p *taskPlayer) enter(keys, until string) string {
	p.t.Helper()
	from, pattern := p.shown.Len(), regexp.MustCompile(until)
	p.enterUntil(keys, func() bool { return pattern.MatchString(p.shown.String()[from:]) })
	return p.shown.String()[from:]
}

func (p *taskPlayer) enterUntil(keys string, done func() bool) {
	p.t.Helper()
	_, err := p.tty.WriteString(keys)
	for buf := make([]byte, 4096); !done(); {
		if err != nil {
			p.t.Fatalf("after %q: %v\n%s", keys, err, p.shown.String())
		}
		var n int
		n, err = p.tty.Read(buf)
		p.shown.Write(buf[:n])
	}
}

// runInShell fails the test unless the command succeeds.
func (p *taskPlayer) runInShell(line string) string {
	p.t.Helper()
	out := p.enter(line+"; echo status=$?\n", `status=\d+\s`)
	if !strings.Contains(out, "status=0") {
		p.t.Fatalf("the command failed:\n%s", out)
	}
	return out
}

// requireUnsolved checks the state that the drill would show.
func (p *taskPlayer) requireUnsolved(want string) {
	p.t.Helper()
	a, state, err := drilltask.Observe(p.t.Context(), p.lab, p.task, drills.Attempt{})
	if got := msg.New("en").S(state); err != nil || a.Proved || got != want {
		p.t.Fatalf("solved: %t, state %q, error %v; want %q", a.Proved, got, err, want)
	}
}

// finish leaves the shell, picks the numbered answers, asks for the result and quits.
func (p *taskPlayer) finish(cause, fix string) drills.Result {
	p.t.Helper()
	p.enter("exit\n", "Incident channel")
	var done []drills.Result
	p.enterUntil("\r"+cause+"\r"+fix+"\r\r", func() bool {
		done, _ = drills.History(p.store.HistoryFile())
		state, _, _ := p.store.Load()
		return len(done) > 0 && state.Graded
	})
	p.enter("q", "(?s)of 100 points.*Stopping the lab.*The drill has ended")
	if err := p.cmd.Wait(); err != nil {
		p.t.Error(err)
	}
	if _, err := os.Stat(p.lab.Dir()); !errors.Is(err, fs.ErrNotExist) {
		p.t.Errorf("the lab is still there: %v", err)
	}
	return done[0]
}

func TestNoLoginDrill(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	vault := vaulttest.Program(t)
	p := startTaskDrill(t, "no-login", drills.StarVaultSealed, filepath.Dir(vault))
	p.runInShell(`test -z "$KUBECONFIG" && test -n "$VAULT_ADDR"`)
	p.requireUnsolved("a test login fails on master-1, master-2, master-3")

	// One unsealed server of three has no quorum.
	p.runInShell(`for n in 1 2 3; do sed -n "${n}s/.*: //p" on-call-safe.txt | vault write sys/unseal key=- >/dev/null; done; vault status >/dev/null`)
	p.requireUnsolved("a test login fails on master-1, master-2, master-3")

	p.runInShell("novatui starvault unseal --shares-file on-call-safe.txt")
	safe, err := os.ReadFile(filepath.Join(p.lab.Dir(), ".lab/home/on-call-safe.txt"))
	if err != nil {
		t.Fatal(err)
	}
	if r := p.finish("5", "5"); r.Grade.Points != 100 || !r.Grade.Passed {
		t.Errorf("%+v", r)
	}
	stored, _ := os.ReadFile(p.store.HistoryFile())
	for line := range strings.Lines(string(safe)) {
		if _, share, _ := strings.Cut(strings.TrimSpace(line), ": "); strings.Contains(p.shown.String()+string(stored), share) {
			t.Error("a share was shown or stored")
		}
	}
}

func TestNoLoginDrillWithEtcdRestarted(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	p := startTaskDrill(t, "no-login", drills.StarVaultSealed, filepath.Dir(vaulttest.Program(t)))
	p.runInShell(filepath.Join(p.lab.Dir(), "master-2/usr/bin/systemctl") + " restart etcd")
	p.runInShell("novatui starvault unseal --shares-file on-call-safe.txt")
	if r := p.finish("2", "2"); r.Grade.Points != 30 || r.Grade.Passed || !r.Restarted || r.Lost != 0 {
		t.Errorf("%+v", r)
	}
}

// addKubernetesToPath returns the directory that it has added.
func addKubernetesToPath(t *testing.T) string {
	t.Helper()
	labtest.OnlyFull(t)
	server, err := exec.LookPath(filepath.Join(os.Getenv("NOVATUI_TEST_KUBERNETES"), "kube-apiserver"))
	if err != nil {
		t.Skipf("needs Kubernetes in NOVATUI_TEST_KUBERNETES or PATH: %v", err)
	}
	t.Setenv("PATH", filepath.Dir(server)+string(os.PathListSeparator)+os.Getenv("PATH"))
	return filepath.Dir(server)
}

// startNamespaceDrill changes PATH, because requireUnsolved runs kubectl.
func startNamespaceDrill(t *testing.T) *taskPlayer {
	t.Helper()
	return startTaskDrill(t, "namespace-gone", drills.NamespaceDeleted, addKubernetesToPath(t))
}

const findDrillBackup = `backup=master-1:$(echo "$(cd ../../master-1 && pwd)"/tmp/etcd_snapshot_*.db)`

func TestNamespaceDrill(t *testing.T) {
	p := startNamespaceDrill(t)
	out := p.runInShell("novatui who namespace shop")
	for _, want := range []string{"User system:serviceaccount:ci:cleanup deleted it", "refused (403)", "dry run"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	// A Secret of the same name is not the one that was deleted.
	p.runInShell("kubectl create namespace shop && kubectl -n shop create secret generic database --from-literal=password=guess")
	p.requireUnsolved("missing or different in namespace shop: configmap/prices, deployment/web, secret/database, service/web")

	p.runInShell(findDrillBackup + `; novatui snapshot get "$backup" namespace shop >shop.yaml && kubectl -n shop delete secret database && kubectl apply -f shop.yaml`)
	if r := p.finish("4", "5"); r.Grade.Points != 100 || !r.Grade.Passed {
		t.Errorf("%+v", r)
	}
}

func TestNamespaceDrillWithEtcdRestored(t *testing.T) {
	p := startNamespaceDrill(t)
	status, err := p.lab.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	overrides := strings.ReplaceAll(" --override 'restore-while-quorum=restore-while-quorum NAME' --override 'newer-data-exists=newer-data-exists NAME'", "NAME", status.Cluster)
	p.runInShell(findDrillBackup + `; novatui plan restore --snapshot "$backup" --out plan.json` + overrides)
	p.runInShell("novatui apply plan.json --confirm " + status.Cluster + overrides)
	// The right answers do not make up for the three objects written after the backup.
	if r := p.finish("4", "5"); r.Grade.Passed || !r.Proved || r.Lost != 3 {
		t.Errorf("%+v", r)
	}
}

func TestTaskDrillsRefuseAndChangeNothing(t *testing.T) {
	t.Parallel()
	home, temp := t.TempDir(), t.TempDir()
	runWithoutPrograms := func(args ...string) (string, string, int) {
		cmd := command(t, home, args...)
		var out, errs strings.Builder
		cmd.Env, cmd.Stdout, cmd.Stderr = append(cmd.Env, "PATH="+temp, "TMPDIR="+temp), &out, &errs
		return out2(t, cmd.Run(), &out, &errs)
	}
	for _, c := range []struct {
		args, want string
		status     int
	}{
		{"drill no-login", "conda-forge vault", 3},
		{"drill check namespace-gone", "kubernetes-server kubernetes-client", 3},
		{"drill namespace-gone --cluster " + filepath.Join(home, "staging.yaml"), "only in a lab", 2},
		{"drill host no-login", "cannot be hosted", 2},
		{"drill year-passed", "kubernetes-server kubernetes-client", 3},
		{"drill year-passed --cluster " + filepath.Join(home, "staging.yaml"), "only in a lab", 2},
		{"drill host year-passed", "cannot be hosted", 2},
	} {
		if _, errs, status := runWithoutPrograms(strings.Fields(c.args)...); status != c.status || !strings.Contains(errs, c.want) {
			t.Errorf("%s: exit status %d\n%s", c.args, status, errs)
		}
	}
	out, _, _ := runWithoutPrograms("drill", "list", "-o", "json")
	type entry struct {
		Name    string
		Missing []string
	}
	var list struct{ Drills []entry }
	if err := json.Unmarshal([]byte(out), &list); err != nil || !slices.ContainsFunc(list.Drills, func(e entry) bool { return e.Name == "namespace-gone" && len(e.Missing) == 3 }) {
		t.Errorf("%v\n%s", err, out)
	}
	for _, dir := range []string{home, temp} {
		if left, _ := os.ReadDir(dir); len(left) > 0 {
			t.Errorf("%s has %v", dir, left)
		}
	}
}

func TestYearPassedDrill(t *testing.T) {
	addKubernetesToPath(t)
	if out, errs, status := run(t, t.TempDir(), "drill", "check", "year-passed"); status != 0 || !strings.Contains(out, "renew") || !strings.Contains(out, "100 points") {
		t.Errorf("exit status %d\n%s%s", status, out, errs)
	}
}
