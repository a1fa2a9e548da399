package workflows

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// Nothing that can be seen from here tells a machine that is gone for good from one that
// has no power, or whose cable is out. So the operator says it, for each machine by its
// name, and novatui says what would follow if it were not true. What can be seen is only
// that a machine is not gone: it answers, or its etcd does.

// goneGuard begins the id of the guard that asks about one machine: "gone:master-3".
const goneGuard = "gone"

// GonePhrase is what must be typed for a machine to be taken for gone.
func GonePhrase(host string) string { return host + " is gone" }

// gone lists the machines that the request takes for gone: those that a removal is about, or
// those that a plan is to do without.
//
// A rollback does without the machines of the run that it takes back, but for those that are
// back: they have no say in its lease.
func (w *world) gone() []string {
	if u := w.undone; u != nil {
		f, _ := w.now()
		return slices.DeleteFunc(slices.Clone(u.Request.givenUp()), func(node string) bool {
			n, _ := f.NodeByName(node)
			return n.Reachable
		})
	}
	return w.request.givenUp()
}

// givenUp lists the machines that a request takes for gone.
func (r Request) givenUp() []string {
	if r.Procedure == etcdops.ProcedureRemove {
		return r.Nodes
	}
	return r.Gone
}

// Gone lists the machines that a plan takes for gone for good.
func (o Opened) Gone() []string { return o.world().gone() }

// WithoutSay lists the machines that do not count for the majority that grants a run its lease. A backup changes nothing
// that they could be asked about, and is needed most when they are silent.
func (o Opened) WithoutSay() []string {
	if o.Request.Procedure == etcdops.ProcedureBackup {
		return o.Quiet()
	}
	return o.Gone()
}

// Quiet lists the machines that gave no sign of life when a plan was made: those that it takes for
// gone, and others that it can leave alone. No plan repairs a machine that it cannot reach.
func (o Opened) Quiet() []string {
	var quiet []string
	for _, n := range o.Before.Facts.Nodes {
		if n.Silent() {
			quiet = append(quiet, n.Node)
		}
	}
	return quiet
}

// goneRules asks about each of them. A procedure need not ask: they are guards of every plan
// with such a request. A step that relies on a machine being gone asks goneForGood itself
// once more.
func (w *world) goneRules() []rule {
	rules := make([]rule, len(w.gone()))
	for i, host := range w.gone() {
		rules[i] = goneForGood(host)
	}
	return rules
}

// goneForGood: a machine is taken for gone when nothing of it answers and the operator has
// said so. Where only the login fails, the machine may be well and run the old cluster. What
// is named may also be a member whose machine is none of ours: of that one nothing is known.
func goneForGood(host string) rule {
	return rule{goneGuard + ":" + host, func(f etcdops.Facts, v etcdops.Verdict) ruling {
		n, known := f.NodeByName(host)
		id := "lost"
		if _, _, known := oldCluster(f); v.Quorum.Holds {
			id = "holds"
		} else if known && !f.Platform().Traits().Operated {
			id = "told" // see buryOld
		}
		said := typed(msg.M("guard.gone."+id, "node", host)).on("%s", n.Error)
		switch m, listed := memberCalled(f, host); {
		case !known && m.Answers:
			return block(retire(v, m, msg.M("guard.gone.member-serves", "member", memberLabel(m)))).on("%v", m.ClientURLs)
		case !known && listed:
			said = typed(msg.M("guard.gone.stranger", "member", memberLabel(m))).on("%v", m.PeerURLs)
		case !known:
			return pass(msg.M("guard.gone.no-member", "member", host)) // it was removed meanwhile
		case n.Reachable:
			return block(retire(v, m, msg.M("guard.gone.answers", "node", host)))
		case n.Endpoint.Answers:
			return block(retire(v, m, msg.M("guard.gone.serves", "node", host))).on("%s", n.Endpoint.ClientURL)
		case !n.Silent():
			return block(msg.M("guard.gone.access", "node", host, "why", n.WhyNot())).on("%s", n.Error)
		}
		said.phrase = GonePhrase(host)
		return said
	}}
}

// retire adds to the refusal of a machine that works how it leaves the cluster all the same: it may
// have joined by mistake, or be due for replacement. It is switched off first, so the others must
// have quorum without it. Where there is none at all, nobody is told to switch off what is left.
func retire(v etcdops.Verdict, m etcdops.Member, refusal msg.Msg) msg.Msg {
	if !v.Quorum.Holds {
		return refusal
	}
	left := v.Quorum.Healthy
	if slices.ContainsFunc(v.Members, func(o etcdops.MemberVerdict) bool { return o.Member.ID == m.ID && o.Healthy && !o.Member.Learner }) {
		left--
	}
	if left < v.Quorum.Needed {
		return msg.M("guard.gone.retire-later", "refusal", refusal)
	}
	return msg.M("guard.gone.retire", "refusal", refusal)
}

// memberCalled finds the member that a removal names: that of a node, or one on none of the
// nodes, by its name or its id.
func memberCalled(f etcdops.Facts, name string) (etcdops.Member, bool) {
	if _, ok := f.NodeByName(name); ok {
		return f.MemberOf(name)
	}
	i := slices.IndexFunc(f.Members, func(m etcdops.Member) bool { return m.Node == "" && (m.Name == name || m.ID == name) })
	if i < 0 {
		return etcdops.Member{}, false
	}
	return f.Members[i], true
}

// namesakes are the ids of the members on none of the nodes that have one name, which may be the
// lost member and the one in its place: etcd does not mind. No node may be called so.
func namesakes(f etcdops.Facts, name string) (ids []string) {
	if _, ok := f.NodeByName(name); ok {
		return nil
	}
	for _, m := range f.Members {
		if m.Name == name && m.Node == "" {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// silentMembers are the nodes that give no sign of life and have a member.
func silentMembers(f etcdops.Facts) []string {
	return slices.DeleteFunc(silentNodes(f), func(node string) bool {
		_, listed := f.MemberOf(node)
		return !listed
	})
}

// silentNodes are all that give no sign of life. Without quorum nobody confirms that one of them
// was removed before, so whoever founds the cluster anew has to say it of each.
func silentNodes(f etcdops.Facts) []string {
	var nodes []string
	for _, n := range f.Nodes {
		if n.Silent() && !n.Endpoint.Answers {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes
}

// titleOf is the title of a guard. Those that are asked about one machine each share theirs.
func titleOf(guard string) msg.Msg {
	kind, _, _ := strings.Cut(guard, ":")
	return msg.M("guard." + kind + ".title")
}
