package diagnosis

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/majority"
)

// Whose data are right is judged by what is in them (etcdops/data/etcddb), and never by who is alive:
// an empty cluster serves as well as a full one, and a majority may be back on old disks.

// dataComparison is what comparing the members' data with each other, and with its copies, gave.
type dataComparison struct {
	hashes    hashComparison
	strangers strangerSet
	replaced  replacement
	ahead     etcdops.Copy     // of a member that has what the others lack; without a Kind there is none
	younger   nodeops.Snapshot // beside which the cluster that has quorum is small and new; zero if there is none
}

// compareData makes the comparisons that decide who counts for the quorum.
func compareData(f etcdops.Facts, cluster identity) dataComparison {
	data := dataComparison{hashes: compareHashes(f, cluster), strangers: findStrangers(f), replaced: findReplacement(f)}
	if !data.replaced.is {
		data.ahead, _ = Ahead(f)
	}
	return data
}

// servesEmpty reports whether an etcd without the cluster's objects serves in its place.
func (d dataComparison) servesEmpty() bool { return d.strangers.empty || d.replaced.is }

// hashComparison is what comparing the members' hashes gave.
type hashComparison struct {
	reported []string // nodes that told a hash, of whichever cluster
	compared int      // nodes that could be compared
	needed   int      // a majority of voters
	odd      []string // nodes whose hash differs from that of a majority of voters
	split    []string // nodes that differ without a majority for any hash
}

// compareHashes compares the hashes of the reference cluster's members. Two
// hashes say something only at one revision and one compact revision
// (etcdserverpb.HashKVResponse). Which side is right is known only where more
// than half of all voters agree.
func compareHashes(f etcdops.Facts, cluster identity) hashComparison {
	h := hashComparison{needed: majority.Of(voterCount(f))}
	if f.HashRevision == 0 {
		return h
	}
	type state struct {
		cluster string
		compact int64
	}
	groups := map[state]map[string][]string{} // state → hash → nodes
	for _, n := range f.Nodes {
		e := n.Endpoint
		if !e.Answers || e.Hash == "" {
			continue
		}
		h.reported = append(h.reported, n.Node)
		if cluster.excludes(e) {
			continue
		}
		at := state{e.ClusterID, e.CompactRevision}
		if groups[at] == nil {
			groups[at] = map[string][]string{}
		}
		groups[at][e.Hash] = append(groups[at][e.Hash], n.Node)
		h.compared++
	}
	for _, group := range groups {
		h.sortGroup(group, voterCount(f))
	}
	slices.Sort(h.odd)
	slices.Sort(h.split)
	return h
}

// sortGroup sorts the nodes of one compact revision, given by their hash.
func (h *hashComparison) sortGroup(group map[string][]string, voters int) {
	if len(group) < 2 {
		return
	}
	agreed := ""
	for hash, nodes := range group {
		if majority.IsReached(len(nodes), voters) {
			agreed = hash
		}
	}
	for hash, nodes := range group {
		switch {
		case agreed == "":
			h.split = append(h.split, nodes...)
		case hash != agreed:
			h.odd = append(h.odd, nodes...)
		}
	}
}

// replacement is an etcd without the cluster's objects that serves in its place.
type replacement struct {
	is     bool
	served etcddb.Kubernetes
	// theirs is the newest copy with the objects; without a Kind none was found.
	theirs etcdops.Copy
	loss   etcdops.Loss
}

// findReplacement evaluates the member that is likeliest to have the objects.
func findReplacement(f etcdops.Facts) replacement {
	n, ok := servingNode(f)
	if !ok {
		return replacement{}
	}
	loss := f.FindLoss(n.Endpoint)
	if loss.Evidence == etcdops.LossCA && n.Endpoint.Kubernetes.Kubeadm {
		loss = etcdops.Loss{} // kubeadm init was run with an existing CA
	}
	return replacement{is: loss.Evidence != "", served: n.Endpoint.Kubernetes, theirs: loss.Copy, loss: loss}
}

// servingNode is a node whose member serves, the one with the oldest Kubernetes: as long as a member
// has theirs, another one that came up empty beside it has replaced nothing.
func servingNode(f etcdops.Facts) (nodeops.NodeFacts, bool) {
	var found nodeops.NodeFacts
	for _, n := range f.Nodes {
		k, best := n.Endpoint.Kubernetes, found.Endpoint.Kubernetes
		older := k.Known() && (!best.Known() || k.Created.Before(best.Created))
		fuller := !best.Known() && found.Endpoint.LacksKubernetes() && !n.Endpoint.LacksKubernetes()
		if n.Endpoint.Answers && (found.Node == "" || older || fuller || !best.Known() && n.Endpoint.Healthy && !found.Endpoint.Healthy) {
			found = n
		}
	}
	return found, found.Node != ""
}

// Ahead is the member whose data have changes that what serves lacks, where there is one: what
// serves is back on old disks, or both went on alone. One that still runs a cluster which was given up does not count: it
// has to be stopped before anything else.
func Ahead(f etcdops.Facts) (etcdops.Copy, bool) {
	serves, _ := f.Copies.Reference()
	if n, _ := f.NodeByName(serves.Node); serves.Kind != etcddb.Member || !n.Endpoint.Healthy {
		return etcdops.Copy{}, false // nobody serves
	}
	for _, c := range f.Copies.List {
		own := c.Kind == etcddb.Member || c.Kind == etcddb.Data
		if own && !c.Reference && (c.To.Line == etcddb.Newer || c.To.Line == etcddb.Parted) && c.To.First.Count() > 0 && !f.IsLeftBehind(c.Node) {
			return c, true
		}
	}
	return etcdops.Copy{}, false
}

// Members that lost their data and are a majority found a new, empty cluster as soon
// as no old member is left to turn them away, under the very ids of the real one: an
// id is made of the peer URLs and the token (server/etcdserver/api/membership:
// computeMemberID). It looks healthy, and the member that has the data looks like one
// of its own that is down. What tells them apart: a member publishes its client URLs
// whenever it starts (etcdserver: publishV3), so one that is named without any never
// took part in the cluster that serves, and data that it has are of another history.

const (
	// An etcd that holds nothing yet has a database of 20 KiB (measured, 3.7.3).
	newBytes   = 64 << 10
	livedBytes = 256 << 10
	// How many times larger data are than others for these to be called empty.
	dwarfs = 4
	// What Kubernetes writes within some hours: a cluster with more entries in its
	// log is not new.
	youngIndex = 100_000
	// A snapshot that is older was hardly the last one before a loss.
	recentSnapshot = 30 * 24 * time.Hour
)

// strangerSet holds the members that are down and whose data are not of the cluster that
// serves.
type strangerSet struct {
	nodes []string
	// empty: what serves is empty beside their data, and takes their place.
	empty bool
}

// findStrangers looks for them. Only a membership that a quorum confirmed tells. Of a
// restored cluster it does not: a member that got the same snapshot as the others and
// has not come up yet looks the same.
func findStrangers(f etcdops.Facts) strangerSet {
	var a strangerSet
	served, restored, ok := servedBytes(f)
	if !ok || restored || f.MembersFrom != etcdops.FromLinearizable {
		return a
	}
	var most int64
	for _, m := range f.Members {
		n, known := f.NodeByName(m.Node)
		if !known || m.Learner || m.Unstarted() || len(m.ClientURLs) > 0 || !n.Reachable || n.Endpoint.Answers ||
			!n.HasLog() || n.Data.DBUsedBytes < livedBytes {
			continue
		}
		a.nodes = append(a.nodes, n.Node)
		most = max(most, n.Data.DBUsedBytes)
	}
	a.empty = len(a.nodes) > 0 && most >= dwarfs*served
	return a
}

// servedBytes is the size of the database that a quorum serves. restored: the cluster
// began with a snapshot, since its revision is above the number of its log's entries,
// each of which makes one revision at most.
func servedBytes(f etcdops.Facts) (size int64, restored, ok bool) {
	for _, n := range f.Nodes {
		if e := n.Endpoint; e.Answers && e.Healthy && e.DBSize > 0 {
			size, ok = max(size, e.DBSize), true
			restored = restored || e.Revision > 0 && uint64(e.Revision) > e.RaftIndex
		}
	}
	return size, restored, ok
}

// findYounger returns the newest snapshot on the nodes if the cluster is new and much smaller. Then it may have
// lost everything, or be new on purpose.
func findYounger(f etcdops.Facts) nodeops.Snapshot {
	var newest nodeops.Snapshot
	for _, n := range f.Nodes {
		for _, s := range n.Snapshots {
			if s.Trusted() && s.Modified.After(newest.Modified) {
				newest = s
			}
		}
	}
	if !dwarfsNewCluster(f, newest) || f.CollectedAt.Sub(newest.Modified) > recentSnapshot {
		return nodeops.Snapshot{}
	}
	return newest
}

// dwarfsNewCluster reports whether the cluster began empty a short while ago, and is much smaller than a snapshot.
func dwarfsNewCluster(f etcdops.Facts, s nodeops.Snapshot) bool {
	served, restored, ok := servedBytes(f)
	isOld := slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.RaftIndex > youngIndex })
	return ok && !restored && !isOld && s.SizeBytes >= max(livedBytes, dwarfs*served)
}

// emptied lists the nodes whose members founded such an empty cluster that serves no
// more, and a node that has data. Without a quorum nothing tells the membership, but a
// database as etcd makes it at its first start, beside one with data, does.
func emptied(f etcdops.Facts) (nodes []string, full nodeops.NodeFacts) {
	if _, _, served := servedBytes(f); served {
		return nil, full
	}
	for _, n := range f.Nodes {
		if n.Data.DBUsedBytes > max(livedBytes, full.Data.DBUsedBytes) {
			full = n
		}
	}
	for _, n := range f.Nodes {
		m, listed := f.MemberOf(n.Node)
		isNew := m.Learner || listed && m.Unstarted()
		if used := n.Data.DBUsedBytes; full.Node != "" && used > 0 && used < newBytes && n.HasLog() && !isNew {
			nodes = append(nodes, n.Node)
		}
	}
	return nodes, full
}

// markExchanged finds the nodes on which the data of each other's members lie: somebody has
// mixed up disks, or copies of them. etcd starts with such data, and is then not to be found where
// the others look for it. What tells is the id under which it runs, and whose peer URL that has.
func markExchanged(f etcdops.Facts, nodes nodeList) {
	home := map[string]string{} // node → where its data belong
	for _, c := range nodes {
		at := slices.IndexFunc(f.Members, func(m nodeops.Member) bool { return m.ID != "" && sameID(m.ID, c.livingID()) })
		if at < 0 {
			continue
		}
		for _, n := range f.Nodes {
			if n.Node != c.facts.Node && overlap(n.Env.PeerURLs(), f.Members[at].PeerURLs) {
				home[c.facts.Node] = n.Node
			}
		}
	}
	for _, c := range nodes {
		if returns(home, c.facts.Node) { // otherwise a copy, perhaps: two members with one id are another trouble
			c.dataOf = home[c.facts.Node]
		}
	}
}

// returns reports whether one comes back to a node by going from each to where its data belong.
func returns(home map[string]string, node string) bool {
	at := node
	for range home {
		if at = home[at]; at == node {
			return true
		}
	}
	return false
}
