package explain

import (
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/logs/logfacts"
	"github.com/novatui/novatui/internal/text/substring"
)

// toolFacts are what the outputs of etcdctl show as a whole.
type toolFacts struct {
	members, unstarted int
	healthy, unhealthy int    // endpoints
	noQuorum           string // a line that shows that nobody answers for a quorum
	timeouts           int
	changes            int  // attempts to change the membership that failed
	isChanging         bool // such an attempt has not yet failed
}

var memberChange = regexp.MustCompile(`member (add|remove)|trying to (add|remove) member`)

// read takes a line of a tool.
func (t *toolFacts) read(l line) {
	lower := strings.ToLower(l.Message)
	t.timeouts += strings.Count(lower, "context deadline exceeded") + strings.Count(lower, "etcdserver: request timed out")
	t.isChanging = t.isChanging && l.Place > 1 || memberChange.MatchString(lower)
	if !substring.ContainsAny(lower, "context deadline exceeded", "no leader", "cluster is unavailable", "request timed out", "timed out, possibly due to connection lost") {
		return
	}
	if t.noQuorum == "" {
		t.noQuorum = l.Parsed.Text
	}
	if t.isChanging {
		t.changes, t.isChanging = t.changes+1, false
	}
}

// countMembers settles how many members there are and how many are down: what was given comes before what a tool shows.
func (x *input) countMembers() {
	t := &x.tool
	for _, list := range x.facts.Lists {
		t.members = max(t.members, len(list))
		t.unstarted += len(slices.DeleteFunc(slices.Clone(list), func(m logfacts.Member) bool { return !m.IsUnstarted }))
	}
	for _, h := range x.facts.Health {
		if h.IsHealthy {
			t.healthy++
		} else if h.IsCheck {
			t.unhealthy++
		}
	}
	x.members, x.down = x.in.Members, x.in.Down
	if x.members < 0 && t.members > 0 {
		x.members = t.members
	}
	if x.down < 0 && t.unhealthy > 0 && x.members > 0 && t.unhealthy+t.healthy == x.members {
		x.down = t.unhealthy
	}
}

// countHashes returns how many endpoints have each hash, by revision.
func (x *input) countHashes() map[string]map[string]int {
	counts := map[string]map[string]int{}
	for _, h := range x.facts.Hashes {
		if counts[h.Revision] == nil {
			counts[h.Revision] = map[string]int{}
		}
		counts[h.Revision][h.Value]++
	}
	return counts
}

// hasOddHash reports whether exactly one endpoint differs from a majority that agrees at one revision.
func (x *input) hasOddHash() bool {
	counts := x.countHashes()
	return slices.ContainsFunc(x.facts.Hashes, func(h logfacts.Hash) bool {
		at := counts[h.Revision]
		return h.Revision != "" && len(at) == 2 && at[h.Value] == 1 && slices.ContainsFunc(x.facts.Hashes, func(o logfacts.Hash) bool {
			return o.Revision == h.Revision && at[o.Value] > 1
		})
	})
}
