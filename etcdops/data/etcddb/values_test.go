package etcddb

import (
	"maps"
	"testing"
)

// TestValues: of every key that exists, the last thing that was written under it, from a packed copy too.
func TestValues(t *testing.T) {
	s := openStore(t, t.TempDir()+"/db")
	s.put("/a/1", "old")
	s.put("/a/1", "new")
	s.put("/a/2", "deleted")
	s.del("/a/2")
	s.put("/a/3", "first")
	s.del("/a/3")
	s.put("/a/3", "again")
	s.put("/b/1", "other")
	s.put("/c/1", "unasked")
	root, file := t.TempDir(), s.copy()
	packed := root + "/copy.gz"
	lay(t, packed, gzipped(t, mustRead(t, file)))
	want := map[string][]byte{"/a/1": []byte("new"), "/a/3": []byte("again"), "/b/1": []byte("other")}
	for _, file := range []string{file, packed} {
		got, err := Values(t.Context(), root, file, []string{"/a/", "/b/"})
		if err != nil || !maps.EqualFunc(got, want, func(a, b []byte) bool { return string(a) == string(b) }) {
			t.Errorf("%s: %q, %v", file, got, err)
		}
	}
}
