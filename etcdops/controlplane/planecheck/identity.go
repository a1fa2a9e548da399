package planecheck

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/sideeffect"
)

// This file compares the name and the address that the kubelet uses with those that its node has.

const kubeadmFlags = "/var/lib/kubelet/kubeadm-flags.env"

// checkNodeName reports a kubelet that the API server refuses, because it uses another name than its certificate has. One that
// has run since before the host was renamed is not refused yet.
func (n kubeletCheck) checkNodeName() {
	certified, renamed := n.FindCertifiedName()
	refused := grep(findSign(n.Details.KubeletLog, logrules.Forbidden), certified)
	if !renamed || len(refused) == 0 || n.isPeersNode(certified) { // That certificate is blamed itself.
		return
	}
	file, flag := n.path(kubeadmFlags), "--hostname-override="+certified
	f := n.report(etcdops.LayerKubelet, "node-name-changed", "node-name", "name", n.KubeletFlags.Name, "certified", certified).
		CiteWords("certs", msg.M("evidence.kubelet-cert", "name", certified)).CiteLog("kubelet", refused)
	// kubeadm names a member after its Node. Any other name may be that of a worker, whose certificate was copied.
	if certified == n.host.Env.Name() && controlplane.IsPlainHost(certified) && !n.KubeletFlags.OverridesName && n.hasKubeadmFlags() {
		f.Act(editFile(file, `s/^KUBELET_KUBEADM_ARGS="/&`+flag+` /`, `KUBELET_KUBEADM_ARGS="`, `KUBELET_KUBEADM_ARGS="`+flag), restartKubelet)
		return
	}
	f.Do = append(f.Do, msg.M("plane.node-name.by-hand", "flag", flag))
}

func (n *node) isPeersNode(name string) bool {
	return n.cluster.anyNode(func(peer *node) bool {
		return peer != n && (strings.EqualFold(peer.host.Host.Hostname, name) || peer.KubeletFlags.Name == name)
	})
}

func (n kubeletCheck) hasKubeadmFlags() bool {
	file, _ := n.File(n.path(kubeadmFlags))
	return file.State == controlplane.FilePresent
}

// warnOfRenaming covers the hosts that were renamed under a running kubelet.
func (c *cluster) warnOfRenaming() (warnings risk.List) {
	for _, n := range c.nodes {
		isReported := slices.ContainsFunc(n.causes, func(f etcdops.Cause) bool { return f.ID == "node-name-changed" })
		if certified, renamed := n.FindCertifiedName(); renamed && !isReported && !n.isPeersNode(certified) && n.runsStaticPods() {
			warnings = append(warnings, risk.New(risk.NodeName, msg.M("threat.node-name", "node", n.Name, "name", n.KubeletFlags.Name, "certified", certified), n.Name))
		}
	}
	return warnings
}

// checkNodeIP reports a --node-ip that the node does not have. A cloud provider may know addresses that no interface has.
func (n kubeletCheck) checkNodeIP() {
	flags := n.KubeletFlags
	stale := slices.DeleteFunc(strings.Split(flags.NodeIP, ","), func(ip string) bool {
		return slices.Contains([]string{"", "0.0.0.0", "::"}, ip) || n.host.HasAddress(ip)
	})
	if len(stale) == 0 || flags.HasCloud || len(n.host.Host.Addresses) == 0 {
		return
	}
	f := n.report(etcdops.LayerKubelet, "node-ip-stale", "node-ip", "address", stale[0]).
		Cite("config", cmp.Or(flags.NodeIPFile, n.Kubelet.Name)+": --node-ip="+flags.NodeIP)
	address, isNear := n.findReplacement(stale[0])
	if flags.NodeIPFile == "" || stale[0] != flags.NodeIP || !controlplane.IsPlainHost(flags.NodeIP) || !controlplane.IsPlainHost(address) {
		f.Do = append(f.Do, msg.M("plane.node-ip.by-hand"))
		return
	}
	script := `s/\(--node-ip[= ]\)` + strings.ReplaceAll(flags.NodeIP, ".", `\.`) + `/\1` + address + "/"
	f.Act(editFile(flags.NodeIPFile, script, "--node-ip="+flags.NodeIP, "--node-ip="+address), restartKubelet)
	if !isNear { // The interface with the old address may only be down.
		f.Declare(sideeffect.New(sideeffect.NodeNetwork, n.Name, "network", "name", kubelet, "old", flags.NodeIP, "new", address))
	}
}

// findReplacement returns the address that takes the place of one which the node has lost, and whether it is in the same
// network: that of the control plane if it is, and else the node's only address there.
func (n *node) findReplacement(lost string) (address string, isNear bool) {
	old, _ := netip.ParseAddr(lost)
	var near []string
	for _, a := range n.host.Host.Addresses {
		ip, _ := netip.ParseAddr(a.IP)
		if network, err := ip.Prefix(a.Bits); err == nil && a.Bits > 0 && !a.Extra && network.Contains(old) {
			near = append(near, a.IP)
		}
	}
	if address = n.findAddress(); len(near) == 1 {
		return near[0], true
	}
	return address, slices.Contains(near, address)
}
