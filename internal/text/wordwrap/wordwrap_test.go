package wordwrap

import (
	"slices"
	"strings"
	"testing"
)

func TestFill(t *testing.T) {
	for text, want := range map[string][]string{
		"":                     {""},
		"one two three":        {"one two", "three"},
		"a /var/lib/etcd b":    {"a", "/var/lib/etcd", "b"},
		"раз два три":          {"раз два", "три"},
		"世界 世界":                {"世界", "世界"},
		"\x1b[1mone\x1b[m two": {"\x1b[1mone\x1b[m two"},
	} {
		if got := Fill(strings.Fields(text), 7); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

func TestSplit(t *testing.T) {
	for _, c := range []struct {
		text  string
		width int
		want  []string
	}{
		{"", 3, []string{""}},
		{"  a b c", 3, []string{"  a", " b ", "c"}},
		{"abcdef", 3, []string{"abc", "def"}},
		{"世界世", 3, []string{"世", "界", "世"}},
		{"a世b", 1, []string{"a", "世b"}},
	} {
		if got := Split(c.text, c.width); !slices.Equal(got, c.want) {
			t.Errorf("%q in %d cells: %q, want %q", c.text, c.width, got, c.want)
		}
	}
}
