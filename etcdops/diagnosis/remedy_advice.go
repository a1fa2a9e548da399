package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
)

// remedy is a recommendation with what it implies for the members that it does not name.
type remedy struct {
	etcdops.Recommendation
	fromOwn  bool     // the cluster is to be restored from a database that a member still has
	keepDown []string // the nodes whose member must not be started
}

// courseOf decides on the member of a node; the empty node is the whole cluster.
func courseOf(seats seatList, node string, r remedy) fixeffect.Course {
	named := slices.Contains(r.Nodes, node)
	switch {
	case slices.Contains(r.keepDown, node):
		return fixeffect.KeptDown
	case r.Procedure == nodeops.ProcedureSalvage, r.Procedure == nodeops.ProcedureRestore, r.fromOwn:
		return fixeffect.Rebuilt
	case named && r.Procedure == nodeops.ProcedureRejoin:
		return fixeffect.Rejoined
	case named && r.Procedure == nodeops.ProcedureRenew:
		return fixeffect.Renewed
	case named && (slices.Contains([]nodeops.Procedure{nodeops.ProcedureRestart, nodeops.ProcedureFixCause, nodeops.ProcedureRelieve}, r.Procedure)):
		return fixeffect.Started
	}
	for _, s := range seats {
		if s.Node == node && node != "" {
			switch s.prospect {
			case broken:
				return fixeffect.Rejoined
			case restartable, fixable:
				return fixeffect.Started
			default:
			}
		}
	}
	return fixeffect.Undecided
}

// settleAdvice takes out of the causes what contradicts the course of their member.
func settleAdvice(causes causeList, seats seatList, r remedy) {
	for i := range causes {
		c := &causes[i]
		now := fixeffect.Situation{Course: courseOf(seats, c.Node, r), Advised: causes.sumEffects(c.Node)}
		c.Do, c.DoNot = now.Filter(c.Do), now.Filter(c.DoNot)
		if now.Course == fixeffect.KeptDown && !says(c.DoNot, []string{"start-there", "start-it"}) {
			c.DoNot = append(c.DoNot, msg.M("diagnosis.dont.start-it", "node", c.Node))
		}
	}
}

// leaveQuorumToRoot drops the general advice to regain quorum where the recommendation says how.
func leaveQuorumToRoot(v *etcdops.Verdict) {
	if p := v.Recommended.Procedure; p != nodeops.ProcedureRenew && p != nodeops.ProcedureFixCause {
		return
	}
	for i, c := range v.Causes {
		if c.ID == causeQuorumLost && !c.IsRoot() && !slices.Contains(symptoms, c.ExplainedBy.ID) {
			v.Causes[i].Do = without(c.Do, []string{"bring-back-majority"})
		}
	}
}

// sumEffects returns what the causes on a node advise and warn of together.
func (causes causeList) sumEffects(node string) (e fixeffect.Effect) {
	for _, c := range causes {
		if c.Node == node {
			e |= fixeffect.OfTexts(c.Do...) | fixeffect.OfTexts(c.DoNot...)
		}
	}
	return e
}

// forgetAsides leaves out what only etcd's log says against data that an unfinished run
// has set aside: they are not in place any more. What follows from it was judged before.
func forgetAsides(f etcdops.Facts, causes causeList) causeList {
	return slices.DeleteFunc(causes, func(c etcdops.Cause) bool {
		n, ok := f.NodeByName(c.Node)
		return ok && c.Data && asideByRun(f, n) != "" && lists.All(c.Evidence, func(e etcdops.Evidence) bool { return e.Source == etcdops.FromLog })
	})
}

// AdvisesStart reports whether one of the things that are to be done is to start or restart
// the member.
func AdvisesStart(do []msg.Msg) bool { return fixeffect.OfTexts(do...).Has(fixeffect.RestartsEtcd) }

// adviceName is the name of an advice in rules/causes.yaml.
func adviceName(m msg.Msg) string { return m.ID[strings.LastIndex(m.ID, ".")+1:] }

func says(list []msg.Msg, names []string) bool {
	return slices.ContainsFunc(list, func(m msg.Msg) bool { return slices.Contains(names, adviceName(m)) })
}

func without(list []msg.Msg, names []string) []msg.Msg {
	return slices.DeleteFunc(list, func(m msg.Msg) bool { return slices.Contains(names, adviceName(m)) })
}
