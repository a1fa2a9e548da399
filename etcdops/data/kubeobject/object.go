// Package kubeobject names the Kubernetes objects behind etcd's keys, and measures them. It decodes metadata only, so
// that the agent need not carry Kubernetes' API types.
package kubeobject

import (
	"cmp"
	"slices"
	"strings"
)

// Object is an object of Kubernetes.
type Object struct {
	// Kind is Deployment, or for a custom resource its name with its group: "widgets.example.com".
	Kind      string `json:"kind"`
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name"`
}

// String is the object as people call it: "Deployment shop/web".
func (o Object) String() string {
	if o.Namespace == "" {
		return o.Kind + " " + o.Name
	}
	return o.Kind + " " + o.Namespace + "/" + o.Name
}

// Fleeting reports whether the parts of Kubernetes write such objects all the time, so that nobody misses one.
func (o Object) Fleeting() bool { return o.Kind == "Event" || o.Kind == "Lease" }

// Generated reports whether kind and name alone show that Kubernetes writes the object, so that it is not missed
// even if its value cannot be read.
func (o Object) Generated() bool {
	return o.Fleeting() || o.Kind == "ConfigMap" && (o.Name == "kube-root-ca.crt" || o.Name == "openshift-service-ca.crt")
}

// Of is the object of a key; ok is false for a key that has none.
func Of(registry, key string) (o Object, ok bool) {
	rest, ours := strings.CutPrefix(key, registry+"/")
	if !ours {
		rest = strings.TrimPrefix(key, "/") // OpenShift has a second registry, of groups alone
	}
	parts := strings.Split(rest, "/")
	names := 1
	switch {
	case strings.Contains(parts[0], "."), parts[0] == "services":
		names = 2
	case !ours, slices.Contains(internal, parts[0]):
		return Object{}, false
	}
	if len(parts) <= names || len(parts) > names+2 || slices.Contains(parts, "") {
		return Object{}, false
	}
	resource := strings.Join(parts[:names], "/")
	o = Object{Kind: kinds[resource].name, Name: parts[len(parts)-1]}
	if o.Kind == "" {
		o.Kind = parts[names-1]
		if names == 2 {
			o.Kind += "." + parts[0]
		}
	}
	if len(parts) == names+2 {
		o.Namespace = parts[names]
	}
	return o, true
}

// Compare orders objects by kind, namespace and name.
func Compare(a, b Object) int {
	return cmp.Or(strings.Compare(a.Kind, b.Kind), strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
}
