package workflows

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
)

// Incident is what colleagues want to know while somebody repairs a cluster.
type Incident struct {
	Facts   etcdops.Facts
	Verdict etcdops.Verdict
	// Doing is the title of a run that goes on, and Left how long it still takes
	// (0: not known).
	Doing msg.Msg
	Left  time.Duration
	// Held says who else works on the cluster, nil for nobody.
	Held *engine.LockedError
	// Stopped is the title of a run that ended half way.
	Stopped msg.Msg
	// Repaired is the title of the run that ended well last, and At when.
	Repaired msg.Msg
	At       time.Time
	// Loss is that of Doing, or else of Repaired.
	Loss dataloss.Statement
}

// Chat is the message for the incident chat, in two lines: what is broken, what
// Kubernetes' users notice and since when; then what is being done about it, and
// how long that takes.
func (i Incident) Chat() []msg.Msg {
	what := i.Verdict.Headline
	if !i.Verdict.Second.Zero() {
		what = draft.JoinSentences(what, i.Verdict.Second)
	}
	if outage := i.Verdict.StarVault.Outage; !outage.Zero() {
		what = draft.JoinSentences(what, outage)
	}
	if u := i.Verdict.Uninspected; u.Question != "" {
		what = draft.JoinSentences(what, u.Note)
	}
	since := msg.Msg{}
	if t := i.Verdict.NoWritesSince; !t.IsZero() {
		since = msg.M("incident.no-writes", "time", loss.TimeOfDay(t, i.Facts.CollectedAt))
	} else if t := Since(i.Facts, i.Verdict); !t.IsZero() {
		since = msg.M("incident.since", "time", loss.TimeOfDay(t, i.Facts.CollectedAt))
	}
	return []msg.Msg{
		engine.Rewritten(msg.M("incident.what", "cluster", i.Facts.Config.Cluster, "what", draft.JoinSentences(what, Impact(i.Facts, i.Verdict), since)), forChat),
		engine.Rewritten(i.doing(), forChat),
	}
}

// forChat puts addresses and names in a text between backquotes, as which every chat shows them:
// what a node or its lease says must neither be a link there, nor call everybody.
func forChat(s string) string {
	var b strings.Builder
	add := func(part string) { b.WriteString(part) }
	EachLinked(s, add, func(address string) { add("`" + strings.ReplaceAll(address, "`", "'") + "`") })
	return b.String()
}

// doing is the second line: the nearest to a repair that there is.
func (i Incident) doing() msg.Msg {
	r := i.Verdict.Recommended
	switch {
	case !i.Doing.Zero() && i.Left > 0:
		return i.addLoss(msg.M("incident.doing-left", "what", i.Doing, "d", long(i.Left)))
	case !i.Doing.Zero():
		return i.addLoss(msg.M("incident.doing", "what", i.Doing))
	case i.Held != nil:
		h := i.Held.Holder
		return msg.M("incident.held", "owner", h.Owner, "host", h.Host, "doing", i.Held.Doing)
	case !i.Stopped.Zero():
		return msg.M("incident.stopped", "what", i.Stopped)
	case !i.Repaired.Zero() && i.Verdict.State == etcdops.ClusterHealthy:
		return i.addLoss(msg.M("incident.repaired", "what", i.Repaired.Done(), "time", loss.TimeOfDay(i.At, i.Facts.CollectedAt)))
	case r.Why.Zero():
		return msg.M("incident.looking")
	case r.Procedure == nodeops.ProcedureNone: // nothing to do, or nothing that would be safe
		return r.Why
	}
	if d := Takes(r.Procedure, i.Facts, len(r.Nodes)); d > 0 {
		return msg.M("incident.next-about", "why", r.Why, "d", long(d))
	}
	return msg.M("incident.next", "why", r.Why)
}

func (i Incident) addLoss(line msg.Msg) msg.Msg {
	if i.Loss.Kind == "" {
		return line
	}
	return draft.JoinSentences(line, i.Loss.DescribeWithBound())
}

// Impact is what the users of Kubernetes notice, rendered from the claims of the verdict.
func Impact(f etcdops.Facts, v etcdops.Verdict) msg.Msg {
	q := v.Quorum
	switch v.State {
	case etcdops.ClusterHealthy:
		return describeClaims(v.Kubernetes)
	case etcdops.ClusterDegraded:
		if takesWrites, _ := writable(f, v); !takesWrites {
			return msg.M("incident.impact.refused")
		}
		if q.Healthy < q.Needed { // Members that were not seen make up the quorum, so the margin is unknown.
			return describeClaims(v.Kubernetes)
		}
		return draft.JoinSentences(describeClaims(v.Kubernetes), msg.M("incident.impact.spare", "n", q.Healthy-q.Needed+1))
	case etcdops.ClusterQuorumLost:
		return msg.M("incident.impact.stopped")
	case etcdops.ClusterSplit:
		return msg.M("incident.impact.split")
	case etcdops.ClusterReplaced:
		return msg.M("incident.impact.replaced")
	case etcdops.ClusterNotFormed:
		return msg.M("incident.impact.not-formed")
	case etcdops.ClusterUnknown:
	}
	return msg.M("incident.impact.unknown")
}

// describeClaims says what Kubernetes can do while etcd has quorum.
func describeClaims(k etcdops.KubernetesVerdict) msg.Msg {
	kubectl := func(claim etcdops.Claim) bool {
		return slices.ContainsFunc(k.Nodes, func(n etcdops.KubernetesNode) bool { return n.API == claim })
	}
	switch {
	case k.Refusal != "" && (k.Writes == etcdops.ClaimFailing || !k.IsBroken()):
		return msg.M("plane.impact.refused", "refusal", k.Refusal, "policy", !k.IsBroken() && k.Deploys != etcdops.ClaimFailing)
	case k.Writes == etcdops.ClaimFailing:
		return msg.M("incident.impact.stopped")
	case kubectl(etcdops.ClaimFailing) && !kubectl(etcdops.ClaimWorking):
		return msg.M("plane.impact.no-kubectl")
	case k.Deploys == etcdops.ClaimFailing:
		return msg.M("plane.impact.no-deploys")
	// With working deploys, only an endpoint that no node has reached leaves the state unknown.
	case k.Deploys == etcdops.ClaimWorking && (k.Fails(etcdops.LayerLoadBalancer) || k.State == etcdops.KubernetesUnknown):
		return msg.M("plane.impact.no-endpoint")
	case k.Deploys == etcdops.ClaimWorking:
		return msg.M("incident.impact.works")
	case k.Writes == etcdops.ClaimWorking, k.RenewsLeases:
		return msg.M("plane.impact.writes")
	case k.State == etcdops.KubernetesAbsent:
		return msg.M("plane.impact.absent")
	}
	return msg.M("incident.impact.unknown")
}

// Since is the earliest moment at which a member that is down was seen to be
// down; zero where nothing tells. The trouble may be older.
func Since(f etcdops.Facts, v etcdops.Verdict) time.Time {
	var first time.Time
	for _, m := range v.Members {
		if m.Healthy {
			continue
		}
		if t := diagnosis.DownSince(f, m.Node); !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}

// long is a duration of whole seconds or, from two minutes on, of whole minutes.
func long(d time.Duration) msg.Msg {
	if d < 2*time.Minute {
		return msg.M("ui.unit.s", "v", int((d+time.Second-1)/time.Second))
	}
	return msg.M("ui.unit.min", "v", int((d+time.Minute-1)/time.Minute))
}
