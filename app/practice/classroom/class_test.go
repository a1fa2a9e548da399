package classroom

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
)

func TestResultsFit80Columns(t *testing.T) {
	attempt := drills.Attempt{DecidedMS: 754_000, RecoveredMS: 1_900_000, Hints: 3, Procedure: "restore"}
	trainees := []traineeJSON{
		{Name: "trainee-10", Came: true, Attempt: attempt, Grade: drills.Grade{Points: 45}},
		{Name: "trainee-11", Came: true, Finished: true, Attempt: attempt, Grade: drills.Grade{Points: 45}},
		{Name: "trainee-12"},
	}
	for _, lang := range msg.Languages {
		var out strings.Builder
		c := class{console: output.Console{Stdout: &out, Printer: msg.New(lang), Columns: 80}}
		if err := c.writeTable(trainees, "results.json"); err != nil {
			t.Fatal(err)
		}
		lines := strings.Split(out.String(), "\n")
		for _, line := range lines {
			if text.Width(line) > 80 || strings.Contains(line, "-o wide") {
				t.Errorf("%s: %q", lang, line)
			}
		}
		if !strings.HasPrefix(lines[len(trainees)], "trainee-12") {
			t.Errorf("%s: no row for each trainee:\n%s", lang, &out)
		}
	}
}
