package workflows

import (
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
)

// newAddress: it must be clear which address stands for the old one. In another network the
// old one may as well be that of an interface that is only down: whoever is there knows.
func newAddress(nodes []string) rule {
	return rule{"new-address", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		far := etcdops.Move{}
		var said []string
		for _, n := range factsOn(f, nodes) {
			m, moved := n.Moved()
			switch {
			case !n.Reachable:
				return block(msg.M("guard.identity.unseen", "node", n.Node, "why", n.WhyNot()))
			case !moved:
				return block(msg.M("guard.new-address.none", "node", n.Node))
			case m.New == "":
				return block(msg.M("guard.new-address.unclear", "node", n.Node, "old", m.Old, "among", m.Among))
			case m.Far:
				far = m
			}
			said = append(said, m.Said())
		}
		if far.New != "" {
			return typed(msg.M("guard.new-address.far", "node", far.Node, "old", far.Old, "new", far.New))
		}
		return pass(msg.M("guard.new-address.pass", "moves", said))
	}}
}

// movedNow is newAddress right before a member is stopped: its interface may be up again.
func movedNow(node string) rule { return newAddress([]string{node}) }

// oldAddressFree: who answers at the old address may be a copy of the machine, or the
// machine of which this one is a copy. Two members with one id and one log would break what
// raft promises. Typed, because the address may have been given to another cluster.
func oldAddressFree(nodes []string) rule {
	return rule{"old-address", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			m, _ := n.Moved()
			ours := slices.ContainsFunc(f.Nodes, func(o etcdops.NodeFacts) bool { return o.HasAddress(m.Old) })
			if n.OldAddressTaken && !ours {
				return typed(msg.M("guard.old-address.block", "node", n.Node, "old", m.Old))
			}
		}
		return pass(msg.M("guard.old-address.pass"))
	}}
}

// othersQuorum: the others alone must be a quorum of all voters, because they are told the
// new address, and serve meanwhile.
func othersQuorum(nodes []string) rule {
	return rule{"quorum-without", func(_ etcdops.Facts, v etcdops.Verdict) ruling {
		healthy := 0
		for _, m := range v.Members {
			if m.Healthy && !m.Member.Learner && !slices.Contains(nodes, m.Node) {
				healthy++
			}
		}
		switch {
		case !v.Quorum.Holds:
			return block(msg.M("guard.quorum-without.lost", "healthy", v.Quorum.Healthy, "needed", v.Quorum.Needed))
		case healthy < v.Quorum.Needed:
			return block(msg.M("guard.quorum-without.block", "healthy", healthy, "needed", v.Quorum.Needed))
		}
		return pass(msg.M("guard.quorum-without.pass", "healthy", healthy, "needed", v.Quorum.Needed))
	}}
}

// listedMember: only a member can get another address.
func listedMember(nodes []string) rule {
	return rule{"listed-member", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, node := range nodes {
			if _, listed := f.MemberOf(node); !listed {
				return block(msg.M("guard.listed-member.block", "node", node))
			}
		}
		return pass(msg.M("guard.listed-member.pass"))
	}}
}

// learnerStays: some releases take a learner for a voter once the cluster was told its new
// address. It gets no vote by that, and can never be promoted any more.
func learnerStays(nodes []string) rule {
	return rule{"learner-stays", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, node := range nodes {
			m, _ := f.MemberOf(node)
			for _, n := range f.Nodes {
				v, ok := etcdops.ParseVersion(n.Endpoint.Version)
				if m.Learner && ok && etcdops.DefectUpdatePromotes.In(v) {
					return block(msg.M("guard.learner-stays.block", f.WithEtcdctl("member", memberLabel(m), "id", m.ID, "version", n.Endpoint.Version,
						"repaired", etcdops.DefectUpdatePromotes.RepairedIn(v))...))
				}
			}
		}
		return pass(msg.M("guard.learner-stays.pass"))
	}}
}

// addressEffect: an address that stands in the unit itself counts more than the file that
// the run writes.
func addressEffect(nodes []string) rule {
	return rule{"address-effect", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			m, moved := n.Moved()
			if !moved {
				continue
			}
			for _, word := range n.Service.Args {
				if strings.Contains(word, m.Old) {
					return block(msg.M("guard.identity.flag", "node", n.Node, "flag", word, "path", n.Env.Path, "unit", n.Service.Name))
				}
			}
		}
		return pass(msg.M("guard.address-effect.pass"))
	}}
}

// certNames: the other members check that a certificate is for the address at which they
// find its owner, and from which it comes. The run makes those anew that are not, where the
// key of their authority lies on a node.
func certNames(nodes []string) rule {
	return rule{"cert-names", func(f etcdops.Facts, _ etcdops.Verdict) ruling {
		for _, n := range factsOn(f, nodes) {
			h, err := f.Host(n.Node)
			for _, c := range badNames(n) {
				if c.Use == "kube" {
					continue // no member looks at it
				}
				_, known := h.Certs().Of(c.Use)
				if _, _, signs := f.AuthorityFor(n.Node, c.Use); err != nil || !known || !signs {
					m, _ := n.Moved()
					return block(msg.M("guard.cert-names.block", "node", n.Node, "path", c.Path, "new", m.New)).on("%s", strings.Join(c.SANs, ", "))
				}
			}
		}
		return pass(msg.M("guard.cert-names.pass"))
	}}
}

// badNames are the certificates of a node that are not valid for its new address, each file
// once.
func badNames(n etcdops.NodeFacts) []etcdops.CertFacts {
	m, moved := n.Moved()
	if !moved || m.New == "" {
		return nil
	}
	urls := map[string][]string{"server": n.Env.ClientURLs(), "peer": n.Env.PeerURLs()}
	bad := slices.DeleteFunc(slices.Clone(n.Certs), func(c etcdops.CertFacts) bool {
		return c.Error != "" || diagnosis.CoversHost(c, m.New) || !slices.ContainsFunc(urls[c.Use], func(s string) bool {
			u, err := url.Parse(s)
			return err == nil && u.Scheme == "https" && u.Hostname() == m.Old
		}) && (c.Use != "kube" || !diagnosis.CoversHost(c, m.Old))
	})
	return slices.CompactFunc(bad, func(a, b etcdops.CertFacts) bool { return a.Path == b.Path })
}
