package restore

import (
	"context"
	"strconv"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/stepkit"
)

// Salvage saves the newest data that a member still has although quorum is lost,
// and restores the cluster from them (no vendor's runbook has it). A member that
// runs since before quorum was lost gives a snapshot with its checksum, and is
// asked before anything is touched. One that was restarted since answers nothing
// any more (measured), nor does one that is down, though their data may be the
// newest that exist: then every member is stopped first, and the snapshot comes
// from a copy of the data, started alone.
func Salvage(pl *draft.Planner, r planning.Request) (engine.Plan, error) {
	all := planning.SeedNodes(pl.In.Facts, pl.In.Gone())
	source, runs := pl.In.SalvageSource()
	label := pl.In.Label(source.Node)
	p := draft.New(pl, r, msg.M("salvage.title", "member", label, "node", source.Node))
	p.Estimate(1)
	p.Kept(msg.M("restore.kept", "aside", pl.In.AsideSuffix()))
	p.Guards(SalvageGuards(pl.In, all)...)
	switch {
	case source.Node == "":
	case runs && !pl.In.Facts.Auth.NeedsLogin(): // a login needs quorum
		replaceCluster(pl, p, all, stepkit.NewPending(pl.In, source.Node), answering)
	default:
		replaceCluster(pl, p, all, stepkit.NewPending(pl.In, source.Node), silent)
	}
	return p.Finish()
}

func SalvageGuards(in *planning.Input, all []string) []guard.Rule {
	source, _ := in.SalvageSource()
	return append(ListSurvivorGuards(in, all), Guards(in, all, loss.OfNode(source.Node))...)
}

// ListSurvivorGuards returns the guards on the member whose data is salvaged.
func ListSurvivorGuards(in *planning.Input, all []string) []guard.Rule {
	source, runs := in.SalvageSource()
	return []guard.Rule{
		guard.RequireIntactSurvivor(in.Facts, in.Verdict, source.Node, runs),
		guard.RequireLogsCompared(source.Node),
		loss.GuardLaterWrites(in, loss.NewerDataExists(in, loss.OfNode(source.Node), lists.Without(all, []string{source.Node}))),
	}
}

// copyLimit is how long etcd may take on the copy of its data: it reads them,
// replays its log and gives a snapshot.
const copyLimit = 20 * time.Minute

// Slots of the record that marks the log of the copy.
const (
	slotLogFile   = "log-file"
	slotLogOffset = "log-offset"
	slotLogRecord = "log-record"
)

// snapshotOfCopy takes the snapshot of a member that is stopped: from a copy of its
// data, which etcd opens alone and where only root can reach it. The data
// themselves are only read, and not copied while a process holds them.
//
// Alone, etcd drops every entry of its log of which it had not written down that a
// majority has it. After a crash of all members the last write that was confirmed to
// a client is among them as a rule (docs/dev/etcd.md, "The last write of a stopped member"). So
// the log of the copy is marked as committed up to its end first.
func (sb restoreSteps) snapshotOfCopy(node string) engine.Step {
	save, saveErr := sb.salvageCommand(node)
	copying := sb.copyAndMark(engine.Step{Node: node})
	s := stepkit.Snapshot(sb).SaveWith(node, append(copying.Commands, sb.On(node, save, saveErr))...)
	s.Checks, s.Guards = append(s.Checks, copying.Checks...), copying.Guards
	s.Title, s.Why, s.IfItFails = msg.M("step.copy-snapshot.title", "member", sb.In.Label(node)), msg.M("step.copy-snapshot.why"), msg.M("step.copy-snapshot.fail")
	folder := s.Commands[:1]
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if err := x.RunAll(ctx, folder); err != nil {
			return err
		}
		if err := copying.Do(ctx, x); err != nil {
			return err
		}
		_, err := x.Run(ctx, node, save)
		return err
	}
	return noteCorruptSource(s)
}

// copyAndMark has a step copy the data of its node's stopped member, and mark the log of the copy.
func (sb restoreSteps) copyAndMark(s engine.Step) engine.Step {
	node := s.Node
	h, tag := sb.Host(node), sb.In.Request.Tag
	copied, copyErr := h.Restorer().CopyData(tag)
	end, endErr := h.Restorer().LogEnd(tag, false)
	whole, wholeErr := h.Restorer().LogEnd(tag, true)
	mark, markErr := h.Restorer().MarkLog(tag, "@{"+slotLogFile+"}", "@{"+slotLogOffset+"}", "@{"+slotLogRecord+"}")
	s.Commands = []engine.NodeCommand{sb.On(node, copied, copyErr), sb.On(node, mark, markErr)}
	s.Checks = []engine.NodeCommand{sb.On(node, end, endErr), sb.On(node, whole, wholeErr)}
	s.Guards = sb.Guards(sb.In.RequireIdentity([]string{node}), guard.RequireNewestLog(node))
	s.Do = func(ctx context.Context, x *engine.Exec) error {
		if _, err := x.Run(ctx, node, copied); err != nil {
			return err
		}
		var asked error
		log, err := collect.ReadLogEnd(func(all bool) (r remote.Result, err error) {
			if all {
				end = whole
			}
			r, asked = x.Run(ctx, node, end)
			return r, asked
		})
		switch {
		case asked != nil:
			return asked
		case err != nil:
			// etcd may open it all the same, and says what is wrong if not.
			x.Warn(msg.M("salvage.log.unread", "why", remote.Clean(err.Error())))
			return nil
		}
		return markLog(ctx, x, node, mark, log)
	}
	return s
}

// markLog marks the log of the copy as committed up to its end, where it is not.
func markLog(ctx context.Context, x *engine.Exec, node string, mark remote.Command, log collect.LogEnd) error {
	record, err := log.Committed()
	if err != nil || record == "" {
		return err
	}
	err = stepkit.SetAll(x, map[string]string{slotLogFile: log.File, slotLogOffset: strconv.FormatInt(log.Offset, 10), slotLogRecord: record})
	if err != nil {
		return err
	}
	if _, err := x.Run(ctx, node, mark); err != nil {
		return err
	}
	x.Note(msg.M("salvage.log.marked", "n", log.Unconfirmed()))
	return nil
}

// salvageCommand returns the command that makes a snapshot of the copy of a stopped member's data.
func (sb restoreSteps) salvageCommand(node string) (remote.Command, error) {
	h := sb.Host(node)
	if own, _ := sb.In.Facts.Copies.Of(node); own.Auth.Enabled || sb.In.Facts.Auth.Enabled {
		return h.Restorer().SalvageDatabase(sb.In.Request.Tag, sb.In.SnapshotPath(node), copyLimit)
	}
	return h.Restorer().SalvageSnapshot(sb.In.Request.Tag, sb.In.SnapshotPath(node), copyLimit)
}
