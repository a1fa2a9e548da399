package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/text/nodepath"
)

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

// strangers are members that are down and whose data are not of the cluster that
// serves.
type strangers struct {
	nodes []string
	// empty: what serves is empty beside their data, and takes their place.
	empty bool
}

// findStrangers looks for them. Only a membership that a quorum confirmed tells. Of a
// restored cluster it does not: a member that got the same snapshot as the others and
// has not come up yet looks the same.
func findStrangers(f etcdops.Facts) strangers {
	var a strangers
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

// checkStrangers names what keeps such members from being started.
func (j *judge) checkStrangers() {
	if len(j.strangers.nodes) == 0 {
		return
	}
	variant := "histories"
	if j.strangers.empty {
		variant = "empty"
	}
	for _, n := range j.f.Nodes {
		e := n.Endpoint
		text := fmt.Sprintf("serves %d bytes, revision %d, raft index %d", e.DBSize, e.Revision, e.RaftIndex)
		if slices.Contains(j.strangers.nodes, n.Node) {
			text = fmt.Sprintf("%s: %d bytes of data, but %s never took part in the cluster that serves", n.Data.Path, n.Data.DBUsedBytes, j.memberName(n.Node))
		} else if !e.Answers {
			continue
		}
		j.add(found{
			cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: variant, detail: strings.Join(j.strangers.nodes, ", "),
			evidence: etcdops.Evidence{Source: "status", Node: n.Node, Text: text},
		})
	}
}

// checkYounger: a cluster that is new, and much smaller than the newest snapshot on
// its nodes, may have lost everything. It may as well be new on purpose.
func (j *judge) checkYounger() {
	served, restored, ok := servedBytes(j.f)
	if !ok || restored || !j.quorum.Holds || len(j.strangers.nodes) > 0 {
		return
	}
	var newest etcdops.Snapshot
	for _, n := range j.f.Nodes {
		if n.Endpoint.RaftIndex > youngIndex {
			return
		}
		for _, s := range n.Snapshots {
			if s.Trusted() && s.Modified.After(newest.Modified) {
				newest = s
			}
		}
	}
	if newest.SizeBytes < max(livedBytes, dwarfs*served) || j.f.CollectedAt.Sub(newest.Modified) > recentSnapshot {
		return
	}
	j.add(found{
		cause: "cluster-id-mismatch", confidence: etcdops.Possible, variant: "younger", detail: nodepath.Join(newest.Node, newest.Path),
		evidence: etcdops.Evidence{Source: "disk", Node: newest.Node, Text: fmt.Sprintf(
			"%s: %d bytes, of %s; etcd serves %d bytes", newest.Path, newest.SizeBytes, newest.Modified.UTC().Format(time.RFC3339), served)},
	})
	j.younger = newest
}

// emptied lists the nodes whose members founded such an empty cluster that serves no
// more, and a node that has data. Without a quorum nothing tells the membership, but a
// database as etcd makes it at its first start, beside one with data, does.
func emptied(f etcdops.Facts) (nodes []string, full etcdops.NodeFacts) {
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

// checkEmptied names them: started together with the others, they would be mixed.
func (j *judge) checkEmptied() {
	nodes, full := emptied(j.f)
	for _, node := range nodes {
		c := j.caseOf(node)
		j.fact(c, "raft-lost-log", "emptied", etcdops.Certain, "disk", full.Node,
			fmt.Sprintf("%s: %d bytes of data; %d on %s", c.facts.Data.Path, c.facts.Data.DBUsedBytes, full.Data.DBUsedBytes, full.Node))
	}
}

// besideStrangers: their data are saved where what serves is empty. Nothing else is
// chosen, and in no case a start: their members would take part in the other cluster
// under their old ids.
func (j *judge) besideStrangers() etcdops.Recommendation {
	sound := slices.DeleteFunc(j.soundest(), func(node string) bool { return !slices.Contains(j.strangers.nodes, node) })
	if j.strangers.empty && len(sound) > 0 {
		return act(etcdops.ProcedureSalvage, sound[:1], "salvage-empty", "source", sound[0])
	}
	return unsafeTo("histories", "nodes", j.strangers.nodes)
}
