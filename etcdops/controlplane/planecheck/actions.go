package planecheck

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// fixWriter completes the fixes on a node: what must restart, where old files are kept, and the commands to paste.
type fixWriter struct {
	plane       *controlplane.Node
	host        *nodeops.NodeFacts
	collectedAt time.Time // which names the backups
}

// renderCommands gives each cause the commands that its actions stand for, ahead of those that it has. Only a person
// runs the latter, so a fix that has any is left to that person as a whole.
func (w fixWriter) renderCommands(causes []etcdops.Cause) {
	for i := range causes {
		f := &causes[i]
		f.Actions = w.stopOldPods(f.Actions)
		var lines []string
		needsPlan := false
		for _, a := range f.Actions {
			own := a.FormatLines(w.backupOfFile(a.Path))
			// A line to paste would not say what it undoes.
			lines, needsPlan = append(lines, own...), needsPlan || own == nil || len(a.SideEffects) > 0
		}
		if needsPlan {
			f.Commands = FormatPlanCommand(w.plane.Name)
			continue
		}
		byHand := f.Commands
		f.Commands = nil
		f.AddCommands(lines...)
		f.Commands = append(f.Commands, byHand...)
		if len(byHand) > 0 {
			f.Actions = nil
		}
	}
}

// stopOldPods adds, after the edit of a manifest, the stop of the container that still runs from the old one. A kubelet
// that has not reached an API server since its start never ends that pod, so the new one would find its ports taken.
func (w fixWriter) stopOldPods(actions []action.Action) []action.Action {
	for _, name := range controlplane.StaticPods() {
		m, _ := w.plane.Manifest(name)
		process, _ := w.plane.Component(name)
		isRunning := process.Running || name == controlplane.Etcd && len(w.host.Running) > 0
		at := slices.IndexFunc(actions, func(a action.Action) bool { return a.Kind == action.Edit && a.Path == m.Path })
		// The kubelet has kept the pod of an invalid manifest, and that may be the right one.
		if at >= 0 && isRunning && m.Error == "" {
			actions = slices.Insert(actions, at+1, restartPods(name))
		}
	}
	return actions
}

// FormatPlanCommand returns the command that plans the actions on a node.
func FormatPlanCommand(node string) []etcdops.FixCommand {
	return []etcdops.FixCommand{{Line: "novatui plan " + string(nodeops.ProcedureFixCause) + " --node " + remote.Quote(node)}}
}

// backupOf returns the name under which a command keeps the old version of a file or directory.
func (w fixWriter) backupOf(file string) string {
	return file + ".novatui-" + w.collectedAt.UTC().Format("20060102-150405")
}

// backupOfFile is backupOf, but outside the manifest directory.
func (w fixWriter) backupOfFile(file string) string {
	if slices.ContainsFunc(w.plane.Manifests, func(m controlplane.Manifest) bool { return m.Path == file }) {
		file = w.host.Root + "/etc/kubernetes/" + path.Base(file)
	}
	return w.backupOf(file)
}

func editFile(file, script, from, to string) action.Action {
	return action.Action{Kind: action.Edit, Path: file, Script: script, Old: from, New: to}
}

func startUnit(u controlplane.Unit) action.Action {
	return action.Action{Kind: action.StartUnit, Name: u.Program(), UnitFile: u.File}
}

// reportStopped reports a stopped unit below the static pods.
func (n *node) reportStopped(layer etcdops.Layer, id, words string, u controlplane.Unit) {
	start := startUnit(u)
	if start.Unmasks() {
		words = "unit-masked"
	}
	n.reportSupervisor(layer, id, words, "unit", start.Name).CiteWords("unit", describeUnit(u)).Act(start)
}

func restartPods(names ...string) action.Action {
	return action.Action{Kind: action.RestartPod, Name: strings.Join(names, "|")}
}

var (
	// restartKubelet follows the edit of a manifest too: a kubelet without an API server waits forever for the old pod's end.
	restartKubelet    = action.Action{Kind: action.RestartUnit, Name: kubelet}
	restartContainerd = action.Action{Kind: action.RestartUnit, Name: "containerd"}
)

// reload returns the actions after which the readers of a file use its new content. etcd reads its credentials for each
// connection, and kubectl at each call.
func (w fixWriter) reload(readers []string) []action.Action {
	var actions []action.Action
	for _, name := range allComponents {
		if process, _ := w.plane.Component(name); slices.Contains(readers, name) && process.Running {
			actions = append(actions, restartPods(name))
		}
	}
	if slices.ContainsFunc(readers, func(r string) bool { return r != controlplane.Kubectl }) {
		actions = append(actions, restartKubelet)
	}
	return actions
}
