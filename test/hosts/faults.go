//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// faults have the names, the defaults and the effects of the lab's (novatui
// lab break --list), and more that need a real machine.
var faults = map[string]func(context.Context, *Hosts, []*node) error{
	"stop":          alone((*node).stop),
	"kill-loop":     alone(killLoop),
	"start-limit":   alone(startLimit),
	"hang":          alone(hang),
	"corrupt-db":    alone(damaged(corruptDB, "failed to open database", "panic")),
	"corrupt-wal":   alone(damaged(corruptWAL, "crc mismatch")),
	"truncate-db":   alone(damaged(truncateDB, "unexpected fault address", "failed to open database", "panic")),
	"wipe-data":     each(wipeData),
	"stale-data":    each(staleData),
	"nospace":       noSpace,
	"lose-quorum":   loseQuorum,
	"lose-all":      loseAll,
	"disk-full":     each(func(ctx context.Context, h *Hosts, n *node) error { return h.DiskFull(ctx, n.name) }),
	"clock":         each(wrongClock),
	"new-address":   newAddress,
	"swap-address":  swapAddresses,
	"cert-expired":  certExpired,
	"dead-node":     each(deadNode),
	"empty-cluster": emptyCluster,
	"disks-back":    disksBack,
}

// deadNode takes a machine's power, and its cable, since the address of one that is off would
// still answer here. CableIn and Boot end it.
func deadNode(ctx context.Context, h *Hosts, n *node) error {
	return errors.Join(n.off(), h.Network.CableOut(ctx, n.name))
}

func alone(f func(*node, context.Context) error) func(context.Context, *Hosts, []*node) error {
	return each(func(ctx context.Context, _ *Hosts, n *node) error { return f(n, ctx) })
}

func each(f func(context.Context, *Hosts, *node) error) func(context.Context, *Hosts, []*node) error {
	return func(ctx context.Context, h *Hosts, nodes []*node) error {
		for _, n := range nodes {
			if err := f(ctx, h, n); err != nil {
				return err
			}
		}
		return nil
	}
}

// Break implements suite.World. Without nodes it takes the lab's: the second,
// for lose-quorum the last ones, for disks-back the first ones, for lose-all, nospace and empty-cluster every one.
func (h *Hosts) Break(ctx context.Context, fault string, names ...string) error {
	inject, ok := faults[fault]
	if !ok {
		return fmt.Errorf("unknown fault %q", fault)
	}
	nodes := h.nodes[1:2]
	switch fault {
	case "lose-quorum":
		nodes = h.nodes[len(h.nodes)/2:]
	case "disks-back":
		nodes = h.nodes[:len(h.nodes)/2+1]
	case "lose-all", "nospace", "empty-cluster":
		nodes = h.nodes
	}
	if len(names) > 0 {
		nodes = nil
	}
	for _, name := range names {
		n, err := h.machines.named(name)
		if err != nil {
			return err
		}
		nodes = append(nodes, n)
	}
	if err := inject(ctx, h, nodes); err != nil {
		return fmt.Errorf("%s: %w%s", fault, err, h.nodes.lastWords())
	}
	if fault == "clock" {
		return nil // it takes no member down, and may well have hit the leader
	}
	return h.members.settle(ctx, nodes)
}

// damaged makes a fault of something that is done to the files of a stopped
// etcd, and of how the next start ends.
func damaged(damage func(*node, context.Context) error, texts ...string) func(*node, context.Context) error {
	return func(n *node, ctx context.Context) error {
		if err := n.stop(ctx); err != nil {
			return err
		}
		if err := damage(n, ctx); err != nil {
			return err
		}
		mark, err := n.mark(ctx)
		if err == nil {
			err = n.start(ctx)
		}
		if err != nil {
			return err
		}
		return n.dies(ctx, mark, texts...)
	}
}

// killLoop kills etcd at every start until it is not started any more, or not soon.
func killLoop(n *node, ctx context.Context) error {
	_, err := n.run(ctx, n.runs.killLoop)
	return err
}

// startLimit is killLoop with a start limit that holds: 5 starts in 10 minutes,
// and no reload of the configuration that would forget them.
func startLimit(n *node, ctx context.Context) error {
	_, err := n.sh(ctx, `d=/etc/systemd/system/$1.d; mkdir -p $d
printf '[Unit]\nStartLimitIntervalSec=600\n[Service]\nRestartSec=100ms\n' >$d/40-limit.conf
systemctl daemon-reload
until [ "$(systemctl show -p ActiveState --value $1)" = failed ]; do
	systemctl kill --signal=KILL $1 2>/dev/null || :
	sleep 0.05
done`, etcdUnit)
	return err
}

// hang suspends etcd: the process is there, its ports are open, and nothing
// answers.
func hang(n *node, ctx context.Context) error {
	_, err := n.run(ctx, n.runs.signal, "STOP")
	return err
}

func (n *node) wipe(_ context.Context) error {
	for _, dir := range []string{dataDir, walDir} {
		if err := etcdnode.Empty(n.path(dir)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if n.runs.pod {
		return nil // its settings are a manifest
	}
	return etcdnode.SetClusterState(n.path(envPath), "new")
}

// wipeData empties a member, which then does not start. The first one of kubeadm lists
// nobody but itself: it founds a cluster of its own, and serves it.
func wipeData(ctx context.Context, h *Hosts, n *node) error {
	if h.options.OpenShift != "" {
		return damaged((*node).wipe, "dataDir has been destroyed")(n, ctx)
	}
	if !h.options.Kubeadm || n.index > 0 {
		return damaged((*node).wipe, etcdnode.Emptied...)(n, ctx)
	}
	if err := errors.Join(n.stop(ctx), n.wipe(ctx), n.start(ctx)); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	return until(ctx, func() error {
		asking, cancel := context.WithTimeout(ctx, 3*time.Second)
		defer cancel()
		leader, err := h.members.leaderOf(asking, n)
		if err == nil && leader != n.member {
			err = fmt.Errorf("it follows %q", leader)
		}
		return err
	})
}

// loseQuorum takes the data of a majority, of all before any starts again, and waits until
// those that are left have noticed that they have no leader. With the state existing, as
// kubeadm has it, a member without data may start; there they are broken.
func loseQuorum(ctx context.Context, h *Hosts, nodes []*node) error {
	if err := each(func(ctx context.Context, _ *Hosts, n *node) error { return n.stop(ctx) })(ctx, h, nodes); err != nil {
		return err
	}
	for _, n := range nodes {
		damage := n.wipe
		if h.options.Kubeadm {
			damage = n.ruin
		}
		if err := damage(ctx); err != nil {
			return err
		}
	}
	if err := startAndDie(ctx, nodes, slices.Concat(etcdnode.Emptied, etcdnode.Ruined)...); err != nil {
		return err
	}
	for _, n := range h.nodes {
		if slices.Contains(nodes, n) {
			continue
		}
		if err := h.members.leaderless(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// loseAll leaves no sound data on any node.
func loseAll(ctx context.Context, h *Hosts, nodes []*node) error {
	if err := each(func(ctx context.Context, _ *Hosts, n *node) error { return n.stop(ctx) })(ctx, h, nodes); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := n.ruin(ctx); err != nil {
			return err
		}
	}
	return startAndDie(ctx, nodes, etcdnode.Ruined...)
}

func (n *node) ruin(context.Context) error { return etcdnode.Ruin(n.db(), n.wal()) }

func startAndDie(ctx context.Context, nodes []*node, texts ...string) error {
	marks := make([]string, len(nodes))
	for i, n := range nodes {
		var err error
		if marks[i], err = n.mark(ctx); err != nil {
			return err
		}
		if err := n.start(ctx); err != nil {
			return err
		}
	}
	for i, n := range nodes {
		if err := n.dies(ctx, marks[i], texts...); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
	}
	return nil
}

// staleData puts an older copy of a member's data back. The member must have
// acknowledged what the copy lacks to a leader that still leads; then that
// leader tells it to commit what it does not have, and it panics.
func staleData(ctx context.Context, h *Hosts, n *node) error {
	if err := h.members.leadElsewhere(ctx, n); err != nil {
		return err
	}
	old := filepath.Join(n.dir, "stale")
	copyData := func(from, to string) error {
		return run(ctx, "cp", "--archive", "--sparse=always", "--no-target-directory", from, to)
	}
	if err := errors.Join(n.stop(ctx), os.RemoveAll(old), copyData(n.path(dataDir), old), n.start(ctx)); err != nil {
		return err
	}
	if err := h.Healthy(ctx); err != nil {
		return err
	}
	if err := h.members.leadElsewhere(ctx, n); err != nil {
		return err
	}
	c, err := h.members.client(n)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	for i := range 300 {
		// The same keys again, as leases are renewed; through the member, so
		// that it has acknowledged them.
		if _, err := c.Put(ctx, h.Prefix()+"leases/kube-node-lease/worker-"+strconv.Itoa(i%40), strconv.Itoa(i)); err != nil {
			return err
		}
	}
	if err := n.stop(ctx); err != nil {
		return err
	}
	err = errors.Join(etcdnode.Empty(n.path(dataDir)), copyData(old, n.path(dataDir)), os.RemoveAll(old))
	if err != nil {
		return err
	}
	return startAndDie(ctx, []*node{n}, "is out of range")
}
