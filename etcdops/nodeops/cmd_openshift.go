package nodeops

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// OpenShift builds the commands that control OpenShift's operators and run its scripts.
type OpenShift struct{ Host }

// OpenShift returns the command builder for the node as an OpenShift control-plane node.
func (h Host) OpenShift() OpenShift { return OpenShift{h} }

func (h OpenShift) buildOC(effect remote.Effect, words ...string) remote.Command {
	shown := []string{"oc"}
	for _, word := range words {
		shown = append(shown, remote.Quote(word))
	}
	return script.Command("oc.sh", effect, fileTimeout, msg.Raw(strings.Join(shown, " ")), append([]string{h.Facts.Root}, words...)...)
}

// patchSpec sets one field in the spec of an object named cluster; value is JSON.
func (h OpenShift) patchSpec(kind, field, value string) remote.Command {
	return h.buildOC(remote.Change, "patch", kind, "cluster", "--type=merge", "-p", fmt.Sprintf(`{"spec":{%q:%s}}`, field, value))
}

// Get sends a GET request for the path at to the API server.
func (h OpenShift) Get(at string) remote.Command {
	c := h.buildOC(remote.Read, "get", "--raw", at)
	c.Quiet, c.MaxOutput = true, 64<<20 // a pod for each node of a large cluster
	return c
}

// GuardOff lets the operator roll etcd out with fewer than three healthy members.
func (h OpenShift) GuardOff() remote.Command {
	return h.patchSpec(PartEtcd, "unsupportedConfigOverrides", `{"`+GuardOverride+`":true}`)
}

// GuardOn undoes GuardOff and keeps other overrides. If there are none it removes the field, because even an empty one
// blocks cluster upgrades.
func (h OpenShift) GuardOn(others bool) remote.Command {
	if others {
		return h.patchSpec(PartEtcd, "unsupportedConfigOverrides", `{"`+GuardOverride+`":null}`)
	}
	return h.patchSpec(PartEtcd, "unsupportedConfigOverrides", "null")
}

// Redeploy makes an operator roll out a new revision of a component, unless reason is the same as last time.
func (h OpenShift) Redeploy(part, reason string) remote.Command {
	return h.patchSpec(part, "forceRedeploymentReason", fmt.Sprintf("%q", reason))
}

// Encrypt sets the type of encryption at rest that the API servers use.
func (h OpenShift) Encrypt(cipher string) remote.Command {
	return h.patchSpec("apiserver", "encryption", fmt.Sprintf(`{"type":%q}`, cipher))
}

// SecretsOf returns the names of the secrets that hold a member's certificates.
func SecretsOf(member string) []string {
	return []string{"etcd-peer-" + member, "etcd-serving-" + member, "etcd-serving-metrics-" + member}
}

// DeleteSecrets deletes a member's certificate secrets, so that the operator regenerates them.
func (h OpenShift) DeleteSecrets(member string) (remote.Command, error) {
	words := append([]string{"delete", "secret"}, SecretsOf(member)...)
	return h.buildOC(remote.Change, append(words, "-n", "openshift-etcd", "--ignore-not-found")...), CheckObjectName(member)
}

// DeleteNode deletes a Node object.
func (h OpenShift) DeleteNode(name string) (remote.Command, error) {
	return h.buildOC(remote.Change, "delete", "node", name, "--ignore-not-found", "--wait=false"), CheckObjectName(name)
}

// OVNPods returns the commands that list and delete the pods of an OVN-Kubernetes app, on all nodes if node is empty.
func (h OpenShift) OVNPods(app, node string) (list, remove remote.Command, err error) {
	at := "/api/v1/namespaces/" + ovnNamespace + "/pods?labelSelector=app=" + app
	words := []string{"delete", "pods", "-n", ovnNamespace, "-l", "app=" + app, "--wait=false"}
	if node != "" {
		at, words, err = at+"&fieldSelector=spec.nodeName="+node, append(words, "--field-selector=spec.nodeName="+node), CheckObjectName(node)
	}
	return h.Get(at), h.buildOC(remote.Change, words...), err
}

// OVNMasters gets the ovnkube-master DaemonSet, which holds the address of each control-plane node.
func (h OpenShift) OVNMasters() remote.Command {
	return h.Get("/apis/apps/v1/namespaces/" + ovnNamespace + "/daemonsets?fieldSelector=metadata.name=ovnkube-master")
}

const ovnNamespace = "openshift-ovn-kubernetes"

// Approve approves a CertificateSigningRequest; name may be a slot.
func (h OpenShift) Approve(name string) remote.Command {
	return h.buildOC(remote.Change, "adm", "certificate", "approve", name)
}

// PauseDefrag keeps the operator from defragmenting, until ResumeDefrag.
func (h OpenShift) PauseDefrag(tag string) remote.Command {
	return h.buildOC(remote.Change, "create", "configmap", DefragSwitch, "-n", OperatorNamespace, "--from-literal=novatui="+tag)
}

// ResumeDefrag undoes PauseDefrag.
func (h OpenShift) ResumeDefrag() remote.Command {
	return h.buildOC(remote.Change, "delete", "configmap", DefragSwitch, "-n", OperatorNamespace, "--ignore-not-found")
}

// BackupDir returns Backup's target. Unlike the vendor's paths in the home of the user core, only root can write to it.
func (h OpenShift) BackupDir(tag string) string { return h.Path("/var/lib/etcd-snapshots/" + tag) }

// Backup runs BackupScript. With force, the script does not ask the API server whether a rollout is in progress.
func (h OpenShift) Backup(tag string, force bool) (remote.Command, error) {
	var flags []string
	if force {
		flags = []string{"--force"}
	}
	line := strings.Join(append([]string{BackupScript}, flags...), " ") + " " + h.BackupDir(tag)
	c := script.Command("vendor-backup.sh", remote.Change, snapshotTimeout, msg.Raw(line), append([]string{h.Facts.Root, h.BackupDir(tag)}, flags...)...)
	return detach(c), script.CheckTag(tag)
}

// PairDir returns the backup directory that is passed to RestoreScript.
func (h OpenShift) PairDir(tag string) string { return path.Join(h.RunDir(tag), "pair") }

// CopyPair copies a snapshot and its accompanying archive to PairDir.
func (h OpenShift) CopyPair(tag string, s Snapshot) (remote.Command, error) {
	c := script.Command("pair-copy.sh", remote.Change, BulkTimeout, msg.M("command.pair-copy", "path", h.PairDir(tag)),
		h.PairDir(tag), s.Path, s.SHA256, s.Pair.Archive, s.Pair.SHA256)
	return detach(c), cmp.Or(script.CheckTag(tag), script.CheckPath(s.Path), script.CheckPath(s.Pair.Archive))
}

// CheckPodman fails unless podman works and has etcd's image, which RestoreScript needs.
func (h OpenShift) CheckPodman() remote.Command {
	return script.Command("check-podman.sh", remote.Read, fileTimeout, msg.M("command.check-podman"), h.Facts.Root)
}

// PlaceCopy puts the copy that CopyData made into the empty data directory.
func (h OpenShift) PlaceCopy(tag string) (remote.Command, error) {
	dir := h.Facts.Data.Actual()
	c := script.Command("place-copy.sh", remote.Change, BulkTimeout, msg.M("command.place-copy", "path", dir), path.Join(h.RunDir(tag), "salvage", "data"), dir)
	return detach(c), cmp.Or(script.CheckTag(tag), h.ValidateDataDir(dir))
}

// FoundedMark returns the path of the marker file that records that Found has completed.
func (h OpenShift) FoundedMark(tag string) string { return path.Join(h.RunDir(tag), "script.ok") }

// Found bootstraps a single-member cluster by running the script name: RestoreScript or QuorumScript.
func (h OpenShift) Found(tag, name string) (remote.Command, error) {
	words := []string{name}
	if name == RestoreScript {
		words = append(words, h.PairDir(tag))
	}
	c := script.Command("vendor-restore.sh", remote.Change, BulkTimeout, msg.Raw(strings.Join(words, " ")),
		append([]string{h.Facts.Root, tag, h.FoundedMark(tag)}, words...)...)
	return detach(c), script.CheckTag(tag)
}

// HeldManifests returns the commands for held-manifests.sh. change retires the manifests that a run has moved away, or
// undoes that. check exits with 0 if that is already done, and otherwise with script.Differs.
func (h OpenShift) HeldManifests(what, tag string) (change, check remote.Command, err error) {
	brief := msg.M("command.manifests-" + what)
	return script.Command("held-manifests.sh", remote.Change, fileTimeout, brief, what, h.Facts.Root, tag),
		script.Command("held-manifests.sh", remote.Read, fileTimeout, brief, what, h.Facts.Root, tag, "check"), script.CheckTag(tag)
}

// RestartKubelet returns the commands that restart the kubelet and print its InvocationID, which changes at each start.
func (h OpenShift) RestartKubelet() (restart, which remote.Command) {
	return remote.Command{Argv: []string{"systemctl", "restart", "kubelet.service"}, Effect: remote.Change, Timeout: stopTimeout},
		remote.Command{Argv: []string{"systemctl", "show", "kubelet.service", "--property=InvocationID"}, Effect: remote.Read, Timeout: QuickTimeout, Quiet: true}
}

// NewKubeletCerts moves the kubelet's certificates to aside and restarts the kubelet, which requests new ones.
func (h OpenShift) NewKubeletCerts(tag string) (c remote.Command, aside string) {
	return h.resetAndRestartUnits("/var/lib/kubelet/pki", ".pem", path.Join(h.RunDir(tag), "kubelet-pki"), "kubelet.service")
}

// NewOVNDatabases moves the OVN-Kubernetes databases, which describe the pods from before a restore, to aside.
func (h OpenShift) NewOVNDatabases(tag string) (c remote.Command, aside string) {
	dir, units := OVNCentral, []string(nil)
	if h.Facts.OpenShift.OVN == OVNEachNode {
		dir, units = OVNEachNode, []string{"ovs-vswitchd", "ovsdb-server"}
	}
	return h.resetAndRestartUnits("/var/lib/"+dir+"/etc", ".db", path.Join(h.RunDir(tag), "ovn"), units...)
}

// resetAndRestartUnits moves the files in dir with the suffix ending to aside and restarts units. The command is detached,
// because the connection may depend on those units.
func (h OpenShift) resetAndRestartUnits(dir, ending, aside string, units ...string) (remote.Command, string) {
	brief := msg.M("command.afresh", "files", dir+"/*"+ending, "units", strings.Join(units, " "))
	return detach(script.Command("start-afresh.sh", remote.Change, stopTimeout, brief, append([]string{h.Path(dir), ending, aside}, units...)...)), aside
}
