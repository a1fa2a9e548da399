package renew

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// OldCertsValid requires that what a rollback puts back is still of use.
func OldCertsValid(in *planning.Input) guard.Rule {
	return guard.Rule{ID: "old-certs-valid", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		for _, r := range RenewedCerts(in) {
			n, _ := f.NodeByName(r.Node)
			if f.Expired(n, nodeops.CertFacts{NotAfter: r.Spec.After}) {
				return guard.Block(msg.M("guard.old-certs-valid.block", "path", r.Spec.Path, "node", r.Node, "date", query.FormatDate(r.Spec.After)))
			}
		}
		for _, r := range ListReplacedKubeCerts(in.Undone) {
			for _, c := range r.Certs {
				if f.Expired(query.Node(f, r.Node), nodeops.CertFacts{NotAfter: c.NotAfter}) {
					return guard.Block(msg.M("guard.old-certs-valid.kubernetes", "path", c.Path, "node", r.Node, "date", query.FormatDate(c.NotAfter)))
				}
			}
		}
		return guard.Pass(msg.M("guard.old-certs-valid.pass"))
	}}
}

// RenewedCerts returns the certificates that the run which is taken back may have replaced.
func RenewedCerts(in *planning.Input) []query.Renewal {
	u := in.Undone
	if u.Request.Procedure != nodeops.ProcedureRenew {
		return nil
	}
	return slices.DeleteFunc(query.Renewals(u.Facts, u.Request.Nodes), func(r query.Renewal) bool {
		return !u.HasBegun(planning.CertKind(r.Spec.Use), r.Node)
	})
}
