//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// network begins the addresses of all machines. They exist in the namespaces of their place only.
const network = "10.77.0."

// layNetwork makes a bridge in the operator's namespace and connects every
// node to it by a cable: port is its end at the bridge, eth0 the other.
func layNetwork(ctx context.Context, p place, nodes []*node) error {
	ip := func(space string, commands ...string) error {
		c := exec.CommandContext(ctx, "ip", "-batch", "-")
		if space != "" {
			c = exec.CommandContext(ctx, "ip", "-n", space, "-batch", "-")
		}
		c.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
		return quiet(c)
	}
	spaces, cables := []string{"netns add " + p.operator()}, []string{
		"link set lo up", "link add br0 type bridge", "addr add " + network + "1/24 dev br0", "link set br0 up",
	}
	for _, n := range nodes {
		spaces = append(spaces, "netns add "+n.space())
		cables = append(cables,
			fmt.Sprintf("link add %s type veth peer name eth0 netns %s", n.port(), n.space()),
			fmt.Sprintf("link set %s master br0 up", n.port()))
	}
	if err := ip("", spaces...); err != nil {
		return err
	}
	if err := ip(p.operator(), cables...); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := ip(n.space(), "link set lo up", "addr add "+n.address+"/24 dev eth0", "link set eth0 up"); err != nil {
			return err
		}
	}
	return nil
}

// inSpace is a command that runs in a network namespace. The process that is
// started becomes the command: signals and exit status are its own.
func inSpace(ctx context.Context, space string, argv ...string) *exec.Cmd {
	return exec.CommandContext(ctx, "nsenter", append([]string{"--net=/run/netns/" + space, "--"}, argv...)...)
}

// dial connects from the operator's namespace.
func (p place) dial(ctx context.Context, address string) (net.Conn, error) {
	return openSocket(p, func() (net.Conn, error) { return new(net.Dialer).DialContext(ctx, "tcp4", address) })
}

// openSocket opens a socket in the operator's namespace. A socket belongs to the
// namespace in which it was made, so only the making runs there, on a thread
// of its own that ends with it.
func openSocket[S any](p place, open func() (S, error)) (S, error) {
	return openSocketIn(p.operator(), open)
}

// openSocketIn is openSocket in any namespace.
func openSocketIn[S any](name string, open func() (S, error)) (S, error) {
	type result struct {
		socket S
		err    error
	}
	done := make(chan result, 1)
	go func() { // ends when open returns
		runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
		space, err := os.Open("/run/netns/" + name)
		if err != nil {
			done <- result{err: err}
			return
		}
		defer func() { _ = space.Close() }()
		if err := unix.Setns(int(space.Fd()), unix.CLONE_NEWNET); err != nil {
			done <- result{err: fmt.Errorf("entering the network %s: %w", name, err)}
			return
		}
		socket, err := open()
		done <- result{socket, err}
	}()
	r := <-done
	return r.socket, r.err
}

// Network is the cables and the addresses of the machines.
type Network struct {
	nodes       machineList
	machines    machineList // with those that have no etcd
	workstation *Workstation
}

// CableOut pulls a node's network cable; CableIn plugs it in again.
func (nw *Network) CableOut(ctx context.Context, name string) error {
	return nw.link(ctx, name, "down")
}

// CableIn undoes CableOut.
func (nw *Network) CableIn(ctx context.Context, name string) error { return nw.link(ctx, name, "up") }

func (nw *Network) link(ctx context.Context, name, state string) error {
	n, err := nw.machines.named(name)
	if err != nil {
		return err
	}
	return run(ctx, "ip", "-n", n.place.operator(), "link", "set", n.port(), state)
}

// PeersCut cuts nodes off from all other nodes, but not from the operator: what
// they send to a peer goes to a card that nobody has, and so no connection
// between them lives or comes about. (Isolated ports of a bridge would only be
// cut off from one another.)
func (nw *Network) PeersCut(ctx context.Context, names ...string) error {
	for _, name := range names {
		n, err := nw.machines.named(name)
		if err != nil {
			return err
		}
		for _, peer := range nw.nodes {
			if peer == n {
				continue
			}
			err := run(ctx, "ip", "-n", n.space(), "neigh", "replace", peer.address, "lladdr", "02:00:00:00:00:01", "dev", "eth0", "nud", "permanent")
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// PeersHealed undoes PeersCut.
func (nw *Network) PeersHealed(ctx context.Context, names ...string) error {
	for _, name := range names {
		n, err := nw.machines.named(name)
		if err != nil {
			return err
		}
		if err := run(ctx, "ip", "-n", n.space(), "neigh", "flush", "dev", "eth0", "nud", "permanent"); err != nil {
			return err
		}
	}
	return nil
}

// restore undoes every CableOut and PeersCut, and gives the first addresses back.
func (nw *Network) restore(ctx context.Context) error {
	if err := nw.formerAddresses(ctx); err != nil {
		return err
	}
	for _, n := range nw.nodes {
		if err := errors.Join(nw.CableIn(ctx, n.name), nw.PeersHealed(ctx, n.name)); err != nil {
			return err
		}
	}
	return nil
}
