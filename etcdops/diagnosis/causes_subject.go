package diagnosis

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/internal/lists"
)

// A log line is a report of one node at an earlier moment. This file finds the node that it is about, and compares it with
// what was measured there since. What was not measured overrules nothing.

// findSubject returns the node that a rule's line is about, or "" if that is no member that is known to have a fault.
func findSubject(view clusterView, reporter *nodeCase, rule *logrules.Rule, l etcdlog.Line) string {
	switch {
	case rule.Cause == "clock-skew":
		return reporter.facts.Node // The line does not tell which of two clocks is wrong: see weighDrift.
	case rule.Cause == "learner-behind":
		if learners := view.nodes.listNames(func(c *nodeCase) bool { return c.member.Learner }); len(learners) == 1 {
			return learners[0]
		}
	case rule.Blames == "remote", isAboutRemoteCert(rule, l):
		// A client on a member's node, such as the API server, is not that member.
		peer := view.nodes.find(peerOf(view.facts, l, reporter.facts.Node))
		if peer == nil || peer.healthy || strings.Contains(l.Msg, "on client endpoint") {
			return ""
		}
		return peer.facts.Node
	}
	return reporter.facts.Node
}

// isAboutRemoteCert reports whether a line rejects the certificate of the other end of a connection. A "remote error" is
// the other end's rejection of ours.
func isAboutRemoteCert(rule *logrules.Rule, l etcdlog.Line) bool {
	onConnection := strings.Contains(l.Msg, "rejected connection") || l.PeerID() != "" || l.PeerInText() != ""
	return strings.HasPrefix(rule.Cause, "cert-") && onConnection && !strings.Contains(l.Text, "remote error")
}

// rejectedFrom matches the address in a plain line of etcd up to 3.4.
var rejectedFrom = regexp.MustCompile(`rejected connection from "([^"]+)"`)

// peerOf finds the node of the peer that a line names, by member id or by the
// address of the connection where that address is one node's alone.
func peerOf(f etcdops.Facts, l etcdlog.Line, self string) string {
	if id := cmp.Or(l.PeerID(), l.PeerInText()); id != "" {
		for _, m := range f.Members {
			if sameID(m.ID, id) {
				return m.Node
			}
		}
		return ""
	}
	address := l.Field("remote-addr")
	if m := rejectedFrom.FindStringSubmatch(l.Msg); m != nil {
		address = m[1]
	}
	at, err := netip.ParseAddrPort(address)
	if err != nil || at.Addr().IsLoopback() {
		return ""
	}
	host := at.Addr().Unmap().String()
	nodes := selectNodes(f, func(n nodeops.NodeFacts) bool {
		return n.Node != self && (n.Address == host || slices.Contains(hostsOf(n.Env.PeerURLs()), host))
	})
	if len(nodes) != 1 {
		return ""
	}
	return nodes[0]
}

// weighLine returns what the measurements leave of a finding from a log line; holds is false if they leave nothing.
func weighLine(view clusterView, e finding, l etcdlog.Line) (left finding, holds bool) {
	c := view.nodes.find(e.node)
	n := c.facts
	switch e.cause {
	case "clock-skew":
		return weighDrift(view, e, l)
	case "cert-expired":
		return e, !hasMeasuredCerts(c) || hasCertOutOfDate(n, c.now())
	case causeCertBad: // A client with the wrong CA stops no member, and says nothing against one that has answered us.
		return e, !strings.Contains(l.Msg, "on client endpoint") || n.Service.Up() && !n.Endpoint.Answers
	case "nospace-alarm":
		return e, !n.Endpoint.Answers || len(view.facts.OutOfSpace()) > 0
	case "cluster-id-mismatch": // Both sides log it.
		return e, view.cluster.id == "" || !sameID(n.Endpoint.ClusterID, view.cluster.id)
	case "port-in-use":
		if _, port := findListenAddress(l); slices.ContainsFunc(n.Ports, func(p etcdconf.PortFact) bool { return p.Port == port && !p.Listening }) {
			e.confidence, e.variant, e.detail = etcdops.Possible, "past", strconv.Itoa(port)
		}
	case addressAbsent:
		if host, _ := findListenAddress(l); host != "" && n.HasAddress(host) {
			e.confidence, e.variant, e.detail = etcdops.Possible, "past", host
		}
	}
	return e, true
}

var listenAddress = regexp.MustCompile(`listen tcp[46]? (\S+): bind`)

// findListenAddress returns the address at which a line says that etcd could not listen; zero if it names none.
func findListenAddress(l etcdlog.Line) (host string, port int) {
	if m := listenAddress.FindStringSubmatch(l.Text); m != nil {
		if at, err := netip.ParseAddrPort(m[1]); err == nil {
			return at.Addr().String(), int(at.Port())
		}
	}
	return "", 0
}

// weighDrift compares a line about two clocks with the clocks. etcd estimates the drift from one request, so a slow
// peer looks like a wrong clock.
func weighDrift(view clusterView, e finding, l etcdlog.Line) (left finding, holds bool) {
	reporter := view.nodes.find(e.node)
	if !reporter.hasMeasuredClock() {
		return e, true
	}
	peers := view.nodes
	if peer := view.nodes.find(peerOf(view.facts, l, e.node)); peer != nil {
		peers = nodeList{peer}
	}
	isOff := func(c *nodeCase) bool { _, off := view.facts.ClockOff(c.facts.Node); return off }
	if isOff(reporter) || slices.ContainsFunc(peers, isOff) {
		return e, false // checkClock names the right one.
	}
	drift, _ := time.ParseDuration(l.Field("clock-drift")) // Without the field, only etcd's threshold is known.
	agrees := func(c *nodeCase) bool {
		a, b := reporter.facts.Host, c.facts.Host
		atMost := time.Duration(max(a.SkewMillis-b.SkewMillis, b.SkewMillis-a.SkewMillis)+a.SkewErrorMillis+b.SkewErrorMillis) * time.Millisecond
		return c == reporter || c.hasMeasuredClock() && atMost <= max(drift, etcdops.MaxSkew)
	}
	if len(peers) == 1 && !peers[0].hasMeasuredClock() {
		e.node, e.evidence.Source = peers[0].facts.Node, "peers"
	}
	e.confidence = etcdops.Possible
	return e, !lists.All(peers, agrees)
}

func (c *nodeCase) hasMeasuredClock() bool {
	return c.facts.Reachable && c.facts.Host.SkewErrorMillis >= 0
}

func isInDate(c nodeops.CertFacts, at time.Time) bool {
	return !at.Before(c.NotBefore) && !at.After(c.NotAfter)
}

// hasMeasuredCerts reports whether a member's peer certificate was read, and every other one that etcd uses.
func hasMeasuredCerts(c *nodeCase) bool {
	return slices.ContainsFunc(c.facts.Certs, func(cert nodeops.CertFacts) bool { return cert.Use == "peer" }) &&
		lists.All(c.facts.Certs, func(cert nodeops.CertFacts) bool {
			return !pki.OfMember(cert) || cert.Error == "" && !cert.NotAfter.IsZero()
		})
}

// dropEchoedTLSErrors removes the TLS errors of a member whose certificates were read and have no fault, where those of
// another member have one. A failed handshake is logged at both ends.
func dropEchoedTLSErrors(causes *causeBuilder, nodes nodeList) {
	hasFault := slices.ContainsFunc(causes.list, func(c etcdops.Cause) bool {
		return (c.ID == "cert-bad" || c.ID == "cert-expired") && isCredible(c) && isMeasured(c)
	})
	causes.remove(func(c etcdops.Cause) bool {
		node := nodes.find(c.Node)
		// A member that exits over a certificate has not merely heard of it.
		return hasFault && c.ID == "cert-bad" && !isMeasured(c) && hasMeasuredCerts(node) && node.facts.Service.Up()
	})
}
