package diagnosis

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

const causeQuorumLost = "quorum-lost"

// symptoms are the causes that only say what fails.
var symptoms = []string{"unknown", "peer-down", causeQuorumLost}

// causeLinker finds out which cause follows from which.
type causeLinker struct {
	view   clusterView
	seats  seatList
	causes causeList
}

// linkCauses marks the symptoms, and gives each consequence the cause that explains it. Links that are set already stay.
func linkCauses(view clusterView, seats seatList, causes causeList) {
	for i := range causes {
		causes[i].Symptom = causes[i].Symptom || slices.Contains(symptoms, causes[i].ID)
	}
	l := causeLinker{view: view, seats: seats, causes: causes}
	for _, explains := range []func(root, c etcdops.Cause) bool{
		l.explainsOnNode, l.explainsOnPeer, l.keepsVoterDown, l.showsVoterDown, l.keepsVotersApart, l.explainsByNoQuorum,
	} {
		// The worst goes first, so that of two causes that explain each other the better one stays the root.
		for i, c := range slices.Backward(causes) {
			at := slices.IndexFunc(causes, func(o etcdops.Cause) bool { return c.IsRoot() && explains(o, c) && !causes.followsFrom(o, c) })
			if at >= 0 {
				causes[i].ExplainedBy = causes[at].Ref()
			}
		}
	}
}

// listChain returns a cause and those that explain it, the root last.
func (causes causeList) listChain(c etcdops.Cause) causeList {
	chain := causeList{c}
	for range causes {
		at := slices.IndexFunc(causes, func(o etcdops.Cause) bool { return o.Ref() == c.ExplainedBy })
		if at < 0 {
			break
		}
		c = causes[at]
		chain = append(chain, c)
	}
	return chain
}

func (causes causeList) findRoot(c etcdops.Cause) etcdops.Cause {
	chain := causes.listChain(c)
	return chain[len(chain)-1]
}

// followsFrom reports whether c is root, or one of its consequences.
func (causes causeList) followsFrom(c, root etcdops.Cause) bool {
	return slices.ContainsFunc(causes.listChain(c), func(o etcdops.Cause) bool { return o.Ref() == root.Ref() })
}

// explainsOnNode reports whether a cause explains another one of the same node. A consequence loses its advice, so a
// fault that needs a fix of its own is none.
func (l causeLinker) explainsOnNode(root, c etcdops.Cause) bool {
	n, _ := l.view.facts.NodeByName(c.Node)
	switch {
	case root.Node != c.Node || !isCredible(root) || quotesFatalLine(c):
		return false
	case root.ID == "stopped-by-supervisor" && c.Data && asideByRun(l.view.facts, n) != "":
		return true // It is the half-done work of that run.
	case !slices.Contains(kindOf(root.ID).Explains, c.ID):
		return false
	case c.ID == "apiserver-down":
		return false // The control plane has linked it to whatever can stop that program.
	case root.ID == "clock-skew" && c.ID == "cert-expired":
		off, _ := l.view.facts.ClockOff(c.Node)
		return !hasCertOutOfDate(n, l.view.nodes.find(c.Node).now().Add(-off))
	case c.ID == "slow-disk":
		return root.ID == "disk-full" // etcd has timed its own fsync, which no peer slows down.
	}
	return !c.Outside || kindOf(c.ID).RejoinFixes || !isMeasured(c)
}

// isMeasured reports whether more than log lines speak for a cause.
func isMeasured(c etcdops.Cause) bool {
	return !lists.All(c.Evidence, isLogLine)
}

// quotesFatalLine reports whether a cause stands for a fatal line that no rule knows. Nothing shows what that follows from.
func quotesFatalLine(c etcdops.Cause) bool {
	if c.ID != "unknown" || len(c.Evidence) == 0 {
		return false
	}
	runs := splitRuns([]etcdlog.Line{etcdlog.Parse(nodeops.LogLine{Text: c.Evidence[0].Text})})
	return findFatalLine(&runs[0]) >= 0
}

func hasCertOutOfDate(n nodeops.NodeFacts, at time.Time) bool {
	return slices.ContainsFunc(n.Certs, func(c nodeops.CertFacts) bool { return !c.NotAfter.IsZero() && !isInDate(c, at) })
}

// explainsOnPeer reports whether a member only fails to reach peers that are down, and root is why one of them is.
func (l causeLinker) explainsOnPeer(root, c etcdops.Cause) bool {
	if c.ID != "network-partition" && c.ID != "peer-down" || root.Node == c.Node || !l.keepsDown(root) {
		return false
	}
	var peers []string
	for _, e := range c.Evidence {
		peers = append(peers, peerOf(l.view.facts, etcdlog.Parse(nodeops.LogLine{Text: e.Text}), c.Node))
	}
	return slices.Contains(peers, root.Node) && lists.All(peers, l.isDown)
}

// isDown reports whether the member of a node was looked at, and neither takes part in the cluster nor waits for it.
func (l causeLinker) isDown(node string) bool {
	s := l.seats.find(node)
	return s != nil && !slices.Contains([]prospect{serving, joining, doubtful, unseen, unneeded}, s.prospect)
}

// keepsDown reports whether a cause is a reason why its member is down.
func (l causeLinker) keepsDown(c etcdops.Cause) bool {
	return l.isDown(c.Node) && isCredible(c) && !c.Symptom && !slices.Contains(borne, c.ID)
}

// keepsVoterDown reports whether c is the lost quorum, and root the reason why one of its votes is missing.
func (l causeLinker) keepsVoterDown(root, c etcdops.Cause) bool {
	return c.ID == causeQuorumLost && (root.ID == causeUnstarted || l.seats.voters().find(root.Node) != nil && l.keepsDown(root))
}

// showsVoterDown is keepsVoterDown where no reason is known.
func (l causeLinker) showsVoterDown(root, c etcdops.Cause) bool {
	return c.ID == causeQuorumLost && root.Symptom && l.seats.voters().find(root.Node) != nil && l.isDown(root.Node)
}

// keepsVotersApart reports whether c is the lost quorum, and root the reason why members that run do not reach each
// other. A member also fails to reach a node that is off, so all must have been seen.
func (l causeLinker) keepsVotersApart(root, c etcdops.Cause) bool {
	cutsOff := root.ID == "network-partition" || slices.Contains(kindOf(root.ID).Explains, "network-partition")
	return c.ID == causeQuorumLost && cutsOff && isCredible(root) && len(l.seats.voters().with(unseen, elsewhere)) == 0
}

// explainsByNoQuorum reports whether root is the lost quorum, and c no more than what any member logs while it waits.
func (l causeLinker) explainsByNoQuorum(root, c etcdops.Cause) bool {
	waits := l.seats.with(serving, joining).find(c.Node) != nil
	return root.ID == causeQuorumLost && waits && slices.Contains(kindOf(root.ID).Explains, c.ID) && !quotesFatalLine(c) &&
		(c.Symptom || !isCredible(c))
}
