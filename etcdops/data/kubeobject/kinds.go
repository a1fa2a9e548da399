package kubeobject

import (
	"regexp"
	"slices"
	"strings"
)

// kind is a kind of Kubernetes' own objects.
type kind struct {
	name  string // Deployment
	short string // as kubectl takes it too, several with spaces
	group string // "core" for the API group without a name
}

// kinds are Kubernetes' own by the beginning of their keys, which is the name of the resource but for some old
// ones (kubernetes, pkg/kubeapiserver/default_storage_factory_builder.go).
var kinds = map[string]kind{
	"configmaps":                        {"ConfigMap", "cm", "core"},
	"controllerrevisions":               {"ControllerRevision", "", "apps"},
	"controllers":                       {"ReplicationController", "rc replicationcontrollers", "core"},
	"certificatesigningrequests":        {"CertificateSigningRequest", "csr", "certificates.k8s.io"},
	"clusterrolebindings":               {"ClusterRoleBinding", "", "rbac.authorization.k8s.io"},
	"clusterroles":                      {"ClusterRole", "", "rbac.authorization.k8s.io"},
	"cronjobs":                          {"CronJob", "cj", "batch"},
	"csidrivers":                        {"CSIDriver", "", "storage.k8s.io"},
	"csinodes":                          {"CSINode", "", "storage.k8s.io"},
	"csistoragecapacities":              {"CSIStorageCapacity", "", "storage.k8s.io"},
	"daemonsets":                        {"DaemonSet", "ds", "apps"},
	"deployments":                       {"Deployment", "deploy", "apps"},
	"deviceclasses":                     {"DeviceClass", "", "resource.k8s.io"},
	"endpointslices":                    {"EndpointSlice", "", "discovery.k8s.io"},
	"events":                            {"Event", "ev", "events.k8s.io"},
	"flowschemas":                       {"FlowSchema", "", "flowcontrol.apiserver.k8s.io"},
	"horizontalpodautoscalers":          {"HorizontalPodAutoscaler", "hpa", "autoscaling"},
	"ingress":                           {"Ingress", "ing ingresses", "networking.k8s.io"},
	"ingressclasses":                    {"IngressClass", "", "networking.k8s.io"},
	"ipaddresses":                       {"IPAddress", "ip", "networking.k8s.io"},
	"jobs":                              {"Job", "", "batch"},
	"leases":                            {"Lease", "", "coordination.k8s.io"},
	"limitranges":                       {"LimitRange", "limits", "core"},
	"minions":                           {"Node", "no nodes", "core"},
	"mutatingwebhookconfigurations":     {"MutatingWebhookConfiguration", "", "admissionregistration.k8s.io"},
	"namespaces":                        {"Namespace", "ns", "core"},
	"networkpolicies":                   {"NetworkPolicy", "netpol", "networking.k8s.io"},
	"persistentvolumeclaims":            {"PersistentVolumeClaim", "pvc", "core"},
	"persistentvolumes":                 {"PersistentVolume", "pv", "core"},
	"poddisruptionbudgets":              {"PodDisruptionBudget", "pdb", "policy"},
	"pods":                              {"Pod", "po", "core"},
	"podtemplates":                      {"PodTemplate", "", "core"},
	"priorityclasses":                   {"PriorityClass", "pc", "scheduling.k8s.io"},
	"prioritylevelconfigurations":       {"PriorityLevelConfiguration", "", "flowcontrol.apiserver.k8s.io"},
	"replicasets":                       {"ReplicaSet", "rs", "apps"},
	"resourceclaims":                    {"ResourceClaim", "", "resource.k8s.io"},
	"resourceclaimtemplates":            {"ResourceClaimTemplate", "", "resource.k8s.io"},
	"resourcequotas":                    {"ResourceQuota", "quota", "core"},
	"resourceslices":                    {"ResourceSlice", "", "resource.k8s.io"},
	"rolebindings":                      {"RoleBinding", "", "rbac.authorization.k8s.io"},
	"roles":                             {"Role", "", "rbac.authorization.k8s.io"},
	"runtimeclasses":                    {"RuntimeClass", "", "node.k8s.io"},
	"secrets":                           {"Secret", "", "core"},
	"serviceaccounts":                   {"ServiceAccount", "sa", "core"},
	"servicecidrs":                      {"ServiceCIDR", "", "networking.k8s.io"},
	"services/endpoints":                {"Endpoints", "ep", "core"},
	"services/specs":                    {"Service", "svc services", "core"},
	"statefulsets":                      {"StatefulSet", "sts", "apps"},
	"storageclasses":                    {"StorageClass", "sc", "storage.k8s.io"},
	"validatingadmissionpolicies":       {"ValidatingAdmissionPolicy", "", "admissionregistration.k8s.io"},
	"validatingadmissionpolicybindings": {"ValidatingAdmissionPolicyBinding", "", "admissionregistration.k8s.io"},
	"validatingwebhookconfigurations":   {"ValidatingWebhookConfiguration", "", "admissionregistration.k8s.io"},
	"volumeattachments":                 {"VolumeAttachment", "", "storage.k8s.io"},
	"volumeattributesclasses":           {"VolumeAttributesClass", "vac", "storage.k8s.io"},
	// These have their group in their keys, as custom resources have.
	"apiextensions.k8s.io/customresourcedefinitions": {"CustomResourceDefinition", "crd", "apiextensions.k8s.io"},
	"apiregistration.k8s.io/apiservices":             {"APIService", "", "apiregistration.k8s.io"},
}

// IsBuiltIn reports whether a kind in an API group is one of Kubernetes' own.
func IsBuiltIn(group, name string) bool {
	for _, k := range kinds {
		if k.name == name && (group == "" || group == k.group) {
			return true
		}
	}
	return false
}

// internal are keys of API servers that are no objects.
var internal = []string{"masterleases", "peerserverleases", "ranges"}

// apiVersion is the version in the form RESOURCE.VERSION.GROUP.
var apiVersion = regexp.MustCompile(`^v\d+((alpha|beta)\d+)?(\.|$)`)

// Is reports whether an object is of a kind as it is typed for kubectl: deployments, deploy, Deployment,
// deployments.v1.apps, widgets.example.com. An API group that is named must be the object's.
func (o Object) Is(typed string) bool {
	typed, qualifier, _ := strings.Cut(strings.ToLower(typed), ".")
	typedGroup := apiVersion.ReplaceAllString(qualifier, "")
	for resource, k := range kinds {
		if k.name == o.Kind {
			plural := resource[strings.IndexByte(resource, '/')+1:]
			// Like kubectl, it takes the beginning of a group: roles.rbac.
			return (typedGroup == "" || strings.HasPrefix(k.group+".", typedGroup+".")) &&
				(typed == strings.ToLower(k.name) || typed == plural || slices.Contains(strings.Fields(k.short), typed))
		}
	}
	plural, group, _ := strings.Cut(o.Kind, ".")
	return (qualifier == "" || qualifier == group || typedGroup == group) &&
		slices.Contains([]string{typed, typed + "s", typed + "es", strings.TrimSuffix(typed, "y") + "ies"}, plural)
}
