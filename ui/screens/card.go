package screens

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/logtail"
	"github.com/novatui/novatui/ui/internal/planterms"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/text"
	"github.com/novatui/novatui/ui/theme"
	"github.com/novatui/novatui/workflows/engine"
)

// card is what is known about the chosen member: why it is in its state, its
// unit, its last words, and its host in one line.
func (s *Session) card(r member, w, logs int) []string {
	n, ok := s.Facts.NodeByName(r.node)
	if !ok {
		return s.paint().Paragraph(theme.Plain, msg.M("ui.card.nonode", "member", r.name), w, 2)
	}
	if !n.Reachable {
		out := s.paint().Paragraph(theme.Strong, msg.M("ui.connect.err."+errKind(n)+".title", "node", n.Node, "address", n.Address), w, 2)
		return append(out, s.paint().Paragraph(theme.Dim, errText(errString(n.Error)), w, 2)...)
	}
	if s.Facts.IsBlank() {
		return []string{s.T.S(theme.Dim, text.Cut(n.Node+": "+s.hostLine(n), w))}
	}
	if p := s.Facts.Platform(); !s.Facts.Diagnosed() {
		// The state of a unit that does not run etcd would say something untrue.
		if len(p.Traits().Look) == 0 {
			return s.paint().Paragraph(theme.Plain, msg.M("platform.check"), w, 2)
		}
		out := s.paint().Paragraph(theme.Strong, msg.M("ui.card.look"), w, 2)
		for _, command := range s.Facts.ListLookCommands() {
			out = append(out, "  "+s.T.S(theme.Command, text.Cut(command, w-2)))
		}
		if p.Diagnosed() { // It has no etcd, so the vendor's restore does not apply.
			return out
		}
		return append(out, s.paint().Paragraph(theme.Plain, msg.M("ui.card.vendor"), w, 2)...)
	}
	out := []string{s.T.S(theme.Strong, text.Cut(n.Node+": ", w)) + text.Cut(s.serviceLine(n.Service), w-text.Width(n.Node)-2)}
	out = append(out, s.logTail(n, w, logs)...)
	return append(out, s.T.S(theme.Dim, text.Cut("  "+s.hostLine(n), w)))
}

// errString lets the text of an error from the facts be shown as an error.
type errString string

// Error is the text.
func (e errString) Error() string { return string(e) }

func errKind(n etcdops.NodeFacts) string {
	return errWords(string(n.ErrorKind))
}

// errWords is the kind of a connection's failure if it has words and advice.
func errWords(kind string) string {
	switch kind {
	case "way", "unreachable", "refused", "timeout", "host-key-unknown", "host-key-changed", "auth", "privilege", "probe":
		return kind
	}
	return "other"
}

// serviceLine is the service in one line.
func (s *Session) serviceLine(u etcdops.ServiceFacts) string {
	state := s.P.Or("ui.unit."+u.Active+"."+u.Sub, u.Words())
	if u.Pod() {
		state = s.P.Or("ui.pod."+string(u.State), u.Words())
	}
	if !u.Seen() {
		state = s.P.T("common.unknown")
	}
	if u.SinceSeconds > 0 && u.Seen() { // "for 0 s" says nothing
		state += " " + s.P.T("ui.card.since", "d", s.P.Duration(time.Duration(u.SinceSeconds)*time.Second))
	}
	parts := []string{s.P.T("ui.card.unit", "state", state)}
	if u.Held {
		parts = append(parts, s.P.T("ui.card.masked"))
	}
	if u.Restarts > 0 {
		parts = append(parts, s.P.T("ui.card.restarts", "n", u.Restarts))
	}
	switch {
	case u.Result != "" && u.Result != etcdops.ResultSuccess && u.Result != "exit-code" && u.Result != "signal":
		parts = append(parts, s.P.T("ui.card.result", "result", s.P.Or("ui.result."+u.Result, u.Result)))
	case u.ExitStatus != 0 && (u.ExitCode == "killed" || u.ExitCode == "dumped"):
		parts = append(parts, s.P.T("ui.card.signal", "signal", u.ExitStatus))
	case u.ExitStatus != 0:
		parts = append(parts, s.P.T("ui.card.exit", "exit", u.ExitStatus))
	}
	return text.Clean(strings.Join(parts, ", "))
}

// logTail is the last lines of a node's log that mean something.
func (s *Session) logTail(n etcdops.NodeFacts, w, most int) []string {
	t := s.telling[n.Node]
	from := max(0, len(t.Lines)-most)
	out := make([]string, 0, most)
	for i, l := range t.Lines[from:] {
		if i == 0 && t.Trouble >= 0 && t.Trouble < from {
			l = t.Lines[t.Trouble]
		}
		out = append(out, s.logLine(l, w))
	}
	return out
}

func (s *Session) logLine(l logtail.Line, w int) string {
	token := theme.Command
	if l.Bad {
		token = theme.Bad
	}
	return text.Cut("  "+s.T.S(theme.Dim, l.Stamp)+"  "+s.T.S(token, l.Text), w)
}

// hostLine is disk, certificates, clock and API of a node in one line.
func (s *Session) hostLine(n etcdops.NodeFacts) string {
	var parts []string
	if n.Data.TotalBytes > 0 {
		used := 100 * (n.Data.TotalBytes - n.Data.FreeBytes) / n.Data.TotalBytes
		parts = append(parts, s.P.T("ui.card.disk", "percent", used))
	}
	if first, ok := firstExpiry(n.Certs); ok {
		left := first.Sub(s.Facts.CollectedAt)
		if left < 0 {
			parts = append(parts, s.P.T("ui.card.certs-expired", "d", s.P.Duration(left)))
		} else {
			parts = append(parts, s.P.T("ui.card.certs", "d", s.P.Duration(left)))
		}
	}
	parts = append(parts, s.clock(n.Host.SkewMillis))
	if ok, asked := s.apis(); asked > 0 {
		parts = append(parts, s.P.T("ui.card.api", "ok", ok, "all", asked))
	}
	if v := n.Versions.Etcd; v != "" {
		parts = append(parts, "etcd "+text.Clean(v))
	}
	return strings.Join(parts, " · ")
}

// clock says how far a node's clock is off: in milliseconds only where that is little.
func (s *Session) clock(skew int64) string {
	off := time.Duration(skew) * time.Millisecond
	switch {
	case off >= time.Second:
		return s.P.T("ui.card.clock-ahead", "d", s.P.Short(off))
	case off <= -time.Second:
		return s.P.T("ui.card.clock-behind", "d", s.P.Short(-off))
	}
	return s.P.T("ui.card.clock", "ms", signed(skew))
}

func signed(n int64) string {
	if n >= 0 {
		return "+" + text.Int(n)
	}
	return text.Int(n)
}

func firstExpiry(certs []etcdops.CertFacts) (time.Time, bool) {
	var first time.Time
	for _, c := range certs {
		if !c.NotAfter.IsZero() && (first.IsZero() || c.NotAfter.Before(first)) {
			first = c.NotAfter
		}
	}
	return first, !first.IsZero()
}

// apis counts the API servers that are ready, and all that were asked or found failing: one without a manifest is not asked.
func (s *Session) apis() (ok, asked int) {
	for _, n := range s.Facts.Nodes {
		failing := func(k etcdops.KubernetesNode) bool {
			return k.Node == n.Node && k.Layers[etcdops.LayerAPIServer] == etcdops.ClaimFailing
		}
		if n.Readyz.Asked || slices.ContainsFunc(s.Verdict.Kubernetes.Nodes, failing) {
			asked++
			if n.Readyz.OK {
				ok++
			}
		}
	}
	return ok, asked
}

func (s *Session) causeTitle(c etcdops.Cause, w int) string {
	title := s.P.S(c.Title)
	if title == "" {
		title = text.Clean(c.ID)
	}
	dots := strings.Repeat("●", c.Confidence.Weight()) + strings.Repeat("○", etcdops.Certain.Weight()-c.Confidence.Weight())
	return text.Cut(s.T.S(theme.Strong, title)+s.T.S(theme.Dim, "  "+dots+" "+s.P.Or("ui.confidence."+string(c.Confidence), string(c.Confidence))), w)
}

// renderEvidence returns a line of evidence behind its source, in at most two rows.
func (s *Session) renderEvidence(e etcdops.Evidence, w int) []string {
	where := e.Source
	if e.Line > 0 {
		where += ":" + strconv.Itoa(e.Line)
	}
	where = text.Clean(where) + "  "
	return widget.Hang(s.T.S(theme.Dim, where), s.paint().Paragraph(theme.Command, msg.Raw(text.Compact(e.Text)), w-text.Width(where), 2))
}

// guardLines lists findings: what blocks first, then warnings, then the rest.
// facts shows what a guard that passes rests on, too.
func (s *Session) guardLines(findings []engine.Finding, facts bool, w int) []string {
	var out []string
	for _, result := range []engine.GuardResult{engine.Block, engine.Warn, engine.Pass} {
		for _, f := range findings {
			if f.Result == result {
				out = append(out, s.guardLine(f, facts, w)...)
			}
		}
	}
	return out
}

func guardLook(f engine.Finding) look {
	switch {
	case f.Result == engine.Block && f.Overridden, f.Result == engine.Warn, planterms.NeedsConsent(f):
		return look{theme.Caution, theme.Warn}
	case f.Result == engine.Block:
		return look{theme.Fail, theme.Bad}
	}
	return look{theme.OK, theme.Good}
}

func (s *Session) guardLine(f engine.Finding, facts bool, w int) []string {
	l := guardLook(f)
	title := s.P.S(f.Title)
	if title == "" {
		title = text.Clean(f.ID)
	}
	word, prompt := s.P.Or("ui.guard."+string(f.Result), string(f.Result)), "ui.guard.override"
	if planterms.NeedsConsent(f) {
		word, prompt = s.P.T("ui.guard.warn"), "recovery.guard.accept"
	}
	lead := s.T.Status(l.mark, l.token, word)
	out := []string{text.Cut(text.Left(lead, 12)+" "+title, w)}
	body := theme.Dim
	if f.Result != engine.Pass {
		body = theme.Plain
	}
	out = append(out, widget.Indent(s.paint().Paragraph(body, f.Reason, w-13, 4), 13)...)
	if f.Fact != "" && (facts || f.Result != engine.Pass) {
		out = append(out, widget.Indent(s.paint().Style(theme.Dim, text.WrapMax(text.Clean(f.Fact), min(w, widget.Readable)-13, 3)), 13)...)
	}
	if f.Result == engine.Block && f.Override != "" && !f.Overridden {
		out = append(out, widget.Indent(s.paint().Paragraph(theme.Warn, msg.M(prompt, "phrase", f.Override), w-13, 3), 13)...)
	}
	return out
}
