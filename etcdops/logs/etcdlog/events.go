package etcdlog

import (
	"regexp"
	"strings"
)

// What single lines tell of the process that wrote them.

// StartsUnit reports whether systemd says in a line that it runs the process. That is not
// "Started", which comes when a notify unit is ready, in the middle of the process's output.
func (l Line) StartsUnit() bool { return strings.HasPrefix(l.Msg, "Starting ") }

// IsBanner reports whether etcd introduces itself in a line, which is the first thing that
// it does: "Running: " (3.5 and later) or "etcd Version:" (up to 3.4). "starting an etcd
// server" says nothing new after those.
func (l Line) IsBanner() bool {
	return strings.HasPrefix(l.Msg, "Running: ") || strings.HasPrefix(l.Msg, "etcd Version:")
}

// HasServed reports whether etcd says in a line that it takes requests. It says so only
// after it has joined its cluster.
func (l Line) HasServed() bool {
	return strings.Contains(l.Msg, "ready to serve client requests") ||
		strings.Contains(l.Msg, "published local member to cluster through raft") ||
		strings.HasPrefix(l.Msg, "published {Name:")
}

// HasLoaded reports whether a line shows raft at work: the member has read its database and
// its WAL, found both whole, and talks to its peers.
func (l Line) HasLoaded() bool {
	return strings.Contains(l.Msg, "is starting a new election at term") ||
		strings.Contains(l.Msg, "became pre-candidate at term") ||
		strings.Contains(l.Msg, "elected leader") && strings.Contains(l.Msg, "at term")
}

// IsError reports whether etcd calls a line an error or worse.
func (l Line) IsError() bool { return l.Level == "error" || l.Level == "panic" || l.Level == "fatal" }

// FindsLeader reports whether etcd says in a message that the cluster has a leader again.
func FindsLeader(msg string) bool {
	return strings.Contains(msg, "elected leader") || strings.Contains(msg, "changed leader from") ||
		strings.Contains(msg, "became leader at term")
}

// PeerID is the id of the peer that a line is about, as its fields tell it.
func (l Line) PeerID() string {
	for _, key := range []string{"remote-peer-id", "remote-member-id", "peer-id"} {
		if v := l.Field(key); v != "" && v != "0" {
			return v
		}
	}
	return ""
}

var peerInText = regexp.MustCompile(`\b(?:peer|member) ([0-9a-f]{12,16})\b`)

// PeerInText is the id of the peer that the message of a line names, as plain lines do.
func (l Line) PeerInText() string {
	if m := peerInText.FindStringSubmatch(l.Msg); m != nil {
		return m[1]
	}
	return ""
}

// maxRuns is how many failed starts in a row are read together.
const maxRuns = 6

// Current finds the first and the last of those runs of a process, given oldest first, that
// belong to the trouble that is on now: the newest one in which etcd spoke, and those before
// it up to the last that had served. What a later start got over is history, however loud.
// Where etcd spoke in no run, last is -1.
func Current[R any](runs []R, spoke, served func(R) bool) (first, last int) {
	last = len(runs) - 1
	for last >= 0 && !spoke(runs[last]) {
		last--
	}
	first = max(last, 0)
	for first > 0 && last-first+1 < maxRuns && !served(runs[first]) {
		first--
	}
	return first, last
}
