package guard

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
	"github.com/novatui/novatui/workflows/query"
)

// RequireJoinSource blocks where no peer can be the pattern of a kubeadm node, for the reason lack, and gives kubeadm's own way.
func RequireJoinSource(node, peer string, lack msg.Msg) Rule {
	return Rule{ID: "join-platform", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		switch {
		case f.Platform().Traits().JoinedBy == "": // Any healthy member will do.
			return Pass(msg.M("guard.join-platform.pass"))
		case lack.Zero():
			return Pass(msg.M("guard.join-platform.peer", "node", peer))
		}
		said := msg.M("guard.join-platform.kubeadm", "node", node, "lack", lack, "print", msg.M("diagnosis.do.print-join"))
		if m, listed := f.MemberOf(node); listed {
			n, _ := f.NodeByName(node)
			remove := msg.M("diagnosis.do.remove-old-member", f.WithEtcdctl("detail", m.ID, "hostname", n.KubernetesName())...)
			if !v.Quorum.Holds { // No member can be removed.
				remove = msg.M("diagnosis.do.data-of-others-first")
			}
			said = msg.M("guard.join-platform.kubeadm-again", "node", node, "lack", lack, "print", msg.M("diagnosis.do.print-join"), "remove", remove)
		}
		return Block(said)
	}}
}

// RequireNoEtcd blocks unless the machine is new and empty. What runs there, or has data, is repaired and not set up
// anew.
func RequireNoEtcd(node string) Rule {
	return Rule{ID: "no-etcd", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		n, _ := f.NodeByName(node)
		other := findSameMachine(f, n)
		switch {
		case !n.Reachable:
			return Pass(msg.M("guard.no-etcd.pass", "node", node)) // hosts-reachable speaks of it
		case other != "":
			return Block(msg.M("guard.identity.twice", "node", node, "other", other)).WithFact("machine id %s", n.Host.MachineID)
		case n.Endpoint.Answers || n.Service.Up() || len(n.Running) > 0:
			return Block(msg.M("guard.no-etcd.runs", "node", node))
		case n.Data.Error != "":
			return Block(msg.M("guard.data-dir-sane.unread", "node", node, "path", n.Data.Path)).WithFact("%s", n.Data.Error)
		case n.Data.HasMember:
			return Block(msg.M("guard.no-etcd.data", "node", node, "path", n.Data.Path))
		case n.Data.Exists && !n.Data.Empty:
			return Block(msg.M("guard.data-dir-sane.foreign", "node", node, "path", n.Data.Path))
		}
		return Pass(msg.M("guard.no-etcd.pass", "node", node))
	}}
}

// RequireOthersUp blocks or warns where a member is down, going by the release of helper. Older releases of etcd
// take no new member as long as one is down, newer ones take it when the others are a quorum.
func RequireOthersUp(node string, helper nodeops.NodeFacts, gone []string) Rule {
	return Rule{ID: "others-up", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, m := range v.Members {
			if m.Healthy || m.Member.Learner || m.Member.ID == "" || m.Node == node || isGone(gone, m.Node) {
				continue
			}
			label := query.MemberLabel(m.Member)
			if !helper.Versions.AddsBesideDown() {
				return Block(msg.M("guard.others-up.block", f.WithEtcdctl("member", label, "version", helper.Versions.Etcd, "id", m.Member.ID)...))
			}
			return Warn(msg.M("guard.others-up.warn", "member", label))
		}
		return Pass(msg.M("guard.others-up.pass"))
	}}
}

// RequireOthersUpToRejoin blocks a rejoin that could not be completed. Older releases take no new member as long as
// another one is down. The member would be removed and could not be added again.
func RequireOthersUpToRejoin(node string, helper nodeops.NodeFacts) Rule {
	return Rule{ID: "others-up", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, m := range v.Members {
			if m.Healthy || m.Member.Learner || m.Member.ID == "" || m.Node == node || helper.Versions.AddsBesideDown() {
				continue
			}
			return Block(msg.M("guard.others-up.rejoin", f.WithEtcdctl("member", query.MemberLabel(m.Member), "version", helper.Versions.Etcd, "id", m.Member.ID, "node", node)...))
		}
		return Pass(msg.M("guard.others-up.back"))
	}}
}

// RequireOwnAddress blocks where no URLs can be derived from those of like. Where etcd shall listen on the new
// machine must be known.
func RequireOwnAddress(planned etcdops.Facts, node string, like nodeops.NodeFacts) Rule {
	return Rule{ID: "own-address", Evaluate: func(etcdops.Facts, etcdops.Verdict) Result {
		if like.Node == "" {
			return Pass(msg.M("guard.own-address.none")) // quorum-holds-remove speaks of it
		}
		will, lack := planned.SetUpLike(query.Node(planned, node), like)
		if !lack.Zero() {
			return Block(lack)
		}
		return Pass(msg.M("guard.own-address.pass", "node", node, "name", will.Env.Name(), "urls", will.Env.PeerURLs()))
	}}
}

// ownFlags are the settings that no two members have in common.
var ownFlags = []string{
	"name", "config-file", "initial-advertise-peer-urls", "advertise-client-urls", "listen-peer-urls", "listen-client-urls",
	"cert-file", "key-file", "peer-cert-file", "peer-key-file", "initial-cluster", "initial-cluster-state",
}

// RequirePortableUnit blocks where the unit of like cannot be copied. The unit is taken over as it is, so what
// belongs to one member alone must stand in the env file.
func RequirePortableUnit(like string) Rule {
	return Rule{ID: "unit-settings", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		n, _ := f.NodeByName(like)
		if where := n.Env.Where(); !where.Zero() {
			return Block(msg.M("guard.identity.elsewhere", "node", like, "where", where))
		}
		for _, flag := range ownFlags {
			if value, set := n.Flag(flag); set {
				return Block(msg.M("guard.unit-settings.block", "node", like, "unit", n.Service.Name, "flag", "--"+flag)).WithFact("--%s=%s", flag, value)
			}
		}
		return Pass(msg.M("guard.unit-settings.pass"))
	}}
}

// RequireSameArchitecture blocks where node could not run the binaries of like. The programs are those of another
// machine.
func RequireSameArchitecture(node, like string) Rule {
	return Rule{ID: "architecture", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		own, _ := f.NodeByName(node)
		other, _ := f.NodeByName(like)
		if a, b := own.Host.Arch, other.Host.Arch; a != b && a != "" && b != "" {
			return Block(msg.M("guard.architecture.block", "node", node, "arch", a, "like", like, "other", b))
		}
		return Pass(msg.M("guard.architecture.pass", "arch", own.Host.Arch))
	}}
}

// RequireFreePorts looks at etcd's usual ports, which are those that the machine was asked about. The run looks at
// the right ones before it changes the cluster.
func RequireFreePorts(planned etcdops.Facts, node string, like nodeops.NodeFacts) Rule {
	return Rule{ID: "ports-free", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		n, _ := f.NodeByName(node)
		if will, lack := planned.SetUpLike(query.Node(planned, node), like); lack.Zero() && like.Node != "" {
			if p, taken := n.TakenFor(will); taken {
				return Block(msg.M("guard.ports-free.block", "node", node, "port", p.Port, "process", p.Process))
			}
		}
		return Pass(msg.M("guard.ports-free.pass"))
	}}
}

// CheckClusterSize says how many members may fail afterwards: one more than an odd number of them does not help.
func CheckClusterSize(node string, gone []string) Rule {
	return Rule{ID: "cluster-size", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		voters := 1
		for _, m := range f.Members {
			if !m.Learner && m.Node != node && !isGone(gone, m.Node) {
				voters++
			}
		}
		if voters%2 == 0 {
			return Warn(msg.M("guard.cluster-size.even", "n", voters, "fail", majority.CountSpare(voters)))
		}
		return Pass(msg.M("guard.cluster-size.pass", "n", voters, "fail", majority.CountSpare(voters)))
	}}
}

func isGone(gone []string, node string) bool { return node != "" && slices.Contains(gone, node) }
