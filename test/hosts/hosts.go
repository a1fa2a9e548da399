//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// ClusterName is what the cluster of every set of hosts is called.
const ClusterName = "nova-e2e"

// Hosts are machines that run.
type Hosts struct {
	Network     *Network
	Workstation *Workstation
	OpenShift   *OpenShift // nil without Options.OpenShift

	kit       *Kit
	options   Options
	nodes     machineList // the machines with etcd
	machines  machineList // these, and then the spare ones
	disks     disks
	members   members
	pods      podInstaller
	debian    string // unpacked Debian packages
	authority *etcdnode.Authority
	program   string // novatui
	archived  map[string]string
	archive   string // its path on every node
}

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
	h.disks, h.debian = disks{o, filepath.Join(base, "root")}, filepath.Join(base, "debian")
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
		h.add(n, layers)
	}
	for i := range o.Spare {
		n := newNode(o.place(), o.nodes()+i)
		n.spare = true
		h.machines = append(h.machines, n)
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

// add adds a machine with etcd, and the layers that have its programs.
func (h *Hosts) add(n *node, layers string) {
	n.layers = layers
	h.nodes, h.machines = append(h.nodes, n), append(h.machines, n)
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
	h.members = members{nodes: h.nodes, authority: h.authority}
	h.Workstation = &Workstation{options: h.options, machines: h.machines}
	h.Network = &Network{nodes: h.nodes, machines: h.machines, workstation: h.Workstation}
	platform, err := h.preparePlatform()
	if err != nil {
		return err
	}
	key, public, err := etcdnode.NewSSHKey("operator")
	if err != nil {
		return err
	}
	system := systemInstaller{options: h.options, machines: h.machines, root: h.disks.root, publicKey: public, platform: platform}
	for _, n := range h.machines {
		hostKey, err := system.lay(n)
		if err != nil {
			return fmt.Errorf("laying %s: %w", n.name, err)
		}
		h.Workstation.knownHosts += n.address + " " + hostKey
	}
	if err := h.Workstation.layHome(key); err != nil {
		return err
	}
	return layNetwork(ctx, h.options.place(), h.machines)
}

// preparePlatform returns what writes etcd, and what runs it, into the template of a node.
func (h *Hosts) preparePlatform() (func(*layer, *node), error) {
	_, serviceKey, err := h.authority.Issue("service accounts")
	if err != nil {
		return nil, err
	}
	switch o := h.options; {
	case o.OpenShift != "":
		installer := &masterInstaller{options: o, nodes: h.nodes, machines: h.machines, authority: h.authority, serviceKey: string(serviceKey)}
		h.OpenShift = &OpenShift{place: o.place(), nodes: h.nodes, members: h.members, installer: installer, running: &h.kit.operators[o.Place]}
		installer.firstCerts, err = installer.missingPairs(h.nodes, nil)
		return installer.layMaster, err
	case o.Distro != "":
		return distroInstaller{options: o, first: h.nodes[0]}.layServer, nil
	case o.blank:
		return func(l *layer, n *node) { layBlankNode(l, n, o) }, nil
	case o.Kubeadm:
		h.pods = podInstaller{options: o, nodes: h.nodes, authority: h.authority, serviceKey: string(serviceKey)}
		return h.pods.layPod, nil
	default:
		return unitInstaller{options: o, nodes: h.nodes, authority: h.authority, debian: h.debian}.layUnit, nil
	}
}

// Down switches everything off and removes it.
func (h *Hosts) Down() error {
	h.kit.dismiss(h.options.place())
	var errs []error
	for _, n := range h.machines {
		errs = append(errs, n.off())
	}
	return errors.Join(append(errs, h.options.place().sweep())...)
}

// Reset gives every node the state of after Start, whatever was done to it,
// and returns when the cluster is healthy.
func (h *Hosts) Reset(ctx context.Context) error {
	h.kit.dismiss(h.options.place())
	if err := on(h.machines, func(n *node) error { return errors.Join(n.off(), n.unmount()) }); err != nil {
		return err
	}
	if err := h.Network.restore(ctx); err != nil {
		return err
	}
	if err := h.fresh(ctx); err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(h.options.place().operatorDir()+"/state"), h.Workstation.ListMachines()); err != nil {
		return err
	}
	if err := h.Healthy(ctx); err != nil || h.options.OpenShift == "" {
		return err
	}
	if err := on(h.nodes, func(n *node) error { return n.wakeKubelet(ctx) }); err != nil {
		return err
	}
	return h.OpenShift.operate(ctx)
}

// fresh mounts every node's file systems from its template and boots it.
func (h *Hosts) fresh(ctx context.Context) error {
	return on(h.machines, func(n *node) error {
		if err := h.disks.mount(ctx, n); err != nil {
			return err
		}
		if err := n.boot(); err != nil {
			return err
		}
		return n.up(ctx)
	})
}

// Healthy waits until every member answers a linearizable read with one and
// the same leader, and every API server that there is says that it is ready. A member of
// which the leader was lost takes some seconds.
func (h *Hosts) Healthy(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bootTime)
	defer cancel()
	err := until(ctx, func() error { return h.members.healthyNow(ctx) })
	if err == nil && h.options.Kubeadm {
		err = until(ctx, func() error { return h.apiReady(ctx) })
	}
	if err != nil {
		return fmt.Errorf("the cluster does not get healthy: %w%s", err, h.nodes.lastWords())
	}
	return nil
}
