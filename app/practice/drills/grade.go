package drills

import (
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
)

// Attempt is what a trainee has done.
type Attempt struct {
	Drill string    `json:"drill"`
	At    time.Time `json:"at"` // when he began
	// Cause and Procedure are what he committed to, empty where he did not know.
	Cause     string `json:"cause,omitempty"`
	Procedure string `json:"procedure,omitempty"`
	Hints     int    `json:"hints,omitempty"`
	// SeenMS, DecidedMS and RecoveredMS are how long it took until he first opened any evidence, until he committed, and
	// until the cluster was proved healthy; 0 where he did not.
	SeenMS      int64 `json:"seen_ms,omitempty"`
	DecidedMS   int64 `json:"decided_ms,omitempty"`
	RecoveredMS int64 `json:"recovered_ms,omitempty"`
	// Runs are the procedures that he has run, in their order, and Against are those of them that were not what the
	// program recommended at that moment.
	Runs    []string `json:"runs,omitempty"`
	Against []string `json:"against,omitempty"`
	// Proved: the cluster was proved healthy. Lost is how many losses of data the reports name.
	Proved bool `json:"proved"`
	Lost   int  `json:"lost,omitempty"`
	// Restarted is set if a member was restarted during a task. There, Proved means solved, and Lost counts objects.
	Restarted bool `json:"restarted,omitempty"`
	// BackedUp is set once a new backup was saved after the repair.
	BackedUp bool `json:"backed_up,omitempty"`
	// ShortestMS is the estimate in the plan of the best repair; 0 if that was never started.
	ShortestMS int64 `json:"shortest_ms,omitempty"`
}

// OwesBackup reports whether the attempt has replaced the cluster's data, which the earlier backups no longer continue.
func (a Attempt) OwesBackup() bool {
	return !a.BackedUp && slices.ContainsFunc(a.Runs, func(run string) bool { return slices.Contains([]string{"restore", "rebuild", "salvage"}, run) })
}

// CompareWays returns the trainee's steps and time, and the shortest way. formatTime words a duration.
func (s Scenario) CompareWays(a Attempt, formatTime func(time.Duration) string) []msg.Msg {
	if s.Task != "" {
		return nil
	}
	format := func(ms int64) string {
		if ms == 0 {
			return ""
		}
		return formatTime(time.Duration(ms) * time.Millisecond)
	}
	var steps []msg.Msg
	for _, run := range a.Runs {
		steps = append(steps, describeProcedure(run))
	}
	return []msg.Msg{
		msg.M("drill.way.own", "steps", steps, "n", len(steps), "decided", format(a.DecidedMS), "took", format(max(0, a.RecoveredMS-a.DecidedMS))),
		msg.M("drill.way.shortest", "step", describeProcedure(s.Repairs[0]), "took", format(a.ShortestMS)),
	}
}

func describeProcedure(name string) msg.Msg { return titled("ui.procedure."+name, name) }

// Part is one thing that counts.
type Part struct {
	What   msg.Msg `json:"what"`
	Points int     `json:"points"`
	Of     int     `json:"of"`
	Why    msg.Msg `json:"why"`
}

// Grade is what an attempt is worth: diagnosis and repair apart.
type Grade struct {
	Diagnosis []Part `json:"diagnosis"`
	Repair    []Part `json:"repair"`
	Points    int    `json:"points"`
	Passed    bool   `json:"passed"`
}

// What counts how much, of a hundred.
const (
	forCause  = 30
	forChoice = 20
	forProof  = 30
	forCare   = 20
	perHint   = 10
	// forGivenChoice replaces forChoice in a drill on the control plane.
	forGivenChoice = 5
	// enough is passed. Whoever only follows the program reaches fifty.
	enough = 60
)

// Judge grades an attempt.
func (s Scenario) Judge(a Attempt) Grade {
	given := func(ok bool, of int, what, why string, args ...any) Part {
		p := Part{What: msg.M(what), Of: of, Why: msg.M(why+".wrong", args...)}
		if ok {
			p.Points, p.Why = of, msg.M(why+".right", args...)
		}
		return p
	}
	cause := s.DescribeAnswer
	way := describeProcedure
	if s.Task != "" {
		way = s.Task.Describe
	}
	answer, choice := forCause, forChoice
	if s.IsScripted() { // Nearly all of these have the same fix, so one cannot pass without the cause.
		answer, choice = forCause+forChoice-forGivenChoice, forGivenChoice
	}
	var g Grade
	g.Diagnosis = []Part{
		given(slices.Contains(s.ListAnswers(), a.Cause), answer, "drill.part.cause", "drill.cause",
			"said", cause(a.Cause), "right", cause(s.ListAnswers()[0])),
		given(slices.Contains(s.Repairs, a.Procedure), choice, "drill.part.choice", "drill.choice",
			"said", way(a.Procedure), "right", way(s.Repairs[0])),
	}
	sum := 0
	for _, p := range g.Diagnosis {
		sum += p.Points
	}
	if a.Hints > 0 { // no more than there was to win
		g.Diagnosis = append(g.Diagnosis, Part{What: msg.M("drill.part.hints"), Points: -min(sum, a.Hints*perHint), Why: msg.M("drill.hints", "n", a.Hints)})
	}
	needless, lossy := s.replacedNeedlessly(a), s.LoseNothing && a.Lost > 0
	g.Repair = []Part{
		given(a.Proved, forProof, "drill.part.proof", "drill.proof"),
		given(a.Proved && !needless && !lossy, forCare, "drill.part.care", "drill.care", "lost", a.Lost),
	}
	if lossy {
		g.Repair[1].Why = msg.M("drill.care.lost")
	} else if !a.Proved && !needless {
		g.Repair[1].Why = msg.M("drill.care.unproved")
	}
	if s.Task != "" {
		g.Repair = s.Task.judgeOutcome(a)
	}
	for _, p := range slices.Concat(g.Diagnosis, g.Repair) {
		g.Points += p.Points
	}
	g.Passed = g.Points >= enough && a.Proved && !lossy
	return g
}

// replacedNeedlessly reports whether an attempt has replaced data that the scenario's repairs would have kept.
func (s Scenario) replacedNeedlessly(a Attempt) bool {
	// Resuming what a colleague should not have begun counts as beginning it.
	resumed := destructive(s.Begun.Procedure) && !slices.Contains(s.Repairs, Resume) && slices.Contains(a.Against, Resume)
	return resumed || slices.ContainsFunc(a.Against, func(run string) bool { return !slices.Contains(s.Repairs, run) && destructive(run) })
}

// destructive reports whether a procedure replaces data, which costs something where it was not needed.
func destructive(procedure string) bool {
	return slices.Contains([]string{"rejoin", "salvage", "restore", "remove"}, procedure)
}

// titled is the message of an answer; without one the trainee did not know.
func titled(id, given string) msg.Msg {
	if given == "" {
		return msg.M("drill.unsure")
	}
	return msg.M(id)
}
