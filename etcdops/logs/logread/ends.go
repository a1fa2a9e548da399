package logread

import (
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

const (
	// settlesWithin is how long a success may take to be known: etcd's prober reports every five seconds.
	settlesWithin = 6 * time.Second
	// clockSlack allows for times that are cut to whole seconds.
	clockSlack = 2 * time.Second
)

// endBySuccess gives each fault the next success of its subject.
func (s *Source) endBySuccess() {
	next := map[subject]*Entry{}
	for _, e := range slices.Backward(s.Entries) {
		for _, of := range e.about {
			success := next[of]
			if success != nil && e.precedes(success) && (e.End == nil || success.Place < e.End.Place) {
				e.End, e.HasFaded = success, success.proof == logrules.Indirect
			}
		}
		for _, of := range e.succeeds {
			if !s.IsMixed || of.kind == ofProgram {
				next[of] = e
			}
		}
	}
	s.endStragglers()
}

// precedes reports whether a line was written before a success that stands below it. People paste the outputs of
// several programs and commands in any order, so between those only the times tell.
func (e *Entry) precedes(success *Entry) bool {
	if e.Speaker == logsource.Etcd && !success.IsOwn() && success.Speaker != logsource.K3s && success.Speaker != logsource.RKE2 {
		return false // A client may be served by another member.
	}
	if gap, ok := e.Until(success); ok && e.isTimed && success.isTimed {
		return gap > -clockSlack
	}
	isOneLog := e.Subject == success.Subject || e.Host != "" && e.Host == success.Host || e.IsOwn() && !e.Time.IsZero()
	return isOneLog && e.command == success.command
}

// endStragglers ends what etcd still says of a peer just after it has connected, or has been removed.
func (s *Source) endStragglers() {
	last := map[subject]*Entry{}
	for _, e := range s.Entries {
		for _, of := range e.succeeds {
			last[of] = e
		}
		if e.End != nil || len(e.about) == 0 || e.about[0].kind != ofPeer || last[e.about[0]] == nil || s.IsMixed {
			continue
		}
		success := last[e.about[0]]
		gap, ok := success.Until(e)
		if ok && gap < settlesWithin && (success.proof == logrules.Final || substring.ContainsAny(e.lower, "prober detected", "health check for peer", "closed tcp streaming", "closed an existing")) {
			e.End = success
		} else if !e.IsRemark() {
			delete(last, e.about[0]) // It is a new fault.
		}
	}
}

// endByRestart ends all that a process has said once a later one serves. An alarm is stored, and outlives it.
func (s *Source) endByRestart() {
	var served *Entry
	for _, p := range slices.Backward(s.Processes) {
		for _, e := range p.Entries {
			if served != nil && e.End == nil && e.IsOwn() && !slices.Contains(e.about, alarm) && (e.precedes(served) || p.isBare && !e.isTimed && e.command == served.command) {
				e.End = served
			}
		}
		if p.Served > 0 {
			served = s.Entries[p.Served-1]
		}
	}
}

// reopenLoop keeps the last exit current if etcd has twice served and then died, and has not yet lasted longer.
func (s *Source) reopenLoop() {
	all := slices.DeleteFunc(slices.Clone(s.Processes), func(p *Process) bool { return !p.HasSpoken })
	if len(all) < 3 {
		return
	}
	all = all[len(all)-3:]
	var lives [3]time.Duration
	for i, p := range all {
		if p.Served == 0 || p.hasDied != (i < 2) {
			return
		}
		lives[i], _ = s.Entries[p.Served-1].Until(p.Entries[len(p.Entries)-1])
	}
	for _, e := range all[1].Entries {
		if e.Place > all[1].Served && e.Parsed.IsError() && lives[2] <= min(2*max(lives[0], lives[1]), fadesAfter) {
			e.End = nil
		}
	}
}

// EndAlarms ends the lines about an alarm, because something else has shown that it is disarmed.
func (s *Source) EndAlarms() {
	for _, e := range s.Entries {
		if e.End == nil && slices.Contains(e.about, alarm) {
			e.End, e.HasFaded = s.Entries[len(s.Entries)-1], true
		}
	}
}
