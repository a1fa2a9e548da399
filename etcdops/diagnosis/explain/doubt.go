package explain

import (
	"regexp"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// doubt is a line that two faults leave. A live diagnosis has facts that tell them apart, and a paste may not.
type doubt struct {
	name    string // of the texts explain.doubt.NAME.*
	causes  []string
	line    *regexp.Regexp
	beside  *regexp.Regexp // a line that the second fault needs, if any
	settled *regexp.Regexp // a line that decides
	check   string         // goes before the cause's commands
	// keepsSteps says that the cause's own steps follow the check.
	keepsSteps bool
	// byVersion says that etcd's version decides.
	byVersion bool
}

var doubts = []doubt{
	{
		name: "validity", causes: []string{"cert-expired", "kube-cert-expired"}, keepsSteps: true, check: "timedatectl",
		line:    regexp.MustCompile(`or is not yet valid|tls: expired certificate`),
		settled: regexp.MustCompile(`is after|<invalid>|is expired|(?i:not ?after)|has expired[^ ]`),
	},
	{
		name: "checksum", causes: []string{"known-bug"}, byVersion: true,
		line:    regexp.MustCompile(`walpb: crc mismatch`),
		settled: regexp.MustCompile(`\bv?3\.(3\.21|4\.8)\b`),
	},
	{
		name: "recover", causes: []string{"snap-missing"},
		line:    regexp.MustCompile(`failed to recover v3 backend`),
		settled: regexp.MustCompile(`failed to find|snapshot file doesn|does not match with snapshot`),
	},
	{
		name: "lock", causes: []string{"lock-held"},
		line:    regexp.MustCompile(`or taking too long|holds the file lock|waiting for it to exit`),
		settled: regexp.MustCompile(`already locked|cannot be locked|address already in use`),
	},
	{
		name: "peer", causes: []string{"network-partition"}, keepsSteps: true,
		line:    regexp.MustCompile(`no route to host|i/o timeout|timed out|host is down`),
		settled: regexp.MustCompile(`network is unreachable`),
	},
	{
		name: "sockets", causes: []string{"fd-limit"},
		line:    regexp.MustCompile(`dial tcp \S+:2379: socket: too many open files`),
		settled: regexp.MustCompile(`accept4?: too many open files|/member/.*too many open files|file descriptor limit`),
	},
	{
		name: "endpoints", causes: []string{"cert-bad"},
		line:    regexp.MustCompile(`authentication handshake failed: x509: certificate is valid for`),
		beside:  regexp.MustCompile(`balancerWrapper: got update addr from Notify: \[\{[^}]*\} \{`),
		settled: regexp.MustCompile(`does not match any of DNSNames`),
	},
	{
		name: "downgrade", causes: []string{"version-mismatch"}, keepsSteps: true,
		line:    regexp.MustCompile(`lower than determined cluster version`),
		settled: regexp.MustCompile(`kubeadm upgrade|\[upgrade/|helm (?:upgrade|rollback)`),
	},
	{
		name: "zombies", causes: []string{"known-bug"}, keepsSteps: true,
		line:    regexp.MustCompile(`"msg":"Detected member only in v3store`),
		settled: regexp.MustCompile(`became active|elected leader`),
	},
	{
		name: "reboot", causes: []string{"host-crash"}, keepsSteps: true,
		line:    regexp.MustCompile(`-- (Reboot|Boot)`),
		settled: regexp.MustCompile(`uncleanly|Kernel panic|recovering journal`),
	},
}

func (d doubt) fits(c etcdops.Cause) bool {
	return !c.Symptom && slices.Contains(d.causes, c.ID) && slices.ContainsFunc(c.Evidence, func(e etcdops.Evidence) bool { return d.line.MatchString(e.Text) })
}

func (d doubt) isOpen(lines []line) bool {
	return (d.beside == nil || hasLine(lines, d.beside)) && !slices.ContainsFunc(lines, func(l line) bool { return d.settled.MatchString(l.Text) })
}

// addDoubt names the other fault that leaves the lines of the first cause, and the check that tells them apart.
func (x *writer) addDoubt(a *Answer) {
	c := &a.Causes[0]
	for _, d := range doubts {
		if !d.fits(*c) || d.byVersion && x.version.Major > 0 || x.isDataBad(c.ID) || !d.isOpen(x.lines) {
			continue
		}
		id := "explain.doubt." + d.name
		if !d.keepsSteps {
			c.Do, c.DoNot = nil, []msg.Msg{msg.M("diagnosis.dont.destroy-on-suspicion")}
		}
		c.Title, c.Why, c.Confidence = msg.M(id+".title"), msg.M(id+".why"), etcdops.Possible
		if d.check != "" && len(c.Commands) > 0 && x.platform.HasNodeTools() {
			c.Commands = slices.Insert(c.Commands, 0, etcdops.FixCommand{Node: c.Commands[0].Node, Line: d.check})
		}
		c.Do = slices.Insert(c.Do, 0, msg.M(id+".do"))
		a.Verdict, a.Why = msg.M("explain.verdict.doubt", "cause", c.Title), msg.M("explain.why.check")
	}
}
