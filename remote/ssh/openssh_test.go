package ssh

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	xssh "golang.org/x/crypto/ssh"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// sshd is a real one on a port of its own, run by whoever runs the tests.
type sshd struct {
	t       testing.TB
	dir     string
	port    int
	process *os.Process
	host    xssh.PublicKey
}

// startOpenSSH starts sshd with lines added to its configuration. The test is
// skipped where there is no sshd.
func startOpenSSH(t testing.TB, lines ...string) *sshd {
	t.Helper()
	program := "/usr/sbin/sshd"
	if _, err := os.Stat(program); err != nil {
		t.Skip("no /usr/sbin/sshd on this machine: install openssh-server to run this test")
	}
	if os.Getuid() == 0 {
		// sshd's privilege separation insists on this folder when it runs as root.
		if err := os.MkdirAll("/run/sshd", 0o755); err != nil { //nolint:gosec // as Debian's unit makes it
			t.Skipf("sshd cannot run here: %v", err)
		}
	}
	s := &sshd{t: t, dir: t.TempDir()}
	user, host := s.key("id"), s.key("host")
	s.host = host
	if err := os.WriteFile(s.path("authorized_keys"), xssh.MarshalAuthorizedKey(user), 0o600); err != nil {
		t.Fatal(err)
	}
	s.port = labtest.FreePorts(t, 1)[0]
	conf := append([]string{
		"ListenAddress 127.0.0.1", "Port " + strconv.Itoa(s.port), "HostKey " + s.path("host"), "PidFile none",
		"AuthorizedKeysFile " + s.path("authorized_keys"), "StrictModes no", "PasswordAuthentication no",
		"KbdInteractiveAuthentication no", "PermitRootLogin yes", "UsePAM no",
		// A bash that seems to run in another one leaves out the user's .bashrc,
		// which may take seconds for every command.
		"SetEnv SHLVL=3",
	}, lines...)
	if err := os.WriteFile(s.path("config"), []byte(strings.Join(conf, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	log := &bytes.Buffer{}
	cmd := exec.Command(program, "-D", "-e", "-f", s.path("config"))
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Skipf("sshd does not start: %v", err)
	}
	s.process = cmd.Process
	t.Cleanup(func() {
		_ = s.process.Kill()
		_ = cmd.Wait() // killed
	})
	known := fmt.Sprintf("[127.0.0.1]:%d %s", s.port, xssh.MarshalAuthorizedKey(s.host))
	if err := os.WriteFile(s.path("known_hosts"), []byte(known), 0o600); err != nil {
		t.Fatal(err)
	}
	silent := testkit.Poll(20*time.Second, "sshd listens", func() error {
		c, err := net.Dial("tcp", s.addr())
		if err != nil {
			return err
		}
		return c.Close()
	})
	if silent != nil {
		t.Fatalf("%v\n%s", silent, log)
	}
	return s
}

func (s *sshd) path(name string) string { return filepath.Join(s.dir, name) }
func (s *sshd) addr() string            { return fmt.Sprintf("127.0.0.1:%d", s.port) }

func (s *sshd) key(name string) xssh.PublicKey {
	s.t.Helper()
	key, signer := remotetest.NewKey(s.t, "ed25519")
	remotetest.WriteKey(s.t, s.path(name), key, "")
	return signer.PublicKey()
}

func (s *sshd) node() remote.Node {
	return remote.Node{
		Name: "n1", Address: "127.0.0.1", Port: s.port, User: localUser(), Sudo: "never", Root: s.dir,
		IdentityFiles: []string{s.path("id")}, KnownHosts: []string{s.path("known_hosts")},
	}
}

// both runs a test over the program ssh, and over the client of this package.
func both(t *testing.T, test func(t *testing.T, o Options)) {
	t.Parallel()
	for name, o := range map[string]Options{"ssh": overSSH(), "without": patient()} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, o)
		})
	}
}

// TestThisMachine: a node that is the machine itself answers as one behind sshd does.
func TestThisMachine(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	dir := t.TempDir()
	c := connect(t, Options{}, remote.Node{Name: "n1", Address: "n1", Local: true, Sudo: "never"})
	answersLikeANode(t, c, func(name string) string { return filepath.Join(dir, name) })
}

func TestOpenSSH(t *testing.T) { both(t, testOpenSSH) }

func testOpenSSH(t *testing.T, o Options) {
	s := startOpenSSH(t)
	answersLikeANode(t, connect(t, o, s.node()), s.path)
}

// answersLikeANode runs everything that a connection must be able to do.
func answersLikeANode(t *testing.T, c *Conn, path func(name string) string) {
	t.Run("results", func(t *testing.T) {
		r := run(t, c, "echo out; echo err >&2; exit 3")
		if r.Exit != 3 || string(r.Stdout) != "out\n" || string(r.Stderr) != "err\n" {
			t.Errorf("got %+v", r)
		}
		if r := run(t, c, "kill -KILL $$"); r.Exit != 137 || r.Signal != "KILL" {
			t.Errorf("got %+v", r)
		}
	})
	t.Run("arguments", func(t *testing.T) {
		cmd := sh(`printf '%s\0' "$LC_ALL" "$@"; cat`)
		cmd.Argv, cmd.Stdin = append(append(cmd.Argv, "sh"), hard...), "input"
		r, err := c.Run(within(t), cmd, remote.Streams{})
		if want := strings.Join(append([]string{"C"}, hard...), "\x00") + "\x00input"; err != nil || string(r.Stdout) != want {
			t.Errorf("got %q, %v", r.Stdout, err)
		}
	})
	t.Run("deadline ends the command", func(t *testing.T) {
		told, ready := path("told"), path("ready")
		overrun(t, c, tells(told, ready), ready, remote.Streams{})
		eventually(t, "the command is told to end", func() bool { return exists(told) })
	})
	t.Run("stdin that nobody reads", func(t *testing.T) {
		r, err := c.Run(within(t), sh("exit 4"), remote.Streams{Stdin: zeros{}})
		if err != nil || r.Exit != 4 {
			t.Errorf("got %+v, %v", r, err)
		}
	})
	t.Run("background process", func(t *testing.T) {
		faster(t, 20*time.Second, func() {
			r := run(t, c, "sleep 60 & echo $! >"+path("pid")+"; echo done; exit 7")
			if r.Exit != 7 || string(r.Stdout) != "done\n" {
				t.Errorf("got %+v", r)
			}
		})
		run(t, c, "kill $(cat "+path("pid")+")")
	})
	t.Run("output that comes late", func(t *testing.T) {
		// As on a slow link: it takes longer than drainTime, but never pauses that long.
		r := run(t, c, "(for i in 1 2 3 4 5; do sleep 0.8; echo $i; done) & exit 7")
		if r.Exit != 7 || string(r.Stdout) != "1\n2\n3\n4\n5\n" || r.Truncated {
			t.Errorf("got %+v", r)
		}
	})
	t.Run("much data", func(t *testing.T) {
		const size = 8 << 20
		var got bytes.Buffer
		r, err := c.Run(within(t), sh("cat; exit 5"), remote.Streams{Stdin: io.LimitReader(zeros{}, size), Stdout: &got, Bulk: true})
		if err != nil || r.Exit != 5 || got.Len() != size {
			t.Errorf("%d bytes, %+v, %v", got.Len(), r, err)
		}
		told, ready := path("told-bulk"), path("ready-bulk")
		overrun(t, c, tells(told, ready), ready, remote.Streams{Bulk: true})
		eventually(t, "the command is told to end", func() bool { return exists(told) })
	})
	t.Run("many at once", func(t *testing.T) {
		errs := remote.Each(make([]int, 30), func(i int, _ int) error {
			_, err := c.Run(within(t), sh("sleep 0.05"), remote.Streams{})
			return err
		})
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	})
	t.Run("tunnel", func(t *testing.T) {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("hello")) }))
		defer web.Close()
		tr := &http.Transport{DialContext: c.Dial}
		defer tr.CloseIdleConnections()
		resp, err := (&http.Client{Transport: tr, Timeout: 20 * time.Second}).Get(web.URL)
		if err != nil {
			t.Fatal(err)
		}
		_ = resp.Body.Close()
	})
}

func TestOpenSSHHostKeysAndLogin(t *testing.T) {
	t.Parallel()
	s := startOpenSSH(t)
	n := s.node()
	n.KnownHosts = []string{s.path("none")}
	fails(t, transport(t, patient()), n, remote.ErrHostKeyUnknown, xssh.FingerprintSHA256(s.host))
	opts := patient()
	opts.Asker = answers(t, "host-key", xssh.FingerprintSHA256(s.host))
	run(t, connect(t, opts, n), "true")

	_, other := remotetest.NewKey(t, "ed25519")
	line := fmt.Sprintf("[127.0.0.1]:%d %s", s.port, xssh.MarshalAuthorizedKey(other.PublicKey()))
	if err := os.WriteFile(s.path("none"), []byte(line), 0o600); err != nil {
		t.Fatal(err)
	}
	fails(t, transport(t, patient()), n, remote.ErrHostKeyChanged, s.path("none")+":1", xssh.FingerprintSHA256(s.host), xssh.FingerprintSHA256(other.PublicKey()))

	n = s.node()
	s.key("wrong")
	n.IdentityFiles = []string{s.path("wrong")}
	fails(t, transport(t, patient()), n, remote.ErrAuth, s.path("wrong"), "The server accepts: publickey")
}

func TestOpenSSHMaxSessions(t *testing.T) { both(t, testOpenSSHMaxSessions) }

func testOpenSSHMaxSessions(t *testing.T, o Options) {
	c := connect(t, o, startOpenSSH(t, "MaxSessions 2").node())
	errs := remote.Each(make([]int, 10), func(i, _ int) error {
		_, err := c.Run(within(t), sh("sleep 0.1"), remote.Streams{Bulk: i%2 == 0})
		return err
	})
	if err := errors.Join(errs...); err != nil {
		t.Error(err)
	}
}

func TestOpenSSHForbidsTunnels(t *testing.T) { both(t, testOpenSSHForbidsTunnels) }

func testOpenSSHForbidsTunnels(t *testing.T, o Options) {
	c := connect(t, o, startOpenSSH(t, "AllowTcpForwarding no").node())
	_, err := c.Dial(within(t), "tcp", "127.0.0.1:1")
	wantKind(t, err, remote.ErrUnreachable)
	if !strings.Contains(err.Error(), "AllowTcpForwarding") {
		t.Errorf("got %v", err)
	}
}

func TestOpenSSHForceCommand(t *testing.T) { both(t, testOpenSSHForceCommand) }

func testOpenSSHForceCommand(t *testing.T, o Options) {
	s := startOpenSSH(t, "ForceCommand echo 'only backups here'")
	fails(t, transport(t, o), s.node(), remote.ErrPrivilege, "only backups here")
}

func TestOpenSSHConnectionDies(t *testing.T) { both(t, testOpenSSHConnectionDies) }

func testOpenSSHConnectionDies(t *testing.T, o Options) {
	c := connect(t, o, startOpenSSH(t).node())
	// The parent of the login shell is the sshd of this connection.
	_, err := c.Run(within(t), sh("kill -KILL $PPID; sleep 30"), remote.Streams{})
	wantKind(t, err, remote.ErrOutcomeUnknown)
	eventually(t, "the loss is seen", func() bool { return c.Err() != nil })
}

// TestKilledSSH: a command whose local ssh is killed may well go on, so nothing is claimed.
func TestKilledSSH(t *testing.T) {
	t.Parallel()
	s := startOpenSSH(t)
	c := connect(t, overSSH(), s.node())
	ready := s.path("ready")
	killed := make(chan error, 1)
	go func() {
		for !exists(ready) {
			time.Sleep(10 * time.Millisecond)
		}
		killed <- exec.Command("pkill", "-KILL", "-P", strconv.Itoa(os.Getpid()), "-f", ready).Run()
	}()
	_, err := c.Run(within(t), sh("touch "+ready+"; sleep 3"), remote.Streams{Bulk: true})
	if err := <-killed; err != nil {
		t.Fatalf("killing ssh: %v", err)
	}
	wantKind(t, err, remote.ErrOutcomeUnknown)
}

// TestGivenUpBeforeItBegins: a command that was given up before a slow login let it begin never
// does, and so takes no input that did not come for an empty one.
func TestGivenUpBeforeItBegins(t *testing.T) {
	t.Parallel()
	for name, bulk := range map[string]bool{"bulk": true, "not": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			slow, shell := filepath.Join(dir, "slow"), filepath.Join(dir, "shell")
			s := startOpenSSH(t, "ForceCommand [ ! -e "+slow+" ] || { echo $$ >"+shell+"; sleep 3; }; eval \"$SSH_ORIGINAL_COMMAND\"")
			c := connect(t, overSSH(), s.node())
			write := func(path, text string) {
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write(slow, "")
			write(s.path("file"), "what was there")
			cmd := sh("cd " + s.dir + "; cat >new && mv new file")
			cmd.Timeout = time.Second
			_, err := c.Run(within(t), cmd, remote.Streams{Stdin: strings.NewReader("input"), Bulk: bulk})
			wantKind(t, err, remote.ErrOutcomeUnknown)
			if err := os.Remove(slow); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the login has ended", func() bool {
				pid, err := os.ReadFile(shell)
				return err == nil && len(pid) > 0 && !exists("/proc/"+strings.TrimSpace(string(pid)))
			})
			if got, err := os.ReadFile(s.path("file")); err != nil || string(got) != "what was there" || exists(s.path("new")) {
				t.Errorf("it has begun, and the file is %q, %v", got, err)
			}
		})
	}
}

// TestPercentInControlPath: a percent sign in the operator's ControlPath is one also where
// ssh is given the path once more.
func TestPercentInControlPath(t *testing.T) {
	t.Parallel()
	s := startOpenSSH(t)
	dir, err := os.MkdirTemp("/tmp", "cp-") // short enough for a socket
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	if err := os.WriteFile(s.path("ssh_config"), []byte("Host *\n  ControlPath "+dir+"/100%%-%p\n  ControlPersist 20\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	o, n := overSSH(), s.node()
	o.ConfigFile, n.Root = s.path("ssh_config"), ""
	r, err := connect(t, o, n).Run(within(t), sh("echo in"), remote.Streams{Bulk: true})
	if err != nil || string(r.Stdout) != "in\n" {
		t.Errorf("got %q, %v", r.Stdout, err)
	}
}
