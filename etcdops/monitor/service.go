package monitor

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// phase is what a service does, without the states that a crash loop passes through.
type phase int

const (
	phaseUnknown phase = iota
	phaseStopping
	phaseStopped
	phaseFailed
	phaseStarted
	phaseRestarted
)

func findPhase(s nodeops.ServiceFacts) phase {
	switch {
	case s.State == nodeops.ServiceStopping:
		return phaseStopping
	case s.State == nodeops.ServiceStopped:
		return phaseStopped
	case s.State == nodeops.ServiceFailed:
		return phaseFailed
	case !s.Up():
		return phaseUnknown
	case s.Restarts > 0 || s.State == nodeops.ServiceRetrying:
		return phaseRestarted
	}
	return phaseStarted
}

// hasServiceChanged reports whether a service is in another phase, or was started manually, which resets its restarts.
func hasServiceChanged(before, now nodeops.ServiceFacts) bool {
	return before.Seen() && now.Seen() && (findPhase(before) != findPhase(now) || now.Up() && now.Restarts < before.Restarts)
}

// wasStartedOrStopped reports whether a member that still does not respond is now down for another reason.
func wasStartedOrStopped(before, now nodeops.NodeFacts) bool {
	isStopped := func(s nodeops.ServiceFacts) bool { return findPhase(s) == phaseStopped }
	a, b := before.Service, now.Service
	return !before.Endpoint.Answers && !now.Endpoint.Answers && (!a.Up() && b.Up() || !isStopped(a) && isStopped(b))
}

// RecordService takes the state of a member's service from a poll that was sent at the given time.
func (m *Monitor) RecordService(node string, at time.Time, s nodeops.ServiceFacts) {
	if !s.Seen() || findPhase(s) == phaseStopping { // A crash loop passes through it too. A real stop is seen next.
		return
	}
	n := m.findMember(node)
	if n.serviceChangedAt.IsZero() || hasServiceChanged(n.service, s) {
		n.serviceChangedAt = at
	}
	n.service, n.servicePolledAt = s, at
}

// IsChanging reports whether the service of a member that is down has changed between two diagnoses. A probe reads the
// service, the files and the log one after the other, so the later diagnosis may mix what was before and after.
func IsChanging(before, now etcdops.Facts) bool {
	return slices.ContainsFunc(now.Nodes, func(n nodeops.NodeFacts) bool {
		was, _ := before.NodeByName(n.Node)
		return !n.Endpoint.Answers && hasServiceChanged(was.Service, n.Service)
	})
}
