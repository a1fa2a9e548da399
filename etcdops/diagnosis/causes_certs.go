package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const causeCertBad = "cert-bad"

// checkCerts reports the certificates that are not valid by the node's own clock, and the files that are missing or wrong.
func checkCerts(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	var outdated []string
	for _, cert := range c.facts.Certs {
		if checkValidity(causes, c, cert) {
			outdated = append(outdated, cert.Path)
		}
	}
	faults := slices.DeleteFunc(pki.FindViolations(f, c.facts), func(fault pki.Violation) bool {
		return slices.Contains(outdated, fault.Cert.Path) && fault.Kind != pki.WrongCA
	})
	if len(faults) == 0 {
		return
	}
	slices.SortStableFunc(faults, func(a, b pki.Violation) int { return c.weighFault(b).Weight() - c.weighFault(a).Weight() })
	for _, fault := range faults {
		variant, file, evidence := describeFault(fault)
		causes.addOwnFact(c, causeCertBad, variant, c.weighFault(fault), "certs", file, evidence)
	}
	// A log line only says that a connection failed, so the words are those of the file that was found wrong.
	first, cause := faults[0], causes.find(c.facts.Node, causeCertBad)
	if c.weighFault(first) == etcdops.Possible && isCredible(*cause) {
		return
	}
	variant, file, _ := describeFault(first)
	causes.say(cause, variant, file, "")
	switch first.Kind {
	case pki.WrongName:
		cause.Why = msg.M("diagnosis.cert-bad.name.lacks", "path", file, "host", first.Lacks, "names", first.Cert.SANs)
	case pki.KeyMismatch:
		cause.Why = msg.M("diagnosis.cert-bad.key.pair", "path", file, "key", first.Cert.Key)
	default:
	}
}

// checkValidity reports a certificate that has expired or is not valid yet, and returns whether it did.
func checkValidity(causes *causeBuilder, c *nodeCase, cert nodeops.CertFacts) bool {
	now, sure := c.now(), c.blamed(cert)
	switch {
	case cert.Error != "":
		return false
	case !cert.NotAfter.IsZero() && now.After(cert.NotAfter):
		variant := ""
		switch {
		case cert.Use == "kube":
			variant = cert.Use
		case !pki.OfMember(cert):
			variant = "client"
		}
		causes.addOwnFact(c, "cert-expired", variant, sure, "certs", cert.Path,
			msg.M("evidence.valid-until", "path", cert.Path, "use", cert.Use, "time", stamp(cert.NotAfter)))
		return true
	case now.Before(cert.NotBefore):
		causes.addOwnFact(c, "cert-expired", "early", sure, "certs", cert.Path,
			msg.M("evidence.valid-from", "path", cert.Path, "use", cert.Use, "time", stamp(cert.NotBefore)))
		return true
	}
	return false
}

// describeFault returns the variant of cert-bad for a fault, the file that is wrong, and the evidence.
func describeFault(f pki.Violation) (variant, file string, evidence msg.Msg) {
	c := f.Cert
	switch f.Kind {
	case pki.NoKey:
		return "no-key", c.Key, msg.Raw(c.Path + ": " + c.Error)
	case pki.KeyMismatch:
		return "key", c.Path, msg.M("evidence.cert-key", "path", c.Path)
	case pki.Untrusted:
		return "chain", c.Path, msg.M("evidence.cert-chain", "path", c.Path, "issuer", c.Issuer)
	case pki.WrongUsage:
		return "usage", c.Path, msg.M("evidence.cert-usage", "path", c.Path, "use", c.Use, "usages", strings.Join(c.Usages, ", "), "lacks", f.Lacks)
	case pki.WrongName:
		return "name", c.Path, msg.M("evidence.cert-name", "path", c.Path, "use", c.Use, "lacks", f.Lacks, "names", strings.Join(c.SANs, ", "))
	case pki.WrongCA:
		return "ca", c.Path, msg.M("evidence.cert-ca", "path", c.Path, "subject", c.Subject, "time", stamp(c.NotBefore))
	case pki.Unreadable, pki.NoCert:
	}
	return "file", c.Path, msg.Raw(c.Path + ": " + c.Error)
}

// weighFault returns how sure it is that a fault keeps the member down, or will.
func (c *nodeCase) weighFault(f pki.Violation) etcdops.Confidence {
	sure := c.blamed(f.Cert)
	switch {
	case pki.MayBeHarmless(c.facts, f):
		return etcdops.Possible
	case sure == etcdops.Certain && (f.Kind == pki.WrongName || f.Cert.Error != ""):
		return etcdops.Likely
	}
	return sure
}

// blamed is how sure it is that a member is down for a certificate that is of no use. One of
// etcdctl's only matters where a member runs and nothing answers: then it may be ours that
// fails. Those of the API server and of kubeadm's tools keep no member down.
func (c *nodeCase) blamed(cert nodeops.CertFacts) etcdops.Confidence {
	switch {
	case pki.OfMember(cert):
		return etcdops.Certain
	case cert.Use == "client" && len(c.facts.Running) > 0 && !c.facts.Endpoint.Answers:
		return etcdops.Likely
	}
	return etcdops.Possible
}

// endsWithRenewal are the causes outside the data that do not keep a member with the right certificates down.
var endsWithRenewal = slices.Concat(borne, []string{causeCertBad, "cert-expired", "peer-down"})

// listReissuable returns the nodes whose member renew brings back by replacing files that are missing or wrong. It is
// empty unless there is quorum afterwards, which the run waits for.
func (ch repairChooser) listReissuable() []string {
	nodes := ch.nodes.listNames(ch.isReissuable)
	if len(nodes) == 0 || ch.quorum.Holds {
		return nodes
	}
	up := ch.seats.voters().filter(func(s *seat) bool {
		waits := s.node != nil && len(s.node.facts.Running) > 0 && s.prospect == restartable
		return slices.Contains(nodes, s.Node) || s.prospect == serving || s.prospect == joining || waits
	})
	if len(up) < ch.quorum.Needed {
		return nil
	}
	return nodes
}

func (ch repairChooser) isReissuable(c *nodeCase) bool {
	node := c.facts.Node
	if !ch.causes.has(node, causeCertBad) && !ch.causes.has(node, "cert-expired") {
		return false
	}
	repair := pki.PlanRepair(ch.facts, []string{node})
	otherCause := slices.ContainsFunc(ch.causes.listOutside(node), func(o etcdops.Cause) bool { return !slices.Contains(endsWithRenewal, o.ID) })
	caExpired := slices.ContainsFunc(repair.Certs, func(r pki.Reissue) bool {
		return ch.facts.Expired(c.facts, nodeops.CertFacts{NotAfter: r.Authority.NotAfter})
	})
	left := slices.ContainsFunc(pki.FindViolations(ch.facts, c.facts), func(f pki.Violation) bool {
		return c.weighFault(f) != etcdops.Possible && !repair.Replaces(node, f.Cert.Path)
	})
	return repair.Changes(node) && !left && !otherCause && !caExpired && (c.healthy || c.isDataIntact()) && !ch.causes.provesBadData(node, ch.hashes)
}

// recommendRenewal recommends renew where certificates keep members down. expiry names its words where they have only expired.
func (ch repairChooser) recommendRenewal(expiry string) (etcdops.Recommendation, bool) {
	expired, wrong := listExpired(ch.facts), ch.listReissuable()
	if len(wrong) == 0 {
		return act(nodeops.ProcedureRenew, expired, expiry), len(expired) > 0
	}
	nodes := selectNodes(ch.facts, func(n nodeops.NodeFacts) bool {
		return slices.Contains(expired, n.Node) || slices.Contains(wrong, n.Node)
	})
	return act(nodeops.ProcedureRenew, nodes, "reissue"), true
}
