package main

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// textWidth is how wide headless text is set: what fits a ticket and 80
// columns. Tables may be wider, as etcdctl's are.
const textWidth = 79

// maxEvidence is how many evidence lines of a cause the table output shows;
// -o json has all.
const maxEvidence = 3

// writeDiagnosis prints a diagnosis for people: what matters in one sentence,
// the members, the causes with what they rest on, what to do.
func writeDiagnosis(w io.Writer, d diagnoseJSON, pr *msg.Printer) error {
	var b strings.Builder
	pr = pr.Marked()
	if etcdops.Platform(d.Platform).Foreign() {
		return writeUnjudged(w, d, pr)
	}
	writeRuns(&b, d, pr)
	writeSummary(&b, d, pr)
	writeOthers(&b, d, pr)
	b.WriteString("\n")
	members := membersTable(d, pr)
	members.narrow(w, 2, 10, 7, 6, 5) // id, hash, applied, term, version
	if err := members.write(&b); err != nil {
		return err
	}
	if err := writeLayers(&b, w, d.Kubernetes, pr); err != nil {
		return err
	}
	for _, n := range d.Nodes {
		if n.Error != "" {
			b.WriteString(wrap(n.Name+": "+n.Error, "", textWidth) + "\n")
		}
	}
	for _, m := range d.Members {
		if !m.Healthy && m.Why != "" {
			b.WriteString(wrap(memberLabel(m)+": "+m.Why, "", textWidth) + "\n")
		}
	}
	writeUsage(&b, d.Usage, pr)
	for _, c := range d.Causes {
		writeCause(&b, c, pr)
		b.WriteString(formatCommands(completeFixes(c.Commands, d.led.Flags()), pr))
	}
	if len(d.Threats) > 0 {
		b.WriteString("\n" + pr.T("cmd.diagnose.threats") + "\n")
	}
	for _, threat := range d.Threats {
		b.WriteString(bullet(threat, "  ! ", textWidth) + "\n")
	}
	if mustFinishRunFirst(d) {
		// What the cluster looks like half way is no ground for another procedure.
		b.WriteString("\n" + pr.T("runs.first") + "\n" + runWays(d.runs[0], d.names, pr))
	} else {
		writeAdvice(&b, d, pr)
	}
	if _, err := io.WriteString(w, msg.Unmarked(b.String())); err != nil {
		return fmt.Errorf("writing the diagnosis: %w", err)
	}
	return nil
}

// writeUsage says what fills the database.
func writeUsage(b *strings.Builder, usage etcdops.UsageFacts, pr *msg.Printer) {
	for i, line := range usage.Lines() {
		if i == 0 {
			b.WriteString("\n" + wrap(pr.S(line), "", textWidth) + "\n")
		} else {
			b.WriteString(wrap(pr.S(line), "  ", textWidth) + "\n")
		}
	}
}

// mustFinishRunFirst reports whether an unfinished run takes the place of the advice.
func mustFinishRunFirst(d diagnoseJSON) bool {
	if len(d.runs) == 0 {
		return false
	}
	run := d.runs[0]
	return run.Active || run.Changed && !workflows.Superseded(run, etcdops.Procedure(d.Recommended.Procedure))
}

// writeSummary writes the lines above the table of members.
func writeSummary(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
	b.WriteString(wrap(d.Headline, "", textWidth) + "\n" + wrap(d.Impact, "", textWidth) + "\n")
	if d.Uninspected != nil {
		b.WriteString(wrap(d.Uninspected.Why, "", textWidth) + "\n")
	}
	if !d.NoWritesSince.IsZero() {
		b.WriteString(wrap(pr.T("cmd.diagnose.no-writes-since", "time", msg.Stamp(d.NoWritesSince)), "", textWidth) + "\n")
	}
	if d.Operators.Seen {
		b.WriteString(wrap(pr.T("cmd.diagnose.openshift", "encryption", d.Operators.Encryption.Message()), "", textWidth) + "\n")
	}
}

// writeUnjudged says what runs etcd where novatui cannot judge it, and how one looks
// at it there. A table of members would only be empty.
func writeUnjudged(w io.Writer, d diagnoseJSON, pr *msg.Printer) error {
	text := wrap(d.Headline, "", textWidth) + "\n"
	for _, n := range d.Nodes {
		if n.Error != "" {
			text += wrap(n.Name+": "+n.Error, "", textWidth) + "\n"
		}
	}
	if len(d.Look) == 0 {
		text += wrap(d.Recommended.Why, "", textWidth) + "\n"
	} else {
		text += "\n" + pr.T("cmd.diagnose.look") + "\n  " + strings.Join(d.Look, "\n  ") + "\n"
	}
	if len(d.VendorsWay) > 0 {
		text += "\n" + wrap(pr.T("vendor.title"), "", textWidth) + "\n"
	}
	text += vendorSteps(d.VendorsWay)
	if _, err := io.WriteString(w, msg.Unmarked(text)); err != nil {
		return fmt.Errorf("writing the diagnosis: %w", err)
	}
	return nil
}

// vendorSteps numbers the steps that have commands, from one behind each heading. A command
// of several lines can be copied as it stands.
func vendorSteps(way []vendorStepJSON) string {
	text, n := "", 0
	for _, step := range way {
		if len(step.Commands) == 0 {
			text, n = text+"\n"+wrap(step.On, "", textWidth)+"\n", 0
			continue
		}
		n++
		text += "\n" + wrap(strconv.Itoa(n)+". "+step.On, "", textWidth) + "\n"
		for _, command := range step.Commands {
			text += "  " + strings.ReplaceAll(command, "\n", "\n  ") + "\n"
		}
	}
	return text
}

// writeRuns says before anything else that a run is under way or did not end.
func writeRuns(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
	known := func(r engine.RunInfo) bool { return d.Holder != nil && r.ID == d.Holder.Run && r.Active }
	if h := d.Holder; h != nil && !slices.ContainsFunc(d.runs, known) {
		b.WriteString(wrap(holderWords(h, d.Cluster, pr), "", textWidth) + "\n")
		advice := pr.T("cmd.diagnose.held")
		if h.Stale {
			advice = pr.T("cmd.diagnose.stale", "run", d.names.of(h.Run))
		}
		b.WriteString(wrap(advice, "", textWidth) + "\n\n")
	}
	if len(d.runs) == 0 {
		return
	}
	b.WriteString(runText(d.runs[0], d.names, pr))
	if more := len(d.runs) - 1; more > 0 {
		b.WriteString(wrap(pr.T("runs.more", "n", more), "", textWidth) + "\n")
	}
	b.WriteString("\n")
}

func memberLabel(m memberJSON) string {
	switch {
	case m.Name != "" && m.Node != "":
		return m.Name + " (" + m.Node + ")"
	case m.Name != "":
		return m.Name
	case m.Node != "":
		return m.Node
	}
	return m.ID
}

func membersTable(d diagnoseJSON, pr *msg.Printer) textTable {
	t := textTable{header: []string{
		pr.T("cmd.col.node"), pr.T("cmd.col.member"), pr.T("cmd.col.id"), pr.T("cmd.col.state"),
		pr.T("cmd.col.leader"), pr.T("cmd.col.version"), ">" + pr.T("cmd.col.term"), ">" + pr.T("cmd.col.applied"),
		">" + pr.T("cmd.col.revision"), ">" + pr.T("cmd.col.db"), ">" + pr.T("cmd.col.hash"),
	}}
	sizes := text.New(pr.Lang())
	for _, m := range d.Members {
		row := []string{m.Node, m.Name, m.ID, m.stateLabel(pr), "", m.Version, "", "", "", "", m.Hash}
		if m.Leader {
			row[4] = pr.T("common.yes")
		}
		if m.RaftTerm > 0 {
			row[6] = strconv.FormatUint(m.RaftTerm, 10)
			row[7] = strconv.FormatUint(m.RaftApplied, 10)
			row[8] = strconv.FormatInt(m.Revision, 10)
			row[9] = sizes.Bytes(m.DBSizeBytes)
		}
		for i := range row {
			if row[i] == "" && i != 4 {
				row[i] = "-"
			}
		}
		t.add(row...)
	}
	return t
}

// procedureText is the name of a procedure, which is the same everywhere.
func procedureText(pr *msg.Printer, name string) string {
	if name == string(etcdops.ProcedureNone) {
		return pr.T("cmd.procedure.none")
	}
	return pr.T("ui.procedure." + name)
}

// stateText is a member's state in words.
func stateText(pr *msg.Printer, state string) string {
	return pr.T("state." + state)
}

func writeCause(b *strings.Builder, c causeJSON, pr *msg.Printer) {
	where := c.Node
	if where == "" {
		where = pr.T("cmd.diagnose.cluster")
	}
	title := c.Title
	if title == "" {
		title = c.ID
	}
	head := where + ": " + title
	if c.ID != "unknown" { // there is nothing to be sure of
		head = pr.T("cmd.diagnose.cause", "where", where, "title", title, "id", c.ID, "confidence", pr.T("cmd.confidence."+c.Confidence))
	}
	fmt.Fprintf(b, "\n%s\n", remote.OneLine(head))
	if c.Why != "" {
		b.WriteString(wrap(c.Why, "  ", textWidth) + "\n")
	}
	for i, e := range c.Evidence {
		if i == maxEvidence {
			fmt.Fprintf(b, "  | %s\n", pr.T("cmd.diagnose.more", "n", len(c.Evidence)-i))
			break
		}
		source := e.Source
		if e.Line > 0 {
			source += ":" + strconv.Itoa(e.Line)
		}
		// Evidence is quoted as it is and not wrapped: it must stay greppable.
		fmt.Fprintf(b, "  | %s: %s\n", source, remote.OneLine(text.Compact(e.Text)))
	}
	for _, do := range c.Do {
		b.WriteString(bullet(do, "  + ", textWidth) + "\n")
	}
	for _, not := range c.DoNot {
		b.WriteString(bullet(not, "  - ", textWidth) + "\n")
	}
}

func writeAdvice(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
	name := procedureText(pr, d.Recommended.Procedure)
	b.WriteString("\n")
	line := pr.T("cmd.diagnose.recommended", "procedure", name)
	if len(d.Recommended.Nodes) > 0 {
		line = pr.T("cmd.diagnose.recommended-on", "procedure", name, "nodes", d.Recommended.Nodes)
	}
	b.WriteString(line + "\n")
	if d.Recommended.Why != "" {
		b.WriteString(wrap(d.Recommended.Why, "  ", textWidth) + "\n")
	}
	for _, p := range d.Procedures {
		saidAbove := p.Verdict == workflows.Blocked && p.Why != "" && strings.Contains(d.Recommended.Why, p.Why)
		if saidAbove || p.Name == d.Recommended.Procedure && p.Verdict == workflows.Allowed {
			continue
		}
		line := procedureText(pr, p.Name) + " (" + pr.T("cmd.verdict."+p.Verdict) + ")"
		if p.Why != "" {
			line += ": " + p.Why
		}
		b.WriteString(wrap(line, "  ", textWidth) + "\n")
	}
	writeIfGone(b, d, pr)
	writeSnapshots(b, d, pr)
	if r := d.Recommended; planProcedure(etcdops.Procedure(r.Procedure)) {
		if planCommand(r, d) == "" {
			b.WriteString("\n" + wrap(pr.T("advice.next.find-snapshot", "flags", d.led.Flags()), "", textWidth) + "\n")
			return
		}
		fmt.Fprintf(b, "\n%s\n  %s\n", pr.T("cmd.diagnose.next"), completeCommand(planCommand(r, d), ""))
		if slices.ContainsFunc(d.Procedures, func(p procedureJSON) bool { return p.Name == r.Procedure && p.Verdict == workflows.Confirm }) {
			b.WriteString(wrap(pr.T("cmd.diagnose.next-confirm"), "", textWidth) + "\n")
		}
	}
}

// writeIfGone names the commands for those who know that a machine that does not answer is
// gone for good. Nobody else can tell.
func writeIfGone(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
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
			b.WriteString("\n" + wrap(said, "", textWidth) + "\n")
		}
		if p.Name != string(etcdops.ProcedureRemove) {
			command += " --gone " + strings.Join(p.Gone, " --gone ")
		}
		b.WriteString("  " + completeCommand(command, "") + "\n")
	}
}

// withSuccessor lets a machine that may join take the place of one that would be removed.
func withSuccessor(list []procedureJSON) []procedureJSON {
	lost := slices.IndexFunc(list, func(p procedureJSON) bool { return p.Name == string(etcdops.ProcedureRemove) })
	list = slices.Clone(list)
	for i, p := range list {
		if lost >= 0 && p.Name == string(etcdops.ProcedureJoin) && len(p.Gone) == 0 {
			list[i].Gone = list[lost].Gone
		}
	}
	return list
}

// maxSnapshots is how many snapshots the text names where none is needed now.
const maxSnapshots = 5

// writeSnapshots lists what a restore could start from, newest first, as `novatui
// plan restore --snapshot` takes it: all where a restore is recommended, else the
// newest ones. Those that somebody else could have written come last, with the reason.
func writeSnapshots(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
	list := d.Snapshots
	if d.Recommended.Procedure != string(etcdops.ProcedureRestore) {
		list = list[:min(len(list), maxSnapshots)]
	}
	if len(list) == 0 {
		// Where no node was reached, nobody has looked for one.
		if slices.ContainsFunc(d.Nodes, func(n nodeJSON) bool { return n.Reachable }) {
			b.WriteString("\n" + wrap(pr.S(d.noSnapshot), "", textWidth) + "\n")
			writeSaveNow(b, d, pr, "cmd.diagnose.save-one")
		}
		return
	}
	b.WriteString("\n" + pr.T("cmd.diagnose.snapshots") + "\n")
	for _, s := range list {
		fmt.Fprintf(b, "  %s  %9s  %s\n", msg.Stamp(s.Taken), text.New(pr.Lang()).Bytes(s.SizeBytes), remote.OneLine(s.Node+":"+s.Path))
		for _, line := range aboutCopy(s, pr) {
			b.WriteString(wrap(line, "      ", textWidth) + "\n")
		}
		if s.Doubt != "" {
			b.WriteString(wrap(pr.T("cmd.diagnose.doubt", "why", remote.OneLine(s.Doubt)), "      ", textWidth) + "\n")
		}
	}
	if more := len(d.Snapshots) - len(list); more > 0 {
		b.WriteString("  " + pr.T("cmd.diagnose.more-snapshots", "n", more) + "\n")
	}
	// Nobody has looked into all of them: an untrusted or broken one is no backup.
	good := slices.IndexFunc(d.Snapshots, func(s snapshotOnNode) bool {
		return s.Doubt == "" && (s.Condition == "" || s.Condition == string(history.Whole)) && (s.Kind == "" || s.Kind == string(history.Snapshot))
	})
	looked, err := time.Parse(time.RFC3339, d.CollectedAt)
	if err != nil || good >= 0 && looked.Sub(d.Snapshots[good].Taken) < fresh {
		return
	}
	if good < 0 {
		writeSaveNow(b, d, pr, "cmd.diagnose.save-one")
		return
	}
	writeSaveNow(b, d, pr, "cmd.diagnose.save-newer", "age", text.New(pr.Lang()).Duration(looked.Sub(d.Snapshots[good].Taken).Truncate(time.Hour)))
}

// fresh is how old the newest snapshot may be before somebody is told.
const fresh = 24 * time.Hour

// writeSaveNow says how a snapshot is taken, where a quorum serves data that is worth it, and no outage comes first.
func writeSaveNow(b *strings.Builder, d diagnoseJSON, pr *msg.Printer, id string, about ...any) {
	if k := d.Kubernetes; d.Quorum.Holds && k.Data != etcdops.DataEmpty && k.State != etcdops.KubernetesDown {
		b.WriteString(sentence(pr.T(id, append(about, "command", strings.TrimSpace("novatui snapshot save "+d.led.Flags()))...), "  ") + "\n")
	}
}

// aboutCopy says what a restore from a copy has to know: that it cannot be used, whose database it is,
// and how much newer data there are.
func aboutCopy(s snapshotOnNode, pr *msg.Printer) []string {
	var lines []string
	switch c := history.Condition(s.Condition); {
	case c != history.Whole && c != history.Unread:
		return []string{pr.T("copy." + s.Condition)}
	case s.Kind == string(history.Data):
		lines = append(lines, pr.T("copy.data", "revision", s.Revision))
	case s.Kind == string(history.Aside):
		lines = append(lines, pr.T("copy.aside", "revision", s.Revision))
	}
	if s.Lacks > 0 {
		lines = append(lines, pr.T("copy.lacks", "n", s.Lacks))
	}
	return lines
}

// writeOthers names further etcd on the machines, with the command that shows each.
func writeOthers(b *strings.Builder, d diagnoseJSON, pr *msg.Printer) {
	if len(d.OtherEtcd) > 0 {
		b.WriteString(wrap(pr.T("cmd.diagnose.other"), "", textWidth) + "\n")
	}
	for _, unit := range d.OtherEtcd {
		led := d.led
		led.Unit = unit
		b.WriteString("  novatui diagnose " + led.Flags() + "\n")
	}
}

// planProcedure reports whether `novatui plan` can make a plan of it.
func planProcedure(p etcdops.Procedure) bool { return slices.Contains(planned, string(p)) }

// planCommand is the command line that plans the recommendation, for a restore
// with the newest snapshot. One that somebody else could have written is never named; without another
// there is no command.
func planCommand(r recommendedJSON, d diagnoseJSON) string {
	parts, procedure, snapshots := []string{"novatui plan", r.Procedure}, etcdops.Procedure(r.Procedure), d.Snapshots
	if flags := d.led.Flags(); flags != "" {
		parts = append(parts, flags)
	}
	if procedure == etcdops.ProcedureRestore {
		newest := ""
		if r.Snapshot != "" {
			newest = remote.Quote(r.Snapshot)
		} else if len(snapshots) > 0 && snapshots[0].Doubt == "" && (snapshots[0].Condition == "" || snapshots[0].Condition == string(history.Whole)) {
			newest = remote.Quote(snapshots[0].Node + ":" + snapshots[0].Path)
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
