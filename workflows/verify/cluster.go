package verify

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Cluster verifies everything that makes the members of the expected nodes one healthy cluster. An unreachable member
// is named once, by the first proof, and leaves the others unproved.
func Cluster(in *planning.Input, f etcdops.Facts, v etcdops.Verdict, expected []string) []Proof {
	proofs := []Proof{
		verifyMembers(in, f, v, expected),
		verifyLeader(f, expected),
		verifyClusterID(f, expected),
		verifyLag(f, expected),
		verifyAlarms(in, f, expected),
	}
	if len(expected) > 1 { // one member has nobody to be compared with
		proofs = slices.Insert(proofs, 3, verifyHash(f, expected))
	}
	if in.Request.Procedure == nodeops.ProcedureRenew && len(query.Renewals(in.Facts, in.Request.Nodes)) > 0 {
		proofs = append(proofs, verifyCerts(in, f))
	}
	if in.Request.Procedure == nodeops.ProcedureRemove {
		proofs = append(proofs, verifyRemoved(in, f, v))
	}
	if node := findForcedNode(f); node != "" {
		proofs = append(proofs, New("not-forced", msg.Msg{}, msg.M("proof.forced", "node", node), nil))
	}
	if ready := requiredAPIs(in); len(ready) > 0 {
		proofs = append(proofs, verifyAPI(f, ready))
	}
	return proofs
}

// verifyMembers verifies that every expected member is started, a voter, and healthy through its
// own endpoint, and the membership is what it should be. Others that are down are
// named, for "every member" would be untrue.
func verifyMembers(in *planning.Input, f etcdops.Facts, v etcdops.Verdict, expected []string) Proof {
	healthy, lack, evidence := 0, msg.Msg{}, []msg.Msg{}
	for _, node := range expected {
		n, _ := f.NodeByName(node)
		name, e := query.MemberName(f, node), n.Endpoint
		missing := msg.Msg{}
		switch {
		case !e.Answers:
			missing = msg.M("proof.no-answer", "member", name)
		case e.Learner:
			missing = msg.M("proof.still-learner", "member", name)
		case !e.Healthy:
			missing = msg.M("proof.not-healthy", "member", name)
		default:
			healthy++
		}
		if lack.Zero() {
			lack = missing
		}
		m, _ := v.MemberOn(node)
		said := msg.M("proof.line.member", "member", name, "state", msg.M("state."+string(cmp.Or(m.State, nodeops.StateUnknown))))
		if e.HealthError != "" {
			said = msg.M("proof.line.member-error", "what", said, "error", remote.OneLine(e.HealthError))
		}
		evidence = append(evidence, Evidence(node, said))
	}
	if lack.Zero() && !isMembershipRight(in, f, expected) {
		lack = msg.M("proof.members-differ", "have", query.MemberLabels(f.Members))
	}
	detail := msg.M("proof.members.detail", "healthy", healthy, "all", len(expected))
	others := OthersDown(v, expected)
	if len(others) == 0 && v.Quorum.Voters > len(expected) { // those that came back by themselves
		detail = msg.M("proof.members.detail", "healthy", v.Quorum.Healthy, "all", v.Quorum.Voters)
	}
	if len(others) == 0 {
		return New("members", detail, lack, evidence)
	}
	return New("members-of-run", msg.M("proof.members-of-run.detail", "what", detail, "others", others), lack, evidence)
}

// OthersDown returns the members that are not healthy and on none of the nodes.
func OthersDown(v etcdops.Verdict, expected []string) []string {
	var names []string
	for _, m := range v.Members {
		if !m.Healthy && !slices.Contains(expected, m.Node) && m.State != nodeops.StateNoEtcd {
			names = append(names, remote.Clean(cmp.Or(m.Member.Name, m.Node, m.Member.ID)))
		}
	}
	return names
}

// isMembershipRight reports whether the membership, confirmed by quorum or by every expected member, names every
// expected node's member once, and no new member that is on none of the nodes.
func isMembershipRight(in *planning.Input, f etcdops.Facts, expected []string) bool {
	if f.MembersFrom != etcdops.FromLinearizable && !MemberListsAgree(f, expected) {
		return false
	}
	seen := map[string]int{}
	for _, m := range f.Members {
		seen[m.Node]++
	}
	for _, node := range expected {
		if seen[node] != 1 {
			return false
		}
	}
	strangers := 0
	for _, m := range in.Facts.Members {
		if m.Node == "" {
			strangers++
		}
	}
	return seen[""] <= strangers
}

// MemberListsAgree reports whether every expected member serves linearizable reads and has exactly this membership in
// its own list. etcd 3.4 has no other confirmation: its member list is always the local view of the member that is
// asked.
func MemberListsAgree(f etcdops.Facts, expected []string) bool {
	for _, node := range expected {
		n, _ := f.NodeByName(node)
		own := n.Endpoint.OwnMembersFrom == etcdops.FromLocal && slices.Equal(query.MemberIDs(n.Endpoint.OwnMembers), query.MemberIDs(f.Members))
		if !n.Endpoint.Healthy || !own {
			return false
		}
	}
	return len(f.Members) > 0
}

// verifyLeader verifies that the members follow one leader.
func verifyLeader(f etcdops.Facts, expected []string) Proof {
	id, p := verifySame(f, expected, "leader", func(e nodeops.EndpointFacts) string { return e.LeaderID },
		func([]string) msg.Msg { return msg.M("proof.two-leaders") })
	if p.Result != Proved {
		return p
	}
	n, _ := f.NodeByName(expected[0])
	name := id
	for _, m := range f.Members {
		if m.ID == id {
			name = query.MemberLabel(m)
		}
	}
	p.Detail = msg.M("proof.leader.detail", "member", name, "term", n.Endpoint.RaftTerm)
	return p
}

// verifyClusterID verifies that the members report one cluster ID.
func verifyClusterID(f etcdops.Facts, expected []string) Proof {
	_, p := verifySame(f, expected, "cluster", func(e nodeops.EndpointFacts) string { return e.ClusterID },
		func(ids []string) msg.Msg { return msg.M("proof.two-clusters", "ids", ids) })
	return p
}

// verifyHash verifies that the members' data have one hash.
func verifyHash(f etcdops.Facts, expected []string) Proof {
	hash, p := verifySame(f, expected, "hash", func(e nodeops.EndpointFacts) string { return e.Hash },
		func(hashes []string) msg.Msg {
			return msg.M("proof.hash-differs", "revision", f.HashRevision, "hashes", hashes)
		})
	if p.Result == Proved {
		p.Detail = msg.M("proof.hash.detail", "hash", hash, "revision", f.HashRevision)
	}
	if p.Result == Unproved && f.Auth.LacksRoot() {
		return Skip(p, explainDenied(f))
	}
	return p
}

// explainDenied returns why etcd's authentication kept a proof from being checked.
func explainDenied(f etcdops.Facts) msg.Msg {
	return msg.M(authLeft, "why", f.Auth.ExplainLack())
}

// verifySame verifies that all expected members report the same value. One that reports none leaves it unproved,
// unless the others differ already.
func verifySame(f etcdops.Facts, expected []string, id string, value func(nodeops.EndpointFacts) string, differ func(answers []string) msg.Msg) (answer string, p Proof) {
	var answers []string
	var evidence []msg.Msg
	for _, node := range expected {
		n, _ := f.NodeByName(node)
		v := value(n.Endpoint)
		evidence = append(evidence, quoteOutput(node, v))
		if v != "" {
			answers = append(answers, v)
		}
	}
	lack := msg.Msg{}
	if len(slices.Compact(slices.Sorted(slices.Values(answers)))) > 1 {
		lack = differ(answers)
	}
	p = New(id, msg.Msg{}, lack, evidence)
	if p.Result == Proved && len(answers) < len(expected) {
		return "", Skip(p, msg.M("proof.silent"))
	}
	answer = cmp.Or(answers...)
	if p.Result == Proved {
		p.Detail = msg.Raw(answer)
	}
	return answer, p
}

// verifyLag verifies that no member is far behind the most advanced one.
func verifyLag(f etcdops.Facts, expected []string) Proof {
	silent, lack, evidence := false, msg.Msg{}, []msg.Msg{}
	for _, node := range expected {
		n, _ := f.NodeByName(node)
		if !n.Endpoint.Answers {
			silent = true
			evidence = append(evidence, quoteOutput(node, ""))
			continue
		}
		by := query.Lag(f, n)
		if by > query.MaxLag && lack.Zero() {
			lack = msg.M("proof.behind", "member", query.MemberName(f, node), "n", by)
		}
		evidence = append(evidence, Evidence(node, msg.M("proof.line.lag", "revision", n.Endpoint.Revision, "applied", n.Endpoint.Applied, "by", by)))
	}
	p := New("lag", msg.M("proof.lag.detail", "n", query.MaxLag), lack, evidence)
	if p.Result == Proved && silent {
		return Skip(p, msg.M("proof.silent"))
	}
	return p
}

// verifyAlarms verifies that no alarm is raised, and that no member of the run reports an error. Only a defragmentation
// clears an exhausted quota. Any other run would wait for ever, so there the result is unproved and names the next
// action.
func verifyAlarms(in *planning.Input, f etcdops.Facts, expected []string) Proof {
	silent, full, raised, evidence := false, "", []string{}, []msg.Msg{}
	for _, n := range f.Nodes {
		said := n.Endpoint.Alarms
		if slices.Contains(expected, n.Node) {
			silent = silent || !n.Endpoint.Answers
			said = slices.Concat(said, n.Endpoint.Errors)
		}
		for _, a := range said {
			evidence = append(evidence, quoteOutput(n.Node, a))
			if in.Request.Procedure != nodeops.ProcedureDefrag && strings.HasSuffix(a, etcdops.AlarmNoSpace) {
				full = n.Node
				continue
			}
			raised = append(raised, remote.Clean(n.Node+" "+a))
		}
	}
	lack := msg.Msg{}
	if len(raised) > 0 {
		lack = msg.M("proof.alarm", "alarms", raised)
	}
	p := New("alarms", msg.Msg{}, lack, evidence)
	switch {
	case p.Result != Proved:
	case silent:
		return Skip(p, msg.M("proof.silent"))
	case full != "":
		return Skip(p, msg.M(quotaLeft, "node", full))
	}
	return p
}

// findForcedNode finds an etcd that runs with --force-new-cluster: left on, the
// next restart would drop every other member (measured).
func findForcedNode(f etcdops.Facts) string {
	for _, n := range f.Nodes {
		for _, p := range n.Running {
			for _, a := range p.Argv {
				if strings.HasPrefix(a, "--force-new-cluster") && a != "--force-new-cluster=false" {
					return n.Node
				}
			}
		}
		if n.Env.Values["ETCD_FORCE_NEW_CLUSTER"] == "true" {
			return n.Node
		}
	}
	return ""
}

// verifyCerts verifies that every certificate that a run was to renew ends later than it did.
func verifyCerts(in *planning.Input, f etcdops.Facts) Proof {
	var first time.Time
	lack, evidence := msg.Msg{}, []msg.Msg{}
	for _, r := range query.Renewals(in.Facts, in.Request.Nodes) {
		n, _ := f.NodeByName(r.Node)
		i := slices.IndexFunc(n.Certs, func(c nodeops.CertFacts) bool { return c.Path == r.Spec.Path })
		stillWrong := r.Reissued && slices.ContainsFunc(pki.FindViolations(f, n), func(fault pki.Violation) bool { return fault.Cert.Path == r.Spec.Path })
		if i < 0 || stillWrong || !n.Certs[i].NotAfter.After(r.Spec.After) {
			if lack.Zero() {
				lack = msg.M("proof.certs.old", "path", r.Spec.Path, "node", r.Node)
			}
			continue
		}
		end := n.Certs[i].NotAfter
		evidence = append(evidence, Evidence(r.Node, msg.M("proof.certs.line", "path", r.Spec.Path, "date", query.FormatDate(end))))
		if first.IsZero() || end.Before(first) {
			first = end
		}
	}
	return New("certs", msg.M("proof.certs.detail", "date", query.FormatDate(first)), lack, evidence)
}

// verifyRemoved verifies that no member of the machines that are gone is listed any more. Its detail has how many
// members may fail now.
func verifyRemoved(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) Proof {
	lost, lack := in.GoneMembers(), msg.Msg{}
	for _, m := range lost {
		if slices.ContainsFunc(f.Members, func(o nodeops.Member) bool { return o.ID == m.ID }) {
			lack = msg.M("proof.removed.still", "member", query.MemberLabel(m))
		}
	}
	return New("removed", msg.M("proof.removed.detail", "members", query.MemberLabels(lost), "voters", v.Quorum.Voters, "n", v.Quorum.Spare()), lack, nil)
}
