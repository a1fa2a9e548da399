package collect

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// isStillValid leaves out copies that are not what they were.
func isStillValid(c etcdops.CopiesFacts, f *etcdops.Facts) etcdops.CopiesFacts {
	c.List = slices.DeleteFunc(slices.Clone(c.List), func(one etcdops.Copy) bool {
		n, ok := f.NodeByName(one.Node)
		return !ok && one.Node != etcdops.LocalNode || one.IsMemberData() && one.Mark != etcdops.MarkMember(n)
	})
	return c
}

// How long looking at copies may take, and how large an answer may be.
const (
	// searchLimit bounds the search on a node, with sending the program there: nobody waits longer for
	// a diagnosis, however slow the line is. Of the node it says then that it was not searched.
	searchLimit = 45 * time.Second
	// readFor is how long a node reads its files; what was not reached in that time is listed and
	// not read.
	readFor      = 8 * time.Second
	copiesLimit  = readFor + 10*time.Second
	indexLimit   = time.Minute
	packedLimit  = 10 * time.Second
	copiesOutput = 8 << 20
	indexOutput  = 256 << 20
	// copiesLast is how long a search counts: a run looks at the cluster again and again. One that
	// did not get everywhere is not repeated so soon.
	copiesLast  = time.Minute
	unseenLasts = 5 * time.Minute
	// mostCompared bounds how many backups are compared, the newest first. The members' data does not count.
	mostCompared = 3
	// smallPacked is how large a database in a packed copy may be that is compared beside others: it
	// has to be unpacked for it.
	smallPacked = 200 << 20
)

// isSlowToCompare reports whether comparing a copy takes long.
func isSlowToCompare(c etcdops.Copy) bool {
	return c.ReadLate || c.Packing != etcddb.Plain && c.ContentBytes > smallPacked
}

func searchLifetime(c etcdops.CopiesFacts) time.Duration {
	if len(c.Unseen) > 0 {
		return unseenLasts
	}
	return copiesLast
}

func listFileMarks(c etcdops.CopiesFacts) []string {
	var all []string
	for _, one := range c.List {
		if one.IsMemberData() {
			all = append(all, one.Node+" "+one.Mark)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// marksOf are the marks of all members that have data.
func marksOf(f *etcdops.Facts) []string {
	var all []string
	for _, n := range f.Nodes {
		if n.Endpoint.Answers || n.Reachable && n.Data.HasDB {
			all = append(all, n.Node+" "+etcdops.MarkMember(n))
		}
	}
	slices.Sort(all)
	return all
}

// ofThisEtcd leaves out the data of another etcd that the machine runs. Two on one machine differ by the ports
// of their members; addresses may have changed since a copy was made. One that tells no member stays.
func ofThisEtcd(f etcdops.Facts, n nodeops.NodeFacts, found []etcdops.Copy) []etcdops.Copy {
	ours := etcdops.PortsOf(n.Env.PeerURLs())
	for _, m := range f.Members {
		ours = append(ours, etcdops.PortsOf(m.PeerURLs)...)
	}
	if len(n.OtherEtcd) == 0 || len(ours) == 0 {
		return found
	}
	return slices.DeleteFunc(found, func(c etcdops.Copy) bool {
		theirs := etcdops.PortsOf(c.PeerURLs)
		return len(theirs) > 0 && !slices.ContainsFunc(theirs, func(port string) bool { return slices.Contains(ours, port) })
	})
}
