package engine

import (
	"time"

	"github.com/novatui/novatui/remote"
)

// Phases splits the time of steps, in milliseconds.
type Phases struct {
	// Precheck finds out whether a step is already done.
	Precheck int64 `json:"precheck_ms"`
	// Preflight confirms the lease, collects facts and evaluates the guards.
	Preflight int64 `json:"preflight_ms"`
	// Commands lasts from a step's intent to the end of its last command that changes something.
	Commands int64 `json:"commands_ms"`
	// Verification is the rest of such a step.
	Verification int64 `json:"verification_ms"`
	// ReadOnly is the work of steps that change nothing: waiting for etcd, and verifying the cluster.
	ReadOnly int64 `json:"read_only_ms"`
}

// StageTiming is where the time of a stage went, on the node that finished it last. The others did not delay the run.
type StageTiming struct {
	Stage string `json:"stage"`
	Node  string `json:"node"`
	Total int64  `json:"total_ms"`
	Phases
}

// measureStages returns the timing of each stage in the order of the journal. A resumed stage is listed once for each
// attempt. The time between stages is in none of them, so a pause and a wait for approval do not count.
func measureStages(events []Event) []StageTiming {
	var timings []StageTiming
	for i, e := range events {
		if e.Type == StageStarted {
			timings = append(timings, measureStage(e, events[i+1:]))
		}
	}
	return timings
}

func measureStage(start Event, following []Event) StageTiming {
	last := &nodeClock{}
	byNode, acting := map[string]*nodeClock{}, map[string]*nodeClock{}
	for _, e := range following {
		switch e.Type { //nolint:exhaustive // The others end no phase.
		case StageStarted, StageDone, RunResumed, RunStopped:
			return last.finish(start.Stage)
		case CommandEnd: // Its node need not be that of its step.
			if clock := acting[e.Step]; clock != nil && e.Effect != remote.Read {
				clock.charge(&clock.timing.Commands, e.Time)
				last = clock
			}
		case StepProbed, StepSkipped, StepIntent, StepDone, StepFailed:
			if byNode[e.Node] == nil {
				byNode[e.Node] = &nodeClock{timing: StageTiming{Node: e.Node}, began: start.Time}
			}
			last = byNode[e.Node]
			last.endPhase(e)
			if acting[e.Step] = last; last.intent == "" {
				delete(acting, e.Step)
			}
		}
	}
	return last.finish(start.Stage)
}

// nodeClock follows the steps of one node, which run one after the other.
type nodeClock struct {
	timing StageTiming
	began  time.Time
	intent remote.Effect // of the step that acts; empty before its intent
}

func (c *nodeClock) endPhase(e Event) {
	phase := &c.timing.Preflight
	switch {
	case e.Type == StepIntent:
		c.intent = e.Effect
	case c.intent == remote.Read, e.Effect == remote.Read && e.Outcome != OutcomeRefused: // A step that only verifies has no intent.
		phase = &c.timing.ReadOnly
	case c.intent != "":
		phase = &c.timing.Verification
	case e.Type != StepFailed:
		phase = &c.timing.Precheck
	}
	if e.Type == StepDone || e.Type == StepFailed {
		c.intent = ""
	}
	c.charge(phase, e.Time)
}

// charge adds the time since the last event to a phase. A clock that was set back adds nothing.
func (c *nodeClock) charge(phase *int64, until time.Time) {
	elapsed := max(until.Sub(c.began).Milliseconds()-c.timing.Total, 0)
	*phase += elapsed
	c.timing.Total += elapsed
}

func (c *nodeClock) finish(stage string) StageTiming {
	c.timing.Stage = stage
	return c.timing
}
