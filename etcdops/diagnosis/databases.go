package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/etcdlog"
	"github.com/novatui/novatui/etcdops/history"
)

// checkData adds the causes that the content of the databases shows.
func (j *judge) checkData() {
	j.checkYounger()
	j.checkReplacement()
	j.checkAhead()
	j.checkEmptied()
	j.checkMounts()
	j.dropBootstrapSymptoms()
	for i := range j.nodes {
		j.checkDatabase(&j.nodes[i])
	}
}

// dropBootstrapSymptoms removes the complaint about the initial cluster of a member that bootstraps only because its
// data is gone. kubeadm never updates that flag, and every repair writes it again.
func (j *judge) dropBootstrapSymptoms() {
	j.causes = slices.DeleteFunc(j.causes, func(c etcdops.Cause) bool {
		node := j.caseOf(c.Node)
		return c.ID == "initial-cluster-mismatch" && !j.replaced.is && node != nil && j.logGone(node)
	})
}

// finishData adds the claim about the data to a verdict, and fits its texts to a cluster of one.
func (j *judge) finishData(v *etcdops.Verdict) {
	v.Kubernetes.Data = j.dataState(*v)
	if j.isOnlyMember() {
		rewordForOnlyMember(v)
	}
}

// checkDatabase evaluates the database file of a member that does not answer. Its log is silent about a file
// that was damaged after a clean stop.
func (j *judge) checkDatabase(c *nodeCase) {
	node := c.facts.Node
	own, corrupt := j.f.Copies.FindCorrupt(node)
	if own.Kind != history.Data || !c.facts.HasLog() {
		return
	}
	_, failed := j.f.Copies.FindFailure(node, own.Path)
	switch {
	case corrupt && !failed:
		j.fact(c, "db-corrupt", "", etcdops.Certain, "disk", "", own.Path+": "+own.Error)
	case j.dataCause(node):
	case own.Empty && own.Keys > 0:
		j.fact(c, "cluster-id-mismatch", "", etcdops.Certain, "disk", "", fmt.Sprintf("%s: %d keys, revision %d", own.Path, own.Keys, own.Revision))
		cause := j.reword(node, "cluster-id-mismatch", "diagnosis.cluster-id-mismatch.emptied")
		cause.Do, cause.DoNot = nil, nil
	case WALBehindDatabase(j.f, node) && (!c.facts.Service.Up() && !c.facts.Service.ComingUp() || failsToPublish(c)):
		j.fact(c, "wal-behind-db", "", etcdops.Certain, "disk", fmt.Sprint(own.Applied-c.facts.Log.Index), fmt.Sprintf(
			"the WAL ends at index %d; %s has applied index %d", c.facts.Log.Index, own.Path, own.Applied))
	}
}

// WALBehindDatabase reports whether the database on a node has applied entries that no member's WAL has. etcd takes
// new entries up to that index for applied already, so it elects a leader and serves nothing.
func WALBehindDatabase(f etcdops.Facts, node string) bool {
	own, _ := f.Copies.Of(node)
	n, _ := f.NodeByName(node)
	return own.Kind == history.Data && own.Condition == history.Whole && n.Log.Known() &&
		all(f.Nodes, func(o etcdops.NodeFacts) bool { return o.LacksLog() || o.Log.Known() && o.Log.Index < own.Applied })
}

// failsToPublish tells a running member that is stuck from one that went on after its WAL was read. Only the
// end of a pod's log is read, so the lines of a stuck etcd may follow those of its predecessor without a start between.
func failsToPublish(c *nodeCase) bool {
	r := c.newest()
	return r != nil && slices.ContainsFunc(r.lines[r.served+1:], func(l etcdlog.Line) bool {
		return strings.Contains(l.Msg, "failed to publish local member") || strings.Contains(l.Msg, "publish error")
	})
}

// restartForQuorum recommends the restart that brings quorum back, and says whether the databases were verified.
func (j *judge) restartForQuorum() etcdops.Recommendation {
	nodes := j.names(restartable)
	verified := all(nodes, func(node string) bool {
		own, _ := j.f.Copies.Of(node)
		return own.Condition == history.Whole
	})
	return act(etcdops.ProcedureRestart, nodes, "restart-quorum", "needed", j.quorum.Needed, "several", len(nodes) > 1, "verified", verified)
}
