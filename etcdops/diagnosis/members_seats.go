package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// prospect says what can become of a member: what the choice of a procedure
// rests on.
type prospect string

const (
	serving     prospect = "serving"     // takes part in a quorum, or would with peers
	joining     prospect = "joining"     // starting, learning or waiting: in order as far as seen
	restartable prospect = "restartable" // down, and nothing speaks against its data
	fixable     prospect = "fixable"     // down for a cause outside its data
	failing     prospect = "failing"     // ends by itself, for a reason not understood
	broken      prospect = "broken"      // its data are broken, lost or foreign: positively known
	foreign     prospect = "foreign"     // serves another cluster whose worth is not known
	doubtful    prospect = "doubtful"    // its data differ, and which side is right is not known
	unseen      prospect = "unseen"      // its host could not be looked at
	elsewhere   prospect = "elsewhere"   // a member without a node of ours
	unneeded    prospect = "unneeded"    // a machine without etcd that may stay so
)

// seat is one place to judge: a member of the membership, or a node that has none in it.
type seat struct {
	etcdops.MemberVerdict
	node     *nodeCase // nil without a node of ours
	listed   bool      // it is in the membership
	presumed bool      // no membership is known, so every node counts as a voter
	prospect prospect
}

// seatList has the members in the order of the membership, and then the nodes without one.
type seatList []*seat

// listSeats returns the seats before they are assessed.
func listSeats(f etcdops.Facts, nodes nodeList) seatList {
	var seats seatList
	for _, m := range f.Members {
		seats = append(seats, &seat{MemberVerdict: etcdops.MemberVerdict{Member: m}, node: nodes.find(m.Node), listed: true})
	}
	for _, c := range nodes {
		if !c.listed {
			seats = append(seats, &seat{MemberVerdict: etcdops.MemberVerdict{Member: c.member}, node: c, presumed: len(f.Members) == 0})
		}
	}
	return seats
}

func (seats seatList) filter(match func(*seat) bool) seatList {
	return slices.DeleteFunc(slices.Clone(seats), func(s *seat) bool { return !match(s) })
}

// find returns the seat on a node, or nil.
func (seats seatList) find(node string) *seat {
	if at := slices.IndexFunc(seats, func(s *seat) bool { return s.Node == node && node != "" }); at >= 0 {
		return seats[at]
	}
	return nil
}

func (seats seatList) voters() seatList {
	return seats.filter(func(s *seat) bool { return s.listed && !s.Member.Learner || s.presumed })
}

// with returns the seats that have one of the prospects.
func (seats seatList) with(prospects ...prospect) seatList {
	return seats.filter(func(s *seat) bool { return slices.Contains(prospects, s.prospect) })
}

func (seats seatList) listNodes() []string {
	var nodes []string
	for _, s := range seats {
		nodes = append(nodes, s.Node)
	}
	return nodes
}

func (seats seatList) verdicts() []etcdops.MemberVerdict {
	list := make([]etcdops.MemberVerdict, 0, len(seats))
	for _, s := range seats {
		list = append(list, s.MemberVerdict)
	}
	return list
}

// listWith returns the nodes of the seats with a prospect, in order. A seat outside
// the membership counts only where its data is known to be of no use there.
func (seats seatList) listWith(p prospect) []string {
	return seats.with(p).filter(func(s *seat) bool {
		return s.Node != "" && (s.listed || s.presumed || p == broken || p == foreign || p == unseen)
	}).listNodes()
}

// isUnqueried reports whether the member runs, and may vote, but could not be queried.
func (s *seat) isUnqueried() bool { return s.node != nil && s.node.facts.Endpoint.PeerOnly }

// isClosed reports whether the member may well serve, although its node or its client port refuses novatui.
func (s *seat) isClosed() bool {
	return s.State == nodeops.StateNoAccess || s.isUnqueried() && s.State == nodeops.StateNotAnswering
}

// countUnseen counts the voters that nobody could look at or query, where they could make up a
// quorum with the healthy ones: that quorum is lost is not proved then.
func (seats seatList) countUnseen(quorum etcdops.Quorum) int {
	n := len(seats.voters().filter(func(s *seat) bool { return s.prospect == unseen || s.prospect == elsewhere || s.isUnqueried() }))
	if (majority.Tally{Voters: quorum.Voters, Healthy: quorum.Healthy, Unseen: n}).IsLost() {
		return 0
	}
	return n
}

// mayHideQuorum reports whether no quorum was seen, and members that run without being queried could be part of one.
func (seats seatList) mayHideQuorum(quorum etcdops.Quorum) bool {
	return !quorum.Holds && seats.countUnseen(quorum) > 0 && slices.ContainsFunc(seats.voters(), (*seat).isUnqueried)
}

// listLearners returns the members that do not vote yet.
func (seats seatList) listLearners() []string {
	var names []string
	for _, s := range seats {
		if s.State == nodeops.StateLearner {
			names = append(names, s.node.memberName())
		}
	}
	return names
}

// countSpares counts the machines that have no etcd and are no members: they are named, and counted among nobody.
func (seats seatList) countSpares() int {
	return len(seats.filter(func(s *seat) bool { return s.State == nodeops.StateNoEtcd }))
}
