package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// leaveToOperator takes out of a verdict what nobody may do by hand where operators own the control plane, and says
// how it is asked of them.
func (j *judge) leaveToOperator(v *etcdops.Verdict) {
	row := j.f.Platform().Traits()
	if how, theirs := row.Theirs[v.Recommended.Procedure]; theirs {
		v.Recommended.Procedure, v.Recommended.Why = etcdops.ProcedureFixCause, how
	}
	if !row.Operated {
		return
	}
	instead := map[string]msg.Msg{
		"find-manifest": msg.M("openshift.do.manifest"),
		"fix-certs":     row.Theirs[etcdops.ProcedureRenew],
		"renew-certs":   row.Theirs[etcdops.ProcedureRenew],
		"readdress":     row.Theirs[etcdops.ProcedureReaddress],
		"join":          row.Theirs[etcdops.ProcedureJoin],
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
	v.Threats = append(j.leftWithOperators(), v.Threats...)
}

// leftWithOperators is what somebody has begun and not ended.
func (j *judge) leftWithOperators() []msg.Msg {
	var list []msg.Msg
	o := j.f.Kubernetes.Operators
	if o.GuardOff {
		list = append(list, o.GuardLeftOff())
	}
	if o.DefragPaused {
		list = append(list, msg.M("threat.defrag-paused", "line", etcdops.OpenShift{}.ResumeDefrag().Summary))
	}
	if len(o.Encryption.Pending) > 0 {
		list = append(list, msg.M("threat.encrypting", "servers", o.Encryption.Pending))
	}
	for _, n := range j.f.Nodes {
		if n.OpenShift.RestorePod {
			list = append(list, msg.M("threat.restore-pod", "node", n.Node))
		}
	}
	return list
}
