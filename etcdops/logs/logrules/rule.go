// Package logrules says what log lines mean. The rules are data (assets/rules) in one format, for etcd, for the programs
// around it and for the errors that any program may print. docs/dev/rules.md describes the format.
package logrules

import (
	"regexp"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/logs/logplatform"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Rule says which lines mean what.
type Rule struct {
	// ID is CAUSE/WHAT or CAUSE in the scopes Etcd and Kubernetes, and a plain name in the others.
	ID string `yaml:"id"`
	// Cause is taken from an ID that has one. It is empty if the lines show only what fails.
	Cause      string             `yaml:"cause"`
	Confidence etcdops.Confidence `yaml:"confidence"`
	// From is the source of the knowledge.
	From string `yaml:"from"`

	Lines    `yaml:",inline"`
	Limits   `yaml:",inline"`
	Standing `yaml:",inline"`

	// Variant chooses other texts than the cause's own.
	Variant string `yaml:"variant"`
	// Remedy replaces the cause's own.
	Remedy Remedy `yaml:"remedy"`
	// On says where the commands run.
	On Place `yaml:"on"`
	// Commands are keyed by platform, "rancher" (K3s and RKE2) or "any". {name} is a value or a macro.
	Commands map[string][]string `yaml:"commands"`

	// About names what a success shows to work, or what a line of a topic is about.
	About []string `yaml:"about"`
	// Proof qualifies a success.
	Proof Proof `yaml:"proof"`

	values []*regexp.Regexp
}

// Lines says what a rule asks of the log.
type Lines struct {
	// Match are the patterns of the evidence; one is enough.
	Match []Pattern `yaml:"match"`
	// With are patterns each of which must match some line.
	With []Pattern `yaml:"with"`
	// Unless are patterns that cancel the rule wherever they match.
	Unless []Pattern `yaml:"unless"`
	// Over are patterns that cancel the evidence before them. They are only for ends that logread does not know.
	Over []Pattern `yaml:"over"`
	// Values are regular expressions whose named groups are taken from the lines of Match and With.
	Values []string `yaml:"values"`
	// Needs are values without which the rule does not hold.
	Needs []string `yaml:"needs"`
	// Same is a value that the lines of Match and With must share. It becomes the list of all shared ones.
	Same string `yaml:"same"`
	// Compare names a comparison of the values in the lines, which must hold too.
	Compare string `yaml:"compare"`
	// Peers is how many different peers the lines must be about.
	Peers int `yaml:"peers"`
}

// Limits say when a rule applies, beyond its lines.
type Limits struct {
	// In are the sources that the rule reads; without any, these are all but the peers' logs.
	In []etcdops.EvidenceSource `yaml:"in"`
	// Pasted limits the rule to texts without facts beside them, where weaker signs must do.
	Pasted bool `yaml:"pasted"`
	// When are conditions that must hold, Not are conditions that must not.
	When []Condition `yaml:"when"`
	Not  []Condition `yaml:"not"`
	// Past are conditions under which the fault is over: it is then only possible, and has the variant "past".
	Past []Condition `yaml:"past"`
	// Last says that a line counts only if the process ended over it: it did not serve afterwards, and its unit's last
	// exit was not a clean or a killed one.
	Last bool `yaml:"last"`
	// Stays says that a later start that reads its data does not disprove the rule; only one that served does.
	Stays bool `yaml:"stays"`
	// Healthy says that a line counts on a healthy member too.
	Healthy bool `yaml:"healthy"`
	// Passes marks a symptom that a healthy member logs too. Its lines are no fault by themselves (Hit.Harmless), and no
	// evidence once Facts.IsOver says that the member is well.
	Passes bool `yaml:"passes"`
	// Alone limits the rule to clusters that are not known to have several members.
	Alone bool `yaml:"alone"`
	// Defect is the bug of etcd that the lines show. The rule holds in the releases that have it, and its texts name the
	// one that repairs it. With Later it also holds in the releases that meet what the bug has left behind.
	Defect nodeops.Defect `yaml:"defect"`
	Later  bool           `yaml:"later"`
	// Versions are the releases in which the lines mean this without a bug, as ranges such as "3.5.0-3.5.2". Where the
	// version is not known, Unversioned is the confidence; without it the rule does not hold then.
	Versions    phrases            `yaml:"versions"`
	Unversioned etcdops.Confidence `yaml:"unversioned"`
}

// Standing tells a ranking how a rule's finding relates to others.
type Standing struct {
	// Symptom says that the lines show what fails, and that several causes lead to them.
	Symptom bool `yaml:"symptom"`
	// Overrules are the causes for which other rules mistake the same lines. Consequences are in rules/causes.yaml.
	Overrules []string `yaml:"overrules"`
	// Fallback limits the rule to lines in which no other rule has found a cause.
	Fallback bool `yaml:"fallback"`
	// General marks a rule that covers many different errors, so that the answer must name the one at hand.
	General bool `yaml:"general"`
	// Precise marks an error that says more than a symptom which another rule finds in the clauses around it.
	Precise bool `yaml:"precise"`
	// Exits marks an error after which no program continues.
	Exits bool `yaml:"exits"`
	// Mistake marks a fault of the operator's own client, which comes first only if nothing else fails.
	Mistake bool `yaml:"mistake"`
	// Secondary says that a fault elsewhere is enough to make a program fail in this way.
	Secondary bool `yaml:"secondary"`
	// OfCluster marks a failed operation on etcd, whose reason is with the members and not with the program that reports it.
	OfCluster bool `yaml:"of_cluster"`
	// Blames is "remote" if a line is about the peer that it names.
	Blames string `yaml:"blames"`
	// Rancher marks messages that only K3s and RKE2 write.
	Rancher bool `yaml:"rancher"`
}

// Follows reports whether the lines may be the consequence of another program's fault.
func (s Standing) Follows() bool { return s.Secondary || s.OfCluster }

// Condition is a fact beyond the lines of the log. Whoever applies the rules says whether it holds (Facts.Is).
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

// Conditions are the conditions that the rules may set.
var Conditions = []Condition{HasWAL, HasRoom, IsMember, IsFormer, Serves, Down}

// Proof says how a success differs from a plain one.
type Proof string

// The proofs.
const (
	// Final says that the subject is gone, so that the success also ends the lines of the next moments.
	Final Proof = "final"
	// Indirect says that it shows a repair and not its result. The fault is over only as long as it is not repeated.
	Indirect Proof = "indirect"
	// Answer says that it is an error, which only a server that runs can have sent.
	Answer Proof = "answer"
)

// Place is the kind of machine on which commands run.
type Place string

// The places.
const (
	AffectedNode Place = "node"
	ControlPlane Place = "control-plane"
	HealthyNode  Place = "healthy"
	EachNode     Place = "each"
	// Client is the shell in which kubectl or etcdctl failed.
	Client Place = "client"
)

// Reads reports whether the rule reads a source.
func (r *Rule) Reads(s etcdops.EvidenceSource) bool {
	if len(r.In) == 0 {
		return s != etcdops.FromPeers
	}
	return slices.Contains(r.In, s)
}

// Checks returns the commands that are the same on every platform, with their placeholders.
func (r *Rule) Checks() []string { return slices.Clone(r.Commands[logplatform.Any]) }

// CommandsOn returns the commands of a rule for a platform.
func (r *Rule) CommandsOn(p logplatform.Platform, values map[string]string) []string {
	return p.Expand(p.Choose(r.Commands, r.On != Client), values)
}

// Phrases returns what the rule's evidence may have in it, in lower case.
func (r *Rule) Phrases() (list []string) {
	for i := range r.Match {
		list = append(list, r.Match[i].listWanted()...)
	}
	return list
}

// harmless reports whether the rule's lines are no sign of a fault by themselves.
func (r *Rule) harmless() bool { return r.Passes || r.Cause == "healthy" }

// Matches reports whether a pattern of Match holds for a single line.
func (r *Rule) Matches(l *Line) bool {
	for i := range r.Match {
		if r.Match[i].matches(l) {
			return true
		}
	}
	return false
}

// confidence is how sure the rule is of a version of etcd.
func (r *Rule) confidence(v nodeops.Version) (etcdops.Confidence, bool) {
	switch {
	case len(r.Versions) == 0 && (r.Defect == "" || r.Later):
		return r.Confidence, true
	case v.Major == 0:
		return r.Unversioned, r.Unversioned != ""
	case r.Defect.In(v):
		return r.Confidence, true
	}
	for _, s := range r.Versions {
		if affected, err := parseVersions(s); err == nil && affected.has(v) {
			return r.Confidence, true
		}
	}
	return "", false
}
