package stepkit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Service builds the steps that stop, start and wait for etcd's service.
type Service struct{ *Builder }

// Timeouts of the steps. A large database takes minutes to open, and a learner of 8 GiB longer to fill.
const (
	UnitLimit    = 150 * time.Second // TimeoutStopSec is 90 s by default
	HealthyLimit = 3 * time.Minute
	joinLimit    = 15 * time.Minute
	addLimit     = 45 * time.Second // etcd refuses changes within 5 s of the last
	// tooManyRestarts of the service while we wait for it mean that it will not
	// come up.
	tooManyRestarts = 3
)

// ErrCrashed says that etcd was started and ended again.
var ErrCrashed = errors.New("etcd keeps exiting")

// crashError is ErrCrashed with where and how, in the reader's language.
type crashError struct{ said msg.Msg }

func newCrashError(node string, u nodeops.ServiceFacts) error {
	return &crashError{msg.M("wait.crashed", "node", node, "result", u.Result, "restarts", u.Restarts, "exit", u.ExitStatus)}
}

func (e *crashError) Error() string   { return e.Unwrap().Error() }
func (e *crashError) Unwrap() error   { return msg.Error{Msg: e.said} }
func (e *crashError) Is(t error) bool { return t == ErrCrashed }

// MaskAndStop keeps the service from starting, also after a reboot, stops it, and verifies that no etcd process is
// left. rules are the procedure's own: somebody else may have repaired the cluster since the plan was made (a run
// resumed an hour later, a second operator), and then nothing may be stopped.
func (sb Service) MaskAndStop(node string, rules ...guard.Rule) engine.Step {
	h := sb.Host(node)
	stopped, err := h.Service().ProveStopped()
	show := Quiet(h.Service().Show())
	isStopped := func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		now, err := sb.ReadState(ctx, x, node, show)
		if err != nil || !now.Held {
			return DoneIf(false, err)
		}
		proof, err := x.Try(ctx, node, stopped)
		return DoneIf(proof.Exit == 0, err)
	}
	commands := sb.OnAll(node, h.Service().HoldDown())
	return engine.Step{
		ID: planning.StepID(planning.StepStop, node), Node: node, Effect: remote.Change,
		Title: msg.M("step.stop.title", "node", node), Why: msg.M("step.stop.why"), IfItFails: msg.M("step.stop.fail"),
		Commands: commands,
		Checks:   []engine.NodeCommand{sb.On(node, show, nil), sb.On(node, stopped, err)},
		Guards:   sb.Guards(append(rules, sb.In.RequireIdentity([]string{node}))...),
		Probe:    isStopped,
	}
}

// VerifyStopped proves on all nodes at once what each stop proved for itself:
// from here on data are moved.
func (sb Service) VerifyStopped(node string) engine.Step {
	stopped, err := sb.Host(node).Service().ProveStopped()
	return engine.Step{
		ID: planning.StepID("stopped", node), Node: node, Effect: remote.Read,
		Title: msg.M("step.stopped.title", "node", node), Why: msg.M("step.stopped.why"), IfItFails: msg.M("step.stopped.fail"),
		Commands: []engine.NodeCommand{sb.On(node, stopped, err)},
	}
}

// UnmaskAndStart lets the service start again and starts it, without waiting for it.
func (sb Service) UnmaskAndStart(node string) engine.Step {
	return sb.startStep(planning.StepStart, node, sb.Host(node).Service().LetGoAndStart())
}

// Restart starts the service anew, without waiting for it.
func (sb Service) Restart(node string) engine.Step {
	s := sb.startStep(planning.StepRestart, node, sb.Host(node).Service().Restart())
	s.Guards = append(s.Guards, sb.Guards(guard.RequireMemberDown([]string{node}), guard.RequireWAL([]string{node}))...)
	s.Probe = func(ctx context.Context, _ *engine.Exec) (engine.Probed, error) {
		f, err := sb.Live.Status(ctx)
		// Restarting a member that is down once more does no harm.
		return DoneIf(query.Node(f, node).Endpoint.Healthy, err)
	}
	return s
}

func (sb Service) startStep(id planning.StepKind, node string, start []remote.Command) engine.Step {
	show, commands := Quiet(sb.Host(node).Service().Show()), sb.OnAll(node, start)
	return engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+string(id)+".title", "node", node), Why: msg.M("step." + string(id) + ".why"), IfItFails: msg.M("step." + string(id) + ".fail"),
		Commands: commands,
		Checks:   []engine.NodeCommand{sb.On(node, show, nil)},
		Guards:   sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			now, err := sb.ReadState(ctx, x, node, show)
			return DoneIf(!now.Held && now.Running(), err)
		},
		// A service on which the platform has given up meanwhile is not started any more:
		// whoever mended the cause and resumes would wait for ever.
		Recheck: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			now, err := sb.ReadState(ctx, x, node, show)
			return DoneIf(IsStarted(now), err)
		},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			return sb.WaitStarted(ctx, x, node, show)
		},
	}
}

// WaitStarted waits until the service has a process. That it is healthy is proved by a
// step of its own.
func (sb Service) WaitStarted(ctx context.Context, x *engine.Exec, node string, show remote.Command) error {
	var last nodeops.ServiceFacts
	err := live.Poll(ctx, x, UnitLimit, live.PollInterval, msg.M("wait.unit", "node", node), func(ctx context.Context) (bool, error) {
		now, err := sb.ReadState(ctx, x, node, show)
		if err != nil {
			return false, err
		}
		last = now
		if now.State == nodeops.ServiceFailed {
			return false, newCrashError(node, now)
		}
		return IsStarted(now), nil
	})
	if err != nil && last.Seen() && !errors.Is(err, ErrCrashed) {
		state := cmp.Or(last.Words(), string(last.State)) // The runtime has no word for a pod without a container.
		said := msg.M("wait.service", "unit", last.Name, "node", node, "state", state, "why", engine.Explain(err))
		return fmt.Errorf("%w: %w", msg.Error{Msg: said}, err)
	}
	return err
}

// IsStarted reports whether the service has a process that is not on its way out.
func IsStarted(s nodeops.ServiceFacts) bool { return s.MainPID > 0 && s.Up() }

// ReadState asks for the state of a node's service.
func (sb Service) ReadState(ctx context.Context, x *engine.Exec, node string, show remote.Command) (nodeops.ServiceFacts, error) {
	r, err := x.Run(ctx, node, show)
	if err != nil {
		return nodeops.ServiceFacts{}, err
	}
	s := sb.Host(node).Service().Read(r.Stdout)
	if !s.Seen() {
		return s, fmt.Errorf("%s reported no state for the etcd service", node)
	}
	return s, nil
}

// WaitHealthy waits until the member answers, has a leader and has caught up,
// and shows its log meanwhile.
func (sb Service) WaitHealthy(node string) engine.Step {
	// The limit is part of the plan's hash, so it cannot depend on a database that may grow.
	limit := max(HealthyLimit, collect.AllowForColdRead(sb.In.SnapshotBytes()))
	return sb.waitForNewConfig(sb.waitStep(planning.StepWait, node, limit, func(n nodeops.NodeFacts, f etcdops.Facts) bool {
		return n.Endpoint.Healthy && query.Lag(f, n) <= query.MaxLag
	}))
}

// waitForNewConfig makes a waiting step first collect facts until they have the member's new address, or the config of
// a rebuilt node: the known settings were read before the run changed them. On a busy machine a probe can be cut off
// before it reaches the certificates, without which the member cannot be queried.
func (sb Service) waitForNewConfig(s engine.Step) engine.Step {
	if len(sb.In.Moves()) == 0 && sb.In.Rebuild == nil {
		return s
	}
	wait := s.Do
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		err := sb.Live.PollFacts(ctx, x, HealthyLimit, s.Title, func(f etcdops.Facts, _ etcdops.Verdict) bool {
			n, _ := f.NodeByName(s.Node)
			_, moved := n.Moved()
			return n.Reachable && n.Error == "" && !moved
		})
		if err != nil {
			return err
		}
		return wait(ctx, x)
	}
	return s
}

// WaitCaughtUp waits until the new member answers and has nearly all of the
// leader's log; a learner is never "healthy" in etcd's terms.
func (sb Service) WaitCaughtUp(node string) engine.Step {
	return sb.waitForNewConfig(sb.waitStep(planning.StepCaughtUp, node, joinLimit, func(n nodeops.NodeFacts, f etcdops.Facts) bool {
		return n.Endpoint.Answers && n.Endpoint.LeaderID != "" && query.Lag(f, n) <= query.MaxLag
	}))
}

func (sb Service) waitStep(id planning.StepKind, node string, limit time.Duration, good func(nodeops.NodeFacts, etcdops.Facts) bool) engine.Step {
	journal := sb.Host(node).Service().Follow(0, limit)
	label := sb.In.Label(node)
	return engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Read,
		Title: msg.M("step."+string(id)+".title", "member", label), Why: msg.M("step." + string(id) + ".why"), IfItFails: msg.M("step.wait.fail"),
		Commands: []engine.NodeCommand{sb.On(node, journal, nil)},
		Do: func(ctx context.Context, x *engine.Exec) error {
			ctx, cancel := context.WithTimeout(ctx, limit)
			defer cancel()
			return x.While(ctx, node, journal, func(ctx context.Context) error {
				return sb.pollMember(ctx, x, node, msg.M("wait.healthy", "member", label), good)
			})
		},
	}
}

func (sb Service) pollMember(ctx context.Context, x *engine.Exec, node string, what msg.Msg, good func(nodeops.NodeFacts, etcdops.Facts) bool) error {
	before, since := -1, time.Now()
	return x.Poll(ctx, live.WatchInterval, what, func(ctx context.Context) (bool, error) {
		f, err := sb.Live.Watch(ctx, since)
		if err != nil {
			return false, err
		}
		n, _ := f.NodeByName(node)
		if !n.Reachable {
			return false, nil // the connection may come back; the deadline decides
		}
		if before < 0 {
			before = n.Service.Restarts
		}
		if n.Service.State == nodeops.ServiceFailed || n.Service.Restarts-before >= tooManyRestarts {
			return false, cmp.Or(query.CheckDiskSpace(f, node), newCrashError(node, n.Service))
		}
		return good(n, f), nil
	})
}
