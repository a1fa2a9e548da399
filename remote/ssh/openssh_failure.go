package ssh

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// failure turns what ssh said into one of our errors. What happened before the login
// is told by ssh's own words alone, which no server can forge (see sshLog).
func (s *sshRun) failure(err error) error {
	before, since, spoke := s.log.lines()
	s.mu.Lock()
	declined, asked := s.declined, s.asked
	s.mu.Unlock()
	e := &Error{Kind: remote.ErrUnreachable, Phase: s.v.now(), Err: err}
	switch {
	case declined == "host-key" || slices.Contains(before, "Host key verification failed."):
		s.hostKeyFailure(e, before, declined != "")
	case declined != "":
		e.Kind, e.Err = remote.ErrAuth, errors.Join(remote.ErrDeclined, err)
		e.Text = msg.M("ssh.login-declined", "target", s.r.target())
	case s.log.accepted():
		e.Why, e.Text = remote.FailureWay, msg.M("ssh.no-control-socket", "target", s.r.target(), "path", s.r.control, "said", s.log.last())
	case s.v.now() == remote.PhaseAuth:
		e.Kind, e.Text = remote.ErrAuth, msg.M("ssh.login-refused", "target", s.r.target(), "said", lastOf(since), "address", s.r.address)
		e.late = asked && hungUp(since)
	default:
		s.noLogin(e, before, spoke)
	}
	return e
}

// noLogin says why ssh never came to log in.
func (s *sshRun) noLogin(e *Error, before []string, spoke bool) {
	host := s.r.addr()
	e.Text = msg.M("ssh.handshake", "host", host, "error", lastOf(before))
	switch {
	case !spoke && (s.r.proxyJump != "" || s.r.proxyCommand != ""):
		said := s.words()
		if last := lastOf(before); said == "" && !strings.Contains(last, "UNKNOWN port") { // ssh does not know the end of a proxy
			said = last
		}
		e.Why, e.Text = remote.FailureWay, msg.M("ssh.way-ended", "host", host, "said", oneLine(said))
	case hungUp(before):
		e.busy = true
		e.Text = msg.M("ssh.hang-up-said", "host", host, "said", lastOf(before))
	case spoke: // It was reached, whatever lines its words have.
	case anyHas(before, "ssh: Could not resolve hostname"):
		e.Why, e.Text = remote.FailureWay, msg.M("ssh.dns", "host", host, "error", lastOf(before))
	case anyHas(before, "ssh: connect to host"):
		s.notConnected(e, before)
	case !s.log.tried(): // The host's name is still looked up, or a helper of the configuration runs.
		e.Why, e.Text = remote.FailureWay, msg.M("ssh.way-ended", "host", host, "said", lastOf(before))
	}
}

var (
	offendingKey  = regexp.MustCompile(`^Offending .*key.* in (.+:\d+)$`)
	changedHost   = regexp.MustCompile(`^(?:\S+ h|H)ost key for (\S+) has changed`)
	revokedByFile = regexp.MustCompile(`revoked by file (.+)$`)
)

// hostKeyFailure tells an unknown host key from one that was exchanged.
func (s *sshRun) hostKeyFailure(e *Error, said []string, declined bool) {
	e.Phase, e.Kind = remote.PhaseHostKey, remote.ErrHostKeyUnknown
	kind, fingerprint := s.log.shown()
	id := "ssh.host-key-unknown"
	if declined && s.o.t.ask.possible() {
		id = "ssh.host-key-declined"
	}
	e.Text = msg.M(id, "host", s.r.addr(), "type", kind, "fingerprint", fingerprint)
	if !declined && !s.unfit.Zero() {
		e.Text = s.unfit
	}
	file := firstFound(offendingKey, said)
	by := firstFound(revokedByFile, said)
	switch {
	case by != "" || anyHas(said, "is marked as revoked"):
		if by == "" {
			by = "known_hosts"
		}
		e.Kind, e.Text = remote.ErrHostKeyChanged, msg.M("ssh.host-key-revoked", "host", s.r.addr(), "new", fingerprint, "file", by)
	case file != "" && anyHas(said, "HAS CHANGED"):
		e.Kind, e.Text = remote.ErrHostKeyChanged, msg.M("ssh.host-key-not-that", "host", s.r.addr(), "place", file, "type", kind, "new", fingerprint)
		if host := firstFound(changedHost, said); host != "" && fingerprint != "" {
			e.changed = &ChangedKey{Host: host, File: file[:strings.LastIndex(file, ":")], Type: kind, Fingerprint: fingerprint}
		}
	}
}

// notConnected tells silence of a host from a port that nobody listens on, and from a
// failure on this side. A name may have several addresses.
func (s *sshRun) notConnected(e *Error, said []string) {
	host, error := s.r.addr(), lastOf(said)
	silent := func(line string) bool {
		return slices.ContainsFunc([]string{"timed out", "No route to host", "Host is down"}, func(why string) bool { return strings.HasSuffix(line, why) })
	}
	e.Text = msg.M("ssh.tcp", "host", host, "error", error)
	switch {
	case slices.ContainsFunc(said, func(l string) bool { return strings.HasSuffix(l, "Connection refused") }):
		e.Why, e.Text = remote.FailureRefused, msg.M("ssh.refused", "host", host)
	case !slices.ContainsFunc(said, func(l string) bool { return strings.Contains(l, "connect to ") && !silent(l) }):
		e.Why = remote.FailureSilent
	default:
		e.Why = remote.FailureWay
	}
}

// hungUp reports whether ssh's last words are that the other side closed.
func hungUp(said []string) bool {
	last := lastOf(said)
	return slices.ContainsFunc([]string{"Connection closed by", "Connection reset by", "closed by remote host", "Exceeded MaxStartups"},
		func(words string) bool { return strings.Contains(last, words) })
}

// lastOf is the last line of the last list that has one.
func lastOf(lists ...[]string) string {
	for _, l := range slices.Backward(lists) {
		if len(l) > 0 {
			return oneLine(strings.TrimPrefix(l[len(l)-1], "debug1: "))
		}
	}
	return ""
}

func anyHas(lines []string, words string) bool {
	return slices.ContainsFunc(lines, func(l string) bool { return strings.Contains(l, words) })
}

func firstFound(e *regexp.Regexp, lines []string) string {
	for _, l := range lines {
		if found := e.FindStringSubmatch(l); found != nil {
			return found[1]
		}
	}
	return ""
}
