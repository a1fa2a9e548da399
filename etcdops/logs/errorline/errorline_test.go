package errorline

import (
	"testing"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
)

func FuzzRead(f *testing.F) {
	f.Add(`Error: loading: open /etc/oak/$(id).yaml: no such file or directory`)
	f.Add(`oak-etcd.service: Failed at step EXEC spawning /opt/oak/etcd: Exec format error`)
	f.Add("level=fatal msg=\"dial tcp 10.5.0.11:6443: connection refused \xff\"")
	f.Fuzz(func(t *testing.T, text string) {
		got, ok := Read(new(logsource.Tracker).Next(text), text)
		for _, word := range []string{got.Object, got.Unit, got.Program} {
			if ok && word != "" && !logrules.IsPlainWord(word) {
				t.Errorf("%q is unsafe in a command", word)
			}
		}
		if ok && (got.Clause == "" || !utf8.ValidString(got.Clause)) {
			t.Errorf("clause %q", got.Clause)
		}
	})
}
