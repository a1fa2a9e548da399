package logread

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logsource"
)

// Many recoveries are not logged. Such a fault is over once its program has long been running without it.

const (
	// fadesAfter is how long that takes. An error that lasts is repeated within seconds.
	fadesAfter = 10 * time.Minute
	// stallLasts is the time within which slow requests are one stall, and maxStalls how many are no fault.
	stallLasts = 2 * time.Second
	maxStalls  = 3
)

// canFade is false for a line that is written once, however long its fault lasts.
func (e *Entry) canFade() bool {
	return e.End == nil && len(e.about) > 0 && e.about[0] != alarm && !e.IsFatal() && e.Speaker != logsource.Unknown
}

// isUp reports whether a process has served. A rotated log begins after the start.
func (p *Process) isUp() bool { return p.Served > 0 || !p.HasBanner && !p.hasConfig }

// calmSpell is the last stretch in which a program is seen to run.
type calmSpell struct {
	from, to *Entry
	process  *Process
	// isBroken says that the program has died since, and what came before may be why.
	isBroken bool
}

// extend takes the lines of one program, the newest first.
func (c *calmSpell) extend(e *Entry, p *Process) {
	isEtcd := e.Speaker == logsource.Etcd
	switch {
	case e.IsFatal() && e.End == nil:
		c.isBroken = true
	case !e.isTimed, isEtcd && !p.isUp():
	case isEtcd && e.beginsShutdown() && p == c.process: // What follows it is no sign of work.
		c.from, c.to = nil, nil
	case c.to == nil && e.IsRemark() && len(e.about) == 0:
		c.from, c.to, c.process = e, e, p
	case c.to != nil && e.Parsed.PID == c.to.Parsed.PID && (p == c.process || !isEtcd):
		c.from = e
	}
}

// endByFading ends the errors after which their program has long been running as usual.
func (s *Source) endByFading() {
	spells := map[logsource.Speaker]*calmSpell{}
	for _, p := range slices.Backward(s.Processes) {
		for _, e := range slices.Backward(p.Entries) {
			if spells[e.Speaker] == nil {
				spells[e.Speaker] = &calmSpell{}
			}
			c := spells[e.Speaker]
			if c.extend(e, p); c.to == nil || c.isBroken || s.IsMixed || !e.canFade() {
				continue
			}
			if calm, ok := c.from.Until(c.to); ok && calm > fadesAfter {
				e.End, e.HasFaded = c.to, true
			}
		}
	}
}

var (
	// briefDelay matches less than three times what etcd finds worth a warning, and longDelay five seconds or more.
	briefDelay = regexp.MustCompile(`(?:"took":"|took too long \(|"exceeded-duration":")[12]?\d?\d(?:\.\d+)?ms`)
	longDelay  = regexp.MustCompile(`(?:"took":"|took too long \(|duration of |"exceeded-duration":")(?:(?:[5-9]|\d\d)(?:\.\d+)?s|\d+m\d)`)
)

// endStalls ends the slow moments of a running program if they are few and short. Every machine has some, and a log that
// nobody has picked shows them all.
func (s *Source) endStalls() {
	if !s.IsWhole() || slices.ContainsFunc(s.Entries, func(e *Entry) bool { return e.End == nil && e.IsFatal() }) {
		return
	}
	last := s.Entries[len(s.Entries)-1]
	stalls := slices.DeleteFunc(slices.Clone(s.Entries), func(e *Entry) bool { return e.End != nil || len(e.about) == 0 || e.about[0] != speed })
	moments := map[time.Time]bool{}
	for _, e := range stalls {
		if e.IsRemark() || strings.HasPrefix(e.Message, "Trace[") || briefDelay.MatchString(e.Text) {
			continue
		}
		moments[e.Time.Truncate(stallLasts)] = true
		if len(moments) > maxStalls || e.Time.IsZero() || e == last || longDelay.MatchString(e.Text) {
			return
		}
	}
	for _, e := range stalls {
		e.End, e.HasFaded = last, true
	}
}

// endAcrossSources uses that the logs of a dump all reach up to the moment at which it was made.
func endAcrossSources(sources []*Source) {
	// A journal is in its host's time zone, and containers log in UTC.
	sources = slices.DeleteFunc(slices.Clone(sources), func(s *Source) bool { return !s.IsDumped || s.Host != "" })
	var newest *Entry
	last := map[subject]*Entry{}
	for _, s := range sources {
		for _, e := range s.Entries {
			newest = chooseLater(newest, e)
			for _, of := range e.succeeds {
				last[of] = chooseLater(last[of], e)
			}
		}
	}
	for _, s := range sources {
		if newest == nil || !s.isRunning() {
			continue
		}
		for _, e := range s.Entries {
			if e.canFade() {
				e.endInDump(last, newest)
			}
		}
		s.endStalls()
	}
}

func chooseLater(kept, e *Entry) *Entry {
	if !e.isTimed {
		return kept
	}
	if kept != nil {
		if gap, _ := measureGap(kept, e); gap <= 0 {
			return kept
		}
	}
	return e
}

func (e *Entry) endInDump(last map[subject]*Entry, newest *Entry) {
	for _, of := range e.about {
		// One member's start says nothing of another's, but it does end what clients have said.
		if success := last[of]; success != nil && !e.IsOwn() && (of == api || of == etcd) {
			if gap, ok := measureGap(e, success); ok && gap > 0 {
				e.End = success
				return
			}
		}
	}
	if gap, ok := measureGap(e, newest); ok && gap > fadesAfter {
		e.End, e.HasFaded = newest, true
	}
}

// isRunning reports whether nothing at the end of a log speaks against it.
func (s *Source) isRunning() bool {
	p := s.Processes[len(s.Processes)-1]
	if s.Program != logsource.Etcd {
		return !slices.ContainsFunc(s.Entries, func(e *Entry) bool { return e.End == nil && e.IsFatal() })
	}
	return p.isUp() && !p.hasDied && !p.HasEnded && !slices.ContainsFunc(p.Entries, (*Entry).beginsShutdown)
}
