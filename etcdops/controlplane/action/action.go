// Package action describes the changes that fix a cause on a control-plane node. The commands that a diagnosis prints and
// the steps of the procedure fix-cause are both made from them.
package action

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/sideeffect"
	"github.com/novatui/novatui/remote"
)

// Kind says what an action does. Plans store it, so a kind is never renamed.
type Kind string

// The kinds of action.
const (
	// MoveAside takes Path away, and keeps it.
	MoveAside Kind = "move-aside"
	// Move renames Path to Target.
	Move Kind = "move"
	// Edit applies Script to Path.
	Edit Kind = "edit"
	// Patch undoes some edits in Path, and gives it Access.
	Patch Kind = "patch"
	// SetAccess gives Path the owner and the mode in Access.
	SetAccess Kind = "set-access"
	// OwnTree gives the directory Path, with all that is in it, to the user New.
	OwnTree Kind = "own-tree"
	// Copy puts the file Source of Peer at Path, with Script applied if there is one.
	Copy Kind = "copy"
	// Issue has kubeadm write the kubeconfig Path anew, with Args. With Target it writes the kubelet's credentials there, and
	// Path becomes a link to them: the kubelet's rotation fails on a plain file.
	Issue Kind = "issue"
	// Unregister deletes the webhook's configuration Path, which is an object as kubectl names it, and keeps it as a file.
	Unregister Kind = "unregister"
	// DeleteLogs deletes the rotated logs Args, unless one has changed after the Unix time Old.
	DeleteLogs Kind = "delete-logs"
	// SwapOff turns all swap off.
	SwapOff Kind = "swap-off"
	// StartUnit starts the unit Name, and unmasks or enables it as UnitFile requires.
	StartUnit Kind = "start-unit"
	// MoveState restarts the container runtime Name without its state, which it keeps. No container may run on the node.
	MoveState Kind = "move-state"
	// CopyImage copies the image Name, and the pods' sandbox image if that is missing too, from Peer.
	CopyImage Kind = "copy-image"
	// RestartPod stops the container of the static pod Name, which the kubelet then starts again.
	RestartPod Kind = "restart-pod"
	// RestartUnit restarts the unit Name. For the kubelet that ends every back-off.
	RestartUnit Kind = "restart-unit"
	// ReloadUnit is RestartUnit for a trial: the unit's own files may have changed, and it may fail to start.
	ReloadUnit Kind = "reload-unit"
	// RestartEtcd is ReloadUnit for etcd's unit Name. It does not wait, because a member without quorum never gets ready.
	RestartEtcd Kind = "restart-etcd"
)

// Action is one change on a node. Which fields it uses depends on its kind.
type Action struct {
	Kind   Kind   `json:"kind"`
	Path   string `json:"path,omitempty"`
	Target string `json:"target,omitempty"`
	Name   string `json:"name,omitempty"`
	Peer   string `json:"peer,omitempty"`
	Source string `json:"source,omitempty"`
	// Script is for sed. Old and New show its effect to a person.
	Script string   `json:"script,omitempty"`
	Old    string   `json:"old,omitempty"`
	New    string   `json:"new,omitempty"`
	Args   []string `json:"args,omitempty"`
	// UnitFile is the unit's state in systemd's words, such as masked.
	UnitFile string `json:"unit_file,omitempty"`
	// DataDir must have a WAL with the metadata Owner, in hexadecimal, because the file starts etcd on it.
	DataDir string `json:"data_dir,omitempty"`
	Owner   string `json:"owner,omitempty"`
	// Version is the tag that the image of a moved manifest must have, if it is known.
	Version string `json:"version,omitempty"`
	// Undoing and Access are those of a Patch.
	Undoing *Undoing      `json:"undoing,omitempty"`
	Access  change.Access `json:"access,omitzero"`
	// SideEffects are what it may undo or widen, besides an unmasking.
	SideEffects []sideeffect.Effect `json:"side_effects,omitempty"`
}

// Unmasks reports whether the action starts a masked unit.
func (a Action) Unmasks() bool { return a.Kind == StartUnit && strings.HasPrefix(a.UnitFile, "masked") }

// FormatMaskLine returns the shell line that takes an unmasking back.
func (a Action) FormatMaskLine() string {
	return "systemctl mask --now " + formatScope(a.UnitFile) + remote.Quote(a.Name)
}

// IsRestart reports whether the action only starts a program anew.
func (a Action) IsRestart() bool {
	return slices.Contains([]Kind{RestartPod, RestartUnit, ReloadUnit, RestartEtcd}, a.Kind)
}

// IsSame reports whether two actions do the same to the same object, so that one of them is enough.
func (a Action) IsSame(b Action) bool {
	return a.Kind == b.Kind && a.Path == b.Path && a.Name == b.Name
}

// ListEdits returns the edits that the action undoes.
func (a Action) ListEdits() []change.Edit {
	if a.Undoing == nil {
		return nil
	}
	return a.Undoing.Edits
}

// ChangesFile reports whether the action writes, moves or removes Path.
func (a Action) ChangesFile() bool { return a.Path != "" }

// ChangesManifest reports whether Path is the manifest of a component, under kubeadm's name for it.
func (a Action) ChangesManifest(component string) bool {
	return strings.HasSuffix(a.Path, "/manifests/"+component+".yaml")
}

// Sort puts the actions of several causes into an order that works for all of them: files before the programs that read
// them, and the runtime before the kubelet. Repeated ones are dropped.
func Sort(actions []Action) []Action {
	var sorted []Action
	for _, a := range actions {
		if !slices.ContainsFunc(sorted, a.IsSame) {
			sorted = append(sorted, a)
		}
	}
	slices.SortStableFunc(sorted, func(a, b Action) int { return a.Rank() - b.Rank() })
	return sorted
}

// Rank returns the action's place in the order of Sort.
func (a Action) Rank() int {
	switch {
	case a.Kind == Move, a.Kind == MoveAside: // One of them may be what keeps etcd down.
		return 0
	case a.ChangesFile():
		return 1
	case a.Kind == CopyImage:
		return 3
	case a.Kind == RestartPod:
		return 4
	case a.Name == "kubelet":
		return 5
	}
	return 2
}

// FormatLines returns the shell lines that perform the action on its node, and keep the old file as backup. There are none
// for an action that needs a second node or a temporary directory.
func (a Action) FormatLines(backup string) []string {
	file, name := remote.Quote(a.Path), remote.Quote(a.Name)
	switch a.Kind {
	case MoveAside:
		return []string{"mv -n " + file + " " + remote.Quote(backup)}
	case Move:
		return []string{"mv -n " + file + " " + remote.Quote(a.Target)}
	case Edit: // `sed -i` would put a temporary file into the manifest directory, which the kubelet would run.
		backup = remote.Quote(backup)
		return []string{"cp -p " + file + " " + backup + " && sed " + remote.Quote(a.Script) + " " + backup + " > " + file}
	case SwapOff:
		return []string{"swapoff -a"}
	case StartUnit:
		return formatStart(name, a.UnitFile)
	case RestartPod:
		return []string{"crictl ps -q --label io.kubernetes.pod.namespace=kube-system --name " + remote.Quote("^("+a.Name+")$") + " | xargs -r crictl stop -t 5"}
	case RestartUnit:
		return []string{"systemctl restart " + name}
	case ReloadUnit:
		return []string{formatReload(name) + "systemctl restart " + name + " || true"}
	case RestartEtcd:
		return []string{formatReload(name) + "systemctl restart --no-block " + name}
	default:
		return nil
	}
}

// formatReload returns the commands after which systemd starts a unit from its files, also beyond its start limit.
func formatReload(unit string) string {
	return "systemctl daemon-reload; systemctl reset-failed " + unit + "; "
}

// formatStart returns the lines that start a unit, now and after a reboot.
func formatStart(unit, state string) []string {
	switch {
	case strings.HasPrefix(state, "masked"):
		return []string{"systemctl unmask " + formatScope(state) + unit, "systemctl enable --now " + unit}
	case state == "disabled":
		return []string{"systemctl enable --now " + unit}
	}
	return []string{"systemctl start " + unit}
}

// formatScope returns the option for a mask that ends with the next boot.
func formatScope(state string) string {
	if state == "masked-runtime" {
		return "--runtime "
	}
	return ""
}
