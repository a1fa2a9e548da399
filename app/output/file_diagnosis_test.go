package output

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
	"github.com/novatui/novatui/test/testkit"
)

func TestFileDiagnosisPrintsWhatTheFilesShow(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, content := range map[string]string{
		"member_list.json":    `{"header":{"cluster_id":1},"members":[{"ID":161,"name":"a"},{"ID":162,"name":"b\u001b[2J"}]}`,
		"copy/member/snap/db": strings.Repeat("x", 1<<15),
		"a.log": `{"level":"panic","ts":"2026-01-01T10:00:00Z","local-member-id":"a1",` +
			`"msg":"tocommit(68) is out of range [lastIndex(65)]. Was the raft log corrupted, truncated, or lost?"}`,
	} {
		testkit.Must(t, os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600))
	}
	set, err := collected.Open(t.Context(), t.TempDir(), []string{"."})
	testkit.Must(t, err)
	d, err := fromfiles.Diagnose(t.Context(), set)
	testkit.Must(t, err)
	for lang, heading := range map[string]string{"en": "\nMember ", "ru": "\nУчастник "} {
		var text, encoded strings.Builder
		testkit.Must(t, WriteFileDiagnosis(&text, d, msg.New(lang), Width), WriteJSON(&encoded, NewFileDiagnosis(d, msg.New(lang))))
		if strings.Count(text.String(), heading) != 2 {
			t.Errorf("a data directory without a WAL is no third member:\n%s", &text)
		}
		for _, got := range []string{text.String(), encoded.String()} {
			for part, want := range map[string]bool{
				"raft-lost-log": true, "db-corrupt": true, "tocommit(68)": true, "novatui snapshot recover . --out": true,
				"\x1b": false, "<no value>": false, `"healthy"`: false, `"keys"`: false, "--members": false,
			} {
				if strings.Contains(got, part) != want {
					t.Errorf("%q is wanted: %t, in\n%s", part, want, got)
				}
			}
		}
	}
}
