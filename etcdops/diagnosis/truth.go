package diagnosis

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
)

// Whose data are right is judged by what is in them (etcdops/history), and never by who is alive:
// an empty cluster serves as well as a full one, and a majority may be back on old disks.

const (
	// bornBefore is how much older than its namespace kube-system the authority of a cluster may be
	// that really has just been set up. Some installers date it back by a week, so that a slow clock
	// does not refuse it.
	bornBefore = 8 * 24 * time.Hour
	// young is for how long a cluster is asked whether it took the place of another one.
	young = 30 * 24 * time.Hour
	// clocks are how far those of the nodes may be apart.
	clocks = time.Minute
)

// replacement is a Kubernetes that serves in the place of theirs.
type replacement struct {
	is     bool
	served history.Kubernetes
	// theirs is the newest copy of the one that was there before; without a Kind none was found.
	theirs etcdops.Copy
	// authority made the cluster's certificates, long before what serves was born.
	authority etcdops.CertFacts
	node      string // on which that lies
}

// findReplacement looks for it. Where a new cluster was made on purpose, its authority is as young as
// the cluster.
func findReplacement(f etcdops.Facts) replacement {
	n, ok := servingNode(f)
	if !ok {
		return replacement{}
	}
	r := replacement{served: n.Endpoint.Kubernetes}
	for _, c := range f.Copies.List {
		if c.Kind != history.Member && r.replaces(n.Endpoint, c) && !madeAfter(f, c.Moment()) && knowsUs(f, c.PeerURLs) {
			r.is, r.theirs = true, c
			return r
		}
	}
	if born := r.served.Created; !born.IsZero() && f.CollectedAt.Sub(born) < young {
		for _, n := range f.Nodes {
			for _, c := range n.Certs {
				if ownAuthority(c) && born.Sub(c.NotBefore) > bornBefore {
					r.is, r.authority, r.node = true, c, n.Node
					return r
				}
			}
		}
	}
	return replacement{}
}

// servingNode is a node whose member serves, the one with the oldest Kubernetes: as long as a member
// has theirs, another one that came up empty beside it has replaced nothing.
func servingNode(f etcdops.Facts) (etcdops.NodeFacts, bool) {
	var found etcdops.NodeFacts
	for _, n := range f.Nodes {
		k, best := n.Endpoint.Kubernetes, found.Endpoint.Kubernetes
		older := k.Known() && (!best.Known() || k.Created.Before(best.Created))
		if n.Endpoint.Answers && (found.Node == "" || older || !best.Known() && n.Endpoint.Healthy && !found.Endpoint.Healthy) {
			found = n
		}
	}
	return found, found.Node != ""
}

// replaces reports whether what a member serves was born after the last moment of a copy.
func (r replacement) replaces(e etcdops.EndpointFacts, c etcdops.Copy) bool {
	switch {
	case c.Condition != history.Whole || !c.Kubernetes.Known() || c.Kubernetes.UID == r.served.UID:
		return false
	case !r.served.Known():
		return holdsNothing(e) && c.Keys > 0 // no API server has found it yet
	}
	return r.served.Created.After(c.Kubernetes.Created) && r.served.Created.After(c.Moment().Add(-clocks))
}

// holdsNothing reports whether a member's database is as small as a new one.
func holdsNothing(e etcdops.EndpointFacts) bool { return e.DBSizeInUse > 0 && e.DBSizeInUse < newBytes }

// ownAuthority reports whether a certificate is that of an authority which kubeadm made for this
// cluster alone, and no company's.
func ownAuthority(c etcdops.CertFacts) bool {
	return strings.HasSuffix(c.Use, "ca") && c.Error == "" && c.Subject == c.Issuer &&
		slices.ContainsFunc([]string{"CN=kubernetes", "CN=etcd-ca"}, func(name string) bool { return strings.Contains(c.Subject, name) })
}

// madeAfter reports whether all authorities on the nodes are younger than a moment: then the
// cluster was set up anew since, on purpose.
func madeAfter(f etcdops.Facts, at time.Time) bool {
	seen := false
	for _, n := range f.Nodes {
		for _, c := range n.Certs {
			if !strings.HasSuffix(c.Use, "ca") || c.NotBefore.IsZero() {
				continue
			}
			if seen = true; !c.NotBefore.After(at) {
				return false
			}
		}
	}
	return seen
}

// knowsUs reports whether some peer URLs are of our nodes. A copy of another cluster may lie
// on them as well.
func knowsUs(f etcdops.Facts, urls []string) bool {
	ours := map[string]bool{}
	add := func(list []string) {
		for _, s := range list {
			if u, err := url.Parse(s); err == nil && u.Host != "" {
				ours[u.Host] = true
			}
		}
	}
	for _, m := range f.Members {
		add(m.PeerURLs)
	}
	for _, n := range f.Nodes {
		add(n.Env.PeerURLs())
		add(initialURLs(n.Env))
	}
	return slices.ContainsFunc(urls, func(s string) bool {
		u, err := url.Parse(s)
		return err == nil && ours[u.Host]
	})
}

// checkReplacement names what serves in the place of theirs.
func (j *judge) checkReplacement() {
	r := j.replaced
	if !r.is {
		return
	}
	e := found{cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: "replaced"}
	if r.theirs.Kind == "" {
		e.confidence, e.variant = etcdops.Likely, "replaced-lost"
		e.detail = r.authority.NotBefore.UTC().Format(time.DateOnly)
		e.evidence = etcdops.Evidence{Source: "certs", Node: r.node, Text: fmt.Sprintf(
			"%s: valid from %s; the namespace kube-system was created at %s", r.authority.Path, stamp(r.authority.NotBefore), stamp(r.served.Created))}
		j.add(e)
		return
	}
	e.detail = r.theirs.Node + ":" + r.theirs.Path
	e.evidence = etcdops.Evidence{Source: "disk", Node: r.theirs.Node, Text: fmt.Sprintf(
		"%s: Kubernetes %s, as of %s", r.theirs.Path, r.theirs.Kubernetes.UID, stamp(r.theirs.Moment()))}
	j.add(e)
	j.blameReplacement()
	said := "holds nothing of Kubernetes"
	if r.served.Known() {
		said = fmt.Sprintf("Kubernetes %s, created at %s", r.served.UID, stamp(r.served.Created))
	}
	e.evidence = etcdops.Evidence{Source: "status", Text: "what serves: " + said}
	j.add(e)
}

// blameReplacement says why the others do not start: what took the place of their cluster turns
// them away. The restore is the remedy, and not their settings.
func (j *judge) blameReplacement() {
	for i := range j.causes {
		if c := &j.causes[i]; c.ID == "initial-cluster-mismatch" {
			j.say(c, "replaced", "", "")
			c.Outside = false
		}
	}
}

// stamp is a moment as evidence has it, shortTime as sentences do.
func stamp(t time.Time) string     { return t.UTC().Format(time.RFC3339) }
func shortTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }

// insteadOfReplacement: their Kubernetes is put back, from the newest copy of it.
func (j *judge) insteadOfReplacement() etcdops.Recommendation {
	c := j.replaced.theirs
	if c.Kind == "" {
		return unsafeTo("replaced-lost", "since", shortTime(j.replaced.served.Created))
	}
	r := act(etcdops.ProcedureRestore, j.nodeNames(), "replaced", "api", j.hasAPI(), "node", c.Node, "path", c.Path, "time", shortTime(c.Moment()),
		"unread", j.unreadSince(c.Moment()))
	r.Snapshot = c.Node + ":" + c.Path
	return r
}

// hasAPI reports whether an API server runs as a static pod: the restore takes it off.
func (j *judge) hasAPI() bool {
	return slices.ContainsFunc(j.f.Nodes, func(n etcdops.NodeFacts) bool { return n.API.Running() })
}

// fromNewestCopy recommends to restore from the newest sound copy, where all of them are known. It
// may be the database of a member that does not start.
func (j *judge) fromNewestCopy() (etcdops.Recommendation, bool) {
	list := j.f.Snapshots()
	if len(list) == 0 || list[0].Condition != history.Whole || !list[0].Trusted() {
		return etcdops.Recommendation{}, false
	}
	s, why := list[0], "restore-copy"
	if s.Kind == history.Data {
		why, j.fromOwn = "restore-own", true
	}
	r := act(etcdops.ProcedureRestore, j.nodeNames(), why, "node", s.Node, "path", s.Path, "time", shortTime(s.Time()), "revision", s.Revision,
		"unread", j.unreadSince(s.Time()))
	r.Snapshot = s.Node + ":" + s.Path
	return r, true
}

// unreadSince names what may be newer than a moment, and nobody has looked into: files for which the
// time was up, and nodes that could not be searched.
func (j *judge) unreadSince(at time.Time) msg.Msg {
	files := slices.Sorted(maps.Keys(j.f.Copies.Unseen))
	for _, c := range j.f.Copies.List {
		if c.Condition == history.Unread && c.Doubt.Reason == "" && c.Modified.After(at) {
			files = append(files, c.Node+":"+c.Path)
		}
	}
	if len(files) == 0 {
		return msg.Msg{}
	}
	return msg.M("diagnosis.rec.unread", "files", shortened(files))
}

// Ahead is the member whose data have changes that what serves lacks, where there is one: what
// serves is back on old disks, or both went on alone.
func Ahead(f etcdops.Facts) (etcdops.Copy, bool) {
	serves, _ := f.Copies.Reference()
	if n, _ := f.NodeByName(serves.Node); serves.Kind != history.Member || !n.Endpoint.Healthy {
		return etcdops.Copy{}, false // nobody serves
	}
	for _, c := range f.Copies.List {
		own := c.Kind == history.Member || c.Kind == history.Data
		if own && !c.Reference && (c.To.Line == history.Newer || c.To.Line == history.Parted) && c.To.First.Count() > 0 {
			return c, true
		}
	}
	return etcdops.Copy{}, false
}

// checkAhead says what only that member has.
func (j *judge) checkAhead() {
	c := j.ahead
	if c.Kind == "" {
		return
	}
	// That it lost its data and serves emptiness is what it looked like.
	j.causes = slices.DeleteFunc(j.causes, func(o etcdops.Cause) bool { return o.Node == c.Node && o.ID == "cluster-id-mismatch" })
	variant := string(c.To.Line)
	j.add(found{
		cause: "data-parted", node: c.Node, confidence: etcdops.Certain, variant: variant, detail: lastCommon(c.To),
		evidence: etcdops.Evidence{Source: "disk", Node: c.Node, Text: fmt.Sprintf(
			"only there: %d changes after revision %d, %d objects: %s", c.To.First.Changes, c.To.Common, c.To.First.Count(), strings.Join(c.To.First.Objects, ", "))},
	})
	if n := c.To.Second; n.Changes > 0 {
		j.add(found{
			cause: "data-parted", node: c.Node, confidence: etcdops.Certain, variant: variant, detail: lastCommon(c.To),
			evidence: etcdops.Evidence{Source: "status", Node: c.Node, Text: fmt.Sprintf(
				"only in what serves: %d changes, %d objects: %s", n.Changes, n.Count(), strings.Join(n.Objects, ", "))},
		})
	}
}

// lastCommon is when two copies had the same for the last time: a moment where the data tell one.
func lastCommon(r history.Relation) string {
	if r.Since.IsZero() {
		return fmt.Sprintf("revision %d", r.Common)
	}
	return shortTime(r.Since)
}

// eitherOr: one of two histories has to go. The one is recommended with which fewer objects are
// lost; whoever goes on has to type what that is (guard newer-data-exists).
func (j *judge) eitherOr(c etcdops.Copy) etcdops.Recommendation {
	mine, theirs := c.To.First, c.To.Second
	args := []any{"node", c.Node, "mine", mine.Count(), "theirs", theirs.Count()}
	if mine.Count() >= theirs.Count() {
		return act(etcdops.ProcedureSalvage, []string{c.Node}, "newer-there", args...)
	}
	return act(etcdops.ProcedureRejoin, []string{c.Node}, "fewer-there", args...)
}

// DataInDoubt reports whether a verdict needs to know all copies of the data: something is about to
// be set aside, or what serves may not be theirs.
func DataInDoubt(f etcdops.Facts, v etcdops.Verdict) bool {
	if f.Platform().Foreign() {
		return false
	}
	if v.State == etcdops.ClusterHealthy {
		n, ok := servingNode(f)
		return ok && mayReplace(f, n)
	}
	switch v.Recommended.Procedure {
	case etcdops.ProcedureRestart, etcdops.ProcedureFixCause, etcdops.ProcedureRenew, etcdops.ProcedureRelieve, etcdops.ProcedureDefrag:
		n, ok := servingNode(f)
		return ok && mayReplace(f, n)
	default:
	}
	return slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool { return n.Reachable })
}

// mayReplace reports whether what a member serves is so young that there may have been another one:
// older copies lie on the nodes.
func mayReplace(f etcdops.Facts, n etcdops.NodeFacts) bool {
	born := n.Endpoint.Kubernetes.Created
	if !born.IsZero() && f.CollectedAt.Sub(born) > young {
		return false
	}
	return slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool {
		return len(n.Asides) > 0 && born.IsZero() || slices.ContainsFunc(n.Snapshots, func(s etcdops.SnapshotFile) bool {
			return born.IsZero() && s.SizeBytes > livedBytes || s.Modified.Before(born)
		})
	})
}

// headOfReplacement says first of all that what serves is not theirs.
func (j *judge) headOfReplacement() msg.Msg {
	if born := j.replaced.served.Created; !born.IsZero() {
		return msg.M("diagnosis.head.replaced", "since", shortTime(born))
	}
	return msg.M("diagnosis.head.replaced-empty")
}
