package dashboard

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

const (
	unknown = "–"
	// valueWidth is that of the number behind a gauge or a sparkline.
	valueWidth = 8
)

func (v View) buildCard(at, w int) widget.Panel {
	n, selected := v.Facts.Nodes[at], at == v.Selected
	label, labelWidth := v.alignLabels("ui.dash.db", "ui.dash.fsync", "ui.dash.disk", "ui.dash.term", "ui.dash.certs", "ui.dash.uptime")
	second, _ := v.alignLabels("ui.dash.lag", "ui.dash.clock", "ui.dash.etcd")
	pair := func(i int, first, other string) string {
		return label[3+i] + text.Left(first, max(7, (w-labelWidth)/3)) + second[i] + other
	}
	e, term, uptime := n.Endpoint, unknown, unknown
	if e.Answers {
		term = strconv.FormatUint(e.RaftTerm, 10)
	}
	if since := n.Service.SinceSeconds; e.Answers && n.Service.Running() && since >= 0 {
		uptime = v.P.Age(time.Duration(since)*time.Second + v.Now.Sub(v.Facts.CollectedAt))
	}
	title := text.Clean(n.Node)
	if selected {
		title = v.T.Glyph(theme.Cursor) + " " + title
	}
	return widget.Panel{Title: title, Note: v.formatAPI(n), Focused: selected, Zone: zone.Target{Kind: zone.Member, Index: at}, Lines: []string{
		v.formatState(n) + "   " + v.formatRole(n),
		label[0] + v.formatDatabase(n, w-labelWidth),
		label[1] + v.formatFsync(n, w-labelWidth),
		label[2] + v.formatDisk(n, w-labelWidth),
		pair(0, term, v.formatLag(n)),
		pair(1, v.formatCertificates(n), v.formatClock(n)),
		pair(2, uptime, text.Clean(n.Endpoint.Version)),
	}}
}

// listMembers returns a row for each member, for terminals without space for cards.
func (v View) listMembers(w int) []string {
	nameWidth, stateWidth := 0, 0
	for _, n := range v.Facts.Nodes {
		nameWidth = max(nameWidth, min(w/4, text.Width(text.Clean(n.Node))))
		stateWidth = max(stateWidth, text.Width(v.formatState(n)))
	}
	start := func(name, leader, state string) string {
		return text.Left(name, nameWidth) + " " + text.Left(leader, 2) + text.Left(state, stateWidth) + "  "
	}
	const diskWidth = 6
	column := max(valueWidth, (w-text.Width(start("", "", ""))-diskWidth-4)/2)
	lines := []string{v.T.S(theme.Dim, "  "+start("", "", "")+text.Left(v.P.T("ui.dash.db"), column+2)+
		text.Left(v.P.T("ui.dash.fsync"), column)+text.Right(v.P.T("ui.dash.disk"), diskWidth))}
	for i, n := range v.Facts.Nodes {
		leader := ""
		if n.Endpoint.Answers && n.Endpoint.IsLeader() {
			leader = v.T.S(theme.Accent, v.T.Glyph(theme.Leader))
		}
		lines = append(lines, widget.ListRow(v.T, zone.Target{Kind: zone.Member, Index: i}, i == v.Selected, start(text.Clean(n.Node), leader, v.formatState(n))+
			v.formatDatabase(n, column)+"  "+v.formatFsync(n, column)+text.Right(formatDiskPercent(n.Data), diskWidth), w))
	}
	return lines
}

func (v View) formatState(n nodeops.NodeFacts) string {
	e := n.Endpoint
	switch {
	case len(e.Alarms) > 0:
		return v.T.Status(theme.Caution, theme.Bad, text.Clean(e.Alarms[0]))
	case e.Healthy:
		return v.T.Status(theme.OK, theme.Good, v.P.T("ui.dash.member.healthy"))
	case e.Answers:
		return v.T.Status(theme.Caution, theme.Warn, v.P.T("ui.dash.member.unhealthy"))
	}
	return v.T.Status(theme.Fail, theme.Bad, v.P.T("ui.dash.member.no-response"))
}

func (v View) formatRole(n nodeops.NodeFacts) string {
	switch e := n.Endpoint; {
	case !e.Answers || e.LeaderID == "":
		return ""
	case e.IsLeader():
		return v.T.Status(theme.Leader, theme.Accent, v.P.T("ui.dash.leader"))
	}
	return v.T.S(theme.Dim, v.P.T("ui.dash.follower"))
}

func (v View) formatAPI(n nodeops.NodeFacts) string {
	switch {
	case !n.Readyz.Asked:
		return ""
	case n.Readyz.OK:
		return v.T.S(theme.Dim, v.P.T("ui.dash.api.ready"))
	}
	return v.T.S(theme.Warn, v.P.T("ui.dash.api.not-ready"))
}

// withValue returns w cells: what draw makes of the space that is left, and a value on the right.
func (v Renderer) withValue(w int, token theme.Token, value string, draw func(w int) string) string {
	if token == theme.Good {
		token = theme.Plain
	}
	return draw(max(0, w-valueWidth)) + v.T.S(token, text.Right(value, min(w, valueWidth)))
}

func warnIf(condition bool) theme.Token {
	if condition {
		return theme.Warn
	}
	return theme.Good
}

func (v View) formatDatabase(n nodeops.NodeFacts, w int) string {
	if !n.Endpoint.Answers {
		return text.Right(unknown, w)
	}
	token := warnIf(n.NearQuota())
	return v.withValue(w, token, v.P.Bytes(n.Endpoint.DBSize), func(w int) string {
		return widget.Gauge(v.T, token, n.Endpoint.DBSize, n.Quota(), w)
	})
}

func formatDiskPercent(d nodeops.DirFacts) string {
	if d.TotalBytes <= 0 {
		return unknown
	}
	return fmt.Sprintf("%d%%", (d.TotalBytes-d.FreeBytes)*100/d.TotalBytes)
}

func (v View) formatDisk(n nodeops.NodeFacts, w int) string {
	d := n.Data
	if d.TotalBytes <= 0 {
		return text.Right(unknown, w)
	}
	used := d.TotalBytes - d.FreeBytes
	token := warnIf(used*100/d.TotalBytes >= nodeops.FullSoonPercent)
	return v.withValue(w, token, formatDiskPercent(d), func(w int) string { return widget.Gauge(v.T, token, used, d.TotalBytes, w) })
}

// formatFsync draws all members to one scale, so that the slow one stands out.
func (v View) formatFsync(n nodeops.NodeFacts, w int) string {
	top := monitor.SlowFsync.Seconds()
	for _, other := range v.Facts.Nodes {
		top = max(top, findPeak(v.Monitor.FsyncLatency(other.Node), w-valueWidth))
	}
	values, value := v.Monitor.FsyncLatency(n.Node), unknown
	// A quiet cluster does not sync in every step.
	const recentSteps = 5
	for _, seconds := range values[max(0, len(values)-recentSteps):] {
		if !math.IsNaN(seconds) && n.Endpoint.Answers {
			value = v.P.T("ui.unit.ms", "v", int(math.Ceil(seconds*1000)))
		}
	}
	_, slow := v.Monitor.SlowFsyncPercent(n.Node)
	return v.withValue(w, warnIf(slow), value, func(w int) string { return widget.Chart(v.T, warnIf(slow), values, top, w, 1)[0] })
}

// findPeak returns the largest of the last n values.
func findPeak(values []float64, n int) float64 {
	peak := 0.0
	for _, value := range values[max(0, len(values)-max(0, n)):] {
		if value > peak {
			peak = value
		}
	}
	return peak
}

// formatLag returns how many committed entries the member has yet to apply. Members are polled at slightly different
// moments, so the difference between two of them would be mostly that.
func (v View) formatLag(n nodeops.NodeFacts) string {
	if e := n.Endpoint; e.Answers {
		return strconv.FormatUint(e.RaftIndex-min(e.Applied, e.RaftIndex), 10)
	}
	return unknown
}

// findExpiry returns when the first of a node's certificates expires; zero where none was read.
func findExpiry(n nodeops.NodeFacts) time.Time {
	read := slices.DeleteFunc(slices.Clone(n.Certs), func(c nodeops.CertFacts) bool { return c.NotAfter.IsZero() })
	if len(read) == 0 {
		return time.Time{}
	}
	return slices.MinFunc(read, func(a, b nodeops.CertFacts) int { return a.NotAfter.Compare(b.NotAfter) }).NotAfter
}

func (v View) formatCertificates(n nodeops.NodeFacts) string {
	expiry := findExpiry(n)
	if expiry.IsZero() {
		return unknown
	}
	left := expiry.Sub(v.Now)
	if left < etcdops.CertSoon {
		return v.T.S(theme.Warn, v.P.Age(left))
	}
	return v.P.Age(left)
}

func (v View) formatClock(n nodeops.NodeFacts) string {
	if n.Host.SkewErrorMillis < 0 {
		return unknown
	}
	return v.P.T("ui.unit.ms", "v", fmt.Sprintf("%+d", n.Host.SkewMillis))
}
