package runner

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
)

// stateTimeout bounds how long an unreachable node delays the exit.
const stateTimeout = 20 * time.Second

func isPartWay(result engine.Result) bool {
	return slices.Contains([]engine.Outcome{engine.OutcomeInterrupted, engine.OutcomeStopped, engine.OutcomeUnknown}, result.Outcome)
}

// ProbeState prints the state in which a stopped run has left the cluster. A further signal ends the wait for it.
func (r Runner) ProbeState(ctx context.Context, s *session.Session) {
	ctx, stop := WithSignals(context.WithoutCancel(ctx))
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, stateTimeout)
	defer cancel()
	facts, _, err := s.Diagnose(ctx)
	if err != nil || ctx.Err() != nil {
		facts = etcdops.Facts{}
	}
	r.printState(facts)
}

// printState prints what a probe has observed. Zero facts mean that there was none.
func (r Runner) printState(facts etcdops.Facts) {
	if len(facts.Nodes) == 0 {
		r.PrintWrapped(r.AdvicePrinter().T("cmd.left.unknown"))
		return
	}
	var stopped, unknown, sentences []string
	for _, n := range facts.Nodes {
		switch {
		case !n.Reachable && !n.Endpoint.Answers:
			unknown = append(unknown, n.Node)
		case !n.Bare() && !n.Endpoint.Answers && n.Service.State == nodeops.ServiceStopped && len(n.Running) == 0:
			stopped = append(stopped, n.Node)
		}
	}
	if len(stopped) > 0 {
		sentences = append(sentences, r.T("cmd.left.stopped", "nodes", stopped))
	}
	if len(unknown) > 0 {
		sentences = append(sentences, r.T("cmd.left.unseen", "nodes", unknown))
	}
	r.PrintWrapped(strings.Join(append(sentences, r.Printer.S(diagnosis.Diagnose(facts).Headline)), " "))
}
