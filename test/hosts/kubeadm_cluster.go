//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

// Kubeadm is a cluster that kubeadm init and join have set up, with controller managers and
// schedulers. With several nodes it has a load balancer.
type Kubeadm struct {
	h        *Hosts
	balancer *balancer
	saved    string // the directory of the saved cluster
}

// savedClusterLife is how long a saved cluster is used. Its certificates are valid for a year.
const savedClusterLife = 30 * 24 * time.Hour

// StartKubeadm boots a cluster as it was right after the shell script seed ran on its first node.
// kubeadm sets it up once; the result is kept in the cache. The kubelets are not started, so that the
// caller can change the nodes first. Hosts that run in the place already are taken down.
func (k *Kit) StartKubeadm(ctx context.Context, place, nodes int, seed string) (*Kubeadm, error) {
	c := &Kubeadm{h: &Hosts{kit: k, options: Options{Place: place, Nodes: nodes, Kubeadm: true, blank: true}}}
	if err := c.start(ctx, seed); err != nil {
		return nil, errors.Join(fmt.Errorf("starting a kubeadm cluster: %w", err), c.Down())
	}
	return c, nil
}

func (c *Kubeadm) start(ctx context.Context, seed string) error {
	h := c.h
	if err := errors.Join(h.options.place().sweep(), c.lay(ctx)); err != nil {
		return err
	}
	h.options.place().raiseCPUWeight()
	saved, err := c.findSaved(ctx, seed)
	if err != nil {
		return err
	}
	c.saved = saved
	return on(h.nodes, func(n *node) error {
		if err := errors.Join(n.unmount(), h.disks.mount(ctx, n)); err != nil {
			return err
		}
		err := run(ctx, "sh", "-euc", restoreNode, "restore", saved, n.name, n.path(""), n.binds[kubeletDir], n.binds[runtimeDir])
		if err != nil {
			return err
		}
		return errors.Join(n.boot(), n.up(ctx))
	})
}

// raiseCPUWeight gives the nodes of a place the share of six processes instead of one, where the machine
// has the controller for it. Beside a build, a starved control plane loses its leases.
func (p place) raiseCPUWeight() {
	for _, hierarchy := range hierarchies() {
		group := filepath.Join(hierarchy, cgroupName+p.String())
		if os.MkdirAll(group, 0o755) == nil {
			_ = os.WriteFile(filepath.Join(group, "cpu.shares"), []byte("6144"), 0)
			_ = os.WriteFile(filepath.Join(group, "cpu.weight"), []byte("600"), 0)
		}
	}
}

// restoreNode undoes saveNode. Of containerd's files only the databases change, so the others are
// linked where the file system allows it.
const restoreNode = `cp --archive --sparse=always "$1/$2/root/." "$3"
cp --archive "$1/$2/kubelet/." "$4"
cd "$1/containerd"
cp --archive --link . "$5" 2>/dev/null || cp --archive . "$5"
cp --parents --remove-destination ./*/*.db "$5"`

// lay makes the templates of the blank nodes, their network and the load balancer.
func (c *Kubeadm) lay(ctx context.Context) error {
	h, k := c.h, c.h.kit
	base, err := k.base(ctx)
	if err != nil {
		return err
	}
	h.disks = disks{h.options, filepath.Join(base, "root")}
	kubelet, err := k.kubelet(ctx, newestKubernetes)
	if err != nil {
		return err
	}
	layers := []string{kubelet}
	for _, program := range []string{"kubeadm", "kubectl"} {
		layer, err := k.programLayer(ctx, newestKubernetes, program, "/usr/bin")
		if err != nil {
			return err
		}
		layers = append(layers, layer)
	}
	for i := range h.options.nodes() {
		h.add(newNode(h.options.place(), i), strings.Join(layers, ":"))
	}
	if err := h.layAll(ctx); err != nil {
		return err
	}
	// kubeadm, the kubelet and the API server look for a default route.
	err = on(h.nodes, func(n *node) error { return n.addDefaultRoute(ctx) })
	if err == nil && len(h.nodes) > 1 {
		c.balancer, err = startBalancer(h.options.place(), h.nodes)
	}
	return err
}

// findSaved returns the directory of the saved cluster, and sets one up if there is none.
func (c *Kubeadm) findSaved(ctx context.Context, seed string) (string, error) {
	name := fmt.Sprintf("cluster-of-%d", len(c.h.nodes))
	recipe := c.h.nodes[0].layers + kubeadmInit + kubeadmJoin + stopControllers + releaseLeases + stopPods + saveNode + seed
	setUp := func(ctx context.Context, dir string) error { return c.setUp(ctx, seed, dir) }
	dir, err := c.h.kit.cached(ctx, name, recipe, setUp)
	if err != nil {
		return "", err
	}
	if info, err := os.Stat(dir); err != nil || time.Since(info.ModTime()) < savedClusterLife {
		return dir, err
	}
	if err := discard(dir); err != nil {
		return "", err
	}
	return c.h.kit.cached(ctx, name, recipe, setUp)
}

// Down switches everything off and removes it.
func (c *Kubeadm) Down() error {
	c.StopBalancer()
	return c.h.Down()
}

// StopBalancer takes the load balancer down. The API servers go on.
func (c *Kubeadm) StopBalancer() {
	if c.balancer != nil {
		c.balancer.close()
		c.balancer = nil
	}
}

// Nodes returns the names of the nodes.
func (c *Kubeadm) Nodes() []string { return c.h.Nodes() }

// Address returns a node's IP address.
func (c *Kubeadm) Address(name string) string { return c.h.Address(name) }

// Exec runs a command on a node as root, not through SSH, and returns its output.
func (c *Kubeadm) Exec(ctx context.Context, name string, argv ...string) (string, error) {
	return c.h.Exec(ctx, name, argv...)
}

// Path returns a file of a node as this machine sees it.
func (c *Kubeadm) Path(name, path string) string {
	if n, err := c.h.machines.named(name); err == nil {
		if rest, ok := strings.CutPrefix(path, kubeletDir); ok {
			return n.binds[kubeletDir] + rest
		}
	}
	return c.h.Path(name, path)
}

// ProcDir returns a node's /proc as this machine sees it. It does not exist while the node is off.
func (c *Kubeadm) ProcDir(name string) string {
	pid := 0
	if n, err := c.h.machines.named(name); err == nil {
		pid, _ = n.leader() // No process has the number 0.
	}
	return fmt.Sprintf("/proc/%d/root/proc", pid)
}

// PowerCut kills everything on some nodes at once.
func (c *Kubeadm) PowerCut(names ...string) error { return c.h.PowerCut(names...) }

// Boot switches nodes on and waits for their sshd.
func (c *Kubeadm) Boot(ctx context.Context, names ...string) error { return c.h.Boot(ctx, names...) }

// Dial connects from the operator's network.
func (c *Kubeadm) Dial(ctx context.Context, address string) (net.Conn, error) {
	return c.h.options.place().dial(ctx, address)
}

// Operate returns a command that runs in the operator's network and home, where novatui.yaml describes the cluster.
func (c *Kubeadm) Operate(ctx context.Context, argv ...string) *exec.Cmd {
	return c.h.Workstation.operateWithState(ctx, argv...)
}
