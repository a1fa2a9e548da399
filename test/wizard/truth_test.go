package wizard_test

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

// truth is what the lab's supervisor and etcd's own client see. None of it comes from the code that diagnoses.
type truth struct {
	lab.Status
	askedAt time.Time
	// peerURLs are those of the members, as a healthy one last listed them.
	peerURLs []string
}

// watchLab keeps the newest truth of a lab that is still healthy, until the test ends. A member that hangs makes one take a second.
func watchLab(t *testing.T, l *lab.Lab) *atomic.Pointer[truth] {
	t.Helper()
	var newest atomic.Pointer[truth]
	var watcher sync.WaitGroup
	look := func() {
		began := time.Now()
		if status, err := l.Status(t.Context()); err == nil {
			urls := listPeerURLs(t.Context(), status)
			if len(urls) == 0 {
				urls = newest.Load().peerURLs
			}
			newest.Store(&truth{status, began, urls})
		}
	}
	newest.Store(&truth{})
	testkit.WaitFor(t, lagLimit, "the member list", func() error {
		look()
		now := newest.Load() // An only member cannot be removed, so its list is not needed.
		return testkit.Expect(len(now.peerURLs) > 0 || len(now.Nodes) == 1, "the lab has\n%s", now)
	})
	t.Cleanup(watcher.Wait)
	watcher.Go(func() {
		for tick := time.Tick(time.Second / 2); t.Context().Err() == nil; <-tick {
			look()
		}
	})
	return &newest
}

func listPeerURLs(ctx context.Context, status lab.Status) (urls []string) {
	at := slices.IndexFunc(status.Nodes, isHealthy)
	if at < 0 {
		return nil
	}
	client, err := suite.Dial(filepath.Join(status.Nodes[at].Root, "etc/etcd.env"))
	if err != nil {
		return nil
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if list, err := client.MemberList(ctx); err == nil {
		for _, m := range list.Members {
			urls = append(urls, m.PeerURLs...)
		}
	}
	return urls
}

func isHealthy(n lab.NodeStatus) bool { return n.Etcd.Healthy }

// isEmpty reports whether a member serves a new cluster in place of the lab's, whose first keys take hundreds of revisions.
func isEmpty(n lab.NodeStatus) bool { return n.Etcd.Revision < 100 }

func (tr *truth) countNodes(is func(lab.NodeStatus) bool) int {
	return len(slices.DeleteFunc(slices.Clone(tr.Nodes), func(n lab.NodeStatus) bool { return !is(n) }))
}

// listTrueStates returns every word for a member's state, and whether it is true of a node.
func (tr *truth) listTrueStates(n lab.NodeStatus) map[string]bool {
	e, runs := n.Etcd, n.Unit.PID != 0
	isListed := slices.ContainsFunc(tr.peerURLs, func(url string) bool { return strings.HasSuffix(url, ":"+strconv.Itoa(n.PeerPort)) })
	isDead := slices.ContainsFunc(n.Faults, func(f lab.FaultState) bool { return f.Name == "dead-node" })
	isAlone := tr.countNodes(func(o lab.NodeStatus) bool { return o.Etcd.ClusterID == e.ClusterID }) == 1
	return map[string]bool{
		"healthy":        e.Healthy && !e.NoSpace,
		"NOSPACE":        e.NoSpace,
		"learner":        e.Learner,
		"no quorum":      e.Answers && !e.Healthy,
		"not responding": runs && !e.Healthy,
		"starting":       !e.Healthy && (runs || n.Unit.Active == "activating"),
		"unstarted":      isListed && !e.Answers,
		"crash loop":     !e.Healthy && (n.Unit.Restarts > 0 || n.Unit.Sub == "auto-restart") && n.Unit.Active != "inactive",
		"failed":         !runs && (n.Unit.Active == "failed" || n.Unit.Sub == "auto-restart"),
		"stopped":        !runs && n.Unit.Active == "inactive",
		"removed":        !isListed && !e.Healthy,
		"no etcd":        !runs && (n.Unit.Load == "not-found" || !isListed),
		"unreachable":    isDead,
		"wrong cluster":  !e.Healthy || isAlone || isEmpty(n),
		"diverged":       !e.Healthy || tr.countNodes(func(o lab.NodeStatus) bool { return o.Etcd.Revision != e.Revision }) > 0,
	}
}

var (
	memberRow  = regexp.MustCompile(`(?m)^[ │›]+(master-\d) +(?:[\w-]+ +)?[●✗▲◌·?] (.*)$`)
	cardTitle  = regexp.MustCompile(`╭─ (?:› )?(master-\d) ─`)
	cardState  = regexp.MustCompile(`│ [●✗▲◌·?] ([^│]*)│`)
	stateWord  = regexp.MustCompile(`^[a-zA-Z]+( [a-z]+)?`)
	badge      = regexp.MustCompile(`(?m)^  (HEALTHY|DEGRADED|QUORUM LOST|STILL DEGRADED)  `)
	headCount  = regexp.MustCompile(`  (\d)/\d (healthy|not responding)  `)
	serving    = regexp.MustCompile(`etcd serves on ([^.]+)\.|etcd is down: no member is healthy`)
	notServing = regexp.MustCompile(`Not serving: ([^.]+)\.`)
)

// row is what a screen shows of a node's member, from its state on.
type row struct {
	node, text string
	isCard     bool
}

// listRows returns the rows of the members' tables, and the dashboard's cards.
func listRows(screen string) (rows []row) {
	for _, found := range memberRow.FindAllStringSubmatch(screen, -1) {
		rows = append(rows, row{node: found[1], text: found[2]})
	}
	lines := strings.Split(screen, "\n")
	for y, line := range lines[:len(lines)-1] {
		titles, states := cardTitle.FindAllStringSubmatch(line, -1), cardState.FindAllStringSubmatch(lines[y+1], -1)
		for i := range min(len(titles), len(states)) {
			rows = append(rows, row{node: titles[i][1], text: states[i][1], isCard: true})
		}
	}
	return rows
}

// listFalseClaims returns what a screen says of the members and the truth contradicts.
func (tr *truth) listFalseClaims(screen string) (claims []string) {
	expect := func(isTrue bool, format string, args ...any) {
		if !isTrue {
			claims = append(claims, fmt.Sprintf(format, args...))
		}
	}
	rows := listRows(screen)
	for _, n := range tr.Nodes {
		if found := serving.FindStringSubmatch(screen); found != nil {
			expect(n.Etcd.Healthy == (found[1] == "all nodes" || strings.Contains(found[1], n.Name)), "%s", found[0])
		}
		if found := notServing.FindStringSubmatch(screen); found != nil {
			expect(!n.Etcd.Healthy || !strings.Contains(found[1], n.Name), "%s", found[0])
		}
		for _, r := range rows {
			state := stateWord.FindString(r.text)
			if r.node != n.Name || state == "checking" {
				continue
			}
			expect(tr.listTrueStates(n)[state], "%s is %s", n.Name, state)
			if state != "healthy" {
				continue
			}
			expect(!strings.Contains(r.text, "★") || n.Etcd.Leader, "%s is the leader", n.Name)
			if !r.isCard && strings.Contains(screen, "REVISION") && n.Unit.Load != "static-pod" { // There an API server keeps writing.
				expect(slices.Contains(strings.Fields(r.text), strconv.FormatInt(n.Etcd.Revision, 10)), "%s has another revision", n.Name)
			}
		}
	}
	return append(claims, tr.listFalseTotals(screen)...)
}

// listFalseTotals is listFalseClaims for the status band, and the badge of a run's result.
func (tr *truth) listFalseTotals(screen string) (claims []string) {
	healthy := 0 // of the largest cluster, where a node has one of its own
	for _, n := range tr.Nodes {
		healthy = max(healthy, tr.countNodes(func(o lab.NodeStatus) bool {
			return isHealthy(o) && !isEmpty(o) && o.Etcd.ClusterID == n.Etcd.ClusterID
		}))
	}
	if found := badge.FindStringSubmatch(screen); found != nil {
		isTrue := map[string]bool{"HEALTHY": healthy == cmp.Or(len(tr.peerURLs), len(tr.Nodes)), "QUORUM LOST": healthy <= len(tr.Nodes)/2}
		if holds, isJudged := isTrue[found[1]]; isJudged && !holds || !isJudged && healthy == 0 {
			claims = append(claims, "the cluster is "+found[1])
		}
	}
	if found := headCount.FindStringSubmatch(screen); found != nil {
		count := map[string]int{"healthy": healthy, "not responding": tr.countNodes(func(n lab.NodeStatus) bool { return !n.Etcd.Answers })}
		if strconv.Itoa(count[found[2]]) != found[1] {
			claims = append(claims, strings.TrimSpace(found[0]))
		}
	}
	return claims
}

// isRefuted reports whether a claim is false without the excuse of a lag: all truths since the run came to rest contradict
// it, and two of them were taken after it was shown.
func isRefuted(claim, screen string, shownAt time.Time, atRest []*truth) bool {
	later := 0
	for _, tr := range atRest {
		if !slices.Contains(tr.listFalseClaims(screen), claim) {
			return false
		}
		if tr.askedAt.After(shownAt) {
			later++
		}
	}
	return later >= 2
}

func TestTwoLaterTruthsRefuteAClaim(t *testing.T) {
	shownAt := time.Now()
	look := func(after time.Duration, isHealthy bool) *truth {
		n := lab.NodeStatus{Name: "master-1"}
		n.Etcd.Healthy = isHealthy
		return &truth{Status: lab.Status{Nodes: []lab.NodeStatus{n}}, askedAt: shownAt.Add(after)}
	}
	for name, c := range map[string]struct {
		atRest []*truth
		want   bool
	}{
		"two later ones":            {[]*truth{look(1, false), look(2, false)}, true},
		"one is older":              {[]*truth{look(-1, false), look(1, false)}, false},
		"the lab has changed since": {[]*truth{look(-1, true), look(1, false), look(2, false)}, false},
	} {
		if got := isRefuted("master-1 is healthy", "  master-1  ● healthy", shownAt, c.atRest); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func (tr *truth) String() string {
	var b strings.Builder
	for _, n := range tr.Nodes {
		fmt.Fprintf(&b, "%s: %+v\n  %+v\n", n.Name, n.Unit, n.Etcd)
	}
	return b.String() + fmt.Sprintln("members:", tr.peerURLs)
}
