package rollback

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// setRestoredAside renames what the run had put into place. It looks first whose
// data lie there: as long as the old ones never left their place (they are not
// aside), nothing was put there and nothing is moved.
func (sb Steps) setRestoredAside(node string) engine.Step {
	h, tag := sb.Host(node), sb.In.Undone.Request.Tag
	s := engine.Step{
		ID: planning.StepID("restored-aside", node), Node: node, Effect: remote.Destroy,
		Title: msg.M("step.restored-aside.title", "node", node), Why: msg.M("step.restored-aside.why"), IfItFails: msg.M("step.restored-aside.fail"),
		Guards: sb.Guards(
			guard.RequireStopped(node),
			guard.RequireSaneDataDir([]string{node}),
			sb.In.RequireIdentity([]string{node}),
		),
	}
	dirs := h.StateDirs()
	var paths []string
	for _, d := range dirs {
		mine := nodeops.AsidePath(d, sb.In.Request.Tag)
		paths = append(paths, d.Actual(), nodeops.AsidePath(d, tag), mine+".part")
		move, err := h.MoveAside(d, sb.In.Request.Tag)
		s.Commands = append(s.Commands, sb.On(node, move, err))
	}
	look := sb.Stat(node, paths...)
	s.Checks = []engine.NodeCommand{look}
	// left are the directories that still hold restored data, by index.
	left := func(ctx context.Context, x *engine.Exec) ([]int, error) {
		found, err := stepkit.RunStat(ctx, x, look)
		if err != nil {
			return nil, err
		}
		var which []int
		for i, d := range dirs {
			place, old, half := found[paths[3*i]], found[paths[3*i+1]], found[paths[3*i+2]]
			restored := wasFree(d) || old.Exists()
			if restored && (place.Exists() && !place.Empty || half.Exists()) {
				which = append(which, i)
			}
		}
		return which, nil
	}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		which, err := left(ctx, x)
		return stepkit.DoneIf(len(which) == 0, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		which, err := left(ctx, x)
		if err != nil {
			return err
		}
		for _, i := range which {
			if _, err := x.Run(ctx, node, s.Commands[i].Command); err != nil {
				return err
			}
		}
		return nil
	}
	return s
}

// moveBack renames the old data into their place again. It is of effect Destroy
// although nothing is deleted, as MoveAside is: whose data the node starts with is
// decided here, and asked for by the cluster's name. A directory that was there and
// empty is made again, one that was not there stays away.
func (sb Steps) moveBack(node string) []engine.Step {
	h, tag := sb.Host(node), sb.In.Undone.Request.Tag
	s := engine.Step{
		ID: planning.StepID("back", node), Node: node, Effect: remote.Destroy,
		Title: msg.M("step.back.title", "node", node), Why: msg.M("step.back.why"), IfItFails: msg.M("step.back.fail"),
		Guards: sb.Guards(
			guard.RequireStopped(node),
			sb.In.RequireIdentity([]string{node}),
		),
	}
	var dirs []nodeops.DirFacts
	var paths []string
	for _, d := range h.StateDirs() {
		switch {
		case !d.Exists || d.Empty && d.MountPoint:
			continue
		case d.Empty:
			mk, err := h.MakeDir(d.Actual(), h.DataOwner())
			s.Commands = append(s.Commands, sb.On(node, mk, err))
		default:
			back, err := h.MoveBack(d, tag)
			s.Commands = append(s.Commands, sb.On(node, back, err))
		}
		dirs = append(dirs, d)
		paths = append(paths, d.Actual(), nodeops.AsidePath(d, tag), nodeops.AsidePath(d, tag)+".part")
	}
	if len(dirs) == 0 {
		return nil
	}
	return []engine.Step{sb.DoneWhen(s, paths, func(found stepkit.PathStats) (bool, error) {
		for i, d := range dirs {
			place, old, half := found[paths[3*i]], found[paths[3*i+1]], found[paths[3*i+2]]
			switch {
			case d.Empty: // made again, whatever lies aside: see stillAside
				if !place.Exists() {
					return false, nil
				}
			case old.Exists() || half.Exists():
				return false, nil
			case !place.Exists() || place.HasMember != d.HasMember:
				return false, msg.Error{Msg: msg.M("step.back.gone", "node", node, "place", place.Path, "aside", old.Path)}
			}
		}
		return true, nil
	})}
}

// withdraw takes away what the run has prepared beside the data.
func (sb Steps) withdraw(node string) engine.Step {
	h, tag := sb.Host(node), sb.In.Undone.Request.Tag
	take, err := h.Restorer().Withdraw(tag)
	paths := []string{h.RunDir(tag)}
	for _, d := range h.StateDirs() {
		paths = append(paths, nodeops.StagingPath(d, tag))
	}
	s := engine.Step{
		ID: planning.StepID("withdraw", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.withdraw.title", "node", node), Why: msg.M("step.withdraw.why"), IfItFails: msg.M("step.withdraw.fail"),
		Commands: []engine.NodeCommand{sb.On(node, take, err)},
		Guards:   sb.GuardIdentity(node),
	}
	return sb.DoneWhen(s, paths, func(found stepkit.PathStats) (bool, error) {
		return !slices.ContainsFunc(paths, func(path string) bool { return found[path].Exists() }), nil
	})
}

// proveBack looks at all nodes at once before the first unit is let go: what each
// move proved for itself must hold everywhere.
func (sb Steps) proveBack() engine.Step {
	return engine.Step{
		ID: "data-back", Node: sb.In.Undone.Hosts()[0], Effect: remote.Read,
		Title: msg.M("rollback.stage.data-back"), Why: msg.M("step.data-back.why"), IfItFails: msg.M("step.back.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			if err := x.Refresh(ctx); err != nil {
				return err
			}
			if said := OldDataBack(sb.In).Evaluate(sb.Live.Latest()); said.Status != engine.Pass {
				return msg.Error{Msg: said.Reason}
			}
			return nil
		},
	}
}

// ServiceAsBefore gives the service its state of before the run: let go where the run
// held it down, started where it ran or was being started, stopped where it was down. No
// step where the run did not touch it. A member whose log was gone is let go and not
// started: it kept failing only because another one told it that it belongs to a cluster
// already, and where that one is slower to come up it founds an empty cluster of the same
// identity (seen in the lab, etcd 3.7; docs/dev/etcd.md, "A member whose log is gone").
func (sb Steps) ServiceAsBefore(node string) []engine.Step {
	h, u := sb.Host(node), sb.In.Undone
	was := sb.In.Node(node).Service
	held, restarted := u.HasBegun(planning.StepStop, node), u.HasBegun(planning.StepRestart, node)
	if !held && !restarted {
		return nil
	}
	up := was.Up() && !stoppedForGood(sb.In, node)
	commands := h.Service().Back(was, held, up)
	if len(commands) == 0 {
		if held && isRunningStranger(sb.In, node) {
			return []engine.Step{leaveStrangerMasked(node)}
		}
		return nil // it was down and held before
	}
	show := stepkit.Quiet(h.Service().Show())
	s := engine.Step{
		ID: planning.StepID("unit", node), Node: node, Effect: remote.Change,
		Title: msg.M("step.unit-down.title", "node", node), Why: msg.M("step.unit.why"), IfItFails: msg.M("step.unit.fail"),
		Checks: []engine.NodeCommand{sb.On(node, show, nil)},
		Guards: sb.Guards(
			RequirePossible(sb.In),
			OldDataBack(sb.In),
			RequireHealthy(sb.In),
			sb.In.RequireIdentity([]string{node}),
		),
	}
	switch {
	case up:
		s.Title = msg.M("step.unit-up.title", "node", node)
	case isRunningStranger(sb.In, node):
		s.Title, s.Why = msg.M("step.unit-stranger.title", "node", node), msg.M("step.unit-stranger.why")
	case stoppedForGood(sb.In, node):
		s.Title, s.Why = msg.M("step.unit-gone.title", "node", node), msg.M("step.unit-gone.why")
	}
	s.Commands = sb.OnAll(node, commands)
	stays := h.Service().HeldAfterBack(was, up)
	asBefore := func(now nodeops.ServiceFacts) bool { return now.Held == stays && now.Up() == up }
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		now, err := stepkit.Service(sb).ReadState(ctx, x, node, show)
		return stepkit.DoneIf(asBefore(now), err)
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, stepkit.UnitLimit, live.PollInterval, msg.M("wait.verified"), func(ctx context.Context) (bool, error) {
			now, err := stepkit.Service(sb).ReadState(ctx, x, node, show)
			// What did not work before may end as soon as it is started.
			again := up && now.State == nodeops.ServiceFailed && now.Held == stays
			return asBefore(now) || again, err
		})
	}
	return []engine.Step{s}
}

// leaveStrangerMasked is the step for a static pod, which stays stopped without a command. Earlier versions started it
// under this ID, and their rollbacks can be resumed only if the plan still has the step.
func leaveStrangerMasked(node string) engine.Step {
	return engine.Step{
		ID: planning.StepID("unit", node), Node: node, Effect: remote.Read,
		Title: msg.M("step.unit-stranger.title", "node", node), Why: msg.M("step.unit-stranger.why"), IfItFails: msg.M("step.unit.fail"),
		Do: func(context.Context, *engine.Exec) error { return nil },
	}
}

// stoppedForGood reports whether a rollback does not start the unit again,
// although the platform kept trying to: the member's log was gone, or is of another cluster than the others'.
func stoppedForGood(in *planning.Input, node string) bool {
	n := in.Node(node)
	return n.Service.Up() && n.LacksLog() || isRunningStranger(in, node)
}

// isRunningStranger reports whether a member was up before the run, with the log of another cluster than the others'.
// The members of an empty cluster that served are no strangers, so a rollback brings that cluster back.
func isRunningStranger(in *planning.Input, node string) bool {
	n := in.Node(node)
	return n.Service.Up() && !n.LacksLog() && slices.Contains(diagnosis.Strangers(in.Facts), node)
}

// proveAsBefore ends every rollback: it waits until everything that the run had
// changed is seen to be as it was, and every member that was healthy is. It
// says nothing better of the cluster than was true before.
func (sb Steps) proveAsBefore() engine.Step {
	return engine.Step{
		ID: verify.StepID, Node: sb.In.Undone.Hosts()[0], Effect: remote.Read,
		Title: msg.M("step.prove-before.title"), Why: msg.M("step.prove-before.why"), IfItFails: msg.M("step.prove-before.fail"),
		Recheck: verify.Repeat,
		Do: func(ctx context.Context, x *engine.Exec) error {
			var held []msg.Msg
			var missing msg.Msg
			err := sb.Live.PollFacts(ctx, x, verify.AllowForCluster(sb.In), msg.M("wait.verified"), func(f etcdops.Facts, v etcdops.Verdict) bool {
				held, missing = verifyAsBefore(sb.In, f, v)
				return missing.Zero()
			})
			if err != nil && !missing.Zero() {
				x.Note(missing)
				return fmt.Errorf("not verified: %w: %w", msg.Error{Msg: missing}, err)
			}
			proofs := make([]verify.Proof, len(held))
			for i, m := range held {
				proofs[i] = verify.Proof{Title: m, Result: verify.Proved}
			}
			return errors.Join(err, verify.Record(x, proofs))
		},
	}
}

// verifyAsBefore compares facts with those that the run began with: what holds, and
// the first thing that does not.
func verifyAsBefore(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) (held []msg.Msg, missing msg.Msg) {
	u := in.Undone
	for _, node := range u.Targets() {
		if m := NodeAsBefore(in, f, node); !m.Zero() {
			return nil, m
		}
	}
	for _, node := range u.BegunOn(planning.StepAPIEtcd) {
		if n, _ := f.NodeByName(node); !slices.Equal(n.APIEtcd, in.Node(node).APIEtcd) {
			return nil, msg.M("servers.not-back", "node", node)
		}
	}
	if len(u.BegunOn(planning.StepAside)) > 0 {
		held = append(held, msg.M("proof.rollback.data", "nodes", u.BegunOn(planning.StepAside)))
	} else {
		held = append(held, msg.M("proof.rollback.data-untouched"))
	}
	held = append(held, msg.M("proof.rollback.env"), msg.M("proof.rollback.units"))
	members, missing := membersAsBefore(in, f, v)
	return slices.Concat(held, DescribeNotStarted(in, f), members), missing
}

// DescribeNotStarted names the members that a rollback has left stopped on purpose, by the reason.
func DescribeNotStarted(in *planning.Input, f etcdops.Facts) (said []msg.Msg) {
	var withoutLog, strangers []string
	for _, node := range in.Undone.BegunOn(planning.StepStop) {
		switch {
		case query.Node(f, node).Service.Up():
		case isRunningStranger(in, node):
			strangers = append(strangers, node)
		case stoppedForGood(in, node):
			withoutLog = append(withoutLog, node)
		}
	}
	if len(withoutLog) > 0 {
		said = append(said, msg.M("proof.rollback.not-started", "nodes", withoutLog))
	}
	if len(strangers) > 0 {
		said = append(said, msg.M("proof.rollback.strangers", "nodes", strangers))
	}
	return said
}

// membersAsBefore: who was healthy is, in the same cluster, and who was not is
// named.
func membersAsBefore(in *planning.Input, f etcdops.Facts, v etcdops.Verdict) (held []msg.Msg, missing msg.Msg) {
	u := in.Undone
	var up, silenced, down []string
	for _, was := range u.Verdict.Members {
		if was.Node == "" {
			continue
		}
		now, _ := f.NodeByName(was.Node)
		then := in.Node(was.Node)
		switch {
		case was.Healthy && !now.Endpoint.Healthy && !was.Member.Learner:
			return nil, msg.M("proof.rollback.not-healthy", "member", in.Label(was.Node))
		case was.Healthy && then.Endpoint.ClusterID != now.Endpoint.ClusterID:
			return nil, msg.M("proof.two-clusters", "ids", []string{then.Endpoint.ClusterID, now.Endpoint.ClusterID})
		case now.Endpoint.Healthy:
			up = append(up, in.Label(was.Node))
		case then.Endpoint.Answers && !now.Endpoint.Answers:
			silenced = append(silenced, in.Label(was.Node))
		default:
			down = append(down, in.Label(was.Node))
		}
	}
	if u.Verdict.Quorum.Holds {
		if !v.Quorum.Holds {
			return nil, msg.M("proof.rollback.no-quorum")
		}
		if !slices.Equal(query.MemberIDs(f.Members), query.MemberIDs(u.Facts.Members)) {
			return nil, msg.M("proof.members-differ", "have", query.MemberLabels(f.Members))
		}
		held = append(held, msg.M("proof.rollback.membership"))
	}
	for _, m := range []msg.Msg{
		msg.M("proof.rollback.up", "names", up), msg.M("proof.rollback.silenced", "names", silenced), msg.M("proof.rollback.down", "names", down),
	} {
		if names, _ := m.Args["names"].([]string); len(names) > 0 {
			held = append(held, m)
		}
	}
	return held, msg.Msg{}
}

// isHeldAsBefore reports whether a rollback may leave the service of a node held, or not held.
func isHeldAsBefore(in *planning.Input, node string, isHeld bool) bool {
	was := in.Node(node).Service
	if !in.Undone.HasBegun(planning.StepStop, node) {
		return isHeld == was.Held
	}
	service := in.Host(node).Service()
	if isRunningStranger(in, node) && isHeld == service.HeldAfterBack(was, true) {
		return true // An earlier version may have begun the rollback, and started it.
	}
	return isHeld == service.HeldAfterBack(was, was.Up() && !stoppedForGood(in, node))
}

// NodeAsBefore says what on a node is not as it was, if anything.
func NodeAsBefore(in *planning.Input, f etcdops.Facts, node string) msg.Msg {
	was := in.Node(node)
	n, _ := f.NodeByName(node)
	differs := func(what string) msg.Msg { return msg.M("proof.rollback."+what, "node", node) }
	// A member that is started again and again may have written a database of
	// its own into a directory that was empty, until the run stopped it: what was
	// there must be there. A WAL it writes only once it belongs to a cluster, as
	// what was restored does.
	same := func(then, now bool) bool { return then == now || now && was.Service.Up() }
	data := same(was.Data.Exists, n.Data.Exists) && same(was.Data.HasMember, n.Data.HasMember) &&
		same(was.Data.HasDB, n.Data.HasDB) && was.WAL.HasWAL == n.WAL.HasWAL
	switch {
	case !n.Reachable:
		return msg.M("proof.rollback.unseen", "node", node, "why", n.WhyNot())
	case !data || stillAside(in, n, was.Data):
		return differs("data-differ")
	case n.Env.SHA256 != was.Env.SHA256:
		return differs("env-differs")
	case !isHeldAsBefore(in, node, n.Service.Held):
		return differs("unit-differs")
	case !was.Service.Up() && n.Service.Up():
		return differs("unit-differs")
	}
	return msg.Msg{}
}
