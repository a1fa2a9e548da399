package untrusted

import (
	"testing"
	"unicode"
	"unicode/utf8"
)

func TestClean(t *testing.T) {
	for in, want := range map[string]string{
		"":                    "",
		"plain\ttext\n":       "plain\ttext\n",
		"привет, 日本":          "привет, 日本",
		"\x1b[2J\x1b]0;x\x07": "␛[2J␛]0;x␇",
		"a\rb\x00c\x7f":       "a␍b␀c␡",
		"\u009b31m":           "\ufffd31m",
		"\xff\xfe":            "\ufffd\ufffd",
		"safe\u202egnp.exe":   "safe\ufffdgnp.exe",
		"a\u200fb\u2066c":     "a\ufffdb\ufffdc",
	} {
		if got := Clean(in); got != want {
			t.Errorf("Clean(%q) = %q, want %q", in, got, want)
		}
	}
}

func FuzzClean(f *testing.F) {
	f.Add("\x1b[31mred\x1b[0m\r\n")
	f.Add("a\u202eb\xff")
	f.Fuzz(func(t *testing.T, s string) {
		got := Clean(s)
		if !utf8.ValidString(got) {
			t.Errorf("%q is not UTF-8", got)
		}
		for _, r := range got {
			if unicode.IsControl(r) && r != '\n' && r != '\t' || isBidi(r) {
				t.Errorf("%q still holds %U", got, r)
			}
		}
		if Clean(got) != got {
			t.Errorf("cleaning %q again changes it", got)
		}
	})
}
