package netprobe

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// testNetwork has the nodes n1, n2 and n3, each in a network namespace of its own, on one bridge.
type testNetwork struct {
	t      *testing.T
	spaces map[string]string // the path of each node's namespace
	nodes  []Node
	shell  []string
	env    []string
}

// newNamespace returns the path of a new network namespace, in which something listens on the ports.
func newNamespace(t *testing.T, ports ...int) string {
	t.Helper()
	var space *os.File
	failed := make(chan error)
	go func() {
		runtime.LockOSThread() // The thread ends with the goroutine.
		err := unix.Unshare(unix.CLONE_NEWNET)
		for _, port := range ports {
			var l net.Listener
			if err == nil {
				// Go would choose the family by what this machine's own namespace supports.
				l, err = net.ListenTCP("tcp4", &net.TCPAddr{Port: port})
			}
			if err == nil {
				t.Cleanup(func() { l.Close() })
				if l6, err := net.ListenTCP("tcp6", &net.TCPAddr{Port: port}); err == nil {
					t.Cleanup(func() { l6.Close() })
				}
			}
		}
		if err == nil {
			space, err = os.Open("/proc/thread-self/ns/net")
		}
		failed <- err
	}()
	if err := <-failed; err != nil {
		t.Skipf("no network namespace: %v", err)
	}
	t.Cleanup(func() { space.Close() })
	return fmt.Sprintf("/proc/%d/fd/%d", os.Getpid(), space.Fd())
}

// newNetwork gives the nodes the addresses of a prefix such as "10.9.0.". Nothing listens on their API port.
func newNetwork(t *testing.T, prefix string, programs ...string) *testNetwork {
	t.Helper()
	for _, program := range append(programs, "ip", "nsenter", "bash", "nft", "iptables") {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	n := &testNetwork{t: t, spaces: map[string]string{"switch": newNamespace(t)}, shell: []string{"sh"}}
	n.mustRun("switch", "ip link add br0 type bridge; ip link set br0 up")
	for i := 1; i <= 3; i++ {
		name, host, rest := fmt.Sprint("n", i), fmt.Sprint(prefix, i), "/24 dev eth0"
		if strings.Contains(prefix, ":") {
			rest = "/64 dev eth0 nodad"
		}
		n.spaces[name] = newNamespace(t, 2379, 2380)
		n.mustRun("switch", fmt.Sprintf("ip link add %s type veth peer name eth0 netns %s; ip link set %[1]s master br0 up", name, n.spaces[name]))
		n.mustRun(name, "ip link set lo up; ip link set eth0 up; ip addr add "+host+rest)
		n.nodes = append(n.nodes, Node{Name: name, Addresses: []netip.Addr{netip.MustParseAddr(host)}, Ports: []Port{
			{Peer, host, 2380, true}, {Client, host, 2379, true}, {Client, "127.0.0.1", 2379, true}, {API, host, 6443, false},
		}})
	}
	// A bridge forwards a moment after its ports are up.
	n.waitFor(func() bool { return formatFailures(n.measure()) == "" })
	return n
}

func (n *testNetwork) command(ctx context.Context, node string, argv ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "nsenter", append([]string{"--net=" + n.spaces[node], "--"}, argv...)...)
	cmd.Env = append(os.Environ(), n.env...)
	return cmd
}

func (n *testNetwork) mustRun(node, script string) {
	n.t.Helper()
	if out, err := n.command(n.t.Context(), node, "sh", "-ec", script).CombinedOutput(); err != nil {
		n.t.Fatalf("%s: %s: %v\n%s", node, script, err, out)
	}
}

func (n *testNetwork) waitFor(condition func() bool) {
	n.t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			n.t.Fatal("timed out")
		}
	}
}

func (n *testNetwork) measure() Facts {
	return Measure(n.t.Context(), func(ctx context.Context, node string, cmd remote.Command) ([]byte, error) {
		return n.command(ctx, node, append(n.shell[:len(n.shell):len(n.shell)], cmd.Argv[1:]...)...).Output()
	}, n.nodes)
}

// startFirewalld runs firewalld in a node's namespace, with its default zone, on a bus of its own.
func (n *testNetwork) startFirewalld(node string) {
	dir := n.t.TempDir()
	bus := "unix:abstract=firewalld-test" // Abstract sockets belong to the network namespace.
	testkit.Must(n.t, os.WriteFile(filepath.Join(dir, "bus.conf"), []byte(`<busconfig><listen>`+bus+`</listen><policy context="default">
<allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>`), 0o600))
	testkit.Must(n.t, os.WriteFile(filepath.Join(dir, "firewalld.conf"), []byte("DefaultZone=public\nFirewallBackend=nftables\n"), 0o600))
	n.env = append(n.env, "DBUS_SYSTEM_BUS_ADDRESS="+bus)
	start := func(ready []string, argv ...string) {
		cmd := n.command(n.t.Context(), node, argv...)
		testkit.Must(n.t, cmd.Start())
		n.t.Cleanup(func() { _ = cmd.Wait() })
		n.waitFor(func() bool { return n.command(n.t.Context(), node, ready...).Run() == nil })
	}
	start([]string{"grep", "-q", "firewalld-test", "/proc/self/net/unix"}, "dbus-daemon", "--nofork", "--config-file", filepath.Join(dir, "bus.conf"))
	start([]string{"firewall-cmd", "--state"}, "firewalld", "--nofork", "--nopid", "--log-target", "console", "--system-config", dir)
}
