package planecheck

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// manifestCheck evaluates the manifests of the static pods.
type manifestCheck struct{ *node }

func (n manifestCheck) checkManifests() {
	n.layers[etcdops.LayerManifest] = etcdops.ClaimWorking
	for _, name := range controlplane.StaticPods() {
		m, ok := n.Manifest(name)
		before := len(n.causes)
		switch {
		case !ok && name == controlplane.Etcd:
			n.checkMissingEtcd()
		case !ok:
			n.checkMissing(name)
		case name == controlplane.Etcd && !n.etcdIsPod():
		default:
			n.checkValid(name, m)
			n.checkDuplicates(name, m)
			n.checkFlags(name, m)
			n.checkImage(name, m)
		}
		for i := before; i < len(n.causes); i++ {
			n.causes[i].BlocksEtcd, n.causes[i].Stops = name == controlplane.Etcd, []string{name}
		}
	}
}

// maxIndent bounds the spaces in a printed command: a bundle can hold any number.
const maxIndent = 64

func (n manifestCheck) checkValid(name string, m controlplane.Manifest) {
	const layer, id = etcdops.LayerManifest, "manifest-invalid"
	process, _ := n.Component(name)
	rejected := recognize(grep(n.Details.KubeletLog, `"`+m.Path+`"`), logsource.Kubelet, id)
	switch {
	case m.Indent > 0 && m.Indent <= maxIndent:
		n.report(layer, id, "misindented", "path", m.Path, "line", m.Line, "name", name).Cite("manifest", m.Path+": "+m.Error).
			Act(editFile(m.Path, fmt.Sprintf("%ds/^[[:space:]]*/%s/", m.Line, strings.Repeat(" ", m.Indent)), "", ""), restartKubelet)
	case m.Error != "":
		n.report(layer, id, "invalid", "path", m.Path, "line", m.Line, "name", name).Cite("manifest", m.Path+": "+m.Error)
	case len(rejected) > 0 && !process.Running && n.rejectionIsCurrent(name):
		n.report(layer, id, "invalid", "path", m.Path, "line", 0, "name", name).CiteLog("kubelet", rejected)
	}
}

// rejectionIsCurrent reports whether the kubelet has not accepted the manifest since it logged that it is invalid.
func (n manifestCheck) rejectionIsCurrent(name string) bool {
	if name == controlplane.Etcd {
		return !n.host.Service.Running()
	}
	a, ok := n.Attempt(name)
	return !ok || a.Exited
}

// checkDuplicates reports other files that define the same pod: the kubelet runs every file whose name does not begin
// with a dot, so either may be what runs next.
func (n manifestCheck) checkDuplicates(name string, m controlplane.Manifest) {
	var copies []controlplane.Manifest
	var paths []string
	for _, other := range n.Manifests {
		if other.Path != m.Path && other.Pod != "" && (other.Pod == m.Pod || m.Pod == "" && path.Base(other.Pod) == name) {
			copies, paths = append(copies, other), append(paths, other.Path)
		}
	}
	if len(copies) == 0 {
		return
	}
	// If an etcd that responds does not hold the data directory of its usual manifest, the copy is what runs.
	copyRuns := name == controlplane.Etcd && n.host.Endpoint.Answers && len(n.host.Data.Holders) == 0
	words := "duplicate"
	if copyRuns {
		words = "duplicate-runs"
	}
	f := n.report(etcdops.LayerManifest, "manifest-duplicate", words, "name", name, "path", m.Path, "copies", paths)
	mayMove := !copyRuns && m.Error == "" // Beside an invalid manifest, the copy is the only one that can run.
	for _, other := range copies {
		dir := other.Value("data-dir")
		f.CiteWords("manifest", msg.M("evidence.defines", "path", other.Path, "pod", other.Pod, "differs", dir != m.Value("data-dir"), "dir", dir))
		if mayMove {
			f.Act(action.Action{Kind: action.MoveAside, Path: other.Path})
		}
	}
	if mayMove {
		f.Act(restartKubelet) // It takes the removal of the copy for that of the pod, and keeps its back-off.
	}
}

// checkFlags reports a flag that the newest container rejected and that is still in the manifest.
func (n manifestCheck) checkFlags(name string, m controlplane.Manifest) {
	attempt, _ := n.Attempt(name)
	rejected, line := findUnknownFlag(slices.Concat(attempt.Previous, attempt.Log))
	flag, present := m.Flag(rejected)
	if rejected == "" || !present {
		return
	}
	n.report(etcdops.LayerManifest, "unknown-flag", "flag", "name", name, "flag", rejected, "path", m.Path, "line", flag.Line).
		Cite(etcdops.EvidenceSource(name), line)
}

// expects reports whether the node is meant to run a component. Files that kubeadm wrote for it do not suffice: it must
// also have a manifest somewhere, or have left its lease in etcd.
func (n *node) expects(name string) bool {
	c, setUp := n.Component(name)
	if !setUp || c.ByUnit || n.host.APIServer == nodeops.APIServerUnit {
		return false
	}
	ran := slices.ContainsFunc(n.cluster.facts.ControlPlane.Leases, func(l controlplane.Lease) bool {
		return l.Name == name || name == controlplane.APIServer
	})
	return c.Away != "" || ran || n.cluster.anyNode(func(other *node) bool { _, ok := other.Manifest(name); return ok })
}

// checkMissingEtcd marks the layer of a member whose manifest is nowhere on its node.
func (n manifestCheck) checkMissingEtcd() {
	if n.lacksEtcdManifest() {
		n.layers[etcdops.LayerManifest], n.etcdManifest = etcdops.ClaimFailing, n.sources().copyEtcdManifest()
	}
}

func (n *node) lacksEtcdManifest() bool {
	_, listed := n.cluster.facts.MemberOf(n.host.Node)
	return listed && n.host.Service.Missing && n.cluster.facts.Platform().Traits().Pods && !n.cluster.operated()
}

// checkMissing reports a component without a manifest. While etcd does not serve, that is how an API server is kept
// from the wrong data, so it is no fault to fix.
func (n manifestCheck) checkMissing(name string) {
	const layer, id = etcdops.LayerManifest, "manifest-missing"
	if !n.expects(name) || !n.cluster.etcdServes() {
		return
	}
	c, _ := n.Component(name)
	file := n.path(n.host.Platform.Traits().Manifest(name))
	args := []any{"name", name, "path", file}
	switch {
	case slices.Contains(n.host.HeldPlane(), name):
		n.report(layer, id, "held", args...).Cite("manifest", c.Away)
	case c.Copies != "":
		n.report(layer, id, "moved-several", args...).Cite("manifest", c.Copies)
	case c.Away != "" && !n.cluster.operated() && n.sources().isOutdated(c):
		f := n.report(layer, id, "outdated-copy", append(args, "copy", c.Away)...).Cite("manifest", c.Away).Act(n.sources().copyManifest(name)...)
		if len(f.Actions) == 0 {
			f.Do = append(f.Do, msg.M("plane.outdated-copy.by-hand", "path", file, "copy", c.Away))
		}
	case c.Away != "":
		n.reportMoved(c, file, args)
	case n.cluster.operated():
	default:
		f := n.report(layer, id, "missing", args...).CiteWords("manifest", msg.M("evidence.not-found", "name", file)).Act(n.sources().copyManifest(name)...)
		if len(f.Actions) == 0 && len(f.AddCommands(n.sources().regenerateManifest(name)...).Commands) == 0 {
			f.Do = append(f.Do, msg.M("plane.missing.by-hand"))
		}
	}
}

// reportMoved reports a manifest that lies elsewhere, and belongs at file.
func (n manifestCheck) reportMoved(c controlplane.Component, file string, args []any) {
	f := n.report(etcdops.LayerManifest, "manifest-missing", "moved", args...).Cite("manifest", c.Away)
	back := action.Action{Kind: action.Move, Path: c.Away, Target: file, Version: n.manifests.findVersion()}
	if path.Base(c.Away) != path.Base(file) { // It may be an old backup, which a person has to look at.
		f.AddCommands(back.FormatLines("")...)
		return
	}
	if c.Moved != nil {
		back.SideEffects = n.sources().declareMovedFlags(c)
	}
	f.Act(back)
}
