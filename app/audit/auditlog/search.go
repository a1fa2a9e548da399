package auditlog

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// NodeSearch is what was searched on one node.
type NodeSearch struct {
	Node  string `json:"node"`
	State State  `json:"state"`
	Path  string `json:"path,omitempty"`
	// Files counts those that were read.
	Files int `json:"files"`
	// From and To are the first and the last event in all files, also in those that are older than the search.
	From   time.Time `json:"from,omitzero"`
	To     time.Time `json:"to,omitzero"`
	Policy Coverage  `json:"policy,omitempty"`
	// Unauthenticated counts the requests that got 401: for the object, or all if none was named.
	Unauthenticated int `json:"unauthenticated,omitempty"`
	// SkippedLines matched the filter, and were cut or too long.
	SkippedLines int `json:"skipped_lines,omitempty"`
	// SkippedFiles counts the files that resemble the log and were not searched. SkippedPaths has the first few.
	SkippedFiles int      `json:"skipped_files,omitempty"`
	SkippedPaths []string `json:"skipped_paths,omitempty"`
	// Truncated means that older matches were dropped to bound memory.
	Truncated bool   `json:"truncated,omitempty"`
	Error     string `json:"error,omitempty"`
}

// filter selects events in two steps: by strings on the node, then exactly.
type filter struct {
	topic Topic
	// target has no name in a search for any object.
	target        kubeobject.Object
	since         time.Time
	first, second []string
	// ignoredUsers are prefixes.
	ignoredUsers []string
	keep         func(Event) bool
}

func newPeopleFilter(since time.Time) filter {
	return filter{
		since: since, keep: Event.isChangeByPerson, ignoredUsers: componentPrefixes,
		first: []string{`"verb":"create"`, `"verb":"update"`, `"verb":"patch"`, `"verb":"delete`, `"code":401`},
	}
}

func formatField(name, value string) string {
	quoted, _ := json.Marshal(value) // a string always encodes
	return `"` + name + `":` + string(quoted)
}

func newObjectFilter(s subject, since time.Time) filter {
	f := filter{target: s.Object, since: since, keep: s.isConcernedBy, first: []string{formatField("name", s.Name), `"verb":"delete`}}
	// grep is about twice as fast with one string as with two, so it starts with one that all relevant requests have.
	switch _, _, resource, builtIn := kubeobject.FindBuiltIn(s.Kind); {
	case !builtIn, s.hasClusterOwner():
	case s.Namespace != "":
		f.first, f.second = []string{formatField("namespace", s.Namespace)}, f.first
	default:
		f.first, f.second = []string{formatField("resource", resource)}, f.first
	}
	return f
}

// searchNodes reads all nodes at once, because an API server logs only its own requests. The events are oldest first.
func searchNodes(ctx context.Context, s *session.Session, f filter) ([]NodeSearch, []Event) {
	nodes := s.Inventory().Nodes
	probe := sync.OnceValue(func() etcdops.Facts {
		facts, _ := s.LastFacts(ctx) // Without them, only the usual places count.
		return facts
	})
	searches, found := make([]NodeSearch, len(nodes)), make([][]Event, len(nodes))
	errs := remote.Each(nodes, func(i int, node remote.Node) error {
		searches[i] = NodeSearch{Node: node.Name, State: Unreachable}
		conn, err := s.Conn(ctx, node.Name)
		if err != nil {
			return err
		}
		searches[i].State = Unreadable
		c, err := readConfig(ctx, conn, func() nodeops.NodeFacts {
			n, _ := probe().NodeByName(node.Name)
			return n
		})
		if err != nil {
			return err
		}
		if searches[i].State = c.state; c.state == Searched {
			searches[i], found[i] = searchLog(ctx, conn, c.log, f)
			searches[i].Policy = readCoverage(ctx, conn, c.policy, f)
		}
		return nil
	})
	for i, err := range errs {
		if err != nil {
			searches[i].Error = cleanText(err.Error())
		}
	}
	events := slices.Concat(found...)
	slices.SortFunc(events, compareEvents)
	return searches, events
}

const searchTimeout = 10 * time.Minute

func searchLog(ctx context.Context, conn remote.Conn, log string, f filter) (NodeSearch, []Event) {
	command := script.Command("audit-search.sh", remote.Read, searchTimeout, msg.M("who.command.search"),
		log, strconv.FormatInt(max(0, f.since.Unix()), 10), strings.Join(f.first, "\n"), strings.Join(f.second, "\n"),
		strings.Join(f.ignoredUsers, "|"), string(f.topic), conn.Node().Root)
	c := newCollector(conn.Node().Name, f)
	result, err := conn.Run(ctx, command, remote.Streams{Stdout: c})
	search := c.search
	search.State, search.Path = Incomplete, cleanText(log)
	switch {
	case err != nil:
		search.Error = cleanText(err.Error())
	case len(result.Stderr) > 0:
		search.Error = cleanText(strings.ReplaceAll(strings.TrimSpace(string(result.Stderr)), "\n", "; "))
	case !c.ended:
		search.Error = "exit status " + strconv.Itoa(result.Exit)
	case search.Files == 0 && search.From.IsZero():
		search.State = NoFiles
	default:
		search.State = Searched
	}
	return search, c.listEvents()
}

const (
	// maxLine fits a request and a response of the largest size that the API server accepts.
	maxLine = 8 << 20
	// maxEvents is how many deletions, and how many other requests, are kept of a node at least.
	maxEvents       = 2000
	maxSkippedPaths = 10
)

// requestKey joins the stages of a request. The ID alone is not enough: a client can choose it.
type requestKey struct {
	id       string
	received int64
}

// collector reads the output of audit-search.sh in bounded memory.
type collector struct {
	filter
	search NodeSearch
	ended  bool
	// line is the unfinished line, and tooLong means that it is being skipped.
	line    []byte
	tooLong bool
	// Deletions are kept apart, so that a flood of updates cannot displace them.
	deletions, changes map[requestKey]Event
}

func newCollector(node string, f filter) *collector {
	return &collector{
		filter: f, search: NodeSearch{Node: node},
		deletions: map[requestKey]Event{}, changes: map[requestKey]Event{},
	}
}

func (c *collector) Write(p []byte) (int, error) {
	for part := range bytes.Lines(p) {
		if c.tooLong = c.tooLong || len(c.line)+len(part) > maxLine; !c.tooLong {
			c.line = append(c.line, part...)
		}
		if part[len(part)-1] != '\n' {
			break
		}
		if c.tooLong {
			c.search.SkippedLines++
		} else {
			c.readLine(bytes.TrimSpace(c.line))
		}
		c.line, c.tooLong = c.line[:0], false
	}
	return len(p), nil
}

func (c *collector) readLine(line []byte) {
	if event, ok := bytes.CutPrefix(line, []byte("|")); ok {
		c.addEvent(event)
		return
	}
	switch word, value, _ := strings.Cut(string(line), " "); word {
	case "@file":
		c.search.Files++
	case "@skipped":
		if c.search.SkippedFiles++; len(c.search.SkippedPaths) < maxSkippedPaths {
			c.search.SkippedPaths = append(c.search.SkippedPaths, cleanText(value))
		}
	case "@end":
		c.ended = true
	case "@time":
		at, err := time.Parse(time.RFC3339Nano, value)
		if err == nil && (c.search.From.IsZero() || at.Before(c.search.From)) {
			c.search.From = at
		}
		if err == nil && at.After(c.search.To) {
			c.search.To = at
		}
	}
}

func (c *collector) addEvent(line []byte) {
	e, ok := decodeEvent(line)
	switch {
	case !ok:
		c.search.SkippedLines++
		return
	case e.Time.Before(c.since):
		return
	case e.Code == http.StatusUnauthorized && c.topic == Changes:
		if c.target.Name == "" || c.keep(e) {
			c.search.Unauthenticated++
		}
		return
	case !c.topic.includes(e) || !c.keep(e):
		return
	}
	e.Node = c.search.Node
	kept, key := c.changes, requestKey{e.ID, e.Time.UnixNano()}
	if e.isDeletion() {
		kept = c.deletions
	}
	if kept[key].Code == 0 { // the stage with the response wins, whichever file was read first
		kept[key] = e
	}
	if len(kept) >= 2*maxEvents {
		c.search.Truncated = true
		for _, old := range slices.SortedFunc(maps.Values(kept), compareEvents)[:maxEvents] {
			delete(kept, requestKey{old.ID, old.Time.UnixNano()})
		}
	}
}

func (c *collector) listEvents() []Event {
	return slices.AppendSeq(slices.Collect(maps.Values(c.deletions)), maps.Values(c.changes))
}
