package engine

import (
	"cmp"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
)

// Status is what is known of a step.
type Status string

// The states of a step. A step whose intent is journalled and whose result is
// not is StatusUnknown: only reality can tell.
const (
	StatusPending Status = "pending"
	StatusDone    Status = "done"
	StatusSkipped Status = "skipped" // it was done already
	StatusNotDone Status = "not-done"
	StatusFailed  Status = "failed"
	StatusUnknown Status = "unknown"
)

// Finished reports whether the step needs nothing more.
func (s Status) Finished() bool { return s == StatusDone || s == StatusSkipped }

// StepState is what the events say of one step.
type StepState struct {
	Status         Status
	Started, Ended time.Time
	// FirstDone is when the step first ended well. A resume may repeat it.
	FirstDone time.Time
	// FirstIntent is when its action was first about to begin; zero if the step was only found done.
	FirstIntent time.Time
	// Error is why it failed, Why the same in words for people.
	Error string
	Why   msg.Msg
	// Runs is how often Do was begun, and Effect what it was to have.
	Runs   int
	Effect remote.Effect
}

// State is what the events of a run add up to.
type State struct {
	Run, Hash, Version string
	Approval           Approval
	// Taken: some of it was written by another machine. Typed is then the part of Approval that
	// holds on this one.
	Taken            bool
	Typed            Approval
	Started, Updated time.Time
	Ended            time.Time // zero while it runs, or after a crash
	Outcome          Outcome   // empty while it runs, or after a crash
	// Error is what the run ended with. Why is that of the step that failed first, in
	// words for people; zero where no step did.
	Error string
	Why   msg.Msg
	// Whys are those of all steps that failed, also where a later try went well.
	Whys []msg.Msg
	// Stage is the last stage that was begun; StagesDone those that ended well.
	Stage      string
	StagesDone []string
	Steps      map[string]StepState
	Values     map[string]string
	// JobsOver are the keys of the jobs whose end was seen (Event.Job).
	JobsOver map[string]bool
	// Changed says that something may have been changed.
	Changed bool
	// Begun says that a step's Do was begun, of whatever effect.
	Begun bool
	// Overtaken says why the run was closed although it did not end: the cluster was
	// repaired without it.
	Overtaken msg.Msg
	Resumes   int
	// Breaks are the failures, stops and resumes, in their order.
	Breaks  []Break
	LastSeq uint64
	// Timing says where the time of each stage went.
	Timing []StageTiming
}

// Break is an event at which a run did not simply go on. A crash is a RunStopped without an Outcome, at the last event before it.
type Break struct {
	Time    time.Time
	Type    EventType
	Outcome Outcome
	Step    string
	Why     msg.Msg
}

// noteBreak takes in an event before anything else does.
func (s *State) noteBreak(e Event) {
	if (e.Type == RunResumed || e.Type == RunOvertaken) && s.Outcome == "" {
		s.Breaks = append(s.Breaks, Break{Time: s.Updated, Type: RunStopped})
	}
	switch e.Type {
	case StepFailed:
		s.Breaks = append(s.Breaks, Break{Time: e.Time, Type: e.Type, Step: e.Step, Why: e.Why()})
	case RunOvertaken:
		s.Breaks = append(s.Breaks, Break{Time: e.Time, Type: e.Type, Why: e.Text})
	case RunStopped, RunResumed:
		s.Breaks = append(s.Breaks, Break{Time: e.Time, Type: e.Type, Outcome: e.Outcome})
	default:
	}
}

// Step is the state of a step, pending when no event names it.
func (s State) Step(id string) StepState {
	if st, ok := s.Steps[id]; ok {
		return st
	}
	return StepState{Status: StatusPending}
}

// Unknown are the steps whose outcome is not known, sorted.
func (s State) Unknown() []string {
	var all []string
	for id, st := range s.Steps {
		if st.Status == StatusUnknown {
			all = append(all, id)
		}
	}
	slices.Sort(all)
	return all
}

// Replay adds events up. It is a pure function and takes any events: what
// makes no sense changes nothing.
func Replay(events []Event) State {
	s := State{Steps: map[string]StepState{}, Values: map[string]string{}, JobsOver: map[string]bool{}}
	s.Timing = measureStages(events)
	intent := map[string]remote.Effect{}
	for _, e := range events {
		s.noteBreak(e)
		s.LastSeq = max(s.LastSeq, e.Seq)
		s.Taken = s.Taken || e.Taken
		if !e.Time.IsZero() {
			s.Updated = e.Time
		}
		s.run(e)
		s.step(e, intent)
	}
	for id, effect := range intent {
		if s.Steps[id].Status == StatusUnknown && effect != remote.Read {
			s.Changed = true
		}
	}
	return s
}

// run takes in what an event says of the run as a whole.
func (s *State) run(e Event) {
	switch e.Type {
	case RunStarted:
		s.Run, s.Hash, s.Version, s.Started = e.Run, e.Hash, e.Version, e.Time
		s.approve(e.Approval, e.Taken)
	case RunResumed:
		s.Resumes++
		s.Version = e.Version
		s.Outcome, s.Error, s.Why, s.Ended = "", "", msg.Msg{}, time.Time{}
		s.approve(e.Approval, e.Taken)
	case StageStarted:
		s.Stage = e.Stage
	case StageDone:
		s.StagesDone = lists.AppendNew(s.StagesDone, e.Stage)
	case ValueSet:
		if checkValue(e.Name, e.Value) == nil {
			s.Values[e.Name] = e.Value
		}
	case CommandStart:
		s.Changed = s.Changed || e.Effect == remote.Change || e.Effect == remote.Destroy
	case CommandEnd:
		if e.Job != "" {
			s.JobsOver[e.Job] = true
		}
	case RunStopped, RunDone:
		s.Outcome, s.Error, s.Why, s.Ended = e.Outcome, e.Error, s.Step(e.Step).Why, e.Time
	case RunOvertaken:
		s.Overtaken = e.Text
	case RunApproved:
		s.Started = e.Time // what was prepared before, while somebody read, is no part of the repair
		s.approve(e.Approval, e.Taken)
	case StepProbed, StepSkipped, StepIntent, StepDone, StepFailed, GuardChecked,
		Note, Warning, WouldRun, Paused, Continued:
	}
}

// approve takes in what was typed. Of what another machine's journal says of that, the name of the
// cluster holds, so that whoever takes a run over can go on with it; a phrase that overrides a
// guard is a decision about people's data, and holds only where it was typed.
func (s *State) approve(a *Approval, taken bool) {
	if a == nil {
		return
	}
	s.Approval.add(*a)
	typed := *a
	if taken {
		typed.Overrides = nil
	}
	s.Typed.add(typed)
}

func (a *Approval) add(more Approval) {
	if more.Confirm != "" {
		a.Confirm = more.Confirm
	}
	for id, phrase := range more.Overrides {
		if a.Overrides == nil {
			a.Overrides = map[string]string{}
		}
		a.Overrides[id] = phrase
	}
}

// step takes in what an event says of its step.
func (s *State) step(e Event, intent map[string]remote.Effect) {
	if e.Step == "" {
		return
	}
	st := s.Step(e.Step)
	switch e.Type {
	case StepProbed:
		// What was intended and not finished stays unknown until a probe
		// has an answer.
		if e.Probed == NotDone && !st.Status.Finished() {
			st.Status = StatusNotDone
		}
	case StepSkipped, StepDone:
		if e.Type == StepSkipped && st.Status.Finished() {
			return // asked again, and still so
		}
		st = st.finished(e)
		// A step that is found done was done by whoever intended it, if this
		// run did.
		s.Changed = s.Changed || rank(intent[e.Step]) > 1
	case StepIntent:
		s.Begun = true
		intent[e.Step] = e.Effect
		st = StepState{
			Status: StatusUnknown, Started: e.Time, FirstDone: st.FirstDone, FirstIntent: cmp.Or(st.FirstIntent, e.Time),
			Runs: st.Runs + 1, Effect: e.Effect,
		}
	case StepFailed:
		st.Status, st.Ended, st.Error, st.Why = StatusFailed, e.Time, e.Error, e.Why()
		s.Whys = append(s.Whys, st.Why)
		if e.Outcome == OutcomeUnknown {
			st.Status = StatusUnknown
		}
		s.Changed = s.Changed || e.Changed
	case RunStarted, RunResumed, StageStarted, StageDone, GuardChecked, CommandStart, CommandEnd,
		ValueSet, Note, Warning, WouldRun, Paused, Continued, RunStopped, RunDone, RunOvertaken, RunApproved:
		return
	}
	s.Steps[e.Step] = st
}

func (st StepState) finished(e Event) StepState {
	st.Status, st.Ended, st.Error, st.Why = StatusDone, e.Time, "", msg.Msg{}
	if st.FirstDone.IsZero() {
		st.FirstDone = e.Time
	}
	if e.Type == StepSkipped {
		st.Status = StatusSkipped
	} else if st.Started.IsZero() {
		st.Started = e.Time
	}
	return st
}
