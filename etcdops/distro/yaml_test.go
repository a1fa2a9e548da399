package distro_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/remote/script"
)

// readOnNode returns the sorted lines that yaml.sh prints for each text, or "invalid".
func readOnNode(t *testing.T, texts []string) []string {
	t.Helper()
	args := []string{"-c", script.Text("yaml.sh") + `export LC_ALL=C; for f; do yaml_values "$f" || echo invalid; echo ===; done`, "sh"}
	dir := t.TempDir()
	for i, text := range texts {
		args = append(args, filepath.Join(dir, fmt.Sprint(i)))
		if err := os.WriteFile(args[len(args)-1], []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	out, err := exec.CommandContext(t.Context(), "sh", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	results := strings.Split(string(out), "===\n")[:len(texts)]
	for i, r := range results {
		results[i] = strings.Join(slices.Sorted(strings.Lines(r)), "")
	}
	return results
}

// TestYAMLAgreesWithLibrary writes random configs as YAML and JSON with the libraries, and reads them back on the node.
func TestYAMLAgreesWithLibrary(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	pieces := []string{"a", "b c", "https://h:6443", " #", ": ", `"`, "'", `\`, "&", "*", "[", "]", "{", ",", "- ", "é", "x=y", "|", "!"}
	newValue := func() string {
		value := ""
		for range 1 + random.IntN(4) {
			value += pieces[random.IntN(len(pieces))]
		}
		return value
	}
	var texts, want []string
	for range 20 {
		a, b, c, d := newValue(), newValue(), newValue(), newValue()
		config := map[string]any{"token": a, "arg+": []string{b, c}, "spec": map[string]any{"etcd": map[string]any{"peer": d}, "none": nil}}
		block, _ := yaml.Marshal(config)
		compact, _ := json.Marshal(config)
		indented, _ := json.MarshalIndent(config, "", "  ")
		for _, text := range []string{string(block), "\ufeff---\r\n" + strings.ReplaceAll(string(block), "\n", "\r\n"), string(compact), string(indented)} {
			texts = append(texts, text)
			want = append(want, fmt.Sprintf("arg+\t%s\narg++\t%s\nspec.etcd.peer\t%s\nspec.none\t\ntoken\t%s\n", b, c, d, a))
		}
	}
	for i, got := range readOnNode(t, texts) {
		if got != want[i] {
			t.Errorf("%s\ngot\n%swant\n%s", texts[i], got, want[i])
		}
	}
}

func TestYAMLForms(t *testing.T) {
	forms := [][2]string{
		{"", ""},
		{"# only a comment\n", ""},
		{"a:\n  - 1 # one\n\n  - '2'\nb: [x, \"y\"]\n", "a\t1\na+\t2\nb\tx\nb+\ty\n"},
		{"a: 1\n---\na: 2\n", "a\t1\n"},
		{"token: |\n  server: x\nb: 1\n", "b\t1\ntoken\tserver: x\n"},
		{"token:\n  secret\nb: long\n  line\n", "b\tlong line\ntoken\tsecret\n"},
		{"a: &x 1\nb: *x\n", "invalid\n"},
		{"a: 1\n  token: secret\n", "invalid\n"},
		{"a: \"open\ntoken: secret\n", "invalid\n"},
		{"a: [1,\n", "invalid\n"},
		{"a: [}]\n", "invalid\n"},
		{"a:\n\ttoken: secret\n", "invalid\n"},
		{"a: " + strings.Repeat("[", 100), "invalid\n"},
	}
	var texts []string
	for _, form := range forms {
		texts = append(texts, form[0])
	}
	for i, got := range readOnNode(t, texts) {
		if got != forms[i][1] {
			t.Errorf("%q: got %q, want %q", texts[i], got, forms[i][1])
		}
	}
}
