package guard

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/query"
)

// RequireValidCerts blocks or warns on an expired or bad certificate. A node whose etcd must start needs
// certificates that work. How sure the diagnosis is that one does not decides how much it takes to go on all the
// same: a certificate of etcdctl's does not keep a member from starting.
func RequireValidCerts(nodes []string) Rule {
	return Rule{ID: "certs-valid", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		for _, c := range v.Causes {
			if c.ID != "cert-expired" && c.ID != "cert-bad" || !slices.Contains(nodes, c.Node) {
				continue
			}
			said := msg.M("guard.certs-valid.block", "node", c.Node, "cause", c.Title)
			if len(query.Renewals(f, []string{c.Node})) > 0 || pki.PlanRepair(f, []string{c.Node}).Changes(c.Node) {
				said = msg.M("guard.certs-valid.renew", "node", c.Node, "cause", c.Title)
				// A second command, for one of the recommended nodes, would be half a repair.
				if r := v.Recommended; r.Procedure == nodeops.ProcedureRenew && len(r.Nodes) > 1 && slices.Contains(r.Nodes, c.Node) {
					said = msg.M("guard.certs-valid.renew-all", "node", c.Node, "cause", c.Title, "flags", "--node "+strings.Join(r.Nodes, " --node "))
				}
			}
			r := map[etcdops.Confidence]func(msg.Msg) Result{etcdops.Certain: Block, etcdops.Likely: BlockOverridable, etcdops.Possible: Warn}[c.Confidence](said)
			if len(c.Evidence) > 0 {
				r = r.WithFact("%s", c.Evidence[0].Text)
			}
			return r
		}
		return Pass(msg.M("guard.certs-valid.pass"))
	}}
}

// RequireCertsDue blocks where there is nothing to renew. A certificate that is valid for long needs no new one.
// kubernetes is the number of due certificates of Kubernetes, which the facts of a running plan do not list.
func RequireCertsDue(nodes []string, kubernetes int) Rule {
	return Rule{ID: "certs-due", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if n := len(query.Renewals(f, nodes)) + kubernetes; n > 0 {
			return Pass(msg.M("guard.certs-due.pass", "n", n))
		}
		var first time.Time
		for _, n := range query.Nodes(f, nodes) {
			for _, c := range n.Certs {
				if c.Key != "" && !c.NotAfter.IsZero() && (first.IsZero() || c.NotAfter.Before(first)) {
					first = c.NotAfter
				}
			}
		}
		if first.IsZero() {
			return Block(msg.M("guard.certs-due.unread", "nodes", nodes))
		}
		return Block(msg.M("guard.certs-due.none", "nodes", nodes, "date", formatDate(first)))
	}}
}

// RequireRepairable blocks where a member is down for a file that renew must not or cannot replace.
func RequireRepairable(nodes []string) Rule {
	return Rule{ID: "certs-repairable", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if refusal := pki.PlanRepair(f, nodes).Refusal; !refusal.Zero() {
			return Block(refusal)
		}
		return Pass(msg.M("guard.certs-repairable.pass"))
	}}
}

// RequireAgreedCA blocks unless the CA that a step installs is the one on which the nodes agree now.
func RequireAgreedCA(planned pki.CA) Rule {
	return Rule{ID: "ca-agreed", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		if now, ok := pki.FindAgreedCA(f, planned.Cert.Use); !ok || !pki.SameCerts(now.Cert, planned.Cert) {
			return Block(msg.M("guard.ca-agreed.block", "path", planned.Cert.Path, "node", planned.Node))
		}
		return Pass(msg.M("guard.ca-agreed.pass"))
	}}
}

// RequireValidCA blocks where the CA ends no later than the certificates that it would renew. A certificate is worth
// nothing after the end of the authority that signed it (RFC 5280, 6.1.3: each certificate of the path is checked).
// Another authority is a change of everything that trusts it, in an order of its own, and no renewal.
func RequireValidCA(nodes []string) Rule {
	return Rule{ID: "authority-valid", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		soon := Result{}
		for _, r := range query.Renewals(f, nodes) {
			n, _ := f.NodeByName(r.Node)
			ca, _ := n.TrustOf(r.Spec.Use)
			if r.Signer != "" || r.Reissued {
				ca.NotAfter = r.Authority.NotAfter // of several authorities in the file
			}
			say := func(id string) msg.Msg {
				return msg.M("guard.authority-valid."+id, "path", ca.Path, "node", r.Node, "date", formatDate(ca.NotAfter))
			}
			switch {
			case f.Expired(n, ca):
				return Block(say("expired"))
			case !ca.NotAfter.After(r.Spec.After):
				return Block(say("no-gain"))
			case ca.NotAfter.Sub(f.CollectedAt) < etcdops.CertSoon:
				soon = Warn(say("soon"))
			}
		}
		if !soon.Reason.Zero() {
			return soon
		}
		return Pass(msg.M("guard.authority-valid.pass"))
	}}
}

// RequireSharedCA blocks where a node does not trust the signing CA. A new certificate is signed by an authority
// that its own node trusts. Where the files of authorities differ, the other members would refuse it, also that of a
// member that is healthy as long as it is not asked for a new connection.
func RequireSharedCA(nodes []string) Rule {
	return Rule{ID: "one-authority", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		repair := pki.PlanRepair(f, nodes)
		for _, r := range query.Renewals(f, nodes) {
			for _, other := range f.Nodes {
				ca, _ := other.TrustOf(r.Spec.Use)
				if r.Reissued || repair.Replaces(other.Node, ca.Path) { // PlanRepair has compared the CAs.
					continue
				}
				if r.Authority.ID != "" && len(ca.KeyIDs) > 0 && !slices.Contains(ca.KeyIDs, r.Authority.ID) {
					return Block(msg.M("guard.one-authority.block", "node", r.Node, "key", r.Authority.Key, "signer", r.Signer, "other", other.Node, "path", ca.Path)).
						WithFact("%s: keys %v, wanted %s", ca.Path, ca.KeyIDs, r.Authority.ID)
				}
			}
		}
		return Pass(msg.M("guard.one-authority.pass"))
	}}
}

// RequireKubernetesRenewable blocks with the refusal of planecheck.PlanRenewal, if there is one. Where etcd's own
// certificates are due and their CAs valid, the phrase lets a run renew those alone: that puts no data at stake, and
// brings etcd back while the CA's owner is being asked.
func RequireKubernetesRenewable(nodes []string, refusal msg.Msg) Rule {
	return Rule{ID: "kube-certs", Evaluate: func(f etcdops.Facts, v etcdops.Verdict) Result {
		switch {
		case refusal.Zero():
			return Pass(msg.M("guard.kube-certs.pass"))
		case len(query.Renewals(f, nodes)) > 0 && RequireValidCA(nodes).Evaluate(f, v).Status != engine.Block:
			return BlockOverridable(msg.M("guard.kube-certs.etcd-only", "why", refusal))
		}
		return Block(refusal)
	}}
}

// CheckSigner says who signs. It forbids nothing: a run can wait for somebody else.
func CheckSigner(nodes []string) Rule {
	return Rule{ID: "certs-signed", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) Result {
		all := query.Renewals(f, nodes)
		if i := slices.IndexFunc(all, query.Renewal.NeedsExternalSigner); i >= 0 {
			return Warn(msg.M("guard.certs-signed.elsewhere"))
		}
		if i := slices.IndexFunc(all, func(r query.Renewal) bool { return r.Phase == "" }); i >= 0 {
			return Pass(msg.M("guard.certs-signed.key", "key", all[i].Authority.Key, "node", all[i].Signer))
		}
		return Pass(msg.M("guard.certs-signed.kubeadm"))
	}}
}

func formatDate(t time.Time) string { return t.UTC().Format(time.DateOnly) }
