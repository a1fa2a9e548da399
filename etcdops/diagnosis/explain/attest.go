package explain

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// run is a process with what its lines say to etcd's rules.
type run struct {
	*logread.Process
	said *logrules.Matcher
	bad  int // errors that count, and that no rule knows as harmless
}

// applyRules shows a process to etcd's rules. Only the lines that counts accepts are evidence; the rest is context.
func (s *said) applyRules(p *logread.Process, keep logrules.Keep, counts func(*logread.Entry) bool) *run {
	r := &run{Process: p, said: logrules.For(logrules.Etcd).NewMatcher(keep, func(r *logrules.Rule) bool { return r.Reads(s.source) })}
	for _, e := range p.Entries {
		l, isHarmless := line{e, s}, false
		if l.concernsEtcd() {
			ruled := e.ForRules(0, counts(e))
			if counts(e) {
				ruled.Attests = l.findAttestable()
			}
			isHarmless = slices.ContainsFunc(r.said.Add(ruled), func(h *logrules.Hit) bool { return h.Harmless })
		}
		if counts(e) && !isHarmless && l.isError() {
			r.bad++
		}
	}
	return r
}

func isCurrent(e *logread.Entry) bool { return !e.IsOver() }

// isError reports whether a program calls its line an error or worse. Such an input is not answered with "no fault".
func (l line) isError() bool {
	if l.Speaker == logsource.Shell || l.Parsed.Origin != etcdlog.Etcd || l.isUserDenied() || l.isSurvived() {
		return false
	}
	return l.Parsed.IsError() || strings.HasPrefix(strings.ToLower(l.Parsed.Msg), "error") || fillsOtherDisk(l.Line)
}

// isSurvived reports whether an error is one of those that a log has which nobody has picked: every running component of
// Kubernetes logs some. It counts only if a rule knows it.
func (l line) isSurvived() bool {
	return l.of.isWhole && !l.IsFatal() && l.Speaker != logsource.Etcd
}

// isOutput reports whether a line was given as what a tool says of etcd, whoever wrote it.
func (l line) isOutput() bool {
	return l.of.source == etcdops.FromEtcdctl || l.of.source == etcdops.FromUnit
}

// concernsEtcd reports whether etcd's rules need to see a line at all.
func (l line) concernsEtcd() bool {
	if l.of.IsUnrelated || fillsOtherDisk(l.Line) || l.isUserDenied() {
		return false
	}
	return l.isOutput() || l.IsOwn() || managesEtcd(l.Line) || quotesEtcd(l.Line) || supervisesEtcd(l.Line)
}

// managesEtcd matches the lines in which a tool reports what etcd, or etcd's code inside it, did.
func managesEtcd(l logsource.Line) bool {
	switch l.Speaker {
	case logsource.Etcdctl, logsource.EtcdClient:
		return true
	case logsource.K3s, logsource.RKE2, logsource.Kubeadm:
		return substring.ContainsAny(l.Message, "etcd", "ETCD", "snapshot", "level=fatal", "FATA[", "cluster-reset", "Port-23", "learner") &&
			!substring.ContainsAny(l.Message, ":6443", ":9345", ":6444")
	default:
		return false
	}
}

// quotesEtcd matches the lines in which a client passes an error of etcd on.
func quotesEtcd(l logsource.Line) bool {
	return l.Speaker != logsource.Shell && substring.ContainsAny(l.Message, "etcdserver: ", "etcd member", "etcd cluster is")
}

// supervisesEtcd matches what the kubelet or the runtime says of etcd's container or of the node.
func supervisesEtcd(l logsource.Line) bool {
	switch l.Speaker {
	case logsource.Kubelet, logsource.Containerd, logsource.Crictl, logsource.Kubectl, logsource.Kubernetes:
		return l.AboutEtcd || substring.ContainsAny(l.Message, "etcd", "low on resource", "DiskPressure", "ephemeral-storage") || isEvent(l)
	default:
		return false
	}
}

// isEvent matches an event that was pasted without the command that names its pod.
func isEvent(l logsource.Line) bool {
	return !l.Prompted && (strings.HasPrefix(l.Message, "Warning ") || strings.HasPrefix(l.Message, "Normal "))
}

// Causes of etcd that other programs can attest, or cannot.
var (
	quotedCauses     = []string{"nospace-alarm", "quorum-lost", "data-inconsistent", "learner-behind", "no-quorum-safe-guard"}
	supervisedCauses = []string{"stopped-by-supervisor", "oom-killed", "disk-full", "unknown"}
	// A client's failed connection says nothing about the network between the members.
	memberOnlyCauses = []string{"peer-down", "network-partition"}
)

// isClientDial matches an unknown program's connection to anything but a peer.
func isClientDial(l logsource.Line) bool {
	return l.Speaker == logsource.Unknown && strings.Contains(l.Message, "dial tcp") && !substring.ContainsAny(l.Message, "2380", ":7001", "peer", "member", "stream", "raft")
}

// findAttestable returns which of etcd's causes a line can be evidence of, or nil for all.
func (l line) findAttestable() func(cause string) bool {
	if l.isOutput() || l.IsOwn() && !isClientDial(l.Line) {
		return nil
	}
	manages, quotes, supervises := l.IsOwn() || managesEtcd(l.Line), quotesEtcd(l.Line), supervisesEtcd(l.Line)
	joins := substring.ContainsAny(l.Message, "from peer urls", "from the given URLs")
	return func(cause string) bool {
		return manages && (joins || !slices.Contains(memberOnlyCauses, cause)) ||
			quotes && slices.Contains(quotedCauses, cause) || supervises && slices.Contains(supervisedCauses, cause)
	}
}
