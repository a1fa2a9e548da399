package inventory

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// TestTakeOut: exactly the lines of a node go, and what was there is kept. What is not sure to be
// right is not done, and leaves everything as it was.
func TestTakeOut(t *testing.T) {
	const text = `cluster: prod
nodes:
  - { name: m1, address: 10.0.0.1 }
  # the second one
  - name: m2
    address: 10.0.0.2
    etcd: { peer_url: "https://10.0.0.2:2380", client_url: "https://10.0.0.2:2379" }
  - { name: m3, address: 10.0.0.3 } # in the cellar
ssh: { user: ops }
`
	const left = `cluster: prod
nodes:
  - { name: m1, address: 10.0.0.1 }
  # the second one
  - { name: m3, address: 10.0.0.3 } # in the cellar
ssh: { user: ops }
`
	for name, c := range map[string]struct {
		text  string
		spoil func(path string) error
		done  bool
	}{
		"a plain file":      {text, func(string) error { return nil }, true},
		"an earlier try":    {text, func(path string) error { return os.Link(path, path+".kept") }, true},
		"changed since":     {text, func(path string) error { return os.WriteFile(path, []byte(text+"# more\n"), 0o640) }, false},
		"not to be changed": {text, func(path string) error { return os.Chmod(path, 0o440) }, false},
		"a link": {text, func(path string) error {
			return errors.Join(os.Rename(path, path+".real"), os.Symlink(path+".real", path))
		}, false},
		"something is kept there": {text, func(path string) error { return os.WriteFile(path+".kept", nil, 0o600) }, false},
		"on one line":             {"cluster: prod\nnodes: [ { name: m1 }, { name: m2 } ]\n", func(string) error { return nil }, false},
		"the only one":            {"cluster: prod\nnodes:\n  - { name: m2 }\n", func(string) error { return nil }, false},
		"Ansible's":               {"[etcd]\nm1\nm2\n", func(string) error { return nil }, false},
	} {
		path := filepath.Join(t.TempDir(), "novatui.yaml")
		if err := errors.Join(os.WriteFile(path, []byte(c.text), 0o600), os.Chmod(path, 0o640)); err != nil {
			t.Fatal(err)
		}
		sum := Sum(path)
		if err := c.spoil(path); err != nil {
			t.Fatal(err)
		}
		before, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		err = TakeOut(path, []string{"m2"}, sum, path+".kept")
		now, readErr := os.ReadFile(path)
		if readErr != nil || (err == nil) != c.done {
			t.Errorf("%s: %v, %v", name, err, readErr)
		}
		if !c.done {
			if string(now) != string(before) {
				t.Errorf("%s: refused, and the file is now\n%s", name, now)
			}
			continue
		}
		kept, err := os.ReadFile(path + ".kept")
		info, statErr := os.Stat(path)
		if err != nil || statErr != nil || string(now) != left || string(kept) != text || info.Mode().Perm() != 0o640 {
			t.Errorf("%s: the file is now\n%s\nand kept is\n%s\n%v %v", name, now, kept, err, statErr)
		}
		if files, _ := os.ReadDir(filepath.Dir(path)); len(files) != 2 {
			t.Errorf("%s: left behind are %v", name, files)
		}
	}
}

// TestLinesOf: exactly the lines of a node are named, whichever way it is written.
func TestLinesOf(t *testing.T) {
	path := filepath.Join(t.TempDir(), "novatui.yaml")
	text := `cluster: prod
nodes:
  - { name: m1, address: 10.0.0.1 }
  # the second one
  - name: m2
    address: 10.0.0.2

  - { name: m3, address: 10.0.0.3 }

# how to log in
ssh:
  user: ops
`
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ names, want []string }{
		{[]string{"m1"}, []string{"3,3"}},
		{[]string{"m2", "m3"}, []string{"5,6", "8,8"}},
		{[]string{"m9"}, nil},
	} {
		if got := LinesOf(path, c.names); !slices.Equal(got, c.want) {
			t.Errorf("%v: %v, want %v", c.names, got, c.want)
		}
	}
	if got := LinesOf(path+".none", []string{"m1"}); got != nil {
		t.Errorf("no file: %v", got)
	}
}

// TestLinesOfOtherEnds: where YAML counts lines otherwise than sed, none are told.
func TestLinesOfOtherEnds(t *testing.T) {
	for _, end := range []string{"\r", "\u2028", "\u0085"} {
		path := filepath.Join(t.TempDir(), "c.yaml")
		text := "cluster: c # old" + end + "# masters\nnodes:\n- name: m1\n- name: m2\n"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := LinesOf(path, []string{"m2"}); got != nil {
			t.Errorf("%q: %v", end, got)
		}
	}
}
