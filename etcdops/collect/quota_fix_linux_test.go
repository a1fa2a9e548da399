package collect

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestPlanDeletions(t *testing.T) {
	leak := kubeobject.Group{Kind: "ConfigMap", Namespace: "ci", Objects: 9, Bytes: 900, Whole: true}
	with := func(change func(*kubeobject.Group)) kubeobject.Group {
		g := leak
		change(&g)
		return g
	}
	for name, c := range map[string]struct {
		group kubeobject.Group
		want  string
	}{
		"a whole namespace": {leak, "k delete configmap --namespace=ci --wait=false --all"},
		"beside other objects": {with(func(g *kubeobject.Group) { g.Whole, g.Names, g.NamedBytes = false, []string{"a", "b"}, 400 }),
			"k delete configmap --namespace=ci --wait=false --ignore-not-found a b"},
		"cluster-scoped": {with(func(g *kubeobject.Group) { g.Kind, g.Namespace = "reports.example.com", "" }), "k delete reports.example.com --wait=false --all"},
		"system events":  {with(func(g *kubeobject.Group) { g.Kind, g.Namespace = "Event", "kube-system" }), "k delete event --namespace=kube-system --wait=false --all"},
		"secrets": {with(func(g *kubeobject.Group) { g.Kind, g.Names, g.NamedBytes = "Secret", []string{"a"}, 900 }),
			"k delete secret --namespace=ci --wait=false --ignore-not-found a"},
		"kube-system":    {with(func(g *kubeobject.Group) { g.Namespace = "kube-system" }), ""},
		"finalizers":     {with(func(g *kubeobject.Group) { g.Finalizers = true }), ""},
		"pods":           {with(func(g *kubeobject.Group) { g.Kind = "Pod" }), ""},
		"not enough":     {with(func(g *kubeobject.Group) { g.Bytes = 100 }), ""},
		"shell in a key": {with(func(g *kubeobject.Group) { g.Namespace = "a;reboot" }), ""},
		"other keys":     {with(func(g *kubeobject.Group) { g.Kind = kubeobject.OtherKeys }), ""},
	} {
		u := etcdops.UsageFacts{Node: "a", QuotaBytes: 1000, LiveBytes: 980, Usage: kubeobject.Usage{Groups: []kubeobject.Group{c.group}}}
		var lines []string
		for _, d := range u.PlanDeletions() {
			lines = append(lines, d.Lines("k")...)
		}
		if got := strings.Join(lines, "\n"); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestCredentialsDoNotPrintThePassword(t *testing.T) {
	c := Credentials{}.WithPassword("hunter2")
	asJSON, err := json.Marshal(c)
	shown := []string{string(asJSON), fmt.Sprintf("%v %+v %#v", c, c, c), fmt.Sprintf("%+v", NewLogin(c, nil))}
	if err != nil || c.User != nodeops.RootUser || slices.ContainsFunc(shown, func(s string) bool { return strings.Contains(s, "hunter2") }) {
		t.Errorf("%q, %v", shown, err)
	}
}
