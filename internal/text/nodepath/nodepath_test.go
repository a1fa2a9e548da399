package nodepath

import (
	"strings"
	"testing"
)

func TestMatches(t *testing.T) {
	for name, want := range map[string]bool{
		"master-1:/var/lib/etcd": true,
		"master-1:/b/04:00.db":   true,
		"master-1":               false,
		"etcd-04:00.db":          false,
		"./master-1:/etcd.db":    false,
		"/backups/04:/etcd.db":   false,
	} {
		if got := Matches(name); got != want {
			t.Errorf("Matches(%q) = %v, want %v", name, got, want)
		}
	}
}

func FuzzSplitUndoesJoin(f *testing.F) {
	f.Add("master-1", "/backups/04:00.db")
	f.Add("master-1", "")
	f.Fuzz(func(t *testing.T, node, file string) {
		if node == "" || strings.Contains(node, ":") {
			return // not the name of a node
		}
		if gotNode, gotFile := Split(Join(node, file)); gotNode != node || gotFile != file {
			t.Errorf("got %q and %q, want %q and %q", gotNode, gotFile, node, file)
		}
	})
}
