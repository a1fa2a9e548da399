package auditlog

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

func (e Event) formatUser() msg.Msg { return msg.M("who.user", "user", e.User, "as", e.As) }

// formatClient returns the program in the user agent: "kubectl/v1.34.3".
func (e Event) formatClient() string {
	client, _, _ := strings.Cut(e.UserAgent, " ")
	return client
}

func (e Event) formatOrigin() msg.Msg {
	return msg.M("who.origin", "time", msg.Stamp(e.Time), "from", e.SourceIPs, "client", e.formatClient())
}

func (e Event) formatVerb() string { return strings.TrimSpace(e.Verb + " " + e.Subresource) }

func (e Event) formatObject() string {
	if e.Path != "" {
		return e.Path
	}
	id := e.Object
	if id.Name == "" {
		id.Name = "*"
	}
	if selector := strings.Trim(e.labelSelector+","+e.fieldSelector, ","); e.Object.Name == "" && selector != "" {
		return id.String() + " (" + cleanText(selector) + ")"
	}
	return id.String()
}

func (e Event) formatOutcome() msg.Msg {
	return msg.M("who.outcome", "outcome", string(e.Outcome), "code", e.Code)
}

func (r Report) wasSearched() bool {
	return slices.ContainsFunc(r.Nodes, func(n NodeSearch) bool { return n.State == Searched || n.State == Incomplete })
}

// Summarize returns the answer in a few sentences.
func (r Report) Summarize() []msg.Msg {
	var lines []msg.Msg
	if r.Object.Name != "" && r.Topic == Changes {
		lines = append(lines, msg.M("who.presence", "object", cleanText(r.Object.String()), "presence", string(r.Presence)))
	}
	switch {
	case !slices.ContainsFunc(r.Nodes, func(n NodeSearch) bool { return n.State != Off }):
		return append(lines, msg.M("who.off"))
	case !r.wasSearched():
		return append(lines, msg.M("who.not-searched"))
	case r.Topic != Changes:
		return r.summarizeAccess()
	case r.Object.Name == "" && len(r.Events) == 0:
		return []msg.Msg{msg.M("who.recent.none", "since", msg.Stamp(r.Since))}
	case r.Object.Name == "":
		return append([]msg.Msg{msg.M("who.recent", "since", msg.Stamp(r.Since))}, r.describePeople()...)
	case r.Deletion != nil:
		return append(lines, r.describeDeletion()...)
	}
	return append(lines, r.describeWithoutDeletion()...)
}

func (r Report) describeDeletion() []msg.Msg {
	d, e := r.Deletion, r.Deletion.Event
	done := r.Presence == Absent || r.Recreated
	what := msg.M("who.via", "via", string(d.Via), "object", e.formatObject())
	lines := []msg.Msg{msg.M("who.deleted", "user", e.formatUser(), "what", what, "origin", e.formatOrigin(), "done", done && d.Certain)}
	switch {
	case r.Recreated:
		lines = append(lines, msg.M("who.recreated"))
	case r.Presence == Exists:
		lines = append(lines, msg.M("who.still-exists"))
	case r.Presence == PresenceUnknown:
		lines = append(lines, msg.M("who.maybe-dry-run"))
	}
	switch {
	case e.Outcome == NoResponse:
		lines = append(lines, msg.M("who.no-response"))
	case !d.Certain:
		lines = append(lines, msg.M("who.uncertain"))
	}
	switch {
	case e.isByFlux():
		lines = append(lines, msg.M("who.flux"))
	case e.isByGarbageCollector(), e.isByNamespaceController():
		lines = append(lines, msg.M("who.cause-missing"))
	}
	return lines
}

func (r Report) describeWithoutDeletion() []msg.Msg {
	var lines []msg.Msg
	target := subject{Object: r.Object}
	if e, ok := findLast(r.Events, func(e Event) bool { return e.isDeletion() && (e.Outcome == Refused || e.Outcome == DryRun) }); ok {
		lines = append(lines, msg.M("who.attempt", "user", e.formatUser(), "object", e.formatObject(), "origin", e.formatOrigin(), "refused", e.Outcome == Refused))
	}
	if r.Presence == Absent {
		return append(lines, msg.M("who.no-deletion"))
	}
	isChange := func(e Event) bool { return target.isNamedBy(e) && e.Outcome == Succeeded && e.Subresource != "status" }
	if e, ok := findLast(r.Events, isChange); ok {
		return append(lines, msg.M("who.changed", "user", e.formatUser(), "verb", e.formatVerb(), "origin", e.formatOrigin()))
	}
	return append(lines, msg.M("who.no-change"))
}

// DescribeSearch returns what was searched on each node, and what the search cannot have seen.
func (r Report) DescribeSearch() []msg.Msg {
	var lines []msg.Msg
	for _, n := range r.Nodes {
		texts := r.describeNode(n)
		if n.SkippedFiles > 0 {
			texts = append(texts, msg.M("who.skipped-files", "paths", n.SkippedPaths, "more", n.SkippedFiles-len(n.SkippedPaths)))
		}
		for _, text := range texts {
			lines = append(lines, msg.M("who.node", "node", n.Node, "text", text))
		}
	}
	return lines
}

func (r Report) describeNode(n NodeSearch) []msg.Msg {
	if n.State != Searched && n.State != Incomplete {
		return []msg.Msg{msg.M("who.state", "state", string(n.State), "path", n.Path, "error", n.Error)}
	}
	from := n.From
	if !from.IsZero() && from.Before(r.Since) {
		from = r.Since
	}
	lines := []msg.Msg{msg.M("who.searched", "path", n.Path, "files", n.Files, "from", msg.Stamp(from), "to", msg.Stamp(n.To))}
	if !n.To.IsZero() && n.To.Before(r.Since) {
		lines[0] = msg.M("who.ends-earlier", "path", n.Path, "to", msg.Stamp(n.To))
	}
	add := func(applies bool, text msg.Msg) {
		if applies {
			lines = append(lines, text)
		}
	}
	add(n.State == Incomplete, msg.M("who.incomplete", "error", n.Error))
	add(n.From.After(r.Since) && (!r.Since.IsZero() || r.Deletion == nil && r.Presence != Exists), msg.M("who.begins-later", "from", msg.Stamp(n.From)))
	add(n.Policy != Logged, msg.M("who.policy", "policy", string(n.Policy)))
	add(n.Unauthenticated > 0, msg.M("who.unauthenticated", "count", n.Unauthenticated))
	add(n.SkippedLines > 0, msg.M("who.skipped-lines", "count", n.SkippedLines))
	add(n.Truncated, msg.M("who.truncated"))
	return lines
}

// DescribeNextStep returns what to do next, with its commands. The text is zero if there is nothing to do.
func (r Report) DescribeNextStep() (msg.Msg, []string) {
	switch {
	case r.Restore != nil:
		return msg.M("who.restore", "object", cleanText(r.Restore.Object.String()), "live", r.Restore.Source == session.Live,
			"namespace", r.Restore.Object.Kind == namespaceKind, "down", r.Presence == PresenceUnknown), r.Restore.Commands
	case r.isGone():
		return msg.M("who.no-snapshot", "partial", r.unreadSnapshots), []string{formatCommand(r.flags, "snapshot", "list")}
	case r.Object.Name != "":
		return msg.Msg{}, nil
	}
	// A name that begins with a dash would be taken for a flag.
	e, ok := findLast(r.Events, func(e Event) bool {
		return e.isDeletion() && e.Outcome == Succeeded && e.Object.Name != "" && !strings.HasPrefix(formatPath(e.Object), "-")
	})
	if !ok {
		return msg.Msg{}, nil
	}
	return msg.M("who.next"), []string{formatCommand(r.flags, "who", strings.ToLower(e.Object.Kind), formatPath(e.Object))}
}

// maxRows is how many of the newest events the table has without -o wide.
const maxRows = 30

// Print writes the report to stdout.
func Print(c output.Console, r Report) error {
	var head, tail strings.Builder
	for i, line := range r.Summarize() {
		if i > 0 && (r.Object.Name == "" || r.Topic != Changes) { // a list of people
			head.WriteString(output.WrapItem(c.Printer.S(line), "- ", output.Width) + "\n")
		} else {
			head.WriteString(output.Wrap(c.Printer.S(line), "", output.Width) + "\n")
		}
	}
	if err := output.WriteText(c.Stdout, "report", head.String()+"\n"); err != nil {
		return err
	}
	shown := r.Events
	if !c.Wide && len(shown) > maxRows {
		shown = shown[len(shown)-maxRows:]
		tail.WriteString(c.T("who.more", "count", len(r.Events)-maxRows) + "\n")
	}
	if len(shown) > 0 {
		if err := c.WriteTable(buildTable(c, shown)); err != nil {
			return err
		}
		tail.WriteString("\n")
	}
	tail.WriteString(c.T("who.title.searched") + "\n")
	for _, line := range r.DescribeSearch() {
		tail.WriteString(output.WrapItem(c.Printer.S(line), "- ", output.Width) + "\n")
	}
	if text, commands := r.DescribeNextStep(); !text.Zero() {
		tail.WriteString("\n" + output.Wrap(c.Printer.S(text), "", output.Width) + "\n")
		for _, command := range commands {
			tail.WriteString("    " + remote.Clean(command) + "\n")
		}
	}
	return output.WriteText(c.Stdout, "report", tail.String())
}

func buildTable(c output.Console, events []Event) output.Table {
	table := output.Table{Columns: []output.Column{
		{Title: c.T("who.column.time")}, {Title: c.T("who.column.user"), CutTo: 24, KeepEnd: true}, {Title: c.T("who.column.verb")},
		{Title: c.T("who.column.object"), CutTo: 32}, {Title: c.T("who.column.result")}, {Title: c.T("who.column.from"), Drop: 2},
		{Title: c.T("who.column.client"), Drop: 1, CutTo: 16}, {Title: c.T("who.column.node"), WideOnly: true},
	}}
	for _, e := range events {
		table.Add(e.Time.Local().Format("01-02 15:04:05"), c.Printer.S(e.formatUser()), e.formatVerb(), e.formatObject(),
			c.Printer.S(e.formatOutcome()), strings.Join(e.SourceIPs, ","), e.formatClient(), e.Node)
	}
	return table
}
