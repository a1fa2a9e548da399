package screens

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// stepRestoredAside is the step of a rollback that renames the restored data directory.
const stepRestoredAside planning.StepKind = "restored-aside"

// RenderRunState returns what stopping the run on the screen would leave.
func (s *Wizard) RenderRunState(w int) []string {
	if e, ok := s.Screens.Top().(*Execute); ok {
		return e.renderState(w)
	}
	return nil
}

// renderState returns where etcd serves, and the step that may still change that.
func (e *Execute) renderState(w int) []string {
	token, state := e.describeState()
	lines := e.s.paint().Wrap(token, state, w)
	if at := slices.IndexFunc(e.live.Nodes, func(n nodeops.NodeFacts) bool { return len(n.Endpoint.Alarms) > 0 }); at >= 0 && e.isStatusCurrent() {
		lines = append(lines, e.s.paint().Wrap(theme.Bad, msg.M("ui.run.state.alarm", "alarms", e.live.Nodes[at].Endpoint.Alarms), w)...)
	}
	if at := e.progress.stage(); at >= 0 && !e.progress.ended && len(e.progress.active) > 0 {
		lines = append(lines, e.s.paint().Wrap(theme.Plain, msg.M("ui.run.state.step", "step", e.progress.plan.Stages[at].Title), w)...)
	}
	return lines
}

// isStatusCurrent reports whether the status is recent, and was asked for after the last step had ended.
func (e *Execute) isStatusCurrent() bool {
	return e.liveErr == nil && e.liveSteps == e.endedSteps && e.s.Now().Sub(e.liveAt) <= silentFor
}

func (e *Execute) describeState() (theme.Token, msg.Msg) {
	var serving, down, unknown []string
	rows := live(e.live)
	for _, row := range rows {
		switch row.state {
		case nodeops.StateNoEtcd:
		case nodeops.StateHealthy:
			serving = append(serving, row.node)
		case nodeops.StateUnreachable, nodeops.StateNoAccess, nodeops.StateUnknown:
			unknown = append(unknown, row.node)
		default:
			down = append(down, row.node)
		}
	}
	for _, m := range e.verdict.Members {
		if m.Node == "" && m.Member.Name != "" {
			unknown = append(unknown, m.Member.Name)
		}
	}
	switch {
	case !e.isStatusCurrent() || len(serving)+len(down) == 0:
		return theme.Warn, msg.M("ui.run.state.unknown")
	case len(serving)+len(unknown) == 0:
		return theme.Bad, msg.M("ui.run.state.down")
	case len(serving) == len(rows) && len(unknown) == 0: // A node without etcd is not among them.
		return theme.Strong, msg.M("ui.run.state.up")
	}
	join := func(nodes []string) string { return strings.Join(nodes, ", ") }
	return theme.Warn, msg.M("ui.run.state.mixed", "serving", join(serving), "down", join(down), "unknown", join(unknown))
}

// recordStepEnd outdates the status, which must not tell of before the step.
func (e *Execute) recordStepEnd(ev engine.Event) {
	e.endedSteps++
	switch kind, node := planning.About(ev.Step); {
	case ev.Type == engine.StepFailed:
	case kind == planning.StepStop:
		e.stoppedAt[node] = e.endedSteps
	case kind == planning.StepStart:
		e.startedAt[node] = e.endedSteps
	case kind == planning.StepAside, kind == stepRestoredAside: // What the member last reported is of the renamed data.
		delete(e.s.seen, node)
	case kind == planning.StepAdd:
		e.addedAt[node] = e.endedSteps
	}
	e.applySteps(e.endedSteps - 1)
}

// applySteps corrects a status that was asked for when the given number of steps had ended. A later step has verified
// that its etcd is down or started, or its member is added, and the next status may wait for seconds on silent members.
func (e *Execute) applySteps(steps int) {
	e.live.Nodes = slices.Clone(e.live.Nodes)
	for i, n := range e.live.Nodes {
		if e.stoppedAt[n.Node] > steps {
			n.Service.State, n.Running, n.Endpoint = nodeops.ServiceStopped, nil, nodeops.EndpointFacts{Asked: true}
		}
		if e.startedAt[n.Node] > max(steps, e.stoppedAt[n.Node]) && n.PlainState() == nodeops.StateStopped {
			n.Service = nodeops.ServiceFacts{Name: n.Service.Name, State: nodeops.ServiceStarting} // Without its earlier failures.
		}
		e.live.Nodes[i] = n
		if _, isListed := e.live.MemberOf(n.Node); !isListed && e.addedAt[n.Node] > steps {
			e.live.Members = append(slices.Clone(e.live.Members), nodeops.Member{Node: n.Node})
		}
	}
}
