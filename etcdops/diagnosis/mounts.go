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
	"github.com/novatui/novatui/etcdops/history"
)

const (
	notMounted = "data-dir-not-mounted"
	// restoreLead is how long before the loss of the objects a restore by hand may have been made.
	restoreLead = 6 * time.Hour
)

// checkMounts finds a static pod that does not mount its data directory, or the one that was just restored for it.
func (j *judge) checkMounts() {
	for i := range j.nodes {
		c := &j.nodes[i]
		n, volume := c.facts, c.facts.Env.Volume
		restored, dir := j.findRestoredDir(n)
		if !volume.Unmounted && dir == "" {
			continue
		}
		j.fact(c, notMounted, "", etcdops.Certain, "env", volume.DataDir, fmt.Sprintf(
			"%s: --data-dir=%s, mountPath %s, hostPath %s", n.Env.Path, volume.DataDir, volume.MountPath, volume.HostPath))
		cause := j.findCause(n.Node, notMounted)
		switch {
		case dir != "":
			j.fact(c, notMounted, "", etcdops.Certain, "disk", "", fmt.Sprintf("%s: restored, never started, %d keys", dir, restored.Keys))
			j.reword(n.Node, notMounted, "diagnosis.data-dir-not-mounted.restored", "dir", dir, "time", shortTime(restored.Moment()))
			cause.Commands = buildMountCommands(n, dir)
		case n.Endpoint.Answers && !n.Endpoint.LacksKubernetes() && j.f.FindLoss(n.Endpoint).Evidence == "":
			cause.Do = []msg.Msg{msg.M("diagnosis.do.save-before-mount")} // its data would go with its container
		default:
			cause.Commands = buildMountCommands(n, volume.HostPath)
		}
	}
}

// findRestoredDir returns the directory that was restored by hand for the only member, which now lacks the objects.
// Several members need a restore as one cluster, which their directories do not prove.
func (j *judge) findRestoredDir(n etcdops.NodeFacts) (restored etcdops.Copy, dir string) {
	if j.replaced.theirs.Kind == "" || len(j.f.Nodes) > 1 || n.Env.Volume.DataDir == "" {
		return etcdops.Copy{}, ""
	}
	for _, c := range j.f.Copies.List {
		at, isDir := strings.CutSuffix(c.Path, "/member/snap/db")
		// A restore leaves one raft entry for each member, and the first start adds more.
		unused := c.Applied <= 1 && len(c.PeerURLs) == 1 && !strings.Contains(path.Base(at), "novatui")
		ours := c.Condition == history.Whole && c.Doubt.Reason == "" && c.Kubernetes.UID == j.replaced.theirs.Kubernetes.UID
		if isDir && unused && ours && j.replaced.theirs.Moment().Sub(c.Modified) < restoreLead && c.Modified.After(restored.Modified) {
			restored, dir = c, at
		}
	}
	return restored, dir
}

// plainPath matches a path that needs no quoting, in a shell or in YAML.
var plainPath = regexp.MustCompile(`^/[\w./-]+$`)

// buildMountCommands returns the commands that make a node's pod mount and use dir. The control plane is stopped
// meanwhile, because a running API server would keep answering from its cache.
func buildMountCommands(n etcdops.NodeFacts, dir string) []etcdops.FixCommand {
	volume, manifests := n.Env.Volume, path.Dir(n.Env.Path)
	if path.Base(manifests) != "manifests" || path.Ext(n.Env.Path) != ".yaml" ||
		!all([]string{dir, n.Env.Path, volume.DataDir, volume.MountPath, volume.HostPath}, plainPath.MatchString) {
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

// unmountedNodes lists the nodes with that cause. No procedure helps there, since etcd would not see what it writes.
func (j *judge) unmountedNodes() []string {
	return slices.DeleteFunc(j.nodeNames(), func(node string) bool { return !j.has(node, notMounted) })
}

// adviseMount recommends to correct the manifests, and names a copy that is newer than the restored directory.
func (j *judge) adviseMount() etcdops.Recommendation {
	nodes := j.unmountedNodes()
	// The cause says all that is to be done; other advice would contradict it.
	for i := range j.causes {
		if c := &j.causes[i]; c.Node == "" && c.ID == "cluster-id-mismatch" {
			c.Do = nil
		}
	}
	restored, dir := j.findRestoredDir(j.caseOf(nodes[0]).facts)
	if dir == "" {
		return act(etcdops.ProcedureFixCause, nodes, "mount")
	}
	newest := j.replaced.theirs
	return act(etcdops.ProcedureFixCause, nodes, "mount-restored", "dir", dir, "newer", newest.Moment().After(restored.Moment()) || newest.Revision > restored.Revision,
		"path", newest.Path, "time", shortTime(newest.Moment()))
}
