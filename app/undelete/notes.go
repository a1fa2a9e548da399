package undelete

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	core "k8s.io/api/core/v1"
	rbac "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

func (b *builder) warn(id kubeobject.Object, text msg.Msg, command string) {
	b.plan.Warnings = append(b.plan.Warnings, Note{id, text, command})
}

// describe notes what was changed in an object that comes back, and what creating it can lead to.
func (b *builder) describe(e entry) {
	prepared, edits := e.stored.Prepare()
	for _, edit := range edits {
		note := Note{Object: e.id, Text: edit.What}
		if edit.Undo != "" {
			note.Command = b.kubectl.format("patch", strings.ToLower(e.id.Kind), e.id.Name, "-n", e.id.Namespace, "--type=merge", "-p", edit.Undo)
		}
		b.plan.Changed = append(b.plan.Changed, note)
	}
	if !b.Live && e.stored.GetDeletionTimestamp() != nil {
		b.warn(e.id, msg.M("undelete.warn.terminating"), "")
	}
	switch e.stored.BuiltinKind() {
	case "Secret":
		b.plan.HasSecret = true
	case "RoleBinding", "ClusterRoleBinding":
		binding := convert[rbac.RoleBinding](e.stored)
		b.warn(e.id, msg.M("undelete.warn.binding", "role", binding.RoleRef.Kind+" "+binding.RoleRef.Name, "subjects", subjectNames(binding.Subjects)), "")
	case "Role", "ClusterRole":
		b.warn(e.id, msg.M("undelete.warn.role"), "")
	case "Service":
		b.describeService(e.id, convert[core.Service](prepared).Spec)
	case "PersistentVolumeClaim":
		b.describeClaim(e)
	case "":
		if e.stored.Finished() {
			b.warn(e.id, msg.M("undelete.warn.finished"), "")
		}
	}
}

// convert returns an object as its type. It serves only notes, so a malformed object gives what could be read.
func convert[T core.Service | rbac.RoleBinding](o objects.Stored) T {
	var typed T
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, &typed)
	return typed
}

func subjectNames(subjects []rbac.Subject) []string {
	var names []string
	for _, s := range subjects {
		names = append(names, kubeobject.Object{Kind: s.Kind, Namespace: s.Namespace, Name: s.Name}.String())
	}
	return names
}

func (b *builder) describeService(id kubeobject.Object, spec core.ServiceSpec) {
	var kept []string
	if spec.ClusterIP != "" && spec.ClusterIP != core.ClusterIPNone {
		kept = append(kept, "clusterIP "+spec.ClusterIP)
	}
	for _, port := range spec.Ports {
		if port.NodePort != 0 {
			kept = append(kept, fmt.Sprint("nodePort ", port.NodePort))
		}
	}
	if spec.HealthCheckNodePort != 0 {
		kept = append(kept, fmt.Sprint("healthCheckNodePort ", spec.HealthCheckNodePort))
	}
	if len(kept) > 0 {
		b.warn(id, msg.M("undelete.warn.addresses", "addresses", kept), "")
	}
	if spec.Type == core.ServiceTypeLoadBalancer {
		b.warn(id, msg.M("undelete.warn.load-balancer"), "")
	}
	endpoints := kubeobject.Object{Kind: "Endpoints", Namespace: id.Namespace, Name: id.Name}
	if _, present := b.store[endpoints]; present && (!b.IsNamespace() || !b.wants(endpoints)) && len(spec.Selector) == 0 {
		b.warn(id, msg.M("undelete.warn.endpoints"), b.getCommand(endpoints))
	}
}

// isRetained reports whether the volume of a claim is known to outlive it.
func (b *builder) isRetained(claim objects.Stored) bool {
	volume, _ := b.store.lookUp("PersistentVolume", "", claim.Disk())
	return volume.Text("spec", "persistentVolumeReclaimPolicy") == string(core.PersistentVolumeReclaimRetain)
}

// describeClaim says what has become of a claim's volume. The claim keeps its volumeName either way: it is better
// Pending than bound to a new, empty volume on which a database starts afresh.
func (b *builder) describeClaim(e entry) {
	name := e.stored.Disk()
	volume, known := b.store.lookUp("PersistentVolume", "", name)
	switch {
	case name == "":
	case b.isRetained(e.stored):
		b.warn(e.id, msg.M("undelete.warn.retained", "volume", name), b.getCommand(kubeobject.Object{Kind: "PersistentVolume", Name: name}))
	default:
		policy := volume.Text("spec", "persistentVolumeReclaimPolicy")
		b.warn(e.id, msg.M("undelete.warn.reclaimed", "volume", name, "known", known && policy != "", "policy", policy), b.releaseCommand(e))
	}
}

// releaseCommand returns the command that lets a Released volume bind to the recreated claim, and to no other. Its
// tests make it fail on a volume that is in use, whose claim would otherwise become Lost.
func (b *builder) releaseCommand(claim entry) string {
	type operation struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value string `json:"value,omitempty"`
	}
	patch, _ := json.Marshal([]operation{ // strings always marshal
		{"test", "/status/phase", string(core.VolumeReleased)},
		{"test", "/spec/claimRef/namespace", claim.id.Namespace},
		{"test", "/spec/claimRef/name", claim.id.Name},
		{"remove", "/spec/claimRef/uid", ""},
	})
	return b.kubectl.format("patch", "pv", claim.stored.Disk(), "--type=json", "-p", string(patch))
}

// warnOfDefinitions names the CRDs that the output needs. They are not part of it: they outlive a namespace, and an
// old one must not replace an upgraded one.
func (b *builder) warnOfDefinitions() {
	var seen []string
	for _, e := range b.restored {
		if isCustom(e.id) && !slices.Contains(seen, e.id.Kind) {
			seen = append(seen, e.id.Kind)
			crd := kubeobject.Object{Kind: "CustomResourceDefinition", Name: e.id.Kind}
			b.warn(crd, msg.M("undelete.warn.crd"), b.getCommand(crd))
		}
	}
}

// warnOfClusterBindings names the cluster-wide rights of the namespace's ServiceAccounts.
func (b *builder) warnOfClusterBindings() {
	for _, id := range b.store.list(func(id kubeobject.Object) bool { return id.Kind == "ClusterRoleBinding" }) {
		o, _ := b.store.lookUp(id.Kind, "", id.Name)
		binding := convert[rbac.RoleBinding](o)
		ours := slices.DeleteFunc(binding.Subjects, func(s rbac.Subject) bool {
			return s.Namespace != b.Name && s.Name != "system:serviceaccounts:"+b.Name && !strings.HasPrefix(s.Name, "system:serviceaccount:"+b.Name+":")
		})
		if len(ours) > 0 {
			b.warn(id, msg.M("undelete.warn.cluster-binding", "role", binding.RoleRef.Name, "subjects", subjectNames(ours)), b.getCommand(id))
		}
	}
}

// addSteps lists the commands that restore the output.
//
// They use kubectl create, which never overwrites a newer object and stores every object as it is. Client-side apply
// copies an object into an annotation of at most 256 KiB. Server-side apply refuses duplicate environment variables and
// C1 control characters, and turns U+0085 into a space.
func (b *builder) addSteps() {
	step := func(text msg.Msg, command string) {
		b.plan.Steps = append(b.plan.Steps, Note{Text: text, Command: command})
	}
	if len(b.restored) > 0 {
		b.plan.Steps = b.kubectl.listSetup()
	}
	for _, e := range b.restored {
		if e.stored.Disk() != "" && b.isRetained(e.stored) {
			step(msg.M("undelete.step.release", "volume", e.stored.Disk()), b.releaseCommand(e))
		}
	}
	i := slices.IndexFunc(b.restored, func(e entry) bool { return e.id.Kind == "ServiceAccount" && e.id.Name == "default" })
	switch {
	case len(b.restored) == 0:
	case i < 0:
		step(msg.M("undelete.step.create"), b.kubectl.format("create", "-f", "FILE"))
	case !b.createsNamespace():
		step(msg.M("undelete.step.account"), b.kubectl.format("apply", "--server-side", "-f", "FILE"))
	default:
		// Kubernetes creates this account with the namespace, and a pod gets its pull secrets only when it is created.
		prepared, _ := b.restored[i].stored.Prepare()
		account, _ := json.Marshal(prepared.Object) // Manifest has marshalled it
		step(msg.M("undelete.step.namespace"), b.kubectl.format("create", "-f", "FILE", "-l", core.LabelMetadataName+"="+b.Name))
		step(msg.M("undelete.step.account"), shellLine("printf", "%s", string(account))+" | "+b.kubectl.format("apply", "--server-side", "-f", "-"))
		step(msg.M("undelete.step.rest"), b.kubectl.format("create", "-f", "FILE"))
	}
}
