package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis/fixeffect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/risk"
)

// isOnlyMember reports whether the cluster has one member. A node that was named alone may be one of several.
func isOnlyMember(f etcdops.Facts, seats seatList) bool {
	return len(f.Nodes) == 1 && len(seats) == 1 && f.Nodes[0].Reachable &&
		(f.MembersFrom != "env" && len(f.Members) == 1 || len(initialURLs(f.Nodes[0].Env)) <= 1)
}

// rewordForOnlyMember removes what a verdict says of peers and quorum. A text with a form for a cluster of one
// has it in the catalogue under its ID with ".only".
func rewordForOnlyMember(v *etcdops.Verdict) {
	reword := func(m *msg.Msg) {
		if only := m.ID + ".only"; msg.Known(only) {
			m.ID = only
		}
	}
	v.Causes = slices.DeleteFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID == "quorum-lost" || c.ID == "network-partition" })
	alone := fixeffect.Situation{OnlyMember: true}
	for i := range v.Causes {
		c := &v.Causes[i]
		c.Do, c.DoNot = alone.Filter(c.Do), alone.Filter(c.DoNot)
		reword(&c.Why)
		for k := range c.Do {
			reword(&c.Do[k])
		}
	}
	reword(&v.Headline)
	reword(&v.Recommended.Why)
}

// leaveToOperator takes out of a verdict what nobody may do by hand where operators own the control plane, and says
// how it is asked of them.
func leaveToOperator(f etcdops.Facts, v *etcdops.Verdict) {
	row := f.Platform().Traits()
	if how, theirs := row.Theirs[v.Recommended.Procedure]; theirs {
		v.Recommended.Procedure, v.Recommended.Why = nodeops.ProcedureFixCause, how
	}
	if !row.Operated {
		return
	}
	instead := map[string]msg.Msg{
		"find-manifest": msg.M("openshift.do.manifest"),
		"fix-certs":     row.Theirs[nodeops.ProcedureRenew],
		"renew-certs":   row.Theirs[nodeops.ProcedureRenew],
		"readdress":     row.Theirs[nodeops.ProcedureReaddress],
		"join":          row.Theirs[nodeops.ProcedureJoin],
	}
	for i := range v.Causes {
		c := &v.Causes[i]
		c.Do = slices.Clone(c.Do)
		for at, advice := range c.Do {
			if other, ok := instead[adviceName(advice)]; ok {
				c.Do[at] = other
			}
		}
	}
	v.Risks = append(leftWithOperators(f), v.Risks...)
}

// leftWithOperators is what somebody has begun and not ended.
func leftWithOperators(f etcdops.Facts) risk.List {
	var list risk.List
	o := f.Kubernetes.Operators
	if o.GuardOff {
		list = append(list, risk.New(risk.OperatorOff, o.GuardLeftOff()))
	}
	if o.DefragPaused {
		list = append(list, risk.New(risk.OperatorOff, msg.M("threat.defrag-paused", "line", nodeops.OpenShift{}.ResumeDefrag().Summary)))
	}
	if len(o.Encryption.Pending) > 0 {
		list = append(list, risk.New(risk.InProgress, msg.M("threat.encrypting", "servers", o.Encryption.Pending)))
	}
	for _, n := range f.Nodes {
		if n.OpenShift.RestorePod {
			list = append(list, risk.New(risk.RestorePod, msg.M("threat.restore-pod", "node", n.Node), n.Node))
		}
	}
	return list
}
