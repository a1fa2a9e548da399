package ui

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/keys"
)

// TestGoldenScreensFollowTheRules reads the golden files, so that no screen which has one can be left out.
func TestGoldenScreensFollowTheRules(t *testing.T) {
	if *update {
		t.Skip("the files are being written")
	}
	files, _ := filepath.Glob("testdata/*.txt")
	unfinished, checked := listUnfinishedWords(t), 0
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, part := range strings.Split(string(content), "=== ")[1:] {
			size, screen, _ := strings.Cut(part, "\n")
			if strings.Contains(size, "ASCII") || strings.Contains(size, "60x20") {
				continue
			}
			checked++
			for _, flaw := range findFlaws(screen, unfinished) {
				t.Errorf("%s at %s: %s", file, size, flaw)
			}
		}
	}
	if checked < 3*len(files) || len(files) < 2*len(views) {
		t.Errorf("only %d screens of %d files were checked", checked, len(files))
	}
}

func TestFlawsAreFound(t *testing.T) {
	for screen, flawed := range map[string]bool{
		"│ meta1: inva… │\n│              │\n╰──────────────╯": true,
		"│ meta1: inva… │\n│ more         │\n╰──────────────╯": false,
		"has already been bootst…\n":    true,
		"checking…\n":                   false,
		"Writes fail.. To override":     true,
		"│ . Until then they serve │":   true,
		"Quorum is lost.Writes fail":    true,
		`│ {"header":{"cluster_id":1 │`: true,
	} {
		if got := findFlaws(screen+"\nrule\nfooter\n", map[string]bool{"checking": true}); (len(got) > 0) != flawed {
			t.Errorf("%q has the flaws %q", screen, got)
		}
	}
}

var (
	badPunctuation = regexp.MustCompile(`[^.]\.\.(\s|$)|[,;:][.,;](\s|$)|\pL{5}\.[,;:]\s|\p{Ll}{2}\.\p{Lu}\p{Ll}|(^|│)\s*[.,;] |\pL [.,;](\s|$)`)
	rawJSON        = regexp.MustCompile(`\{"\w+":`)
	// An ellipsis before a word shortens a path to the end that tells it apart.
	clippedWord = regexp.MustCompile(`(\pL*)…(?:\s|"|$)`)
)

// listUnfinishedWords returns the words that the texts themselves end with an ellipsis, as in "checking…".
func listUnfinishedWords(t *testing.T) map[string]bool {
	words := map[string]bool{}
	files, _ := filepath.Glob("../assets/locales/*/*.yaml")
	for _, file := range files {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range clippedWord.FindAllStringSubmatch(string(content), -1) {
			words[found[1]] = found[1] != ""
		}
	}
	return words
}

func findFlaws(screen string, unfinished map[string]bool) (flaws []string) {
	lines := strings.Split(strings.TrimSuffix(screen, "\n"), "\n")
	body := lines[:len(lines)-2]
	for y, line := range body {
		quoted := strings.Join(strings.Fields(line), " ")
		if badPunctuation.MatchString(line) {
			flaws = append(flaws, "glued or doubled punctuation: "+quoted)
		}
		if rawJSON.MatchString(line) {
			flaws = append(flaws, "raw JSON: "+quoted)
		}
		for _, at := range clippedWord.FindAllStringSubmatchIndex(line, -1) {
			if !unfinished[line[at[2]:at[3]]] && endsInEmptyRow(body[y:], utf8.RuneCountInString(line[:at[3]])) {
				flaws = append(flaws, "clipped above an empty row: "+quoted)
			}
		}
	}
	return flaws
}

// endsInEmptyRow reports whether the panel around a column of the first line, or else the screen, ends in an empty row.
func endsInEmptyRow(lines []string, column int) bool {
	first := []rune(lines[0])
	left, right := column, column+slices.Index(first[column:], '│')
	for left >= 0 && first[left] != '│' {
		left--
	}
	if left < 0 || right < column {
		return strings.TrimSpace(lines[len(lines)-1]) == ""
	}
	last := first
	for _, line := range lines {
		row := []rune(line)
		if len(row) <= right || row[left] != '│' {
			break
		}
		last = row
	}
	return strings.TrimSpace(string(last[left+1:right])) == ""
}

// keyMeanings has, for each letter and sign, the words that its English label may begin with. Where there are two, they
// are the states of a switch, or the same act on another object.
var keyMeanings = map[string]string{
	"a": "refresh", "b": "backup", "c": "commands", "e": "details", "f": "fix", "g": "checks", "i": "hint", "l": "log",
	"m": "show", "n": "next match", "o": "other etcd", "p": "pause|continue|resume", "q": "quit", "r": "about", "s": "stop",
	"t": "etcdctl tables", "u": "who", "v": "verify", "w": "write", "x": "abort|abandon|dismiss", "y": "copy", "z": "zoom",
	"B": "break", "C": "resume", "D": "defrag", "F": "choose a", "G": "follow", "H": "versions", "I": "invert", "K": "reinstalled",
	"L": "язык", "M": "mouse", "N": "previous match", "O": "sort", "P": "pause all|resume all", "R": "restore",
	"S": "show values|hide values", "T": "test-restore", "U": "roll back|rollback|repair steps", "V": "raw", "W": "watch",
	"X": "dismiss all", "Y": "copy a status", "Z": "undelete", "!": "shell", "/": "filter|search", ":": "actions", "?": "help",
}

var english = text.New("en")

// checkKeys runs after each key of every test, and on every golden view.
func (d *driver) checkKeys() {
	d.t.Helper()
	bindings := slices.Concat(d.m.s.Screens.Top().Keys(), d.m.everywhere())
	if top, ok := d.m.s.Overlays.Top(); ok {
		bindings = top.Keys()
	}
	for _, b := range bindings.ListShown() {
		stroke, label := keys.Label(b.Action), english.T(b.Help)
		if len(stroke) > 1 || unicode.IsDigit(rune(stroke[0])) {
			continue
		}
		if !slices.ContainsFunc(strings.Split(keyMeanings[stroke], "|"), func(start string) bool { return start != "" && strings.HasPrefix(label, start) }) {
			d.t.Errorf("%s means %q here, and %q elsewhere", stroke, label, keyMeanings[stroke])
		}
	}
}
