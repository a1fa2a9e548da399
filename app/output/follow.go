package output

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// Follower prints a run as it goes.
type Follower struct {
	console Console
	run     interface{ Feed() *engine.Feed }
	plan    engine.Plan
	// JSON prints events as JSON lines.
	JSON bool
	// Outline: only the stages are said, and what goes wrong. The transcripts have the rest.
	Outline bool
	// HoldsStop keeps the line that ends a stopped run for PrintStop, so that the state of the cluster can precede it.
	HoldsStop bool

	// step is the one under way, and findings are those that were printed.
	step     stepLine
	findings []engine.Finding

	stop    string
	cursor  uint64
	lines   map[string]uint64
	working map[string]bool // steps that were begun and have not ended
	writing error           // the first error of stdout; printing then ends
}

// NewFollower returns a Follower that has printed nothing yet.
func NewFollower(c Console, run interface{ Feed() *engine.Feed }, plan engine.Plan, asJSON bool) *Follower {
	return &Follower{console: c, run: run, plan: plan, JSON: asJSON, lines: map[string]uint64{}, working: map[string]bool{}}
}

// Skip leaves out what was shown already.
func (f *Follower) Skip() {
	events, next := f.run.Feed().Since(0, 0)
	f.cursor = next
	for _, e := range events {
		f.track(e)
	}
	for _, node := range f.plan.Nodes {
		_, f.lines[node] = f.run.Feed().Output(node, 0, 0)
	}
}

// SkipTo leaves out the events before a cursor of the feed.
func (f *Follower) SkipTo(cursor uint64) { f.cursor = cursor }

// AnnounceSignal says what a signal leads to, naming the steps under way.
func (f *Follower) AnnounceSignal(id string, s os.Signal) {
	name := signalName(s)
	f.endLine()
	if len(f.working) == 0 {
		f.console.Printf("%s", f.console.T(id+"-none", "signal", name))
		return
	}
	var steps []string
	for step := range f.working {
		steps = append(steps, remote.OneLine(f.console.Printer.S(f.stepTitle(step))))
	}
	slices.Sort(steps)
	f.console.Printf("%s", f.console.T(id, "signal", name, "steps", steps))
}

func signalName(s os.Signal) string {
	if s == os.Interrupt {
		return "Ctrl-C"
	}
	return s.String()
}

// timedLine is one line of output with the time that orders it among the others.
type timedLine struct {
	at   time.Time
	text string
}

// Print writes what is new: a line for each step, or with Verbose the events and the lines of all nodes in their order.
func (f *Follower) Print() {
	events, next := f.run.Feed().Since(f.cursor, 0)
	f.cursor = next
	for _, e := range events {
		f.track(e)
	}
	switch {
	case f.JSON:
		for _, e := range events {
			f.WriteEvent(e)
		}
	case f.Outline:
		for _, e := range events {
			if e.Type == engine.StageStarted || e.Type == engine.StepFailed {
				f.console.Printf("%s", strings.TrimSpace(f.eventText(e)))
			}
		}
	case f.console.Verbose:
		f.printAll(events)
	default:
		f.printSteps(events)
	}
}

func (f *Follower) printAll(events []engine.Event) {
	var all []timedLine
	for _, e := range events {
		if words := f.markReplayed(e, f.eventText(e)); f.HoldsStop && e.Type == engine.RunStopped {
			f.stop = words
		} else if words != "" {
			all = append(all, timedLine{e.Time, words})
		}
	}
	for _, node := range f.plan.Nodes {
		lines, next := f.run.Feed().Output(node, f.lines[node], 0)
		f.lines[node] = next
		for _, l := range lines {
			all = append(all, timedLine{l.Time, f.lineText(l)})
		}
	}
	slices.SortStableFunc(all, func(a, b timedLine) int { return a.at.Compare(b.at) })
	for _, l := range all {
		f.write(l.text + "\n")
	}
}

// PrintStop writes the line that HoldsStop has kept, if any.
func (f *Follower) PrintStop() {
	if f.stop != "" {
		f.write(f.stop + "\n")
	}
}

// markReplayed marks what an earlier part of a resumed run did, which its feed begins with.
// That this part had ended is left out: the run goes on right below.
func (f *Follower) markReplayed(e engine.Event, words string) string {
	switch first := f.run.Feed().FirstSeq(); {
	case e.Seq >= first:
		return words
	case e.Type == engine.RunStopped:
		return ""
	case e.Type == engine.RunStarted:
		return f.console.T("cmd.run.before") + "\n" + words
	}
	return words
}

// track keeps the list of steps under way, and notices a dry run.
func (f *Follower) track(e engine.Event) {
	switch e.Type {
	case engine.RunStarted: // The commands are all that a dry run has to show.
		f.console.Verbose = f.console.Verbose || e.DryRun
	case engine.StepIntent:
		f.working[e.Step] = true
	case engine.StepDone, engine.StepFailed, engine.StepSkipped:
		delete(f.working, e.Step)
	default:
	}
}

// WriteEvent prints an event as a line of JSON.
func (f *Follower) WriteEvent(e engine.Event) {
	b, err := json.Marshal(e)
	if err != nil {
		f.console.Printf("novatui: event %d cannot be printed: %v", e.Seq, err)
		return
	}
	f.write(string(b) + "\n")
}

// write writes to stdout. When nobody reads any more, the run goes on silently:
// the journal and the transcripts have everything.
func (f *Follower) write(s string) {
	if f.writing != nil {
		return
	}
	if _, f.writing = fmt.Fprint(f.console.Stdout, remote.Clean(s)); f.writing != nil {
		f.console.Printf("novatui: writing the output: %v; the run continues", f.writing)
	}
}

// eventText is an event in words; empty for what the lines of the nodes show
// anyway.
func (f *Follower) eventText(e engine.Event) string {
	pr := f.console.Printer
	prefix := ""
	if e.Node != "" {
		prefix = "[" + e.Node + "] "
	}
	switch e.Type {
	case engine.RunStarted:
		return f.console.FormatLine(msg.M("cmd.run.started", "run", e.Run, "title", f.plan.Title))
	case engine.RunResumed:
		return f.console.FormatLine(msg.M("cmd.run.resumed", "run", e.Run, "title", f.plan.Title))
	case engine.StageStarted:
		i := slices.IndexFunc(f.plan.Stages, func(s engine.Stage) bool { return s.ID == e.Stage })
		if i < 0 {
			return ""
		}
		return "\n" + pr.T("cmd.run.stage", "i", i+1, "of", len(f.plan.Stages), "title", f.plan.Stages[i].Title)
	case engine.StepIntent:
		return prefix + "> " + remote.OneLine(pr.S(f.stepTitle(e.Step)))
	case engine.StepSkipped:
		return prefix + pr.T("cmd.run.skipped", "title", f.stepTitle(e.Step))
	case engine.StepFailed:
		return prefix + f.console.FormatLine(msg.M("cmd.run.failed", "title", f.stepTitle(e.Step), "error", e.Why()))
	case engine.GuardChecked:
		return f.guardText(e, prefix)
	case engine.WouldRun:
		return f.wouldText(e, prefix)
	case engine.Warning, engine.Paused, engine.Continued, engine.RunStopped, engine.RunDone, engine.RunOvertaken:
		return prefix + f.console.FormatLine(e.Text)
	case engine.Note, engine.CommandStart, engine.CommandEnd, engine.StepProbed, engine.StepDone, engine.StageDone, engine.ValueSet, engine.RunApproved:
	}
	return ""
}

func (f *Follower) guardText(e engine.Event, prefix string) string {
	g := e.Finding
	if g == nil || g.Result == engine.Pass {
		return ""
	}
	pr := f.console.Printer
	word := pr.T("cmd.guard." + string(g.Result))
	if g.Overridden {
		word = pr.T("cmd.guard.overridden")
	}
	return prefix + remote.OneLine(word+" "+g.ID) + ": " + f.console.FormatLine(g.Reason)
}

func (f *Follower) wouldText(e engine.Event, prefix string) string {
	if e.Line != "" {
		return prefix + "$ " + remote.OneLine(e.Line)
	}
	return prefix + "> " + remote.OneLine(f.console.Printer.S(f.stepTitle(e.Step)))
}

func (f *Follower) stepTitle(id string) msg.Msg {
	if _, step := f.plan.Step(id); step != nil {
		return step.Title
	}
	return msg.Raw(id)
}

// lineText is a line of a node's pane, as short as the wizard has it; the
// transcript has it whole.
func (f *Follower) lineText(l engine.OutputLine) string {
	prefix := "[" + l.Node + "] "
	switch l.Kind {
	case engine.LineCommand:
		if !l.Msg.Zero() { // a script of ours, named by what it does
			return prefix + "$ " + remote.OneLine(f.console.Printer.S(l.Msg))
		}
		return prefix + "$ " + strings.TrimPrefix(l.Text, "$ ")
	case engine.LineNote:
		return prefix + "# " + remote.OneLine(f.console.Printer.S(l.Msg))
	case engine.LineGap:
		return prefix + f.console.T("cmd.run.gap", "n", int(l.Missing)) //nolint:gosec // far below the limit
	case engine.LineOut, engine.LineErr:
		if summary, ok := text.SummarizeJSON(l.Text); ok && f.console.Attended { // The transcript has it in full.
			return prefix + "  " + remote.Clean(summary)
		}
	}
	return prefix + "  " + remote.Clean(text.Compact(l.Text))
}

// longestPause is how long nothing happens in a replay, whatever the run has waited for.
const longestPause = 2 * time.Second

// Frame is what a replay shows at a time. A stage has a marker, to which a player can jump.
type Frame struct {
	at     time.Time
	text   string
	marker string
}

// LoadFrames returns the events of a run and the output of its nodes, in the order in which they came.
func (c Console) LoadFrames(runsDir, id string, plan engine.Plan, events []engine.Event) (all []Frame, err error) {
	f := NewFollower(c, nil, plan, false)
	for _, e := range events {
		one := Frame{at: e.Time, text: remote.Clean(f.eventText(e))}
		if e.Type == engine.StageStarted {
			one.marker = strings.TrimSpace(one.text)
		}
		if one.text != "" {
			all = append(all, one)
		}
	}
	for _, node := range plan.Nodes {
		lines, err := engine.Transcript(runsDir, id, node)
		if err != nil {
			return nil, err //nolint:wrapcheck // it names the file
		}
		for _, l := range lines {
			all = append(all, Frame{at: l.Time, text: f.lineText(l)})
		}
	}
	slices.SortStableFunc(all, func(a, b Frame) int { return a.at.Compare(b.at) })
	return all, nil
}

// Replay prints frames, of which there is at least one, at their own pace times speed.
func (c Console) Replay(ctx context.Context, frames []Frame, speed float64) error {
	last := frames[0].at
	for _, f := range frames {
		if pause := min(f.at.Sub(last), longestPause); pause > 0 {
			if err := ctxio.Sleep(ctx, time.Duration(float64(pause)/speed)); err != nil {
				return fmt.Errorf("replaying: %w", err)
			}
		}
		last = f.at
		if _, err := fmt.Fprintln(c.Stdout, f.text); err != nil {
			return fmt.Errorf("replaying: %w", err)
		}
	}
	return nil
}

// The size of the terminal that a recording is for.
const castWidth, castHeight = 120, 36

// WriteCast writes the recording in the second form of asciinema, a JSON value a line.
func (c Console) WriteCast(frames []Frame, title string, speed float64) error {
	lines := []any{map[string]any{"version": 2, "width": castWidth, "height": castHeight, "timestamp": frames[0].at.Unix(), "title": title}}
	now, last := 0.0, frames[0].at
	for _, f := range frames {
		now += max(0, min(f.at.Sub(last), longestPause).Seconds()/speed)
		last = f.at
		if f.marker != "" {
			lines = append(lines, []any{now, "m", f.marker})
		}
		lines = append(lines, []any{now, "o", strings.ReplaceAll(f.text, "\n", "\r\n") + "\r\n"})
	}
	out := json.NewEncoder(c.Stdout)
	out.SetEscapeHTML(false)
	for _, line := range lines {
		if err := out.Encode(line); err != nil {
			return fmt.Errorf("writing the recording: %w", err)
		}
	}
	return nil
}
