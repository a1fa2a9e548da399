package diagnosis

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
)

// checkEnv compares the env file with the membership. It matters where etcd
// must bootstrap: with a WAL of its own it ignores the initial cluster.
func (j *judge) checkEnv(c *nodeCase) {
	env := c.facts.Env
	switch {
	case c.facts.Bare(), c.facts.Unasked(), c.facts.Platform == etcdops.PlatformNone && j.f.Platform().Traits().Pods:
		return // where there is no etcd, there are no settings either
	case c.facts.Platform.Traits().Operated, c.facts.Platform.Traits().Distro != nil:
		return // the members are asked for at each start
	case env.Missing():
		j.fact(c, "bad-config", "env-missing", etcdops.Certain, "env", env.Path, env.Path+" does not exist")
		return
	case env.Error != "":
		j.fact(c, "bad-config", "env-broken", etcdops.Likely, "env", env.Path, env.Path+": "+env.Error)
		return
	case !env.Exists || c.facts.HasLog() || !c.listed || j.f.MembersFrom == "env" || j.f.MembersFrom == "":
		return
	}
	if env.State() == "existing" {
		if missing, extra := differ(initialURLs(env), membersURLs(j.f.Members)); len(missing)+len(extra) > 0 && env.InitialCluster() != "" {
			j.fact(c, "initial-cluster-mismatch", "", etcdops.Likely, "env", strings.Join(append(missing, extra...), ", "),
				fmt.Sprintf("ETCD_INITIAL_CLUSTER=%s; in the membership but not there: %v; there but not in it: %v",
					env.InitialCluster(), extra, missing))
		}
	}
	if c.member.Unstarted() && env.State() == "new" {
		j.fact(c, "initial-cluster-mismatch", "state-new", etcdops.Certain, "env", env.Path,
			"ETCD_INITIAL_CLUSTER_STATE=new, but the member was added to a cluster that exists")
	}
}

// initialURLs are the peer URLs of an env file's initial cluster.
func initialURLs(env etcdops.EnvFacts) []string {
	var urls []string
	for _, part := range strings.Split(env.InitialCluster(), ",") {
		if _, url, ok := strings.Cut(strings.TrimSpace(part), "="); ok {
			urls = append(urls, url)
		}
	}
	return urls
}

func membersURLs(members []etcdops.Member) []string {
	var urls []string
	for _, m := range members {
		urls = append(urls, m.PeerURLs...)
	}
	return urls
}

// differ lists what is only in a, and what is only in b.
func differ(a, b []string) (onlyA, onlyB []string) {
	for _, s := range a {
		if !slices.Contains(b, s) {
			onlyA = append(onlyA, s)
		}
	}
	for _, s := range b {
		if !slices.Contains(a, s) {
			onlyB = append(onlyB, s)
		}
	}
	return onlyA, onlyB
}

// logGone reports whether a member that had started has no WAL any more. It
// must not simply be started again: it would come back under its old id having
// forgotten what it had acknowledged (docs/etcd.md, "A member whose log is gone").
func (j *judge) logGone(c *nodeCase) bool {
	if !c.facts.LacksLog() || !c.listed || c.member.Unstarted() || j.f.SetUpAgain(c.facts) {
		return false
	}
	if j.f.MembersFrom == "env" || j.f.MembersFrom == "" {
		// Only the env files say that this is a member: that it ever started
		// must be shown by something else.
		return j.everFormed()
	}
	return true
}

// checkListed: the membership, confirmed by quorum, does not know this node,
// though its env file belongs to the cluster. Where a member exists that is no
// node of ours, that one may be it under another URL, and nothing is said.
func (j *judge) checkListed(c *nodeCase) {
	n := c.facts
	if c.listed || n.Endpoint.Answers || !j.confirmed() || j.f.Spare(n) ||
		slices.ContainsFunc(j.f.Members, func(m etcdops.Member) bool { return m.Node == "" }) {
		return
	}
	// A distribution's server without data adds its own member while it starts.
	belongs := overlap(initialURLs(n.Env), membersURLs(j.f.Members)) || n.Distro.HasMember() && (n.HasLog() || !n.Service.Up())
	if len(n.Env.PeerURLs()) == 0 || !belongs {
		return
	}
	j.fact(c, "removed-member", "not-listed", etcdops.Certain, "etcdctl", "",
		fmt.Sprintf("no member has the peer URL %s", strings.Join(n.Env.PeerURLs(), ", ")))
}

// confirmed reports whether the membership is what a quorum says.
func (j *judge) confirmed() bool { return j.f.MembersFrom == "linearizable" && j.quorum.Holds }

// checkLogGone names the loss of a member's log by the id that fits what
// etcd itself says about it.
func (j *judge) checkLogGone(c *nodeCase) {
	if !j.logGone(c) {
		return
	}
	d := c.facts.Data
	id, variant := "already-bootstrapped", "gone"
	switch {
	case j.has(c.facts.Node, "raft-lost-log"):
		id = "raft-lost-log"
	case j.has(c.facts.Node, "already-bootstrapped"):
	case d.Exists && d.HasDB && d.DBBytes > 64<<10:
		// etcd itself makes a small new database before it refuses to bootstrap.
		id, variant = "wal-corrupt", "gone"
	case c.facts.Env.State() == "existing":
		id = "raft-lost-log"
	}
	text := d.Path + ": no WAL inside"
	switch {
	case !d.Exists:
		text = d.Path + " does not exist"
	case d.Empty || !d.HasMember:
		text = d.Path + " is empty"
	}
	j.fact(c, id, variant, etcdops.Certain, "disk", d.Path,
		fmt.Sprintf("%s, but the membership lists %s as started", text, j.memberName(c.facts.Node)))
}

// has reports whether a cause is known on a node with more than a suspicion.
func (j *judge) has(node, cause string) bool {
	return slices.ContainsFunc(j.causes, func(c etcdops.Cause) bool {
		return c.Node == node && c.ID == cause && c.Confidence.Weight() > 1
	})
}

// checkService reads who or what ended an etcd that did not end itself.
func (j *judge) checkService(c *nodeCase) {
	u := c.facts.Service
	switch {
	case j.notNeeded(c):
	case suspended(c.facts):
		j.fact(c, "stopped-by-supervisor", "suspended", etcdops.Certain, "unit", "",
			fmt.Sprintf("process %d is in state T (stopped by a signal); %s", u.MainPID, serviceText(u)))
	case u.Seen() && u.Restarts > 0 && killed(u) && len(c.facts.OOM) == 0:
		j.fact(c, "unknown", "killed", etcdops.Likely, "unit", "", serviceText(u))
	case !u.Seen() || u.Running():
	case !u.Missing && j.f.Spare(c.facts):
		j.fact(c, "new-machine", "prepared", etcdops.Likely, "unit", "", serviceText(u)+"; no data in "+c.facts.Data.Path)
	case u.Held:
		j.checkHeld(c)
	case c.facts.Platform.Traits().Pods && j.checkPod(c):
	case u.Missing:
		j.checkMissing(c)
	default:
		j.checkEnd(c)
	}
}

// checkHeld says who keeps a service down.
func (j *judge) checkHeld(c *nodeCase) {
	if j.f.HeldByGone(c.facts) {
		j.fact(c, "stopped-by-supervisor", "left", etcdops.Certain, "unit", c.facts.Service.HeldBy, heldText(c.facts.Service))
		return
	}
	yes, variant, aside := true, "masked", asideByRun(j.f, c.facts)
	switch {
	case aside != "":
		variant = "aside"
	case heldByRun(j.f, c.facts):
		variant = "held"
	}
	j.add(found{
		cause: "stopped-by-supervisor", node: c.facts.Node, confidence: etcdops.Certain, variant: variant, detail: aside, outside: &yes,
		evidence: etcdops.Evidence{Source: "unit", Node: c.facts.Node, Text: heldText(c.facts.Service)},
	})
}

// checkPod reads what keeps a static pod from running, and reports whether anything does.
func (j *judge) checkPod(c *nodeCase) bool {
	u := c.facts.Service
	switch {
	case u.Missing:
		j.checkMissing(c)
	case u.State == etcdops.ServiceStopped:
		j.fact(c, "stopped-by-supervisor", "manifest", etcdops.Certain, "unit", "", serviceText(u))
	case u.Result == etcdops.ResultSupervisorDown:
		yes := true
		j.add(found{
			cause: "stopped-by-supervisor", node: c.facts.Node, confidence: etcdops.Certain, variant: "kubelet", outside: &yes,
			evidence: etcdops.Evidence{Source: "unit", Node: c.facts.Node, Text: serviceText(u)},
		})
	default:
		return false
	}
	return true
}

// checkMissing says what it means that a node has no service of etcd. One that has no data
// either was set up again, as far as can be seen: a disk that is not mounted looks the same.
// With quorum kubeadm can join it at once; without, the data of the others come first, and its
// old member goes with them.
func (j *judge) checkMissing(c *nodeCase) {
	switch u := c.facts.Service; {
	case j.f.SetUpAgain(c.facts), !c.listed && c.facts.Bare():
		j.fact(c, "new-machine", j.newMachine(c), etcdops.Likely, "disk", c.member.ID,
			"no manifest of etcd, no unit, no process; no data in "+c.facts.Data.Path)
	case j.f.Platform().Traits().Pods:
		manifest := j.f.Platform().Traits().Manifest("etcd")
		j.fact(c, "bad-config", "no-manifest", etcdops.Likely, "unit", manifest, manifest+": not found")
	default:
		j.fact(c, "bad-config", "no-unit", etcdops.Likely, "unit", u.Name, u.Name+": not found")
	}
}

// newMachine chooses the words about a machine without etcd: who lets it join, and what has to
// come first.
func (j *judge) newMachine(c *nodeCase) string {
	switch joins := j.f.Platform().Traits().JoinedBy != ""; {
	case joins && j.quorum.Holds:
		return ""
	case joins:
		return "no-quorum"
	case !j.quorum.Holds:
		return "unit-no-quorum"
	case !c.listed:
		return "spare"
	}
	return "unit"
}

// heldByRun reports whether a run of novatui that did not end keeps the service down: in
// the way that only it uses, or in another one on a node where runs have worked. One that
// ends lets it go.
func heldByRun(f etcdops.Facts, n etcdops.NodeFacts) bool {
	if n.Service.HeldByUs {
		return !f.HeldByGone(n)
	}
	return n.Service.Held && !n.Service.Running() && len(n.Runs) > 0
}

// asideByRun is where the run that keeps a unit down has set the data aside, empty where
// it has not come so far. What a run sets aside and its folder on the node have one tag.
func asideByRun(f etcdops.Facts, n etcdops.NodeFacts) string {
	if !heldByRun(f, n) || len(n.Runs) == 0 {
		return ""
	}
	tag := path.Base(slices.Max(n.Runs))
	at := slices.IndexFunc(n.Asides, func(dir string) bool { return strings.HasSuffix(dir, "novatui-"+tag) })
	if at < 0 {
		return ""
	}
	return n.Asides[at]
}

// forgetAsides leaves out what only etcd's log says against data that an unfinished run
// has set aside: they are not in place any more. What follows from it was judged before.
func (j *judge) forgetAsides() {
	j.causes = slices.DeleteFunc(j.causes, func(c etcdops.Cause) bool {
		n, ok := j.f.NodeByName(c.Node)
		return ok && c.Data && asideByRun(j.f, n) != "" && all(c.Evidence, func(e etcdops.Evidence) bool { return e.Source == "log" })
	})
}

// checkEnd reads how a service that is down came to its end.
func (j *judge) checkEnd(c *nodeCase) {
	u := c.facts.Service
	switch {
	case u.Result == etcdops.ResultOutOfMemory || j.has(c.facts.Node, "oom-killed"):
	case j.rebooted(c):
		j.fact(c, "host-crash", "", etcdops.Likely, "unit", "",
			fmt.Sprintf("the host booted %d s ago; etcd wrote no word of a stop before; %s", c.facts.Host.UptimeSeconds, serviceText(u)))
	case u.State == etcdops.ServiceStopped && endedCleanly(u):
		j.fact(c, "stopped-by-supervisor", "", etcdops.Certain, "unit", "", serviceText(u))
	case killed(u):
		j.fact(c, "unknown", "killed", etcdops.Likely, "unit", "", serviceText(u))
	}
}

// suspended reports whether the service's own process was stopped by a signal.
func suspended(n etcdops.NodeFacts) bool {
	return slices.ContainsFunc(n.Running, func(p etcdops.ProcessFacts) bool {
		return p.StoppedState && (n.Service.MainPID == 0 || p.PID == n.Service.MainPID)
	})
}

// endedCleanly reports whether a service that is stopped was asked to: an end by SIGTERM
// counts as success (systemd.service, SuccessExitStatus=).
func endedCleanly(u etcdops.ServiceFacts) bool {
	if u.ExitCode == "killed" || u.ExitCode == "dumped" {
		return u.ExitStatus == 15 || u.ExitStatus == 2 || u.Result == etcdops.ResultSuccess
	}
	return u.ExitStatus == 0 && (u.Result == etcdops.ResultSuccess || u.Result == "")
}

// killed reports whether the service's process was ended by SIGKILL from outside.
func killed(u etcdops.ServiceFacts) bool { return u.ExitCode == "killed" && u.ExitStatus == 9 }

// rebooted reports whether the host booted after etcd's last words, which
// were no farewell, and etcd was not started since.
func (j *judge) rebooted(c *nodeCase) bool {
	r := c.newest()
	if r == nil || !r.spoke || c.facts.Host.UptimeSeconds <= 0 || j.f.CollectedAt.IsZero() {
		return false
	}
	boot := j.nodeTime(c).Add(-time.Duration(c.facts.Host.UptimeSeconds) * time.Second)
	last := r.lines[len(r.lines)-1].Time
	return !last.IsZero() && last.Before(boot) && !saidFarewell(r)
}

func saidFarewell(r *run) bool {
	return slices.ContainsFunc(r.lines, func(l etcdlog.Line) bool {
		return strings.Contains(l.Msg, "received signal; shutting down") ||
			strings.Contains(l.Msg, "signal, shutting down") || strings.Contains(l.Msg, "closed etcd server")
	})
}

// compareData names members whose data differ. Which one is wrong is known
// only where a majority of all voters holds one hash.
func (j *judge) compareData() {
	for _, node := range j.hashes.odd {
		c := j.caseOf(node)
		j.fact(c, "data-inconsistent", "", etcdops.Certain, "status", c.facts.Endpoint.Hash,
			fmt.Sprintf("hash %s at revision %d; the majority has another", c.facts.Endpoint.Hash, j.f.HashRevision))
	}
	for _, node := range j.hashes.split {
		c := j.caseOf(node)
		j.add(found{
			cause: "data-inconsistent", confidence: etcdops.Certain, variant: "undecided",
			evidence: etcdops.Evidence{Source: "status", Node: node, Text: fmt.Sprintf(
				"hash %s at revision %d, compacted at %d", c.facts.Endpoint.Hash, j.f.HashRevision, c.facts.Endpoint.CompactRevision)},
		})
	}
	for i := range j.nodes {
		c := &j.nodes[i]
		if !slices.Contains(c.facts.Endpoint.Alarms, "CORRUPT") {
			continue
		}
		sure, variant := etcdops.Likely, "alarm"
		if slices.Contains(j.hashes.odd, c.facts.Node) {
			sure, variant = etcdops.Certain, ""
		}
		j.fact(c, "data-inconsistent", variant, sure, "status", "", "alarm CORRUPT")
	}
}

// blameNobody gives every member that is down or silent, and for which nothing
// is known, the cause "unknown" with etcd's last words.
func (j *judge) blameNobody() {
	for i := range j.nodes {
		c := &j.nodes[i]
		if c.healthy || !c.facts.Reachable || j.explained(c.facts.Node) || j.faultless(c) {
			continue
		}
		u := c.facts.Service
		f := found{cause: "unknown", node: c.facts.Node, confidence: etcdops.Possible}
		if u.Running() {
			f.variant = "silent"
		}
		words := lastWords(c)
		if u.Seen() {
			words = append(words, etcdops.Evidence{Source: "unit", Node: c.facts.Node, Text: serviceText(u)})
		}
		if len(words) == 0 {
			j.add(f)
		}
		for _, f.evidence = range words {
			j.add(f)
		}
	}
}

// blameQuorum says that quorum is lost, or may be, once it is known who could be asked.
func (j *judge) blameQuorum() {
	seen := slices.ContainsFunc(j.nodes, func(c nodeCase) bool { return c.facts.Reachable })
	if seen && !j.quorum.Holds && !j.strangers.empty && !j.replaced.is && !j.separate && j.everFormed() { // of a cluster that nobody saw nothing is known
		sure := etcdops.Certain
		if j.unseen() > 0 {
			sure = etcdops.Possible
		}
		j.add(found{cause: "quorum-lost", confidence: sure, evidence: etcdops.Evidence{
			Source: "status", Text: fmt.Sprintf("voters=%d healthy=%d needed=%d", j.quorum.Voters, j.quorum.Healthy, j.quorum.Needed),
		}})
	}
}

// faultless reports whether no fault of its own is known of a member that is
// not healthy: it answers without quorum, learns, was not started yet, or is
// on its way.
func (j *judge) faultless(c *nodeCase) bool {
	e := c.facts.Endpoint
	return j.notNeeded(c) || c.facts.Unasked() || e.Answers || e.Learner || c.member.Learner || c.member.Unstarted() && c.listed || j.onItsWay(c)
}

// isolatedAfter is how long a member may look for its peers, in seconds, while
// a quorum of them serves. Elections take a few seconds.
const isolatedAfter = 60

// waits reports whether a member has read its data and looks for its peers,
// which is in order as long as there is no quorum to be found.
func (j *judge) waits(c *nodeCase) bool {
	r := c.newest()
	looks := r != nil && r.loaded && r.served < 0 || c.facts.Endpoint.PeerAnswers
	return looks && !suspended(c.facts) && (!j.quorum.Holds || c.facts.Service.SinceSeconds < isolatedAfter)
}

// explained reports whether a cause surer than a suspicion is known on a node.
func (j *judge) explained(node string) bool {
	return slices.ContainsFunc(j.causes, func(c etcdops.Cause) bool { return c.Node == node && c.Confidence.Weight() > 1 })
}
