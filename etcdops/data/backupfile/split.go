package backupfile

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/novatui/novatui/internal/text/untrusted"
)

const splitZipMagic = "PK\x07\x08"

// counters are the ways in which split and 7z number parts.
var counters = []struct {
	digits, pattern string
	first           int
}{
	{"abcdefghijklmnopqrstuvwxyz", "[a-z]", 0},
	{"0123456789abcdef", "[0-9a-f]", 0},
	{"0123456789", "[0-9]", 0},
	{"0123456789", "[0-9]", 1},
}

// maxCounterWidth covers a thousand parts. The leading digits of a wider counter count as the name.
const maxCounterWidth = 3

// firstPartName matches the usual names of a first part, but not a date, a time or the number of a rotation.
var firstPartName = regexp.MustCompile(`(^x|[._-]|part)aa+$|(^x|\D\.|part[_-]?)(00+|00+1)$`)

// DetectSplit returns an error if a file is one part of a backup. A part has no mark, so the files beside it decide:
// their names count up, the first is a truncated backup, and the second continues it rather than begins another.
// Without such files only its name can tell.
func DetectSplit(path string, isTruncated func(path string) bool) *UnreadableError {
	if ext := filepath.Ext(path); ext == ".zip" || strings.TrimRight(ext, "0123456789") == ".z" {
		if hasAnyPrefix(readHeadOf(strings.TrimSuffix(path, ext)+".z01"), splitZipMagic) {
			return &UnreadableError{Cause: CauseSplitZip}
		}
	}
	alone := true
	for end := len(path); end > len(path)-len(filepath.Base(path)); end-- {
		if end < len(path) && path[end] != '.' { // An extension may follow the counter.
			continue
		}
		parts, pattern := findLongestSeries(path, end)
		if len(parts) < 2 {
			continue
		}
		alone = false
		if isContinuation(readHeadOf(parts[1])) && hasSizesOfParts(parts[0], parts[1]) && isTruncated(parts[0]) {
			return &UnreadableError{Cause: CauseSplit, parts: pattern}
		}
	}
	if alone && firstPartName.MatchString(filepath.Base(path)) && isTruncated(path) {
		return &UnreadableError{Cause: CauseSplit}
	}
	return nil
}

// isContinuation reports whether a file is neither another backup, nor the message that a failed one has left.
func isContinuation(head []byte) bool {
	const longestMessage = 4000 // A longer text may be a value in a database.
	return !beginsBackup(head) && !isErrorPage(head) && (len(head) > longestMessage || !isText(head))
}

// hasSizesOfParts reports whether the second file is no larger than the first, but for the odd byte of split -n 2.
func hasSizesOfParts(first, second string) bool {
	a, errA := os.Stat(first)
	b, errB := os.Stat(second)
	return errA == nil && errB == nil && b.Size() <= a.Size()+1
}

// findLongestSeries returns the files, with path among them, whose names differ in a counter that ends at path[end].
func findLongestSeries(path string, end int) (longest []string, pattern string) {
	for width := 1; width <= min(end, maxCounterWidth); width++ {
		prefix, suffix := path[:end-width], path[end:]
		for _, c := range counters {
			var series []string
			for n := c.first; ; n++ {
				counter, fits := formatCounter(n, c.digits, width)
				if _, err := os.Stat(prefix + counter + suffix); !fits || err != nil {
					break
				}
				series = append(series, prefix+counter+suffix)
			}
			if len(series) > len(longest) && slices.Contains(series, path) {
				longest, pattern = series, quoteUnlessEmpty(prefix)+strings.Repeat(c.pattern, width)+quoteUnlessEmpty(suffix)
			}
		}
	}
	return longest, pattern
}

func formatCounter(n int, digits string, width int) (counter string, fits bool) {
	text := make([]byte, width)
	for i := range slices.Backward(text) {
		text[i], n = digits[n%len(digits)], n/len(digits)
	}
	return string(text), n == 0
}

func quoteUnlessEmpty(s string) string {
	if s == "" {
		return ""
	}
	return untrusted.Quote(s)
}

// readHeadOf returns the beginning of a regular file, and nothing for any other.
func readHeadOf(path string) []byte {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // it was only read
	return readHead(file)
}
