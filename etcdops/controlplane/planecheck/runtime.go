package planecheck

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

const (
	containerdConfig = "/etc/containerd/config.toml"
	containerdUnit   = "containerd.service"
)

// runtimeCheck evaluates the container runtime.
type runtimeCheck struct{ *node }

func (n runtimeCheck) checkRuntime() {
	n.layers[etcdops.LayerRuntime] = etcdops.ClaimUnknown
	// crictl may have reached a runtime that is not the unit's.
	answered := n.host.API.Running() || n.host.Service.Pod() && n.host.Service.Running()
	if answered || n.Runtime.Up() {
		n.layers[etcdops.LayerRuntime] = etcdops.ClaimWorking
	}
	name := n.Runtime.Program()
	switch noCRI := recognize(n.Details.KubeletLog, logsource.Kubelet, "runtime-down/cri"); {
	case (n.Runtime.Down() && !answered || n.Details.CRIError != "") && n.checkRuntimeState():
	case n.Runtime.Stopped() && !answered:
		n.reportStopped(etcdops.LayerRuntime, "runtime-down", "runtime-stopped", n.Runtime)
	case n.Runtime.Down() && !answered:
		n.reportSupervisor(etcdops.LayerRuntime, "runtime-down", "runtime-failed", "unit", name).
			CiteLog(name, n.Details.RuntimeLog).CiteWords("unit", describeUnit(n.Runtime))
	case len(noCRI) > 0 && n.Details.CRIDisabled:
		file := n.path(containerdConfig)
		n.reportSupervisor(etcdops.LayerRuntime, "runtime-down", "cri-disabled", "path", file).CiteLog("kubelet", noCRI).
			Act(editFile(file, `/^[[:space:]]*disabled_plugins/s/"[^"]*cri",\{0,1\}//`, `disabled_plugins = ["cri"]`, ""), restartContainerd, restartKubelet)
	case n.Details.CRIError != "":
		n.reportSupervisor(etcdops.LayerRuntime, "runtime-down", "cri-silent", "unit", name).
			Cite("runtime", n.Details.CRIError).CiteLog(name, n.Details.RuntimeLog)
	default:
		n.checkCgroups()
	}
}

// checkRuntimeState reports a containerd that cannot open one of its databases. Its images go with its state, so those
// of the control plane are copied back.
func (n runtimeCheck) checkRuntimeState() bool {
	corrupt := findSign(n.Details.RuntimeLog, logrules.BoltCorrupt)
	if len(corrupt) == 0 || n.Runtime.Name != containerdUnit || n.Runtime.Stopped() {
		return false
	}
	f := n.reportSupervisor(etcdops.LayerRuntime, "runtime-down", "runtime-corrupt").CiteLog("containerd", corrupt)
	// Containers outlive containerd. Without its state they would run on, unknown to it, beside the kubelet's new ones.
	if len(n.host.Running) > 0 || slices.ContainsFunc(n.Components, func(c controlplane.Component) bool { return c.Running && !c.ByUnit }) {
		f.Do = append(f.Do, msg.M("plane.runtime-corrupt.reboot"))
		return true
	}
	f.Act(action.Action{Kind: action.MoveState, Name: "containerd"})
	for _, name := range controlplane.StaticPods() {
		if m, ok := n.Manifest(name); ok {
			f.Act(n.sources().copyImage(name, m.Image)...)
		}
	}
	f.Act(restartKubelet)
	return true
}

// checkCgroups reports different cgroup drivers only together with their symptom: many nodes run well with them.
func (n runtimeCheck) checkCgroups() {
	if !n.CgroupsDiffer() || n.Details.CgroupNegotiated {
		return
	}
	rejected := recognize(n.Details.KubeletLog, logsource.Kubelet, "cgroup-driver-mismatch/refused")
	looping := slices.IndexFunc(n.Details.Attempts, func(a controlplane.Attempt) bool {
		process, _ := n.Component(a.Component)
		killed := a.Exited && slices.Contains([]int{0, 2, 137, 143}, a.ExitCode)
		return a.Sandboxes > 1 && a.Restarts > 2 && (killed || process.Younger(2*time.Minute))
	})
	if len(rejected) == 0 && looping < 0 {
		return
	}
	ours, theirs, wanted := "cgroupfs", "systemd", "false"
	if n.KubeletConfig.CgroupDriver == "systemd" {
		ours, theirs, wanted = "systemd", "cgroupfs", "true"
	}
	file := n.path(containerdConfig)
	f := n.reportSupervisor(etcdops.LayerRuntime, "cgroup-driver-mismatch", "cgroups", "kubelet", ours, "runtime", theirs).
		CiteWords("config", msg.M("evidence.cgroup", "kubelet", ours, "runtime", theirs)).CiteLog("kubelet", rejected)
	if len(rejected) == 0 {
		a := n.Details.Attempts[looping]
		f.CiteWords("runtime", msg.M("evidence.sandboxes", "name", a.Component, "restarts", a.Restarts, "sandboxes", a.Sandboxes))
		f.Confidence = etcdops.Likely
	}
	if n.SystemdCgroup == "" {
		f.Do = append(f.Do, msg.M("plane.cgroups.add", "path", file))
		return
	}
	const key = "SystemdCgroup = "
	f.Act(editFile(file, "s/SystemdCgroup *=.*/"+key+wanted+"/", key+n.SystemdCgroup, key+wanted), restartContainerd, restartKubelet)
}
