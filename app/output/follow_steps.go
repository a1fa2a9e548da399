package output

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// failureLines is how many of its last lines a failed step shows.
	failureLines = 20
	// A step is slow after slowStep. From then on its notes are printed, with notePause between them.
	slowStep, notePause = 20 * time.Second, 30 * time.Second
)

// stepLine is the one line of a step. It is begun when the step starts, and gets its nodes and its time at the end.
type stepLine struct {
	began, quietUntil time.Time
	// nodes are those on which the step has done something, and isSkipped says that it had nothing to do on some.
	nodes     []string
	isSkipped bool
	// isOpen means that the line has not ended.
	isOpen bool
}

// printSteps writes a line for each step, and whatever the operator must not miss.
func (f *Follower) printSteps(events []engine.Event) {
	notes := f.takeNotes()
	for _, e := range events {
		for ; len(notes) > 0 && !notes[0].Time.After(e.Time); notes = notes[1:] {
			f.printNote(notes[0])
		}
		switch e.Type {
		case engine.RunStarted:
			f.printStart(e)
		case engine.StageStarted:
			f.endLine()
			f.step = stepLine{began: e.Time, quietUntil: e.Time.Add(slowStep), isOpen: true}
			f.write(strings.TrimSpace(f.eventText(e)))
		case engine.StageDone:
			f.finishStep(e.Time)
		case engine.StepIntent, engine.CommandStart:
			if e.Node != "" && !slices.Contains(f.step.nodes, e.Node) {
				f.step.nodes = append(f.step.nodes, e.Node)
			}
		case engine.StepSkipped:
			f.step.isSkipped = true
		case engine.StepFailed:
			f.printFailure(e)
		case engine.RunStopped:
			if f.endLine(); f.HoldsStop {
				f.stop = f.markReplayed(e, f.eventText(e))
			} else {
				f.printLine(f.markReplayed(e, f.eventText(e)))
			}
		case engine.GuardChecked:
			f.printFinding(e)
		default:
			f.printLine(f.markReplayed(e, f.eventText(e)))
		}
	}
	for _, note := range notes {
		f.printNote(note)
	}
}

func (f *Follower) printStart(e engine.Event) {
	line := f.eventText(e)
	if f.console.PlanShown {
		line = f.console.T("cmd.run.started", "run", e.Run)
	}
	f.printLine(f.markReplayed(e, line))
}

func (f *Follower) printLine(line string) {
	if line != "" {
		f.endLine()
		f.write(line + "\n")
	}
}

// endLine makes room for a line that interrupts the step's.
func (f *Follower) endLine() {
	if f.step.isOpen {
		f.step.isOpen = false
		f.write("\n")
	}
}

func (f *Follower) finishStep(now time.Time) {
	if f.step.began.IsZero() { // Its line was not printed, and its time is unknown.
		return
	}
	nodes := slices.DeleteFunc(slices.Clone(f.plan.Nodes), func(node string) bool { return !slices.Contains(f.step.nodes, node) })
	words, took := text.New(f.console.Printer.Lang()), now.Sub(f.step.began)
	duration := words.Short(took)
	if took >= time.Minute {
		duration = words.Duration(took)
	}
	end := f.console.T("cmd.run.step-done", "nodes", nodes, "all", len(nodes) > 1 && len(nodes) == len(f.plan.Nodes), "time", duration)
	if len(nodes) == 0 && f.step.isSkipped {
		end = f.console.T("cmd.run.step-skipped")
	}
	if !f.step.isOpen {
		end = f.console.T("cmd.run.step-continued") + " " + end
	}
	f.step = stepLine{}
	f.write(" " + end + "\n")
}

// printFinding prints what a preflight check finds, unless the plan or an earlier step has said so.
func (f *Follower) printFinding(e engine.Event) {
	g := e.Finding
	isSame := func(known engine.Finding) bool {
		return known.ID == g.ID && known.Result == g.Result && known.Reason.ID == g.Reason.ID
	}
	if g == nil || !g.Stops() && slices.ContainsFunc(slices.Concat(f.plan.Guards, f.findings), isSame) {
		return
	}
	f.findings = append(f.findings, *g)
	f.printLine(f.eventText(e))
}

// printFailure prints the last output of the step's node, or else of the others, and then why it has failed.
func (f *Follower) printFailure(e engine.Event) {
	var all []engine.OutputLine
	for _, node := range f.plan.Nodes {
		lines, _ := f.run.Feed().Output(node, 0, 0)
		all = append(all, slices.DeleteFunc(lines, func(l engine.OutputLine) bool { return l.Time.Before(f.step.began) || l.Time.After(e.Time) })...)
	}
	if own := slices.DeleteFunc(slices.Clone(all), func(l engine.OutputLine) bool { return l.Node != e.Node }); len(own) > 0 {
		all = own
	}
	slices.SortStableFunc(all, func(a, b engine.OutputLine) int { return a.Time.Compare(b.Time) })
	for _, l := range all[max(0, len(all)-failureLines):] {
		f.printLine(f.lineText(l))
	}
	f.printLine(f.eventText(e))
}

// takeNotes returns the new notes of all nodes, the oldest first.
func (f *Follower) takeNotes() (notes []engine.OutputLine) {
	for _, node := range f.plan.Nodes {
		var lines []engine.OutputLine
		lines, f.lines[node] = f.run.Feed().Output(node, f.lines[node], 0)
		notes = append(notes, slices.DeleteFunc(lines, func(l engine.OutputLine) bool { return l.Kind != engine.LineNote })...)
	}
	slices.SortStableFunc(notes, func(a, b engine.OutputLine) int { return a.Time.Compare(b.Time) })
	return notes
}

// printNote prints what a step has achieved, such as the space that it has freed. The engine's notes are progress, which
// only a slow step shows now and then, so that it does not look hung.
func (f *Follower) printNote(note engine.OutputLine) {
	isProgress := strings.HasPrefix(note.Msg.ID, "engine.")
	if note.Time.Before(f.step.began) || isProgress && note.Time.Before(f.step.quietUntil) {
		return
	}
	if f.step.isOpen && workflows.IsServingNote(note.Msg) {
		f.write("; " + f.console.FormatLine(note.Msg))
		return
	}
	f.step.quietUntil = note.Time.Add(notePause)
	f.printLine("  " + f.console.FormatLine(note.Msg))
}
