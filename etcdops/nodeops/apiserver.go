package nodeops

import (
	"cmp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// An API server that keeps running while its etcd is replaced serves stale data from its cache. Procedures that replace
// the cluster's data therefore stop it first if it is a static pod, however etcd itself is run.

// APIServerName is the name of the API server's static pod.
const APIServerName = "kube-apiserver"

// Plane builds commands for the static pods of the Kubernetes control plane on a node, other than etcd.
type Plane struct{ Host }

// Plane returns the command builder for the node's control plane.
func (h Host) Plane() Plane { return Plane{h} }

// HoldsAPI reports whether novatui stops and restarts the node's API server: it is a static pod that is meant to run,
// or that an unfinished run has left stopped.
func (h Plane) HoldsAPI() bool {
	api := h.Facts.API
	return !api.Unsupervised && (api.Up() || api.HeldByUs)
}

// APIHinders reports whether the API server would delay the start of etcd by up to a minute: the kubelet that runs both
// waits for the API server, which waits for its etcd. On OpenShift it fails over to the other members.
func (h Plane) APIHinders() bool {
	row := h.Facts.Platform.Traits()
	return row.Pods && !row.Operated && h.HoldsAPI()
}

// PlaneFacts is one finding about the manifest of a control-plane component other than etcd.
type PlaneFacts struct {
	Name string `json:"name"` // APIServerName, or one of Watchers
	// Held is the path to which a run has moved the manifest to keep the component stopped.
	Held string `json:"held,omitempty"`
	// Rival is a duplicate manifest of the component, which the kubelet also runs.
	Rival string `json:"rival,omitempty"`
}

// HeldPlane returns the names of the control-plane components that a run keeps stopped on the node.
func (n NodeFacts) HeldPlane() []string {
	var names []string
	for _, p := range n.Plane {
		if p.Held != "" {
			names = append(names, p.Name)
		}
	}
	return names
}

// LetGoByHand returns the shell command with which the operator can move the manifests of HeldPlane back.
func (h Plane) LetGoByHand() string {
	var lines []string
	for _, p := range h.Facts.Plane {
		if p.Held != "" {
			lines = append(lines, "mv "+remote.Quote(p.Held)+" "+remote.Quote(h.Path(h.Facts.Platform.Traits().Manifest(p.Name))))
		}
	}
	return strings.Join(lines, " && ")
}

// Watchers returns the control-plane components that watch the API servers for the whole cluster. After a restore they
// would wait for events from the replaced etcd, so they are stopped along with the API servers.
func Watchers() []string { return []string{"kube-controller-manager", "kube-scheduler"} }

// HoldOff stops the API server and the components in with until LetGo, by moving their manifests away. It skips a
// component that the node does not have, or whose manifest was moved away manually.
func (h Plane) HoldOff(with ...string) remote.Command {
	return holdPod(h.Host, "hold", apiGrace, append([]string{APIServerName}, with...)...)
}

// LetGo undoes HoldOff. It does not wait for the components to become ready.
func (h Plane) LetGo(with ...string) remote.Command {
	return holdPod(h.Host, "release", apiGrace, append([]string{APIServerName}, with...)...)
}

// Show queries the state of a control-plane component. Read parses the output.
func (h Plane) Show(name string) remote.Command {
	return script.Command("show-pod.sh", remote.Read, QuickTimeout, msg.M("command.show-pod", "name", name), h.Facts.Root, name)
}

// Read parses the output of Show.
func (h Plane) Read(answer []byte) ServiceFacts { return StaticPod{}.ParseState(answer) }

// APIManifest returns the path of the API server's manifest after HoldOff. The manifest is edited only there, because
// the kubelet runs every file in its manifest directory, including backups.
func (h Plane) APIManifest() string { return heldManifest(h.Host, APIServerName) }

// SetEtcd sets --etcd-servers in APIManifest. Like Settings.Set, it keeps a backup under tag next to the file.
func (h Plane) SetEtcd(urls []string, tag string) (remote.Command, error) {
	c, err := buildSetCommand(h.APIManifest(), "set", tag, apiEtcdArgs(urls))
	return c, cmp.Or(validateURLs(urls), err)
}

// CheckEtcd exits with 0 if the API server, stopped or not, is configured with urls, and otherwise with script.Differs.
func (h Plane) CheckEtcd(urls []string) (remote.Command, error) {
	c, err := buildCheckCommand(h.APIManifest(), "check", apiEtcdArgs(urls))
	return c, cmp.Or(validateURLs(urls), err)
}

// EtcdBack restores APIManifest from the backup that SetEtcd made.
func (h Plane) EtcdBack(tag, keep string) (remote.Command, error) {
	return buildRevertCommand(h.APIManifest(), tag, keep)
}

// APIEtcdSetting returns the --etcd-servers flag as it appears in a manifest or a unit.
func APIEtcdSetting(urls []string) string { return "--etcd-servers=" + strings.Join(urls, ",") }

func apiEtcdArgs(urls []string) []string { return []string{APIEtcdSetting(urls)} }
