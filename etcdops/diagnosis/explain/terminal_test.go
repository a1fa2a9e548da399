package explain

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/test/testkit/logtest"
)

// colour highlights a random part of each line, with the codes of grep --color=always.
func colour(text string, rng *rand.Rand) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		runes := []rune(line)
		from := rng.IntN(len(runes))
		to := min(from+rng.IntN(12), len(runes)-1)
		fmt.Fprintf(&b, "%s\x1b[01;31m\x1b[K%s\x1b[m\x1b[K%s", string(runes[:from]), string(runes[from:to]), string(runes[to:]))
	}
	return b.String()
}

func TestColourCodesMakeNoDifference(t *testing.T) {
	t.Parallel()
	texts := map[string]string{}
	for _, p := range readPastes(t) {
		texts[p.name] = p.text
	}
	for _, file := range logtest.CaseFiles(t) {
		for i, c := range logtest.ReadCases(t, file) {
			if text := strings.Join(c.Log, "\n"); i%4 == 0 && !strings.Contains(text, "\x1b") {
				texts[file+"/"+c.ID] = text
			}
		}
	}
	// A long text is read as a stream, in parts that may end within a code.
	texts["long"] = strings.Repeat("Feb 12 08:00:00 oak-1 cron[5]: x\n", longText/10) + deniedLine
	for name, text := range texts {
		coloured := colour(text, rand.New(rand.NewPCG(2026, uint64(len(text))))) //nolint:gosec // seeded test input
		if got, want := explainPaste(t, coloured), explainPaste(t, text); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %s %s, want the same answer as without colours, %s %s", name, got.Causes[0].ID, got.Remedy, want.Causes[0].ID, want.Remedy)
		}
	}
}

const deniedLine = `Feb 12 08:00:01 oak-1 etcd[71]: {"level":"fatal","ts":"2026-02-12T08:00:01.100Z","caller":"etcdmain/etcd.go:204",` +
	`"msg":"discovery failed","error":"cannot access data directory: open /var/lib/etcd/.touch: permission denied"}` + "\n"

func TestLinesCutByAPagerAreNamed(t *testing.T) {
	t.Parallel()
	cut := deniedLine[:99] + ">\n"
	for name, c := range map[string]struct {
		text  string
		isCut bool
	}{
		"with the pager's prompt":      {cut + "lines 1-20/20 (END)\n", true},
		"the middle of a log":          {cut + "lines 21-40\n", true},
		"without the prompt":           {cut + cut, true},
		"from Windows":                 {strings.ReplaceAll(cut+cut, "\n", "\r\n"), true},
		"systemctl status":             {deniedLine[:70] + "...denied\"}\nHint: Some lines were ellipsized, use -l to show in full.\n", true},
		"whole lines in a pager":       {"Feb 12 08:00:01 oak-1 etcd[71]: hello\nlines 1-1/1 (END)\n", false},
		"Go's nil at the end":          {strings.Repeat("Feb 12 08:00:01 oak-1 etcd[71]: the request has ended with the error <nil>\n", 3), false},
		"below a colleague's question": {strings.Repeat("What is this? ", 10) + "\n" + cut + cut, true},
		"a file in less":               {cut + "etcd.log lines 1-20/20 (END)\n", true},
		"kubectl's table":              {strings.Repeat("etcd-oak-1   0/1   Pending   0   3d   10.5.0.11   oak-1   <none>   <none>\n", 2), false},
		"a shell's prompts":            {"PS C:\\>\nPS C:\\>\n", false},
		"the cause is certain anyway":  {cut + cut + deniedLine, false},
	} {
		a := explainPaste(t, c.text)
		if got := slices.ContainsFunc(a.Causes[0].Do, func(m msg.Msg) bool { return m.ID == "explain.do.uncut" }); got != c.isCut {
			t.Errorf("%s: the lines are called cut: %t, want %t", name, got, c.isCut)
		}
		for _, e := range a.Causes[0].Evidence {
			if strings.Contains(e.Text, "lines 1-") || strings.Contains(e.Text, "lines 21-") {
				t.Errorf("%s: the pager's prompt is evidence: %q", name, e.Text)
			}
		}
		hasWords(t, a)
	}
}
