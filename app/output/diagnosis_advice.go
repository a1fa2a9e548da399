package output

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/leaseclock"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
)

func (c Console) writeAdvice(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	r := d.Recommended
	if r.Procedure == string(nodeops.ProcedureNone) && d.State == string(etcdops.ClusterHealthy) && !r.Unsafe && !c.Wide {
		c.writeSnapshots(b, d, pr)
		b.WriteString("\n" + Wrap(r.Why, "", Width) + "\n")
		return
	}
	b.WriteString("\n" + formatRecommended(r, pr) + "\n")
	if r.Why != "" {
		b.WriteString(Wrap(r.Why, "  ", Width) + "\n")
	}
	writeAlternatives(b, d, pr)
	c.writeIfGone(b, d, pr)
	c.writeSnapshots(b, d, pr)
	switch {
	case r.Procedure == string(nodeops.ProcedureFixCause):
		if d.Bundle == nil && slices.ContainsFunc(d.Procedures, func(p procedureJSON) bool { return p.Name == r.Procedure && p.Verdict != workflows.Blocked }) {
			fmt.Fprintf(b, "\n%s\n  %s\n", pr.T("cmd.diagnose.next-run"), strings.TrimSpace("novatui repair "+d.Origin.Flags()))
		}
	case isPlannable(nodeops.Procedure(r.Procedure)):
		c.writeNextCommand(b, d, pr)
	}
}

func formatRecommended(r recommendedJSON, pr *msg.Printer) string {
	name := procedureText(pr, r.Procedure)
	if r.Recovery == etcdops.RecoveryRescue { // It uses no snapshot, which is what a restore is known for.
		name = pr.T("cmd.diagnose.rescue")
	}
	if len(r.Nodes) > 0 {
		return pr.T("cmd.diagnose.recommended-on", "procedure", name, "nodes", r.Nodes)
	}
	return pr.T("cmd.diagnose.recommended", "procedure", name)
}

// writeNextCommand writes the command for the recommended fix.
func (c Console) writeNextCommand(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	r := d.Recommended
	assessed := d.findProcedure(r.Procedure)
	c.Attended = c.Attended && assessed.Runbook == "" // A runbook is only printed.
	command := c.completeCommand(planCommand(r, d), "")
	switch {
	case command == "":
		b.WriteString("\n" + Wrap(pr.T("advice.next.find-snapshot", "flags", d.Origin.Flags()), "", Width) + "\n")
	case c.runsInOneStep(r.Procedure):
		fmt.Fprintf(b, "\n%s\n  %s\n", pr.T("cmd.diagnose.next-run"), command)
	default:
		fmt.Fprintf(b, "\n%s\n  %s\n", pr.T("cmd.diagnose.next"), command)
		if assessed.Verdict == workflows.Confirm {
			b.WriteString(Wrap(pr.T("cmd.diagnose.next-confirm"), "", Width) + "\n")
		} else if r.Recovery == etcdops.RecoveryRescue {
			b.WriteString(Wrap(pr.T("recovery.next.confirm"), "", Width) + "\n")
		}
	}
}

// writeAlternatives lists the other procedures. Those with the same verdict for the same reason share an entry.
func writeAlternatives(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	type result struct{ verdict, why string }
	var order []result
	names := map[result][]string{}
	for _, p := range d.Procedures {
		p.Verdict = cmp.Or(p.Runbook, p.Verdict)
		saidAbove := p.Verdict == workflows.Blocked && p.Why != "" && strings.Contains(d.Recommended.Why, p.Why)
		if saidAbove || p.Name == d.Recommended.Procedure && p.Verdict == workflows.Allowed {
			continue
		}
		r := result{p.Verdict, p.Why}
		if r.why == "" && p.Name == string(nodeops.ProcedurePostRestore) {
			r.why = pr.T("cmd.postrestore.when")
		}
		if names[r] == nil {
			order = append(order, r)
		}
		names[r] = append(names[r], procedureText(pr, p.Name))
	}
	if len(order) > 0 {
		b.WriteString("\n" + pr.T("cmd.diagnose.alternatives") + "\n")
	}
	for _, r := range order {
		line := strings.Join(names[r], ", ") + " (" + pr.T("cmd.verdict."+r.verdict) + ")"
		if r.why != "" {
			line += ": " + r.why
		}
		b.WriteString(WrapItem(line, "  * ", Width) + "\n")
	}
}

// writeIfGone names the commands for those who know that a machine that does not answer is
// gone for good. Nobody else can tell.
func (c Console) writeIfGone(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	said := ""
	for _, p := range withSuccessor(d.Procedures) {
		if len(p.Gone) == 0 || p.Verdict == workflows.Blocked {
			continue
		}
		command := planCommand(recommendedJSON{Procedure: p.Name, Nodes: p.Nodes}, d)
		if command == "" {
			continue
		}
		if said == "" {
			said = pr.T("cmd.diagnose.if-gone", "n", len(p.Gone), "nodes", p.Gone)
			b.WriteString("\n" + Wrap(said, "", Width) + "\n")
		}
		if p.Name != string(nodeops.ProcedureRemove) {
			command += " --gone " + strings.Join(p.Gone, " --gone ")
		}
		b.WriteString("  " + c.completeCommand(command, "") + "\n")
	}
}

// withSuccessor lets a machine that may join take the place of one that would be removed.
func withSuccessor(list []procedureJSON) []procedureJSON {
	lost := slices.IndexFunc(list, func(p procedureJSON) bool { return p.Name == string(nodeops.ProcedureRemove) })
	list = slices.Clone(list)
	for i, p := range list {
		if lost >= 0 && p.Name == string(nodeops.ProcedureJoin) && len(p.Gone) == 0 {
			list[i].Gone = list[lost].Gone
		}
	}
	return list
}

// maxSnapshots is how many snapshots the text names where none is needed now.
const maxSnapshots = 5

// writeSnapshots lists what a restore could start from, newest first, as `novatui
// plan restore --snapshot` takes it: all with -o wide or where a restore is recommended, else the
// newest ones. Those that somebody else could have written come last, with the reason.
func (c Console) writeSnapshots(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	if len(d.backups) > len(d.Snapshots) {
		d.Snapshots = d.backups
	}
	list := d.Snapshots
	if d.Recommended.Procedure != string(nodeops.ProcedureRestore) && !c.Wide {
		list = list[:min(len(list), maxSnapshots)]
	}
	if len(list) == 0 {
		// Where no node was reached, nobody has looked for one.
		if slices.ContainsFunc(d.Nodes, func(n nodeJSON) bool { return n.Reachable }) {
			b.WriteString("\n" + Wrap(pr.S(d.noSnapshot), "", Width) + "\n")
			writeSaveNow(b, d, pr, "cmd.diagnose.save-one")
		}
		return
	}
	b.WriteString("\n" + pr.T("cmd.diagnose.snapshots") + "\n")
	writeSnapshotRows(b, list, pr, c.tableWidth())
	if more := len(d.Snapshots) - len(list); more > 0 {
		b.WriteString("  " + pr.T("cmd.diagnose.more-snapshots", "n", more) + "\n")
	}
	// Nobody has looked into all of them: an untrusted or broken one is no backup.
	good := slices.IndexFunc(d.Snapshots, func(s snapshotOnNode) bool {
		return s.Doubt == "" && (s.Condition == "" || s.Condition == string(etcddb.Whole)) && (s.Kind == "" || s.Kind == string(etcddb.Snapshot))
	})
	looked, err := time.Parse(time.RFC3339, d.CollectedAt)
	if err != nil || good >= 0 && looked.Sub(d.Snapshots[good].Taken) < maxSnapshotAge {
		return
	}
	if good < 0 {
		writeSaveNow(b, d, pr, "cmd.diagnose.save-one")
		return
	}
	writeSaveNow(b, d, pr, "cmd.diagnose.save-newer", "age", text.New(pr.Lang()).Duration(looked.Sub(d.Snapshots[good].Taken).Truncate(time.Hour)))
}

// writeSnapshotRows writes a line of at most width columns for each snapshot, with its notes below it. The notes are
// why this is no Table.
func writeSnapshotRows(b *strings.Builder, list []snapshotOnNode, pr *msg.Printer, width int) {
	cut := false
	for _, s := range list {
		head := fmt.Sprintf("  %s  %7s  ", msg.Stamp(s.Taken), text.New(pr.Lang()).Bytes(s.SizeBytes))
		node, path, room := remote.OneLine(s.Node), remote.OneLine(s.Path), width-text.Width(head)
		source := nodepath.Join(node, path)
		if text.Width(source) > room {
			node = text.Cut(node, NameWidth)
			source, cut = nodepath.Join(node, text.End(path, max(minCellWidth, room-text.Width(node)-1))), true
		}
		b.WriteString(head + source + "\n")
		for _, line := range describeSnapshot(s, pr) {
			b.WriteString(Wrap(line, "      ", Width) + "\n")
		}
		if s.Doubt != "" {
			b.WriteString(Wrap(pr.T("cmd.diagnose.doubt", "why", remote.OneLine(s.Doubt)), "      ", Width) + "\n")
		}
	}
	if cut {
		b.WriteString("  " + pr.T("cmd.table.use-wide-for-paths") + "\n")
	}
}

// maxSnapshotAge is how old the newest snapshot may be before somebody is told.
const maxSnapshotAge = 24 * time.Hour

// writeSaveNow says how a snapshot is taken, where a quorum serves data that is worth it, and no outage comes first.
func writeSaveNow(b *strings.Builder, d Diagnosis, pr *msg.Printer, id string, about ...any) {
	if k := d.Kubernetes; d.Quorum.Holds && k.Data != etcdops.DataEmpty && k.State != etcdops.KubernetesDown {
		last := ""
		if at := slices.IndexFunc(d.backups, func(s snapshotOnNode) bool { return s.Node == etcdops.LocalNode }); at >= 0 {
			last = d.backups[at].Path
		}
		b.WriteString(WrapSentence(pr.T(id, append(about, "command", workflows.FormatBackupCommand(last, d.Origin.Flags()))...), "  ") + "\n")
	}
}

// describeSnapshot says what a restore from a copy has to know: that it cannot be used, whose database it is,
// and how much newer data there are.
func describeSnapshot(s snapshotOnNode, pr *msg.Printer) []string {
	var lines []string
	switch c := etcddb.Condition(s.Condition); {
	case c != etcddb.Whole && c != etcddb.Unread:
		return []string{pr.T("copy." + s.Condition)}
	case s.Kind == string(etcddb.Data):
		lines = append(lines, pr.T("copy.data", "revision", s.Revision))
	case s.Kind == string(etcddb.Aside):
		lines = append(lines, pr.T("copy.aside", "revision", s.Revision))
	case s.Revision > 0 && s.saved.Sub(s.Taken) > leaseclock.Period: // Several may have the same last heartbeat.
		lines = append(lines, pr.T("copy.saved", "time", msg.Stamp(s.saved), "revision", s.Revision))
	}
	if s.Descent == etcddb.OfOther {
		lines = append(lines, pr.T("copy.abandoned"))
	}
	if s.Lacks > 0 {
		lines = append(lines, pr.T("copy.lacks", "n", s.Lacks))
	}
	return lines
}

// isPlannable reports whether `novatui plan` can make a plan of it.
func isPlannable(p nodeops.Procedure) bool { return slices.Contains(workflows.Plannable(), string(p)) }

// planCommand is the command line that plans the recommendation, for a restore
// with the newest snapshot. One that somebody else could have written is never named; without another
// there is no command.
func planCommand(r recommendedJSON, d Diagnosis) string {
	parts, procedure, snapshots := []string{"novatui plan", r.Procedure}, nodeops.Procedure(r.Procedure), d.Snapshots
	if flags := d.Origin.Flags(); flags != "" {
		parts = append(parts, flags)
	}
	if procedure == nodeops.ProcedureRebuild {
		if r.Snapshot == "" {
			return ""
		}
		parts = append(parts, "--snapshot", remote.Quote(r.Snapshot))
	}
	if r.Recovery == etcdops.RecoveryRescue {
		parts = append(parts, "--rescue")
	}
	if procedure == nodeops.ProcedureRestore && r.Recovery != etcdops.RecoveryRescue {
		newest := ""
		if r.Snapshot != "" {
			newest = remote.Quote(r.Snapshot)
		} else if len(snapshots) > 0 && snapshots[0].Doubt == "" && (snapshots[0].Condition == "" || snapshots[0].Condition == string(etcddb.Whole)) {
			newest = remote.Quote(nodepath.Join(snapshots[0].Node, snapshots[0].Path))
		}
		if newest == "" {
			return ""
		}
		parts = append(parts, "--snapshot", newest)
	}
	if workflows.ScopeOf(procedure) == workflows.AllNodes {
		return strings.Join(parts, " ")
	}
	for _, n := range r.Nodes {
		parts = append(parts, "--node", n)
	}
	return strings.Join(parts, " ")
}

// ShortenSource returns the file name of NODE:PATH, or all of it for a database, which is always named db.
func ShortenSource(source string) string {
	if name := path.Base(source); name != "db" {
		source = name
	}
	return remote.OneLine(source)
}
