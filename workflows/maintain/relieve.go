package maintain

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/live"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
	"github.com/novatui/novatui/workflows/stepkit"
	"github.com/novatui/novatui/workflows/verify"
)

// Relieve does what loses nothing that anybody could need where the disk of etcd's data is
// full or a clock is wrong. It empties the package manager's cache, and takes the part of
// the journal away that is older than any incident somebody may be looking at. It starts
// the time service that is installed, and has it set the clock. Then it starts the members
// that ended over that and do not come up by themselves.
//
// It never touches etcd's data, snapshots, what earlier runs set aside, and container
// images: nobody knows here whether a registry can be reached that has them. Of all these
// the diagnosis names the sizes and the commands.
func Relieve(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	relief := RelieveSteps{pl.Builder}
	if len(r.Nodes) == 0 {
		return engine.Plan{}, draft.BadRequest(msg.M("request.relieve"))
	}
	p := draft.New(pl, r, reliefTitle(pl.In, r.Nodes))
	p.Estimate(len(r.Nodes))
	p.Kept(msg.M("relieve.kept"))
	down := endedOn(pl.In, r.Nodes)
	p.Guards(RelieveGuards(pl.In, r.Nodes)...)

	var clocks, room []engine.Step
	packages, journal := false, false
	for _, node := range r.Nodes {
		can := pl.In.Facts.Relief(node)
		packages, journal = packages || can.Packages, journal || can.Journal
		if can.Clock {
			clocks = append(clocks, relief.setClock(node))
		}
		if can.Packages {
			room = append(room, relief.emptyCache(node))
		}
		if can.Journal {
			room = append(room, relief.vacuumJournal(node))
		}
	}
	p.Stage("clock", msg.M("relieve.stage.clock"), clocks...)
	switch days := nodeops.KeepJournalDays; {
	case packages && journal:
		p.NoReturn("room", msg.M("relieve.no-return", "days", days))
	case journal:
		p.NoReturn("room", msg.M("relieve.no-return-journal", "days", days))
	case packages:
		p.NoReturn("room", msg.M("relieve.no-return-packages"))
	default:
		p.NoReturn("clock", msg.M("relieve.no-return-clock"))
	}
	p.Stage("room", msg.M("relieve.stage.room"), room...)
	p.Stage("restart", msg.M("relieve.stage.restart", "members", pl.In.Labels(down)), stepkit.Each(down, relief.StartUnlessUp)...)
	p.Stage("wait", msg.M("restart.stage.wait"), stepkit.Each(down, func(node string) engine.Step {
		s := pl.Service.WaitHealthy(node)
		s.IfItFails = msg.M("relieve.torn")
		return s
	})...)
	p.Stage("prove", msg.M("stage.prove"), pl.Verifier.FinalStep(r.Nodes, verify.Options{Also: relief.verifyRelief})...)
	return p.Finish()
}

// RelieveSteps builds the steps that free disk space and set clocks.
type RelieveSteps struct{ *stepkit.Builder }

// reliefTitle names what there is to do.
func reliefTitle(in *planning.Input, nodes []string) msg.Msg {
	room, clock := false, false
	for _, node := range nodes {
		can := in.Facts.Relief(node)
		room, clock = room || can.Bytes > 0, clock || can.Clock
	}
	switch {
	case room && !clock:
		return msg.M("relieve.room.title", "nodes", nodes)
	case clock && !room:
		return msg.M("relieve.clock.title", "nodes", nodes)
	}
	return msg.M("relieve.title", "nodes", nodes)
}

func RelieveGuards(in *planning.Input, nodes []string) []guard.Rule {
	rules := []guard.Rule{guard.RequireReachable(nodes), guard.RequireRelief(nodes), in.RequireIdentity(nodes)}
	if down := endedOn(in, nodes); len(down) > 0 {
		rules = append(rules, guard.RequireWAL(down), guard.RequireSameHistory(down), guard.RequireConsistent(down), guard.CheckQuorumAfterRestart(down))
	}
	return rules
}

// endedOn are those of the nodes whose member is down, or may be at any moment: one on a full disk
// works for some seconds between two starts, and such a moment must not decide about the plan.
func endedOn(in *planning.Input, nodes []string) []string {
	down := query.DownNodes(in.Verdict)
	return slices.DeleteFunc(slices.Clone(nodes), func(node string) bool {
		return !slices.Contains(down, node) && !in.Node(node).NoRoom()
	})
}

// Ailing gives the nodes with a full disk or a wrong clock: those of the recommendation
// where it is about them.
func Ailing(f etcdops.Facts, v etcdops.Verdict) []string {
	if v.Recommended.Procedure == nodeops.ProcedureRelieve {
		return v.Recommended.Nodes
	}
	return slices.DeleteFunc(query.NodeNames(f), func(node string) bool {
		return !slices.ContainsFunc(v.CausesOn(node), func(c etcdops.Cause) bool { return c.ID == "disk-full" || c.ID == "clock-skew" })
	})
}

const (
	// ByItselfLimit is how long a service is given to come up by itself once its disk has room:
	// systemd tries again after some seconds (RestartSec).
	ByItselfLimit = 12 * time.Second
	clockLimit    = time.Minute
)

// emptyCache has the package manager forget the packages that are installed already.
func (sb RelieveSteps) emptyCache(node string) engine.Step {
	c, err := sb.Host(node).EmptyPackageCache()
	return sb.freeSpace(node, "empty-cache", sb.On(node, c, err), nodeops.RoomFacts.HasPackages)
}

// vacuumJournal has journalctl take away what is older than any incident of now.
func (sb RelieveSteps) vacuumJournal(node string) engine.Step {
	c, err := sb.Host(node).VacuumJournal()
	return sb.freeSpace(node, "vacuum-journal", sb.On(node, c, err), nodeops.RoomFacts.HasOldJournal)
}

// freeSpace makes a step of a command that takes something away, and measures how much room
// that made. It is done when there is nothing left of that kind.
func (sb RelieveSteps) freeSpace(node string, id planning.StepKind, c engine.NodeCommand, left func(nodeops.RoomFacts) bool) engine.Step {
	dir, _ := sb.In.Node(node).FullDir()
	look, err := sb.Host(node).SpaceUsed(dir.Actual(), 0)
	stat, statErr := sb.Host(node).Stat(dir.Actual())
	space := sb.On(node, stepkit.Quiet(stat), statErr)
	free := func(ctx context.Context, x *engine.Exec) (int64, error) {
		found, err := stepkit.RunStat(ctx, x, space)
		return found[dir.Actual()].FreeBytes, err
	}
	return engine.Step{
		ID: planning.StepID(id, node), Node: node, Effect: remote.Change,
		Title: msg.M("step."+string(id)+".title", "node", node), Why: msg.M("step."+string(id)+".why", "days", nodeops.KeepJournalDays),
		IfItFails: msg.M("step." + string(id) + ".fail"),
		Commands:  []engine.NodeCommand{c},
		Checks:    []engine.NodeCommand{sb.On(node, look, err), space},
		Guards:    sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			r, err := x.Run(ctx, node, look)
			return stepkit.DoneIf(!left(nodeops.ParseRoom(r.Stdout, sb.In.Node(node).Root)), err)
		},
		Do: func(ctx context.Context, x *engine.Exec) error {
			before, err := free(ctx, x)
			if err != nil {
				return err
			}
			if _, err := x.Run(ctx, node, c.Command); err != nil {
				return err
			}
			after, err := free(ctx, x)
			if err != nil {
				return err
			}
			freed := max(0, after-before)
			x.Note(msg.M("relieve.freed", "size", nodeops.SizeText(freed)))
			return x.Set(sb.freedSlot(string(id), node), strconv.FormatInt(freed, 10))
		},
	}
}

// freedSlot keeps how many bytes a step has made free. Names of nodes may hold what slots
// may not.
func (sb RelieveSteps) freedSlot(id, node string) string {
	return fmt.Sprintf("freed-%s-%d", id, slices.Index(query.NodeNames(sb.In.Facts), node))
}

// setClock starts the time service of a node and has it set the clock at once. etcd measures
// its own times by a clock that this does not touch.
func (sb RelieveSteps) setClock(node string) engine.Step {
	right := func(ctx context.Context, x *engine.Exec) (bool, error) {
		if err := x.Refresh(ctx); err != nil {
			return false, err
		}
		f, _ := sb.Live.Latest()
		n, _ := f.NodeByName(node)
		_, wrong := f.ClockOff(node)
		return n.Reachable && n.Host.SkewErrorMillis >= 0 && !wrong, nil
	}
	title := msg.M("step.set-clock.title", "node", node)
	return engine.Step{
		ID: planning.StepID("set-clock", node), Node: node, Effect: remote.Change,
		Title: title, Why: msg.M("step.set-clock.why"), IfItFails: msg.M("step.set-clock.fail"),
		Commands: sb.OnAll(node, sb.Host(node).SetClock()),
		Guards:   sb.GuardIdentity(node),
		Probe: func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
			return stepkit.DoneIf(right(ctx, x))
		},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			return live.Poll(ctx, x, clockLimit, time.Second, title, func(ctx context.Context) (bool, error) { return right(ctx, x) })
		},
	}
}

// StartUnlessUp restarts a service that ended over what was mended, unless it comes up by itself.
func (sb RelieveSteps) StartUnlessUp(node string) engine.Step {
	s := stepkit.Service(sb).Restart(node)
	healthy := s.Probe
	s.Why, s.IfItFails = msg.M("relieve.restart.why"), msg.M("relieve.torn")
	// It may come up between the look and the restart: no rule about that may stop the run.
	s.Guards = sb.Guards(sb.In.RequireIdentity([]string{node}), guard.RequireWAL([]string{node}))
	s.Probe = func(ctx context.Context, x *engine.Exec) (engine.Probed, error) {
		// Somebody may have filled the disk again, or was quicker to clean up. On a full disk a
		// member comes up as well, for some seconds.
		if err := x.Refresh(ctx); err != nil {
			return engine.Unknown, err
		}
		if f, _ := sb.Live.Latest(); query.CheckDiskSpace(f, node) != nil {
			return engine.Unknown, query.CheckDiskSpace(f, node)
		}
		err := live.Poll(ctx, x, ByItselfLimit, live.PollInterval, msg.M("relieve.by-itself", "member", sb.In.Label(node)), func(ctx context.Context) (bool, error) {
			found, err := healthy(ctx, x)
			return err == nil && found == engine.Done, nil
		})
		if stepkit.HasTimedOut(ctx, err) { // The limit may have cut the last query short.
			return healthy(ctx, x)
		}
		return stepkit.DoneIf(true, err)
	}
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if found, err := healthy(ctx, x); err == nil && found == engine.Done {
			return nil
		}
		return x.RunAll(ctx, s.Commands)
	}
	return s
}

// verifyRelief: the disks have room, and the clocks are right.
func (sb RelieveSteps) verifyRelief(x *engine.Exec, f etcdops.Facts) []verify.Proof {
	var proofs []verify.Proof
	for _, node := range sb.In.Request.Nodes {
		n, _ := f.NodeByName(node)
		was, full := sb.In.Node(node).FullDir()
		if full {
			now := n.Data
			if was.Path == sb.In.Node(node).WAL.Path {
				now = n.WAL
			}
			lack, freed := msg.Msg{}, []msg.Msg(nil)
			if now.Tight() || now.TotalBytes == 0 {
				lack = msg.M("proof.disk-room.lack", "node", node, "free", nodeops.SizeText(now.FreeBytes))
			}
			for _, id := range []string{"empty-cache", "vacuum-journal"} {
				if v, ok := x.Value(sb.freedSlot(id, node)); ok {
					size, _ := strconv.ParseInt(v, 10, 64)
					freed = append(freed, verify.Evidence(node, msg.M("relieve.freed-by."+id, "size", nodeops.SizeText(size))))
				}
			}
			detail := msg.M("proof.disk-room.detail", "node", node, "free", nodeops.SizeText(now.FreeBytes), "before", nodeops.SizeText(was.FreeBytes))
			proofs = append(proofs, verify.New("disk-room", detail, lack, freed))
		}
		if sb.In.Facts.Relief(node).Clock {
			by, wrong := f.ClockOff(node)
			lack := msg.Msg{}
			if wrong || !n.Reachable {
				lack = msg.M("proof.clock.lack", "node", node, "by", by.Round(100*time.Millisecond).String())
			}
			proofs = append(proofs, verify.New("clock", msg.M("proof.clock.detail", "node", node), lack, nil))
		}
	}
	return proofs
}
