package login

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// server is a real sshd on port 22 of an address of its own.
type server struct {
	t testing.TB
	// name is what the operator calls it. It has a number, because tests run side by side
	// and share his ssh_config.
	name string
	addr string
	dir  string
	conf []string // what else his ssh_config says of it
}

var count atomic.Int32

// unique makes a name that no other test has.
func unique(name string) string { return fmt.Sprintf("%s-%d", name, count.Add(1)) }

// serve starts an sshd. The lines are those of sshd_config and come before the defaults,
// which are Debian's. Lines that begin with auth are the way of logging in by PAM, in
// a service that this server alone has. The operator knows its host key.
func serve(t testing.TB, name string, lines ...string) *server {
	t.Helper()
	n := count.Add(1)
	s := &server{t: t, name: fmt.Sprintf("%s-%d", name, n), addr: fmt.Sprintf("127.1.%d.%d", n/200, n%200+1)}
	s.dir = filepath.Join(worldDir, "sshd", s.name)
	var sshd, pam []string
	for _, line := range lines {
		if strings.HasPrefix(line, "auth ") {
			pam = append(pam, line)
		} else {
			sshd = append(sshd, line)
		}
	}
	has := func(word string) bool {
		for _, line := range sshd {
			if strings.HasPrefix(line, word+" ") {
				return true
			}
		}
		return false
	}
	// Of these sshd takes all that are written, not the first.
	if !has("HostKey") {
		sshd = append(sshd, "HostKey "+makeKey(t, filepath.Join(s.dir, "host"), "ed25519", ""))
	}
	if !has("ListenAddress") {
		sshd = append(sshd, "ListenAddress "+s.addr+":22")
	}
	program := "/usr/sbin/sshd"
	if len(pam) > 0 {
		program = s.pamService(pam)
		sshd = append(sshd, "KbdInteractiveAuthentication yes")
		if _, err := os.Stat("/usr/lib/openssh/sshd-session"); err == nil {
			// From OpenSSH 9.8 on the program's name no longer chooses the service.
			sshd = append(sshd, "PAMServiceName "+filepath.Base(program))
		}
	}
	sshd = append(sshd, "UsePAM yes", "KbdInteractiveAuthentication no", "X11Forwarding yes", "PrintMotd no",
		"AcceptEnv LANG LC_*", "Subsystem sftp /usr/lib/openssh/sftp-server", "PidFile none", "LogLevel VERBOSE")
	s.write("sshd_config", strings.Join(sshd, "\n")+"\n")
	s.write("log", "")
	cmd := exec.Command(program, "-D", "-f", filepath.Join(s.dir, "sshd_config"), "-E", filepath.Join(s.dir, "log"))
	out := &strings.Builder{}
	cmd.Stdout, cmd.Stderr = out, out
	if err := cmd.Start(); err != nil {
		t.Fatalf("starting sshd: %v", err)
	}
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }()
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // its sessions go on until the client leaves
		<-ended
		if t.Failed() {
			t.Logf("the log of %s:\n%s", s.name, s.log())
		}
	})
	testkit.WaitUntil(t, patience, "sshd listens", func() bool {
		select {
		case <-ended:
			t.Fatalf("sshd ended: %s%s", out, s.log())
		default:
		}
		return strings.Contains(s.log(), "Server listening on")
	})
	if key, err := os.ReadFile(filepath.Join(s.dir, "host.pub")); err == nil {
		s.known(s.addr + " " + string(key))
	}
	s.config()
	return s
}

// pamService makes a service of PAM that is called as the sshd that uses it.
func (s *server) pamService(auth []string) (sshd string) {
	sshd = filepath.Join(s.dir, s.name)
	if err := os.Symlink("/usr/sbin/sshd", sshd); err != nil {
		s.t.Fatal(err)
	}
	// As in Debian's common-auth: without the last line nobody would have a say in what else
	// the stack is asked for.
	text := strings.Join(auth, "\n") + "\nauth required pam_permit.so\n@include common-account\n@include common-session\n@include common-password\n"
	if err := write("/etc/pam.d/"+s.name, 0o644, text); err != nil {
		s.t.Fatal(err)
	}
	return sshd
}

func (s *server) write(name, text string) {
	s.t.Helper()
	if err := write(filepath.Join(s.dir, name), 0o644, text); err != nil {
		s.t.Fatal(err)
	}
}

// config writes what the operator's ~/.ssh/config says of this server: these lines, and
// then what every server has. Without a User it is deploy, who may do everything
// with sudo and is not asked for a password.
func (s *server) config(lines ...string) {
	s.t.Helper()
	s.conf = lines
	text := fmt.Sprintf("Host %[1]s\n  %[2]s\nHost %[1]s\n  HostName %[3]s\n  User deploy\n  UserKnownHostsFile %[4]s\n",
		s.name, strings.Join(lines, "\n  "), s.addr, s.knownHosts())
	file := s.configFile()
	if err := write(file, 0o600, text); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() { _ = os.Remove(file) }) // every ssh reads it
}

// configFile is where the operator's ~/.ssh/config, which all tests share, has this server.
func (s *server) configFile() string { return "/root/.ssh/config.d/" + s.name }

// knownHosts is the operator's list for this server. Each has its own, because ssh
// rewrites such a file as a whole.
func (s *server) knownHosts() string { return "/root/.ssh/known_hosts." + s.name }

// known writes that list anew. With no lines the server is unknown.
func (s *server) known(lines ...string) {
	s.t.Helper()
	if err := write(s.knownHosts(), 0o600, strings.Join(lines, "\n")); err != nil {
		s.t.Fatal(err)
	}
}

// hostKey is the public half of its key: type and base64.
func (s *server) hostKey() string {
	b, err := os.ReadFile(filepath.Join(s.dir, "host.pub"))
	if err != nil {
		s.t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(b))[:2], " ")
}

func (s *server) log() string {
	b, _ := os.ReadFile(filepath.Join(s.dir, "log")) // nothing yet
	return string(b)
}

// logins is how often somebody got in.
func (s *server) logins() int { return len(accepted.FindAllString(s.log(), -1)) }

var accepted = regexp.MustCompile(`(?m)^Accepted \S+ for `)

// node is the server as a cluster file names it.
func (s *server) node() remote.Node { return remote.Node{Name: s.name, Address: s.name} }

// makeKey makes a key pair at path with ssh-keygen, and returns path.
func makeKey(t testing.TB, path, kind, passphrase string, more ...string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil { //nolint:gosec // the key itself is private
		t.Fatal(err)
	}
	if kind == "rsa" {
		more = append(more, "-b", "2048") // the default takes a second
	}
	if passphrase != "" {
		more = append(more, "-a", "1") // The default makes whoever guesses wait, and so us.
	}
	do(t, "ssh-keygen", append([]string{"-q", "-t", kind, "-N", passphrase, "-C", filepath.Base(path), "-f", path}, more...)...)
	return path
}

// key makes a key pair among the operator's, which no server takes yet.
func key(t testing.TB, kind, passphrase string, more ...string) string {
	t.Helper()
	return makeKey(t, "/root/.ssh/keys/"+unique(kind), kind, passphrase, more...)
}

// accepts is the line of sshd_config by which a server takes these keys and no others.
func accepts(t testing.TB, keys ...string) string {
	t.Helper()
	var all strings.Builder
	for _, k := range keys {
		b, err := os.ReadFile(k + ".pub")
		if err != nil {
			t.Fatal(err)
		}
		all.Write(b)
	}
	path := filepath.Join(worldDir, "accepted", unique("keys"))
	if err := write(path, 0o644, all.String()); err != nil {
		t.Fatal(err)
	}
	return "AuthorizedKeysFile " + path
}

// agent starts an ssh-agent that has these keys, and returns its socket.
func agent(t testing.TB, keys ...string) string {
	t.Helper()
	socket := "/run/user/0/" + unique("agent")
	cmd := exec.Command("ssh-agent", "-D", "-a", socket)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	testkit.WaitUntil(t, patience, "the agent listens", func() bool { _, err := os.Stat(socket); return err == nil })
	for _, k := range keys {
		do(t, "env", "SSH_AUTH_SOCK="+socket, "ssh-add", "-q", k)
	}
	return socket
}

// do runs a program that has to work.
func do(t testing.TB, program string, args ...string) string {
	t.Helper()
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v: %s", program, strings.Join(args, " "), err, out)
	}
	return string(out)
}
