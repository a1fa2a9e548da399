package explain

import (
	"cmp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logfacts"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/logs/logread"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/substring"
)

// input is what was given and read. It knows no causes.
type input struct {
	in       Input
	said     []*said
	lines    []line // of all sources; a fact's At is an index
	recent   []line // the newest lines that are not over
	facts    logfacts.Facts
	tool     toolFacts
	version  nodeops.Version
	members  int // of the cluster, or Unknown
	down     int
	speakers []Speaker
	isCut    bool // a pager has cut lines

	platform  logplatform.Platform
	assumed   bool // the platform may as well be RKE2
	staticPod bool // etcd's log was taken from a pod
	etcdUnit  bool // etcd is a unit of systemd
}

// said is a source with the role in which it was given.
type said struct {
	*logread.Source
	source  etcdops.EvidenceSource
	isWhole bool
	runs    []*run // of the lines that are not over, newest first
	facts   logfacts.Facts
}

// line is an entry with its source.
type line struct {
	*logread.Entry
	of *said
}

const (
	// keepRecent is how many of the newest lines of a source are read by their grammar.
	keepRecent = 384
	// platformLines is how many lines are searched for the platform's name.
	platformLines = 2000
)

// newInput derives from the sources what needs no rule.
func newInput(in Input, sources []*said, all logread.Text) *input {
	x := &input{in: in, said: sources, isCut: all.IsCut, platform: logplatform.Unknown}
	for _, s := range sources {
		x.addSource(s)
	}
	for _, v := range all.Speakers {
		if at := slices.IndexFunc(x.speakers, func(s Speaker) bool { return s.Name == string(v.Speaker) }); at >= 0 {
			x.speakers[at].Lines += v.Lines
		} else if v.Speaker != logsource.Shell {
			x.speakers = append(x.speakers, Speaker{Name: string(v.Speaker), Lines: v.Lines})
		}
	}
	for _, l := range x.lines[:min(len(x.lines), platformLines)] {
		x.platform = x.platform.Refine(l.Text)
		x.staticPod = x.staticPod || l.of.IsDumped || substring.ContainsAny(l.Text, "crictl logs", "crictl ps", "logs etcd-", "kube-system_etcd-", "k8s_etcd")
		x.etcdUnit = x.etcdUnit || substring.ContainsAny(l.Text, " etcd[", "etcd.service", "-u etcd", "TASK [etcd", "if etcd cluster is healthy", "/etc/etcd.env", "/etc/ssl/etcd/", "/etc/etcd/")
	}
	x.findVersion()
	x.countMembers()
	return x
}

func (x *input) addSource(s *said) {
	var recent []line
	s.facts, s.runs = logfacts.Facts{}, nil
	s.isWhole = s.IsWhole()
	for _, e := range s.Entries {
		l := line{e, s}
		if e.IsOwn() {
			s.facts.Read(e.Parsed, e.Message, e.Place)
		}
		if !e.IsOver() {
			x.facts.Read(e.Parsed, e.Message, len(x.lines))
		}
		x.lines = append(x.lines, l)
		if s.source == etcdops.FromEtcdctl || s.source == etcdops.FromLog && e.Speaker == logsource.Etcdctl {
			x.tool.read(l)
		}
		if (s.source == etcdops.FromLog || s.source == etcdops.FromEtcdctl) && !e.IsOver() && !l.isUserDenied() {
			recent = append(recent, l)
		}
	}
	x.recent = append(x.recent, recent[max(0, len(recent)-keepRecent):]...)
	for _, p := range slices.Backward(s.Processes) {
		if p.HasSpoken || len(s.runs) > 0 || p == s.Processes[0] { // What systemd says after the last one is of no process.
			s.runs = append(s.runs, s.applyRules(p, logrules.KeepFirst, isCurrent))
		}
	}
}

// findVersion takes the version that was given, else the last one that the bad member's log names.
func (x *input) findVersion() {
	name := x.in.Version
	for _, s := range x.listLogs() {
		name = cmp.Or(name, s.Member.Version)
	}
	x.version, _ = parseVersion(name)
}

// parseVersion reads a version as people and tools write it, with whatever stands behind it.
func parseVersion(s string) (nodeops.Version, bool) {
	s, _, _ = strings.Cut(strings.TrimSpace(s), " ")
	return nodeops.ParseVersion(s)
}

// IsVersion reports whether a text names a release, such as 3.5.9 or v3.6.
func IsVersion(s string) bool {
	_, ok := parseVersion(s)
	return ok
}

// listLogs returns the sources that were given as the bad member's.
func (x *input) listLogs() []*said {
	return slices.DeleteFunc(slices.Clone(x.said), func(s *said) bool { return s.source != etcdops.FromLog })
}

// endsInStart reports whether etcd has begun to start in a source, and has not yet served.
func (s *said) endsInStart() bool {
	last := s.Processes[len(s.Processes)-1]
	return last.HasBanner && last.Served == 0
}

// quote returns the line at a place as evidence.
func (s *said) quote(place int) etcdops.Evidence {
	e := s.Entries[place-1]
	return etcdops.Evidence{Source: s.source, File: e.File, Line: e.Number, Text: strings.TrimSpace(e.Parsed.Text), Speaker: string(e.Speaker), Pod: s.Pod}
}

// quoteSeries returns a line that was repeated up to another place.
func (s *said) quoteSeries(first, last, count int) etcdops.Evidence {
	e := s.quote(first)
	if end := s.Entries[last-1]; count > 1 && end.File == e.File {
		e.Count, e.LastLine = count, end.Number
	}
	return e
}

func (l line) quote() etcdops.Evidence { return l.of.quote(l.Place) }

func (x *input) heard(s logsource.Speaker) bool {
	return slices.ContainsFunc(x.speakers, func(o Speaker) bool { return o.Name == string(s) })
}

// heardOnlyOthers reports whether the texts have lines of Kubernetes, and none of etcd.
func (x *input) heardOnlyOthers() bool {
	others := []logsource.Speaker{
		logsource.Kubectl, logsource.APIServer, logsource.ControllerManager, logsource.Scheduler, logsource.Kubelet, logsource.Kubernetes,
		logsource.Kubeadm, logsource.Containerd, logsource.K3s, logsource.RKE2,
	}
	return !x.heard(logsource.Etcd) && slices.ContainsFunc(others, x.heard)
}
