package msg

import (
	"strings"
	"testing"
)

func TestEmbeddedSentenceHasOneFullStop(t *testing.T) {
	for title, want := range map[string]string{
		"Writes fail.": "Writes fail. Why.",
		"writes fail":  "writes fail. Why.",
		"see ../etcd.": "see ../etcd. Why.",
	} {
		for _, lang := range Languages {
			if got := New(lang).T("advice.todo.cause", "title", Raw(title), "why", "Why."); got != want {
				t.Errorf("%s: got %q, want %q", lang, got, want)
			}
		}
	}
}

func TestNoPunctuationFollowsANestedCommand(t *testing.T) {
	either := M("restore.todo.either", "unit", "systemctl restart kube-apiserver", "pod", "crictl stop 1a")
	for _, lang := range Languages {
		blocks := Split(New(lang).Marked().T("restore.todo.api", "line", either))
		if len(blocks) != 5 || strings.IndexAny(Unmarked(blocks[4].Text), ". )") == 0 {
			t.Errorf("%s: %+v", lang, blocks)
		}
	}
}
