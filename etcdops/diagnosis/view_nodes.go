package diagnosis

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// nodeCase is one node with its journal read.
type nodeCase struct {
	facts       nodeops.NodeFacts
	collectedAt time.Time      // by the operator's clock
	member      nodeops.Member // from the node's own config unless it is listed
	listed      bool           // the membership has a member on it
	healthy     bool           // takes part in a quorum of the cluster that is to be repaired
	runs        []run          // of the trouble that is on now, newest last

	// newClusterView sets these once it has seen all nodes.
	confirmed bool   // the membership is what a quorum says
	logGone   bool   // see isLogGone
	notNeeded bool   // see isNotNeeded
	onItsWay  bool   // see isOnItsWay
	dataOf    string // the node whose member's data it has; see markExchanged
}

// newNodeCase finds a node's member and reads its journal. Of a healthy member only the newest run counts.
func newNodeCase(f etcdops.Facts, n nodeops.NodeFacts, healthy bool) *nodeCase {
	m, listed := f.MemberOf(n.Node)
	if !listed {
		m = nodeops.Member{Name: n.Env.Name(), PeerURLs: n.Env.PeerURLs(), ClientURLs: n.Env.ClientURLs(), Node: n.Node}
	}
	runs := current(splitRuns(readJournal(n.Load.WithoutOwnStalls(n.Journal))))
	if healthy && len(runs) > 1 {
		runs = runs[len(runs)-1:]
	}
	return &nodeCase{facts: n, collectedAt: f.CollectedAt, member: m, listed: listed, healthy: healthy, runs: runs}
}

func (c *nodeCase) newest() *run {
	if len(c.runs) == 0 {
		return nil
	}
	return &c.runs[len(c.runs)-1]
}

// now returns the moment of the facts by the node's own clock.
func (c *nodeCase) now() time.Time {
	return c.collectedAt.Add(time.Duration(c.facts.Host.SkewMillis) * time.Millisecond)
}

func (c *nodeCase) memberName() string {
	return cmp.Or(c.member.Name, c.facts.Env.Name(), c.facts.Node)
}

// isDataIntact reports whether the data directory looks as a sound one does. Where
// it could not be looked at, it is not called intact.
func (c *nodeCase) isDataIntact() bool {
	d := c.facts.Data
	return d.Error == "" && d.Exists && d.HasMember && c.facts.HasLog()
}

// isolatedAfter is how long a member may look for its peers, in seconds, while
// a quorum of them serves. Elections take a few seconds.
const isolatedAfter = 60

// isOnItsWay reports whether a member is starting, or has started and looks for
// its peers, with nothing that speaks of a failure.
func (c *nodeCase) isOnItsWay(quorum etcdops.Quorum) bool {
	u, r := c.facts.Service, c.newest()
	looksForPeers := r != nil && r.Loaded > 0 && r.served < 0 || c.facts.Endpoint.PeerAnswers
	// Looking for them is in order as long as there is no quorum to be found.
	waits := looksForPeers && !suspended(c.facts) && (!quorum.Holds || u.SinceSeconds < isolatedAfter)
	switch {
	case u.Running():
		return waits
	case !u.ComingUp(), quorum.Holds && u.SinceSeconds >= startsFor && !u.FailsAgainAndAgain():
		return false
	}
	return waits && !killed(u) || !u.FailsAgainAndAgain()
}

// replaces reports whether the membership lists another member on this node than the
// one with an id, and that one has started.
func (c *nodeCase) replaces(id string) bool {
	return id != "" && c.listed && !c.member.Unstarted() && c.member.ID != "" && !sameID(id, c.member.ID)
}

// livingID is the id of the member whose data a node's etcd has now. What one that is down wrote
// last says nothing of them: they may have been put back since.
func (c *nodeCase) livingID() string {
	switch e := c.facts.Endpoint; {
	case e.Answers && e.Via == "":
		return e.MemberID
	case c.facts.Service.Running():
		return ownID(c.newest())
	}
	return ""
}

// ownID is the member id under which a process ran, empty where it does not say.
func ownID(r *run) string { return lastWith(r, "local-member-id").Field("local-member-id") }

// lastWith is the newest line of a process that names itself and has a field.
// An id of 0 stands for a WAL without its first record and is no id.
func lastWith(r *run, key string) etcdlog.Line {
	if r == nil {
		return etcdlog.Line{}
	}
	for i := len(r.lines) - 1; i >= 0; i-- {
		l := r.lines[i]
		if id := l.Field(key); id != "" && id != "0" && l.Field("local-member-id") != "" && l.Field("local-member-id") != "0" {
			return l
		}
	}
	return etcdlog.Line{}
}

// nodeList has the nodes in the order of the facts.
type nodeList []*nodeCase

// find finds a node's case by name.
func (nodes nodeList) find(node string) *nodeCase {
	for _, c := range nodes {
		if c.facts.Node == node && node != "" {
			return c
		}
	}
	return nil
}

// memberName is what to call the member of a node.
func (nodes nodeList) memberName(node string) string {
	if c := nodes.find(node); c != nil {
		return c.memberName()
	}
	return node
}

// listNames returns the names of the nodes that match.
func (nodes nodeList) listNames(match func(*nodeCase) bool) []string {
	var names []string
	for _, c := range nodes {
		if match(c) {
			names = append(names, c.facts.Node)
		}
	}
	return names
}

func (nodes nodeList) isAnyReachable() bool {
	return slices.ContainsFunc(nodes, func(c *nodeCase) bool { return c.facts.Reachable })
}

// listMemberNodes lists the nodes on which the cluster has a member. The list goes into JSON, so it is never nil.
func (nodes nodeList) listMemberNodes() []string {
	return append([]string{}, nodes.listNames(func(c *nodeCase) bool { return c.listed })...)
}

// selectNodes returns the names of the nodes whose facts match.
func selectNodes(f etcdops.Facts, match func(nodeops.NodeFacts) bool) []string {
	var names []string
	for _, n := range f.Nodes {
		if match(n) {
			names = append(names, n.Node)
		}
	}
	return names
}

func listNodeNames(f etcdops.Facts) []string {
	return selectNodes(f, func(nodeops.NodeFacts) bool { return true })
}
