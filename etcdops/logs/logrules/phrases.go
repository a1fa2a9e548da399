package logrules

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	yaml "go.yaml.in/yaml/v3"
)

// phrases is a list of texts in lower case; in YAML one text can stand without brackets.
type phrases []string

// UnmarshalYAML accepts a string or a list of strings.
func (a *phrases) UnmarshalYAML(n *yaml.Node) error {
	var list []string
	if n.Kind == yaml.ScalarNode {
		list = []string{n.Value}
	} else if err := n.Decode(&list); err != nil {
		return fmt.Errorf("a string or a list of strings: %w", err)
	}
	for _, s := range list {
		*a = append(*a, strings.ToLower(s))
	}
	return nil
}

// allow reports whether a name is in the list. An empty list asks for nothing.
func (a phrases) allow(name string) bool { return len(a) == 0 || slices.Contains(a, name) }

// saidIn reports whether a text in lower case says one of the list. An empty list asks for nothing.
func (a phrases) saidIn(lower string) bool {
	return len(a) == 0 || slices.ContainsFunc(a, func(s string) bool { return says(lower, s) })
}

// more ends a text of a rule behind which a message may go on with other words.
const more = "…"

// says reports whether a text in lower case has a phrase in it, and not a longer message that
// only begins like it: "can only promote a learner member" is another refusal than "can only
// promote a learner member which is in sync with leader". A single word is looked for anywhere.
func says(lower, phrase string) bool {
	phrase, open := strings.CutSuffix(phrase, more)
	last, _ := utf8.DecodeLastRuneInString(phrase)
	open = open || !strings.Contains(phrase, " ") || !isWordy(last)
	for {
		at := strings.Index(lower, phrase)
		if at < 0 {
			return false
		}
		lower = lower[at+len(phrase):]
		if open || !goesOn(lower) {
			return true
		}
	}
}

// goesOn reports whether a message goes on with words. What it ends with may be followed by
// values: a number, a path, an id, what stands in quotes or brackets, or a name with its value.
func goesOn(rest string) bool {
	if next, _ := utf8.DecodeRuneInString(rest); next == '_' || isWordy(next) {
		return true
	}
	rest, ok := strings.CutPrefix(rest, " ")
	end := strings.IndexFunc(rest, func(r rune) bool { return r < 'a' || r > 'z' })
	switch {
	case !ok || rest == "" || end == 0, strings.HasPrefix(rest, "xx"): // People mask IDs and addresses with x.
		return false
	case end < 0:
		return true
	}
	switch rest = rest[end:]; rest[0] {
	case ' ':
		return !strings.HasPrefix(rest, " = ")
	case '.': // of a name such as etcd.example.com
		return len(rest) == 1 || rest[1] == ' '
	}
	return strings.IndexByte(",;'!?)", rest[0]) >= 0
}

func isWordy(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
