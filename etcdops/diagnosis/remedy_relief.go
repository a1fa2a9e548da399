package diagnosis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// What a closer look found is told here: what fills a disk, who slows it, what a clock
// needs. Each comes with the exact command, and with novatui's own way where it helps.

// toldUses is how many things that take room get a sentence of their own.
const toldUses = 6

// adviseCloser puts what a closer look found in the place of advice that holds everywhere.
func adviseCloser(f etcdops.Facts, causes causeList) {
	for i := range causes {
		c := &causes[i]
		n, known := f.NodeByName(c.Node)
		if !known || !n.Reachable {
			continue
		}
		switch c.ID {
		case "disk-full":
			adviseRoom(f, c, n)
		case "slow-disk":
			adviseLoad(c, n)
		case "clock-skew":
			adviseClock(f, c, n)
		}
	}
}

// instead puts other advice in the place of one; without any, it stays.
func instead(do []msg.Msg, name string, with []msg.Msg) []msg.Msg {
	at := slices.IndexFunc(do, func(m msg.Msg) bool { return adviceName(m) == name })
	if at < 0 || len(with) == 0 {
		return do
	}
	return slices.Replace(slices.Clone(do), at, at+1, with...)
}

func evidence(node, format string, args ...any) etcdops.Evidence {
	return etcdops.Evidence{Source: "disk", Node: node, Text: etcdlog.Sanitize(fmt.Sprintf(format, args...))}
}

func adviseRoom(f etcdops.Facts, c *etcdops.Cause, n nodeops.NodeFacts) {
	if _, full := n.FullDir(); !full || !n.Room.Looked {
		return
	}
	var do []msg.Msg
	relief := f.Relief(n.Node)
	if relief.Bytes > 0 && relief.Helps(n) {
		// A run needs the lease of a majority, for which a full disk may have no room.
		command := "journalctl --vacuum-size=500M"
		if relief.Packages {
			command = nodeops.UseFacts{Kind: nodeops.UsePackages}.ByHand(n.Room)
		}
		do = append(do, msg.M("relieve.do.run", "node", n.Node, "size", nodeops.SizeText(relief.Bytes)), msg.M("relieve.do.by-hand", "command", command))
	} else {
		freeByRotatedLogs(c, n)
	}
	if n.Data.FreeInodes == 0 || n.WAL.FreeInodes == 0 {
		do = append(do, msg.M("relieve.do.inodes", "mount", untrusted.Quote(n.Room.Mount)))
	}
	for i, u := range n.Room.Uses {
		c.Evidence = append(c.Evidence, evidence(n.Node, "%s: %s", humanize.Bytes(uint64(max(u.Bytes, 0))), u.Path)) //nolint:gosec // it is not negative
		if i < toldUses {
			do = append(do, useAdvice(u, n.Room))
		}
	}
	if n.Room.Partly {
		do = append(do, msg.M("relieve.do.partly", "mount", untrusted.Quote(n.Room.Mount)))
	}
	c.Do = instead(c.Do, "free-space", do)
}

// useAdvice says what of something that takes room may go, and how.
func useAdvice(u nodeops.UseFacts, r nodeops.RoomFacts) msg.Msg {
	return msg.M("relieve.do."+string(u.Kind), "size", nodeops.SizeText(u.Bytes), "path", u.Path, "quoted", untrusted.Quote(u.Path),
		"command", u.ByHand(r), "process", u.Process, "pid", u.PID)
}

// muchWritten is how much another process must write in a second to be called the one that
// slows the disk.
const muchWritten = 1 << 20

// adviseLoad tells what was seen in the second that was looked at, and claims no more.
func adviseLoad(c *etcdops.Cause, n nodeops.NodeFacts) {
	l := n.Load
	if l.Millis == 0 {
		return
	}
	if l.Disk != "" {
		c.Evidence = append(c.Evidence, wordEvidence("disk", n.Node, msg.M("evidence.busy", "disk", l.Disk, "busy", l.BusyMillis, "ms", l.Millis,
			"writes", l.Writes, "writing", l.WriteMillis, "flushes", l.Flushes, "flushing", l.FlushMillis)))
	}
	for _, w := range l.Writers {
		c.Evidence = append(c.Evidence, wordEvidence("disk", n.Node, msg.M("evidence.writer", "size", humanize.Bytes(uint64(max(w.Bytes, 0))), "process", w.Process, "pid", w.PID))) //nolint:gosec // it is not negative
	}
	own, other := l.Own()
	args := []any{"node", n.Node, "own", nodeops.SizeText(own), "size", nodeops.SizeText(other.Bytes), "process", other.Process, "pid", other.PID}
	said := msg.M("relieve.load.nobody", args...)
	if other.Bytes >= muchWritten && other.Bytes > own {
		said = msg.M("relieve.load.other", args...)
	}
	do := []msg.Msg{said}
	switch l.Kind {
	case "":
	case collect.Rotating:
		do = append(do, msg.M("relieve.load.rotating", "disk", l.Disk))
	default:
		do = append(do, msg.M("relieve.load.network", "kind", l.Kind))
	}
	c.Do = append(do, c.Do...)
}

func adviseClock(f etcdops.Facts, c *etcdops.Cause, n nodeops.NodeFacts) {
	t := n.Time
	args := []any{"node", n.Node, "service", t.Service}
	switch {
	case f.Relief(n.Node).Clock:
		h := nodeops.Host{Config: f.Config, Facts: n}
		var lines []string
		for _, command := range h.SetClock() {
			lines = append(lines, command.Line())
		}
		c.Do = instead(c.Do, "fix-clock", []msg.Msg{
			msg.M("relieve.clock.run", args...), msg.M("relieve.clock.by-hand", "commands", strings.Join(lines, " && ")),
		})
	case t.Service != "":
		c.Do = instead(c.Do, "fix-clock", []msg.Msg{msg.M("relieve.clock.synchronised", args...)})
	case t.Looked:
		c.Do = instead(c.Do, "fix-clock", []msg.Msg{msg.M("relieve.clock.none", args...)})
	}
}

// Relievable reports whether novatui can do enough about a full disk or a wrong clock of a
// node. A run that was interrupted there comes first.
func Relievable(f etcdops.Facts, node string) bool {
	n, known := f.NodeByName(node)
	return known && n.Reachable && !heldByRun(f, n) && f.Relief(node).Helps(n)
}

// relieved recommends novatui's own way where a person would have to make room on a disk or
// to set a clock. Where nothing else is wrong, it is said before it hurts.
func relieved(f etcdops.Facts, causes causeList, r etcdops.Recommendation) etcdops.Recommendation {
	among := r.Nodes
	why := "relieve"
	switch {
	case r.Procedure == nodeops.ProcedureFixCause:
	case isAllWell(r):
		among, why = listNodeNames(f), "relieve-early"
	default:
		return r
	}
	var nodes []string
	for _, node := range among {
		ails := slices.ContainsFunc(causes, func(c etcdops.Cause) bool {
			return c.Node == node && (c.ID == "disk-full" || c.ID == "clock-skew")
		})
		if ails && Relievable(f, node) {
			nodes = append(nodes, node)
		}
	}
	if len(nodes) == 0 {
		return r
	}
	// A healthy member bears a wrong clock: only a disk that fills up will end it soon.
	if why == "relieve-early" && !slices.ContainsFunc(nodes, func(node string) bool { return causes.has(node, "disk-full") }) {
		why = "relieve-clock"
	}
	return act(nodeops.ProcedureRelieve, nodes, why, "what", reliefParts(f, nodes))
}

// reliefParts names what novatui can do on the nodes.
func reliefParts(f etcdops.Facts, nodes []string) []msg.Msg {
	packages, journal, clocks := int64(0), int64(0), []string{}
	for _, node := range nodes {
		n, _ := f.NodeByName(node)
		relief := f.Relief(node)
		if relief.Packages {
			packages += n.Room.PackageBytes
		}
		if relief.Journal {
			journal += n.Room.OldJournalBytes
		}
		if relief.Clock {
			clocks = append(clocks, node)
		}
	}
	var parts []msg.Msg
	if packages > 0 {
		parts = append(parts, msg.M("relieve.part.packages", "size", nodeops.SizeText(packages)))
	}
	if journal > 0 {
		parts = append(parts, msg.M("relieve.part.journal", "size", nodeops.SizeText(journal), "days", nodeops.KeepJournalDays))
	}
	if len(clocks) > 0 {
		parts = append(parts, msg.M("relieve.part.clock", "nodes", clocks))
	}
	return parts
}
