package planecheck

import (
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/risk"
)

// findRunningUpgrade returns a node on which kubeadm is upgrading the control plane; empty if there is none.
func (c *cluster) findRunningUpgrade() string {
	for _, n := range c.nodes {
		if n.Upgrade.IsRunning {
			return n.Name
		}
	}
	return ""
}

// warnOfUpgrades names each upgrade that has not ended, and for one that was interrupted the command that finishes it. The
// first node applies a version to the cluster, and the others follow it.
func (c *cluster) warnOfUpgrades() (warnings risk.List) {
	for _, n := range c.nodes {
		u := n.Upgrade
		command := "kubeadm upgrade apply " + u.To
		if c.anyNode(func(peer *node) bool { return peer.Upgrade.To == "" && peer.manifests.findVersion() == u.To }) {
			command = "kubeadm upgrade node"
		}
		switch {
		case u.IsRunning:
			warnings = append(warnings, risk.New(risk.InProgress, msg.M("threat.upgrade-running", "node", n.Name), n.Name))
		case u.To != "":
			warnings = append(warnings, risk.New(risk.Upgrade, msg.M("threat.upgrade-interrupted", "node", n.Name, "from", u.From, "to", u.To, "command", command), n.Name))
		}
	}
	return warnings
}
