package output

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

// WriteDiagnosis prints a diagnosis for people: what matters in one sentence,
// the members, the causes with what they rest on, what to do.
func (c Console) WriteDiagnosis(d Diagnosis) error {
	var b strings.Builder
	w, pr := c.Stdout, c.Printer.Marked()
	if d.Recommended.Procedure == string(nodeops.ProcedureRebuild) {
		return c.writeBlank(w, d, pr)
	}
	if d.undiagnosed {
		return writeUnsupported(w, d, pr)
	}
	writeRuns(&b, d, pr)
	b.WriteString(Wrap(d.Headline, "", Width) + "\n")
	writeImpact(&b, d, pr)
	writeOthers(&b, d, pr)
	b.WriteString("\n" + c.formatTable(c.buildMembersTable(d.Members)))
	if len(d.Kubernetes.ShownLayers()) > 0 {
		b.WriteString("\n" + c.formatTable(c.buildLayersTable(d.Kubernetes)) + formatChanges(d.Kubernetes, etcdops.KubernetesNode.ListChanges, pr))
	}
	writeProblems(&b, d)
	writeStarVault(&b, d.StarVault)
	writePotentialLoss(&b, d)
	writeUsage(&b, d.Usage, pr)
	for _, root := range c.listRoots(d) {
		c.newCausePrinter(&b).writeCause(root)
	}
	writeThreats(&b, d, pr)
	if mustFinishRunFirst(d) {
		b.WriteString("\n" + pr.T("runs.first") + "\n" + d.formatRunCommands(pr))
	} else {
		c.writeAdvice(&b, d, pr)
	}
	return WriteText(w, "the diagnosis", msg.Unmarked(b.String()))
}

// writeProblems says why nodes could not be probed and why members are unhealthy. A blank line keeps that from reading
// as rows of the table above.
func writeProblems(b *strings.Builder, d Diagnosis) {
	var lines []string
	for _, n := range d.Nodes {
		if n.Error != "" {
			lines = append(lines, Wrap(n.Name+": "+n.Error, "", Width))
		}
	}
	var reasons []string
	members := map[string][]string{}
	for _, m := range d.Members {
		if m.Healthy || m.Why == "" {
			continue
		}
		if members[m.Why] == nil {
			reasons = append(reasons, m.Why)
		}
		members[m.Why] = append(members[m.Why], memberLabel(m))
	}
	for _, why := range reasons {
		lines = append(lines, Wrap(strings.Join(members[why], ", ")+": "+why, "", Width))
	}
	if len(lines) > 0 {
		b.WriteString("\n" + strings.Join(lines, "\n") + "\n")
	}
}

func writeThreats(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	if len(d.Threats) > 0 {
		b.WriteString("\n" + pr.T("cmd.diagnose.threats") + "\n")
	}
	for _, threat := range d.Threats {
		b.WriteString(WrapItem(threat, "  ! ", Width) + "\n")
	}
}

// writeUsage says what fills the database.
func writeUsage(b *strings.Builder, usage etcdops.UsageFacts, pr *msg.Printer) {
	for i, line := range usage.Lines() {
		if i == 0 {
			b.WriteString("\n" + Wrap(pr.S(line), "", Width) + "\n")
		} else {
			b.WriteString(Wrap(pr.S(line), "  ", Width) + "\n")
		}
	}
}

// mustFinishRunFirst reports whether an unfinished run takes the place of the advice.
func mustFinishRunFirst(d Diagnosis) bool {
	return len(d.Unfinished) > 0 && d.Unfinished[0].ComesFirst()
}

// writeImpact says what the state means for the cluster's users.
func writeImpact(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	b.WriteString(Wrap(d.Impact, "", Width) + "\n")
	if d.StarVault != nil && d.StarVault.Why != "" {
		b.WriteString(Wrap(d.StarVault.Why, "", Width) + "\n")
	}
	if d.Uninspected != nil {
		b.WriteString(Wrap(d.Uninspected.Why, "", Width) + "\n")
	}
	if !d.NoWritesSince.IsZero() {
		b.WriteString(Wrap(pr.T("cmd.diagnose.no-writes-since", "time", msg.Stamp(d.NoWritesSince)), "", Width) + "\n")
	}
	if d.Operators.Seen {
		b.WriteString(Wrap(pr.T("cmd.diagnose.openshift", "encryption", d.Operators.Encryption.Message()), "", Width) + "\n")
	}
}

// writeBlank says how nodes without any etcd are rebuilt. A table of members would only be empty.
func (c Console) writeBlank(w io.Writer, d Diagnosis, pr *msg.Printer) error {
	var b strings.Builder
	writeRuns(&b, d, pr)
	b.WriteString(Wrap(d.Headline, "", Width) + "\n")
	for _, n := range d.Nodes {
		if n.Error != "" {
			b.WriteString(Wrap(n.Name+": "+n.Error, "", Width) + "\n")
		}
	}
	if mustFinishRunFirst(d) {
		b.WriteString("\n" + pr.T("runs.first") + "\n" + d.formatRunCommands(pr))
		return WriteText(w, "the diagnosis", msg.Unmarked(b.String()))
	}
	b.WriteString(Wrap(d.Recommended.Why, "", Width) + "\n")
	command := strings.TrimSpace("novatui rebuild DIR " + d.Origin.Flags())
	if d.Recommended.Snapshot != "" {
		command = c.completeCommand(planCommand(d.Recommended, d), "")
	}
	fmt.Fprintf(&b, "\n%s\n  %s\n", pr.T("cmd.diagnose.next"), command)
	return WriteText(w, "the diagnosis", msg.Unmarked(b.String()))
}

// writeUnsupported says what runs etcd where novatui cannot judge it, and how one looks
// at it there. A table of members would only be empty.
func writeUnsupported(w io.Writer, d Diagnosis, pr *msg.Printer) error {
	text := Wrap(d.Headline, "", Width) + "\n"
	for _, n := range d.Nodes {
		if n.Error != "" {
			text += Wrap(n.Name+": "+n.Error, "", Width) + "\n"
		}
	}
	if len(d.lookCommands) == 0 {
		text += Wrap(d.Recommended.Why, "", Width) + "\n"
	} else {
		text += "\n" + pr.T("cmd.diagnose.look") + "\n  " + strings.Join(d.lookCommands, "\n  ") + "\n"
	}
	if d.withoutEtcd { // the vendor's steps are about its own etcd
		return WriteText(w, "the diagnosis", msg.Unmarked(text))
	}
	if len(d.VendorsWay) > 0 {
		text += "\n" + Wrap(pr.T("vendor.title"), "", Width) + "\n"
	}
	text += formatVendorSteps(d.VendorsWay)
	return WriteText(w, "the diagnosis", msg.Unmarked(text))
}

// formatVendorSteps numbers the steps that have commands, from one behind each heading. A command
// of several lines can be copied as it stands.
func formatVendorSteps(way []vendorStepJSON) string {
	text, n := "", 0
	for _, step := range way {
		if len(step.Commands) == 0 {
			text, n = text+"\n"+Wrap(step.On, "", Width)+"\n", 0
			continue
		}
		n++
		text += "\n" + Wrap(strconv.Itoa(n)+". "+step.On, "", Width) + "\n"
		for _, command := range step.Commands {
			text += "  " + strings.ReplaceAll(command, "\n", "\n  ") + "\n"
		}
	}
	return text
}

// writeRuns says before anything else that a run is under way or did not end.
func writeRuns(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	known := func(r engine.RunInfo) bool { return d.Holder != nil && r.ID == d.Holder.Run && r.Active }
	if h := d.Holder; h != nil && !h.isOwnDead && !slices.ContainsFunc(d.Unfinished, known) {
		b.WriteString(Wrap(FormatHolder(h, d.Cluster, pr), "", Width) + "\n")
		advice := pr.T("cmd.diagnose.held")
		if h.Stale {
			advice = pr.T("runs.stale-lock")
		}
		b.WriteString(Wrap(advice, "", Width) + "\n\n")
	}
	if len(d.Unfinished) == 0 {
		return
	}
	b.WriteString(describeRun(d.Unfinished[0], d.at, pr))
	if !mustFinishRunFirst(d) { // Otherwise they end the text.
		b.WriteString(d.formatRunCommands(pr))
	}
	if more := len(d.Unfinished) - 1; more > 0 {
		b.WriteString(Wrap(pr.T("runs.more", "n", more), "", Width) + "\n")
	}
	b.WriteString("\n")
}

// formatRunCommands returns the commands for the first unfinished run.
func (d Diagnosis) formatRunCommands(pr *msg.Printer) string {
	names := d.RunNames
	names.takesOver = d.Holder.needsTakeOver() && !d.Unfinished[0].Active
	if fix := d.Recommended.Procedure; d.Unfinished[0].Standing == engine.Superseded && fix == string(nodeops.ProcedureSalvage) {
		command := []string{"novatui", fix, d.Origin.Flags()} // It is the one such fix that needs no arguments.
		if names.takesOver {
			command = append(command, "--take-over")
		}
		return commandIndent + strings.Join(slices.DeleteFunc(command, func(word string) bool { return word == "" }), " ") + "\n"
	}
	return formatRunCommands(d.Unfinished[0], names, pr)
}

func memberLabel(m memberJSON) string {
	switch {
	case m.Name != "" && m.Node != "" && m.Name != m.Node:
		return m.Name + " (" + m.Node + ")"
	case m.Name != "":
		return m.Name
	case m.Node != "":
		return m.Node
	}
	return m.ID
}

// buildMembersTable returns a row for each member. The id and the hash are in the default format only where they
// decide something: a member has no name, or the members' data differs.
func (c Console) buildMembersTable(members []memberJSON) Table {
	unnamed := slices.ContainsFunc(members, func(m memberJSON) bool { return m.Name == "" && m.ID != "" })
	diverged := slices.ContainsFunc(members, func(m memberJSON) bool { return m.State == string(nodeops.StateInconsistent) })
	t := Table{Columns: []Column{
		{Title: c.T("cmd.col.node"), CutTo: NameWidth},
		{Title: c.T("cmd.col.member"), CutTo: NameWidth, Drop: dropMemberName(members)},
		{Title: c.T("cmd.col.id"), WideOnly: !unnamed},
		{Title: c.T("cmd.col.state")},
		{Title: c.T("cmd.col.leader")},
		{Title: c.T("cmd.col.version"), Drop: 1},
		{Title: c.T("cmd.col.term"), Right: true, WideOnly: true},
		{Title: c.T("cmd.col.applied"), Right: true, WideOnly: true},
		{Title: c.T("cmd.col.revision"), Right: true, Drop: 6},
		{Title: c.T("cmd.col.db"), Right: true, Drop: 5},
		{Title: c.T("cmd.col.in-use"), Right: true, Drop: 4},
		{Title: c.T("cmd.col.lag"), Right: true, Drop: 2},
		{Title: c.T("cmd.col.hash"), Right: true, WideOnly: !diverged, Drop: 7},
	}}
	for _, m := range members {
		var leader, term, applied, revision, size, inUse, lag string
		if m.Leader {
			leader = c.T("common.yes")
		}
		if m.RaftTerm > 0 {
			term, applied = strconv.FormatUint(m.RaftTerm, 10), strconv.FormatUint(m.RaftApplied, 10)
			revision, size = strconv.FormatInt(m.Revision, 10), c.FormatBytes(m.DBSizeBytes)
		}
		if m.DBInUseBytes > 0 {
			inUse = c.FormatBytes(m.DBInUseBytes)
		}
		if m.RaftTerm > 0 && m.Lag >= 0 {
			lag = strconv.FormatInt(m.Lag, 10)
		}
		t.Add(m.Node, m.Name, m.ID, m.stateLabel(c.Printer), leader, m.Version, term, applied, revision, size, inUse, lag, m.Hash)
	}
	return t
}

// dropMemberName returns the Drop of the members' names. They stay if one of them is all that identifies a row.
func dropMemberName(members []memberJSON) int {
	if slices.ContainsFunc(members, func(m memberJSON) bool { return m.Node == "" && m.Name != "" }) {
		return 0
	}
	return 3
}

// procedureText is the name of a procedure, which is the same everywhere.
func procedureText(pr *msg.Printer, name string) string {
	if name == string(nodeops.ProcedureNone) {
		return pr.T("cmd.procedure.none")
	}
	return pr.T("ui.procedure." + name)
}

// stateText is a member's state in words.
func stateText(pr *msg.Printer, state string) string {
	return pr.T("state." + state)
}

// writeOthers names further etcd on the machines, with the command that shows each.
func writeOthers(b *strings.Builder, d Diagnosis, pr *msg.Printer) {
	if len(d.OtherEtcd) > 0 {
		b.WriteString(Wrap(pr.T("cmd.diagnose.other"), "", Width) + "\n")
	}
	for _, unit := range d.OtherEtcd {
		led := d.Origin
		led.Unit = unit
		b.WriteString("  novatui diagnose " + led.Flags() + "\n")
	}
}

// buildLayersTable returns the layers of the control plane, a row for each node. A failing layer is never hidden.
func (c Console) buildLayersTable(k etcdops.KubernetesVerdict) Table {
	layers := k.ShownLayers()
	t := Table{Columns: []Column{{Title: c.T("cmd.col.node"), CutTo: NameWidth}}}
	for _, l := range layers {
		column := Column{Title: c.T("plane.layer." + string(l))}
		if !k.Fails(l) {
			column.Drop = 1
		}
		t.Columns = append(t.Columns, column)
	}
	for _, n := range k.Nodes {
		row := []string{n.Node}
		for _, l := range layers {
			row = append(row, c.Printer.S(n.LayerLabel(l)))
		}
		t.Add(row...)
	}
	return t
}

// stateLabel is a member's state in words. Nobody should wait for a member in a crash loop as for one that is starting.
func (m memberJSON) stateLabel(pr *msg.Printer) string {
	if m.CrashLoop {
		return pr.T("plane.crash-loop")
	}
	return cmp.Or(m.alarm, stateText(pr, m.State))
}

// WriteChat prints the message for the incident chat, the one that the wizard
// copies.
func (c Console) WriteChat(f etcdops.Facts, v etcdops.Verdict, held *engine.LockedError, runs []engine.RunInfo) error {
	i := workflows.Incident{Facts: f, Verdict: v, Held: held}
	switch {
	case len(runs) == 0:
	case session.Here(runs[0]):
		i.Doing, i.Loss = runs[0].Title, runs[0].Loss
	default:
		i.Stopped = runs[0].Title
	}
	for _, line := range i.Chat() {
		if err := WriteText(c.Stdout, "the message", remote.OneLine(c.Printer.S(line))+"\n"); err != nil {
			return err
		}
	}
	return nil
}

// isSupersededStop reports whether a cause is the stop of a run whose place the recommended fix takes. Its advice would be to resume that run.
func (d Diagnosis) isSupersededStop(c etcdops.Cause) bool {
	return len(d.Unfinished) > 0 && d.Unfinished[0].Standing == engine.Superseded && c.ID == "stopped-by-supervisor" && slices.Contains(d.heldNodes, c.Node)
}
