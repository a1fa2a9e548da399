package candidate

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/internal/lists"
)

// errorText is all that a program and the diagnosis say about a failure, in lower case.
type errorText string

func newErrorText(lines []string) errorText {
	return errorText(strings.ToLower(strings.Join(lines, "\n")))
}

// has reports whether the text has a word, and not only a longer one that begins with it.
func (t errorText) has(word string) bool {
	for rest, found := string(t), true; found; {
		if _, rest, found = strings.Cut(rest, strings.ToLower(word)); found && !continuesWord.MatchString(rest) {
			return true
		}
	}
	return false
}

var (
	continuesWord = regexp.MustCompile(`^([\w/-]|\.\w)`)
	wordInLine    = regexp.MustCompile(`[\w./:-]*\w`)
	// distinctive matches a word that is in no error by chance, as "true" and "memory" are.
	distinctive = regexp.MustCompile(`\w[./:_-]\w|[a-z][A-Z]|^[A-Z]{4}|^\d{4}|/\w`)
	// commonKeys are distinctive in their form only.
	commonKeys = []string{"apiVersion", "readOnly", "hostPath", "mountPath"}
)

// names reports whether the text has a setting of an edit, or a value that the edit has brought.
func (t errorText) names(e change.Edit) bool {
	split := func(lines []string) []string { return wordInLine.FindAllString(strings.Join(lines, " "), -1) }
	words := lists.Without(split(e.Current), split(e.Earlier))
	for _, setting := range e.Settings {
		words = append(words, setting[strings.LastIndexAny(setting, ". ")+1:])
	}
	return slices.ContainsFunc(words, func(word string) bool {
		bare := strings.TrimPrefix(word, "--")
		if _, address, isURL := strings.Cut(bare, "://"); isURL {
			bare = address
		}
		return distinctive.MatchString(bare) && !slices.Contains(commonKeys, bare) && t.has(bare) || strings.HasPrefix(word, "--") && t.has(word)
	})
}

func listSettings(edits []change.Edit) []string {
	var settings []string
	for _, e := range edits {
		settings = lists.AppendNew(settings, e.Settings...)
	}
	return settings
}
