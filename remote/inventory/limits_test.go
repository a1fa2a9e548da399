package inventory

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// makeList returns what ansible-inventory --list prints for three members among other hosts.
func makeList(hosts, variables int, port any) string {
	all := map[string]any{}
	for i := range hosts {
		own := map[string]any{"ansible_host": fmt.Sprintf("10.0.%d.%d", i/250, i%250+1), "ansible_port": port}
		for j := range variables {
			own[fmt.Sprintf("%c_setting_%d", 'a'+j%26, j)] = []any{`a "value", {}`, map[string]int{"ansible_port": j}}[j%2]
		}
		all[fmt.Sprint("n", i)] = own
	}
	text, _ := json.MarshalIndent(map[string]any{"_meta": map[string]any{"hostvars": all}, "etcd": map[string]any{"hosts": []string{"n0", "n1", "n2"}}}, "", "    ")
	return string(text)
}

func TestLargeInventoryIsReadLikeASmallOne(t *testing.T) {
	small, _, err := Load(write(t, t.TempDir(), "prod.json", makeList(3, 0, 2222)))
	large, _, largeErr := Load(write(t, t.TempDir(), "prod.json", makeList(150, 250, 2222)))
	if err != nil || largeErr != nil || len(large.Nodes) != 3 || !reflect.DeepEqual(small.Nodes, large.Nodes) {
		t.Errorf("%v, %v\n%+v\n%+v", err, largeErr, small.Nodes, large.Nodes)
	}
	wrong := makeList(100, 250, "none")
	line := 1 + strings.Count(wrong[:strings.Index(wrong, `"none"`)], "\n")
	if _, _, err := Load(write(t, t.TempDir(), "prod.json", wrong)); err == nil || !strings.Contains(err.Error(), fmt.Sprintf("prod.json:%d:", line)) {
		t.Errorf("the problem is not on line %d: %v", line, err)
	}
}

func FuzzPruneListKeepsJSONAndLines(f *testing.F) {
	f.Add(makeList(2, 3, 22))
	f.Add(`{"_meta":{"hostvars":{"a":{"x":[1,{}],"ANSIBLE_HOST":"b","y":null},"b":{"z":1}}},"etcd":["a"]}`)
	f.Fuzz(func(t *testing.T, text string) {
		pruned, ok := pruneList([]byte(text))
		if ok && json.Valid([]byte(text)) && (!json.Valid(pruned) || strings.Count(string(pruned), "\n") != strings.Count(strings.TrimRight(text, " \t\r\n"), "\n")) {
			t.Errorf("%s", pruned)
		}
	})
}

func TestHugeMistakesGetShortAnswers(t *testing.T) {
	repeat := func(format string, n int) string {
		var b strings.Builder
		for i := range n {
			fmt.Fprintf(&b, format, i)
		}
		return b.String()
	}
	for want, text := range map[string]string{
		"19980 more problems": "cluster: a\nnodes: [{address: a}]\n" + repeat("k%d: 1\n", 20000),
		"18000 nodes":         "cluster: a\nnodes:\n" + repeat("  - address: n%d\n", 18000),
		"--nodes":             "[etcd]\n" + repeat("# host %d\n", 100000),
	} {
		if _, _, err := Load(write(t, t.TempDir(), "file", text)); err == nil || !strings.Contains(err.Error(), want) || len(err.Error()) > 8000 {
			t.Errorf("want %q: %.500v", want, err)
		}
	}
}
