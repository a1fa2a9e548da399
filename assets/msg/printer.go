package msg

import (
	"fmt"
	"strings"

	"github.com/nicksnyder/go-i18n/v2/i18n"

	"github.com/novatui/novatui/assets"
)

// Languages are the languages of the catalogue; the first is the fallback.
var Languages = []string{"en", "ru"}

// Printer turns messages into the text of one language. It may be used from
// several goroutines.
type Printer struct {
	lang     string
	catalog  *catalog
	marked   bool
	complete *func(command string) string // a pointer keeps Printer comparable
}

// New makes a Printer for a language of Languages; any other value gets the
// first. Each text is parsed when it is first printed.
func New(lang string) *Printer {
	chosen := Languages[0]
	for _, l := range Languages {
		if l == lang {
			chosen = l
		}
	}
	return &Printer{lang: chosen, catalog: openCatalog(assets.Locales, chosen)}
}

// newEnglish is New without a reference to the other languages, so that the linker leaves them out of the agent.
func newEnglish() *Printer {
	lang := Languages[0]
	return &Printer{lang: lang, catalog: openCatalog(assets.EnglishLocale, lang)}
}

// Lang is the language that the Printer prints.
func (p *Printer) Lang() string { return p.lang }

// FromEnvironment chooses the language as POSIX programs do: LC_ALL before
// LC_MESSAGES before LANG, of the environment given as NAME=value pairs. What we write is
// UTF-8: where the locale says that the terminal takes another character set, it is English.
func FromEnvironment(env []string) string {
	for _, name := range []string{"LC_ALL", "LC_MESSAGES", "LANG"} {
		for _, e := range env {
			value, ok := strings.CutPrefix(e, name+"=")
			if !ok || value == "" {
				continue
			}
			if _, charset, ok := strings.Cut(strings.ToLower(value), "."); ok && !strings.HasPrefix(strings.ReplaceAll(charset, "-", ""), "utf8") {
				return Languages[0]
			}
			for _, l := range Languages {
				if value == l || strings.HasPrefix(value, l+"_") || strings.HasPrefix(value, l+".") {
					return l
				}
			}
			return Languages[0]
		}
	}
	return Languages[0]
}

// S is the text of a message. An id that is not in the catalogue comes out as
// the id with its arguments, visibly: a test makes sure that none does.
func (p *Printer) S(m Msg) string {
	switch m.ID {
	case "":
		return ""
	case "raw":
		return fmt.Sprint(m.Args["text"])
	}
	data := make(map[string]any, len(m.Args))
	for name, value := range m.Args {
		data[name] = p.value(value)
	}
	config := i18n.LocalizeConfig{MessageID: m.ID, TemplateData: data, PluralCount: count(m.Args["n"])}
	localizer := p.catalog.loadMessage(m.ID)
	text, err := localizer.Localize(&config)
	if err != nil && config.PluralCount != nil {
		// A message of one form is the same for every number.
		config.PluralCount = nil
		text, err = localizer.Localize(&config)
	}
	if err != nil {
		return fmt.Sprintf("%s %v", m.ID, data)
	}
	text = dropSecondStops(text, data)
	if p.complete != nil {
		text = editCommands(text, *p.complete)
	}
	if !p.marked {
		text = withoutMarks.Replace(text)
	}
	return strings.TrimSpace(text)
}

// dropSecondStops removes a template's full stop after an argument that has its own. A template cannot know whether it
// gets a phrase or a sentence.
func dropSecondStops(text string, args map[string]any) string {
	for _, arg := range args {
		sentence, _ := arg.(string)
		if !strings.HasSuffix(sentence, ".") || !strings.Contains(sentence, " ") { // A single word may be a path.
			continue
		}
		text = strings.ReplaceAll(text, sentence+".", sentence)
	}
	return text
}

// Known reports whether the catalogue has a text for an id.
func Known(id string) bool {
	_, ok := newEnglish().catalog.sources[0][id]
	return ok
}

// T is S for a message made on the spot.
func (p *Printer) T(id string, pairs ...any) string { return p.S(M(id, pairs...)) }

func (p *Printer) value(v any) any {
	switch v := v.(type) {
	case Msg:
		return p.S(v)
	case []Msg:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = p.S(v[i])
		}
		return strings.Join(parts, ", ")
	case []string:
		return strings.Join(v, ", ")
	case []any:
		parts := make([]string, len(v))
		for i := range v {
			parts[i] = fmt.Sprint(p.value(v[i]))
		}
		return strings.Join(parts, ", ")
	case float64: // a number that came through JSON
		if v == float64(int64(v)) {
			return int64(v)
		}
	}
	return v
}

// count is what go-i18n accepts as a plural count, or nil.
func count(n any) any {
	switch n := n.(type) {
	case int, int64, uint64:
		return fmt.Sprint(n)
	case float64:
		return fmt.Sprint(int64(n))
	}
	return nil
}
