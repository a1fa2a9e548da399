package inventory

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
)

// again loads what File writes of a cluster.
func again(t *testing.T, c Cluster, lang string) (Cluster, []Problem, string) {
	t.Helper()
	text := File(c, msg.New(lang), map[string]string{c.Nodes[0].Name: "a\nnote # of } its own"})
	got, warnings, err := parse([]byte(text), "novatui.yaml", "/elsewhere", c.Path, "/home/me")
	if err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return got, warnings, text
}

// TestFileIsTheSameCluster: what is written loads again as it was, in every language, and
// without a warning where there was none.
func TestFileIsTheSameCluster(t *testing.T) {
	b, err := os.ReadFile("../../docs/cluster-file.md")
	if err != nil {
		t.Fatal(err)
	}
	texts := []string{
		"cluster: \"123\"\nnodes: [ { name: \"007\" }, { name: \"null\", address: fd00::2 }, { name: c, address: \"::1\", ssh: { port: 23 } } ]\n",
		"cluster: a\nplatform: kubeadm\nlanguage: ru\netcd: { bin_dir: \"/opt/e: t#c,d\" }\nnodes: [ { name: a, root: /r, ssh: { sudo: auto } } ]\n" +
			"ssh: { user: 'DOM\\me', jump: 'a,b@c:22', known_hosts: [], identity_files: [ /k ] }\n",
	}
	for _, example := range fence.FindAllStringSubmatch(string(b), -1) {
		texts = append(texts, example[1])
	}
	for _, text := range texts {
		c, before, err := parse([]byte(text), "x", "/dir", "/dir/x", "/home/me")
		if err != nil {
			t.Fatal(err)
		}
		for _, lang := range msg.Languages {
			got, warnings, written := again(t, c, lang)
			if !reflect.DeepEqual(got, c) {
				t.Errorf("got  %+v\nwant %+v\n%s", got, c, written)
			}
			if len(warnings) != len(before) {
				t.Errorf("%v\n%s", warnings, written)
			}
		}
	}
}

// TestFileExplainsItself: every line that the file offers can be taken in.
func TestFileExplainsItself(t *testing.T) {
	c, err := FromNodes("m1,m2,m3")
	if err != nil {
		t.Fatal(err)
	}
	for _, lang := range msg.Languages {
		text := File(c, msg.New(lang), nil)
		offered := regexp.MustCompile(`(?m)^#([a-z])`)
		if n := len(offered.FindAllString(text, -1)); n != 6 {
			t.Errorf("%s: %d lines are offered", lang, n)
		}
		file := filepath.Join(t.TempDir(), FileName)
		if err := os.WriteFile(file, []byte(offered.ReplaceAllString(text, "$1")), 0o600); err != nil {
			t.Fatal(err)
		}
		if c, warnings, err := Load(file); err != nil || len(warnings) > 0 || len(c.Nodes) != 3 || c.Nodes[2].User != "ops" {
			t.Errorf("%s: %+v %v %v", lang, c, warnings, err)
		}
		if strings.Count(text, "\n") > 45 {
			t.Errorf("%s: the file is no short one any more:\n%s", lang, text)
		}
	}
}
