// Package authored tells the changes that people have made to an object from those that Kubernetes makes by itself. After
// a split, the kubelets and controllers of both sides keep writing, so only the former are a reason to keep a side.
package authored

import (
	"bytes"
	"encoding/json"
	"reflect"
	"slices"
	"strings"
	"time"

	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// derivedKinds are written by Kubernetes from other objects, or from what runs on the nodes.
var derivedKinds = []string{"IPAddress", "CSINode", "VolumeAttachment", "ResourceSlice", "CSIStorageCapacity"}

// IsDerived reports whether its kind and name alone show that Kubernetes writes an object.
func IsDerived(o kubeobject.Object) bool {
	return o.Generated() || slices.Contains(derivedKinds, o.Kind)
}

// Side is an object on one side of a split.
type Side struct {
	// Value is nil where it does not exist.
	Value []byte
	// Written means that this side has written or deleted it since the two were last the same.
	Written bool
}

// Attribute reports on which of two sides a person may have changed an object since a time, which is zero if it is
// unknown. A value that cannot be decoded, such as an encrypted one, counts as changed wherever it was written.
func Attribute(a, b Side, since time.Time) (onA, onB bool) {
	if bytes.Equal(a.Value, b.Value) {
		return false, false
	}
	first, firstErr := objects.Decode(a.Value)
	second, secondErr := objects.Decode(b.Value)
	switch {
	case a.Value == nil && secondErr == nil:
		return a.Written && !endsByItself(second), b.Written && !isAutomatic(second)
	case b.Value == nil && firstErr == nil:
		return a.Written && !isAutomatic(first), b.Written && !endsByItself(first)
	case firstErr != nil, secondErr != nil:
		return a.Written, b.Written
	case isAutomatic(first) && isAutomatic(second), !differsByHand(first, second):
		return false, false
	}
	return a.Written && !isUntouched(first, second, since), b.Written && !isUntouched(second, first, since)
}

// isUntouched reports whether people have changed only the other version, so that this one has only a new status.
func isUntouched(s, other objects.Stored, since time.Time) bool {
	at := findLastEdit(s)
	if at.IsZero() || at.After(since) || !at.Before(findLastEdit(other)) {
		return false
	}
	// The removal of a field changes no time. It shows as a field that a manager has only on the other side.
	people, _ := splitManagers(s)
	otherPeople, _ := splitManagers(other)
	return !slices.ContainsFunc(otherPeople, func(theirs meta.ManagedFieldsEntry) bool {
		i := slices.IndexFunc(people, func(own meta.ManagedFieldsEntry) bool { return own.Manager == theirs.Manager })
		if i < 0 {
			return !theirs.Time.After(at)
		}
		return len(listFields([]meta.ManagedFieldsEntry{theirs}, people[i])) > 0
	})
}

// fieldTree has the fields that a manager owns.
type fieldTree map[string]fieldTree

// listFields returns the sorted paths of the fields that some entries own, and others do not.
func listFields(entries []meta.ManagedFieldsEntry, except ...meta.ManagedFieldsEntry) (paths []string) {
	var walk func(path string, tree fieldTree)
	walk = func(path string, tree fieldTree) {
		for name, below := range tree {
			paths = append(paths, path+"/"+name)
			walk(path+"/"+name, below)
		}
	}
	for _, entry := range entries {
		var tree fieldTree
		if encoded, err := json.Marshal(entry.FieldsV1); err == nil && json.Unmarshal(encoded, &tree) == nil {
			walk("", tree)
		}
	}
	if slices.Sort(paths); len(except) == 0 {
		return paths
	}
	others := listFields(except)
	return slices.DeleteFunc(paths, func(path string) bool {
		_, found := slices.BinarySearch(others, path)
		return found
	})
}

// isAutomatic reports whether Kubernetes has made an object, and would make it again.
func isAutomatic(s objects.Stored) bool {
	people, components := splitManagers(s)
	switch s.BuiltinKind() {
	case "PersistentVolume", "PersistentVolumeClaim": // A new one would be empty.
		return s.MadeAgain()
	case "Endpoints", "EndpointSlice":
		return s.MadeAgain() || !WasWrittenByCommand(s)
	}
	return s.MadeAgain() || len(people) == 0 && len(components) > 0
}

// WasWrittenByCommand reports whether the last writer of an object, apart from Kubernetes, was a tool that people run.
// Any other may be a controller.
func WasWrittenByCommand(s objects.Stored) bool {
	people, _ := splitManagers(s)
	last := findLastEdit(s)
	return slices.ContainsFunc(people, func(entry meta.ManagedFieldsEntry) bool {
		isCommand := strings.HasPrefix(entry.Manager, "kubectl") || slices.Contains([]string{"helm", "oc", "k9s", "Terraform"}, entry.Manager)
		return isCommand && (entry.Time == nil || entry.Time.Time.Equal(last))
	})
}

// endsByItself reports whether Kubernetes deletes such an object unasked: it evicts pods, and expires jobs and tokens.
func endsByItself(s objects.Stored) bool {
	return isAutomatic(s) || s.Finished() || s.Text("type") == "bootstrap.kubernetes.io/token" ||
		slices.Contains([]string{"Pod", "CertificateSigningRequest"}, s.BuiltinKind())
}

// differsByHand reports whether two versions differ in more than their status and the fields that components set, such
// as the taints of an unreachable node or the replicas of an autoscaled Deployment.
func differsByHand(a, b objects.Stored) bool {
	if reflect.DeepEqual(readContent(a), readContent(b)) {
		return false
	}
	people, components := splitManagers(a)
	otherPeople, otherComponents := splitManagers(b)
	// A component takes a field over by setting it, and a person's removal of one changes no time.
	taken := slices.Concat(components, otherComponents)
	sameEdits := slices.EqualFunc(people, otherPeople, func(x, y meta.ManagedFieldsEntry) bool { return x.Manager == y.Manager && x.Time.Equal(y.Time) }) &&
		slices.Equal(listFields(people, taken...), listFields(otherPeople, taken...))
	return !sameEdits || reflect.DeepEqual(components, otherComponents)
}

func readContent(s objects.Stored) map[string]any {
	prepared, _ := s.Prepare()
	unstructured.RemoveNestedField(prepared.Object, "metadata", "annotations", "control-plane.alpha.kubernetes.io/leader")
	return prepared.Object
}

// splitManagers returns the writers of an object, apart from those of its status.
func splitManagers(s objects.Stored) (people, components []meta.ManagedFieldsEntry) {
	for _, entry := range s.GetManagedFields() {
		switch {
		case entry.Subresource == "status":
		case isComponent(entry.Manager):
			components = append(components, entry)
		default:
			people = append(people, entry)
		}
	}
	return people, components
}

func isComponent(manager string) bool {
	return slices.Contains([]string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "clusterrole-aggregation-controller"}, manager) ||
		strings.HasPrefix(manager, "api-priority-and-fairness-config-")
}

// findLastEdit returns when a person last changed an object, or zero if that is unknown: `kubectl scale` leaves no time.
func findLastEdit(s objects.Stored) (last time.Time) {
	people, _ := splitManagers(s)
	for _, entry := range people {
		if entry.Time == nil {
			return time.Time{}
		}
		if entry.Time.After(last) {
			last = entry.Time.Time
		}
	}
	return last
}
