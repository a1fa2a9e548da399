package past

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

type eventKind string

const (
	restore    eventKind = "restore"
	salvage    eventKind = "salvage"
	replaced   eventKind = "member replaced"
	archiveGap eventKind = "archive gap"
	expiry     eventKind = "expiry"
	learner    eventKind = "learner"
	lagging    eventKind = "lagging follower"
	stale      eventKind = "stale node returning"
	wiped      eventKind = "member wiped"
	brokenWAL  eventKind = "truncated or zeroed WAL"
	corruptDB  eventKind = "corrupt database"
)

// eventKinds are in the order in which they happen, but those before learner happen in any order.
var eventKinds = []eventKind{restore, salvage, replaced, archiveGap, expiry, learner, lagging, stale, wiped, brokenWAL, corruptDB}

// isDisaster reports whether an event happens during the power cut that ends a scenario.
func (k eventKind) isDisaster() bool {
	return slices.Index(eventKinds, k) >= slices.Index(eventKinds, stale)
}

// leavesOldData reports whether a node's data from before an event is of no member afterwards.
func (k eventKind) leavesOldData() bool { return k == restore || k == salvage || k == replaced }

// way is how an event happens.
type way string

const (
	byNovatui   way = "by novatui"
	fromOldest  way = "by novatui, from the oldest backup"
	byHand      way = "by hand"
	rolledBack  way = "by mistake, then a backup and a rollback"
	undone      way = "by mistake, then a backup and the right restore"
	stopped     way = "the follower stops"
	hole        way = "a block is zeroed"
	leftOut     way = "it was left out"
	diskBack    way = "its old disk is back"
	truncated   way = "truncated"
	zeroedTail  way = "its end is zeroed"
	metaPages   way = "meta pages"
	somePages   way = "meta pages and others"
	entireFile  way = "entire file"
	unspecified way = ""
)

// ways are drawn evenly, so a repeated one is more likely.
var ways = map[eventKind][]way{
	restore:    {byNovatui, fromOldest, byHand, byHand},
	replaced:   {byNovatui, byHand, byHand},
	archiveGap: {stopped, hole},
	stale:      {leftOut, diskBack},
	brokenWAL:  {truncated, truncated, zeroedTail, hole},
	corruptDB:  {metaPages, metaPages, somePages, entireFile},
}

type event struct {
	kind eventKind
	way  way
	// nodes are counted from 0.
	nodes []int
	// backup saves a snapshot afterwards.
	backup bool
	// overtake makes a restored cluster work past the raft index that it had before.
	overtake bool
}

func (e event) String() string {
	var details []string
	for _, n := range e.nodes {
		details = append(details, nodeName(n))
	}
	if e.way != unspecified {
		details = append(details, string(e.way))
	}
	if e.overtake {
		details = append(details, "works past the old raft index")
	}
	if e.backup {
		details = append(details, "then a backup")
	}
	if len(details) == 0 {
		return string(e.kind)
	}
	return fmt.Sprintf("%s (%s)", e.kind, strings.Join(details, ", "))
}

func nodeName(n int) string { return fmt.Sprintf("master-%d", n+1) }

// source is what an operator names for a restore.
type source string

const (
	recommended     source = ""
	backupDirectory source = "the backups' directory"
	oldestBackup    source = "the oldest backup"
)

// scenario is all that a seed decides in advance.
type scenario struct {
	seed    uint64
	members int
	events  []event
	// gone are the nodes that do not come back after the power cut.
	gone []int
	// backupsLost takes the snapshots and the archive with the power cut.
	backupsLost bool
	// settled waits before the power cut until every database has the last write. etcd commits them 100ms later.
	settled bool
	// staleFlags lists former members in --initial-cluster.
	staleFlags bool
	// tidy is an operator who deletes the data that a repair has set aside.
	tidy bool
	// prefersWALs is an operator who tries a replay before a salvage where the diagnosis names neither.
	prefersWALs bool
	// names is what the operator restores from.
	names source
	// undo is how many of the last writes a replay is told to leave out, with --until.
	undo int64
}

func (s scenario) String() string {
	parts := []string{fmt.Sprintf("%d member(s)", s.members)}
	for _, e := range s.events {
		parts = append(parts, e.String())
	}
	for _, n := range s.gone {
		parts = append(parts, nodeName(n)+" is gone")
	}
	if s.backupsLost {
		parts = append(parts, "no backup is left")
	}
	if s.undo > 0 {
		parts = append(parts, fmt.Sprintf("%d writes are unwanted", s.undo))
	}
	if s.names != recommended {
		parts = append(parts, string(s.names)+" is restored without flags")
	}
	if s.staleFlags {
		parts = append(parts, "--initial-cluster is outdated")
	}
	if s.tidy {
		parts = append(parts, "old data is deleted")
	}
	return strings.Join(parts, "; ")
}

func (s scenario) find(kind eventKind) (event, bool) {
	i := slices.IndexFunc(s.events, func(e event) bool { return e.kind == kind })
	if i < 0 {
		return event{}, false
	}
	return s.events[i], true
}

func (s scenario) has(kind eventKind) bool {
	_, ok := s.find(kind)
	return ok
}

// dangerous are the combinations from which most seeds start.
var dangerous = [][]eventKind{
	{restore, corruptDB},
	{restore, corruptDB},
	{restore, stale, corruptDB},
	{salvage, stale, corruptDB},
	{replaced, stale, corruptDB},
	{lagging, wiped, corruptDB},
	{lagging, brokenWAL, corruptDB},
	{learner, lagging, wiped},
	{brokenWAL, corruptDB},
	{archiveGap, wiped},
	{expiry, corruptDB},
	{corruptDB},
	{brokenWAL},
	{wiped},
}

func needsThree(k eventKind) bool {
	return slices.Contains([]eventKind{salvage, replaced, learner, lagging, stale}, k)
}

type dice struct{ *rand.Rand }

func newDice(seed, stream uint64) dice { return dice{rand.New(rand.NewPCG(seed, stream))} } //nolint:gosec // It must repeat.

func (d dice) chance(percent int) bool { return d.IntN(100) < percent }

func pick[T any](d dice, from []T) T { return from[d.IntN(len(from))] }

// drawKinds returns the size of a cluster, and its events in order.
func drawKinds(d dice) (members int, kinds []eventKind) {
	kinds, members = slices.Clone(pick(d, dangerous)), 3
	if !slices.ContainsFunc(kinds, needsThree) && d.chance(85) {
		members = 1
	}
	for count := pick(d, []int{2, 2, 3, 3, 3, 4, 4, 5}); len(kinds) < count; {
		switch k := pick(d, eventKinds); {
		case slices.Contains(kinds, k) && k != restore, members == 1 && needsThree(k):
		case k == stale && !slices.ContainsFunc(kinds, eventKind.leavesOldData):
		case members == 1 && k.isDisaster() && (k == wiped || slices.Contains(kinds, wiped)): // Nothing would be left to damage.
			kinds = append(kinds, restore)
		default:
			kinds = append(kinds, k)
		}
	}
	d.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	rank := func(k eventKind) int { return max(slices.Index(eventKinds, k), slices.Index(eventKinds, expiry)) }
	slices.SortStableFunc(kinds, func(a, b eventKind) int { return rank(a) - rank(b) })
	return members, kinds
}

func drawScenario(seed uint64) scenario {
	d := newDice(seed, 0)
	members, kinds := drawKinds(d)
	s := scenario{seed: seed, members: members}
	// The first node is wiped, the second may be gone or stale, and the third falls behind.
	all := d.Perm(members)
	first, second, third := all[:1], all[1%members:][:1], all[2%members:][:1]
	has := func(k eventKind) bool { return slices.Contains(kinds, k) }
	for _, kind := range kinds {
		e := event{kind: kind}
		if choices := ways[kind]; choices != nil {
			e.way = pick(d, choices)
		}
		switch kind {
		case restore, salvage:
			e.overtake, e.backup = d.chance(80) && (!has(stale) || d.chance(50)), d.chance(30)
		case replaced:
			e.nodes, e.backup = second, d.chance(30)
		case learner, lagging:
			e.nodes = third
		case stale:
			if e.nodes = second; has(lagging) && !has(learner) { // Two voters cannot go on without one of them.
				e.way = diskBack
			}
		case wiped:
			if e.nodes = first; has(archiveGap) && !has(stale) && !has(brokenWAL) && !has(corruptDB) {
				e.nodes = all
			}
		case brokenWAL:
			e.nodes = all[:1+d.IntN(members)]
			if has(wiped) {
				e.nodes = all[1 : 2+d.IntN(2)]
			}
		case corruptDB:
			if e.nodes = all; d.chance(20) {
				e.nodes = all[:1+d.IntN(members)]
			}
		case archiveGap, expiry:
		}
		s.events = append(s.events, e)
	}
	if members > 1 && !has(stale) && (d.chance(10) || has(lagging) && d.chance(65)) {
		s.gone = second
	}
	s.backupsLost = has(corruptDB) && !has(archiveGap) && !has(expiry) && d.chance(30)
	s.tidy, s.prefersWALs = d.chance(60), d.chance(75)
	if d.chance(20) {
		s.undo = 1 + d.Int64N(8)
	}
	drawHistories(&s)
	s.names = pick(newDice(seed, 4), []source{recommended, backupDirectory, oldestBackup})
	return s
}
