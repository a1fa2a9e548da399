package text

import (
	"slices"
	"testing"
)

func TestFill(t *testing.T) {
	for text, want := range map[string][]string{
		"":                     {""},
		"one two  three":       {"one two", "three"},
		"a /var/lib/etcd b":    {"a", "/var/lib/etcd", "b"},
		"on m-1 or --a-b-c":    {"on m-1", "or", "--a-b-c"},
		"раз два три":          {"раз два", "три"},
		"世界 世界":                {"世界", "世界"},
		"\x1b[1mone\x1b[m two": {"\x1b[1mone\x1b[m two"},
	} {
		if got := Fill(text, 7); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}
