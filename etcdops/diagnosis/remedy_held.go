package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// recommendBesideHeld advises where an unfinished run keeps members stopped, and reports whether that decides the
// recommendation. The run comes first, unless it cannot go on before another member is repaired.
func (ch repairChooser) recommendBesideHeld() (r etcdops.Recommendation, ok bool) {
	held := listHeldByRuns(ch.facts)
	if len(held) == 0 {
		return r, false
	}
	resume := act(nodeops.ProcedureFixCause, held, "resume", "run", findHolder(ch.facts, held))
	heldVoters := ch.seats.voters().filter(func(s *seat) bool { return slices.Contains(held, s.Node) })
	if !ch.quorum.Holds {
		// Only a restore or a salvage stops so many. What it has set aside or put into place by now says nothing of what is lost.
		return resume, len(held) >= ch.quorum.Needed && len(heldVoters) > 0
	}
	// etcd adds no member while another is down.
	others := ch.seats.voters().filter(func(s *seat) bool { return !slices.Contains(held, s.Node) })
	if nodes := others.listWith(restartable); len(nodes) > 0 {
		return act(nodeops.ProcedureRestart, nodes[:1], "restart-beside-quorum", "several", len(nodes) > 1, "verified", ch.isVerified(nodes[0])), true
	}
	isListed := func(node string) bool { _, listed := ch.facts.MemberOf(node); return listed }
	if nodes := others.listWith(broken); len(nodes) > 0 && !slices.ContainsFunc(held, isListed) && survivesRemoval(ch.quorum) && !ch.causes.has(nodes[0], "new-machine") {
		cause := ch.causes.listCredible(nodes[0]).nameFirst(func(c etcdops.Cause) bool { return c.Data })
		return act(nodeops.ProcedureRejoin, nodes[:1], more(nodes, "rejoin", "rejoin-first"), "cause", cause), true
	}
	return resume, true
}
