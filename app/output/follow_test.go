package output

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
)

// TestScriptsAreNamedInTheReadersLanguage: a command that is a script of ours stands in the
// output of a run by what it does, in the language of everything around it.
func TestScriptsAreNamedInTheReadersLanguage(t *testing.T) {
	line := engine.OutputLine{Node: "m1", Kind: engine.LineCommand, Text: "make the user etcd", Msg: msg.M("command.make-user", "user", "etcd")}
	for lang, want := range map[string]string{"en": "[m1] $ create user etcd", "ru": "[m1] $ создать пользователя etcd"} {
		f := Follower{console: Console{Printer: msg.New(lang)}}
		if got := strings.TrimSpace(f.lineText(line)); got != want {
			t.Errorf("%s: %q, want %q", lang, got, want)
		}
	}
}
