package drills

import (
	"io/fs"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding/unicode"

	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
)

func ours(t testing.TB) []Scenario {
	t.Helper()
	files, err := fs.Sub(assets.Drills, "drills")
	if err != nil {
		t.Fatal(err)
	}
	all, err := Load(files, "")
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// TestOurDrills: each can be told in both languages, and asks for something that has a name.
func TestOurDrills(t *testing.T) {
	all, incidents := ours(t), 0
	for _, s := range all {
		for _, lang := range []string{"en", "ru"} {
			words, ok := s.Text[lang]
			if !ok {
				t.Errorf("%s has no text in %s", s.Name, lang)
			}
			for line := range strings.Lines(words.Story) {
				if n := len([]rune(line)); n > 110 {
					t.Errorf("%s, %s: a line of %d characters", s.Name, lang, n)
				}
			}
		}
		for _, cause := range slices.Concat(s.ListAnswers(), s.Choices()) {
			if !msg.Known(s.DescribeAnswer(cause).ID) {
				t.Errorf("%s: no cause is called %s", s.Name, cause)
			}
		}
		if choices := s.Choices(); len(choices) != asked || !slices.Contains(choices, s.ListAnswers()[0]) || len(slices.Compact(slices.Sorted(slices.Values(choices)))) != asked {
			t.Errorf("%s gives the choice between %v", s.Name, choices)
		}
		if s.Incident != "" {
			incidents++
		}
	}
	if len(all) < 18 || incidents < 10 {
		t.Errorf("%d drills, %d of them from public incidents", len(all), incidents)
	}
}

// TestGrades: who knows it passes, who only follows the program does not, and each mistake costs something.
func TestGrades(t *testing.T) {
	s := Scenario{Causes: []string{"db-corrupt"}, Repairs: []string{"rejoin"}}
	right := Attempt{Cause: "db-corrupt", Procedure: "rejoin", Runs: []string{"rejoin"}, Proved: true}
	with := func(change func(*Attempt)) Attempt { a := right; change(&a); return a }
	for name, c := range map[string]struct {
		a      Attempt
		points int
		passed bool
	}{
		"all right":         {right, 100, true},
		"another cause":     {with(func(a *Attempt) { a.Cause = "wal-corrupt" }), 70, true},
		"knew nothing":      {with(func(a *Attempt) { a.Cause, a.Procedure = "", "" }), 50, false},
		"three hints":       {with(func(a *Attempt) { a.Hints = 3 }), 70, true},
		"hints and nothing": {with(func(a *Attempt) { a.Cause, a.Procedure, a.Hints = "", "", 3 }), 50, false},
		"a needless one":    {with(func(a *Attempt) { a.Against = []string{"restore"} }), 80, true},
		"a restart first":   {with(func(a *Attempt) { a.Against = []string{"restart"} }), 100, true},
		"not healthy":       {with(func(a *Attempt) { a.Proved = false }), 50, false},
	} {
		if g := s.Judge(c.a); g.Points != c.points || g.Passed != c.passed {
			t.Errorf("%s: %d points, passed %t, want %d, %t", name, g.Points, g.Passed, c.points, c.passed)
		}
	}
}

// TestGoingOnWithAWrongRepair: what a colleague has half done loses data as well when somebody else ends it.
func TestGoingOnWithAWrongRepair(t *testing.T) {
	a := Attempt{Cause: "stopped-by-supervisor", Procedure: Rollback, Proved: true, Against: []string{Resume}}
	for begun, want := range map[string]int{"restore": 80, "restart": 100} {
		s := Scenario{Causes: []string{"stopped-by-supervisor"}, Repairs: []string{Rollback}, Begun: Begun{Procedure: begun}}
		if g := s.Judge(a); g.Points != want {
			t.Errorf("a %s: %d points, want %d", begun, g.Points, want)
		}
	}
}

func TestLosingWritesFailsOnlyWhereNoneMayBeLost(t *testing.T) {
	for _, c := range []struct {
		loseNothing bool
		lost        int
		passed      bool
	}{{true, 0, true}, {true, 1, false}, {false, 1, true}} {
		s := Scenario{Causes: []string{"db-corrupt"}, Repairs: []string{"restore"}, LoseNothing: c.loseNothing}
		if g := s.Judge(Attempt{Cause: "db-corrupt", Procedure: "restore", Proved: true, Lost: c.lost}); g.Passed != c.passed {
			t.Errorf("%+v: passed is %t", c, g.Passed)
		}
	}
}

func TestHistory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "state", "drills.jsonl")
	all := []Scenario{{Name: "a"}, {Name: "b"}, {Name: "c"}}
	next := func() string {
		t.Helper()
		done, err := History(file)
		if err != nil {
			t.Fatal(err)
		}
		s, _ := Next(all, done, false)
		return s.Name
	}
	for _, step := range []struct {
		played string
		passed bool
		next   string
	}{{"a", false, "a"}, {"a", true, "b"}, {"c", true, "b"}, {"b", true, "a"}, {"a", true, "c"}} {
		if err := Keep(file, Result{Attempt: Attempt{Drill: step.played}, Grade: Grade{Passed: step.passed}}); err != nil {
			t.Fatal(err)
		}
		if got := next(); got != step.next {
			t.Errorf("after %s (%t) comes %s, want %s", step.played, step.passed, got, step.next)
		}
	}
}

// TestBadScenario: whoever writes one is told what is wrong with it.
func TestBadScenario(t *testing.T) {
	const good = "level: 1\nfaults: [{name: stop}]\ncauses: [stopped-by-supervisor]\nrepairs: [restart]\ntext: {en: {title: a, goal: b, story: c, debrief: d}}\n"
	for want, text := range map[string]string{
		"":                                   "\ufeff" + strings.ReplaceAll(good, "\n", "\r\n"),
		"level":                              strings.Replace(good, "1", "7", 1),
		"field levle":                        strings.Replace(good, "level", "levle", 1),
		"repairs: none":                      strings.Replace(good, "[restart]", "[]", 1),
		"en lacks":                           strings.Replace(good, ", debrief: d", "", 1),
		"no https://":                        good + "incident: javascript:alert(1)\n",
		"larger than 64":                     good + strings.Repeat("#", mostFile),
		"line 1: invalid YAML":               "{",
		"mine/drill.yaml: the file is empty": "\ufeff",
		"line 2 is not UTF-8":                "#\n# \xc6\xf3\xea\n" + good,
		"line 2 is indented with a tab":      "text:\n\ten: {}\n",
		"task: \"dance\" is not one of":      strings.Replace(good, "faults: [{name: stop}]", "task: dance", 1),
		"cannot be combined":                 good + "task: starvault-sealed\n",
		"causes: this task has":              strings.Replace(good, "faults: [{name: stop}]", "task: starvault-sealed", 1),
		"script: nodes is 0":                 strings.Replace(good, "faults: [{name: stop}]", "script: {inject: x}", 1),
		"script: changed is":                 strings.Replace(good, "faults: [{name: stop}]", "script: {inject: x, nodes: 1, changed: y}", 1),
		"wrong type":                         strings.Replace(good, "1", "one", 1),
	} {
		_, err := Load(fstest.MapFS{"mine/drill.yaml": {Data: []byte(text)}}, "")
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("want %q: %v", want, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, s := range []string{"level: 1", "text: {en: {title: [1]}}", "faults: &a [*a]", "\xff"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Parse(b)
		if err == nil && (len(s.Causes) == 0 || s.In("xx").Title == "") {
			t.Errorf("%q is taken for %+v", b, s)
		}
	})
}

func TestScenarioInOtherForms(t *testing.T) {
	file, err := fs.ReadFile(assets.Drills, "drills/"+ours(t)[0].Name+"/"+File)
	if err != nil {
		t.Fatal(err)
	}
	want, _ := Parse(file)
	text := string(file)
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM).NewEncoder().String(text)
	for name, form := range map[string]string{
		"BOM and CRLF": "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
		"repeated BOM": "\ufeff\ufeff\ufeff" + text,
		"UTF-16":       "\xff\xfe" + utf16,
		"pasted":       strings.Replace(text, ": ", ":\u00a0", 1),
	} {
		if got, err := Parse([]byte(form)); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestGuessingTheFixDoesNotPassOnTheControlPlane(t *testing.T) {
	s := Scenario{Script: Script{Changed: "images"}, Repairs: []string{"fix-cause"}}
	for cause, want := range map[string]int{"images": 100, "host": 55} {
		if g := s.Judge(Attempt{Cause: cause, Procedure: "fix-cause", Proved: true}); g.Points != want || g.Passed != (want == 100) {
			t.Errorf("%s: %+v", cause, g)
		}
	}
}
