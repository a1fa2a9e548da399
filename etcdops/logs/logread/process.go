package logread

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// Process is one life of etcd, with what others said meanwhile.
type Process struct {
	Entries []*Entry
	// Served, Loaded, Led and Leaderless are the places of the last lines that say that etcd takes requests, has read its
	// data, has a leader, and has none. They are 0 without such a line.
	Served, Loaded, Led, Leaderless int
	// HasSpoken is false if only others have written lines, and HasBanner if the log begins after the start.
	HasSpoken, HasBanner bool
	// HasEnded and HasFailed are what systemd says: that the unit has stopped, and that it did so with an error.
	HasEnded, HasFailed bool

	pid                int
	hasConfig, hasDied bool
	// isBare says that etcd or the journal has written lines here that have neither a time nor a format.
	isBare bool
}

// serverPackages tell etcd from other programs with the same logging library.
var serverPackages = []string{
	"etcdserver", "etcdmain", "embed", "rafthttp", "raft", "mvcc", "v3rpc", "etcdhttp", "wal", "txn", "pkg", "membership", "backend",
}

// isOfServer reports whether etcd's server, or systemd for it, has certainly written a line.
func (e *Entry) isOfServer() bool {
	pkg, _, _ := strings.Cut(e.Parsed.Caller, "/")
	return e.Speaker == logsource.Etcd && slices.Contains(serverPackages, pkg) ||
		substring.ContainsAny(e.Text, `"local-member-id":"`, `"logger":"raft"`, `"environment-variable":"ETCD_`, " etcd[", ": etcd.service: ", " INFO: raft.node: ")
}

// IsOwn reports whether etcd or its host wrote a line, or nothing says otherwise.
func (e *Entry) IsOwn() bool {
	switch e.Subject {
	case logsource.Etcd, logsource.Kernel, logsource.Systemd:
		return true
	case logsource.Unknown:
		return !substring.ContainsAny(e.Message, ":6443", ":8443", ":8080", ":10250", "http: TLS handshake error") // These are the API server's and the kubelet's.
	case logsource.K3s, logsource.RKE2:
		return e.Speaker == logsource.Systemd // Their unit is etcd's.
	default:
		return false
	}
}

// IsFatal reports whether its program exits with a line. Up to 3.3, etcd's lines in the journal have no level.
func (e *Entry) IsFatal() bool {
	if e.Speaker != logsource.Etcd {
		return e.Speaker != logsource.Shell && logsource.IsFatal(e.Message)
	}
	return e.Parsed.Level == "fatal" || e.Parsed.Level == "panic" || e.Parsed.Level == "" && logsource.IsFatal(e.Parsed.Msg)
}

// IsStart reports whether K3s, RKE2 or the API server begins to run with a line. etcd's starts divide its processes.
func (e *Entry) IsStart() bool {
	return substring.ContainsAny(e.lower, "starting k3s v", "starting rke2 v") || e.Speaker == logsource.APIServer && strings.Contains(e.lower, "serving securely on")
}

// showsConfig matches the first line of an embedded etcd, which has no banner.
func showsConfig(l etcdlog.Line) bool { return l.Msg == "starting an etcd server" }

func (s *Source) splitProcesses() {
	p := &Process{}
	s.Processes, s.Member = []*Process{p}, Member{}
	for _, e := range s.Entries {
		if e.IsOwn() && p.endsBefore(e) {
			p = &Process{}
			s.Processes = append(s.Processes, p)
		}
		if p.Entries = append(p.Entries, e); e.IsOwn() {
			p.take(e)
		}
	}
	if !s.IsMixed {
		s.Member = findMember(s.Entries)
	}
}

// endsBefore reports whether a line belongs to the next process.
func (p *Process) endsBefore(e *Entry) bool {
	l := e.Parsed
	switch {
	case l.Origin == etcdlog.Systemd:
		return l.StartsUnit() && len(p.Entries) > 0
	case l.Origin != etcdlog.Etcd:
		return false
	case e.Speaker == logsource.Etcd && l.PID != 0 && p.pid != 0 && l.PID != p.pid:
		return true
	}
	isUnderWay := p.hasConfig || p.hasDied || p.isBare || p.Served > 0 || p.Loaded > 0
	return l.IsBanner() && (p.HasBanner || isUnderWay) || showsConfig(l) && isUnderWay
}

func (p *Process) take(e *Entry) {
	l := e.Parsed
	if l.Origin == etcdlog.Systemd {
		p.HasEnded = p.HasEnded || substring.ContainsAny(e.lower, "exited", "stopped ", "stopping ")
		p.HasFailed = p.HasFailed || substring.ContainsAny(e.lower, "status=1/failure", "status=2/invalidargument")
	}
	if l.Origin != etcdlog.Etcd {
		return
	}
	if e.Speaker == logsource.Etcd {
		p.pid = cmp.Or(p.pid, l.PID)
	}
	p.HasSpoken, p.HasBanner, p.hasConfig = true, p.HasBanner || l.IsBanner(), p.hasConfig || showsConfig(l)
	p.isBare = p.isBare || substring.ContainsAny(e.Message, "flag provided but not defined", " for flag -", "etcd [flags]", "-- Boot ", "-- Reboot --")
	p.hasDied = p.hasDied || e.Speaker == logsource.Etcd && e.IsFatal()
	if l.HasServed() {
		p.Served = e.Place
	}
	if l.HasLoaded() {
		p.Loaded = e.Place
	}
	if substring.ContainsAny(e.lower, "lost leader", "is starting a new election") {
		p.Leaderless = e.Place
	} else if etcdlog.FindsLeader(e.lower) {
		p.Led = e.Place
	}
}

// splitByID cuts the entries where another member speaks. isMixed says that an earlier one speaks again.
func (p *Process) splitByID() (pieces [][]*Entry, isMixed bool) {
	var ids []string
	begin := 0
	for i, e := range p.Entries {
		id := findOwnID(e)
		if id == "" || len(ids) > 0 && id == ids[len(ids)-1] {
			continue
		}
		if slices.Contains(ids, id) {
			return [][]*Entry{p.Entries}, true
		}
		if ids = append(ids, id); len(ids) > 1 {
			pieces, begin = append(pieces, p.Entries[begin:i]), i
		}
	}
	return append(pieces, p.Entries[begin:]), false
}

func findOwnID(e *Entry) string {
	if id := e.Parsed.Field("local-member-id"); e.Speaker == logsource.Etcd && len(id) > 1 && len(id) <= 16 && strings.Trim(id, "0123456789abcdef") == "" {
		return id
	}
	return ""
}

var saidVersion = regexp.MustCompile(`(?i)(?:etcd version: |"etcd-version":"|starting server\.\.\. \[version: |"local-server-version":"|server-version: )v?(\d+\.\d+\.\d+)`)

func findMember(entries []*Entry) (m Member) {
	for _, e := range entries {
		who := Member{ID: findOwnID(e)}
		if name, ok := strings.CutPrefix(e.Parsed.Msg, "name = "); ok && e.Speaker == logsource.Etcd {
			who.Name = etcdlog.Sanitize(name)
		} else if showsConfig(e.Parsed) {
			who.Name = etcdlog.Sanitize(e.Parsed.Field("name"))
			who.PeerURL = e.Parsed.Field("initial-advertise-peer-urls")
		}
		if strings.Contains(e.Text, "ersion") && e.IsOwn() {
			if found := saidVersion.FindStringSubmatch(e.Text); found != nil {
				who.Version = found[1]
			}
		}
		m = m.Update(who)
	}
	return m
}

// Update returns the member with what it has said later.
func (m Member) Update(later Member) Member {
	return Member{cmp.Or(later.Name, m.Name), cmp.Or(later.ID, m.ID), cmp.Or(later.Version, m.Version), cmp.Or(later.PeerURL, m.PeerURL)}
}

// isSame goes by the address and the name first, because a member that was replaced has had two IDs.
func (m Member) isSame(other Member) bool {
	if m.PeerURL != "" && m.PeerURL == other.PeerURL && !substring.ContainsAny(m.PeerURL, "//localhost:", "//127.0.0.1:", "//0.0.0.0:") {
		return true
	}
	if m.Name != "" && other.Name != "" {
		return m.Name == other.Name
	}
	return m.ID != "" && m.ID == other.ID
}

// isOther reports whether a process that is not the same member is certainly another one, and not its replacement.
func (m Member) isOther(who Member, lines []*Entry) bool {
	joins := slices.ContainsFunc(lines, func(e *Entry) bool { return e.Parsed.Field("initial-cluster-state") == "existing" })
	return m.Name != "" && who.Name != "" || m.ID != "" && who.ID != "" && !joins
}
