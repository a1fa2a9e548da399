package collect

import (
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// A member's peer URL in the settings of its node is read once in its life, when it gets its
// data. Whoever changes it later, or mistypes it, notices nothing: etcd goes on under the one
// that the cluster knows. Such a member is no stranger, and its node is no new machine.

// seatNamed gives the members that no node advertises to the nodes that are them by name, as
// long as something else says so too.
func seatNamed(f *etcdops.Facts) {
	for i, m := range f.Members {
		if m.Node != "" || m.Name == "" {
			continue
		}
		var found []string
		for _, n := range f.Nodes {
			if _, taken := f.MemberOf(n.Node); !taken && n.Reachable && (n.Env.Name() == m.Name && matchesMember(n, m) || n.WasMember(m)) {
				found = append(found, n.Node)
			}
		}
		if len(found) == 1 {
			f.Members[i].Node = found[0]
		}
	}
}

// matchesMember: its etcd answers under the member's id, or clients are told the same address. A
// membership that only settings tell has nothing but names, which is how etcd reads it too.
func matchesMember(n nodeops.NodeFacts, m nodeops.Member) bool {
	return m.ID == "" || n.Distro.HasMember() || n.Endpoint.Answers && n.Endpoint.MemberID == m.ID || advertisesMember(n, m)
}

// seatExchanged seats members whose data directories were exchanged. A member tells the others
// its name and its client URL each time it starts, from the settings of the node on which its data
// lie; its peer URL stays that of the node on which they lay. Only where each member of the
// exchange finds another's place is that believed.
func seatExchanged(f *etcdops.Facts) {
	places, changed := map[string]int{}, false
	for i, m := range f.Members {
		at := m.Node
		for _, n := range f.Nodes {
			if m.Node != "" && n.Reachable && m.Name != "" && n.Env.Name() == m.Name && advertisesMember(n, m) {
				at = n.Node
			}
		}
		if _, taken := places[at]; taken && at != "" {
			return
		}
		places[at] = i
		changed = changed || at != m.Node
	}
	for at, i := range places {
		if changed && at != "" {
			f.Members[i].Node = at
		}
	}
}

// advertisesMember reports whether the settings of a node give clients an address of a member.
func advertisesMember(n nodeops.NodeFacts, m nodeops.Member) bool {
	return slices.ContainsFunc(n.Env.ClientURLs(), func(u string) bool {
		return slices.ContainsFunc(m.ClientURLs, func(c string) bool { return nodeops.IsSameURL(c, u) })
	})
}
