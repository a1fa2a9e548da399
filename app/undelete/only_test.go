package undelete

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// TestOnlyTheChosenObjectsAreWritten reads the objects back from the YAML of random choices.
func TestOnlyTheChosenObjectsAreWritten(t *testing.T) {
	has, all := snapshot{}, []kubeobject.Object{}
	add := func(resource, kind, namespace, name, metadata string) {
		id := kubeobject.Object{Kind: kind, Namespace: namespace, Name: name}
		has[resource+"/"+path(id)] = strings.Replace(object("v1", kind, name, metadata, ""), `"namespace":"mail"`, fmt.Sprintf(`"namespace":%q`, namespace), 1)
		all = append(all, id)
	}
	for _, name := range []string{"mail", "shop"} {
		add("namespaces", "Namespace", "", name, "")
		add("persistentvolumes", "PersistentVolume", "", name, "")
		add("secrets", "Secret", name, "a", "")
		add("secrets", "Secret", name, "mail", "")
		add("configmaps", "ConfigMap", name, "a", "")
		add("pods", "Pod", name, "a", ownedBy("apps/v1", "ReplicaSet", "a"))
	}
	random := rand.New(rand.NewPCG(6, 6))
	for range 200 {
		chosen := slices.DeleteFunc(slices.Clone(all), func(kubeobject.Object) bool { return random.IntN(2) == 0 })
		var written []kubeobject.Object
		for _, r := range (Request{}).SplitByNamespace(chosen) {
			plan, err := has.build(r)
			manifests := strings.Split(plan.YAML, "---\n")
			if err != nil || len(manifests) != len(plan.Objects) || len(plan.Objects)+len(plan.Recreated) != len(r.Only) {
				t.Fatalf("%+v: %+v, %v", r, plan, err)
			}
			for _, manifest := range manifests {
				var o struct {
					Kind     string
					Metadata struct{ Namespace, Name string }
				}
				if err := yaml.Unmarshal([]byte(manifest), &o); err != nil {
					t.Fatal(err)
				}
				written = append(written, kubeobject.Object{Kind: o.Kind, Namespace: o.Metadata.Namespace, Name: o.Metadata.Name})
			}
		}
		want := slices.DeleteFunc(slices.Clone(chosen), func(id kubeobject.Object) bool {
			return id.Kind == "Pod" && slices.Contains(chosen, kubeobject.Object{Kind: "Namespace", Name: id.Namespace})
		})
		slices.SortFunc(want, kubeobject.Compare)
		if slices.SortFunc(written, kubeobject.Compare); !slices.Equal(written, want) {
			t.Fatalf("chose %v, wrote %v", chosen, written)
		}
	}
}
