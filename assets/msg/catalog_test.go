package msg

import (
	"io/fs"
	"sync"
	"testing"

	"github.com/nicksnyder/go-i18n/v2/i18n"
	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets"
)

func parseMessages(t *testing.T, text string) []*i18n.Message {
	t.Helper()
	messages, err := i18n.ParseMessageBytes([]byte(markCommands(text)), yaml.Unmarshal)
	if err != nil {
		t.Fatalf("%.80s: %v", text, err)
	}
	return messages
}

func TestEachMessageParsesAloneAsInItsFile(t *testing.T) {
	for _, lang := range Languages {
		alone, err := readSources(assets.Locales, lang)
		if err != nil || len(alone) == 0 {
			t.Fatalf("%s: %d messages, %v", lang, len(alone), err)
		}
		files, _ := fs.Glob(assets.Locales, "locales/"+lang+"/*.yaml") // readSources has read them all.
		for _, file := range files {
			text, _ := fs.ReadFile(assets.Locales, file)
			for _, want := range parseMessages(t, string(text)) {
				if got := parseMessages(t, alone[want.ID]); len(got) != 1 || *got[0] != *want {
					t.Errorf("%s: %s is cut out as %q", file, want.ID, alone[want.ID])
				}
				delete(alone, want.ID)
			}
		}
		for id := range alone {
			t.Errorf("%s: %q is taken for an ID", lang, id)
		}
	}
}

// An Error prints its own message while the template around it runs.
func TestArgumentMayPrintAMessage(t *testing.T) {
	p, inner := New("en"), M("engine.unsure")
	got := p.S(Msg{ID: "engine.not-released", Args: map[string]any{"error": Error{Msg: inner}}})
	if want := p.T("engine.not-released", "error", inner); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMessagesLoadSideBySide(t *testing.T) {
	c := New("ru").catalog
	var all sync.WaitGroup
	for _, id := range []string{"engine.unsure", "engine.torn-line"} {
		all.Go(func() { c.loadMessage(id) })
	}
	all.Wait()
	if text, err := c.loadMessage("engine.unsure").Localize(&i18n.LocalizeConfig{MessageID: "engine.torn-line"}); err == nil {
		t.Errorf("the bundles share their messages, which is a data race: got %q", text)
	}
}
