// Package runevents turns stored runs into audit events in the Elastic Common Schema (ECS), and sends them to OpenSearch.
// It also searches OpenSearch for them, and for the platform's own security events.
//
// Events are computed from a run's plan and journal. There is no queue, so any run can be sent at any time, and a repair
// never waits for OpenSearch. Commands that handle secrets have no journal, and leave a Record instead.
package runevents

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// Schema is the version of a Document's JSON. It is stored in novatui.schema, because ECS reserves the top level.
const Schema = "novatui/audit/v1"

const (
	ecsVersion = "8.11.0"
	dataset    = "novatui.audit"
	// maxText bounds every text, in bytes: OpenSearch rejects a document with an oversized keyword.
	maxText = 1000
	// maxRunID keeps a document's ID below OpenSearch's limit of 512 bytes.
	maxRunID = 255
)

// Document is one audit event.
type Document struct {
	Timestamp    time.Time    `json:"@timestamp"`
	Message      string       `json:"message"`
	Event        Event        `json:"event"`
	User         User         `json:"user,omitzero"`
	Host         Named        `json:"host,omitzero"`
	Orchestrator Orchestrator `json:"orchestrator"`
	Novatui      Details      `json:"novatui"`
	ECS          ECS          `json:"ecs"`
}

// Event is ECS's field set of that name.
type Event struct {
	ID       string           `json:"id"`
	Sequence uint64           `json:"sequence"`
	Action   engine.EventType `json:"action"`
	Kind     string           `json:"kind"`
	Category []string         `json:"category"`
	Type     []Type           `json:"type"`
	Outcome  Outcome          `json:"outcome"`
	Dataset  string           `json:"dataset"`
}

// Type is a value of event.type.
type Type string

// The types in use.
const (
	Start  Type = "start"
	Change Type = "change"
	Access Type = "access"
	End    Type = "end"
	Info   Type = "info"
)

// Outcome is a value of event.outcome.
type Outcome string

// The only outcomes that ECS allows.
const (
	Success Outcome = "success"
	Failure Outcome = "failure"
	Unknown Outcome = "unknown"
)

// Named is an ECS field set of which only the name is known.
type Named struct {
	Name string `json:"name"`
}

// User is the operator. Under sudo, Effective is the account that novatui ran as.
type User struct {
	Name      string `json:"name"`
	Effective Named  `json:"effective,omitzero"`
}

// Orchestrator names the cluster.
type Orchestrator struct {
	Cluster Named `json:"cluster"`
}

// ECS names the version of ECS.
type ECS struct {
	Version string `json:"version"`
}

// Details are the fields that ECS has no place for.
type Details struct {
	Schema      string `json:"schema"`
	Run         string `json:"run"`
	Procedure   string `json:"procedure"`
	PlanHash    string `json:"plan_hash"`
	Environment string `json:"environment,omitempty"`
	Drill       bool   `json:"drill"`
	// Undoes is the run that a rollback reverts.
	Undoes  string         `json:"undoes,omitempty"`
	Step    string         `json:"step,omitempty"`
	Effect  remote.Effect  `json:"effect,omitempty"`
	Outcome engine.Outcome `json:"outcome,omitempty"`
	Guard   string         `json:"guard,omitempty"`
	// Overridden is set for guards only.
	Overridden *bool `json:"overridden,omitempty"`
	// Operator is nil where the journal does not record one.
	Operator *Operator `json:"operator,omitempty"`
}

// Operator is what the journal records beyond the user's name.
type Operator struct {
	Host string `json:"host,omitempty"`
	// SSHUsers is the login on the event's node, or all logins for an event without a node. It is not keyed by node,
	// because a collector would make an index field of every node name.
	SSHUsers     []string `json:"ssh_users,omitempty"`
	SelfDeclared bool     `json:"self_declared"`
}

// Run is the input of Convert.
type Run struct {
	Plan    engine.Plan
	Journal []engine.Event
	Drill   bool
}

// Convert returns the audit events of a run, in the journal's order. An event depends only on the journal up to its own
// line, so a run in progress can be sent again later.
func Convert(run Run) []Document {
	english := msg.New("en")
	titles := map[string]msg.Msg{}
	for _, stage := range run.Plan.Stages {
		for _, step := range stage.Steps {
			titles[step.ID] = step.Title
		}
	}
	var documents []Document
	var operator *engine.Operator
	for _, e := range run.Journal {
		// A resume by a version that records no operator must not be attributed to the previous one.
		if e.Operator != nil || e.Type == engine.RunResumed {
			operator = e.Operator
		}
		// A later version may resume with steps that the stored plan lacks.
		if e.Type == engine.StepIntent && !e.Text.Zero() {
			titles[e.Step] = e.Text
		}
		title, known := titles[e.Step]
		if !known {
			title = msg.Raw(e.Step)
		}
		if s, audited := summarize(e, run.Plan.Title, title); audited {
			d := newDocument(run, e, s)
			d.Message = cleanText(english.S(s.message), maxText)
			d.setOperator(operator, e.Node)
			documents = append(documents, d)
		}
	}
	return documents
}

// summary is how ECS classifies a line of the journal.
type summary struct {
	typ     Type
	outcome Outcome
	message msg.Msg
}

// summarize classifies a line of the journal, or reports that it is not audited. Messages use titles only: errors and
// the reasons of guards can quote command lines, output and the names of Kubernetes objects.
func summarize(e engine.Event, plan, step msg.Msg) (s summary, audited bool) {
	switch e.Type {
	case engine.RunStarted:
		return summary{Start, Unknown, msg.M("events.run-started", "title", plan)}, true
	case engine.RunResumed:
		return summary{Start, Unknown, msg.M("events.run-resumed", "title", plan)}, true
	case engine.RunApproved:
		return summary{Info, Success, msg.M("events.run-approved", "title", plan)}, true
	case engine.RunDone:
		return summary{End, Success, msg.M("events.run-done", "title", plan)}, true
	case engine.RunStopped:
		return summary{End, mapFailure(e.Outcome), msg.M("events.run-stopped", "title", plan, "outcome", string(e.Outcome))}, true
	case engine.RunOvertaken:
		return summary{End, Unknown, msg.M("events.run-overtaken", "title", plan)}, true
	case engine.StepIntent:
		return summary{Info, Unknown, msg.M("events.step-intent", "title", step)}, e.Effect == remote.Destroy
	case engine.StepDone:
		return summary{Change, Success, step.Done()}, e.Effect != remote.Read
	case engine.StepFailed:
		s = summary{Info, mapFailure(e.Outcome), msg.M("events.step-failed", "title", step, "outcome", string(e.Outcome))}
		if e.Changed {
			s.typ = Change
		}
		return s, true
	case engine.GuardChecked:
		return summarizeGuard(e.Finding)
	default:
		return summary{}, false
	}
}

func summarizeGuard(f *engine.Finding) (s summary, audited bool) {
	switch {
	case f == nil || f.Result == engine.Pass:
		return summary{}, false
	case f.Overridden:
		return summary{Info, Unknown, msg.M("events.check-overridden", "title", f.Title)}, true
	case f.Stops():
		return summary{Info, Failure, msg.M("events.check-blocked", "title", f.Title)}, true
	}
	return summary{Info, Unknown, msg.M("events.check-warned", "title", f.Title)}, true
}

// mapFailure returns ECS's outcome for a step or run that did not complete.
func mapFailure(o engine.Outcome) Outcome {
	switch o {
	case engine.OutcomeFailed, engine.OutcomeRefused, engine.OutcomeStopped, engine.OutcomeLocked:
		return Failure
	default:
		return Unknown
	}
}

func newDocument(run Run, e engine.Event, s summary) Document {
	at := e.Time.UTC()
	d := Document{
		Timestamp: at,
		Event: Event{
			// The time is part of the ID because a resume from a lagging replica uses sequence numbers again.
			ID:       fmt.Sprintf("%s-%d-%s", cleanText(e.Run, maxRunID), e.Seq, at.Format(time.RFC3339Nano)),
			Sequence: e.Seq, Action: e.Type, Kind: "event", Category: []string{"configuration"},
			Type: []Type{s.typ}, Outcome: s.outcome, Dataset: dataset,
		},
		Host:         Named{cleanField(e.Node)},
		Orchestrator: Orchestrator{Named{cleanField(run.Plan.Cluster)}},
		Novatui: Details{
			Schema: Schema, Run: cleanField(e.Run), Procedure: cleanField(run.Plan.Procedure), PlanHash: cleanField(run.Plan.Hash),
			Environment: cleanField(run.Plan.Environment), Drill: run.Drill, Undoes: cleanField(run.Plan.Undoes),
			Step: cleanField(e.Step), Effect: cleanField(e.Effect), Outcome: cleanField(e.Outcome),
		},
		ECS: ECS{ecsVersion},
	}
	if f := e.Finding; f != nil {
		d.Novatui.Guard, d.Novatui.Overridden = cleanField(f.ID), new(f.Overridden)
	}
	return d
}

func (d *Document) setOperator(o *engine.Operator, node string) {
	if o == nil {
		return
	}
	d.User.Name = cleanField(cmp.Or(o.SudoUser, o.User))
	if o.SudoUser != "" {
		d.User.Effective.Name = cleanField(o.User)
	}
	logins := map[string]bool{}
	for name, login := range o.SSHUsers {
		if node == "" || node == name {
			logins[cleanField(login)] = true
		}
	}
	// A journal that came from a node cannot claim to be more than self-declared.
	d.Novatui.Operator = &Operator{Host: cleanField(o.Host), SSHUsers: slices.Sorted(maps.Keys(logins)), SelfDeclared: true}
}

func cleanField[S ~string](s S) S { return S(cleanText(string(s), maxText)) }

// cleanText returns untrusted text as one printable line of at most limit bytes.
func cleanText(s string, limit int) string {
	s = strings.ReplaceAll(remote.Clean(s), "\n", " ")
	if len(s) <= limit {
		return s
	}
	return untrusted.Truncate(s, limit-len(untrusted.Ellipsis))
}
