package logread

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/internal/text/substring"
)

// subject is what a line is about. A success of a subject ends the earlier faults of that subject.
type subject struct {
	kind kind
	name string // of a program, or the ID of a peer
}

type kind int

const (
	ofProgram    kind = iota + 1
	ofPeer            // the connection to one peer, or to any if it has no name
	ofLeader          // requests that need a leader
	ofMembership      // a change of the member list
	ofAlarm
	ofQuota // writes that an alarm rejects
	ofSpeed // a write or a request that was slow
	ofAPI   // requests to the API server
	ofNetworkPlugin
	ofNode // its disk, clock and limits, of which nothing logs a recovery
)

func program(s logsource.Speaker) subject { return subject{ofProgram, string(s)} }

// self stands for the program that has written a line, and peer for the one that it names.
var (
	self, peer          = subject{kind: ofProgram}, subject{kind: ofPeer}
	etcd                = program(logsource.Etcd)
	leader, api         = subject{kind: ofLeader}, subject{kind: ofAPI}
	membership          = subject{kind: ofMembership}
	alarm, quota, speed = subject{kind: ofAlarm}, subject{kind: ofQuota}, subject{kind: ofSpeed}
)

// namedSubjects are those that a rule's About may name, besides programs.
var namedSubjects = map[string]subject{
	"self": self, "peer": peer, "leader": leader, "membership": membership, "alarm": alarm, "quota": quota, "speed": speed, "api": api,
	"network-plugin": {kind: ofNetworkPlugin}, "node": {kind: ofNode},
}

func listSubjects(r *logrules.Rule) []subject {
	list := make([]subject, len(r.About))
	for i, name := range r.About {
		list[i] = cmp.Or(namedSubjects[name], program(logsource.Speaker(name)))
	}
	return list
}

// findTopic returns the subjects of a line's topic, if it has one.
func findTopic(by logsource.Speaker, text string) []subject {
	if topic := logrules.For(logrules.Topics).First(logrules.NewText(by, text)); topic != nil {
		return listSubjects(topic)
	}
	return nil
}

var peerID = regexp.MustCompile(`\b(?:peer|member|dial|read) ([0-9a-f]{12,16})\b`)

// findPeer returns the ID of the peer that a line is about.
func (e *Entry) findPeer() string {
	l := e.Parsed
	id := cmp.Or(l.PeerID(), l.Field("removed-remote-peer-id"), l.Field("remote-peer-id-from"))
	if id == "" && !strings.Contains(e.lower, "starting member") {
		if m := peerID.FindStringSubmatch(l.Msg); m != nil {
			return m[1]
		}
	}
	return id
}

// IsRemark reports whether a line only informs.
func (e *Entry) IsRemark() bool { return e.Parsed.Level == "info" || e.Parsed.Level == "debug" }

// classify finds what a line is about, and what it shows to work.
func (e *Entry) classify() {
	if e.lower = strings.ToLower(e.Parsed.Msg + "\n" + e.Parsed.Err + "\n" + e.Parsed.Field("output")); e.Speaker == logsource.Shell {
		return
	}
	success := e.findSuccess()
	if success != nil {
		e.proof = success.Proof
		for _, of := range listSubjects(success) {
			switch of {
			case self:
				e.succeeds = append(e.succeeds, program(e.Subject))
			case peer:
				e.succeeds = append(e.succeeds, peer, subject{ofPeer, e.findPeer()})
			default:
				e.succeeds = append(e.succeeds, of)
			}
		}
		if slices.Contains(e.succeeds, alarm) {
			e.End = e // It names the alarm, as the fault does.
		}
		if e.Speaker == logsource.APIServer {
			e.succeeds = append(e.succeeds, api, etcd, leader)
		}
	}
	switch {
	case success != nil && e.proof != logrules.Answer:
	case e.IsOwn():
		e.about = e.listOwnSubjects()
	default:
		e.about = e.listOtherSubjects()
	}
}

// findSuccess returns the rule by which a line shows that something works again, or nil.
func (e *Entry) findSuccess() *logrules.Rule {
	success := logrules.For(logrules.Successes).First(logrules.NewText(e.Subject, e.lower))
	if success == nil || success.Proof != logrules.Answer && (e.Parsed.IsError() || substring.ContainsAny(e.lower, "failed to", "could not", "wait for", "waiting for")) {
		return nil
	}
	if success.Proof == logrules.Indirect && !strings.HasPrefix(e.Parsed.Field("current-db-size-bytes-diff"), "-") {
		return nil // It has freed nothing.
	}
	return success
}

// listOwnSubjects returns what a line of etcd or its host is about. A mere statement has no subject, and so no end.
func (e *Entry) listOwnSubjects() []subject {
	id := e.findPeer()
	if about := findTopic(logsource.Etcd, e.lower); about != nil && (about[0] != peer || id == "") {
		return about
	}
	switch {
	case id != "" && !e.IsFatal():
		return []subject{{ofPeer, id}}
	case e.IsRemark():
		return nil
	case strings.Contains(e.lower, "took too long") && !substring.ContainsAny(e.Text, "context canceled", "deadline exceeded"):
		return []subject{speed, etcd}
	case strings.Contains(e.lower, "took too long"):
		return []subject{leader}
	}
	return []subject{etcd}
}

// listOtherSubjects returns the program that speaks, and what it fails to use.
func (e *Entry) listOtherSubjects() []subject {
	if strings.Contains(e.Message, "Trace[") {
		return []subject{speed}
	}
	if e.IsRemark() && !substring.ContainsAny(e.lower, "fail", "error", "waiting", "unable", "refused", "not ready", "timeout") {
		return nil
	}
	if about := findTopic(e.Subject, e.Message); about != nil {
		return about
	}
	return []subject{program(e.Subject)}
}
