package objects

import (
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	discovery "k8s.io/api/discovery/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// BuiltinKind returns the kind of one of Kubernetes' own objects, and "" for a custom resource, which may have the
// same kind in another API group.
func (s Stored) BuiltinKind() string { return builtinKind(s.GetAPIVersion(), s.GetKind()) }

func builtinKind(apiVersion, name string) string {
	if kubeobject.IsBuiltIn(schema.FromAPIVersionAndKind(apiVersion, name).Group, name) {
		return name
	}
	return ""
}

// Text returns the string at a path, or "" if there is none.
func (s Stored) Text(path ...string) string {
	text, _ := s.field(path...).(string)
	return text
}

func (s Stored) field(path ...string) any {
	value, _, _ := unstructured.NestedFieldNoCopy(s.Object, path...)
	return value
}

// items returns the maps in the list at a path, without copying them.
func (s Stored) items(path ...string) []map[string]any {
	list, _ := s.field(path...).([]any)
	var items []map[string]any
	for _, item := range list {
		if fields, ok := item.(map[string]any); ok {
			items = append(items, fields)
		}
	}
	return items
}

// MadeAgain reports whether the object is left out of a restored namespace because a controller recreates it, or
// because it only records what a controller did. An owner alone is no reason: an operator that finds its Secret or
// claim missing generates a new password and an empty volume.
func (s Stored) MadeAgain() bool {
	controller := meta.GetControllerOf(&s.Unstructured)
	var owner string
	if controller != nil {
		owner = builtinKind(controller.APIVersion, controller.Kind)
	}
	switch kind := s.BuiltinKind(); kind {
	case "Pod":
		return controller != nil || s.GetAnnotations()[core.MirrorPodAnnotationKey] != ""
	case "PersistentVolumeClaim": // a generic ephemeral volume
		return owner == "Pod" && strings.HasPrefix(s.GetName(), controller.Name+"-")
	case "Endpoints":
		return s.GetLabels()["endpoints.kubernetes.io/managed-by"] == "endpoint-controller"
	case "EndpointSlice":
		return owner != "" || slices.Contains(sliceControllers, s.GetLabels()[discovery.LabelManagedBy])
	case "ServiceAccount":
		return s.GetName() == "default" && !s.isCustomized()
	case "": // a record of one pod, such as a CiliumEndpoint
		return slices.ContainsFunc(s.GetOwnerReferences(), func(o meta.OwnerReference) bool { return builtinKind(o.APIVersion, o.Kind) == "Pod" })
	default:
		return kubeobject.Object{Kind: kind, Name: s.GetName()}.Generated() || slices.Contains(createdBy[kind], owner)
	}
}

// createdBy lists the built-in controllers that create objects of a kind.
var createdBy = map[string][]string{
	"ReplicaSet":         {"Deployment"},
	"Job":                {"CronJob"},
	"ControllerRevision": {"StatefulSet", "DaemonSet"},
	"ResourceClaim":      {"Pod"},
}

var sliceControllers = []string{"endpointslice-controller.k8s.io", "endpointslicemirroring-controller.k8s.io"}

// isCustomized reports whether a ServiceAccount has more than Kubernetes gives a new one.
func (s Stored) isCustomized() bool {
	account, _ := s.Prepare()
	return len(account.GetLabels())+len(account.GetAnnotations())+len(account.items("imagePullSecrets"))+len(account.items("secrets")) > 0 ||
		account.field("automountServiceAccountToken") != nil
}

// Finished reports whether the object is a one-off task that has ended. Created again, it would run again.
func (s Stored) Finished() bool {
	switch s.BuiltinKind() {
	case "Pod":
		// Deleting a running pod gives it a terminal phase too.
		killed := s.GetDeletionTimestamp() != nil && !s.runsOnce()
		return !killed && slices.Contains([]string{"Succeeded", "Failed"}, s.Text("status", "phase"))
	case "Job":
		return s.Text("status", "completionTime") != "" || slices.ContainsFunc(s.items("status", "conditions"), func(c map[string]any) bool {
			return c["status"] == "True" && slices.Contains([]any{"Complete", "Failed", "SuccessCriteriaMet", "FailureTarget"}, c["type"])
		})
	case "": // as Tekton, Velero and Argo Workflows mark their runs
		return s.Text("status", "completionTime")+s.Text("status", "completionTimestamp")+s.Text("status", "finishedAt") != ""
	}
	return false
}

func (s Stored) runsOnce() bool {
	return slices.Contains([]string{"Never", "OnFailure"}, s.Text("spec", "restartPolicy"))
}

// creationOrder puts an object after those that it needs. A binding needs its role unless the user may bind every
// role, and a token Secret without its ServiceAccount is deleted. A new ResourceQuota refuses everything until its usage
// is counted. "*" stands for the other built-in kinds, and "" for custom resources: they follow what their operators
// would otherwise create anew.
var creationOrder = []string{
	"Namespace", "CustomResourceDefinition", "StorageClass", "PersistentVolume", "PersistentVolumeClaim", "ServiceAccount",
	"ClusterRole", "Role", "ClusterRoleBinding", "RoleBinding", "Secret", "ConfigMap", "Service", "*",
	"Pod", "ReplicationController", "ReplicaSet", "Deployment", "StatefulSet", "DaemonSet", "Job", "CronJob", "", "ResourceQuota",
}

// Rank is the object's place in the order of creation, lowest first.
func (s Stored) Rank() int {
	if rank := slices.Index(creationOrder, s.BuiltinKind()); rank >= 0 {
		return rank
	}
	return slices.Index(creationOrder, "*")
}

// Disk is the persistent volume that a claim is bound to, whose data is not in etcd; empty for other objects.
func (s Stored) Disk() string {
	if s.BuiltinKind() != "PersistentVolumeClaim" {
		return ""
	}
	return s.Text("spec", "volumeName")
}
