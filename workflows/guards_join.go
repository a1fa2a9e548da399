package workflows

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// joinsByItself: kubeadm brings a master into the cluster with everything that belongs to it,
// of which etcd is one part. Done in halves it would not know its own machine.
func joinsByItself(node string) rule {
	return rule{"join-platform", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		if f.Platform().Traits().JoinedBy == "" {
			return pass(msg.M("guard.join-platform.pass"))
		}
		said := msg.M("guard.join-platform.kubeadm", "node", node, "print", msg.M("diagnosis.do.print-join"))
		if m, listed := f.MemberOf(node); listed {
			n, _ := f.NodeByName(node)
			said = msg.M("guard.join-platform.kubeadm-again", "node", node, "print", msg.M("diagnosis.do.print-join"),
				"remove", msg.M("diagnosis.do.remove-old-member", f.WithEtcdctl("detail", m.ID, "hostname", n.KubernetesName())...))
		}
		return block(said)
	}}
}

// noEtcd: what runs there, or has data, is repaired and not set up anew.
func noEtcd(node string) rule {
	return rule{"no-etcd", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		n, _ := f.NodeByName(node)
		other := sameMachine(f, n)
		switch {
		case !n.Reachable:
			return pass(msg.M("guard.no-etcd.pass", "node", node)) // hosts-reachable speaks of it
		case other != "":
			return block(msg.M("guard.identity.twice", "node", node, "other", other)).on("machine id %s", n.Host.MachineID)
		case n.Endpoint.Answers || n.Service.Up() || len(n.Running) > 0:
			return block(msg.M("guard.no-etcd.runs", "node", node))
		case n.Data.Error != "":
			return block(msg.M("guard.data-dir-sane.unread", "node", node, "path", n.Data.Path)).on("%s", n.Data.Error)
		case n.Data.HasMember:
			return block(msg.M("guard.no-etcd.data", "node", node, "path", n.Data.Path))
		case n.Data.Exists && !n.Data.Empty:
			return block(msg.M("guard.data-dir-sane.foreign", "node", node, "path", n.Data.Path))
		}
		return pass(msg.M("guard.no-etcd.pass", "node", node))
	}}
}

// othersUp: older releases of etcd take no new member as long as one is down, newer ones take it
// when the others are a quorum.
func (w joining) othersUp(node string) rule {
	return rule{"others-up", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		helper, _ := w.joinHelper(node)
		for _, m := range v.Members {
			if m.Healthy || m.Member.Learner || m.Member.ID == "" || m.Node == node || w.givenUp(m.Node) {
				continue
			}
			label := memberLabel(m.Member)
			if !helper.Versions.AddsBesideDown() {
				return block(msg.M("guard.others-up.block", f.WithEtcdctl("member", label, "version", helper.Versions.Etcd, "id", m.Member.ID)...))
			}
			return warn(msg.M("guard.others-up.warn", "member", label))
		}
		return pass(msg.M("guard.others-up.pass"))
	}}
}

// comesBack: older releases take no new member as long as another one is down. The member would
// be removed and could not be added again.
func (w *world) comesBack(node string) rule {
	return rule{"others-up", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		helper, _ := w.joinHelper(node)
		for _, m := range v.Members {
			if m.Healthy || m.Member.Learner || m.Member.ID == "" || m.Node == node || helper.Versions.AddsBesideDown() {
				continue
			}
			return block(msg.M("guard.others-up.rejoin", f.WithEtcdctl("member", memberLabel(m.Member), "version", helper.Versions.Etcd, "id", m.Member.ID, "node", node)...))
		}
		return pass(msg.M("guard.others-up.back"))
	}}
}

// ownAddress: where etcd shall listen on the new machine must be known.
func (w joining) ownAddress(node string, like etcdops.NodeFacts) rule {
	return rule{"own-address", func(etcdops.Facts, etcdops.Verdict) ruling {
		if like.Node == "" {
			return pass(msg.M("guard.own-address.none")) // quorum-holds-remove speaks of it
		}
		will, lack := w.base.Facts.SetUpLike(w.node(node), like)
		if !lack.Zero() {
			return block(lack)
		}
		return pass(msg.M("guard.own-address.pass", "node", node, "name", will.Env.Name(), "urls", will.Env.PeerURLs()))
	}}
}

// ownFlags are the settings that no two members have in common.
var ownFlags = []string{
	"name", "config-file", "initial-advertise-peer-urls", "advertise-client-urls", "listen-peer-urls", "listen-client-urls",
	"cert-file", "key-file", "peer-cert-file", "peer-key-file", "initial-cluster", "initial-cluster-state",
}

// unitSettings: the unit is taken over as it is, so what belongs to one member alone must stand
// in the env file.
func unitSettings(like string) rule {
	return rule{"unit-settings", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		n, _ := f.NodeByName(like)
		if where := n.Env.Where(); !where.Zero() {
			return block(msg.M("guard.identity.elsewhere", "node", like, "where", where))
		}
		for _, flag := range ownFlags {
			if value, set := n.Flag(flag); set {
				return block(msg.M("guard.unit-settings.block", "node", like, "unit", n.Service.Name, "flag", "--"+flag)).on("--%s=%s", flag, value)
			}
		}
		return pass(msg.M("guard.unit-settings.pass"))
	}}
}

// architecture: the programs are those of another machine.
func architecture(node, like string) rule {
	return rule{"architecture", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		own, _ := f.NodeByName(node)
		other, _ := f.NodeByName(like)
		if a, b := own.Host.Arch, other.Host.Arch; a != b && a != "" && b != "" {
			return block(msg.M("guard.architecture.block", "node", node, "arch", a, "like", like, "other", b))
		}
		return pass(msg.M("guard.architecture.pass", "arch", own.Host.Arch))
	}}
}

// portsFree looks at etcd's usual ports, which are those that the machine was asked about. The
// run looks at the right ones before it changes the cluster.
func (w joining) portsFree(node string, like etcdops.NodeFacts) rule {
	return rule{"ports-free", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		n, _ := f.NodeByName(node)
		if will, lack := w.base.Facts.SetUpLike(w.node(node), like); lack.Zero() && like.Node != "" {
			if p, taken := n.TakenFor(will); taken {
				return block(msg.M("guard.ports-free.block", "node", node, "port", p.Port, "process", p.Process))
			}
		}
		return pass(msg.M("guard.ports-free.pass"))
	}}
}

// versionsBeside is versionsFit without the machine that gets the programs of another one.
func versionsBeside(node string) rule {
	fit := versionsFit()
	return rule{fit.id, func(f etcdops.Facts, v etcdops.Verdict) ruling {
		f.Nodes = slices.DeleteFunc(slices.Clone(f.Nodes), func(n etcdops.NodeFacts) bool { return n.Node == node })
		return fit.ask(f, v)
	}}
}

// clusterSize says how many members may fail afterwards: one more than an odd number of them
// does not help.
func (w joining) clusterSize(node string) rule {
	return rule{"cluster-size", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		voters := 1
		for _, m := range f.Members {
			if !m.Learner && m.Node != node && !w.givenUp(m.Node) {
				voters++
			}
		}
		if voters%2 == 0 {
			return warn(msg.M("guard.cluster-size.even", "n", voters, "fail", (voters-1)/2))
		}
		return pass(msg.M("guard.cluster-size.pass", "n", voters, "fail", (voters-1)/2))
	}}
}

// sameAsBefore reports whether no member came or went since the facts that w rests on.
func (w rolling) sameAsBefore(f etcdops.Facts) bool {
	return strings.Join(memberIDs(f), " ") == strings.Join(memberIDs(w.base.Facts), " ")
}
