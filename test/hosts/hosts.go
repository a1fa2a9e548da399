//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// ClusterName is what the cluster of every set of hosts is called.
const ClusterName = "nova-e2e"

// Hosts are machines that run.
type Hosts struct {
	kit        *Kit
	options    Options
	root       string   // the nodes' root file system
	programs   []string // the layers over it, by node: its etcd, and what runs that
	debian     string   // unpacked Debian packages
	nodes      []*node
	spares     []*node // machines without etcd
	authority  *etcdnode.Authority
	serviceKey string // signs the tokens of Kubernetes' service accounts
	publicKey  string
	knownHosts string
	program    string // novatui
	archived   map[string]string
	archive    string // its path on every node
	firstCerts pairs  // what etcd begins with on OpenShift
}

// dataSize is how large the file system of Options.DataMount or VarMount is. etcd's WAL
// preallocates 64 MB at a time, and a restore needs room beside the old data.
const dataSize = "900M"

// podsSize is the same where images and logs of containers are on it too.
const podsSize = "2500M"

// Start boots the hosts with a healthy cluster of some thousand keys, an
// archive of an earlier state on every node and the operator's files in place.
// program is the novatui that Novatui will run. Hosts that run in their
// place already are taken down first.
func (k *Kit) Start(ctx context.Context, program string, o Options) (*Hosts, error) {
	switch o.OpenShift {
	case "":
	case oldOpenShift, newOpenShift:
		o.Kubeadm = true
	default:
		return nil, fmt.Errorf("there is no stand-in for OpenShift %q", o.OpenShift)
	}
	k.dismiss(o.place())
	if err := o.place().sweep(); err != nil {
		return nil, err
	}
	h := &Hosts{kit: k, options: o, program: program}
	base, err := k.base(ctx)
	if err != nil {
		return nil, err
	}
	h.root, h.debian = filepath.Join(base, "root"), filepath.Join(base, "debian")
	for i := range o.nodes() {
		layers, err := k.layers(ctx, o, o.version(i))
		if err != nil {
			return nil, err
		}
		n := newNode(o.place(), i)
		if len(o.Forms) > 0 {
			n.member = o.Forms[i].memberOf(n)
			if o.Forms[i] == Container {
				podman, err := k.podman(ctx, o.version(i))
				if err != nil {
					return nil, err
				}
				layers += ":" + podman
			}
		}
		h.nodes, h.programs = append(h.nodes, n), append(h.programs, layers)
	}
	for i := range o.Spare {
		h.spares = append(h.spares, newNode(o.place(), o.nodes()+i))
	}
	if err := h.start(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("starting hosts: %w", err), h.Down())
	}
	return h, nil
}

// layers are what lies over a node's root file system, as overlayfs takes it.
func (k *Kit) layers(ctx context.Context, o Options, version string) (string, error) {
	if !o.Kubeadm {
		return k.etcd(ctx, version)
	}
	if o.OpenShift != "" {
		return k.openShift(ctx, version, o.kubernetes())
	}
	images, err := k.images(ctx, version, o.kubernetes())
	if err != nil {
		return "", err
	}
	kubelet, err := k.kubelet(ctx, o.kubernetes())
	if err != nil || !o.KubeadmTool {
		return images + ":" + kubelet, err
	}
	kubeadm, err := k.programLayer(ctx, o.kubernetes(), "kubeadm", "/usr/bin")
	return images + ":" + kubelet + ":" + kubeadm, err
}

func (h *Hosts) start(ctx context.Context) error {
	if err := h.layAll(ctx); err != nil {
		return err
	}
	if err := h.fresh(ctx); err != nil {
		return err
	}
	if err := h.seed(ctx); err != nil {
		return fmt.Errorf("seeding: %w", err)
	}
	return h.Healthy(ctx)
}

// layAll writes the templates of the machines and the operator's files, and makes the network.
func (h *Hosts) layAll(ctx context.Context) (err error) {
	if h.authority, err = etcdnode.NewAuthority(); err != nil {
		return err
	}
	_, service, err := h.authority.Issue("service accounts")
	if err != nil {
		return err
	}
	h.serviceKey = string(service)
	key, public, err := etcdnode.NewSSHKey("operator")
	if err != nil {
		return err
	}
	h.publicKey = public
	if h.options.OpenShift != "" {
		if h.firstCerts, err = h.missingPairs(h.nodes, nil); err != nil {
			return err
		}
	}
	for _, n := range h.machines() {
		if err := h.lay(n); err != nil {
			return fmt.Errorf("laying %s: %w", n.name, err)
		}
	}
	if err := h.layOperator(key); err != nil {
		return err
	}
	return layNetwork(ctx, h.options.place(), h.machines())
}

// Down switches everything off and removes it.
func (h *Hosts) Down() error {
	h.kit.dismiss(h.options.place())
	var errs []error
	for _, n := range h.machines() {
		errs = append(errs, n.off())
	}
	return errors.Join(append(errs, h.options.place().sweep())...)
}

// Reset gives every node the state of after Start, whatever was done to it,
// and returns when the cluster is healthy.
func (h *Hosts) Reset(ctx context.Context) error {
	h.kit.dismiss(h.options.place())
	if err := on(h.machines(), func(n *node) error { return errors.Join(n.off(), n.unmount()) }); err != nil {
		return err
	}
	if err := h.restoreNetwork(ctx); err != nil {
		return err
	}
	if err := h.fresh(ctx); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(h.options.place().operatorDir()+"/state"), h.ListAgain()); err != nil {
		return err
	}
	if err := h.Healthy(ctx); err != nil || h.options.OpenShift == "" {
		return err
	}
	if err := h.each(func(n *node) error { return n.wakeKubelet(ctx) }); err != nil {
		return err
	}
	return h.operate(ctx)
}

// fresh mounts every node's file systems from its template and boots it.
func (h *Hosts) fresh(ctx context.Context) error {
	return on(h.machines(), func(n *node) error {
		if err := h.mount(ctx, n); err != nil {
			return err
		}
		if err := n.boot(); err != nil {
			return err
		}
		return n.up(ctx)
	})
}

// mount makes a node's root: a fresh copy of its template over its etcd over
// the common root file system.
func (h *Hosts) mount(ctx context.Context, n *node) error {
	upper, work, merged := filepath.Join(n.dir, "upper"), filepath.Join(n.dir, "work"), filepath.Join(n.dir, "merged")
	for _, d := range []string{upper, work} {
		if err := os.RemoveAll(d); err != nil {
			return err
		}
	}
	if err := errors.Join(os.MkdirAll(work, 0o755), os.MkdirAll(merged, 0o755)); err != nil {
		return err
	}
	if err := run(ctx, "cp", "--archive", "--sparse=always", "--reflink=auto", n.template(), upper); err != nil {
		return err
	}
	below := h.root
	if n.index < len(h.programs) {
		below = h.programs[n.index] + ":" + below
	}
	layers := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", below, upper, work)
	if err := unix.Mount("overlay", merged, "overlay", 0, layers); err != nil {
		return fmt.Errorf("mounting the root of %s: %w", n.name, err)
	}
	if h.options.SmallTmp {
		if err := unix.Mount("tmpfs", n.path("/tmp"), "tmpfs", 0, "size=1m,mode=1777"); err != nil {
			return fmt.Errorf("mounting the small /tmp of %s: %w", n.name, err)
		}
	}
	switch {
	case h.options.DataMount && !h.spare(n):
		return h.mountOwn(ctx, n, dataDir, n.template()+dataDir)
	case h.options.VarMount:
		err := h.mountOwn(ctx, n, "/var", h.root+"/var", n.template()+"/var")
		if err == nil && h.options.Kubeadm {
			err = n.kubeletFiles()
		}
		return err
	case h.options.Kubeadm:
		return errors.Join(n.emptyBinds(), n.kubeletFiles(), n.linkImages(ctx))
	}
	return errors.Join(n.emptyBinds(), n.linkImages(ctx))
}

// mountOwn puts a folder on a file system of its own, with what is in some others.
func (h *Hosts) mountOwn(ctx context.Context, n *node, dir string, from ...string) error {
	image := filepath.Join(n.dir, "data.img")
	if err := os.RemoveAll(image); err != nil {
		return err
	}
	size := dataSize
	if h.options.Kubeadm {
		size = podsSize
	}
	if err := run(ctx, "truncate", "--size="+size, image); err != nil {
		return err
	}
	if err := run(ctx, "mkfs.ext4", "-q", "-m", "0", image); err != nil {
		return err
	}
	if err := run(ctx, "mount", "-o", "loop", image, n.path(dir)); err != nil {
		return err
	}
	for _, f := range from {
		// The mount point takes the owner and the mode of the directory.
		if err := run(ctx, "cp", "--archive", "--sparse=always", "--no-target-directory", f, n.path(dir)); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) unmount() error { return unmountBelow(filepath.Join(n.dir, "merged")) }

// machines are the nodes with etcd, and those without.
func (h *Hosts) machines() []*node { return slices.Concat(h.nodes, h.spares) }

// spare reports whether a machine began without etcd.
func (h *Hosts) spare(n *node) bool { return slices.Contains(h.spares, n) }

// each runs a function for every node at once and joins their errors.
func (h *Hosts) each(f func(*node) error) error { return on(h.nodes, f) }

func on(nodes []*node, f func(*node) error) error {
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, n := range nodes {
		wg.Go(func() { errs[i] = f(n) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// Healthy waits until every member answers a linearizable read with one and
// the same leader, and every API server that there is says that it is ready. A member of
// which the leader was lost takes some seconds.
func (h *Hosts) Healthy(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	err := until(ctx, func() error { return h.healthyNow(ctx) })
	if err == nil && h.options.Kubeadm {
		err = until(ctx, func() error { return h.apiReady(ctx) })
	}
	if err != nil {
		return fmt.Errorf("the cluster does not get healthy: %w%s", err, h.lastWords())
	}
	return nil
}

func (h *Hosts) healthyNow(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	leaders := make([]uint64, len(h.nodes))
	err := h.each(func(n *node) error {
		c, err := h.client(n)
		if err != nil {
			return err
		}
		defer func() { _ = c.Close() }()
		if _, err := c.Get(ctx, "health"); err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		st, err := c.Status(ctx, n.clientURL())
		if err != nil {
			return fmt.Errorf("%s: %w", n.name, err)
		}
		leaders[n.index] = st.Leader
		return nil
	})
	if err != nil {
		return err
	}
	for _, l := range leaders {
		if l == 0 || l != leaders[0] {
			return fmt.Errorf("leaders %x", leaders)
		}
	}
	return nil
}

// lastWords are the ends of etcd's logs, for an error.
func (h *Hosts) lastWords() string {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	var b strings.Builder
	for _, n := range h.nodes {
		out, err := n.run(ctx, n.runs.last)
		if err != nil {
			out = err.Error()
		}
		fmt.Fprintf(&b, "\n-- %s\n%s", n.name, out)
	}
	return b.String()
}

func (h *Hosts) node(name string) (*node, error) {
	for _, n := range h.machines() {
		if n.name == name {
			return n, nil
		}
	}
	return nil, fmt.Errorf("there is no node %q", name)
}
