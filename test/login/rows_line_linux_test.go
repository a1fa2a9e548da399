package login

import (
	"errors"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

// The line between.
var lineRows = []row{
	{"10a", "MaxSessions 1, MaxStartups that drops connections, 0.7 s there and back, 4 kB/s, `[::1]:2207`", "yes", narrow, nil},
	{"10b", "A name with two addresses, of which the first is dead", "yes", twoAddresses, nil},
	{"10c", "A line that is cut for 22 s", "yes", nil, []string{"test/login.TestOutage"}},
	{"10d", "The user name of a gateway, `root@10.0.0.1:22:ann`, in `--nodes`", "yes", gatewayUser, nil},
}

func narrow(t *testing.T) {
	t.Run("MaxSessions", func(t *testing.T) {
		conn := nobody(t).getsIn(serve(t, "m1", "MaxSessions 1"))
		errs := remote.Each(make([]int, 5), func(int, int) error {
			_, err := conn.Run(t.Context(), remote.Command{Argv: []string{"sleep", "0.1"}, Effect: remote.Read, Timeout: patience}, remote.Streams{})
			return err
		})
		if err := errors.Join(errs...); err != nil {
			t.Error(err)
		}
	})
	t.Run("MaxStartups", func(t *testing.T) {
		s := serve(t, "m1", "MaxStartups 1")
		other, err := net.Dial("tcp", s.addr+":22") // somebody who does not log in
		if err != nil {
			t.Fatal(err)
		}
		gone := make(chan struct{})
		go func() {
			defer close(gone)
			for end := time.Now().Add(patience); !strings.Contains(s.log(), "drop connection") && time.Now().Before(end); {
				time.Sleep(5 * time.Millisecond)
			}
			_ = other.Close()
		}()
		nobody(t).novatuiGetsIn(s)
		<-gone
		if !strings.Contains(s.log(), "drop connection") {
			t.Error("no connection was dropped")
		}
	})
	t.Run("slow", func(t *testing.T) {
		far, thin := serve(t, "far"), serve(t, "thin")
		way := remotetest.NewProxy(t, far.addr+":22")
		way.Slow(350*time.Millisecond, 0)
		far.config("HostName 127.0.0.1", "Port "+strconv.Itoa(way.Port()), "HostKeyAlias "+far.addr)
		thin.config("HostName 127.0.0.1", "Port "+strconv.Itoa(slowLine(t, thin.addr+":22", 4000)), "HostKeyAlias "+thin.addr)
		for _, s := range []*server{far, thin} {
			t.Run(s.name, func(t *testing.T) {
				t.Parallel()
				nobody(t).getsInAtOnce(s)
			})
		}
	})
	t.Run("IPv6", func(t *testing.T) {
		if _, err := os.Stat("/proc/net/if_inet6"); err != nil {
			t.Skip("this kernel has no IPv6")
		}
		s := serve(t, "m1", "ListenAddress [::1]:2207")
		s.known("[::1]:2207 " + s.hostKey())
		s.config("HostName ::1", "Port 2207")
		nobody(t).getsIn(s)
		n := remote.Node{Name: "m1", Address: "::1", Port: 2207, User: "deploy", KnownHosts: []string{s.knownHosts()}}
		conn, err := connectWith(t, nobody(t).novatui(t), n)
		if err != nil {
			t.Fatal(err)
		}
		isRoot(t, conn)
	})
}

func twoAddresses(t *testing.T) {
	s := serve(t, "m1")
	dead := strings.Replace(s.addr, "127.1.", "127.0.", 1) // nearer, and so tried first
	silence(t, dead+":22")
	call(t, s.name+".two", dead, s.addr)
	s.known(s.name + ".two " + s.hostKey())
	s.config("HostName "+s.name+".two", "ConnectTimeout 3")
	nobody(t).getsInAtOnce(s)
}

func gatewayUser(t *testing.T) {
	s := serve(t, "gateway", "LogLevel DEBUG1")
	name := "root@10.0.0.1:22:ann"
	// No account of a Unix can be called that. What the gateway gets to see tells.
	asked := "userauth-request for user " + name + " service"
	if out, err := exec.Command("ssh", "-o", "BatchMode=yes", name+"@"+s.name, "true").CombinedOutput(); err == nil || !strings.Contains(s.log(), asked) {
		t.Fatalf("ssh: %v, %s", err, out)
	}
	before := strings.Count(s.log(), asked)
	a := program(t, nil, "diagnose", "--nodes", name+"@"+s.name, "-o", "json")
	if strings.Count(s.log(), asked) == before {
		t.Errorf("the gateway has not seen that name:\n%s%s", a.stdout, a.stderr)
	}
}

// TestOutage: a line that is cut for 22 s, longer than it takes most to give up. Nobody has to
// find his token again.
func TestOutage(t *testing.T) {
	inWorld(t)
	codes := newCodes(t)
	s := serve(t, "m1", codes.auth(), "AuthenticationMethods keyboard-interactive")
	way := remotetest.NewProxy(t, s.addr+":22")
	s.config("User ops", "HostName 127.0.0.1", "Port "+strconv.Itoa(way.Port()), "HostKeyAlias "+s.addr)
	h := knows(t, "root", passwordOf("ops"), "code", codes.next)
	conn := h.novatuiGetsIn(s)
	asked := h.questions("")

	// A command that begins before the outage and ends in the midst of it.
	type end struct {
		r   remote.Result
		err error
	}
	ended, begun := make(chan end, 1), worldDir+"/"+unique("begun")
	go func() {
		cmd := remote.Command{Argv: []string{"/bin/sh", "-c", "touch " + begun + "; sleep 5; echo done"}, Effect: remote.Read, Timeout: patience}
		r, err := conn.Run(t.Context(), cmd, remote.Streams{})
		ended <- end{r, err}
	}()
	testkit.WaitUntil(t, patience, "the command runs", func() bool { return exec.Command("test", "-e", begun).Run() == nil })
	way.BlackHole(true)
	time.Sleep(22 * time.Second) // the outage itself
	way.BlackHole(false)
	if e := <-ended; e.err != nil || string(e.r.Stdout) != "done\n" {
		t.Errorf("the command that ran meanwhile: %q, %v", e.r.Stdout, e.err)
	}
	isRoot(t, conn)
	if n := h.questions("") - asked; n != 0 {
		t.Errorf("%d more questions after the outage", n)
	}
	if n := s.logins(); n != 1 {
		t.Errorf("%d logins, not one", n)
	}
}
