package workflows

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/workflows/engine"
)

// ruling is what a rule says about the facts.
type ruling struct {
	result engine.GuardResult
	reason msg.Msg
	fact   string
	// typed blocks may be overridden by typing Override.
	typed bool
	// phrase is what must be typed; empty: OverridePhrase.
	phrase string
}

func pass(reason msg.Msg) ruling  { return ruling{result: engine.Pass, reason: reason} }
func warn(reason msg.Msg) ruling  { return ruling{result: engine.Warn, reason: reason} }
func block(reason msg.Msg) ruling { return ruling{result: engine.Block, reason: reason} }
func typed(reason msg.Msg) ruling {
	return ruling{result: engine.Block, reason: reason, typed: true}
}

// on attaches the fact that a ruling rests on.
func (r ruling) on(format string, args ...any) ruling {
	r.fact = fmt.Sprintf(format, args...)
	return r
}

// rule is a guard before it is given a world: its id, and what it says of the facts.
type rule struct {
	id  string
	ask func(f etcdops.Facts, v etcdops.Verdict) ruling
}

// guards makes rules into guards of a plan.
func (w *world) guards(rules ...rule) []engine.Guard {
	guards := make([]engine.Guard, len(rules))
	for i, r := range rules {
		guards[i] = w.guard(r)
	}
	return guards
}

// guard makes a rule into a guard of a plan. The phrase
// that overrides a typed block is the rule's id and the cluster's name, so that
// it cannot be typed by habit.
func (w *world) guard(r rule) engine.Guard {
	title := titleOf(r.id)
	return engine.Guard{ID: r.id, Title: title, Check: func() engine.Finding {
		f, v := w.now()
		said := w.addUninspected(r.id, r.ask(f, v))
		finding := engine.Finding{ID: r.id, Title: title, Result: said.result, Reason: said.reason, Fact: said.fact}
		if said.typed {
			finding.Override = cmp.Or(said.phrase, OverridePhrase(r.id, f.Config.Cluster))
		}
		return finding
	}}
}

// factsOn gives the facts of nodes. One that the facts do not have is one of which
// nothing is known.
func factsOn(f etcdops.Facts, nodes []string) []etcdops.NodeFacts {
	all := make([]etcdops.NodeFacts, len(nodes))
	for i, node := range nodes {
		if n, known := f.NodeByName(node); known {
			all[i] = n
		} else {
			all[i] = etcdops.NodeFacts{Node: node}
		}
	}
	return all
}

// OverridePhrase is what must be typed to go on against a guard.
func OverridePhrase(guard, cluster string) string { return guard + " " + cluster }

// memberDown: a restart is for members that are down.
func memberDown(nodes []string) rule {
	return rule{"member-down", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		for _, node := range nodes {
			m, ok := v.MemberOn(node)
			if ok && (m.Healthy || m.State == etcdops.StateNoQuorum) {
				return block(msg.M("guard.member-down.up", "member", m.Member.Name, "node", node, "state", stateText(m.State)))
			}
		}
		return pass(msg.M("guard.member-down.pass", "nodes", nodes))
	}}
}

// removeHealthy: never remove or wipe a healthy member.
func removeHealthy(node string) rule {
	return rule{"remove-healthy", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		m, ok := v.MemberOn(node)
		switch {
		case !ok, m.State == etcdops.StateNoEtcd:
			return pass(msg.M("guard.remove-healthy.none", "node", node))
		case m.Healthy:
			return block(msg.M("guard.remove-healthy.block", "member", m.Member.Name, "node", node))
		}
		return pass(msg.M("guard.remove-healthy.pass", "member", m.Member.Name, "state", stateText(m.State)))
	}}
}

// quorumHoldsRemove: the rest, counted as healthy voters, must be a quorum of
// the membership without the node's member. etcd itself accepts the removal of
// one of two healthy members (measured), so the rule has to be ours.
func quorumHoldsRemove(node string) rule {
	return rule{"quorum-holds-remove", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		return quorumWithout(v, func(m etcdops.MemberVerdict) bool { return m.Node == node && node != "" })
	}}
}

// quorumWithout judges the cluster as it would be without some members.
func quorumWithout(v etcdops.Verdict, goes func(etcdops.MemberVerdict) bool) ruling {
	if v.State == etcdops.ClusterReplaced {
		return block(msg.M("guard.quorum-holds-remove.no-objects"))
	}
	if len(v.Members) == 1 && v.Quorum.Voters == 1 && v.State != etcdops.ClusterUnknown && goes(v.Members[0]) {
		return block(msg.M("guard.quorum-holds-remove.only"))
	}
	if !v.Quorum.Holds {
		said := "lost"
		if v.State == etcdops.ClusterUnknown {
			said = "unseen"
		}
		return block(msg.M("guard.quorum-holds-remove."+said, "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
	}
	voters, healthy := 0, 0
	for _, m := range v.Members {
		if m.Member.Learner || m.Member.ID == "" || goes(m) { // without an id it is no member
			continue
		}
		voters++
		if m.Healthy {
			healthy++
		}
	}
	needed := voters/2 + 1
	if healthy < needed {
		return block(msg.M("guard.quorum-holds-remove.block", "healthy", healthy, "needed", needed))
	}
	return pass(msg.M("guard.quorum-holds-remove.pass", "healthy", healthy, "needed", needed)).
		on("healthy=%d voters=%d needed=%d", healthy, voters, needed)
}

// oneAtATime: no membership change while an unstarted member or a learner of
// another node is pending.
func oneAtATime(node string) rule {
	return rule{"one-at-a-time", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, m := range f.Members {
			if m.Node != node && (m.Unstarted() || m.Learner) {
				return block(msg.M("guard.one-at-a-time.block", f.WithEtcdctl("member", memberLabel(m), "id", m.ID)...)).
					on("member=%s started=%t learner=%t", m.ID, !m.Unstarted(), m.Learner)
			}
		}
		return pass(msg.M("guard.one-at-a-time.pass"))
	}}
}

// causeOutsideData: while a cause outside the data is open on the node, taking
// its data away would not help.
// mended are causes that the run itself takes away.
func causeOutsideData(nodes []string, mended ...string) rule {
	return rule{"cause-outside-data", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		for _, c := range v.Causes {
			if c.ID == "stopped-by-supervisor" && len(diagnosis.DataCauses(v, c.Node)) > 0 {
				continue // a mask; the run holds the unit down itself, and lets it start on good data
			}
			if c.Outside && !slices.Contains(mended, c.ID) && c.Confidence != etcdops.Possible && (c.Node == "" || slices.Contains(nodes, c.Node)) {
				return typed(msg.M("guard.cause-outside-data.block", "node", c.Node, "cause", c.Title)).on("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		return pass(msg.M("guard.cause-outside-data.pass"))
	}}
}

// dataCause: what destroys a member's data needs positive evidence that they
// are broken, lost or foreign.
func dataCause(node string) rule {
	return rule{"data-cause", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		for _, c := range v.CausesOn(node) {
			if c.Data && c.Confidence != etcdops.Possible {
				return pass(msg.M("guard.data-cause.pass", "node", node, "cause", c.Title)).on("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		return typed(msg.M("guard.data-cause.block", "node", node, "restart", couldRestart(f, v, node)))
	}}
}

// logGone: a listed member whose data directory or WAL is gone is never simply
// started: a former leader would come up looking sound, having forgotten what
// it had acknowledged (docs/etcd.md, "A member whose log is gone").
func logGone(nodes []string) rule {
	return rule{"log-gone", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		unseen := ""
		for _, n := range factsOn(f, nodes) {
			if !n.Reachable {
				continue // hosts-reachable speaks of it
			}
			if n.Data.Error != "" || n.WAL.Error != "" {
				if n.Error != "" { // another look may tell more
					return typed(msg.M("guard.log-gone.cut-off", "node", n.Node)).on("%s", n.Error)
				}
				unseen = n.Node
				continue
			}
			if m, _ := v.MemberOn(n.Node); m.LogGone {
				return block(msg.M("guard.log-gone.block", "member", m.Member.Name, "node", n.Node, "dir", n.WAL.Path, "rejoin", couldRejoin(f, v, n.Node))).
					on("%s: exists %t, wal files %t", n.Data.Path, n.Data.Exists, n.WAL.HasWAL)
			}
		}
		if unseen != "" {
			return warn(msg.M("guard.log-gone.unseen", "node", unseen))
		}
		return pass(msg.M("guard.log-gone.pass"))
	}}
}

// oneHistory: a member is never started into a cluster that was founded anew under the
// ids of its own: raft would take the two logs for one.
func oneHistory(nodes []string) rule {
	return rule{"one-history", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, node := range diagnosis.Strangers(f) {
			if slices.Contains(nodes, node) {
				return block(msg.M("guard.one-history.block", "node", node))
			}
		}
		return pass(msg.M("guard.one-history.pass"))
	}}
}

// hostsReachable: everything that a procedure counts on must answer.
func hostsReachable(nodes []string) rule { return reachableOr("block", nodes) }

// clusterReachable is hostsReachable for what replaces the whole cluster: a host that
// is gone for good would block it for ever, so it says how to leave that one out. Its
// member is then a stranger, of whom old-majority-dead wants to know that it is off.
func clusterReachable(all []string) rule { return reachableOr("gone", all) }

func reachableOr(say string, nodes []string) rule {
	return rule{"hosts-reachable", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			switch {
			case n.Silent():
				return block(msg.M("guard.hosts-reachable."+say, "node", n.Node)).on("%s", n.Error)
			case !n.Reachable:
				return block(msg.M("guard.hosts-reachable.access", "node", n.Node, "why", n.WhyNot())).on("%s", n.Error)
			}
		}
		return pass(msg.M("guard.hosts-reachable.pass", "n", len(nodes)))
	}}
}

// notInconsistent: restarting a member whose data differ would hide the
// difference, not mend it.
func notInconsistent(nodes []string) rule {
	return rule{"data-differ", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		for _, node := range nodes {
			if m, _ := v.MemberOn(node); m.State == etcdops.StateInconsistent {
				return block(msg.M("guard.data-differ.block", "member", m.Member.Name, "rejoin", couldRejoin(f, v, node)))
			}
		}
		return pass(msg.M("guard.data-differ.pass"))
	}}
}

// usefulRestart warns where the causes say that a restart will hardly cure, and advises
// against one where it is certain that the data cannot be used: no restart mends them.
func usefulRestart(nodes []string) rule {
	return rule{"restart-useful", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		for _, c := range v.Causes {
			if c.Data && c.Confidence == etcdops.Certain && slices.Contains(nodes, c.Node) {
				return typed(msg.M("guard.restart-useful.block", "node", c.Node, "cause", c.Title)).on("cause %s (%s)", c.ID, c.Confidence)
			}
		}
		for _, c := range v.Causes {
			if (c.Data || c.Outside) && c.Confidence != etcdops.Possible && slices.Contains(nodes, c.Node) {
				return warn(msg.M("guard.restart-useful.warn", "node", c.Node, "cause", c.Title))
			}
		}
		return pass(msg.M("guard.restart-useful.pass"))
	}}
}

// enoughSound: without a quorum a restart helps only if it brings one back.
func enoughSound(nodes []string) rule {
	return rule{"enough-sound", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		if v.State == etcdops.ClusterReplaced {
			return warn(msg.M("guard.enough-sound.no-objects"))
		}
		if v.Quorum.Holds {
			return pass(msg.M("guard.enough-sound.holds"))
		}
		sound := 0
		for _, m := range v.Members {
			up := m.Healthy || m.State == etcdops.StateNoQuorum
			down := slices.Contains(nodes, m.Node) && (m.Sound || !m.SoundKnown)
			if !m.Member.Learner && (up || down) {
				sound++
			}
		}
		if sound < v.Quorum.Needed {
			return warn(msg.M("guard.enough-sound.warn", "sound", sound, "needed", v.Quorum.Needed))
		}
		return pass(msg.M("guard.enough-sound.pass", "sound", sound, "needed", v.Quorum.Needed))
	}}
}

// clock: more than a second of skew makes logs and certificates hard to judge.
func clock() rule {
	return rule{"clock", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range f.Nodes {
			skew := time.Duration(n.Host.SkewMillis) * time.Millisecond
			if margin := time.Duration(n.Host.SkewErrorMillis) * time.Millisecond; n.Reachable && skew.Abs() > time.Second+margin {
				return warn(msg.M("guard.clock.warn", "node", n.Node, "skew", skew.Round(100*time.Millisecond).String()))
			}
		}
		return pass(msg.M("guard.clock.pass"))
	}}
}

// certsValid: a node whose etcd must start needs certificates that work. How sure the
// diagnosis is that one does not decides how much it takes to go on all the same: a
// certificate of etcdctl's does not keep a member from starting.
func certsValid(nodes []string) rule {
	return rule{"certs-valid", func(f etcdops.Facts, v etcdops.Verdict) ruling {
		for _, c := range v.Causes {
			if c.ID != "cert-expired" && c.ID != "cert-bad" || !slices.Contains(nodes, c.Node) {
				continue
			}
			said := msg.M("guard.certs-valid.block", "node", c.Node, "cause", c.Title)
			if len(renewals(f, []string{c.Node})) > 0 {
				said = msg.M("guard.certs-valid.renew", "node", c.Node, "cause", c.Title)
			}
			r := map[etcdops.Confidence]func(msg.Msg) ruling{etcdops.Certain: block, etcdops.Likely: typed, etcdops.Possible: warn}[c.Confidence](said)
			if len(c.Evidence) > 0 {
				r = r.on("%s", c.Evidence[0].Text)
			}
			return r
		}
		return pass(msg.M("guard.certs-valid.pass"))
	}}
}

// versionsFit: etcd versions within one minor, and one major.
func versionsFit() rule {
	return rule{"versions", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		low, high := "", ""
		for _, n := range f.Nodes {
			v := n.Versions.Etcd
			if v == "" {
				continue
			}
			if older(v, low) || low == "" {
				low = v
			}
			if older(high, v) || high == "" {
				high = v
			}
		}
		l, okLow := etcdops.ParseVersion(low)
		h, okHigh := etcdops.ParseVersion(high)
		if okLow && okHigh && (l.Major != h.Major || h.Minor-l.Minor > 1) {
			return block(msg.M("guard.versions.block", "low", low, "high", high))
		}
		return pass(msg.M("guard.versions.pass", "version", high))
	}}
}

// older reports whether release a comes before release b; false where either
// cannot be read.
func older(a, b string) bool {
	v, ok := etcdops.ParseVersion(a)
	w, ok2 := etcdops.ParseVersion(b)
	return ok && ok2 && v != w && w.AtLeast(v.Major, v.Minor, v.Patch)
}

// memberLabel names a member for people: its name, or its id while unstarted.
func memberLabel(m etcdops.Member) string {
	if m.Name != "" {
		return m.Name
	}
	return m.ID + " (" + strings.Join(m.PeerURLs, ",") + ")"
}

// stateText is a member state as a word in the reader's language.
func stateText(s etcdops.MemberState) msg.Msg { return msg.M("state." + string(s)) }
