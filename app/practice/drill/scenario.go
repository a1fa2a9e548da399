package drill

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/drilltask"
	"github.com/novatui/novatui/assets"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
)

// LoadScenarios reads the scenarios of a folder, or our own.
func LoadScenarios(folder string) ([]drills.Scenario, error) {
	var files fs.FS
	if folder != "" {
		files = os.DirFS(folder)
	} else {
		var err error
		if files, err = fs.Sub(assets.Drills, "drills"); err != nil {
			return nil, fmt.Errorf("reading the drills: %w", err)
		}
	}
	all, err := drills.Load(files, filepath.Base(folder))
	if err != nil {
		return nil, clierr.BadFile(err, msg.M("usage.hint.scenarios"))
	}
	for i, s := range all {
		all[i].Missing = drilltask.FindMissing(s)
	}
	return all, nil
}

// List returns the scenarios of a folder, and the results of all drills.
func (s Store) List(folder string) ([]drills.Scenario, []drills.Result, error) {
	all, err := LoadScenarios(folder)
	if err != nil {
		return nil, nil, err
	}
	done, err := drills.History(s.HistoryFile())
	return all, done, err
}

// List is the JSON of `novatui drill list -o json`.
type List struct {
	Drills []drillJSON `json:"drills"`
	Schema string      `json:"schema"`
}

type drillJSON struct {
	Name     string   `json:"name"`
	Nodes    []string `json:"nodes"`
	Level    int      `json:"level"`
	Title    string   `json:"title"`
	Goal     string   `json:"goal"`
	Incident string   `json:"incident,omitempty"`
	Points   int      `json:"points,omitempty"` // of the best attempt on this machine
	Passed   bool     `json:"passed,omitempty"`
	Missing  []string `json:"missing,omitempty"` // programs that are not in PATH
}

// descriptionWidth is how far the description of a drill or a fault is cut before other columns are hidden.
const descriptionWidth = 40

// WriteList prints the scenarios, each with its best result.
func WriteList(c output.Console, all []drills.Scenario, done []drills.Result, asJSON bool) error {
	best := drills.FindBest(done)
	t := output.Table{Columns: []output.Column{
		{Title: c.T("cmd.drill.col.name")},
		{Title: c.T("cmd.drill.col.level"), Drop: 1}, // The rows are in its order.
		{Title: c.T("cmd.drill.col.what"), CutTo: descriptionWidth},
		{Title: c.T("cmd.drill.col.result"), OmitEmpty: true},
	}}
	list := make([]drillJSON, len(all))
	for i, s := range all {
		words, grade := s.In(c.Printer.Lang()), best[s.Name]
		list[i] = drillJSON{Name: s.Name, Nodes: []string{}, Level: s.Level, Title: words.Title, Goal: words.Goal,
			Incident: s.Incident, Points: grade.Points, Passed: grade.Passed, Missing: s.Missing}
		for _, fault := range s.Faults {
			if fault.Name != "old-backup" { // It only sets the scene.
				list[i].Nodes = append(list[i].Nodes, fault.Nodes...)
				break
			}
		}
		t.Add(s.Name, strconv.Itoa(s.Level), words.Title, formatGrade(c, grade))
	}
	if asJSON {
		return output.WriteJSON(c.Stdout, List{Schema: "novatui/drills/v1", Drills: list})
	}
	if err := c.WriteTable(t); err != nil {
		return err
	}
	printUnavailable(c, all)
	return nil
}

// printUnavailable says which scenarios this machine cannot play, in a line for each reason.
func printUnavailable(c output.Console, all []drills.Scenario) {
	var onMachines []string
	lacking := map[string][]drills.Scenario{} // by how to get the programs
	for _, s := range all {
		if s.Script.NeedsMachines {
			onMachines = append(onMachines, s.Name)
		} else if len(s.Missing) > 0 {
			lacking[findInstallHint(s).ID] = append(lacking[findInstallHint(s).ID], s)
		}
	}
	for _, hint := range slices.Sorted(maps.Keys(lacking)) {
		var programs []string
		for _, s := range lacking[hint] {
			programs = lists.AppendNew(programs, s.Missing...)
		}
		c.PrintWrapped(c.AdvicePrinter().T("drill.unavailable", "names", ListNames(lacking[hint]), "programs", programs, "hint", msg.M(hint)))
	}
	if len(onMachines) > 0 {
		c.PrintWrapped(c.T("drill.needs-machines", "names", onMachines) + ".")
	}
}

func formatGrade(c output.Console, g drills.Grade) string {
	switch {
	case g.Passed:
		return c.T("cmd.drill.passed", "points", g.Points)
	case g.Points > 0:
		return c.T("cmd.drill.failed", "points", g.Points)
	}
	return ""
}

// WriteReport prints the result of the last drill.
func (s Store) WriteReport(c output.Console, folder string, asJSON bool) error {
	done, err := drills.History(s.HistoryFile())
	if err != nil {
		return err
	}
	if len(done) == 0 {
		return msg.WithHint(msg.Error{Msg: msg.M("cmd.drill.no-result")}, msg.M("cmd.drill.hint.no-result"))
	}
	last := done[len(done)-1]
	if asJSON {
		return output.WriteJSON(c.Stdout, last)
	}
	all, err := LoadScenarios(folder)
	if err != nil {
		return err
	}
	return output.WriteText(c.Stdout, "the report", formatReport(c, last, all, done))
}

// formatReport returns a result as Markdown, with what to practise next.
func formatReport(c output.Console, r drills.Result, all []drills.Scenario, done []drills.Result) string {
	var b strings.Builder
	lang := c.Printer.Lang()
	played, isKnown := lists.Find(all, func(s drills.Scenario) bool { return s.Name == r.Drill })
	words := played.In(lang)
	head := "drill.grade.failed"
	if r.Grade.Passed {
		head = "drill.grade.passed"
	}
	took := func(ms int64) string { return c.FormatDuration(time.Duration(ms) * time.Millisecond) }
	fmt.Fprintf(&b, "# %s\n\n%s\n\n**%s**\n%s\n", c.T("cmd.drill.report.title", "title", words.Title), c.T("cmd.drill.report.at", "time", msg.Stamp(r.At), "name", r.Drill),
		c.T(head, "points", r.Grade.Points), c.T("drill.grade.times", "decided", took(r.DecidedMS), "recovered", took(r.RecoveredMS)))
	for _, section := range []struct {
		title string
		parts []drills.Part
	}{{"drill.grade.diagnosis", r.Grade.Diagnosis}, {"drill.grade.repair", r.Grade.Repair}} {
		fmt.Fprintf(&b, "\n## %s\n\n", c.T(section.title))
		for _, part := range section.parts {
			said := fmt.Sprintf("%s: %s (%s)", c.Printer.S(part.What), c.Printer.S(part.Why), c.T("drill.grade.points", "n", part.Points, "of", part.Of))
			b.WriteString(output.WrapItem(said, "- ", output.Width) + "\n")
		}
	}
	if isKnown {
		for _, way := range played.CompareWays(r.Attempt, c.FormatDuration) {
			fmt.Fprintf(&b, "\n%s\n", output.Wrap(c.Printer.S(way), "", output.Width))
		}
		fmt.Fprintf(&b, "\n%s\n", output.Wrap(words.Debrief, "", output.Width))
	}
	if next, ok := drills.Next(all, done, false); ok {
		fmt.Fprintf(&b, "\n%s\n", output.WrapSentence(c.T("cmd.drill.report.next", "name", next.Name, "title", next.In(lang).Title), ""))
	}
	return b.String()
}
