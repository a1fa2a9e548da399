package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// maybeAlone reports signs that the cluster has one member only. They are no
// proof: kubeadm's first member is started with itself alone in its initial
// cluster, also when two more have joined since.
func (x *input) maybeAlone() bool {
	return slices.ContainsFunc(x.said, func(s *said) bool {
		f := s.facts
		return s.source == etcdops.FromLog && len(f.Peers) == 0 && f.Voters <= 1 && f.Voters+len(f.Initial) > 0 && len(f.Initial) <= 1
	})
}

// context adds what follows from members, down and the unit, and from what was
// not said.
func (x *ranker) context() {
	lost := x.quorum() == quorumGone
	switch {
	case lost && x.members > 1:
		x.addFact("quorum-lost", etcdops.Certain, etcdops.FromUnit, fmt.Sprintf("%d of %d members down", x.down, x.members))
	case x.tool.noQuorum != "" && x.members != 1:
		x.add(finding{cause: "quorum-lost", sure: etcdops.Possible, variant: "client", symptom: true, evidence: etcdops.Evidence{Source: etcdops.FromEtcdctl, Text: x.tool.noQuorum}})
	}
	x.compareHashes()
	x.compareLeaders()
	x.suddenEnd()
	x.isolated()
	if x.allAnswer() {
		x.causes = slices.DeleteFunc(x.causes, func(c weighed) bool {
			return c.sure.Weight() < 3 && slices.Contains(passing, c.id) && !(c.id == "cert-bad" && x.amongPeers(c.id))
		})
	}
	if !x.suspects() {
		if x.looksHealthy() && x.cause("unknown") == nil {
			x.addFact("healthy", etcdops.Likely, etcdops.FromLog, "")
			return
		}
		x.blameNothing()
		return
	}
	x.causes = slices.DeleteFunc(x.causes, func(c weighed) bool { return c.id == "healthy" })
}

// passing are causes whose traces in a log are noise where every endpoint
// answers for a quorum: a scanner that speaks no TLS, a leader that changed, a
// peer that was restarted.
var passing = []string{"cert-bad", "network-partition", "peer-down", "quorum-lost", "slow-disk", "unknown"}

// allAnswer reports whether a tool was told by every endpoint that it is
// healthy, and nobody is down.
func (x *input) allAnswer() bool {
	t := x.tool
	return t.healthy > 0 && t.unhealthy == 0 && x.in.Down <= 0 && !x.unitBad() && (x.members < 0 || t.healthy >= x.members)
}

// amongPeers reports whether lines of a cause name the peer that they are
// about: then it is no stranger who knocks. Peers speak in both directions, so
// every endpoint may be healthy while one direction fails.
func (x *ranker) amongPeers(cause string) bool {
	return slices.ContainsFunc(x.findings, func(f finding) bool { return f.cause == cause && f.peers > 0 })
}

// isolated: a member that runs and has no leader, while the others hold quorum
// without it, does not reach them.
func (x *ranker) isolated() {
	if x.quorum() != quorumHolds || x.down != 1 || !x.unitRuns() {
		return
	}
	for _, s := range x.said {
		if s.source != etcdops.FromLog {
			continue
		}
		if run := s.runs[0]; run.Leaderless > run.Led {
			for _, f := range x.findings {
				if f.rule != nil && f.rule.ID == "quorum-lost/signs" && f.evidence.Source == etcdops.FromLog {
					x.add(finding{cause: "network-partition", sure: etcdops.Likely, evidence: f.evidence})
					return
				}
			}
		}
	}
}

// suddenEnd: a unit that is down without a word of an end, after it had served,
// went down with its host.
func (x *ranker) suddenEnd() {
	state := strings.ToLower(x.in.UnitState)
	if !strings.Contains(state, "inactive") && !strings.Contains(state, "dead") {
		return
	}
	for _, s := range x.said {
		if s.source != etcdops.FromLog {
			continue
		}
		run := s.runs[0]
		said := slices.ContainsFunc(x.findings, func(f finding) bool {
			return f.evidence.Source == etcdops.FromLog && f.sure.Weight() > 1 && f.cause != "healthy"
		})
		if run.Served > 0 && run.bad == 0 && !run.HasEnded && !said {
			x.addFact("host-crash", etcdops.Likely, etcdops.FromUnit, x.in.UnitState)
		}
	}
}

// suspects reports whether anything but noise was found.
func (x *ranker) suspects() bool {
	for _, c := range x.causes {
		if c.id != "healthy" && !c.isBareExit() && (c.id != "slow-disk" || c.sure.Weight() > 1 || !x.looksHealthy()) {
			return true
		}
	}
	return false
}

// isBareExit reports whether a cause says no more than that etcd's unit has failed.
func (c weighed) isBareExit() bool {
	return c.id == "unknown" && c.symptom && c.sure == etcdops.Possible
}

// looksHealthy reports whether what was given speaks of a member in order:
// somebody says that it runs or serves, and nobody says the contrary.
func (x *ranker) looksHealthy() bool {
	if x.in.Down > 0 || x.unitBad() {
		return false
	}
	for _, s := range x.said {
		if s.source != etcdops.FromPeers && s.runs[0].bad > 0 {
			return false
		}
	}
	if x.unitRuns() || x.sureOf("healthy") > 0 || x.in.Down == 0 {
		return true
	}
	for _, s := range x.said {
		if s.source == etcdops.FromLog && (s.runs[0].Served > 0 || s.hasRecovered()) {
			return true
		}
	}
	return false
}

// hasRecovered reports whether a source shows a program at work, or a fault with its end.
func (s *said) hasRecovered() bool {
	if s.HasEtcd() && s.endsInStart() {
		return false
	}
	return s.isWhole && !s.HasEtcd() || slices.ContainsFunc(s.Entries, (*logread.Entry).IsOver)
}

// maxLastWords is how many of the last lines are shown where the cause is not known.
const maxLastWords = 3

// blameNothing says that the cause is not known, with the last words.
func (x *ranker) blameNothing() {
	x.causes = slices.DeleteFunc(x.causes, func(c weighed) bool { return !c.isBareExit() })
	f := finding{cause: "unknown", sure: etcdops.Possible, symptom: len(x.causes) > 0}
	words := 0
	for _, s := range x.said {
		for _, e := range slices.Backward(s.Entries) {
			if words < maxLastWords && e.Speaker != logsource.Shell { // A command may carry a password.
				f.evidence = s.quote(e.Place)
				f.evidence.Speaker = ""
				x.add(f)
				words++
			}
		}
	}
	if words == 0 {
		x.add(f)
	}
}

// compareHashes finds members whose data differs.
func (x *ranker) compareHashes() {
	counts := x.countHashes()
	for _, h := range x.facts.Hashes {
		sure := etcdops.Certain
		if h.Revision == "" {
			sure = etcdops.Possible // At different moments hashes differ.
		}
		if len(counts[h.Revision]) > 1 {
			x.add(finding{cause: "data-inconsistent", sure: sure, evidence: x.lines[h.At].quote()})
		}
	}
}

// compareLeaders finds separate clusters: raft elects at most one leader in a term.
func (x *ranker) compareLeaders() {
	leaders := map[int64]string{}
	for _, s := range slices.Concat(x.facts.Statuses...) {
		if other := leaders[s.Term]; s.IsLeader && other != "" && other != s.ID {
			// The rows may also be from before and after a restore.
			x.add(finding{cause: "cluster-id-mismatch", variant: "leaders", sure: etcdops.Possible, evidence: x.lines[s.At].quote()})
		}
		if s.IsLeader && s.Cluster == "" { // JSON names the clusters, which a clue compares.
			leaders[s.Term] = s.ID
		}
	}
}
