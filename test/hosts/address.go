//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// newAddress gives machines other addresses while they are off the net for a moment, as
// after a move: etcd is told to listen on one that is gone. The operator's files have the
// new ones, because he reaches the machines by them.
//
// Where a kubelet runs it, the machines are off meanwhile: the kubelet must not know an API server
// any more, for all that it has of it is that address.
func newAddress(ctx context.Context, h *Hosts, nodes []*node) error {
	if h.options.Kubeadm {
		return h.Network.moveMachines(ctx, nodes, spareAddress)
	}
	for _, n := range nodes {
		if err := n.stop(ctx); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := h.Network.readdress(ctx, n, spareAddress(n)); err != nil {
			return err
		}
	}
	return startAndDie(ctx, nodes, "cannot assign requested address")
}

// ChangeAddress gives a node an unused address, also in the operator's files.
// Unlike the fault, it does not wait for the other members.
func (nw *Network) ChangeAddress(ctx context.Context, name string) error {
	n, err := nw.machines.named(name)
	if err != nil {
		return err
	}
	return nw.readdress(ctx, n, spareAddress(n))
}

func spareAddress(n *node) string { return network + strconv.Itoa(111+n.index) }

// swapAddresses gives each machine the address of the next, as DHCP can after a power cut.
func swapAddresses(ctx context.Context, h *Hosts, nodes []*node) error {
	next := map[*node]string{}
	for i, n := range nodes {
		next[n] = nodes[(i+1)%len(nodes)].address
	}
	return h.Network.moveMachines(ctx, nodes, func(n *node) string { return next[n] })
}

// moveMachines switches machines off and on again with other addresses.
func (nw *Network) moveMachines(ctx context.Context, nodes []*node, addressOf func(*node) string) error {
	marks := make([]string, len(nodes))
	for i, n := range nodes {
		mark, err := n.mark(ctx)
		if err = errors.Join(err, n.off()); err != nil {
			return err
		}
		marks[i] = mark
	}
	if err := nw.assignAddresses(ctx, nodes, addressOf); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := n.boot(); err != nil {
			return err
		}
	}
	for i, n := range nodes {
		if err := errors.Join(n.up(ctx), n.dies(ctx, marks[i], "cannot assign requested address")); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
	}
	return nil
}

// readdress gives a machine another address, and tells the operator.
func (nw *Network) readdress(ctx context.Context, n *node, address string) error {
	old := n.address
	if old == address {
		return nil
	}
	// In this order: with the first address of a network all others of it go.
	err := run(ctx, "ip", "-n", n.space(), "addr", "del", old+"/24", "dev", "eth0")
	if err == nil {
		err = run(ctx, "ip", "-n", n.space(), "addr", "add", address+"/24", "dev", "eth0")
	}
	// The ARP caches may still have the machine that had the address before.
	err = errors.Join(err, run(ctx, "ip", "neigh", "flush", "to", address))
	for _, other := range nw.nodes {
		err = errors.Join(err, run(ctx, "ip", "-n", other.space(), "neigh", "flush", "to", address))
	}
	if err != nil {
		return fmt.Errorf("giving %s the address %s: %w", n.name, address, err)
	}
	n.address = address
	return nw.workstation.noteMove(old, address)
}

// assignAddresses goes by way of the spare addresses, so that no two machines have the same one meanwhile.
func (nw *Network) assignAddresses(ctx context.Context, nodes []*node, addressOf func(*node) string) error {
	for _, next := range []func(*node) string{spareAddress, addressOf} {
		for _, n := range nodes {
			if n.address == addressOf(n) {
				continue
			}
			if err := nw.readdress(ctx, n, next(n)); err != nil {
				return err
			}
		}
	}
	return nil
}

// formerAddresses gives every machine its first address back.
func (nw *Network) formerAddresses(ctx context.Context) error {
	return nw.assignAddresses(ctx, nw.nodes, func(n *node) string { return newNode(n.place, n.index).address })
}
