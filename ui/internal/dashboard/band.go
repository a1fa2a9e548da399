// Package dashboard renders the status band, and the screen of a healthy cluster. It only formats what it is given.
package dashboard

import (
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/ui/internal/widget"
	"github.com/novatui/novatui/ui/theme"
)

// StaleAfter is the age at which polled data is stale: a poll that times out takes three seconds with its tick.
const StaleAfter = 5 * time.Second

// Renderer has what every part is drawn with.
type Renderer struct {
	widget.Painter
	Now time.Time
	// Saved means that Now is the time of a saved diagnosis.
	Saved bool
}

// DescribeState returns the colour of a state, and the ID of its label.
func DescribeState(state monitor.State) (theme.Token, string) {
	token := theme.Warn
	if state.IsOutage() {
		token = theme.Bad
	} else if state == monitor.Healthy {
		token = theme.Good
	}
	return token, "ui.dash.state." + string(state)
}

// RenderBand returns the state of the cluster and the age of the data in w cells. Details are dropped from the right
// where they do not fit. Stale data is dimmed, unless it shows an outage.
func (r Renderer) RenderBand(s monitor.Status, staleAfter time.Duration, w int) string {
	age := r.Now.Sub(s.At)
	style := r.T.S
	freshness := r.T.Status(theme.OK, theme.Dim, r.P.T("ui.dash.age", "age", r.P.Age(age)))
	badge, id := DescribeState(s.State)
	if r.Saved {
		freshness = r.T.S(theme.Warn, r.P.T("ui.offline.as-of", "time", r.Now.Format("2006-01-02 15:04 MST")))
	} else if age > staleAfter {
		style = func(_ theme.Token, t string) string { return r.T.S(theme.Dim, t) }
		freshness = r.T.Status(theme.Caution, theme.Warn, r.P.T("ui.dash.stale", "age", r.P.Age(age)))
		if !s.State.IsOutage() {
			badge = theme.Dim
		}
	}
	label := r.P.T(id)
	line := widget.Badge(r.T, badge, label)
	if badge == theme.Bad { // An outage colours the entire band.
		style = func(_ theme.Token, t string) string { return t }
		line, freshness = " "+label+" ", ansi.Strip(freshness)
	}
	for _, detail := range r.listDetails(s) {
		longer := line + "   " + style(detail.token, detail.text)
		if text.Width(longer)+2+text.Width(freshness) > w {
			break
		}
		line = longer
	}
	if badge == theme.Bad {
		return r.T.S(theme.Alarm, widget.Spread(line, freshness, w))
	}
	return widget.Spread(line, freshness, w)
}

type styled struct {
	token theme.Token
	text  string
}

func (r Renderer) listDetails(s monitor.Status) []styled {
	var details []styled
	if len(s.Alarms) > 0 {
		details = append(details, styled{theme.Bad, r.P.T("ui.dash.alarm", "alarms", text.Clean(strings.Join(s.Alarms, ", ")))})
	}
	if s.KubernetesDegraded {
		details = append(details, styled{theme.Warn, r.P.T("ui.dash.kubernetes-degraded")})
	}
	q := s.Quorum
	if q.Voters > 0 {
		details = append(details, styled{theme.Plain, r.formatMembers(s)})
	}
	details = append(details, r.formatWrites(s))
	switch {
	case q.Voters == 0, q.Holds && q.Healthy < q.Needed: // Members that were not seen make up the quorum.
	case !q.Holds:
		details = append(details, styled{theme.Plain, r.P.T("ui.dash.needed", "n", q.Needed)})
	case q.Spare() == 0:
		details = append(details, styled{theme.Warn, r.P.T("ui.dash.tolerates-none")})
	default:
		details = append(details, styled{theme.Plain, r.P.T("ui.dash.tolerates", "n", q.Spare())})
	}
	if s.AlarmsKnown && len(s.Alarms) == 0 && s.State == monitor.Healthy {
		details = append(details, styled{theme.Dim, r.P.T("ui.dash.no-alarms")})
	}
	return details
}

// formatMembers counts the healthy members, or says more where that would not explain the state.
func (r Renderer) formatMembers(s monitor.Status) string {
	switch q := s.Quorum; {
	case s.State == monitor.QuorumLost && s.Unresponsive > 0:
		return r.P.T("ui.dash.unresponsive", "count", s.Unresponsive) // A fraction would be read as that of the healthy ones.
	case len(s.Alarms) > 0:
		return r.P.T("ui.dash.readable", "count", q.Healthy, "voters", q.Voters)
	default:
		return r.P.T("ui.dash.members", "healthy", q.Healthy, "voters", q.Voters)
	}
}

func (r Renderer) formatWrites(s monitor.Status) styled {
	switch {
	case s.Writes == etcdops.ClaimWorking:
		return styled{theme.Good, r.P.T("ui.dash.writes.working")}
	case s.Writes != etcdops.ClaimFailing && s.State == monitor.Healthy:
		return styled{theme.Dim, r.P.T("ui.dash.writes.idle")}
	case s.Writes != etcdops.ClaimFailing:
		return styled{theme.Dim, r.P.T("ui.dash.writes.unknown")}
	case s.NoWritesSince.IsZero():
		return styled{theme.Bad, r.P.T("ui.dash.writes.failing")}
	}
	return styled{theme.Bad, r.P.T("ui.dash.writes.failing-for", "d", r.P.Age(r.Now.Sub(s.NoWritesSince)))}
}
