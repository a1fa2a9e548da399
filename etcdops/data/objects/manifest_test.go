package objects

import (
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	kyaml "k8s.io/apimachinery/pkg/util/yaml"
)

// TestManifestKeepsEveryValue: kubectl's decoder reads back exactly the strings and integers that were stored.
func TestManifestKeepsEveryValue(t *testing.T) {
	parts := []string{
		"\u0085", "\u0093", "\u007f", "\x00", "\u2028", "\ufeff", "\ufffd", "\uffff", `\ufffd`, `\`, "\n", "\r", "\t", " ", "---", "...", "<<", "=", "#", ": ",
		"no", "y", "~", "0x1f", "1e3", "1_0", "2026-01-01", "é", "😀", `"`, "'", strings.Repeat("word ", 30),
	}
	r := rand.New(rand.NewPCG(1, 2))
	text := func() (s string) {
		for range r.IntN(4) + 1 {
			s += parts[r.IntN(len(parts))]
		}
		return s
	}
	for range 2000 {
		want := map[string]any{"apiVersion": "a.io/v1", "kind": "A", "spec": map[string]any{text(): []any{text(), r.Int64(), -r.Int64()}}}
		value, _ := (&unstructured.Unstructured{Object: want}).MarshalJSON()
		o, err := Decode(value)
		if err != nil {
			t.Fatal(err)
		}
		manifest, err := o.Manifest()
		if err != nil {
			t.Fatalf("%s: %v", value, err)
		}
		var got unstructured.Unstructured
		err = kyaml.NewYAMLOrJSONDecoder(strings.NewReader(string(manifest)+"---\nkind: B\n"), 4096).Decode(&got)
		if err != nil || !reflect.DeepEqual(got.Object, want) {
			t.Fatalf("%s came back as %v (%v) from\n%s", value, got.Object, err, manifest)
		}
	}
}

func TestManifestRefusesInvalidUTF8(t *testing.T) {
	o, err := Decode(stored(t, "v1", "ConfigMap", &core.ConfigMap{Data: map[string]string{"a": "\xff"}}))
	if err != nil {
		t.Fatal(err)
	}
	if manifest, err := o.Manifest(); !errors.Is(err, errNotUTF8) {
		t.Errorf("got %v and\n%s", err, manifest)
	}
}
