package diagnosis

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/planecheck"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// checkHashes names members whose data differ. Which one is wrong is known
// only where a majority of all voters holds one hash.
func checkHashes(causes *causeBuilder, f etcdops.Facts, hashes hashComparison, nodes nodeList) {
	for _, node := range hashes.odd {
		c := nodes.find(node)
		causes.addOwnFact(c, "data-inconsistent", "", etcdops.Certain, "status", c.facts.Endpoint.Hash,
			msg.M("evidence.hash-differs", "hash", c.facts.Endpoint.Hash, "revision", f.HashRevision))
	}
	for _, node := range hashes.split {
		c := nodes.find(node)
		causes.add(finding{
			cause: "data-inconsistent", confidence: etcdops.Certain, variant: "undecided",
			evidence: wordEvidence("status", node,
				msg.M("evidence.hash", "hash", c.facts.Endpoint.Hash, "revision", f.HashRevision, "compacted", c.facts.Endpoint.CompactRevision)),
		})
	}
	for _, c := range nodes {
		if !slices.Contains(c.facts.Endpoint.Alarms, "CORRUPT") {
			continue
		}
		sure, variant := etcdops.Likely, "alarm"
		if slices.Contains(hashes.odd, c.facts.Node) {
			sure, variant = etcdops.Certain, ""
		}
		causes.addFact(c, "data-inconsistent", variant, sure, "status", "", "alarm CORRUPT")
	}
}

// checkStrangers names what keeps members of another history from being started.
func checkStrangers(causes *causeBuilder, f etcdops.Facts, strangers strangerSet, nodes nodeList) {
	if len(strangers.nodes) == 0 {
		return
	}
	variant := "histories"
	if strangers.empty {
		variant = "empty"
	}
	for _, n := range f.Nodes {
		e := n.Endpoint
		text := msg.M("evidence.serves", "size", e.DBSize, "revision", e.Revision, "index", e.RaftIndex)
		if slices.Contains(strangers.nodes, n.Node) {
			text = msg.M("evidence.stranger", "path", n.Data.Path, "size", n.Data.DBUsedBytes, "member", nodes.memberName(n.Node))
		} else if !e.Answers {
			continue
		}
		causes.add(finding{
			cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: variant, detail: strings.Join(strangers.nodes, ", "),
			evidence: wordEvidence("status", n.Node, text),
		})
	}
}

// checkYounger names the snapshot beside which the cluster is new and small.
func checkYounger(causes *causeBuilder, f etcdops.Facts, younger nodeops.Snapshot) {
	if younger.SizeBytes == 0 {
		return
	}
	served, _, _ := servedBytes(f)
	causes.add(finding{
		cause: "cluster-id-mismatch", confidence: etcdops.Possible, variant: "younger", detail: nodepath.Join(younger.Node, younger.Path),
		evidence: wordEvidence("disk", younger.Node,
			msg.M("evidence.younger", "path", younger.Path, "size", younger.SizeBytes, "time", stamp(younger.Modified), "served", served)),
	})
}

// checkReplacement adds the cause for an etcd without the cluster's objects, with all evidence.
func checkReplacement(causes *causeBuilder, f etcdops.Facts, replaced replacement) {
	if !replaced.is {
		return
	}
	e := finding{cause: "cluster-id-mismatch", confidence: etcdops.Certain, variant: "replaced"}
	switch loss := replaced.loss; loss.Evidence {
	case etcdops.LossCopy:
		e.detail = nodepath.Join(replaced.theirs.Node, replaced.theirs.Path)
		e.evidence = wordEvidence("disk", replaced.theirs.Node,
			msg.M("evidence.source", "path", replaced.theirs.Path, "uid", replaced.theirs.Kubernetes.UID, "time", stamp(replaced.theirs.Moment())))
	case etcdops.LossCA:
		e.confidence, e.variant, e.detail = etcdops.Likely, "replaced-lost", loss.Since.UTC().Format(time.DateOnly)
		e.evidence = wordEvidence("certs", loss.Node, msg.M("evidence.issued", "path", loss.Path, "time", stamp(loss.Since)))
	case etcdops.LossKubelet:
		e.evidence = wordEvidence("disk", loss.Node, msg.M("evidence.written", "path", loss.Path, "time", stamp(loss.Since)))
		fallthrough
	case etcdops.LossOrphaned:
		e.variant = "replaced-lost"
	}
	causes.add(e)
	e.evidence = wordEvidence("status", "", msg.M("evidence.no-kube-system"))
	if replaced.served.Known() {
		e.evidence = wordEvidence("status", "", msg.M("evidence.served", "uid", replaced.served.UID, "time", stamp(replaced.served.Created)))
	}
	causes.add(e)
	if replaced.theirs.Kind == "" && replaced.loss.Evidence != etcdops.LossCA {
		causes.reword("", e.cause, "diagnosis.cluster-id-mismatch.emptied")
	}
	if c := causes.find("", e.cause); !hasAPI(f) { // the command to stop it is that of a static pod
		c.Do = without(c.Do, []string{"api-off"})
	}
	// The others do not start because what took the place of their cluster turns them away. The restore is the remedy, and
	// not their settings.
	for i := range causes.list {
		if c := &causes.list[i]; c.ID == "initial-cluster-mismatch" {
			causes.say(c, "replaced", "", "")
			c.Outside = false
		}
	}
}

// hasAPI reports whether an API server runs as a static pod: the restore takes it off.
func hasAPI(f etcdops.Facts) bool {
	return slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.API.Running() })
}

// checkAhead says what only the member that is ahead has.
func checkAhead(causes *causeBuilder, ahead etcdops.Copy) {
	if ahead.Kind == "" {
		return
	}
	// That it lost its data and serves emptiness is what it looked like.
	causes.removeOn(ahead.Node, "cluster-id-mismatch")
	ahead.To = ahead.CompareEdits()
	e := finding{cause: "data-parted", node: ahead.Node, confidence: etcdops.Certain, variant: string(ahead.To.Line), detail: lastCommon(ahead.To)}
	e.evidence = wordEvidence("disk", ahead.Node, msg.M("evidence.only-there",
		"changes", ahead.To.First.Changes, "revision", ahead.To.Common, "objects", ahead.To.First.Count(), "keys", ahead.To.First.Objects))
	causes.add(e)
	if n := ahead.To.Second; n.Changes > 0 {
		e.evidence = wordEvidence("status", ahead.Node, msg.M("evidence.only-served", "changes", n.Changes, "objects", n.Count(), "keys", n.Objects))
		causes.add(e)
	}
}

// lastCommon is when two copies had the same for the last time: a moment where the data tell one.
func lastCommon(r etcddb.Relation) string {
	if r.Since.IsZero() {
		return fmt.Sprintf("revision %d", r.Common)
	}
	return shortTime(r.Since)
}

// checkEmptied names the members that founded an empty cluster: started together with the others, they would be mixed.
func checkEmptied(causes *causeBuilder, f etcdops.Facts, nodes nodeList) {
	names, full := emptied(f)
	for _, node := range names {
		c := nodes.find(node)
		causes.addOwnFact(c, "raft-lost-log", "emptied", etcdops.Certain, "disk", full.Node,
			msg.M("evidence.emptied", "path", c.facts.Data.Path, "size", c.facts.Data.DBUsedBytes, "theirs", full.Data.DBUsedBytes, "node", full.Node))
	}
}

const (
	notMounted = planecheck.NotMounted
	// restoreLead is how long before the loss of the objects a restore by hand may have been made.
	restoreLead = 6 * time.Hour
)

// checkMounts finds a static pod that does not mount its data directory, or the one that was just restored for it.
func checkMounts(causes *causeBuilder, f etcdops.Facts, replaced replacement, nodes nodeList) {
	for _, c := range nodes {
		n, volume := c.facts, c.facts.Env.Volume
		restored, dir := findRestoredDir(f, replaced, n)
		if !volume.Unmounted && dir == "" {
			continue
		}
		causes.addFact(c, notMounted, "", etcdops.Certain, "env", volume.DataDir, fmt.Sprintf(
			"%s: --data-dir=%s, mountPath %s, hostPath %s", n.Env.Path, volume.DataDir, volume.MountPath, volume.HostPath))
		cause := causes.find(n.Node, notMounted)
		switch {
		case dir != "":
			causes.addOwnFact(c, notMounted, "", etcdops.Certain, "disk", "", msg.M("evidence.never-started", "path", dir, "keys", restored.Keys))
			causes.reword(n.Node, notMounted, "diagnosis.data-dir-not-mounted.restored", "dir", dir, "time", shortTime(restored.Moment()))
			cause.Commands = buildMountCommands(n, dir)
		case n.Endpoint.Answers && !n.Endpoint.LacksKubernetes() && f.FindLoss(n.Endpoint).Evidence == "":
			cause.Do = []msg.Msg{msg.M("diagnosis.do.save-before-mount")} // its data would go with its container
		default:
			if cause.Commands = buildMountCommands(n, volume.HostPath); len(cause.Commands) > 0 {
				cause.Do = []msg.Msg{msg.M("plane.mount-old", "old", volume.HostPath, "dir", volume.DataDir)}
			}
		}
	}
}

// findRestoredDir returns the directory that was restored by hand for the only member, which now lacks the objects.
// Several members need a restore as one cluster, which their directories do not prove.
func findRestoredDir(f etcdops.Facts, replaced replacement, n nodeops.NodeFacts) (restored etcdops.Copy, dir string) {
	if replaced.theirs.Kind == "" || len(f.Nodes) > 1 || n.Env.Volume.DataDir == "" {
		return etcdops.Copy{}, ""
	}
	for _, c := range f.Copies.List {
		at, isDir := strings.CutSuffix(c.Path, "/member/snap/db")
		// A restore leaves one raft entry for each member, and the first start adds more.
		unused := c.Applied <= 1 && len(c.PeerURLs) == 1 && !strings.Contains(path.Base(at), "novatui")
		ours := c.Condition == etcddb.Whole && c.Doubt.Reason == "" && c.Kubernetes.UID == replaced.theirs.Kubernetes.UID
		if isDir && unused && ours && replaced.theirs.Moment().Sub(c.Modified) < restoreLead && c.Modified.After(restored.Modified) {
			restored, dir = c, at
		}
	}
	return restored, dir
}

// plainPath matches a path that needs no quoting, in a shell or in YAML.
var plainPath = regexp.MustCompile(`^/[\w./-]+$`)

// buildMountCommands returns the commands that make a node's pod mount and use dir. The control plane is stopped
// meanwhile, because a running API server would keep answering from its cache.
func buildMountCommands(n nodeops.NodeFacts, dir string) []etcdops.FixCommand {
	volume, manifests := n.Env.Volume, path.Dir(n.Env.Path)
	if path.Base(manifests) != "manifests" || path.Ext(n.Env.Path) != ".yaml" ||
		!lists.All([]string{dir, n.Env.Path, volume.DataDir, volume.MountPath, volume.HostPath}, plainPath.MatchString) {
		return nil
	}
	stopped := manifests + "-stopped"
	old := slices.Compact(slices.Sorted(slices.Values([]string{path.Clean(volume.DataDir), volume.MountPath, volume.HostPath})))
	var commands []etcdops.FixCommand
	for _, line := range []string{
		"mkdir -p " + stopped,
		fmt.Sprintf("mv %s/*.yaml %s/", manifests, stopped),
		"while crictl ps -q --name '^(etcd|kube-apiserver)$' | grep -q .; do sleep 1; done",
		fmt.Sprintf(`sed -i -E 's#(--data-dir=|[pP]ath: +"?)(%s)/?("?[[:space:]]*)$#\1%s\3#' %s/%s`, strings.Join(old, "|"), dir, stopped, path.Base(n.Env.Path)),
		fmt.Sprintf("mv %s/*.yaml %s/", stopped, manifests),
		"systemctl restart kubelet",
	} {
		commands = append(commands, etcdops.FixCommand{Node: n.Node, Line: line})
	}
	return commands
}

// dropBootstrapSymptoms removes the complaint about the initial cluster of a member that bootstraps only because its
// data is gone. kubeadm never updates that flag, and every repair writes it again.
func dropBootstrapSymptoms(causes *causeBuilder, nodes nodeList) {
	causes.remove(func(c etcdops.Cause) bool {
		node := nodes.find(c.Node)
		return c.ID == "initial-cluster-mismatch" && node != nil && node.logGone
	})
}

// checkDatabase evaluates the database file of a member that does not answer. Its log is silent about a file
// that was damaged after a clean stop.
func checkDatabase(causes *causeBuilder, f etcdops.Facts, hashes hashComparison, c *nodeCase) {
	node := c.facts.Node
	own, corrupt := f.Copies.FindCorrupt(node)
	if own.Kind != etcddb.Data || !c.facts.HasLog() {
		return
	}
	_, failed := f.Copies.FindFailure(node, own.Path)
	switch {
	case corrupt && !failed:
		causes.addFact(c, "db-corrupt", "", etcdops.Certain, "disk", "", own.Path+": "+own.Error)
	case causes.list.provesBadData(node, hashes):
	case own.Empty && own.Keys > 0:
		causes.addOwnFact(c, "cluster-id-mismatch", "", etcdops.Certain, "disk", "",
			msg.M("evidence.keys", "path", own.Path, "keys", own.Keys, "revision", own.Revision))
		cause := causes.reword(node, "cluster-id-mismatch", "diagnosis.cluster-id-mismatch.emptied")
		cause.Do, cause.DoNot = nil, nil
	case WALBehindDatabase(f, node) && (!c.facts.Service.Up() && !c.facts.Service.ComingUp() || failsToPublish(c)):
		causes.addOwnFact(c, "wal-behind-db", "", etcdops.Certain, "disk", fmt.Sprint(own.Applied-c.facts.Log.Index),
			msg.M("evidence.wal-behind", "index", c.facts.Log.Index, "path", own.Path, "applied", own.Applied))
	}
}

// WALBehindDatabase reports whether the database on a node has applied entries that no member's WAL has. etcd takes
// new entries up to that index for applied already, so it elects a leader and serves nothing.
func WALBehindDatabase(f etcdops.Facts, node string) bool {
	own, _ := f.Copies.Of(node)
	n, _ := f.NodeByName(node)
	return own.Kind == etcddb.Data && own.Condition == etcddb.Whole && n.Log.Known() &&
		lists.All(f.Nodes, func(o nodeops.NodeFacts) bool { return o.LacksLog() || o.Log.Known() && o.Log.Index < own.Applied })
}

// failsToPublish tells a running member that is stuck from one whose files changed while they were read. Only the
// end of a pod's log is read, so the lines of a stuck etcd may follow those of its predecessor without a start between.
func failsToPublish(c *nodeCase) bool {
	r := c.newest()
	return r != nil && slices.ContainsFunc(r.lines[r.served+1:], func(l etcdlog.Line) bool {
		return logrules.NotPublished.In(l.Msg)
	})
}

// checkExchanged names the nodes that have the data of each other's members.
func checkExchanged(causes *causeBuilder, nodes nodeList) {
	for _, c := range nodes {
		if home := nodes.find(c.dataOf); home != nil {
			causes.addOwnFact(c, "bad-config", "exchanged", etcdops.Certain, "status", c.dataOf,
				msg.M("evidence.exchanged", "node", c.facts.Node, "id", c.livingID(), "other", c.dataOf, "urls", strings.Join(home.facts.Env.PeerURLs(), ",")))
		}
	}
}

// stamp is a moment as evidence has it, shortTime as sentences do.
func stamp(t time.Time) string     { return t.UTC().Format(time.RFC3339) }
func shortTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }
