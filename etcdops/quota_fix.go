package etcdops

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// deletableKinds are the built-in kinds that leak, and that an API server deletes without writing first. Under the alarm
// etcd takes deletions only. A Namespace, a Pod on a node, a CustomResourceDefinition and any object with a finalizer
// are marked before they go, which is a write. Workloads, volumes and RBAC are never offered.
var deletableKinds = []string{"ConfigMap", "Secret", "Event", "Job", "CertificateSigningRequest"}

// namesPerCommand keeps a command short enough to be read.
const namesPerCommand = 20

// Deletion is a group of objects, or its largest ones, that can be deleted under the alarm NOSPACE.
type Deletion struct {
	objects.Group
	// Count and Frees are how many objects go, and their size.
	Count, Frees int64
}

// PlanDeletions returns the fewest groups whose deletion leaves room within the quota, or nil if no such groups exist.
func (u UsageFacts) PlanDeletions() []Deletion {
	var plan []Deletion
	for _, g := range u.Groups {
		g.Whole = g.Whole && g.Kind != "Secret" // the operator must see the name of each
		d := Deletion{g, g.Objects, g.Bytes}
		if !g.Whole {
			d.Count, d.Frees = int64(len(g.Names)), g.NamedBytes
		}
		// A group below a twentieth of the quota is ordinary data, and no leak.
		if !canDelete(g) || d.Frees*20 < u.QuotaBytes {
			continue
		}
		plan = append(plan, d)
		if u.LiveBytes -= d.Frees; u.LivePercent() < quotaTightPercent {
			return plan
		}
	}
	return nil
}

func canDelete(g objects.Group) bool {
	custom := strings.Contains(g.Kind, ".") && checkObjectName(g.Kind) == nil
	system := strings.HasPrefix(g.Namespace, "kube-") || strings.HasPrefix(g.Namespace, "openshift")
	return (custom || slices.Contains(deletableKinds, g.Kind)) && !g.Finalizers && (!system || g.Kind == "Event") &&
		(g.Namespace == "" || checkObjectName(g.Namespace) == nil)
}

// Lines returns the commands for a client, which is kubectl with its options.
func (d Deletion) Lines(client string) []string {
	line := client + " delete " + strings.ToLower(d.Kind)
	if d.Namespace != "" {
		line += " --namespace=" + d.Namespace
	}
	line += " --wait=false"
	if d.Whole {
		return []string{line + " --all"}
	}
	var lines []string
	for names := range slices.Chunk(d.Names, namesPerCommand) {
		lines = append(lines, line+" --ignore-not-found "+strings.Join(names, " "))
	}
	return lines
}

// SaveByHand returns the command that saves a snapshot of the node's member, and its path. The file exists only once the
// snapshot is complete. With login it prompts for root's password.
func (h Host) SaveByHand(name string, login bool) (line, file string, err error) {
	file = path.Join(h.Path(script.Dir), name)
	args := []string{"snapshot", "save", file}
	if login {
		args = append(args, "--user="+RootUser)
	}
	c, err := h.Etcdctl().own().run(remote.Change, snapshotTimeout, args...)
	return "mkdir -p " + remote.Quote(path.Dir(file)) + " && " + c.Line(), file, err
}

// RaiseQuota returns the commands that set the quota, restart etcd and wait for it, or nil where the setting is in a
// place that they cannot edit.
func (h Host) RaiseQuota(bytes int64) []string {
	n, file := h.Facts, remote.Quote(h.Facts.Env.Path)
	if !n.Env.Exists || n.Env.configFile() != "" {
		return nil
	}
	if !n.Platform.Traits().Pods {
		const name = "ETCD_QUOTA_BACKEND_BYTES"
		if _, isFlag := n.Flag("quota-backend-bytes"); isFlag || !n.Env.WhereOf([]string{name, "ETCD_DATA_DIR"}).Zero() {
			return nil
		}
		return []string{
			fmt.Sprintf(`sed -i --follow-symlinks -e '$a %s=%d' -e '/^%[1]s=/d' %[3]s`, name, bytes, file),
			"systemctl restart " + remote.Quote(h.Unit()),
		}
	}
	list, err := h.Etcdctl().own().run(remote.Read, 6*memberTimeout, "member", "list", "--dial-timeout=60s")
	if err != nil {
		return nil
	}
	// The kubelet would take a temporary file in its directory for a second manifest.
	draft := remote.Quote(path.Join(path.Dir(path.Dir(n.Env.Path)), "etcd-quota.yaml"))
	return []string{
		fmt.Sprintf(`sed -e '/- --quota-backend-bytes=/d' -e 's/^\( *- \)--data-dir=.*/&\n\1--quota-backend-bytes=%d/' %s > %s && chmod 600 %[3]s && mv %[3]s %[2]s`, bytes, file, draft),
		fmt.Sprintf(`timeout 300 sh -c 'until grep -qs "quota-backend-byte[s]=%d" /proc/[0-9]*/cmdline; do sleep 1; done'`, bytes),
		list.Line(),
	}
}
