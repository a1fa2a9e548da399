//go:build e2e && linux

package e2e_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestBehindABastion: the nodes are behind a bastion that takes a one-time code, and who
// logs in to them becomes root by his password. Each command asks for one code and one
// password, however long the repair goes on and however often it connects. Only in the
// full tier.
func TestBehindABastion(t *testing.T) {
	besideOthers(t)
	for _, fault := range []string{"lose-all", "wipe-data"} {
		t.Run(fault, func(t *testing.T) {
			labtest.OnlyFull(t) // test/login asks for codes and passwords each time
			w := &guarded{Hosts: start(t, hosts.Options{Sudo: true}), t: t, dir: t.TempDir()}
			w.guard()
			suite.Run(t, w, named(t, fault))
			if w.codes == 0 || w.bastionLogins() != w.codes {
				t.Errorf("%d codes were asked for, and the bastion saw %d logins", w.codes, w.bastionLogins())
			}
		})
	}
}

// guarded are hosts behind a bastion, with an operator at the keyboard.
type guarded struct {
	*hosts.Hosts
	t     *testing.T
	dir   string
	left  []string // one-time codes that nobody has used
	codes int      // that were asked for
	log   lockedBuffer
}

const (
	bastionAddress = "10.77.0.1"
	bastionPort    = "2222"
	opsPassword    = `it's "ops"`
)

// guard gives the user a password, which sudo wants, and starts the bastion.
func (w *guarded) guard() {
	w.t.Helper()
	for _, node := range w.Nodes() {
		script := `printf '%s\n' "ops:$1" | chpasswd && printf 'ops ALL=(ALL) ALL\n' >/etc/sudoers.d/ops`
		if out, err := w.Exec(w.t.Context(), node, "/bin/sh", "-c", script, "sh", opsPassword); err != nil {
			w.t.Fatalf("%s: %s: %v", node, out, err)
		}
	}
	for range 10 {
		w.left = append(w.left, fmt.Sprint(10000000+rand.IntN(90000000)))
	}
	operator := w.Workstation.Operate(w.t.Context()).Dir
	w.write("secret", "JBSWY3DPEHPK3PXPJBSWY3DPEH\n\" TOTP_AUTH\n"+strings.Join(w.left, "\n")+"\n", 0o400)
	w.run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", w.path("host"))
	w.write("authorized_keys", w.run("ssh-keygen", "-y", "-f", filepath.Join(operator, "id_ed25519")), 0o600)
	// The service has the name of the program, and its file lies over the machine's own for
	// this one process alone.
	w.write("pam.d/novatui-bastion", fmt.Sprintf("auth required pam_google_authenticator.so secret=%s user=root\n"+
		"account required pam_permit.so\nsession required pam_permit.so\n", w.path("secret")), 0o644)
	if err := os.Symlink("/usr/sbin/sshd", w.path("novatui-bastion")); err != nil {
		w.t.Fatal(err)
	}
	w.write("sshd_config", strings.Join([]string{
		"ListenAddress " + bastionAddress, "Port " + bastionPort, "HostKey " + w.path("host"), "PidFile none", "UsePAM yes",
		"AuthorizedKeysFile " + w.path("authorized_keys"), "StrictModes no", "PermitRootLogin yes",
		"AuthenticationMethods publickey,keyboard-interactive", "KbdInteractiveAuthentication yes", "",
	}, "\n"), 0o600)
	w.write("known_hosts", w.read(filepath.Join(operator, "known_hosts"))+
		fmt.Sprintf("[%s]:%s %s", bastionAddress, bastionPort, w.read(w.path("host.pub"))), 0o600)
	file := strings.ReplaceAll(w.read(filepath.Join(operator, "novatui.yaml")), filepath.Join(operator, "known_hosts"), w.path("known_hosts"))
	w.write("novatui.yaml", strings.Replace(file, "ssh:\n", fmt.Sprintf("ssh:\n  jump: root@%s:%s\n", bastionAddress, bastionPort), 1), 0o600)
	w.startBastion()
}

func (w *guarded) startBastion() {
	w.t.Helper()
	if err := os.MkdirAll("/run/sshd", 0o755); err != nil {
		w.t.Fatal(err)
	}
	c := w.Workstation.Operate(context.Background(), "unshare", "--mount", "/bin/sh", "-c", `mount --bind "$1/pam.d" /etc/pam.d && exec "$1/novatui-bastion" -D -e -f "$1/sshd_config"`, "sh", w.dir)
	c.Stderr = &w.log
	if err := c.Start(); err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() {
		_ = c.Process.Kill()
		_ = c.Wait() // killed
	})
	testkit.WaitFor(w.t, 20*time.Second, "the bastion listens", func() error {
		return testkit.Expect(strings.Contains(w.log.String(), "Server listening"), "its log is: %s", w.log.String())
	})
}

// Novatui implements suite.World: the operator answers on a terminal, while the program's
// output goes elsewhere.
func (w *guarded) Novatui(ctx context.Context, env []string, args ...string) suite.Answer {
	master, slave, err := pty.Open()
	if err != nil {
		w.t.Fatal(err)
	}
	c := w.Command(ctx, env, append([]string{"--cluster", w.path("novatui.yaml")}, args...)...)
	var stdout, stderr bytes.Buffer
	c.Stdin, c.Stdout, c.Stderr = slave, &stdout, &stderr
	c.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	if err := c.Start(); err != nil {
		w.t.Fatal(err)
	}
	_ = slave.Close()
	asked := make(chan [2]int)
	go func() { asked <- w.answer(master) }()
	err = c.Wait()
	_ = master.Close()
	if n := <-asked; n[0] > 1 || n[1] > 1 {
		w.t.Errorf("novatui %s asked for %d codes and %d passwords", strings.Join(args, " "), n[0], n[1])
	}
	a := suite.Answer{Stdout: stdout.Bytes(), Stderr: stderr.Bytes(), Exit: c.ProcessState.ExitCode()}
	if err != nil && a.Exit == 0 {
		a.Exit = -1
	}
	return a
}

// answer types what the terminal asks for, and counts codes and passwords.
func (w *guarded) answer(terminal io.ReadWriter) (asked [2]int) {
	var shown []byte
	buf := make([]byte, 4096)
	for {
		n, err := terminal.Read(buf)
		if err != nil {
			return asked // the program has ended
		}
		shown = append(shown, buf[:n]...)
		for i, question := range []string{"Verification code: ", "(reused on the other nodes): "} {
			if !bytes.Contains(shown, []byte(question)) {
				continue
			}
			shown = nil
			asked[i]++
			text := opsPassword
			if i == 0 {
				text, w.left = w.left[0], w.left[1:]
				w.codes++
			}
			_, _ = io.WriteString(terminal, text+"\n") // a program that has ended needs no answer
		}
	}
}

func (w *guarded) bastionLogins() int {
	return strings.Count(w.log.String(), "Accepted keyboard-interactive")
}

func (w *guarded) path(name string) string { return filepath.Join(w.dir, name) }

func (w *guarded) write(name, text string, mode os.FileMode) {
	w.t.Helper()
	if err := os.MkdirAll(filepath.Dir(w.path(name)), 0o755); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(w.path(name), []byte(text), mode); err != nil {
		w.t.Fatal(err)
	}
}

func (w *guarded) read(path string) string {
	w.t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		w.t.Fatal(err)
	}
	return string(b)
}

func (w *guarded) run(program string, args ...string) string {
	w.t.Helper()
	out, err := exec.Command(program, args...).Output()
	if err != nil {
		w.t.Fatalf("%s: %v", program, err)
	}
	return string(out)
}

// lockedBuffer is read while somebody writes.
type lockedBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.Write(p)
}
func (b *lockedBuffer) String() string { b.mu.Lock(); defer b.mu.Unlock(); return b.buf.String() }
