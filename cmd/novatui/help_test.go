package main

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"unicode"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/novatui/novatui/assets/msg"
)

// unsaid is an id of the catalogue that was left in a text.
var unsaid = regexp.MustCompile(`help\.[a-z]`)

// TestHelpSpeaksEveryLanguage asks every command for its help in every language:
// no id may be left in it, and each language has its own words. No line may be
// wider than a terminal.
func TestHelpSpeaksEveryLanguage(t *testing.T) {
	for _, lang := range msg.Languages {
		var out bytes.Buffer
		p := &program{}
		root := newRoot(p)
		p.term.lang = lang
		root.SetOut(&out)
		root.InitDefaultHelpCmd()
		var ask func(c *cobra.Command)
		ask = func(c *cobra.Command) {
			out.Reset()
			if err := c.Help(); err != nil {
				t.Fatal(err)
			}
			text := out.String()
			if unsaid.MatchString(text) || !strings.Contains(text, c.UseLine()) {
				t.Errorf("%s: %s --help:\n%s", lang, c.CommandPath(), text)
			}
			first, _, _ := strings.Cut(text, "\n")
			if cyrillic := strings.IndexFunc(first, func(r rune) bool { return unicode.Is(unicode.Cyrillic, r) }) >= 0; cyrillic != (lang == "ru") {
				t.Errorf("%s: %s --help begins with %q", lang, c.CommandPath(), first)
			}
			c.Flags().VisitAll(func(f *pflag.Flag) {
				// pflag counts bytes when it sets its columns.
				if value, _ := pflag.UnquoteUsage(f); strings.IndexFunc(value, func(r rune) bool { return r > unicode.MaxASCII }) >= 0 {
					t.Errorf("%s: %s --%s %s: the value must be ASCII", lang, c.CommandPath(), f.Name, value)
				}
			})
			for line := range strings.SplitSeq(c.Long, "\n") {
				if n := len([]rune(line)); n > 86 {
					t.Errorf("%s: %s --help has a line of %d characters: %s", lang, c.CommandPath(), n, line)
				}
			}
			for _, sub := range c.Commands() {
				ask(sub)
			}
		}
		ask(root)
	}
}

func TestDefaultsAreTranslated(t *testing.T) {
	got := translateDefaults(msg.New("ru"), "a (default 2h0m0s)\nb (default 20s)\nc (default \"live\")\nd (default 1h30m0s)")
	if want := "a (по умолчанию 2h)\nb (по умолчанию 20s)\nc (по умолчанию \"live\")\nd (по умолчанию 1h30m0s)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSwitchesAreListedWithoutAValue(t *testing.T) {
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.Bool("batch", false, "never prompt")
	flags.StringP("output", "o", "", "`FORMAT` of it")
	if got, want := fitFlags(flags.FlagUsages()), "      --batch           never prompt\n  -o, --output FORMAT   FORMAT of it\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
