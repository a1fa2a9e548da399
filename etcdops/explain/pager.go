package explain

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/etcdlog"
)

// pagerPrompt matches the last line of a screen of less, as journalctl and systemctl start it.
var pagerPrompt = regexp.MustCompile(`^lines \d+-\d+(/\d+)?( \(END\)| \d+%)?\s*$`)

// ellipsizedHint begins the line with which systemctl status admits that it has shortened lines.
const ellipsizedHint = "Hint: Some lines were ellipsized"

// removePager returns the lines without what a pager has added, and whether it has cut some of them. The end of etcd's
// lines has the error, so a cut line is often worth nothing.
func removePager(lines []etcdlog.Record) (rest []etcdlog.Record, cut bool) {
	hasPrompt := false
	rest = slices.DeleteFunc(lines, func(l etcdlog.Record) bool {
		isPrompt, isHint := pagerPrompt.MatchString(l.Text), strings.HasPrefix(l.Text, ellipsizedHint)
		hasPrompt, cut = hasPrompt || isPrompt, cut || isHint
		return isPrompt || isHint
	})
	// Without the prompt, one line may end in ">" by chance.
	marked := countCutLines(rest)
	return rest, cut || marked > 1 || marked == 1 && hasPrompt
}

// countCutLines counts the lines that less has marked with ">" in the terminal's last column, which no line exceeds.
func countCutLines(lines []etcdlog.Record) int {
	width, marked := 0, 0
	for _, l := range lines {
		text := strings.TrimRight(l.Text, " \r")
		length := utf8.RuneCountInString(text)
		if length > width {
			width, marked = length, 0
		}
		if length == width && strings.HasSuffix(text, ">") && !strings.HasSuffix(text, "<nil>") {
			marked++
		}
	}
	return marked
}
