package diagnosis

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// needsPeers is the advice that makes sense only with other members, by its names in rules/causes.yaml.
var needsPeers = []string{
	"rejoin", "rejoin-now", "rejoin-before-restart", "rejoin-to-empty", "rejoin-new-machine", "copy-data-dir", "state-existing-only",
	"own-database", "data-of-others-first", "join", "print-join", "join-kubeadm", "remove-old-member", "snapshot-majority",
}

// isOnlyMember reports whether the cluster has one member. A node that was named alone may be one of several.
func (j *judge) isOnlyMember() bool {
	return len(j.nodes) == 1 && len(j.members) == 1 && j.nodes[0].facts.Reachable &&
		(j.f.MembersFrom != "env" && len(j.f.Members) == 1 || len(initialURLs(j.nodes[0].facts.Env)) <= 1)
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
	for i := range v.Causes {
		c := &v.Causes[i]
		c.Do, c.DoNot = without(c.Do, needsPeers), without(c.DoNot, needsPeers)
		reword(&c.Why)
		for k := range c.Do {
			reword(&c.Do[k])
		}
	}
	reword(&v.Headline)
	reword(&v.Recommended.Why)
}
