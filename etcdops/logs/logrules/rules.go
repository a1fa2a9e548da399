// Package logrules knows what the lines of an etcd member's log mean: which of them speak of
// which cause, and what is known of each cause. The rules are data (assets/rules). They are
// applied here, in one way for everybody who reads logs: package diagnosis has facts about
// the node beside them, and package explain has the texts alone.
package logrules

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Cause is what is known of a cause, whatever led to it (rules/causes.yaml).
type Cause struct {
	ID string `yaml:"id"`
	// Data says that the cause is broken, lost or foreign data of this member.
	Data bool `yaml:"data"`
	// Outside says that the cause lies outside the data: a rejoin or a restore would not
	// help.
	Outside bool `yaml:"outside"`
	// SparesData says that a member that is down for this cause alone still has whole data.
	SparesData bool `yaml:"spares_data"`
	// RejoinFixes says that a rejoin writes anew what is wrong, so that an open cause of
	// this kind does not forbid it.
	RejoinFixes bool `yaml:"rejoin_fixes"`
	// Explains are the causes that are often only a consequence of this one, with the symptoms
	// that follow from its symptoms.
	Explains []string `yaml:"explains"`
	// Remedy is what helps against the cause, as far as texts alone can tell. The causes of the
	// programs around etcd have none, and no advice: they are listed for what they explain.
	Remedy Remedy `yaml:"remedy"`
	// Do and DoNot are the names of the advice, whose texts are diagnosis.do.NAME and
	// diagnosis.dont.NAME.
	Do    []string `yaml:"do"`
	DoNot []string `yaml:"do_not"`
	// Variants have their own advice where the cause's would be wrong.
	Variants map[string]Advice `yaml:"variants"`
}

// Advice is what to do and what not to do, by the names that Cause has for it.
type Advice struct {
	Do    []string `yaml:"do"`
	DoNot []string `yaml:"do_not"`
}

// Describe returns a cause of this kind with its texts, or with those of a variant that has its own.
// args gives the arguments of each text, by its id.
func (c Cause) Describe(variant string, args func(id string) []any) etcdops.Cause {
	id := "diagnosis." + c.ID
	if variant != "" {
		id += "." + variant
	}
	how, ok := c.Variants[variant]
	if !ok {
		how = Advice{Do: c.Do, DoNot: c.DoNot}
	}
	w := etcdops.Cause{ID: c.ID, Title: msg.M(id + ".title"), Why: msg.M(id+".why", args(id+".why")...)}
	for _, name := range how.Do {
		w.Do = append(w.Do, msg.M("diagnosis.do."+name, args("diagnosis.do."+name)...))
	}
	for _, name := range how.DoNot {
		w.DoNot = append(w.DoNot, msg.M("diagnosis.dont."+name, args("diagnosis.dont."+name)...))
	}
	return w
}

// Remedy is what helps against a cause.
type Remedy string

// The remedies.
const (
	Restart     Remedy = "restart"
	Rejoin      Remedy = "rejoin"
	Restore     Remedy = "restore"
	FixCause    Remedy = "fix-cause-then-restart"
	Wait        Remedy = "wait"
	None        Remedy = "none"
	UnsafeToAct Remedy = "unsafe-to-act" // the evidence does not allow a choice
	// ByQuorum stands in the rules where quorum decides between the others. It is no answer.
	ByQuorum Remedy = "data"
)

// Remedies are all remedies that the rules may name.
var Remedies = []Remedy{Restart, Rejoin, Restore, FixCause, Wait, None, UnsafeToAct, ByQuorum}

// The kinds of text that a rule may read.
const (
	Log     etcdops.EvidenceSource = "log"     // of the member that is judged
	Peers   etcdops.EvidenceSource = "peers"   // logs of other members
	Etcdctl etcdops.EvidenceSource = "etcdctl" // what etcdctl and similar tools printed
	Unit    etcdops.EvidenceSource = "unit"    // the state of the service, as its platform says it
)

var sources = []etcdops.EvidenceSource{Log, Peers, Etcdctl, Unit}

// Condition is a condition that a rule sets beyond the lines of the log. Whoever applies the
// rules says whether it holds (Facts.Is).
type Condition string

// The conditions.
const (
	// HasWAL says that the WAL is there now, whatever the log says of an earlier moment.
	HasWAL Condition = "has-wal"
	// HasRoom says that the file systems of the data were looked at and have room now.
	HasRoom Condition = "has-room"
	// IsMember says that a quorum's membership lists the very id under which the member last ran.
	IsMember Condition = "is-member"
	// IsFormer says that the process ran under another id than the member that has started
	// on this node: what it says of itself is not about that one.
	IsFormer Condition = "is-former"
	// Serves says that the member answers.
	Serves Condition = "serves"
	// Down says that the member's service is not up.
	Down Condition = "down"
)

// Conditions are all conditions that the rules may set.
var Conditions = []Condition{HasWAL, HasRoom, IsMember, IsFormer, Serves, Down}

// Rule says which log lines mean which cause (every file of rules but causes.yaml).
type Rule struct {
	ID         string             `yaml:"id"` // CAUSE/what
	Confidence etcdops.Confidence `yaml:"confidence"`
	// Match are the matchers of the evidence: a line that any of them matches is evidence.
	Match []Matcher `yaml:"match"`
	// With are matchers each of which must match some line of the same run.
	With []Matcher `yaml:"with"`
	// Unless are matchers of lines that take the evidence of the same run away.
	Unless []Matcher `yaml:"unless"`
	// Compare names a comparison of the values in the run's lines, which must hold too.
	Compare string `yaml:"compare"`
	// Symptom says that the lines show what fails, and that several causes lead to them.
	Symptom bool `yaml:"symptom"`
	// Last says that the line counts only if the process ended over it: it did not
	// serve afterwards, and its unit's last exit was not a clean or a killed one.
	Last bool `yaml:"last"`
	// Stays says that a later start that reads its data does not disprove the rule; only
	// one that served does.
	Stays bool `yaml:"stays"`
	// Healthy says that the line counts on a healthy member too.
	Healthy bool `yaml:"healthy"`
	// When are conditions that must hold, Not are conditions that must not.
	When []Condition `yaml:"when"`
	Not  []Condition `yaml:"not"`
	// Past are conditions under which what the line says is over: it is then no more than
	// possible, and has the words of the variant "past".
	Past []Condition `yaml:"past"`
	// Blames is "remote" when the line is about the peer that it names.
	Blames string `yaml:"blames"`
	// Variant chooses other words than the cause's own.
	Variant string `yaml:"variant"`
	// In are the sources that the rule reads; without any, these are all but the peers'
	// logs.
	In []etcdops.EvidenceSource `yaml:"in"`
	// Pasted says that the rule is only for texts without facts beside them, where weaker
	// signs must do.
	Pasted bool `yaml:"pasted"`
	// Passes marks a symptom that a healthy member logs too. Its lines are no fault by themselves (Hit.Harmless), and no
	// evidence once Facts.IsOver says that the member is well. When a line of a log is over is decided by logread.
	Passes bool `yaml:"passes"`
	// Peers is how many different peers the lines must be about.
	Peers int `yaml:"peers"`
	// Remedy is another one than the cause's own.
	Remedy Remedy `yaml:"remedy"`
	// Defect is the defect of etcd that the lines show. The rule holds in the releases that have
	// it, and its texts name the one that repairs it.
	Defect nodeops.Defect `yaml:"defect"`
	// Later says that the lines are also written by later releases, which meet what the defect
	// has left behind.
	Later bool `yaml:"later"`
	// Versions are the releases in which the lines mean this, where that is no defect of theirs:
	// ranges such as "3.5.0-3.5.2". Where the version is not known, Unversioned is how sure the
	// rule is; without it the rule does not hold then.
	Versions    oneOrMore          `yaml:"versions"`
	Unversioned etcdops.Confidence `yaml:"unversioned"`
	// From is the source of the knowledge.
	From string `yaml:"from"`
	// Cause is the part of ID before the slash.
	Cause string `yaml:"-"`
}

// Reads reports whether the rule reads a source.
func (r *Rule) Reads(s etcdops.EvidenceSource) bool {
	if len(r.In) == 0 {
		return s != Peers
	}
	return slices.Contains(r.In, s)
}

// harmless reports whether the rule's lines are no sign of a fault by themselves.
func (r *Rule) harmless() bool { return r.Passes || r.Cause == "healthy" }

// Matcher matches a line in which everything is found that the matcher names. Texts are
// looked for without regard to case; of every list one is enough. One of several words is a whole
// message, behind which only values may stand; with "…" at its end other words may follow.
type Matcher struct {
	Text   oneOrMore         `yaml:"text"`  // in the message or the error
	Msg    oneOrMore         `yaml:"msg"`   // in the message
	Error  oneOrMore         `yaml:"error"` // in the error; of a line that has none of its own, in the message
	Caller oneOrMore         `yaml:"caller"`
	Level  oneOrMore         `yaml:"level"`
	Origin string            `yaml:"origin"`
	Fields map[string]string `yaml:"fields"` // of a JSON line, equal
	Is     oneOrMore         `yaml:"is"`     // named tests of the line (lineTests), all of them
}

// oneOrMore is a list of texts in lower case; in YAML one text can stand without brackets.
type oneOrMore []string

// in reports whether a text in lower case says one of the list. An empty list asks for nothing.
func (a oneOrMore) in(lower string) bool {
	return len(a) == 0 || slices.ContainsFunc(a, func(s string) bool { return says(lower, s) })
}

// Line is a line of a log with the texts that rules look into.
type Line struct {
	etcdlog.Line
	LowerMsg, LowerErr string // Msg and Err in lower case
	// Speaker is the program that wrote the line, where that was determined.
	Speaker string
	// Attests limits the causes that the line of another program can be evidence of; nil allows all.
	Attests     func(cause string) bool
	lowerCaller string
	fragment    bool
}

// NewLine makes a line ready for the rules. A fragment is a line that was taken out of its
// journal and may have lost its level on the way.
func NewLine(l etcdlog.Line, fragment bool) *Line {
	message := l.Msg
	if (l.Caller == "etcdserver" || l.Caller == "wal" || l.Caller == "snap") && l.Level == "" {
		message = l.Caller + ": " + message // Without a level it may be no logger's name, but the start of an error.
	}
	reason := l.Err
	switch {
	case !fragment: // diagnose asks the members for their alarms.
	case l.Msg == "alarm raised":
		reason = "alarm:" + l.Field("alarm")
	case l.Msg == "/health error", strings.HasPrefix(l.Msg, "serving /health false"):
		reason += l.Field("output") + l.Field("alarm")
	}
	return &Line{
		Line: l, LowerMsg: strings.ToLower(message), LowerErr: strings.ToLower(reason),
		lowerCaller: strings.ToLower(l.Caller), fragment: fragment,
	}
}

// errorText is where an error stands: in a line that has none of its own, in the message.
func (l *Line) errorText() string {
	if l.Structured {
		return l.LowerErr
	}
	return l.LowerMsg
}

func (m Matcher) matches(l *Line) bool {
	if m.Origin != "" && m.Origin != string(l.Origin) {
		return false
	}
	if !m.Msg.in(l.LowerMsg) {
		return false
	}
	if !m.Error.in(l.errorText()) {
		return false
	}
	if !m.Text.in(l.LowerMsg) && (l.LowerErr == "" || !m.Text.in(l.LowerErr)) {
		return false
	}
	if !m.Caller.in(l.lowerCaller) || len(m.Level) > 0 && !slices.Contains(m.Level, l.Level) && (l.Level != "" || !l.fragment) {
		return false
	}
	if !all(m.Is, func(name string) bool { return lineTests[name](l) }) {
		return false
	}
	for key, value := range m.Fields {
		if l.Field(key) != value {
			return false
		}
	}
	return true
}

// Needs lists texts of which a line must have one to match. Of the matcher's lists it is the
// one that tells most.
func (m Matcher) Needs() []string {
	var best []string
	shortest := 0
	for _, list := range []oneOrMore{m.Msg, m.Text, m.Error} {
		least := 1 << 10
		for _, s := range list {
			least = min(least, len(literalOf(s)))
		}
		if len(list) > 0 && least > shortest {
			best, shortest = list, least
		}
	}
	return best
}

func all[T any](list []T, ok func(T) bool) bool {
	return !slices.ContainsFunc(list, func(t T) bool { return !ok(t) })
}
