package explain

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// guardRemedy withholds a remedy that the evidence does not allow.
func (x *ranker) guardRemedy(remedy logrules.Remedy, reason string) (logrules.Remedy, string) {
	best := x.causes[0]
	switch {
	case best.symptom && remedy != logrules.UnsafeToAct && remedy != logrules.None:
		return logrules.UnsafeToAct, "symptom"
	case (remedy == logrules.Rejoin || remedy == logrules.Restore) && !x.isDataBad(best.id):
		return logrules.UnsafeToAct, "suspicion"
	case remedy == logrules.Rejoin && x.lacksQuorum():
		return logrules.UnsafeToAct, "no-quorum"
	case remedy == logrules.Restart && x.mustStayDown():
		return logrules.UnsafeToAct, "suspicion"
	}
	return remedy, reason
}

// describeSituation returns what the texts show of the member that an answer is about.
func (x *writer) describeSituation(a Answer) fixeffect.Situation {
	head, macros := a.Causes[0], x.platform.Macros()
	keepsData := !x.isDataBad(head.ID) || a.Remedy == logrules.UnsafeToAct
	return fixeffect.Situation{
		NoQuorum: x.lacksQuorum(), BadData: x.mustStayDown(), Unexplained: head.Symptom, KeepsMember: keepsData, KeepsData: keepsData,
		Needed:       head.ID == "quorum-lost" && !x.waitsInVain(),
		UnitRunsEtcd: macros["unit"] != "kubelet", NoKubeconfig: macros["kubeconfig"] == "",
		Restarted: x.hasSurvivedStart(head),
		NoKubeadm: x.platform.IsForeign(), ForeignFiles: x.platform.IsForeign(),
	}
}

// substitutes say what to do instead of withheld advice.
var substitutes = map[fixeffect.Reason]string{
	fixeffect.LacksQuorum: "explain.do.quorum-first", fixeffect.LacksKubeconfig: "explain.do.own-kubeconfig", fixeffect.LacksKubeadm: "explain.do.own-tools",
	fixeffect.HasFailed: "explain.do.restart-failed",
}

// guardAdvice removes from every cause what a plan's preflight checks would block.
func guardAdvice(causes []etcdops.Cause, now fixeffect.Situation) {
	for i := range causes {
		c := &causes[i]
		var ofCommands fixeffect.Effect
		for _, command := range c.Commands {
			ofCommands |= fixeffect.OfCommand(command.Line)
		}
		reasons := []fixeffect.Reason{now.Check(ofCommands)}
		if reasons[0] != fixeffect.Allowed { // The rest of a sequence may do harm.
			c.Commands, c.CommandsOn = nil, msg.Msg{}
		}
		for _, m := range c.Do {
			reasons = append(reasons, now.Check(fixeffect.OfTexts(m)))
		}
		if c.Do = now.Filter(c.Do); slices.Contains(reasons, fixeffect.HasFailed) && ofCommands != fixeffect.None {
			c.Commands, c.CommandsOn = nil, msg.Msg{}
		}
		slices.Sort(reasons)
		for _, reason := range reasons {
			if id := substitutes[reason]; id != "" && !slices.ContainsFunc(c.Do, func(m msg.Msg) bool { return m.ID == id }) {
				c.Do = append(c.Do, msg.M(id))
			}
		}
	}
}

// isAcquittal reports whether a text says that etcd or its data is not the cause.
func isAcquittal(m msg.Msg) bool { return fixeffect.OfTexts(m).Has(fixeffect.ClearsData) }

// isDataBad reports whether a cause is direct evidence against the member's data, with no cause upstream of it.
func (x *ranker) isDataBad(id string) bool {
	c := x.cause(id)
	if c == nil || !x.rules.Causes[id].Data || c.symptom || c.sure == etcdops.Possible {
		return false
	}
	return !slices.ContainsFunc(x.causes, func(o weighed) bool {
		kind := x.rules.Causes[o.id]
		return kind.Outside && !kind.RejoinFixes && !o.symptom && o.sure != etcdops.Possible && slices.Contains(kind.Explains, id)
	})
}

// lacksQuorum reports whether the texts show that the cluster cannot change its membership.
func (x *ranker) lacksQuorum() bool {
	if seen := x.quorum(); seen != quorumUnknown {
		return seen == quorumGone
	}
	if x.tool.unhealthy > 1 && x.tool.healthy == 0 && x.cause("no-quorum-safe-guard") != nil {
		return true
	}
	// A member with bad data has no leader, whatever state the others are in.
	hasBadData := x.mustStayDown()
	return slices.ContainsFunc(x.findings, func(f finding) bool {
		return f.cause == "quorum-lost" && (!f.symptom || f.variant == "no-leader" && !hasBadData)
	})
}

// mustStayDown reports whether the member's data is lost, foreign or corrupt, whatever else is fixed.
func (x *ranker) mustStayDown() bool {
	return slices.ContainsFunc(x.causes, func(c weighed) bool { return x.isDataBad(c.id) })
}

// withholdAcquittal keeps an answer without a likely cause from saying that etcd or its data is not at fault.
func withholdAcquittal(a *Answer) {
	for i := range a.Causes {
		c := &a.Causes[i]
		for k, m := range c.DoNot {
			if (c.Symptom || c.Confidence == etcdops.Possible) && isAcquittal(m) {
				c.DoNot[k] = msg.M("explain.kube.dont.unknown")
			}
		}
	}
	if head := a.Causes[0]; head.Confidence == etcdops.Possible && isAcquittal(a.Why) {
		a.Verdict, a.Why = formatVerdict(head.Title, string(head.Confidence), msg.M("explain.remedy.check")), msg.M("explain.why.check")
	}
}

// softenAcquittal keeps a likely cause from ruling out a fault in the data. The warning against wiping stays.
func softenAcquittal(a *Answer) {
	for _, c := range a.Causes {
		for k, m := range c.DoNot {
			if c.Confidence == etcdops.Likely && isAcquittal(m) {
				c.DoNot[k] = msg.M("explain.dont.on-this-error")
			}
		}
	}
	if a.Causes[0].Confidence == etcdops.Likely && isAcquittal(a.Why) {
		a.Why = msg.M("explain.why.no-data-fault")
	}
}
