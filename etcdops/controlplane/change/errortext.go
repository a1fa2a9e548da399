package change

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/internal/lists"
)

// ErrorText is what a program and the diagnosis say about a failure, in lower case.
type ErrorText string

// JoinErrors makes one text of some errors.
func JoinErrors(lines ...string) ErrorText {
	return ErrorText(strings.ToLower(strings.Join(lines, "\n")))
}

// Has reports whether the text has a word, and not only a longer one that begins with it.
func (t ErrorText) Has(word string) bool {
	for rest, found := string(t), word != ""; found; {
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
	// commonKeys are distinctive in their form only, or are a state of any pod that fails.
	commonKeys = []string{"apiVersion", "readOnly", "hostPath", "mountPath", "crashLoopBackOff"}
)

// position matches where a parser has stopped: YAML's, and the two of containerd, of which the newer names no file.
var position = regexp.MustCompile(`(?:yaml: line |\.toml: \(|toml at row )(\d{1,6})`)

// FindLine returns the number of the line in a file that the text is about; zero if there is none.
func (t ErrorText) FindLine(file string) int {
	found := position.FindStringSubmatch(string(t))
	if found == nil || !t.Has(file) && (path.Ext(file) != ".toml" || !strings.HasPrefix(found[0], "toml")) {
		return 0
	}
	number, _ := strconv.Atoi(found[1]) // It has only digits.
	return number
}

// Names reports whether the text has a setting of an edit, or a value that the edit has brought.
func (t ErrorText) Names(e Edit) bool {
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
		return distinctive.MatchString(bare) && !slices.Contains(commonKeys, bare) && t.Has(bare) || strings.HasPrefix(word, "--") && t.Has(word)
	})
}
