package workflows

import (
	"errors"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
)

// identityHolds: the node is the one we mean. Its machine id is the one it had
// when the plan was made, no other node has the same, and the env file, the
// membership and the certificates agree on its name and peer URL. Mapping goes
// by peer URL, since member names and host names need not match.
func (w *world) identityHolds(nodes []string) rule {
	return rule{"identity", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			if !n.Reachable {
				return block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot()))
			}
			if then := w.node(n.Node).Host.MachineID; then != "" && n.Host.MachineID != then {
				return block(msg.M("guard.identity.machine", "node", n.Node)).on("machine-id=%s was=%s", n.Host.MachineID, then)
			}
			if other := sameMachine(f, n); other != "" {
				return block(msg.M("guard.identity.twice", "node", n.Node, "other", other)).on("machine id %s", n.Host.MachineID)
			}
			if r, wrong := envAgrees(f, n, w.newData()); wrong {
				return r
			}
			if names := w.addressSettings(n.Node); len(names) > 0 && !n.Env.WhereOf(names).Zero() {
				return block(msg.M("guard.identity.elsewhere", "node", n.Node, "where", n.Env.WhereOf(names)))
			}
			if m, _ := f.MemberOf(n.Node); w.newData() {
				if _, other := n.OtherPeerURL(m); other {
					return block(msg.M("guard.identity.peer-url", "node", n.Node, "env", n.Env.PeerURLs(), "member", m.PeerURLs))
				}
			}
		}
		return pass(msg.M("guard.identity.pass"))
	}}
}

// newData reports whether members get their data anew, and with them the peer URL of their
// settings. What starts with its data keeps the one that the cluster knows.
func (w *world) newData() bool {
	return slices.Contains([]etcdops.Procedure{
		etcdops.ProcedureRejoin, etcdops.ProcedureJoin, etcdops.ProcedureReaddress, etcdops.ProcedureRestore, etcdops.ProcedureSalvage,
		etcdops.ProcedurePractice,
	}, w.request.Procedure)
}

// sameMachine finds another node with the same boot id: one machine under two
// names. (Machine ids alone are often shared by cloned virtual machines.)
func sameMachine(f etcdops.Facts, n etcdops.NodeFacts) string {
	for _, o := range f.Nodes {
		if o.Node != n.Node && o.Reachable && o.Root == n.Root && n.Host.BootID != "" && o.Host.BootID == n.Host.BootID {
			return o.Node
		}
	}
	return ""
}

// envAgrees compares the settings with the unit and the membership. A member that starts with the
// data it has may be known by a name that its node had while the data of two were exchanged.
func envAgrees(f etcdops.Facts, n etcdops.NodeFacts, newData bool) (ruling, bool) {
	switch {
	case n.Env.Path == "": // the look was cut off before it came there
		return block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot())), true
	case !n.Env.Exists && len(n.Env.From) == 0 || n.Env.Error != "":
		return block(msg.M("guard.identity.env", "node", n.Node, "path", n.Env.Path)).on("%s", n.Env.Error), true
	case n.Env.Skipped != "" && (n.Env.Name() == "" || len(n.Env.PeerURLs()) == 0):
		return block(msg.M("guard.identity.skipped", "node", n.Node, "path", n.Env.Path, "name", n.Env.Skipped)), true
	case n.Env.Name() == "":
		return block(msg.M("guard.identity.name", "node", n.Node, "path", n.Env.Path)), true
	case len(n.Env.PeerURLs()) == 0:
		return block(msg.M("guard.identity.peer", "node", n.Node, "path", n.Env.Path)), true
	}
	if flag := overruled(n); flag != "" {
		return block(msg.M("guard.identity.flag", "node", n.Node, "flag", flag, "path", n.Env.Path, "unit", n.Service.Name)).on("ExecStart %v", n.Service.Args), true
	}
	return memberAgrees(f, n, newData)
}

// memberAgrees compares the settings with the membership.
func memberAgrees(f etcdops.Facts, n etcdops.NodeFacts, newData bool) (ruling, bool) {
	for _, m := range f.Members {
		sharesURL := slices.ContainsFunc(m.PeerURLs, func(u string) bool { return slices.Contains(n.Env.PeerURLs(), u) }) || n.BecomesMember(m)
		switch {
		case sharesURL && m.Name != "" && m.Name != n.Env.Name() && (newData || m.Node == n.Node || m.Node == ""):
			return block(msg.M("guard.identity.other-name", "node", n.Node, "env", n.Env.Name(), "member", m.Name)), true
		case !sharesURL && m.Name == n.Env.Name() && m.Node != n.Node:
			return block(msg.M("guard.identity.other-peer", f.WithEtcdctl("node", n.Node, "env", n.Env.PeerURLs(), "member", m.PeerURLs, "id", m.ID)...)), true
		}
	}
	return ruling{}, false
}

// overruled finds a setting of the unit's command line because of which the env file
// does not tell who the member is and where its data lie: everything known of them,
// and everything done to them, would be about something else.
func overruled(n etcdops.NodeFacts) string {
	if _, set := n.Flag("config-file"); set && len(n.Env.From) == 0 { // nobody could read it
		return "--config-file"
	}
	for _, s := range [][2]string{
		{"name", n.Env.Name()}, {"data-dir", n.Env.DataDir()}, {"wal-dir", n.Env.WALDir()},
		{"initial-advertise-peer-urls", strings.Join(n.Env.PeerURLs(), ",")},
	} {
		value, set := n.Flag(s[0])
		if set && !strings.Contains(value, "$") && strings.TrimRight(value, "/") != strings.TrimRight(s[1], "/") {
			return "--" + s[0] + "=" + value
		}
	}
	return ""
}

// canBeTold: a member that joins is told so for its first start. Where its settings are flags, they are
// given to it with its command, which must be etcd's own.
func canBeTold(node string) rule {
	return rule{"first-start", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		n, _ := f.NodeByName(node)
		if h, err := f.Host(node); err == nil && !h.Settings().TakeFlags() {
			return block(msg.M("guard.first-start.block", "node", node, "unit", n.Service.Name)).on("ExecStart %v", n.Service.Args)
		}
		return pass(msg.M("guard.first-start.pass"))
	}}
}

// envTakesEffect: etcd must take from the env file what the run writes there. It does
// not start where its unit's command line has the same setting, and that would show
// only after the old membership, or the old data, are gone.
func envTakesEffect(nodes []string) rule {
	return rule{"env-effect", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			if flag := n.Doubled(); flag != "" {
				return block(msg.M("guard.identity.flag", "node", n.Node, "flag", "--"+flag, "path", n.Env.Path, "unit", n.Service.Name))
			}
		}
		if f.Platform().Traits().Operated {
			return pass(msg.M("guard.env-effect.operated"))
		}
		return pass(msg.M("guard.env-effect.pass"))
	}}
}

// changeable: each node must let the run do there what it has to, also in its last step.
func changeable(nodes []string) rule {
	return rule{"changeable", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			if n.Needs.Lacks != "" {
				return block(msg.M("guard.changeable.lacks", "node", n.Node, "program", n.Needs.Lacks))
			}
			if place := n.Needs.Locked; place != "" {
				return block(msg.M("guard.changeable.locked", "node", n.Node, "path", place, "quoted", etcdops.Quoted(place)))
			}
		}
		return pass(msg.M("guard.changeable.pass"))
	}}
}

// dataDirSane: absolute, no system folder, holds member/ or is empty, and
// nothing else's.
func dataDirSane(nodes []string) rule {
	return rule{"data-dir-sane", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			dir := n.Env.DataDir()
			if err := etcdops.ValidateDataDir(dir); err != nil {
				return block(msg.M("guard.data-dir-sane.path", "node", n.Node, "why", firstLine(err))).on("ETCD_DATA_DIR=%q", dir)
			}
			if wal := n.Env.WALDir(); wal != "" {
				if err := etcdops.ValidateDataDir(wal); err != nil {
					return block(msg.M("guard.data-dir-sane.path", "node", n.Node, "why", firstLine(err))).on("ETCD_WAL_DIR=%q", wal)
				}
			}
			switch {
			case n.Env.Volume.Unmounted:
				return block(msg.M("guard.data-dir-sane.unmounted", "node", n.Node, "dir", dir))
			case n.Data.Error != "":
				return block(msg.M("guard.data-dir-sane.unread", "node", n.Node, "path", dir)).on("%s", n.Data.Error)
			case n.ForeignDataDir():
				return block(msg.M("guard.data-dir-sane.foreign", "node", n.Node, "path", dir))
			}
		}
		return pass(msg.M("guard.data-dir-sane.pass"))
	}}
}

// spaceFor: room on the file system of the data directory for what the
// procedure will put there, in bytes, beside a tenth of head room.
func spaceFor(nodes []string, need func(f etcdops.Facts, n etcdops.NodeFacts) int64) rule {
	return rule{"space", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			want := need(f, n) + need(f, n)/10
			if n.Data.FreeBytes < want {
				return block(msg.M("guard.space.block", "node", n.Node, "need", bytesText(want), "free", bytesText(n.Data.FreeBytes))).
					on("%s: free=%d needed=%d", n.Data.Path, n.Data.FreeBytes, want)
			}
			if n.Data.FreeInodes >= 0 && n.Data.FreeInodes < 64 {
				return block(msg.M("guard.space.inodes", "node", n.Node, "n", n.Data.FreeInodes))
			}
		}
		return pass(msg.M("guard.space.pass"))
	}}
}

// stoppedFirst: nothing is moved before the unit is down and masked, no
// process holds the directory and etcd's ports are closed. The step before has
// proved it; this looks again right before the move.
func stoppedFirst(node string) rule {
	return rule{"stopped-first", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		n, _ := f.NodeByName(node)
		switch {
		case !n.Reachable:
			return block(msg.M("guard.identity.unseen", "node", node, "why", n.WhyNot()))
		case !n.Service.Down():
			return block(msg.M("guard.stopped-first.unit", "node", node, "state", n.Service.Words()))
		case !n.Service.Held:
			return block(msg.M("guard.stopped-first.mask", "node", node))
		case len(n.Data.Holders) > 0:
			return block(msg.M("guard.stopped-first.held", "node", node, "path", n.Data.Path)).on("pids %v", n.Data.Holders)
		}
		for _, p := range n.Ports {
			if p.Listening && p.Use != "metrics" {
				return block(msg.M("guard.stopped-first.port", "node", node, "port", p.Port, "process", p.Process))
			}
		}
		return pass(msg.M("guard.stopped-first.pass", "node", node))
	}}
}

// sameCluster: every node's settings describe one and the same cluster.
func sameCluster() rule {
	return rule{"same-cluster", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		var first etcdops.NodeFacts
		for _, n := range f.Nodes {
			if !n.Reachable || f.SetUpAgain(n) {
				continue
			}
			if first.Node == "" {
				first = n
			}
			// kubeadm drops the token when it writes a manifest again, one node at a time.
			// A node that was away during a restore still has the token of before.
			token, _ := n.Env.Founded()
			if other, _ := first.Env.Founded(); !f.Platform().Traits().ListsMembersOfThen && token != other {
				return block(msg.M("guard.same-cluster.token", "node", n.Node, "other", first.Node)).
					on("%q / %q", n.Env.Token(), first.Env.Token())
			}
			own := strings.Split(n.Env.InitialCluster(), ",")
			if other := disagrees(f, n, first, own); other != "" {
				return block(msg.M("guard.same-cluster.members", "node", n.Node, "other", other)).
					on("%q / %q", n.Env.InitialCluster(), first.Env.InitialCluster())
			}
			for _, url := range n.Env.PeerURLs() {
				if !slices.Contains(own, n.Env.Name()+"="+url) {
					return block(msg.M("guard.same-cluster.self", "node", n.Node, "entry", n.Env.Name()+"="+url)).on("%q", n.Env.InitialCluster())
				}
			}
		}
		if first.Node == "" {
			return block(msg.M("guard.same-cluster.none"))
		}
		return pass(msg.M("guard.same-cluster.pass"))
	}}
}

// disagrees names a node whose settings tell of another cluster than those of n, which
// list the members own. Where a node only lists the members of the day on which it joined,
// as kubeadm leaves it, none of them may be another one than the node of that name.
func disagrees(f etcdops.Facts, n, first etcdops.NodeFacts, own []string) string {
	if !f.Platform().Traits().ListsMembersOfThen {
		// A node that was away while members were added or removed has a part of the list, or
		// more than it. So has one that once founded a cluster of its own: its data tell.
		others := strings.Split(first.Env.InitialCluster(), ",")
		more, less := without(own, others), without(others, own)
		if len(more) > 0 && len(less) > 0 || len(more)+len(less) > 0 && diagnosis.TwoClusters(n, first) {
			return first.Node
		}
		return ""
	}
	for _, o := range f.Nodes {
		for _, entry := range own {
			name, url, _ := strings.Cut(entry, "=")
			// It may have got another address since.
			if o.Reachable && name == o.Env.Name() && !slices.Contains(o.Env.PeerURLs(), url) && !diagnosis.OneCluster(n, o) {
				return o.Node
			}
		}
	}
	return ""
}

// bytesText is a size for people.
func bytesText(n int64) msg.Msg { return etcdops.SizeText(n) }

// firstLine is an error's innermost text, which is the one that tells.
func firstLine(err error) string {
	for {
		inner := errors.Unwrap(err)
		if inner == nil {
			line, _, _ := strings.Cut(err.Error(), "\n")
			return line
		}
		err = inner
	}
}
