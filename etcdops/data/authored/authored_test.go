package authored

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
	"time"
)

// encode returns an object. Each manager is NAME@MINUTE, then /status if it has written that, or =FIELD if it owns one.
func encode(kind, metadata, rest string, managers ...string) []byte {
	var entries []string
	for _, m := range managers {
		m, field, _ := strings.Cut(m, "=")
		m, subresource, _ := strings.Cut(m, "/")
		name, minute, _ := strings.Cut(m, "@")
		entries = append(entries, fmt.Sprintf(`{"manager":%q,"time":"2027-01-04T12:%s:00Z","subresource":%q,"fieldsV1":{"f:own":{},"f:%s":{}}}`, name, minute, subresource, cmp.Or(field, "own")))
	}
	return fmt.Appendf(nil, `{"apiVersion":"v1","kind":%q,"metadata":{"name":"a",%s"managedFields":[%s]},%s}`, kind, metadata, strings.Join(entries, ","), rest)
}

func TestAttribute(t *testing.T) {
	split := time.Date(2027, 1, 4, 12, 10, 0, 0, time.UTC)
	written := func(value []byte) Side { return Side{value, true} }
	settings := encode("ConfigMap", "", `"data":{"a":"1"}`, "kubectl-create@05")
	service := func(port int, status string, managers ...string) []byte {
		return encode("Service", "", fmt.Sprintf(`"spec":{"ports":[{"port":%d}]},"status":{"a":%q}`, port, status), managers...)
	}
	for name, c := range map[string]struct {
		a, b     Side
		onA, onB bool
	}{
		"created":                  {a: written(settings), onA: true},
		"deleted":                  {a: written(nil), b: Side{Value: settings}, onA: true},
		"edited within a second":   {a: written(encode("ConfigMap", "", `"data":{"a":"2"}`, "kubectl-create@05")), b: Side{Value: settings}, onA: true},
		"the same on both":         {a: written(settings), b: written(settings)},
		"a status":                 {a: written(service(80, "x", "helm@05", "metallb@20/status")), b: Side{Value: service(80, "y", "helm@05")}},
		"an edit beside a status":  {a: written(service(81, "x", "helm@20")), b: written(service(80, "y", "helm@05", "metallb@21/status")), onA: true},
		"edited on both":           {a: written(service(81, "x", "helm@20")), b: written(service(82, "x", "helm@15")), onA: true, onB: true},
		"a mirror pod":             {a: written(encode("Pod", `"annotations":{"kubernetes.io/config.mirror":"1"},`, `"spec":{}`))},
		"an evicted pod":           {a: written(nil), b: Side{Value: encode("Pod", "", `"spec":{}`, "kubectl-run@05")}},
		"made by a component":      {a: written(encode("ConfigMap", "", `"data":{}`, "kube-apiserver@20"))},
		"encrypted":                {a: written([]byte("k8s:enc:aescbc:v1:key:1")), b: Side{Value: []byte("k8s:enc:aescbc:v1:key:2")}, onA: true},
		"a StatefulSet's claim":    {a: written(encode("PersistentVolumeClaim", "", `"spec":{}`, "kube-controller-manager@20")), onA: true},
		"a controller's endpoints": {a: written(encode("Endpoints", "", `"subsets":[]`, "some-operator@20"))},
		"a person's endpoints":     {a: written(encode("Endpoints", "", `"subsets":[]`, "kubectl-create@20")), onA: true},
		"a removed field beside an edit": {
			a:   written(encode("ConfigMap", "", `"data":{}`, "helm@05")),
			b:   written(encode("ConfigMap", "", `"data":{"a":"2"}`, "helm@20=a")),
			onA: true, onB: true,
		},
		"a tainted node": {
			a: written(encode("Node", "", `"spec":{"taints":[{"key":"unreachable"}]}`, "kubeadm@05", "kube-controller-manager@20=taints")),
			b: written(encode("Node", "", `"spec":{}`, "kubeadm@05=taints", "kube-controller-manager@06")),
		},
		"a removed label beside a taint": {
			a: written(encode("Node", "", `"spec":{"taints":[{"key":"unreachable"}]}`, "kubeadm@05", "kube-controller-manager@20=taints")),
			b: Side{Value: encode("Node", `"labels":{"a":"b"},`, `"spec":{}`, "kubeadm@05=a", "kube-controller-manager@06")}, onA: true,
		},
		"a cordoned node": {
			a: written(encode("Node", "", `"spec":{"unschedulable":true}`, "kubeadm@05", "kubectl-cordon@20", "kube-controller-manager@20")),
			b: written(encode("Node", "", `"spec":{}`, "kubeadm@05", "kube-controller-manager@06")), onA: true,
		},
	} {
		onA, onB := Attribute(c.a, c.b, split)
		if turnedB, turnedA := Attribute(c.b, c.a, split); onA != c.onA || onB != c.onB || turnedA != onA || turnedB != onB {
			t.Errorf("%s: got %t and %t, or %t and %t the other way round; want %t and %t", name, onA, onB, turnedA, turnedB, c.onA, c.onB)
		}
	}
}
