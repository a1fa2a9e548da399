package workflows

import (
	"encoding/json"
	"fmt"

	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// Opened is a plan with what it was made of. Whatever is to be known of a plan or its run is a method
// of it, so that nobody else reads the plan's JSON.
type Opened struct {
	engine.Plan
	Request planning.Request
	// Before is what the plan rests on.
	Before planning.Stored
	// Book is the decoded Plan.Runbook. It has no steps unless the plan is manual and no guard stops it.
	Book runbook.Runbook
}

// Open reads what a plan was made of.
func Open(p engine.Plan) (Opened, error) {
	o := Opened{Plan: p}
	if err := json.Unmarshal(p.Input, &o.Request); err != nil {
		return o, fmt.Errorf("reading the plan's input: %w", err)
	}
	if err := json.Unmarshal(p.Basis, &o.Before); err != nil {
		return o, fmt.Errorf("reading the plan's facts: %w", err)
	}
	if len(p.Runbook) > 0 {
		if err := json.Unmarshal(p.Runbook, &o.Book); err != nil {
			return o, fmt.Errorf("reading the plan's runbook: %w", err)
		}
	}
	return o, nil
}

// input returns what the plan was made from.
func (o Opened) input() *planning.Input { return planning.NewInput(o.Before, o.Request) }
