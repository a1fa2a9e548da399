package etcdops

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// deletableKinds are the built-in kinds that leak, and that an API server deletes without writing first. Under the alarm
// etcd takes deletions only. A Namespace, a Pod on a node, a CustomResourceDefinition and any object with a finalizer
// are marked before they go, which is a write. Workloads, volumes and RBAC are never offered.
var deletableKinds = []string{"ConfigMap", "Secret", "Event", "Job", "CertificateSigningRequest"}

// namesPerCommand keeps a command short enough to be read.
const namesPerCommand = 20

// Deletion is a group of objects, or its largest ones, that can be deleted under the alarm NOSPACE.
type Deletion struct {
	kubeobject.Group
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
		if u.LiveBytes -= d.Frees; u.LivePercent() < nodeops.QuotaTightPercent {
			return plan
		}
	}
	return nil
}

func canDelete(g kubeobject.Group) bool {
	custom := strings.Contains(g.Kind, ".") && nodeops.CheckObjectName(g.Kind) == nil
	system := strings.HasPrefix(g.Namespace, "kube-") || strings.HasPrefix(g.Namespace, "openshift")
	return (custom || slices.Contains(deletableKinds, g.Kind)) && !g.Finalizers && (!system || g.Kind == "Event") &&
		(g.Namespace == "" || nodeops.CheckObjectName(g.Namespace) == nil)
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
