package classroom

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// class are the seats of one session, as the trainer's table works with them.
type class struct {
	console output.Console
	info    backend.ClassInfo
	seats   []Seat
	temps   []string // where each has his lab

	mu    sync.Mutex
	words []drills.Word // what each was told
}

var _ backend.Class = (*class)(nil)

// About implements backend.Class.
func (c *class) About() backend.ClassInfo { return c.info }

// Look implements backend.Class.
func (c *class) Look(context.Context) []backend.Trainee {
	all := make([]backend.Trainee, len(c.seats))
	for i := range all {
		all[i] = c.readTrainee(i)
	}
	return all
}

// readTrainee reads how one is. Whoever has his result is shown with it, until he begins again.
func (c *class) readTrainee(i int) backend.Trainee {
	c.mu.Lock()
	t := backend.Trainee{Word: c.words[i]}
	c.mu.Unlock()
	t.Connected = findLockHolder(c.seats[i].file(seatLock)) != 0
	var err error
	t.Seen, t.Came, err = c.seats[i].ReadProgress()
	if err != nil {
		t.Problem = msg.M("host.unreadable", "why", err.Error())
		return t
	}
	t.Grade = c.info.Judge(t.Attempt)
	done, err := drills.History(c.store(i).HistoryFile())
	if n := len(done); err == nil && n > 0 && (t.Place == drills.PlaceDone || t.Attempt.At.IsZero()) {
		t.Attempt, t.Grade, t.Finished = done[n-1].Attempt, done[n-1].Grade, true
	}
	return t
}

// store returns the drills of a trainee, whose program has the seat as its XDG_STATE_HOME.
func (c *class) store(i int) drill.Store {
	return drill.Store{Dir: session.StateDir(filepath.Join(c.seats[i].Dir, "novatui"))}
}

// updateControl changes what the trainer wants of a trainee.
func (c *class) updateControl(i int, change func(*drills.Word)) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	word := c.words[i]
	change(&word)
	if err := c.seats[i].write(controlFile, word); err != nil {
		return err
	}
	c.words[i] = word
	return nil
}

// refuse says why something cannot be done for a trainee now.
func refuse(id string) error { return msg.Error{Msg: msg.M(id)} }

// Hint implements backend.Class.
func (c *class) Hint(_ context.Context, i int) error {
	t := c.readTrainee(i)
	switch {
	case !t.Connected:
		return refuse("host.no.away")
	case t.Attempt.DecidedMS > 0:
		return refuse("host.no.decided")
	case t.Attempt.Hints >= drills.MostHints:
		return refuse("host.no.more")
	}
	return c.updateControl(i, func(w *drills.Word) { w.Hints++ })
}

// Strike implements backend.Class.
func (c *class) Strike(ctx context.Context, i int) error {
	t := c.readTrainee(i)
	switch {
	case !t.Connected:
		return refuse("host.no.away")
	case t.Place == drills.PlaceStarts:
		return refuse("host.no.lab")
	case t.Place == drills.PlaceRepairs:
		return refuse("host.no.repairs")
	}
	o, there, err := c.store(i).Load()
	if err != nil || !there {
		return errors.Join(refuse("host.no.lab"), err)
	}
	l, err := lab.Open(o.Lab)
	if err != nil {
		return fmt.Errorf("injecting the fault again: %w", err)
	}
	for _, fault := range c.info.Faults {
		if err := l.Break(ctx, fault.Name, fault.Nodes...); err != nil {
			return fmt.Errorf("injecting the fault again: %w", err)
		}
	}
	return c.updateControl(i, func(w *drills.Word) { w.Strikes++ })
}

// Pause implements backend.Class.
func (c *class) Pause(_ context.Context, i int, paused bool) error {
	return c.updateControl(i, func(w *drills.Word) { w.Paused = paused })
}

// End implements backend.Class.
func (c *class) End(ctx context.Context, i int) error {
	err := c.updateControl(i, func(w *drills.Word) { w.Ended = true })
	c.seats[i].evict(ctx)
	return errors.Join(err, c.removeLabs(ctx, i))
}

// removeLabs takes down whatever lab a trainee has, also one that was not finished.
func (c *class) removeLabs(ctx context.Context, i int) error {
	labs, err := filepath.Glob(filepath.Join(c.temps[i], "novatui-lab-*"))
	if err != nil {
		return fmt.Errorf("finding the lab of %s: %w", c.info.Trainees[i].Name, err)
	}
	for _, dir := range labs {
		if errLab := lab.Cleanup(ctx, dir); errLab != nil && !errors.Is(errLab, fs.ErrNotExist) && !errors.Is(errLab, lab.ErrNoLab) {
			err = errors.Join(err, fmt.Errorf("stopping the lab of %s: %w", c.info.Trainees[i].Name, errLab))
		}
	}
	return errors.Join(err, c.store(i).Forget())
}

// endAll sends everybody home.
func (c *class) endAll(ctx context.Context) error {
	return errors.Join(remote.Each(c.seats, func(i int, _ Seat) error { return c.End(ctx, i) })...)
}

// newSeat lays the folder of a trainee, and gives the line that lets his key in.
func (c *class) newSeat(i int, o Assignment, dir, key string) (line string, err error) {
	name := fmt.Sprintf("trainee-%d", i+1)
	place := Seat{filepath.Join(dir, name)}
	o.Temp = filepath.Join(filepath.Dir(key), strconv.Itoa(i+1))
	if err := errors.Join(os.Mkdir(place.Dir, 0o700), os.Mkdir(o.Temp, 0o700)); err != nil {
		return "", fmt.Errorf("making a seat: %w", err)
	}
	if err := place.write(assignmentFile, o); err != nil {
		return "", err
	}
	public, err := newTraineeKey(key, name)
	if err != nil {
		return "", err
	}
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("locating the novatui binary: %w", err)
	}
	c.seats, c.temps = append(c.seats, place), append(c.temps, o.Temp)
	return formatKeyLine("exec "+remote.Quote(self)+" drill host seat "+remote.Quote(place.Dir), public), nil
}

// Results is a session in the JSON of `novatui drill host -o json`.
type Results struct {
	Schema   string        `json:"schema"`
	Drill    string        `json:"drill"`
	At       time.Time     `json:"at"`
	Trainees []traineeJSON `json:"trainees"`
}

type traineeJSON struct {
	Name string `json:"name"`
	Came bool   `json:"came"`
	// Finished: the result is one that he was shown. Otherwise it is how far he got.
	Finished bool           `json:"finished"`
	Attempt  drills.Attempt `json:"attempt"`
	Grade    drills.Grade   `json:"grade"`
}

// writeResults prints how everybody did, and keeps it with the session.
func (c *class) writeResults(dir string, began time.Time, asJSON bool) error {
	session := Results{Schema: "novatui/drill-host/v1", Drill: c.info.Name, At: began.UTC()}
	for i := range c.seats {
		session.Trainees = append(session.Trainees, c.readResult(i))
	}
	b, err := json.MarshalIndent(session, "", "  ")
	if err != nil {
		return fmt.Errorf("saving the results: %w", err)
	}
	file := filepath.Join(dir, "results.json")
	if err := engine.WriteFile(file, append(b, '\n')); err != nil {
		return err
	}
	c.console.Printf("%s", c.console.T("host.kept", "file", file))
	if asJSON {
		return output.WriteJSON(c.console.Stdout, session)
	}
	return c.writeTable(session.Trainees, filepath.Base(file))
}

// writeTable prints a row for each trainee. A session cannot be repeated with -o wide, so the hint names its file.
func (c *class) writeTable(trainees []traineeJSON, file string) error {
	t := output.Table{Hint: c.console.T("cmd.table.see-file", "file", file), Columns: []output.Column{
		{Title: c.console.T("host.col.who")},
		{Title: c.console.T("host.col.cause")},
		{Title: c.console.T("host.col.way")},
		{Title: c.console.T("host.col.hints"), Right: true, Drop: 2},
		{Title: c.console.T("host.col.decided"), Right: true, Drop: 1},
		{Title: c.console.T("host.col.healthy"), Right: true, Drop: 3},
		{Title: c.console.T("cmd.drill.col.result")},
	}}
	for _, r := range trainees {
		t.Add(c.formatRow(c.info.Scenario, r)...)
	}
	return c.console.WriteTable(t)
}

// readResult is the last one of a trainee, or else how far he got.
func (c *class) readResult(i int) traineeJSON {
	t := c.readTrainee(i)
	r := traineeJSON{Name: c.info.Trainees[i].Name, Came: t.Came, Finished: t.Finished, Attempt: t.Attempt, Grade: t.Grade}
	if done, err := drills.History(c.store(i).HistoryFile()); err == nil && len(done) > 0 {
		last := done[len(done)-1]
		r.Finished, r.Attempt, r.Grade = true, last.Attempt, last.Grade
	}
	return r
}

func (c *class) formatRow(s drills.Scenario, r traineeJSON) []string {
	took := func(ms int64) string {
		if ms == 0 {
			return ""
		}
		return text.Clock(time.Duration(ms) * time.Millisecond)
	}
	a := r.Attempt
	answer := func(said string, right []string) string {
		switch {
		case a.DecidedMS == 0:
			return ""
		case said == "":
			return c.console.T("host.unsure")
		case slices.Contains(right, said):
			return c.console.T("host.right")
		}
		return c.console.T("host.wrong")
	}
	result := c.console.T("host.result.never")
	switch {
	case r.Finished && r.Grade.Passed:
		result = c.console.T("cmd.drill.passed", "points", r.Grade.Points)
	case r.Finished:
		result = c.console.T("host.result.failed", "points", r.Grade.Points)
	case r.Came:
		result = c.console.T("host.result.open", "points", r.Grade.Points)
	}
	return []string{r.Name, answer(a.Cause, s.Causes), answer(a.Procedure, s.Repairs), strconv.Itoa(a.Hints), took(a.DecidedMS), took(a.RecoveredMS), result}
}
