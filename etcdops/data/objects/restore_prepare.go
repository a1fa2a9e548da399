package objects

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/novatui/novatui/assets/msg"
)

// Edit is a change that Prepare made, other than removing the cluster's own bookkeeping.
type Edit struct {
	What msg.Msg
	// Undo is a merge patch that reverts the change on the created object, where that is the user's decision.
	Undo string
}

// bookkeeping is the metadata that a cluster writes itself, and refuses or misreads in a new object.
var bookkeeping = []string{
	"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "managedFields", "selfLink",
}

var bookkeepingAnnotations = []string{
	core.LastAppliedConfigAnnotation, "deployment.kubernetes.io/revision", "batch.kubernetes.io/job-tracking",
	"pv.kubernetes.io/bind-completed", "pv.kubernetes.io/bound-by-controller", "volume.kubernetes.io/selected-node",
}

// bookkeepingFinalizers belong to one deletion or to one Job. Other finalizers protect something, and stay.
var bookkeepingFinalizers = []string{meta.FinalizerOrphanDependents, meta.FinalizerDeleteDependents, "batch.kubernetes.io/job-tracking"}

// preparers edit an object of one kind. They see it with its bookkeeping.
var preparers = map[string]func(Stored) []Edit{
	"Job": prepareJob, "Pod": preparePod, "Service": prepareService, "Secret": prepareSecret, "ServiceAccount": prepareServiceAccount,
	"PersistentVolume": prepareVolume, "CustomResourceDefinition": prepareCRD, "APIService": prepareAPIService, "Namespace": prepareNamespace,
}

// Prepare returns a copy of the object that can be created without harm, and what was changed for that.
func (s Stored) Prepare() (Stored, []Edit) {
	o := Stored{*s.DeepCopy()}
	var edits []Edit
	if prepare, ok := preparers[o.BuiltinKind()]; ok {
		edits = prepare(o)
	}
	// A recreated owner has a new UID, and the garbage collector deletes whatever names the old one.
	var owners []string
	for _, owner := range o.GetOwnerReferences() {
		owners = append(owners, owner.Kind+" "+owner.Name)
	}
	if o.remove("metadata", "ownerReferences"); len(owners) > 0 {
		edits = append(edits, Edit{What: msg.M("undelete.edit.owner", "owners", owners)})
	}
	o.remove("status")
	o.remove("spec", "template", "metadata", "creationTimestamp")
	for _, name := range bookkeeping {
		o.remove("metadata", name)
	}
	o.removeKeys(bookkeepingAnnotations, "metadata", "annotations")
	finalizers := slices.DeleteFunc(o.GetFinalizers(), func(f string) bool { return slices.Contains(bookkeepingFinalizers, f) })
	if o.remove("metadata", "finalizers"); len(finalizers) > 0 {
		o.SetFinalizers(finalizers)
	}
	return o, edits
}

func (s Stored) remove(path ...string) { unstructured.RemoveNestedField(s.Object, path...) }

// removeKeys removes keys from the map at a path, and the map if it is empty then.
func (s Stored) removeKeys(keys []string, path ...string) {
	fields, ok := s.field(path...).(map[string]any)
	for _, key := range keys {
		delete(fields, key)
	}
	if ok && len(fields) == 0 {
		s.remove(path...)
	}
}

func (s Stored) set(value any, path ...string) {
	// It fails only where a parent is not a map, and the API server refuses such an object.
	_ = unstructured.SetNestedField(s.Object, value, path...)
}

func prepareNamespace(o Stored) []Edit {
	o.remove("spec", "finalizers")
	// Every API server since 1.21 adds this label. With it, kubectl can pick the namespace out of a file.
	o.set(o.GetName(), "metadata", "labels", core.LabelMetadataName)
	return nil
}

// prepareJob suspends every Job: one that was running in a backup has most likely finished since.
func prepareJob(o Stored) []Edit {
	if o.field("spec", "manualSelector") != true {
		uidLabels := []string{"controller-uid", "batch.kubernetes.io/controller-uid"}
		o.remove("spec", "selector")
		o.removeKeys(uidLabels, "metadata", "labels")
		o.removeKeys(uidLabels, "spec", "template", "metadata", "labels")
	}
	if o.field("spec", "suspend") == true {
		return nil
	}
	o.set(true, "spec", "suspend")
	return []Edit{{msg.M("undelete.edit.suspended", "finished", o.Finished()), `{"spec":{"suspend":false}}`}}
}

func preparePod(o Stored) []Edit {
	var edits []Edit
	if node := o.Text("spec", "nodeName"); node != "" {
		edits = append(edits, Edit{What: msg.M("undelete.edit.node", "node", node)})
	}
	if len(o.items("spec", "ephemeralContainers")) > 0 {
		edits = append(edits, Edit{What: msg.M("undelete.edit.ephemeral")})
	}
	// Admission computes the priority, and refuses a pod that brings another.
	o.removeKeys([]string{"nodeName", "ephemeralContainers", "priority"}, "spec")
	if o.runsOnce() && len(o.items("spec", "schedulingGates")) == 0 {
		o.set([]any{map[string]any{"name": "novatui/undeleted"}}, "spec", "schedulingGates")
		edits = append(edits, Edit{msg.M("undelete.edit.gated"), `{"spec":{"schedulingGates":null}}`})
	}
	return edits
}

// prepareService gives up a cluster IP only if the cluster is known to have allocated it. Node ports stay, because
// load balancers and firewalls are configured with them whoever chose them.
func prepareService(o Stored) []Edit {
	ip := o.Text("spec", "clusterIP")
	if ip == "" || ip == core.ClusterIPNone || o.mayHaveFixedIP() {
		return nil
	}
	o.removeKeys([]string{"clusterIP", "clusterIPs"}, "spec")
	return []Edit{{What: msg.M("undelete.edit.cluster-ip", "ip", ip)}}
}

// mayHaveFixedIP reports whether a client set a Service's cluster IP, or no record shows who did. An allocated address
// has no field manager.
func (s Stored) mayHaveFixedIP() bool {
	var applied Stored
	if json.Unmarshal([]byte(s.GetAnnotations()[core.LastAppliedConfigAnnotation]), &applied.Object) == nil && applied.Text("spec", "clusterIP") != "" {
		return true
	}
	recorded := false
	for _, manager := range s.items("metadata", "managedFields") {
		spec, _, _ := unstructured.NestedMap(manager, "fieldsV1", "f:spec")
		if spec["f:clusterIP"] != nil || spec["f:clusterIPs"] != nil {
			return true
		}
		recorded = recorded || len(spec) > 0
	}
	return !recorded
}

// prepareSecret empties a token Secret. The token names the old UID of its ServiceAccount, and the token controller
// deletes a Secret that does.
func prepareSecret(o Stored) []Edit {
	if o.Text("type") != string(core.SecretTypeServiceAccountToken) {
		return nil
	}
	o.removeKeys([]string{core.ServiceAccountTokenKey, core.ServiceAccountRootCAKey, core.ServiceAccountNamespaceKey}, "data")
	o.removeKeys([]string{core.ServiceAccountUIDKey}, "metadata", "annotations")
	o.removeKeys([]string{"kubernetes.io/legacy-token-last-used", "kubernetes.io/legacy-token-invalid-since"}, "metadata", "labels")
	return []Edit{{What: msg.M("undelete.edit.token")}}
}

// prepareServiceAccount drops the references to tokens that Kubernetes generated before 1.24.
func prepareServiceAccount(o Stored) []Edit {
	var kept []any
	var dropped []string
	for _, secret := range o.items("secrets") {
		if name := fmt.Sprint(secret["name"]); strings.HasPrefix(name, o.GetName()+"-token-") {
			dropped = append(dropped, name)
		} else {
			kept = append(kept, secret)
		}
	}
	if len(dropped) == 0 {
		return nil
	}
	if o.remove("secrets"); len(kept) > 0 {
		o.set(kept, "secrets")
	}
	return []Edit{{What: msg.M("undelete.edit.token-references", "names", dropped)}}
}

func prepareVolume(o Stored) []Edit {
	if o.Text("spec", "claimRef", "uid") == "" {
		return nil
	}
	o.removeKeys([]string{"uid", "resourceVersion"}, "spec", "claimRef")
	return []Edit{{What: msg.M("undelete.edit.claim", "claim", o.Text("spec", "claimRef", "namespace")+"/"+o.Text("spec", "claimRef", "name"))}}
}

// upgradeVersion replaces v1beta1, in which API servers store some kinds though they serve only v1.
func (s Stored) upgradeVersion() []Edit {
	group, old := strings.CutSuffix(s.GetAPIVersion(), "/v1beta1")
	if !old {
		return nil
	}
	s.SetAPIVersion(group + "/v1")
	return []Edit{{What: msg.M("undelete.edit.version")}}
}

func prepareAPIService(o Stored) []Edit { return o.upgradeVersion() }

// prepareCRD converts from v1beta1, which keeps at the top of the spec what all versions share.
func prepareCRD(o Stored) []Edit {
	edits := o.upgradeVersion()
	if edits == nil {
		return nil
	}
	move := func(to Stored, from []string, path ...string) {
		if value := o.field(from...); value != nil {
			to.set(value, path...)
		}
	}
	for _, fields := range o.items("spec", "versions") {
		version := Stored{unstructured.Unstructured{Object: fields}}
		move(version, []string{"spec", "validation"}, "schema")
		for _, name := range []string{"subresources", "additionalPrinterColumns", "selectableFields"} {
			move(version, []string{"spec", name}, name)
		}
		for _, column := range version.items("additionalPrinterColumns") {
			column["jsonPath"] = column["JSONPath"]
			delete(column, "JSONPath")
		}
		if o.field("spec", "preserveUnknownFields") == true { // v1 takes it only in the schema
			version.set("object", "schema", "openAPIV3Schema", "type")
			version.set(true, "schema", "openAPIV3Schema", "x-kubernetes-preserve-unknown-fields")
		}
	}
	if o.Text("spec", "conversion", "strategy") == "Webhook" {
		move(o, []string{"spec", "conversion", "webhookClientConfig"}, "spec", "conversion", "webhook", "clientConfig")
		move(o, []string{"spec", "conversion", "conversionReviewVersions"}, "spec", "conversion", "webhook", "conversionReviewVersions")
	}
	o.removeKeys([]string{"webhookClientConfig", "conversionReviewVersions"}, "spec", "conversion")
	o.removeKeys([]string{"version", "validation", "subresources", "additionalPrinterColumns", "selectableFields", "preserveUnknownFields"}, "spec")
	return edits
}
