package stepkit

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// Operator builds the steps that make requests to OpenShift's operators and wait for them.
type Operator struct {
	*Builder
	// Via is the master that runs oc.
	Via string
}

const (
	operatorEvery = time.Second
	// apiLimit: an API server that is replaced takes up to 135 s to end, and about a minute to start.
	apiLimit = 5 * time.Minute
	// rolloutLimit: a revision takes some minutes on each master, and an encryption needs several revisions.
	rolloutLimit = 90 * time.Minute
	// DefragRest is what the vendor asks for between two members.
	DefragRest = time.Minute
)

// Master returns the command builders of the master that runs oc.
func (sb Operator) Master() nodeops.OpenShift { return sb.Host(sb.Via).OpenShift() }

// readKubernetes reads what Kubernetes and the operators have written. It waits for a member that a rollout restarts.
func (sb Operator) readKubernetes(ctx context.Context, x *engine.Exec) (k etcdops.KubernetesFacts, err error) {
	var last error
	err = live.Poll(ctx, x, apiLimit, operatorEvery, msg.M("wait.healthy", "member", sb.In.Label(sb.Via)), func(ctx context.Context) (bool, error) {
		if k, last = sb.Live.Source.Kubernetes(ctx, sb.Via, 0); last == nil {
			return true, nil
		}
		return false, x.Refresh(ctx) // the last probe may have found it between two manifests, or with other certificates
	})
	if err == nil && !k.Operators.Seen {
		err = msg.Error{Msg: msg.M("openshift.unseen")}
	}
	return k, errors.Join(err, last)
}

// retryOC runs oc until an API server has taken the command, which does the same however often it is run.
func (sb Operator) retryOC(ctx context.Context, x *engine.Exec, c remote.Command) ([]byte, error) {
	var r remote.Result
	err := live.Poll(ctx, x, apiLimit, 3*operatorEvery, msg.M("openshift.wait.api", "node", sb.Via), func(ctx context.Context) (over bool, err error) {
		r, err = x.Try(ctx, sb.Via, c)
		said := string(r.Stderr)
		return r.Exit == 0 || strings.Contains(said, " is invalid") || strings.Contains(said, "already exists"), err
	})
	return r.Stdout, errors.Join(r.Check(sb.Via, c), err)
}

// Request makes a step of a command of oc, which is done when etcd shows its effect.
func (sb Operator) Request(s engine.Step, c engine.NodeCommand, done func(etcdops.KubernetesFacts) bool) engine.Step {
	shows := func(ctx context.Context, x *engine.Exec) (bool, error) {
		k, err := sb.readKubernetes(ctx, x)
		return done(k), err
	}
	s.Node, s.Commands = sb.Via, []engine.NodeCommand{c}
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) { return DoneIf(shows(ctx, x)) }
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		_, err := sb.retryOC(ctx, x, c.Command)
		return err
	}
	s.Verify = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, apiLimit, operatorEvery, s.Title, func(ctx context.Context) (bool, error) { return shows(ctx, x) })
	}
	return s
}

// Await makes a step that waits for the operators.
func (sb Operator) Await(s engine.Step, done func(context.Context, *engine.Exec, etcdops.OperatorFacts) bool) engine.Step {
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		return live.Poll(ctx, x, rolloutLimit, operatorEvery, msg.M("openshift.wait.operators"), func(ctx context.Context) (bool, error) {
			k, err := sb.readKubernetes(ctx, x)
			return err == nil && done(ctx, x, k.Operators), err
		})
	}
	return s
}

// undoOnExit has one step taken back by another when the run ends early, and done again when it goes on.
func undoOnExit(s, back engine.Step) engine.Step {
	s.Recheck, s.Undo = s.Probe, back.Commands
	s.Leave = func(ctx context.Context, x *engine.Exec) error {
		if probed, err := back.Probe(ctx, x); err != nil || probed == engine.Done {
			return err
		}
		return back.Do(ctx, x)
	}
	return s
}

// DisableQuorumGuard switches the quorum guard off, and on again if the run ends early.
func (sb Operator) DisableQuorumGuard() engine.Step {
	return undoOnExit(sb.Request(New("guard-off", sb.Via, remote.Change), sb.On(sb.Via, sb.Master().GuardOff(), nil),
		func(k etcdops.KubernetesFacts) bool { return k.Operators.GuardOff }), sb.EnableQuorumGuard())
}

// EnableQuorumGuard switches the quorum guard on. It chooses its command when it runs: after a restore the overrides
// are those of the snapshot.
func (sb Operator) EnableQuorumGuard() engine.Step {
	h := sb.Master()
	s := sb.Request(New("guard-on", sb.Via, remote.Change), sb.On(sb.Via, h.GuardOn(false), nil),
		func(k etcdops.KubernetesFacts) bool { return !k.Operators.GuardOff })
	s.Commands = append(s.Commands, sb.On(sb.Via, h.GuardOn(true), nil))
	s.Recheck = s.Probe // a run that goes on may have switched the guard off again
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		k, err := sb.readKubernetes(ctx, x)
		if err == nil {
			_, err = sb.retryOC(ctx, x, h.GuardOn(k.Operators.OtherOverrides))
		}
		return err
	}
	return s
}

// DeleteSecrets deletes a member's secrets. It is done when none is left from before the plan, because the operator
// may make them anew at once.
func (sb Operator) DeleteSecrets(node string) engine.Step {
	member, planned := sb.In.Label(node), query.LastRevision(sb.In.Facts)
	c, err := sb.Master().DeleteSecrets(member)
	return sb.Request(New("secrets", node, remote.Change), sb.On(sb.Via, c, err), func(k etcdops.KubernetesFacts) bool {
		return !slices.ContainsFunc(nodeops.SecretsOf(member), func(name string) bool {
			made, there := k.Operators.Secrets[name]
			return there && made <= planned
		})
	})
}

// slotBefore returns the slot for the revision that a component had before its rollout was forced. That all masters
// have that revision proves nothing.
func slotBefore(part string) string { return "revision-before-" + part }

// Redeploy forces a rollout of a part of the control plane.
func (sb Operator) Redeploy(part string) engine.Step {
	reason := "novatui-" + sb.In.Request.Tag
	s := sb.Request(New("redeploy", sb.Via, remote.Change, "part", part), sb.On(sb.Via, sb.Master().Redeploy(part, reason), nil),
		func(k etcdops.KubernetesFacts) bool { return k.Operators.Rollouts[part].Reason == reason })
	s.ID = planning.StepID(planning.StepKind("redeploy-"+part), sb.Via)
	patch := s.Do
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		k, err := sb.readKubernetes(ctx, x)
		if err != nil {
			return err
		}
		if err := x.Set(slotBefore(part), strconv.FormatInt(k.Operators.Rollouts[part].Latest, 10)); err != nil {
			return err
		}
		return patch(ctx, x)
	}
	return s
}

// AwaitRollout waits until all masters have the forced revision, and some of them a healthy member that votes.
func (sb Operator) AwaitRollout(part string, members ...string) engine.Step {
	s := New("rolled-out", sb.Via, remote.Read, "part", part)
	s.ID = planning.StepID(planning.StepKind("rolled-out-"+part), sb.Via)
	return sb.Await(s, func(ctx context.Context, x *engine.Exec, o etcdops.OperatorFacts) bool {
		if r := o.Rollouts[part]; !r.Done || r.Latest <= ReadInt(x, slotBefore(part)) {
			return false
		}
		err := x.Refresh(ctx)
		f, _ := sb.Live.Latest()
		return err == nil && !slices.ContainsFunc(query.Nodes(f, members), func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy || n.Endpoint.Learner })
	})
}

// DeleteNode deletes the Node of a machine that is gone: every rollout would wait for it.
func (sb Operator) DeleteNode(node string) engine.Step {
	name := sb.In.Label(node)
	c, err := sb.Master().DeleteNode(name)
	return sb.Request(New("forget", node, remote.Change), sb.On(sb.Via, c, err), func(k etcdops.KubernetesFacts) bool {
		return !slices.Contains(query.HeartbeatNames(k.Nodes), name)
	})
}

// MoveManifests retires the manifests that the run with a tag took off a node, or puts them back.
func (sb Service) MoveManifests(what, node, tag string) engine.Step {
	change, check, err := sb.Host(node).OpenShift().HeldManifests(what, tag)
	s := New(planning.StepKind("manifests-"+what), node, remote.Change)
	s.Commands, s.Checks = []engine.NodeCommand{sb.On(node, change, err)}, []engine.NodeCommand{sb.On(node, Quiet(check), nil)}
	s.Probe = ProbeSettings(node, Quiet(check))
	return s
}

// PausesDefrag reports whether the run keeps the operator from defragmenting another member at the same time. That
// takes a write, which etcd refuses while its quota is used up; and who has paused it before wants it to stay so.
func (sb Operator) PausesDefrag() bool {
	o := sb.In.Facts.Kubernetes.Operators
	return o.Seen && !o.DefragPaused && len(sb.In.Facts.OutOfSpace()) == 0 && sb.In.Node(sb.Via).Readyz.OK
}

// BeforeDefrag returns what comes before a member is defragmented. Each time the operator is asked again, because a run that
// was stopped has let it go on.
func (sb Operator) BeforeDefrag(node string, first bool) []engine.Step {
	var steps []engine.Step
	if sb.PausesDefrag() {
		s := sb.Request(New("defrag-pause", node, remote.Change), sb.On(sb.Via, sb.Master().PauseDefrag(sb.In.Request.Tag), nil),
			func(k etcdops.KubernetesFacts) bool { return k.Operators.DefragPaused })
		s.Node = node // the steps of one node run in their order
		steps = append(steps, undoOnExit(s, sb.ResumeDefrag()))
	}
	if first || !sb.In.Operated() {
		return steps
	}
	rest := New("rest", node, remote.Read)
	rest.Do = func(ctx context.Context, x *engine.Exec) error {
		since := time.Now()
		return live.Poll(ctx, x, apiLimit, operatorEvery, msg.M("openshift.wait.rest"), func(ctx context.Context) (bool, error) {
			f, err := sb.Live.Status(ctx)
			if slices.ContainsFunc(query.Nodes(f, query.MemberNodes(sb.In.Facts)), func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy }) {
				since = time.Now()
			}
			return time.Since(since) >= DefragRest, err
		})
	}
	return append(steps, rest)
}

// ResumeDefrag lets the operator defragment again.
func (sb Operator) ResumeDefrag() engine.Step {
	s := sb.Request(New("defrag-resume", sb.Via, remote.Change), sb.On(sb.Via, sb.Master().ResumeDefrag(), nil),
		func(k etcdops.KubernetesFacts) bool { return !k.Operators.DefragPaused })
	s.Recheck = s.Probe // a run that goes on may have paused the operator again
	return s
}
