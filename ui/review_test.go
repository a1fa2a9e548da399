package ui

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
)

// offlineSite lets the planner work from stored facts alone.
type offlineSite struct{ draft.Site }

func (offlineSite) OwnProgram() (none nodeops.OwnProgram) { return none }

// buildLabPlan returns the real plan for the input and basis of a plan.json from a lab: rejoin after the fault
// corrupt-db, or restore after lose-all.
func buildLabPlan(t testing.TB, procedure string) engine.Plan {
	t.Helper()
	file, err := os.Open(filepath.Join("testdata", "plans", procedure+".json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	var stored engine.Plan
	if err := json.NewDecoder(unpacked).Decode(&stored); err != nil {
		t.Fatal(err)
	}
	plan, err := workflows.Rebuild(offlineSite{}, stored)
	if err != nil {
		t.Fatal(err)
	}
	plan.CreatedAt = epoch
	return plan
}

func openReview(t *testing.T, lang string, plan engine.Plan, w, h int) *driver {
	t.Helper()
	d := drive(t, lang, "one-down", w, h, nil).toDiagnose()
	d.m.s.Screens.Push(screens.NewReview(d.m.s, plan, backend.PlanRequest{}))
	return d
}

// countWords returns how many runs of text between spaces have a letter.
func countWords(s string) int {
	return len(slices.DeleteFunc(strings.Fields(s), func(word string) bool { return !strings.ContainsFunc(word, unicode.IsLetter) }))
}

var (
	sentenceEnd = regexp.MustCompile(`[│─\n]|\. | {2,}`)
	nodeName    = regexp.MustCompile(`(master-|etcd)\d`)
)

// findRepeated returns a sentence, or a line of one, that stands twice on a screen, whichever nodes it names.
func findRepeated(screen string) string {
	seen := map[string]bool{}
	for _, part := range sentenceEnd.Split(nodeName.ReplaceAllString(screen, "NODE"), -1) {
		part = strings.TrimFunc(part, func(r rune) bool { return !unicode.IsLetter(r) })
		if seen[part] && countWords(part) >= 5 {
			return part
		}
		seen[part] = true
	}
	return ""
}

func TestPlanScreensRepeatNoSentence(t *testing.T) {
	for _, procedure := range []string{"rejoin", "restore"} {
		plan := buildLabPlan(t, procedure)
		for _, lang := range msg.Languages {
			d := openReview(t, lang, plan, 120, 36)
			var shown []string
			for range plan.Stages {
				shown = append(shown, d.screen())
				d.press("down")
			}
			for _, screen := range append(shown, d.press("enter").screen()) {
				if twice := findRepeated(screen); twice != "" {
					t.Errorf("%q stands twice:\n%s", twice, screen)
				}
			}
		}
	}
}

func TestSourceAndLossShowAtEverySize(t *testing.T) {
	plan := buildLabPlan(t, "restore")
	for _, size := range sizes {
		t.Run(fmt.Sprint(size), func(t *testing.T) {
			d := openReview(t, "en", plan, size.w, size.h)
			for _, key := range []string{"end", "space", "home", "space"} {
				d.press(key).shows("master-1:", ".db.tar.gz", "verified", "writes after", "2026-12-26 12:23:17 UTC", "master-1, master-2, master-3 could not be")
				checkFits(t, d.m.render(), size.w, size.h)
			}
			d.press("enter").shows("All writes after", "(revision 385)", "Data on master-1, master-2, master-3 could not", "Type the cluster name")
		})
	}
}

func TestLineOfNoReturnIsAboveItsStep(t *testing.T) {
	for procedure, label := range map[string]string{"rejoin": "no rollback from here", "restore": "rollback loses new writes"} {
		plan := buildLabPlan(t, procedure)
		d := openReview(t, "en", plan, 120, 36)
		lines := strings.Split(d.screen(), "\n")
		at := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, label) })
		if want := d.m.s.P.S(plan.Stages[plan.NoReturnAt()-1].Title); at < 0 || !strings.Contains(lines[at+1], want) {
			t.Errorf("%q is not right above %q:\n%s", label, want, d.screen())
		}
	}
}

func TestPromptOnlyBeforePastableCommands(t *testing.T) {
	d := openReview(t, "en", buildLabPlan(t, "rejoin"), 80, 24)
	d.hides("if it fails")
	d.press("3").shows("systemctl stop etcd.service", "• block etcd.service from starting", "undo novatui rollback", "if it fails")
	if n := strings.Count(d.screen(), "$ "); n != 1 {
		t.Errorf("%d prompts, want the one before systemctl:\n%s", n, d.screen())
	}
	d.press("4").shows("• etcdctl member remove", "undo none: etcd2's old data")
	d.press("space").shows("10 steps")
}

func TestGoneNodesShareOneReason(t *testing.T) {
	plan := buildLabPlan(t, "restore")
	for _, node := range []string{"master-4", "master-5"} {
		plan.Guards = append(plan.Guards, engine.Finding{
			ID: "gone:" + node, Result: engine.Block, Reason: msg.M("guard.gone.lost", "node", node), Override: guard.GonePhrase(node),
		})
	}
	d := openReview(t, "en", plan, 120, 36)
	d.shows("needs confirmation")
	for range 2 {
		d.shows("master-4, master-5: the node is unreachable")
		if twice := findRepeated(d.screen()); twice != "" {
			t.Errorf("%q stands twice:\n%s", twice, d.screen())
		}
		d.press("enter")
	}
	for _, phrase := range []string{guard.GonePhrase("master-4"), guard.GonePhrase("master-5"), plan.Cluster} {
		d.shows(phrase)
		d.write(phrase)
		d.press("enter")
	}
	if len(d.f.approvals) != 1 || len(d.f.approvals[0].Overrides) != 2 {
		t.Errorf("approvals: %+v", d.f.approvals)
	}
}
