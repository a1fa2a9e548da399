package planecheck

import (
	"path"
	"regexp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

const (
	kubelet     = controlplane.Kubelet
	manifestDir = "/etc/kubernetes/manifests"
)

// kubeletCheck evaluates the kubelet.
type kubeletCheck struct{ *node }

var allComponents = []string{controlplane.APIServer, controlplane.ControllerManager, controlplane.Scheduler}

func describeUnit(u controlplane.Unit) msg.Msg {
	return msg.M("evidence.unit", "name", u.Name, "active", u.Active, "sub", u.Sub, "file", u.File, "restarts", u.Restarts)
}

// reportSupervisor reports a fault that keeps every static pod of the node from being started.
func (n *node) reportSupervisor(layer etcdops.Layer, id, words string, args ...any) *etcdops.Cause {
	f := n.report(layer, id, words, args...)
	f.BlocksEtcd = n.etcdIsPod()
	f.Stops = allComponents
	if n.etcdMustStayDown() {
		manifest := n.path(n.host.Platform.Traits().Manifest(controlplane.Etcd))
		f.Do = append(f.Do, msg.M("plane.keep-etcd-down"))
		if len(n.causes) == 1 {
			f.Act(action.Action{Kind: action.Move, Path: manifest, Target: n.path("/etc/kubernetes/" + path.Base(manifest))})
		}
	}
	return f
}

// etcdMustStayDown reports whether a kubelet that comes back would start an etcd that does harm: without its data
// it can found a new, empty cluster, and beside such a cluster it can lose the only good data.
func (n *node) etcdMustStayDown() bool {
	_, inPlace := n.Manifest(controlplane.Etcd)
	if !inPlace || !n.etcdIsPod() || len(n.host.Running) > 0 {
		return false
	}
	v := n.cluster.verdict
	member, _ := v.MemberOn(n.Name)
	return member.LogGone || slices.Contains(n.cluster.keepDown, n.Name) || v.State == etcdops.ClusterSplit || v.State == etcdops.ClusterReplaced
}

// findUnknownFlag returns the flag that a program rejected, with the line that says so.
func findUnknownFlag(log []controlplane.LogLine) (flag, line string) {
	for _, l := range slices.Backward(log) {
		if name := logrules.UnknownFlag.Value("flag", l.Text); name != "" {
			return name, l.Text
		}
	}
	return "", ""
}

func (n kubeletCheck) checkKubelet() {
	const layer = etcdops.LayerKubelet
	if n.Kubelet.Name == "" {
		n.layers[layer] = etcdops.ClaimUnknown
		return
	}
	n.layers[layer] = claimOf(n.Kubelet.Up())
	log := n.Details.KubeletLog
	swap := recognize(log, logsource.Kubelet, "swap-on")
	flag, flagLine := findUnknownFlag(log)
	state := findRejectedState(log)
	switch {
	case n.Kubelet.Up():
		n.checkStaticPodPath()
		n.checkSandboxes()
		n.checkNodeName()
		n.checkNodeIP()
	case len(swap) > 0 && len(n.Details.Swap) > 0:
		f := n.reportSupervisor(layer, "swap-on", "swap", "devices", n.Details.Swap).CiteLog("kubelet", swap).Act(action.Action{Kind: action.SwapOff})
		if file := n.path("/etc/fstab"); n.Details.SwapInFstab {
			f.Act(editFile(file, `/^[^#].*[[:space:]]swap[[:space:]]/s/^/#/`, "… swap …", "#… swap …"))
		}
		f.Act(restartKubelet)
	case n.Kubelet.Stopped(), n.kubeletFailedOnStop():
		n.reportStopped(layer, "kubelet-down", "kubelet-stopped", n.Kubelet)
	case flag != "":
		n.reportSupervisor(layer, "unknown-flag", "kubelet-flag", "flag", flag).Cite("kubelet", flagLine)
	case state != "":
		n.reportSupervisor(layer, "kubelet-down", "kubelet-state", "path", state).CiteLog("kubelet", grep(log, path.Base(state))).
			Act(action.Action{Kind: action.MoveAside, Path: state}, restartKubelet)
	case n.layers[etcdops.LayerRuntime] == etcdops.ClaimFailing, n.kubeletCertExpired(), n.hasKubeletFault():
		// The kubelet exits because of these, which have their own causes.
	default:
		n.reportSupervisor(layer, "kubelet-down", "kubelet-failed").CiteLog("kubelet", log).CiteWords("unit", describeUnit(n.Kubelet)).Symptom = true
	}
}

// stateFile matches the checkpoints that the kubelet writes anew if they are missing. It refuses one that is corrupt, or is
// of another policy, and asks for its deletion (pkg/kubelet/cm, pkg/kubelet/allocation).
var stateFile = regexp.MustCompile(`checkpoint file \\*"((?:/[\w.-]+)+/(?:cpu_manager|memory_manager|pod_status_manager|allocated_pods|actuated_pods)_state)`)

func findRejectedState(log []controlplane.LogLine) string {
	for _, l := range log {
		if found := stateFile.FindStringSubmatch(l.Text); found != nil {
			return found[1]
		}
	}
	return ""
}

func (n kubeletCheck) hasKubeletFault() bool {
	return slices.ContainsFunc(n.listCulprits(), func(f invariant.Culprit) bool {
		// The kubelet runs on while it cannot reach its server, or is rejected there.
		return slices.Contains(f.Readers, kubelet) && faultIDs[f.Kind] != "endpoint-wrong" && f.Kind != invariant.Untrusted && f.Kind != invariant.WrongName
	})
}

// kubeletFailedOnStop reports whether the unit is failed only because the kubelet did not exit cleanly when it was
// stopped. systemd restarts one that crashes, and the kubelet logs why it gives up.
func (n kubeletCheck) kubeletFailedOnStop() bool {
	return n.Kubelet.Active == "failed" && n.Kubelet.Restarts == 0 && len(findSign(n.Details.KubeletLog, logrules.KubeletGivesUp)) == 0
}

// checkSandboxes reports a static pod that does not run because its sandbox cannot be created.
func (n kubeletCheck) checkSandboxes() {
	for _, c := range n.Components {
		failed := grep(findSign(n.Details.KubeletLog, logrules.SandboxFailed), `pod="kube-system/`+c.Name+"-")
		if len(n.causes) == 0 && !c.Running && len(failed) > 0 {
			n.reportSupervisor(etcdops.LayerRuntime, "runtime-down", "no-sandbox").CiteLog("kubelet", failed)
		}
	}
}

// checkStaticPodPath reports a kubelet that runs no API server because it reads another directory.
func (n kubeletCheck) checkStaticPodPath() {
	api, wanted := n.Component(controlplane.APIServer)
	_, inPlace := n.Manifest(controlplane.APIServer)
	dir := n.path(manifestDir)
	if !wanted || api.Running || !inPlace || n.KubeletConfig == nil || n.KubeletConfig.StaticPodPath == "" || path.Clean(n.KubeletConfig.StaticPodPath) == dir {
		return
	}
	file := n.path("/var/lib/kubelet/config.yaml")
	n.reportSupervisor(etcdops.LayerKubelet, "kubelet-down", "static-pod-path", "path", dir).
		Cite("config", file+": staticPodPath: "+n.KubeletConfig.StaticPodPath).
		Act(editFile(file, "s#^staticPodPath:.*#staticPodPath: "+dir+"#", "staticPodPath: "+n.KubeletConfig.StaticPodPath, "staticPodPath: "+dir), restartKubelet)
}
