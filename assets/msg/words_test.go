package msg

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// term is a word that etcd's and Kubernetes' documentation do not use, with what they say instead.
type term struct{ pattern, instead string }

var avoidedEverywhere = []term{
	{`data (are|were|have|do|stay|lie|differ|remain|agree|belong|come)`, "data is singular"},
	{`whole`, "intact; entire, all"},
	{`(un)?sound`, "valid, verified"},
	{`broken (WAL|database)s?|damaged`, "corrupt"},
	{`aside`, "rename"},
	{`prov(e[sdn]?|ing)|proofs?`, "verify, check"},
	{`rests? on`, "evidence"},
	{`(?-i:COPY|COPIES)|(no|usable|newest|verified) cop(y|ies)`, "snapshot, backup, data directory; SOURCE"},
	{`room`, "free space"},
	{`old history`, "compact"},
	{`quota (is |was )?(full|used up|reached)`, "quota exceeded, NOSPACE"},
	{`(not|never|still) answer(s|ed)?|answering|no answer|(nodes?|members?|etcd|servers?|hosts?) answer(s|ed)?`, "respond"},
	{`look(s|ed|ing)? (at|again)|(a|last|next|each) look`, "check, inspect, refresh"},
	{`go(es|ing)? on|went on`, "resume, continue"},
	{`t(ake|akes|aken|ook) (it |them |that )?back`, "roll back, cancel"},
	{`holds the cluster`, "holds the lock"},
	{`advised against`, "not recommended"},
	{`(recommended|another|safe) way|way back`, "procedure, fix; rollback"},
	{`folders?`, "directory"},
	{`settings`, "config, flags"},
	{`authorit(y|ies)`, "CA"},
	{`masters?|machines?`, "node, control-plane node"},
	{`stages|(this|last|next|each|every|a|the) stage|stage \d+`, "step"},
	{`vanish(es|ed)?`, "deleted"},
	{`(?-i:DIFFERS IN|NAMESPACES WITH MOST)`, "VS LIVE, TOP NAMESPACES"},
	{`silent`, "unreachable, not responding, no output"},
	{`mend(s|ed)?|cure[sd]?`, "fix"},
	{`somebody|whoever|nobody`, "name who"},
	{`found(ed|er|ing|s)`, "bootstrap, create"},
	{`he|his|him|himself`, "they"},
	{`speaks? (for|against)|of no use|what stays|what watches|let go|your yes|stand-in`, "name the thing"},
	{`\d+ %`, "18%"},

	{`сним(ок|к\pL+)`, "снапшот"},
	{`мастер\pL*`, "узел; интерфейс"},
	{`журнал\pL* (WAL|raft|etcd)`, "WAL, raft-лог, лог"},
	{`запись ид[её]т`, "запись работает"},
	{`(этот|этого|этом|прерванн\pL+|незаверш\pL+) запуск\pL*`, "операция"},
	{`как положено`, "исправен"},
	{`квота (полна|заполнена)`, "квота исчерпана"},
	{`испорч\pL+`, "повреждён"},
	{`в сторон[уе]`, "переименовать"},
	{`пут[ьи] назад`, "откат, страховочный снапшот"},
	{`стар\pL+ истори\pL+|пустот\pL+`, "compaction, свободное место"},
	{`доказ\pL+|докаж\pL+`, "проверить, проверка; подробности"},
	{`повторн\pL+ присоедин\pL+|присоедин\pL+ заново|заново (присоедин|вв[её]д)\pL+`, "замена участника"},
	{`спасени\pL+`, "восстановление с уцелевшего узла"},
	{`тревог\pL+`, "alarm"},
	{`папк\pL+|папок`, "каталог"},
	{`напечата\pL+|печата\pL+`, "вывести"},
	{`ремонт\pL*`, "восстановление, исправление"},
	{`бережност\pL+`, "аккуратность"},
	{`давность|вживую|посмотреть снова`, "обновлено, в реальном времени, обновить"},
}

// avoidedOnScreens may appear in the manual, which names the mechanisms.
var avoidedOnScreens = []term{
	{`guards?`, "preflight check"},
	{`runbook`, "description"},
	{`^"(leave|failing)"$`, "quit, crash loop"},
}

// literal matches what is not prose: code, template actions, links, flags, names such as master-2, and established terms.
var literal = regexp.MustCompile("`[^`]*`" + `|\{\{.*?\}\}|\]\([^)]*\)|https?://\S+|--[\w-]+|\w+([-_/.]\w+)*[-_/.]\w*\d\w*|\S*/\S+/\S*|` +
	`(?i:(this|your|your own|another|local|virtual|state|operator's|one) machine|certificate authority|quorum guard)|Machine(Config)?s?`)

// yamlKey matches the id or the plural form before a text.
var yamlKey = regexp.MustCompile(`^\s*(- )?[\w.-]+:(\s+|$)`)

// TestTextsUseTheWordsOfTheField keeps private vocabulary out of what users read.
func TestTextsUseTheWordsOfTheField(t *testing.T) {
	for _, group := range []struct {
		globs []string
		terms [][]term
	}{
		{[]string{"../locales/*/*.yaml", "../drills/*/drill.yaml"}, [][]term{avoidedEverywhere, avoidedOnScreens}},
		{listPageGlobs(t), [][]term{avoidedEverywhere}},
	} {
		find := compileTerms(group.terms...)
		for _, glob := range group.globs {
			files, err := filepath.Glob(glob)
			if err != nil || len(files) == 0 {
				t.Fatalf("%s matches no file: %v", glob, err)
			}
			for _, file := range files {
				for i, line := range readProse(t, file) {
					for _, found := range find(line) {
						t.Errorf("%s:%d: %s", file, i+1, found)
					}
				}
			}
		}
	}
}

// listPageGlobs returns patterns for the pages at the top of the repository, and for those at any depth below docs.
func listPageGlobs(t *testing.T) []string {
	t.Helper()
	globs := []string{"../../*.md"}
	err := filepath.WalkDir("../../docs", func(path string, _ fs.DirEntry, err error) error {
		if filepath.Ext(path) == ".md" {
			globs = append(globs, path)
		}
		return err
	})
	if err != nil || len(globs) == 1 {
		t.Fatalf("no page was found below docs: %v", err)
	}
	return globs
}

func TestAvoidedTermsAreFoundInProseOnly(t *testing.T) {
	find := compileTerms(avoidedEverywhere, avoidedOnScreens)
	for text, want := range map[string]int{
		"The data are whole.":                      2,
		"Снимок испорчен":                          2,
		"3 guards":                                 1,
		"The JSON key `whole` of {{.folder}}":      0,
		"Run it on master-2, not on this machine.": 0,
		"A wholesale approval; сохранить снапшот":  0,
	} {
		if got := find(literal.ReplaceAllString(text, "_")); len(got) != want {
			t.Errorf("%q: found %q, want %d terms", text, got, want)
		}
	}
}

// compileTerms returns a function that lists the terms in a line, each with its replacement.
func compileTerms(lists ...[]term) func(line string) []string {
	var groups, instead []string
	for _, list := range lists {
		for _, t := range list {
			groups = append(groups, "(?P<t>"+t.pattern+")")
			instead = append(instead, t.instead)
		}
	}
	// \b knows only ASCII letters. The line is matched from each word on, which is also much faster.
	terms := regexp.MustCompile(`^(?i:` + strings.Join(groups, "|") + `)(?:$|[^\pL_])`)
	word := regexp.MustCompile(`^"|[\pL\d_]+`)
	return func(line string) []string {
		var found []string
		for _, at := range word.FindAllStringIndex(line, -1) {
			match, n := terms.FindStringSubmatch(line[at[0]:]), 0
			for i := range match {
				if terms.SubexpNames()[i] != "t" {
					continue
				}
				if match[i] != "" {
					found = append(found, `"`+match[i]+`", say: `+instead[n])
				}
				n++
			}
		}
		return found
	}
}

// readProse returns the lines of a YAML or Markdown file, with everything but prose blanked.
func readProse(t *testing.T, file string) []string {
	t.Helper()
	content, err := os.ReadFile(filepath.Clean(file))
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(content), "\n")
	isYAML, skip := strings.HasSuffix(file, ".yaml"), strings.HasSuffix(file, "drill.yaml")
	for i, line := range lines {
		switch {
		case isYAML && line == "text:": // the rest of a drill is ids
			skip = false
		case isYAML && strings.HasPrefix(strings.TrimSpace(line), "#"):
			line = ""
		case isYAML:
			line = yamlKey.ReplaceAllString(line, "")
		case strings.HasPrefix(strings.TrimSpace(line), "```"):
			skip = !skip
		}
		if lines[i] = literal.ReplaceAllString(line, "_"); skip {
			lines[i] = ""
		}
	}
	return lines
}
