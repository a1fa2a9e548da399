package diagnosis

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// checkService reads who or what ended an etcd that did not end itself.
func checkService(causes *causeBuilder, f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase) {
	u := c.facts.Service
	switch {
	case c.notNeeded:
	case suspended(c.facts):
		causes.addOwnFact(c, "stopped-by-supervisor", "suspended", etcdops.Certain, "unit", "",
			msg.M("evidence.suspended", "pid", u.MainPID, "service", describeService(u)))
	case u.Seen() && u.Restarts > 0 && killed(u) && len(c.facts.OOM) == 0:
		causes.addOwnFact(c, "unknown", "killed", etcdops.Likely, "unit", "", describeService(u))
	case !u.Seen() || u.Running():
	case !u.Missing && f.Spare(c.facts):
		causes.addOwnFact(c, "new-machine", "prepared", etcdops.Likely, "unit", "",
			msg.M("evidence.no-data", "service", describeService(u), "path", c.facts.Data.Path))
	case u.Held:
		checkHeld(causes, f, c)
	case c.facts.Platform.Traits().Pods && checkPod(causes, f, quorum, c):
	case u.Missing:
		checkMissing(causes, f, quorum, c)
	default:
		checkEnd(causes, f, c)
	}
}

// checkHeld says who keeps a service down.
func checkHeld(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	if f.HeldByGone(c.facts) {
		causes.addOwnFact(c, "stopped-by-supervisor", "left", etcdops.Certain, "unit", c.facts.Service.HeldBy, describeHeld(c.facts.Service))
		return
	}
	variant, aside := "masked", asideByRun(f, c.facts)
	switch {
	case aside != "":
		variant = "aside"
	case heldByRun(f, c.facts):
		variant = "held"
	}
	causes.add(finding{
		cause: "stopped-by-supervisor", node: c.facts.Node, confidence: etcdops.Certain, variant: variant, detail: aside, outside: true,
		evidence: wordEvidence("unit", c.facts.Node, describeHeld(c.facts.Service)),
	})
}

// checkPod reads what keeps a static pod from running, and reports whether anything does.
func checkPod(causes *causeBuilder, f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase) bool {
	u := c.facts.Service
	switch {
	case u.Missing:
		checkMissing(causes, f, quorum, c)
	case u.State == nodeops.ServiceStopped:
		causes.addOwnFact(c, "stopped-by-supervisor", "manifest", etcdops.Certain, "unit", "", describeService(u))
	case u.Result == nodeops.ResultSupervisorDown:
		causes.add(finding{
			cause: "stopped-by-supervisor", node: c.facts.Node, confidence: etcdops.Certain, variant: "kubelet", outside: true,
			evidence: wordEvidence("unit", c.facts.Node, describeService(u)),
		})
	default:
		return false
	}
	return true
}

// checkMissing says what it means that a node has no service of etcd. One that has no data
// either was set up again, as far as can be seen: a disk that is not mounted looks the same.
// With quorum it can join at once; without, the data of the others come first, and its
// old member goes with them.
func checkMissing(causes *causeBuilder, f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase) {
	switch u := c.facts.Service; {
	case f.SetUpAgain(c.facts), !c.listed && c.facts.Bare():
		causes.addOwnFact(c, "new-machine", newMachine(f, quorum, c), etcdops.Likely, "disk", c.member.ID,
			msg.M("evidence.no-etcd", "path", c.facts.Data.Path))
	case lacksKubernetesDir(f, c.facts.Node):
		causes.addOwnFact(c, "bad-config", "no-directory", etcdops.Certain, "files", "", msg.M("evidence.no-directory"))
	case f.Platform().Traits().Pods:
		manifest := f.Platform().Traits().Manifest("etcd")
		causes.addOwnFact(c, "bad-config", "no-manifest", etcdops.Likely, "unit", manifest, msg.M("evidence.not-found", "name", manifest))
	default:
		causes.addOwnFact(c, "bad-config", "no-unit", etcdops.Likely, "unit", u.Name, msg.M("evidence.not-found", "name", u.Name))
	}
}

func lacksKubernetesDir(f etcdops.Facts, node string) bool {
	plane, _ := f.ControlPlane.Node(node)
	return f.Platform() == nodeops.PlatformKubeadm && plane.LacksDirectory()
}

// newMachine chooses the words about a machine without etcd: who lets it join, and what has to
// come first.
func newMachine(f etcdops.Facts, quorum etcdops.Quorum, c *nodeCase) string {
	switch joins := f.Platform().Traits().JoinedBy != ""; {
	case joins && quorum.Holds:
		return ""
	case joins:
		return "no-quorum"
	case !quorum.Holds:
		return "unit-no-quorum"
	case !c.listed:
		return "spare"
	}
	return "unit"
}

// heldByRun reports whether a run of novatui that did not end keeps the service down: in
// the way that only it uses, or in another one on a node where runs have worked. One that
// ends lets it go.
func heldByRun(f etcdops.Facts, n nodeops.NodeFacts) bool {
	if n.Service.HeldByUs {
		return !f.HeldByGone(n)
	}
	return n.Service.Held && !n.Service.Running() && len(n.Runs) > 0
}

// asideByRun is where the run that keeps a unit down has set the data aside, empty where
// it has not come so far. What a run sets aside and its folder on the node have one tag.
func asideByRun(f etcdops.Facts, n nodeops.NodeFacts) string {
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

// checkEnd reads how a service that is down came to its end.
func checkEnd(causes *causeBuilder, f etcdops.Facts, c *nodeCase) {
	u := c.facts.Service
	switch {
	case u.Result == nodeops.ResultOutOfMemory || causes.list.has(c.facts.Node, "oom-killed"):
	case c.wasRebooted():
		causes.addOwnFact(c, "host-crash", "", etcdops.Likely, "unit", "",
			msg.M("evidence.rebooted", "seconds", c.facts.Host.UptimeSeconds, "service", describeService(u)))
	case u.State == nodeops.ServiceStopped && endedCleanly(u):
		causes.addOwnFact(c, "stopped-by-supervisor", "", etcdops.Certain, "unit", "", describeService(u))
		if run := c.findStoppingRun(f.Stops).Run; run != "" {
			blameRun(causes, c.facts, run)
		}
	case killed(u):
		causes.addOwnFact(c, "unknown", "killed", etcdops.Likely, "unit", "", describeService(u))
	case u.State == nodeops.ServiceStopping && causes.list.has(c.facts.Node, "stopped-by-supervisor"): // A restart logs the same.
		causes.say(causes.find(c.facts.Node, "stopped-by-supervisor"), "signal", "", "")
	}
}

// blameRun says that a run has stopped a member. Its name is the first evidence, which no screen cuts off.
func blameRun(causes *causeBuilder, n nodeops.NodeFacts, run string) {
	cause := causes.find(n.Node, "stopped-by-supervisor")
	causes.say(cause, "run", run, "")
	cause.Evidence = slices.Insert(cause.Evidence, 0, wordEvidence("unit", n.Node, msg.M("evidence.stopped-by-run", "run", run, "empty", n.LacksLog())))
}

// findStoppingRun returns the stop step of a run during which a stopped etcd wrote its last line, or its service came to rest.
// A crash loop may have been between two starts, and systemd forgets the time of a unit that it unloads.
func (c *nodeCase) findStoppingRun(stops []etcdops.RunStop) etcdops.RunStop {
	// Both times are cut to whole seconds, and the service's age is read a moment after the probe has begun.
	const early, late = 3 * time.Second, time.Second
	var ends []time.Time
	if since := c.facts.Service.SinceSeconds; since >= 0 {
		ends = append(ends, c.collectedAt.Add(-time.Duration(since)*time.Second))
	}
	if r := c.newest(); r != nil {
		for _, l := range slices.Backward(r.lines) {
			if l.Origin == etcdlog.Etcd {
				ends = append(ends, l.Time.Add(-time.Duration(c.facts.Host.SkewMillis)*time.Millisecond))
				break
			}
		}
	}
	for _, stop := range slices.Backward(stops) {
		isDuring := func(t time.Time) bool { return t.After(stop.Started.Add(-early)) && t.Before(stop.Ended.Add(late)) }
		if stop.Node == c.facts.Node && slices.ContainsFunc(ends, isDuring) {
			return stop
		}
	}
	return etcdops.RunStop{}
}

// suspended reports whether the service's own process was stopped by a signal.
func suspended(n nodeops.NodeFacts) bool {
	return slices.ContainsFunc(n.Running, func(p nodeops.ProcessFacts) bool {
		return p.StoppedState && (n.Service.MainPID == 0 || p.PID == n.Service.MainPID)
	})
}

// endedCleanly reports whether a service that is stopped was asked to: an end by SIGTERM
// counts as success (systemd.service, SuccessExitStatus=).
func endedCleanly(u nodeops.ServiceFacts) bool {
	if u.ExitCode == "killed" || u.ExitCode == "dumped" {
		return u.ExitStatus == 15 || u.ExitStatus == 2 || u.Result == nodeops.ResultSuccess
	}
	return u.ExitStatus == 0 && (u.Result == nodeops.ResultSuccess || u.Result == "")
}

// killed reports whether the service's process was ended by SIGKILL from outside.
func killed(u nodeops.ServiceFacts) bool { return u.ExitCode == "killed" && u.ExitStatus == 9 }

// wasRebooted reports whether the host booted after etcd's last words, which
// were no farewell, and etcd was not started since.
func (c *nodeCase) wasRebooted() bool {
	r := c.newest()
	if r == nil || !r.HasSpoken || c.facts.Host.UptimeSeconds <= 0 || c.collectedAt.IsZero() {
		return false
	}
	boot := c.now().Add(-time.Duration(c.facts.Host.UptimeSeconds) * time.Second)
	last := r.lines[len(r.lines)-1].Time
	return !last.IsZero() && last.Before(boot) && !saidFarewell(r)
}

func saidFarewell(r *run) bool {
	return slices.ContainsFunc(r.lines, func(l etcdlog.Line) bool {
		return logrules.Farewell.In(l.Msg)
	})
}

// describeHeld is describeService for a service that is held down.
func describeHeld(u nodeops.ServiceFacts) msg.Msg {
	return msg.M("evidence.held", "service", describeService(u), "enabled", u.Enabled, "run", u.HeldBy)
}

// describeService returns what the platform says of a service, as evidence. The platform's own values are not translated.
func describeService(u nodeops.ServiceFacts) msg.Msg {
	return msg.M("evidence.service", "name", u.Name, "state", u.Words(), "result", u.Result,
		"code", u.ExitCode, "status", u.ExitStatus, "restarts", max(0, u.Restarts), "seconds", max(0, u.SinceSeconds))
}
