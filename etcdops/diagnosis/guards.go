package diagnosis

import (
	"cmp"
	"path"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// The functions here answer single questions by the rules of Diagnose, for guards that
// ask again right before a step.

// Strangers lists the nodes whose member is down and has data of another history than
// the others: started, it would take part in their cluster under its old id.
func Strangers(f etcdops.Facts) []string {
	nodes, _ := emptied(f)
	return append(nodes, findStrangers(f).nodes...)
}

// DataCauses lists the causes on a node that are broken, lost or foreign data
// of its member, known with more than a suspicion: what alone justifies
// setting its data aside.
func DataCauses(v etcdops.Verdict, node string) []etcdops.Cause {
	return slices.DeleteFunc(v.CausesOn(node), func(c etcdops.Cause) bool { return !c.Data || !isCredible(c) })
}

// Newest lists the nodes whose data are known to be sound, the newest data first: a
// member that runs can give a snapshot at once, so it goes before one that is silent;
// of those, the one whose raft log goes further. A member that is known to be of
// another cluster is not among them, however long its log is.
func Newest(f etcdops.Facts, members []etcdops.MemberVerdict) []string {
	var found []nodeops.NodeFacts
	others := LeftOut(f)
	for _, m := range members {
		n, ok := f.NodeByName(m.Node)
		if ok && !m.Member.Learner && m.Sound && m.SoundKnown && !slices.Contains(others, m.Node) {
			found = append(found, n)
		}
	}
	slices.SortStableFunc(found, func(a, b nodeops.NodeFacts) int {
		switch {
		case a.Endpoint.Answers != b.Endpoint.Answers && a.Endpoint.Answers:
			return -1
		case a.Endpoint.Answers != b.Endpoint.Answers:
			return 1
		case a.Endpoint.Answers:
			return cmp.Compare(b.Endpoint.RaftIndex, a.Endpoint.RaftIndex)
		case a.Log.Newer(b.Log):
			return -1
		case b.Log.Newer(a.Log):
			return 1
		}
		return 0
	})
	var nodes []string
	for _, n := range found {
		nodes = append(nodes, n.Node)
	}
	return nodes
}

// OwnDatabase is a member's database file.
type OwnDatabase struct{ Node, Path string }

// OwnDatabases lists those of members that do not start for want of their log, or of raft's
// snapshot, and of whose database nothing says that it is broken. It has all that was applied,
// which an older snapshot has not.
func OwnDatabases(f etcdops.Facts, causes []etcdops.Cause) []OwnDatabase {
	var files []OwnDatabase
	for _, n := range f.Nodes {
		if m, _ := f.MemberOf(n.Node); n.Data.Error != "" || !n.Data.HasDB || m.Learner {
			continue
		}
		spoken := false
		if lists.All(causes, func(c etcdops.Cause) bool {
			own := c.ID == "snap-missing" || c.ID == "wal-corrupt" || c.ID == "wal-behind-db"
			spoken = spoken || c.Node == n.Node && own
			return c.Node != n.Node || !c.Data || own
		}) && spoken {
			files = append(files, OwnDatabase{n.Node, path.Join(n.Data.Actual(), "member/snap/db")})
		}
	}
	return slices.DeleteFunc(files, func(d OwnDatabase) bool { // its content outweighs the member's log
		_, corrupt := f.Copies.FindCorrupt(d.Node)
		return corrupt
	})
}

// LeftOut lists the nodes whose data are of another cluster than those of the rest: a
// restore gives its members a new identity, and one that was not there keeps the old
// data, whose log may well be the longest. Where as many nodes have the one as the
// other, the cluster is meant that the env files describe; where they do not tell
// either, nobody is left out.
func LeftOut(f etcdops.Facts) []string {
	count := map[string]int{}
	most := 0
	for _, n := range f.Nodes {
		if id := clusterOn(n); id != "" {
			count[id]++
			most = max(most, count[id])
		}
	}
	var ours []string
	for id, n := range count {
		if n == most {
			ours = append(ours, id)
		}
	}
	if len(ours) > 1 {
		described := describedCluster(f)
		ours = slices.DeleteFunc(ours, func(id string) bool { return id != described })
	}
	if len(ours) != 1 {
		return nil
	}
	return selectNodes(f, func(n nodeops.NodeFacts) bool { return clusterOn(n) != "" && clusterOn(n) != ours[0] })
}

// clusterOn is the id of the cluster that a node's member belongs to, by its own words
// or else by its log; empty where neither is known.
func clusterOn(n nodeops.NodeFacts) string {
	if e := n.Endpoint; (e.Answers || e.PeerAnswers) && e.ClusterID != "" {
		return plainID(e.ClusterID)
	}
	if n.Log.Known() {
		return plainID(n.Log.ClusterID)
	}
	return ""
}

// describedCluster is the id that a cluster gets which is founded with the env files as
// they are; empty where they differ.
func describedCluster(f etcdops.Facts) string {
	id := ""
	for _, n := range f.Nodes {
		own := plainID(n.Env.ClusterID())
		if own == "" {
			continue
		}
		if id != "" && own != id {
			return ""
		}
		id = own
	}
	return id
}

// OneCluster reports whether the members of two nodes are known to be of one cluster, by their
// own words or by their logs.
func OneCluster(a, b nodeops.NodeFacts) bool {
	id := clusterOn(a)
	return id != "" && id == clusterOn(b)
}

// TwoClusters reports whether they are known to be of different ones.
func TwoClusters(a, b nodeops.NodeFacts) bool {
	one, other := clusterOn(a), clusterOn(b)
	return one != "" && other != "" && one != other
}
