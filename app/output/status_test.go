package output

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/aymanbagabas/go-udiff"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/workflows/engine"
)

var updateGolden = flag.Bool("golden-update", false, "write the golden files")

// printStatus returns what `novatui status` prints on a terminal of 80 columns for a fault of the lab. To record a new
// fault, break a lab, and run `novatui diagnose --save testdata/faults/FAULT.json.gz`.
func printStatus(t *testing.T, fault, lang string, wide bool) string {
	t.Helper()
	b, err := bundle.Read(t.Context(), "testdata/faults/"+fault+".json.gz")
	testkit.Must(t, err)
	var out strings.Builder
	c := Console{Stdout: &out, Printer: msg.New(lang), Columns: 80, Attended: true, Wide: wide}
	verdict, assessed := b.Diagnose()
	testkit.Must(t, c.WriteStatus(NewDiagnosis(b.Facts, verdict, assessed, c.AdvicePrinter())))
	return out.String()
}

func countRows(screen string) (rows int) {
	for line := range strings.Lines(screen) {
		rows += max(1, (text.Width(strings.TrimSuffix(line, "\n"))+79)/80)
	}
	return rows
}

func TestGoldenStatusFitsOneScreen(t *testing.T) {
	t.Parallel()
	// Nothing is broken in the first two, and only a person can tell whether a dead node will come back.
	withoutCommand := []string{"healthy", "old-backup", "dead-node"}
	faults := []string{"healthy"}
	for _, fault := range lab.Faults() {
		faults = append(faults, fault.Name)
	}
	for _, lang := range msg.Languages {
		var all strings.Builder
		for _, fault := range faults {
			status := printStatus(t, fault, lang, false)
			fmt.Fprintf(&all, "==== %s\n%s\n", fault, status)
			if rows := countRows(status); rows > 24 {
				t.Errorf("%s, %s: %d rows", lang, fault, rows)
			}
			top := strings.Join(strings.SplitAfterN(status, "\n", 7)[:6], "")
			if strings.Contains(top, "\n    novatui ") == slices.Contains(withoutCommand, fault) {
				t.Errorf("%s, %s: the first six lines are\n%s", lang, fault, top)
			}
		}
		file := "testdata/status." + lang + ".txt"
		if *updateGolden {
			testkit.Must(t, os.WriteFile(file, []byte(all.String()), 0o600))
		}
		want, err := os.ReadFile(file) //nolint:gosec // the test's own file
		testkit.Must(t, err)
		if diff := udiff.Unified("golden", "now", string(want), all.String()); diff != "" {
			t.Errorf("%s differs (make golden writes it):\n%s", file, diff)
		}
	}
}

func TestWideStatusLeavesNothingOut(t *testing.T) {
	t.Parallel()
	brief, wide := printStatus(t, "lose-databases", "en", false), printStatus(t, "lose-databases", "en", true)
	for _, part := range []string{"Fixes that were checked", "Snapshots found", "\nmaster-2: corrupt database"} {
		if strings.Contains(brief, part) || !strings.Contains(wide, part) {
			t.Errorf("%q belongs in the wide form only:\n%s\n%s", part, brief, wide)
		}
	}
}

func TestStatusOfAnInterruptedRunOffersOnlyThatRun(t *testing.T) {
	t.Parallel()
	b, err := bundle.Read(t.Context(), "testdata/faults/lose-quorum.json.gz")
	testkit.Must(t, err)
	verdict, assessed := b.Diagnose()
	for name, c := range map[string]struct {
		holder      *Holder
		runs        []engine.RunInfo
		want, avoid string
	}{
		"interrupted": {nil, []engine.RunInfo{{ID: "run-7", Procedure: "salvage", Changed: true, Standing: engine.MustResume}}, "novatui resume run-7", "novatui repair"},
		"elsewhere":   {&Holder{Run: "run-7"}, nil, "Make no manual changes", "Do not"},
		"stale lock":  {&Holder{Run: "run-7", Stale: true}, nil, "Recommended: salvage", "Make no manual changes"},
	} {
		var out strings.Builder
		console := Console{Stdout: &out, Printer: msg.New("en")}
		d := NewDiagnosis(b.Facts, verdict, assessed, console.AdvicePrinter())
		d.Holder, d.Unfinished = c.holder, c.runs
		testkit.Must(t, console.WriteStatus(d))
		if !strings.Contains(out.String(), c.want) || strings.Contains(out.String(), c.avoid) {
			t.Errorf("%s:\n%s", name, &out)
		}
	}
}
