package msg

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	yaml "go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/assets"
)

func TestPrinterSpeaksBothLanguages(t *testing.T) {
	m := M("common.nodes", "n", 3)
	for lang, want := range map[string]string{"en": "3 nodes", "ru": "3 узла", "de": "3 nodes"} {
		if got := New(lang).S(m); got != want {
			t.Errorf("%s: got %q, want %q", lang, got, want)
		}
	}
	if got := New("ru").T("common.nodes", "n", 5); got != "5 узлов" {
		t.Errorf("got %q", got)
	}
}

func TestMessageSurvivesJSON(t *testing.T) {
	before := M("common.nodes", "n", 2, "state", M("common.yes"), "all", []Msg{M("common.yes"), M("common.no")})
	b, err := json.MarshalIndent(before, "", "  ") // as plans are stored
	if err != nil {
		t.Fatal(err)
	}
	var after Msg
	if err := json.Unmarshal(b, &after); err != nil {
		t.Fatal(err)
	}
	if nested, ok := after.Args["state"].(Msg); !ok || nested.ID != "common.yes" {
		t.Errorf("nested message came back as %#v", after.Args["state"])
	}
	if list, ok := after.Args["all"].([]Msg); !ok || len(list) != 2 || list[1].ID != "common.no" {
		t.Errorf("a list of messages came back as %#v", after.Args["all"])
	}
	if got := New("en").S(after); got != "2 nodes" {
		t.Errorf("got %q", got)
	}
}

func TestFromEnvironment(t *testing.T) {
	for _, c := range []struct {
		env  []string
		want string
	}{
		{[]string{"LANG=ru_RU.UTF-8"}, "ru"},
		{[]string{"LANG=ru_RU.UTF-8", "LC_ALL=C"}, "en"},
		{[]string{"LANG=en_US.UTF-8", "LC_MESSAGES=ru"}, "ru"},
		{[]string{"LANG=ru_RU.utf8@euro"}, "ru"},
		{[]string{"LANG=ru_RU.KOI8-R"}, "en"},
		{nil, "en"},
	} {
		if got := FromEnvironment(c.env); got != c.want {
			t.Errorf("%v: got %q, want %q", c.env, got, c.want)
		}
	}
}

var slot = regexp.MustCompile(`{{[^}]*\.(\w+)[^}]*}}`)

// messagesOf is the catalogue of a language, unparsed.
func messagesOf(t *testing.T, lang string) map[string]any {
	t.Helper()
	files, err := fs.Glob(assets.Locales, "locales/"+lang+"/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]any{}
	for _, file := range files {
		b, err := assets.Locales.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		var messages map[string]any
		if err := yaml.Unmarshal(b, &messages); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for id, text := range messages {
			if _, twice := all[id]; twice {
				t.Errorf("%s: %s stands in another file too", file, id)
			}
			all[id] = text
		}
	}
	return all
}

// TestTitlesOfGuardsAreDemands: a title stands behind "block" as well as behind "pass".
// "quorum is lost" would be read as a fact where the guard blocks because quorum holds.
func TestTitlesOfGuardsAreDemands(t *testing.T) {
	for lang, must := range map[string]string{"en": "must", "ru": "долж"} {
		for id, text := range messagesOf(t, lang) {
			if strings.HasPrefix(id, "guard.") && strings.HasSuffix(id, ".title") && !strings.Contains(fmt.Sprint(text), must) {
				t.Errorf("%s: %s states a fact, and does not say what has to hold: %v", lang, id, text)
			}
		}
	}
}

// TestLanguagesSayTheSame: every id exists in every language, uses the same
// arguments, and no id stands in two files.
func TestLanguagesSayTheSame(t *testing.T) {
	args := map[string]map[string]string{} // language → id → its arguments
	for _, lang := range Languages {
		args[lang] = map[string]string{}
		for id, text := range messagesOf(t, lang) {
			args[lang][id] = arguments(text)
		}
	}
	first := args[Languages[0]]
	for _, lang := range Languages[1:] {
		for id, want := range first {
			got, ok := args[lang][id]
			if !ok {
				t.Errorf("%s: %s is missing", lang, id)
			} else if got != want {
				t.Errorf("%s: %s has the arguments [%s], %s has [%s]", lang, id, got, Languages[0], want)
			}
		}
		for id := range args[lang] {
			if _, ok := first[id]; !ok {
				t.Errorf("%s: %s is not in %s", lang, id, Languages[0])
			}
		}
	}
}

// TestCommandsAreMarkedInEveryLanguage: a report must not change them in one language only.
// What a reader puts in himself (NAME) has a word in each.
func TestCommandsAreMarkedInEveryLanguage(t *testing.T) {
	commands := func(text any) string {
		if forms, ok := text.(map[string]any); ok {
			text = forms["other"]
		}
		quoted := strings.Split(fmt.Sprint(text), "`")
		if len(quoted)%2 == 0 {
			t.Errorf("a backquote is missing in %q", text)
		}
		var all []string
		for i := 1; i < len(quoted); i += 2 {
			all = append(all, regexp.MustCompile(`\p{Lu}{2,}`).ReplaceAllString(quoted[i], "WORD"))
		}
		slices.Sort(all)
		return strings.Join(all, "\n")
	}
	first := messagesOf(t, Languages[0])
	for _, lang := range Languages[1:] {
		for id, text := range messagesOf(t, lang) {
			if got, want := commands(text), commands(first[id]); got != want && !strings.HasPrefix(id, "help.flag.") {
				t.Errorf("%s: %s marks\n%s\n%s marks\n%s", lang, id, got, Languages[0], want)
			}
		}
	}
}

// TestEachFindsTheCommands: with their arguments, and those of a sentence that stands in the
// place of a command instead of the whole.
func TestEachFindsTheCommands(t *testing.T) {
	show := func(m Msg) string {
		return Each(New("en").Marked().S(m), strings.ToUpper, func(s string) string { return "[" + s + "]" })
	}
	for _, c := range []struct {
		m    Msg
		want string
	}{
		{M("report.todo.resume", "run", "a`b"), "RESUME THIS RUN: [novatui resume a`b]"},
		{M("restore.todo.either", "unit", "u", "pod", "p"), "[u] (AS STATIC PODS: [p])"},
		{M("report.todo.gone-file", "nodes", "m", "line", M("restore.todo.either", "unit", "u", "pod", "p")),
			"REMOVE M FROM THE CLUSTER FILE (THE OLD FILE IS KEPT NEXT TO IT): [u] (AS STATIC PODS: [p])"},
	} {
		if got := show(c.m); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
	if got := New("en").T("report.todo.resume", "run", "a`b"); got != "Resume this run: novatui resume a`b" {
		t.Errorf("without marks: %q", got)
	}
}

func arguments(text any) string {
	var all []string
	switch text := text.(type) {
	case string:
		for _, m := range slot.FindAllStringSubmatch(text, -1) {
			all = append(all, m[1])
		}
	case map[string]any:
		// Plural forms: the form "other" speaks for all.
		return arguments(text["other"])
	}
	slices.Sort(all)
	return strings.Join(slices.Compact(all), " ")
}

// TestOneFormServesEveryNumber: Russian has another form for 1, 3 and 5, and a
// message that is the same for all of them need not spell them out.
func TestOneFormServesEveryNumber(t *testing.T) {
	for _, lang := range Languages {
		for _, n := range []int{1, 3, 5, 1000} {
			if got := New(lang).T("proof.lag.detail", "n", n); !strings.Contains(got, strconv.Itoa(n)) || strings.Contains(got, "proof.") {
				t.Errorf("%s, %d: %q", lang, n, got)
			}
		}
	}
}
