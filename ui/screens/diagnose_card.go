package screens

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// fitCard returns the card in w cells, and in h lines if wrapping less achieves that.
func (v causeView) fitCard(r member, w, h, logs int) []string {
	return wrapToFit(v.card(r, w, logs), w, h)
}

// card is what is known about the chosen member: why it is in its state, its
// unit, its last words, and its host in one line. Only its paragraphs keep within w cells.
func (v causeView) card(r member, w, logs int) []string {
	n, ok := v.facts.NodeByName(r.node)
	if !ok {
		return v.Paragraph(theme.Plain, msg.M("ui.card.nonode", "member", r.name), w, 2)
	}
	if !n.Reachable {
		out := v.Paragraph(theme.Strong, msg.M("ui.connect.err."+errWords(string(n.ErrorKind))+".title", "node", n.Node, "address", n.Address), w, 2)
		return append(out, v.Paragraph(theme.Dim, errText(errors.New(n.Error)), w, 2)...)
	}
	if v.facts.IsBlank() {
		return []string{v.T.S(theme.Dim, n.Node+": "+v.hostLine(n))}
	}
	if p := v.facts.Platform(); !v.facts.Diagnosed() {
		// The state of a unit that does not run etcd would say something untrue.
		if len(p.Traits().Look) == 0 {
			return v.Paragraph(theme.Plain, msg.M("platform.check"), w, 2)
		}
		out := v.Paragraph(theme.Strong, msg.M("ui.card.look"), w, 2)
		for _, command := range v.facts.ListLookCommands() {
			out = append(out, "  "+v.T.S(theme.Command, text.Cut(command, w-2)))
		}
		if p.Diagnosed() { // It has no etcd, so the vendor's restore does not apply.
			return out
		}
		return append(out, v.Paragraph(theme.Plain, msg.M("ui.card.vendor"), w, 2)...)
	}
	out := []string{v.T.S(theme.Strong, n.Node+": ") + serviceLine(v.Painter, n.Service, v.probeAge)}
	out = slices.Concat(out, v.logTail(n, logs), v.renderChanges(n.Node, w))
	return append(out, v.T.S(theme.Dim, "  "+v.hostLine(n)))
}

// renderChanges returns a node's last change and where it differs from its peers, while something is broken.
func (v causeView) renderChanges(node string, w int) []string {
	var lines []string
	for _, n := range v.verdict.Kubernetes.Nodes {
		for _, change := range n.ListChanges() {
			if n.Node == node && v.verdict.Kubernetes.IsBroken() {
				lines = append(lines, v.Paragraph(theme.Plain, change, w, 2)...)
			}
		}
	}
	return lines
}

// errWords is the kind of a connection's failure if it has words and advice.
func errWords(kind string) string {
	switch kind {
	case "way", "unreachable", "refused", "timeout", "host-key-unknown", "host-key-changed", "auth", "privilege", "probe":
		return kind
	}
	return "other"
}

// serviceLine is the service in one line, some time after it was probed.
func serviceLine(p widget.Painter, u nodeops.ServiceFacts, probeAge time.Duration) string {
	state := p.P.Or("ui.unit."+u.Active+"."+u.Sub, u.Words())
	if u.Pod() {
		state = p.P.Or("ui.pod."+string(u.State), u.Words())
	}
	if !u.Seen() {
		state = p.P.T("common.unknown")
	}
	if u.SinceSeconds > 0 && u.Seen() && !u.FailsAgainAndAgain() { // In a crash loop, the state changes between probes.
		state += " " + p.P.T("ui.card.since", "d", p.P.Duration(time.Duration(u.SinceSeconds)*time.Second+probeAge))
	}
	parts := []string{p.P.T("ui.card.unit", "state", state)}
	if u.Held {
		parts = append(parts, p.P.T("ui.card.masked"))
	}
	if u.Restarts > 0 {
		parts = append(parts, p.P.T("ui.card.restarts", "n", u.Restarts))
	}
	switch {
	case u.Result != "" && u.Result != nodeops.ResultSuccess && u.Result != "exit-code" && u.Result != "signal":
		parts = append(parts, p.P.T("ui.card.result", "result", p.P.Or("ui.result."+u.Result, u.Result)))
	case u.ExitStatus != 0 && (u.ExitCode == "killed" || u.ExitCode == "dumped"):
		parts = append(parts, p.P.T("ui.card.signal", "signal", u.ExitStatus))
	case u.ExitStatus != 0:
		parts = append(parts, p.P.T("ui.card.exit", "exit", u.ExitStatus))
	}
	return text.Clean(strings.Join(parts, ", "))
}

// logTail returns the lines of a node's log that mean most: its errors, or else its end.
func (v causeView) logTail(n nodeops.NodeFacts, most int) []string {
	t := v.logs[n.Node]
	lines := t.Lines[max(0, len(t.Lines)-most):]
	if _, found := t.FindError(); found {
		lines = t.Lines[:len(lines)]
	}
	out := make([]string, len(lines))
	for i, l := range lines {
		out[i] = v.logLine(l)
	}
	return out
}

func (v causeView) logLine(l logtail.Line) string {
	token := theme.Command
	if l.Bad {
		token = theme.Bad
	}
	return "  " + v.T.S(theme.Dim, l.Stamp) + "  " + v.T.S(token, l.Text)
}

// hostLine is disk, certificates, clock and API of a node in one line.
func (v causeView) hostLine(n nodeops.NodeFacts) string {
	var parts []string
	if n.Data.TotalBytes > 0 {
		used := 100 * (n.Data.TotalBytes - n.Data.FreeBytes) / n.Data.TotalBytes
		parts = append(parts, v.P.T("ui.card.disk", "percent", used))
	}
	if first, ok := firstExpiry(n.Certs); ok {
		left := first.Sub(v.facts.CollectedAt)
		if left < 0 {
			parts = append(parts, v.P.T("ui.card.certs-expired", "d", v.P.Duration(left)))
		} else {
			parts = append(parts, v.P.T("ui.card.certs", "d", v.P.Duration(left)))
		}
	}
	parts = append(parts, v.clock(n.Host.SkewMillis))
	if ok, asked := v.apis(); asked > 0 {
		parts = append(parts, v.P.T("ui.card.api", "ok", ok, "all", asked))
	}
	if v := n.Versions.Etcd; v != "" {
		parts = append(parts, "etcd "+text.Clean(v))
	}
	return strings.Join(parts, " · ")
}

// clock says how far a node's clock is off: in milliseconds only where that is little.
func (v causeView) clock(skew int64) string {
	off := time.Duration(skew) * time.Millisecond
	switch {
	case off >= time.Second:
		return v.P.T("ui.card.clock-ahead", "d", v.P.Short(off))
	case off <= -time.Second:
		return v.P.T("ui.card.clock-behind", "d", v.P.Short(-off))
	}
	return v.P.T("ui.card.clock", "ms", signed(skew))
}

func signed(n int64) string {
	if n >= 0 {
		return "+" + text.Int(n)
	}
	return text.Int(n)
}

func firstExpiry(certs []nodeops.CertFacts) (time.Time, bool) {
	var first time.Time
	for _, c := range certs {
		if !c.NotAfter.IsZero() && (first.IsZero() || c.NotAfter.Before(first)) {
			first = c.NotAfter
		}
	}
	return first, !first.IsZero()
}

// apis counts the API servers that are ready, and all that were asked or found failing: one without a manifest is not asked.
func (v causeView) apis() (ok, asked int) {
	for _, n := range v.facts.Nodes {
		failing := func(k etcdops.KubernetesNode) bool {
			return k.Node == n.Node && k.Layers[etcdops.LayerAPIServer] == etcdops.ClaimFailing
		}
		if n.Readyz.Asked || slices.ContainsFunc(v.verdict.Kubernetes.Nodes, failing) {
			asked++
			if n.Readyz.OK {
				ok++
			}
		}
	}
	return ok, asked
}

func formatCauseTitle(p widget.Painter, c etcdops.Cause, w int) string {
	title := p.P.S(c.Title)
	if title == "" {
		title = text.Clean(c.ID)
	}
	if c.Symptom {
		return text.Cut(p.T.S(theme.Strong, title)+p.T.S(theme.Dim, "  "+p.P.T("diagnosis.confidence.symptom")), w)
	}
	dots := strings.Repeat("●", c.Confidence.Weight()) + strings.Repeat("○", etcdops.Certain.Weight()-c.Confidence.Weight())
	return text.Cut(p.T.S(theme.Strong, title)+p.T.S(theme.Dim, "  "+dots+" "+p.P.Or("ui.confidence."+string(c.Confidence), string(c.Confidence))), w)
}

// renderEvidence returns a line of evidence behind its source.
func (v causeView) renderEvidence(e etcdops.Evidence, w int) []string {
	where, rows := string(e.Source), wholeText
	if v.tight {
		rows = 2
	}
	if e.Line > 0 {
		where += ":" + strconv.Itoa(e.Line)
	}
	where = text.Clean(where) + "  "
	return widget.Hang(v.T.S(theme.Dim, where), v.Paragraph(theme.Command, msg.Raw(text.Compact(v.P.S(e.Describe()))), w-text.Width(where), rows))
}
