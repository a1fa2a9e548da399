package workflows

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// HalfDone reports whether the cluster shows work of a procedure that was begun and not ended:
// then an unfinished run of it is still needed, however healthy the members are. A member that does
// not vote yet is in nobody's way, and neither is an address at which nobody is any more, until the
// next member fails. What is still to be asked of operators does not show at all, and neither does a component
// that still runs with the certificates that a renewal has replaced.
func HalfDone(p nodeops.Procedure, f etcdops.Facts, v etcdops.Verdict) bool {
	return v.State != etcdops.ClusterHealthy || operatorsTake(p, f) > 0 || p == nodeops.ProcedureRenew && f.Platform().Traits().MakesCerts ||
		slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Learner || m.Unstarted() }) ||
		slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
			return n.Service.Held || len(n.HeldPlane()) > 0 || p == nodeops.ProcedureReaddress && namesOldAddress(f, n)
		})
}

// namesOldAddress reports whether a node's settings have a member at another peer URL than the
// cluster, or its API server looks for etcd both at members and where none is.
func namesOldAddress(f etcdops.Facts, n nodeops.NodeFacts) bool {
	for entry := range strings.SplitSeq(n.InitialCluster(), ",") {
		name, url, _ := strings.Cut(strings.TrimSpace(entry), "=")
		if slices.ContainsFunc(f.Members, func(m nodeops.Member) bool { return m.Name == name && !slices.Contains(m.PeerURLs, url) }) {
			return true
		}
	}
	var hosts []string
	for _, m := range f.Members {
		hosts = append(hosts, etcdops.HostsOf(slices.Concat(m.ClientURLs, m.PeerURLs))...)
	}
	at, old := 0, 0
	for _, u := range n.APIEtcd {
		switch {
		case etcdops.OnHost(u, hosts):
			at++
		case !etcdops.OnlyLocal(u):
			old++
		}
	}
	return at > 0 && old > 0
}
