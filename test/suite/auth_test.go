package suite_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/creack/pty"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/metadata"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// passwordCore is the part of the password that no quoting changes.
const (
	passwordCore = "Zq7xW2vKp9"
	rootPassword = `a:b '` + passwordCore + `" $x\`
)

// authWorld is a lab with etcd's authentication, whose operator has the password in etcdctl's variables. It fails the
// test if the password shows in an output, on a command line or in a file.
type authWorld struct {
	*labWorld
	t *testing.T
}

func withAuth(t *testing.T, w *labWorld) authWorld {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	var watching sync.WaitGroup
	watching.Go(func() { watchCommandLines(ctx, t) })
	t.Cleanup(func() {
		stop()
		watching.Wait()
		findPasswordInFiles(t, w.dir, w.state)
	})
	return authWorld{w, t}
}

func watchCommandLines(ctx context.Context, t *testing.T) {
	for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
		files, _ := filepath.Glob("/proc/[0-9]*/cmdline")
		for _, file := range files {
			if line, _ := os.ReadFile(file); bytes.Contains(line, []byte(passwordCore)) {
				t.Errorf("the password is on a command line: %q", line)
				return
			}
		}
	}
}

func findPasswordInFiles(t *testing.T, dirs ...string) {
	for _, dir := range dirs {
		filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() {
				return nil
			}
			// Larger ones are programs and preallocated WAL segments.
			if info, err := d.Info(); err != nil || info.Size() > 20<<20 {
				return nil
			}
			if content, _ := os.ReadFile(path); bytes.Contains(content, []byte(passwordCore)) {
				t.Errorf("the password is in %s", path)
			}
			return nil
		})
	}
}

func (w authWorld) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	a := w.labWorld.Novatui(ctx, append([]string{"ETCDCTL_USER=root:" + rootPassword}, env...), args...)
	if bytes.Contains(slices.Concat(a.Stdout, a.Stderr), []byte(passwordCore)) {
		w.t.Errorf("novatui %s shows the password", strings.Join(args, " "))
	}
	return a
}

func (w authWorld) succeeds(args ...string) suite.Answer {
	w.t.Helper()
	a := w.Novatui(w.t.Context(), nil, args...)
	if a.Exit != 0 {
		w.t.Fatalf("%s: exit %d\n%s\n%s", strings.Join(args, " "), a.Exit, a.Stdout, a.Stderr)
	}
	return a
}

// Keys reads as root.
func (w authWorld) Keys(ctx context.Context, node string) (map[string]string, error) {
	c, err := w.client(node)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	if login, err := c.Authenticate(ctx, "root", rootPassword); err == nil {
		ctx = metadata.AppendToOutgoingContext(ctx, "token", login.Token)
	}
	return suite.ReadKeys(ctx, c)
}

// enable switches authentication on through a node. The users that are named get the root role.
func (w authWorld) enable(node string, roots ...string) {
	w.t.Helper()
	c, err := w.client(node)
	testkit.Must(w.t, err)
	defer c.Close()
	ctx := w.t.Context()
	_, err = c.UserAdd(ctx, "root", rootPassword)
	testkit.Must(w.t, err)
	for _, name := range roots {
		_, err = c.UserAddWithOptions(ctx, name, "", &clientv3.UserAddOptions{NoPassword: true})
		testkit.Must(w.t, err)
	}
	for _, name := range append(roots, "root") {
		_, err = c.UserGrantRole(ctx, name, "root")
		testkit.Must(w.t, err)
	}
	_, err = c.AuthEnable(ctx)
	testkit.Must(w.t, err)
}

// repair follows the recommendation, which must be the procedure.
func (w authWorld) repair(procedure string) {
	w.t.Helper()
	d := suite.Diagnose(w.t, w)
	if d.Recommended.Procedure != procedure {
		w.t.Fatalf("recommended %+v, want %s\n%s", d.Recommended, procedure, w.succeeds("diagnose").Stdout)
	}
	file := suite.Plan(w.t, w, d)
	suite.Apply(w.t, w, nil, file)
	findPasswordInFiles(w.t, file)
}

// wantRefusal runs novatui without the right password.
func (w authWorld) wantRefusal(env []string, reason string, args ...string) {
	w.t.Helper()
	a := w.labWorld.Novatui(w.t.Context(), env, append([]string{"--batch"}, args...)...)
	said := strings.Join(strings.Fields(string(a.Stdout)+string(a.Stderr)), " ")
	if a.Exit != 3 || !strings.Contains(said, reason) || !strings.Contains(said, "ETCDCTL_USER") {
		w.t.Fatalf("%s: exit %d, want a refusal with %q:\n%s", strings.Join(args, " "), a.Exit, reason, said)
	}
}

type causeWithCommands struct {
	ID       string
	Why      string
	Commands []etcdops.FixCommand
}

type fullDiagnosis struct {
	Impact      string
	Causes      []causeWithCommands
	Recommended struct{ Procedure string }
	Kubernetes  struct{ Writes string }
	Usage       etcdops.UsageFacts
}

func (w *labWorld) diagnoseFully(t *testing.T) (d fullDiagnosis) {
	t.Helper()
	testkit.Must(t, json.Unmarshal(w.does(t, 0, "diagnose", "--batch", "-o", "json").Stdout, &d))
	return d
}

func TestAuthenticationDeniesTheAPIServer(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := withAuth(t, quickOf(t, "kubeadm", "--nodes", "1"))
	w.enable(w.nodes[0])
	d := w.diagnoseFully(t)
	if len(d.Causes) != 1 || d.Causes[0].ID != "auth-denied" || !strings.Contains(d.Causes[0].Why, "no user "+w.nodes[0]) {
		t.Fatalf("causes: %+v", d.Causes)
	}
	if d.Kubernetes.Writes != "failing" || strings.Contains(d.Impact, "can write") || d.Recommended.Procedure != "fix-cause" {
		t.Errorf("writes are denied, and it says %+v", d)
	}
	for _, c := range d.Causes[0].Commands {
		typePassword(t, exec.Command("sh", "-c", c.Line), "Password:", rootPassword)
	}
	if d := w.diagnoseFully(t); len(d.Causes) != 0 {
		t.Errorf("after the commands: %+v", d.Causes)
	}
}

// typePassword runs a command on a terminal and answers each of its prompts. The command must succeed.
func typePassword(t *testing.T, c *exec.Cmd, prompt string, answers ...string) (screen string) {
	t.Helper()
	terminal, err := pty.Start(c)
	testkit.Must(t, err)
	defer terminal.Close()
	limit := time.AfterFunc(suite.Limit, func() { c.Process.Kill() })
	defer limit.Stop()
	for typed, chunk := 0, make([]byte, 4096); ; {
		n, err := terminal.Read(chunk)
		if screen += string(chunk[:n]); err != nil {
			break
		}
		if typed < len(answers) && strings.Count(screen, prompt) > typed {
			io.WriteString(terminal, answers[typed]+"\n")
			typed++
		}
	}
	if err := c.Wait(); err != nil {
		t.Fatalf("%s: %v\n%s", c, err, screen)
	}
	return screen
}

func TestAuthenticationRejoinAndResume(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := withAuth(t, quick(t))
	broken := suite.Case{Fault: "corrupt-db", Nodes: []int{1}}
	before := broken.Break(t, w)
	w.enable(w.nodes[0])
	rejoin := []string{"plan", "rejoin", "--node", w.nodes[1]}
	w.wantRefusal(nil, "etcd has no user", rejoin...)
	w.wantRefusal([]string{"ETCDCTL_USER=root", "ETCDCTL_PASSWORD=mistyped"}, "rejected the name or the password", rejoin...)

	file := suite.Plan(t, w, suite.Diagnose(t, w))
	points := suite.Boundaries(t, file)
	added := points[slices.IndexFunc(points, func(p string) bool { return strings.Contains(p, "add/") })]
	if a := w.Novatui(t.Context(), []string{"NOVATUI_KILL_AT=" + added}, "apply", file, "--confirm", w.Cluster()); !a.WasKilled() {
		t.Fatalf("not killed at %s", added)
	}
	w.wantRefusal(nil, "etcd has no user", "resume")
	w.succeeds("resume")
	broken.Proved(t, w, before)
	findPasswordInFiles(t, file)

	// The other two ways to give the password: a file from Windows, and a prompt with a second try.
	passwordFile := filepath.Join(t.TempDir(), "password")
	testkit.Must(t, os.WriteFile(passwordFile, []byte("\ufeff"+rootPassword+"\r\n"), 0o600))
	w.does(t, 0, "snapshot", "save", t.TempDir(), "--etcd-password-file", passwordFile)
	save := exec.Command(w.operator, "--cluster", filepath.Join(w.dir, "novatui.yaml"), "--lang=en", "snapshot", "save", t.TempDir())
	save.Env = append(os.Environ(), "XDG_STATE_HOME="+w.state, "XDG_CONFIG_HOME="+w.state, "SSH_AUTH_SOCK=")
	if screen := typePassword(t, save, "password of the etcd user root", "mistyped", rootPassword); strings.Contains(screen, passwordCore) {
		t.Errorf("the prompt echoes the password:\n%s", screen)
	}
	if a := w.labWorld.Novatui(t.Context(), nil, "--batch", "snapshot", "save", t.TempDir()); a.Exit == 0 || !bytes.Contains(a.Stderr, []byte("ETCDCTL_USER")) {
		t.Errorf("snapshot save without a password: exit %d\n%s", a.Exit, a.Stderr)
	}
}

// A follower forwards a promote without the client's certificate, so the leader would refuse it.
func TestAuthenticationByCertificatePromotesOnTheLeader(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := withAuth(t, quick(t))
	var users []string
	for _, node := range w.nodes {
		settings, err := suite.Settings(w.settings(node))
		testkit.Must(t, err)
		paths := etcdconf.EnvFacts{Values: settings}.ClientCert()
		pair, err := tls.LoadX509KeyPair(paths.Cert, paths.Key)
		testkit.Must(t, err)
		users = append(users, pair.Leaf.Subject.CommonName)
	}
	w.enable(w.nodes[0], users...)
	suite.Run(t, w.labWorld, suite.Case{Fault: "corrupt-db", Nodes: []int{1}, Procedure: "rejoin", On: []int{1}})
}

// Without quorum nobody can log in, so the survivor gives no snapshot.
func TestAuthenticationSalvageAndRollback(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := withAuth(t, quick(t))
	w.enable(w.nodes[0])
	lost := suite.Case{Fault: "lose-quorum"}
	before := lost.Break(t, w)
	w.wantRefusal(nil, "authentication is enabled", "plan", "salvage")
	w.repair("salvage")
	lost.Proved(t, w, before)
	w.succeeds(append([]string{"rollback", w.last(t, "salvage").ID, "--confirm", w.Cluster()},
		"--override", "rollback-writes=rollback-writes nova-lab", "--override", "rollback-serving=rollback-serving nova-lab")...)
}

func TestAuthenticationInEveryOtherProcedure(t *testing.T) {
	labtest.OnlyFull(t)
	for _, c := range []suite.Case{
		{Fault: "stop", Nodes: []int{1}, Procedure: "restart"},
		{Fault: "stop", Nodes: []int{0, 2}, Procedure: "restart"},
		{Fault: "cert-expired", Nodes: []int{0, 1, 2}, Procedure: "renew"},
		{Fault: "nospace", Procedure: "defrag"},
		suite.NewMachine, suite.NewAddress,
	} {
		t.Run(fmt.Sprintf("%s of %d", c.Procedure, len(c.Nodes)), func(t *testing.T) {
			t.Parallel()
			w := withAuth(t, quick(t))
			keepsQuorum := len(c.Nodes) < 2 // the lab's own faults cannot log in
			if !keepsQuorum {
				w.enable(w.nodes[0])
			}
			before := c.Break(t, w)
			if keepsQuorum {
				w.enable(w.nodes[0])
			}
			w.repair(c.Procedure)
			c.Proved(t, w, before)
		})
	}
	t.Run("remove", func(t *testing.T) {
		t.Parallel()
		w := withAuth(t, quick(t))
		dead, file := w.nodes[2:], filepath.Join(t.TempDir(), "plan.json")
		w.dies(t, dead...)
		w.enable(w.nodes[0])
		w.succeeds(append([]string{"plan", "remove", "--node", dead[0], "--out", file}, sayGone(dead)...)...)
		w.succeeds(append([]string{"apply", file, "--confirm", w.Cluster()}, sayGone(dead)...)...)
	})
	t.Run("restore", func(t *testing.T) {
		t.Parallel()
		w := withAuth(t, quick(t))
		w.enable(w.nodes[0])
		snapshot, file := filepath.Join(w.dir, w.nodes[0], "tmp", "with-users.db"), filepath.Join(t.TempDir(), "plan.json")
		w.succeeds("snapshot", "save", snapshot)
		lost := suite.Case{Fault: "lose-all"}
		before := lost.Break(t, w)
		restore := []string{"plan", "restore", "--snapshot", w.nodes[0] + ":" + snapshot, "--out", file}
		w.wantRefusal(nil, "only these users have the root role: root", restore...)
		w.succeeds(restore...)
		// A lost password does not keep the cluster down.
		w.does(t, 0, "apply", file, "--batch", "--confirm", w.Cluster(), "--override", "etcd-auth=etcd-auth "+w.Cluster())
		lost.Proved(t, w, before)
	})
}
