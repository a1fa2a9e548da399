package inventory

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// span is a range in a host's name: m[1:3], m[01:20], rack-[a:c], m[1:9:2].
var span = regexp.MustCompile(`\[([0-9]*|[A-Za-z]):([0-9]+|[A-Za-z])(?::([0-9]+))?\]`)

// letters are in the order of Ansible's ranges.
const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

// expand names the hosts that a pattern stands for, at most so many.
func expand(pattern string, most int) ([]string, msg.Msg) {
	at := span.FindStringSubmatchIndex(pattern)
	if at == nil {
		if strings.ContainsAny(pattern, "[]") {
			return nil, msg.M("source.range", "value", shown(pattern))
		}
		return []string{pattern}, msg.Msg{}
	}
	m := span.FindStringSubmatch(pattern)
	from, to, digits := bounds(m[1], m[2])
	step, err := strconv.Atoi(cmp.Or(m[3], "1"))
	if err != nil || step < 1 || to < from || (to-from)/step >= most {
		return nil, msg.M("source.range", "value", shown(pattern))
	}
	var names []string
	for n := range (to-from)/step + 1 {
		var part string
		if i := from + n*step; digits {
			part = strconv.Itoa(i)
			part = strings.Repeat("0", max(0, zeros(m[1])-len(part))) + part
		} else {
			part = letters[i : i+1]
		}
		more, err := expand(pattern[:at[0]]+part+pattern[at[1]:], most-len(names))
		if !err.Zero() {
			return nil, err
		}
		names = append(names, more...)
	}
	return names, msg.Msg{}
}

// bounds are the ends of a range; an impossible one ends before it begins.
func bounds(a, b string) (from, to int, digits bool) {
	from, errA := strconv.Atoi(cmp.Or(a, "0"))
	to, errB := strconv.Atoi(b)
	switch {
	case errA == nil && errB == nil:
		return from, to, true
	case errA != nil && errB != nil && len(a) == 1 && len(b) == 1:
		return strings.Index(letters, a), strings.Index(letters, b), false
	}
	return 1, 0, false
}

// zeros is the width of numbers that begin with a zero.
func zeros(from string) int {
	if strings.HasPrefix(from, "0") {
		return len(from)
	}
	return 0
}
