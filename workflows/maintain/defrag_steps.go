package maintain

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
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Slots of the steps that make room.
const (
	slotKeepFrom  = "keep-from"   // the revision from which on the history stays
	slotCompacted = "compacted"   // the same, once every member has dropped what was before
	slotHeir      = "next-leader" // the id of the member that takes over
	slotLease     = "write-lease"
	slotWritten   = "written"
)

const (
	// blockedLimit is how long a member may be busy with its defragmentation, and so silent.
	blockedLimit = 15 * time.Minute
	// handOverLimit bounds the change of the leader. etcd gives up on one try after an
	// election timeout.
	handOverLimit = 30 * time.Second
	// writeLease is how long the key of the test stays if the run dies before it is deleted.
	writeLease = 60 // seconds
)

// KeepFrom is the revision from which on the history stays. Whoever watches, asks for what
// came after the last revision that he has seen, and must not be told that it is gone.
//
// API servers drop the history themselves, every five minutes, up to what was current five
// minutes before. So what was current when they last did it is more than they want to keep.
// The alarm stops that too, since they first write down whose turn it is. What they would
// keep can then be the very gigabytes that fill the quota, and nothing was added since that
// somebody could have missed: up to what was current when the run was planned, all goes.
//
// It is one less than that revision, so that the members can still be compared by their
// hashes at it: etcd gives none for a revision up to which the history is gone.
func KeepFrom(in *planning.Input) int64 {
	f := in.Facts
	current := query.LastRevision(f) - 1
	if kept := f.Kubernetes.CompactedAt; kept > 0 && len(f.OutOfSpace()) == 0 {
		current = min(current, kept)
	}
	return max(current, 1)
}

// compact drops the history. The first member that is asked passes it on to all; each of the
// others answers that it was done already, and like the first one only when it has really
// deleted what it had (etcd server/etcdserver/v3_server.go, Compact).
func (sb DefragSteps) compact(via string, nodes []string) engine.Step {
	s := engine.Step{
		ID: planning.StepID(planning.StepCompact, via), Node: via, Effect: remote.Change,
		Title: msg.M("step.compact.title"), Why: msg.M("step.compact.why"), IfItFails: msg.M("step.compact.fail"),
		Guards: sb.Guards(guard.RequireAllHealthy(), guard.RequireEqualData()),
		Probe: func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
			// Once more does no harm, and waits for what may still go on.
			_, compacted := x.Value(slotCompacted)
			return stepkit.DoneIf(compacted, nil)
		},
	}
	for _, node := range nodes {
		c, err := sb.Host(node).Etcdctl().Compact("@{" + slotKeepFrom + "}")
		s.Commands = append(s.Commands, sb.On(node, c, err))
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		from := strconv.FormatInt(KeepFrom(sb.In), 10)
		if err := x.Set(slotKeepFrom, from); err != nil {
			return err
		}
		for _, c := range s.Commands {
			r, err := x.Try(ctx, c.Node, c.Command)
			if err != nil {
				return err
			}
			if done := strings.Contains(string(r.Stderr), "has been compacted"); done {
				x.Note(msg.M("defrag.compacted", "member", sb.In.Label(c.Node)))
				continue
			}
			if err := r.Check(c.Node, c.Command); err != nil {
				return err
			}
		}
		return x.Set(slotCompacted, from)
	}
	return s
}

// handOver makes one of the heirs the leader where the node of the command has it now. Who led
// when the plan was made says little: there may have been an election since, and a run may be
// resumed a day later. Where none of them can take over, that is said, and the member leads on.
func (sb DefragSteps) handOver(ctx context.Context, x *engine.Exec, move engine.NodeCommand, heirs []string) error {
	leading := func(ctx context.Context) (f etcdops.Facts, e nodeops.EndpointFacts, err error) {
		f, err = sb.Live.Status(ctx)
		n, _ := f.NodeByName(move.Node)
		return f, n.Endpoint, err
	}
	f, now, err := leading(ctx)
	for _, to := range heirs {
		if err != nil || !now.IsLeader() {
			return err
		}
		heir, _ := f.NodeByName(to)
		if !heir.Endpoint.Healthy || heir.Endpoint.Learner || query.Lag(f, heir) > query.MaxLag {
			continue
		}
		x.Note(msg.M("defrag.hand-over", "from", sb.In.Label(move.Node), "to", sb.In.Label(to)))
		if err := x.Set(slotHeir, heir.Endpoint.MemberID); err != nil {
			return err
		}
		r, failed := x.Try(ctx, move.Node, move.Command)
		if failed != nil {
			return failed
		}
		if r.Exit == 0 {
			return live.Poll(ctx, x, handOverLimit, live.PollInterval, msg.M("defrag.wait.leader"), func(ctx context.Context) (bool, error) {
				_, now, err := leading(ctx)
				return now.LeaderID != "" && !now.IsLeader(), err
			})
		}
		f, now, err = leading(ctx) // etcd refused: it may have lost the lead by itself
	}
	if err == nil && now.IsLeader() {
		x.Warn(msg.M("defrag.leads-on", "member", sb.In.Label(move.Node)))
	}
	return err
}

// Defragment has a member write its database anew, without the free space in it. Where it leads
// by then, one of the heirs takes over first.
func (sb DefragSteps) Defragment(node string, heirs []string) engine.Step {
	c, err := sb.Host(node).Etcdctl().Defrag()
	var commands []engine.NodeCommand
	title := msg.M("step.defrag.title", "member", sb.In.Label(node))
	if len(heirs) > 0 {
		move, err := sb.Host(node).Etcdctl().MoveLeader("@{" + slotHeir + "}")
		commands = append(commands, sb.On(node, move, err))
		title = msg.M("step.defrag.title-of-many", "member", sb.In.Label(node))
	}
	before := sb.In.Node(node).Endpoint.DBSize
	return engine.Step{
		ID: planning.StepID(planning.StepDefrag, node), Node: node, Effect: remote.Change,
		Title: title, Why: msg.M("step.defrag.why"), IfItFails: msg.M("step.defrag.fail"),
		Commands: append(commands, sb.On(node, c, err)),
		Guards:   sb.Guards(guard.RequireAllHealthy(), guard.RequireEqualData(), guard.RequireSpace([]string{node}, defragNeeds)),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			n, err := sb.unblocked(ctx, x, node)
			return stepkit.DoneIf(Rewritten(n.Endpoint, before), err)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			for _, move := range commands {
				if err := sb.handOver(ctx, x, move, heirs); err != nil {
					return err
				}
			}
			_, err := x.Run(ctx, node, c)
			return err
		},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			n, err := sb.unblocked(ctx, x, node)
			if err != nil {
				return err
			}
			now := n.Endpoint
			if !now.Answers || !now.Defragmented() && now.DBSize >= before {
				return msg.Error{Msg: msg.M("defrag.not-smaller", "member", sb.In.Label(node), "free", nodeops.SizeText(now.FreeInside()), "size", nodeops.SizeText(now.DBSize))}
			}
			return nil
		},
	}
}

// Rewritten reports whether a database was defragmented since it had a size. That there is hardly
// any free space in it does not show that: what a compaction has freed counts as used until
// something is written, and a full quota refuses that. Once more does no harm.
func Rewritten(now nodeops.EndpointFacts, before int64) bool {
	return now.Defragmented() && now.DBSize < before
}

// unblocked waits until a member answers again: one that is being defragmented does not, also
// when it was begun by a novatui that has died since. One whose service is down will not.
func (sb DefragSteps) unblocked(ctx context.Context, x *engine.Exec, node string) (nodeops.NodeFacts, error) {
	var n nodeops.NodeFacts
	err := live.Poll(ctx, x, blockedLimit, live.PollInterval, msg.M("defrag.wait.answer", "member", sb.In.Label(node)), func(ctx context.Context) (bool, error) {
		f, err := sb.Live.Status(ctx)
		if err != nil {
			return false, err
		}
		n, _ = f.NodeByName(node)
		return n.Endpoint.Answers || n.Reachable && n.Service.Seen() && !n.Service.Up(), nil
	})
	return n, err
}

// waitServes waits until a member serves and has caught up. Its service was not touched, so
// only etcd itself is asked: a node that is busy may be slow to tell of services.
func (sb DefragSteps) waitServes(node string) engine.Step {
	label := sb.In.Label(node)
	return engine.Step{
		ID: planning.StepID(planning.StepWait, node), Node: node, Effect: remote.Read,
		Title: msg.M("step.wait.title", "member", label), Why: msg.M("defrag.wait.why"), IfItFails: msg.M("step.wait.fail"),
		Do: func(ctx context.Context, x *engine.Exec) error {
			return live.Poll(ctx, x, stepkit.HealthyLimit, live.PollInterval, msg.M("wait.healthy", "member", label), func(ctx context.Context) (bool, error) {
				f, err := sb.Live.Status(ctx)
				n, _ := f.NodeByName(node)
				return n.Endpoint.Healthy && query.Lag(f, n) <= query.MaxLag, err
			})
		},
	}
}

// shrunk says how large a member's database was when the run was planned, and is now. Only the last
// verification states it, because a database grows again with its first write.
func (sb DefragSteps) shrunk(n nodeops.NodeFacts) msg.Msg {
	return msg.M("defrag.shrunk", "member", sb.In.Label(n.Node),
		"before", nodeops.SizeText(sb.In.Node(n.Node).Endpoint.DBSize), "after", nodeops.SizeText(n.Endpoint.DBSize))
}

// disarmNoSpace disarms the alarm. etcdctl disarms all that there are, so it is asked right
// before whether there is another one: CORRUPT says that the data of members differ, and must
// not vanish by the way.
func (sb DefragSteps) disarmNoSpace(via string) engine.Step {
	h := sb.Host(via)
	disarm, err := h.Etcdctl().AlarmDisarm()
	list, listErr := h.Etcdctl().AlarmList()
	list.Quiet = true
	raised := func(ctx context.Context, x *engine.Exec) ([]string, error) {
		r, err := x.Run(ctx, via, list)
		if err != nil {
			return nil, err
		}
		return nodeops.ParseAlarms(r.Stdout)
	}
	return engine.Step{
		ID: planning.StepID("disarm-nospace", via), Node: via, Effect: remote.Change,
		Title: msg.M("step.disarm-nospace.title"), Why: msg.M("step.disarm-nospace.why"), IfItFails: msg.M("step.disarm-nospace.fail"),
		Commands: []engine.NodeCommand{sb.On(via, list, listErr), sb.On(via, disarm, err)},
		Checks:   []engine.NodeCommand{sb.On(via, list, listErr)},
		Guards:   sb.Guards(guard.RequireEqualData()),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			alarms, err := raised(ctx, x)
			return stepkit.DoneIf(!slices.Contains(alarms, etcdops.AlarmNoSpace), err)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			alarms, err := raised(ctx, x)
			if err != nil {
				return err
			}
			if i := slices.IndexFunc(alarms, func(a string) bool { return a != etcdops.AlarmNoSpace }); i >= 0 {
				return msg.Error{Msg: msg.M("defrag.other-alarm", "alarm", alarms[i])}
			}
			_, err = x.Run(ctx, via, disarm)
			return err
		},
	}
}

// tryWrite writes a key under a lease and ends the lease, which deletes the key. That an alarm
// is gone does not say yet that the next write does not bring it back.
func (sb DefragSteps) tryWrite(via string) engine.Step {
	h := sb.Host(via)
	grant, err := h.Etcdctl().LeaseGrant(writeLease)
	put, putErr := h.Etcdctl().PutProbe("@{" + slotLease + "}")
	revoke, revokeErr := h.Etcdctl().LeaseRevoke("@{" + slotLease + "}")
	return engine.Step{
		ID: planning.StepID(planning.StepTestWrite, via), Node: via, Effect: remote.Change,
		Title: msg.M("step.write.title"), Why: msg.M("step.write.why"), IfItFails: msg.M("step.write.fail"),
		Commands: []engine.NodeCommand{sb.On(via, grant, err), sb.On(via, put, putErr), sb.On(via, revoke, revokeErr)},
		Probe: func(_ context.Context, x *engine.Exec) (engine.Probed, error) {
			_, written := x.Value(slotWritten)
			return stepkit.DoneIf(written, nil)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			lease, err := stepkit.RunAndParse(ctx, x, via, grant, nodeops.ParseLease, "writing through")
			if err != nil {
				return err
			}
			if err := x.Set(slotLease, lease); err != nil {
				return err
			}
			_, wrote := x.Run(ctx, via, put)
			_, ended := x.Run(ctx, via, revoke)
			if err := errors.Join(wrote, ended); err != nil {
				return err
			}
			return x.Set(slotWritten, "yes")
		},
	}
}

// RoomMade is what a run has to show for itself: how large each database was and is, and that
// etcd takes writes, which the step before has seen.
func (sb DefragSteps) RoomMade(_ *engine.Exec, f etcdops.Facts) []verify.Proof {
	var sizes msg.Msg
	var evidence []msg.Msg
	less := false
	for _, n := range f.Nodes {
		if _, member := f.MemberOf(n.Node); !member || !n.Endpoint.Answers {
			continue
		}
		if sizes.Zero() {
			sizes = sb.shrunk(n)
		} else {
			sizes = msg.M("proof.room.and", "first", sizes, "then", sb.shrunk(n))
		}
		quota := msg.M("proof.line.no-quota")
		if q := n.Quota(); q > 0 {
			quota = nodeops.SizeText(q)
		}
		evidence = append(evidence, verify.Evidence(n.Node, msg.M("proof.line.room", "size", nodeops.SizeText(n.Endpoint.DBSize), "used", nodeops.SizeText(n.Endpoint.DBSizeInUse), "quota", quota)))
		less = less || n.Endpoint.DBSize < sb.In.Node(n.Node).Endpoint.DBSize
	}
	room := "room"
	if !less {
		room = "no-room"
	}
	return []verify.Proof{verify.New("write", msg.Msg{}, msg.Msg{}, nil), verify.New(room, sizes, msg.Msg{}, evidence)}
}
