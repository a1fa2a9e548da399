package logread

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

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

// success is a line with which something works again.
type success struct {
	phrases []string
	ends    []subject
	// isFinal says that the subject is gone, so that it also ends the lines of the next moments.
	isFinal bool
	// isIndirect says that it shows a repair and not its result. The fault is over only as long as it is not repeated.
	isIndirect bool
	// isAnswer says that it is an error, which only a server that runs can have sent.
	isAnswer bool
}

// self stands for the program that has written a line, and peer for the one that it names.
var (
	self, peer          = subject{kind: ofProgram}, subject{kind: ofPeer}
	etcd                = program(logsource.Etcd)
	leader, api         = subject{kind: ofLeader}, subject{kind: ofAPI}
	membership          = subject{kind: ofMembership}
	alarm, quota, speed = subject{kind: ofAlarm}, subject{kind: ofQuota}, subject{kind: ofSpeed}
)

var successes = []success{
	{phrases: []string{"ready to serve client requests", "published local member to cluster", "published {name:"}, ends: []subject{etcd, leader}},
	{phrases: []string{"elected leader", "changed leader from", "became leader at term"}, ends: []subject{leader}},
	{phrases: []string{"became active", "established tcp streaming", "established a tcp streaming"}, ends: []subject{peer}},
	{phrases: []string{"removed remote peer", "removed peer ", "removed member"}, ends: []subject{peer, membership}, isFinal: true},
	{phrases: []string{"added member", "promote member", "promoted member"}, ends: []subject{membership}},
	{phrases: []string{"alarm disarmed"}, ends: []subject{alarm}},
	{phrases: []string{"finished defragmenting directory"}, ends: []subject{quota}, isIndirect: true}, // Newer releases log no disarming.
	{phrases: []string{`"started kubelet"`, "] started kubelet"}, ends: []subject{program(logsource.Kubelet)}},
	{phrases: []string{"serving securely on"}, ends: []subject{self}},
	{phrases: []string{"successfully registered node", "node was previously registered", "successfully acquired lease"}, ends: []subject{self, api}},
	{phrases: []string{"caches are synced", "observed pod startup duration"}, ends: []subject{api}},
	{phrases: []string{`is forbidden: user \"system:node:`, `is forbidden: user "system:node:`}, ends: []subject{api}, isAnswer: true},
	{phrases: []string{"it just became ready", `event="nodeready"`}, ends: []subject{{kind: ofNetworkPlugin}, api}},
	{phrases: []string{"is up and running"}, ends: []subject{self, api, etcd, leader}},
	{phrases: []string{"this node has joined the cluster", "has initialized successfully"}, ends: []subject{program(logsource.Kubeadm), api, etcd}},
}

// topics give a line of etcd its subjects. The first one that fits counts.
var topics = []struct {
	about   []subject
	phrases []string
}{
	{[]subject{alarm}, []string{"alarm raised", "alarm corrupt", "corrupt cluster"}},
	{[]subject{quota, alarm}, []string{"nospace", "database space exceeded", "etcdserver: no space\n", "due to an alarm"}},
	{[]subject{speed}, []string{"slow fdatasync", "sync duration of", "heartbeat on time", "likely overloaded"}},
	{[]subject{{kind: ofNode}}, []string{"clock drift", "clock difference", "file descriptor", "too many open files", "i/o error", "data inconsistency", "hash mismatch"}},
	{[]subject{etcd}, []string{"failed to publish", "publish error", "repair"}},
	{[]subject{membership}, []string{"rejecting member", "for reconfigure", "not enough started members", "unhealthy cluster", "promote a learner", "promote learner"}},
	{[]subject{leader}, []string{
		"no leader", "lost leader", "new election", "candidate at term", "vote request to", "quorum is not active", "leader changed", "leadership transfer",
		"request timed out", "readindex", "read index", "/health", "failed to revoke lease",
	}},
	{[]subject{peer}, []string{"cluster id mismatch"}}, // A member that has bootstrapped alone serves too.
	{[]subject{peer, etcd}, []string{"rejected connection"}},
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
	s, isSuccess := e.findSuccess()
	if isSuccess {
		for _, of := range s.ends {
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
	case isSuccess && !s.isAnswer:
	case e.IsOwn():
		e.about = e.listOwnSubjects()
	default:
		e.about = e.listOtherSubjects()
	}
}

func (e *Entry) findSuccess() (success, bool) {
	at := slices.IndexFunc(successes, func(s success) bool { return substring.ContainsAny(e.lower, s.phrases...) })
	if at < 0 || !successes[at].isAnswer && (e.Parsed.IsError() || substring.ContainsAny(e.lower, "failed to", "could not", "wait for", "waiting for")) {
		return success{}, false
	}
	if successes[at].isIndirect && !strings.HasPrefix(e.Parsed.Field("current-db-size-bytes-diff"), "-") {
		return success{}, false // It has freed nothing.
	}
	return successes[at], true
}

// listOwnSubjects returns what a line of etcd or its host is about. A mere statement has no subject, and so no end.
func (e *Entry) listOwnSubjects() []subject {
	id := e.findPeer()
	for _, t := range topics {
		if substring.ContainsAny(e.lower, t.phrases...) && (t.about[0] != peer || id == "") {
			return t.about
		}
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
	switch text := e.Message; {
	case substring.ContainsAny(text, "database space exceeded", "NOSPACE"):
		return []subject{quota, alarm}
	case substring.ContainsAny(text, "code = DeadlineExceeded", "Handler timeout", "etcdserver: request timed out", "etcdserver: leader changed"):
		return []subject{speed, leader}
	case substring.ContainsAny(text, "NetworkPluginNotReady", "cni plugin not initialized", "cni config uninitialized"):
		return []subject{{kind: ofNetworkPlugin}}
	case substring.ContainsAny(text, ":6443", ":8443", ":6444", "kube-apiserver", "request did not complete", "getting node", "getting the current node"):
		return []subject{api}
	case substring.ContainsAny(text, ":2379", "etcdserver: ", "/etcd-", "container=etcd"):
		return []subject{etcd}
	case e.Subject == logsource.Kubelet && strings.Contains(text, "kube-controller-manager"):
		return []subject{program(logsource.ControllerManager)}
	case e.Subject == logsource.Kubelet && strings.Contains(text, "kube-scheduler"):
		return []subject{program(logsource.Scheduler)}
	}
	return []subject{program(e.Subject)}
}
