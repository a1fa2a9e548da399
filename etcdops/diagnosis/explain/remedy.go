package explain

import (
	"cmp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/majority"
)

// quorumSeen is what the numbers say of quorum.
type quorumSeen int

const (
	quorumUnknown quorumSeen = iota
	quorumHolds
	quorumGone
)

// quorum judges by the numbers of members. Where only the number of those that
// are down is known and it is one, the others hold quorum unless the cluster is
// one of one or two: that must be known before anything is destroyed.
func (x *input) quorum() quorumSeen {
	if x.members <= 0 || x.down < 0 {
		return quorumUnknown
	}
	if majority.IsReached(x.members-x.down, x.members) {
		return quorumHolds
	}
	return quorumGone
}

// remedy chooses by cause and quorum, and gives the id of the reason.
func (x *ranker) remedy() (logrules.Remedy, string) {
	best := x.causes[0]
	word := x.rules.Causes[best.id].Remedy
	if best.remedy != "" {
		word = best.remedy
	}
	switch best.id {
	case "quorum-lost":
		return x.quorumRemedy()
	case "no-quorum-safe-guard":
		if x.members == 1 && x.down <= 0 {
			return logrules.None, "none"
		}
	case "host-crash":
		if x.inOrder() {
			return logrules.None, "none"
		}
	case "cluster-id-mismatch":
		return x.foreignRemedy(word)
	case "data-parted":
		return logrules.UnsafeToAct, "newer-data"
	}
	switch {
	case word == logrules.None:
		return word, cmp.Or(best.variant, "none")
	case word == logrules.FixCause && best.id == "known-bug":
		return word, "release"
	case word != logrules.ByQuorum:
		return word, string(word)
	}
	remedy, why := x.dataRemedy(best)
	if remedy == logrules.Restore && x.ownDatabase() {
		why = "restore-own"
	}
	return remedy, why
}

// dataRemedy: the data of the bad member are broken, lost or foreign. Whether
// it can get them from others, or nothing is left but a snapshot, only quorum
// tells; where nothing tells that, nothing is destroyed.
func (x *ranker) dataRemedy(best weighed) (logrules.Remedy, string) {
	if best.sure.Weight() < 2 {
		return logrules.UnsafeToAct, "suspicion"
	}
	if x.openOutside() {
		return logrules.FixCause, string(logrules.FixCause)
	}
	switch {
	case x.in.Down == 0 && !livesWith(best.id):
		return logrules.UnsafeToAct, "all-up" // it is up, so these lines are of a trouble that is over
	case x.members == 1 && unreadable(best.id):
		return logrules.Restore, "restore-alone"
	case x.members == 1:
		return logrules.UnsafeToAct, "alone"
	case x.quorum() == quorumHolds:
		return logrules.Rejoin, "rejoin"
	case x.quorum() == quorumGone && x.down == x.members && unreadable(best.id) && x.brokenPeers():
		return logrules.Restore, "restore"
	case x.quorum() == quorumGone:
		return logrules.UnsafeToAct, "others-down"
	case x.quorumSpoke(best):
		return logrules.Rejoin, "rejoin-spoke"
	case x.oneDown():
		return logrules.Rejoin, "rejoin-one-down"
	}
	return logrules.UnsafeToAct, "quorum-not-known"
}

// openOutside reports whether a cause outside the data is certain too: then a
// rejoin would not help, and would cost data.
func (x *ranker) openOutside() bool {
	return slices.ContainsFunc(x.causes[1:], func(c weighed) bool {
		k := x.rules.Causes[c.id]
		return k.Outside && !k.RejoinFixes && c.sure.Weight() > 2 && c.id != "known-bug" && c.id != "slow-disk"
	})
}

// oneDown: all that is known of the numbers is that one member is down, and
// nothing shows that it is the only one.
func (x *input) oneDown() bool {
	return x.down == 1 && x.members < 0 && x.tool.noQuorum == "" && !x.maybeAlone()
}

// livesWith reports whether a member runs on with such a cause.
func livesWith(cause string) bool { return cause == "data-inconsistent" || cause == "removed-member" }

// unreadable reports whether a cause is that files cannot be read: no member
// alone gets over that without a snapshot.
func unreadable(cause string) bool {
	return cause == "db-corrupt" || cause == "wal-corrupt" || cause == "snap-missing"
}

// ownDatabase reports whether what keeps the member down is its log alone, or raft's snapshot,
// and nothing speaks against its database file: that one is newer than any backup of it.
func (x *ranker) ownDatabase() bool {
	best := x.causes[0].id
	return (best == "snap-missing" || best == "wal-corrupt") && x.cause("db-corrupt") == nil
}

// quorumSpoke: the evidence itself shows that others form a quorum: only a
// leader, or members that answer for the cluster, can have said it.
func (x *ranker) quorumSpoke(best weighed) bool {
	switch best.id {
	case "removed-member", "raft-lost-log", "already-bootstrapped":
		return x.down <= 1 && x.tool.noQuorum == ""
	case "data-inconsistent":
		return x.hasOddHash()
	}
	for _, s := range x.said {
		if s.source == etcdops.FromPeers && s.runs[0].Led > s.runs[0].Leaderless {
			return x.down <= 1
		}
	}
	return false
}

// brokenPeers: peers' logs show data faults too.
func (x *ranker) brokenPeers() bool {
	return slices.ContainsFunc(x.findings, func(f finding) bool {
		return f.rule != nil && f.evidence.Source == etcdops.FromPeers && unreadable(f.cause) && f.sure.Weight() > 1
	})
}

// foreignRemedy: two clusters talk to each other, and the messages alone do
// not tell which one is meant.
func (x *ranker) foreignRemedy(word logrules.Remedy) (logrules.Remedy, string) {
	switch {
	case word == logrules.FixCause:
		return logrules.FixCause, string(logrules.FixCause)
	case x.members == 1, x.facts.HasAdded:
		return logrules.FixCause, string(logrules.FixCause) // it was to join, and its settings made another cluster
	case x.members > 0 && x.members%2 == 0:
		return logrules.UnsafeToAct, "which-cluster" // one of them was just added, perhaps this one
	case x.quorum() == quorumHolds && x.down > 0:
		return logrules.Rejoin, "rejoin"
	case x.members < 0 && x.down != 0 && x.found("cluster-id-mismatch/own-membership"):
		return logrules.Rejoin, "rejoin-foreign"
	}
	return logrules.UnsafeToAct, "which-cluster"
}

// addedTooEarly reports an even number of members, half of them down, whose
// tool gets no answer for want of quorum: somebody added a member in place of
// one that was dead and still in the membership, and so lost quorum for good
// (etcd issue 6103; etcd FAQ, "Should I add a member before removing an
// unhealthy member?").
func (x *input) addedTooEarly() bool {
	return x.members >= 4 && x.members%2 == 0 && x.down == x.members/2 && x.tool.timeouts > 0
}

// inOrder reports whether the member runs and serves, as far as is said.
func (x *input) inOrder() bool {
	if x.in.Down > 0 || x.unitBad() {
		return false
	}
	return x.unitRuns() || slices.ContainsFunc(x.said, func(s *said) bool {
		return s.source == etcdops.FromLog && s.runs[0].Served > 0
	})
}

// refused reports whether the peers that are down refuse connections: their
// hosts are there, and no etcd runs on them. To start it destroys nothing.
func (x *ranker) refused() bool {
	return x.down > 1 && x.found("peer-down/refused") && !x.found("network-partition/words") && !x.found("network-partition/no-route")
}

// waitsInVain reports whether the member read its data, found them whole, and
// was ended while it looked for its peers.
func (x *ranker) waitsInVain() bool {
	ended := x.unitBad() || x.found("stopped-by-supervisor/timeout") || x.found("stopped-by-supervisor/signal")
	return ended && slices.ContainsFunc(x.said, func(s *said) bool {
		return s.source == etcdops.FromLog && slices.ContainsFunc(s.runs[:min(2, len(s.runs))],
			func(r *run) bool { return r.Loaded > 0 })
	})
}

// quorumRemedy: a majority is gone and nothing tells why. Members that were
// stopped can be started. No data is known to be bad, so none is replaced.
func (x *ranker) quorumRemedy() (logrules.Remedy, string) {
	switch {
	case x.chooseVariant(x.causes[0]) == "added":
		return logrules.FixCause, string(logrules.FixCause)
	case x.quorum() != quorumGone && x.causes[0].variant == "two":
		return logrules.UnsafeToAct, "check"
	case x.quorum() != quorumGone:
		return logrules.UnsafeToAct, "quorum-not-seen"
	case len(x.listLogs()) == 0 && (x.tool.changes > 1 || x.addedTooEarly()):
		return logrules.UnsafeToAct, "given-up"
	case x.waitsInVain():
		return logrules.Restart, "restart-together"
	case x.refused():
		return logrules.Restart, "restart-down"
	}
	return logrules.UnsafeToAct, "bring-back"
}
