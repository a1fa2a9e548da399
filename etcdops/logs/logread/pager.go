package logread

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
)

var (
	// pagerPrompt matches the last line of a screen of less -M, which journalctl and systemctl start. A file's name may
	// come first.
	pagerPrompt = regexp.MustCompile(`^[> \t]*(\S+ )?lines \d+-\d+(/\d+)?( \(END\)| \d+%)?\s*$`)
	// endsInTag matches a line whose last ">" is its own, as in "<none>" and "<nil>".
	endsInTag = regexp.MustCompile(`<[^<>\s]*>$`)
)

const (
	// ellipsizedHint begins the line with which systemctl status admits that it has shortened lines.
	ellipsizedHint = "Hint: Some lines were ellipsized"
	// minTerminalWidth keeps a shell's prompt from being taken for a cut line.
	minTerminalWidth = 60
)

// removePager returns the lines without what a pager has added, and whether it has cut some of them. The end of a line
// usually has the error, so a cut line is often worth nothing.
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

// countCutLines returns the most lines that end in ">" in one column, as less marks them in the terminal's last one.
func countCutLines(lines []etcdlog.Record) (most int) {
	byWidth := map[int]int{}
	for _, l := range lines {
		text := strings.TrimRight(l.Text, " \r")
		if width := utf8.RuneCountInString(text); width >= minTerminalWidth && strings.HasSuffix(text, ">") && !endsInTag.MatchString(text) {
			byWidth[width]++
			most = max(most, byWidth[width])
		}
	}
	return most
}
