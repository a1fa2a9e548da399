//go:build e2e && linux

package hosts

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Cached gives the folder of something large that is made once, from its
// recipe, and kept beside the root file systems and the etcd binaries. make
// fills a folder; one that was not made to its end is never used.
func (k *Kit) Cached(ctx context.Context, name, recipe string, make func(context.Context, string) error) (string, error) {
	return k.cached(ctx, name, recipe, make)
}

// Programs is the folder with etcd, etcdctl and etcdutl of a version, for use
// on this machine.
func (k *Kit) Programs(ctx context.Context, version string) (string, error) {
	layer, err := k.etcd(ctx, version)
	return filepath.Join(layer, "opt/etcd"), err
}

// furnishPython installs Debian's Python into a root file system.
const furnishPython = `set -eu
cp /etc/resolv.conf "$1/etc/resolv.conf"
chroot "$1" sh -c 'apt-get update -q && apt-get install -q -y --no-install-recommends python3'
`

// python is the layer with Debian's Python, which the nodes have only where
// Ansible is to work on them.
func (k *Kit) python(ctx context.Context) (string, error) {
	return k.furnished(ctx, "python-"+release, furnishPython, func(ctx context.Context, root string) error {
		return run(ctx, "sh", "-c", furnishPython, "furnish", root)
	})
}

// AddPython installs Python on every node, until Reset.
func (h *Hosts) AddPython(ctx context.Context) error {
	layer, err := h.kit.python(ctx)
	if err != nil {
		return err
	}
	return on(h.nodes, func(n *node) error {
		return run(ctx, "cp", "--archive", "--no-target-directory", filepath.Join(layer, "upper/usr"), n.path("/usr"))
	})
}

// Address is where a node is reached from the operator's network.
func (h *Hosts) Address(name string) string {
	n, err := h.machines.named(name)
	if err != nil {
		return ""
	}
	return n.address
}

// Client is etcd's own client of one node's member.
func (h *Hosts) Client(name string) (*clientv3.Client, error) {
	n, err := h.machines.named(name)
	if err != nil {
		return nil, err
	}
	return h.members.client(n)
}

// Answers waits until some member answers a read that needs a quorum.
func (h *Hosts) Answers(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answered := make(chan error, len(h.nodes))
	var wg sync.WaitGroup
	for _, n := range h.nodes {
		wg.Go(func() { // ends with ctx, or with its answer
			answered <- until(ctx, func() error {
				c, err := h.members.client(n)
				if err != nil {
					return err
				}
				defer func() { _ = c.Close() }()
				timed, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				_, err = c.Get(timed, "health")
				return err
			})
		})
	}
	err := <-answered
	cancel()
	wg.Wait()
	return err
}

// CPU is how much processor time all nodes have used since they were switched
// on.
func (h *Hosts) CPU() (time.Duration, error) {
	sum := time.Duration(0)
	for _, n := range h.nodes {
		used := time.Duration(0)
		for _, group := range n.cgroups() {
			used = max(used, processorTime(group))
		}
		if used == 0 {
			return 0, fmt.Errorf("the processor time of %s is not known", n.name)
		}
		sum += used
	}
	return sum, nil
}

// processorTime is what the processes of a cgroup and of those below it have used, and 0 where
// its hierarchy does not count that. Version 1 counts in cpuacct, and has a cpu.stat too, about
// something else.
func processorTime(group string) time.Duration {
	for _, f := range []struct {
		name, format string
		unit         time.Duration
	}{{"cpu.stat", "usage_usec %d", time.Microsecond}, {"cpuacct.usage", "%d", time.Nanosecond}} {
		var used int64
		text, err := os.ReadFile(filepath.Join(group, f.name))
		if err != nil {
			continue
		}
		if _, err := fmt.Sscanf(string(text), f.format, &used); err == nil {
			return time.Duration(used) * f.unit
		}
	}
	return 0
}
