package past

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"
)

// simulate writes to a few keys at each revision of a range, and returns what a read gave at each.
func simulate(d dice, l *ledger, read contents, first, last int64) map[int64]contents {
	states := map[int64]contents{}
	for revision := first; revision <= last; revision++ {
		key, v := "key-"+strconv.Itoa(d.IntN(8)), version{revision: revision}
		// A deletion undoes nothing that is recent, so that each revision can be told from the next ones.
		if read = maps.Clone(read); read[key].exists && revision < 20 && d.chance(30) {
			delete(read, key)
		} else {
			v.exists, v.value = true, strconv.FormatUint(d.Uint64(), 10)
			read[key] = v
		}
		l.record(key, v)
		states[revision] = read
	}
	return states
}

func TestJudgeKnowsWhereClusterWentBackTo(t *testing.T) {
	for seed := range uint64(200) {
		d, l := newDice(seed, 0), newLedger()
		states := simulate(d, l, contents{}, 1, 60)
		at := 21 + d.Int64N(39)
		for s, want := range map[statement]bool{
			{Kind: lossUnknown}:                          true,
			{Kind: lossAtMost, After: at}:                true,
			{Kind: lossAtMost, After: at - 1, Until: 60}: true,
			{Kind: lossKnown, After: at, Until: 60}:      true,
			{Kind: lossNone}:                             false,
			{Kind: lossAtMost, After: at + 1}:            false,
			{Kind: lossAtMost, After: at - 1, Until: 59}: false,
			{Kind: lossKnown, After: at - 1, Until: 60}:  false,
			{Kind: lossKnown, After: at + 1, Until: 60}:  false,
			{Kind: lossKnown, After: at, Until: 61}:      false,
			{}:                                           false,
		} {
			if wrong := l.judgeStatement(s, states[at]); (len(wrong) == 0) != want {
				t.Errorf("seed %d, back at %d: %s is judged %t: %v", seed, at, s, !want, wrong)
			}
		}
		l.record("key-0", version{revision: 61, exists: true, value: "in flight", unacknowledged: true})
		applied := maps.Clone(states[60])
		applied["key-0"] = version{revision: 61, exists: true, value: "in flight"}
		for _, read := range []contents{states[60], applied} {
			if wrong := l.judgeStatement(statement{Kind: lossNone}, read); len(wrong) > 0 || l.countDiffering(read) > 0 {
				t.Errorf("seed %d: an unacknowledged write counts: %v", seed, wrong)
			}
		}
	}
}

func TestJudgeTellsHistoriesApart(t *testing.T) {
	for seed := range uint64(200) {
		d, l := newDice(seed, 0), newLedger()
		old := simulate(d, l, contents{}, 1, 60)
		l.rebase(old[30], 1000)
		now := simulate(d, l, old[30], 1001, 1010)
		judge := func(s statement, read contents) bool { return len(l.judgeStatement(s, read)) == 0 }
		if !judge(statement{Kind: lossNone}, now[1010]) || !judge(statement{Kind: lossAtMost, After: 50}, old[50]) {
			t.Errorf("seed %d: a true statement is judged false", seed)
		}
		if judge(statement{Kind: lossNone}, old[60]) || judge(statement{Kind: lossAtMost, After: 1001}, old[60]) {
			t.Errorf("seed %d: the discarded history passes for the cluster's", seed)
		}

		keys := slices.Sorted(maps.Keys(now[1010]))
		tsv := "STATUS\tREVISION\tKEY\n"
		for _, key := range keys[1:] {
			tsv += "exact\t1\t" + key + "\n"
		}
		lacking := maps.Clone(now[1010])
		delete(lacking, keys[0])
		for _, c := range []struct {
			first string
			read  contents
			want  bool
		}{
			{"exact\t1\t" + keys[0] + "\n", now[1010], true},
			{"exact\t1\t" + keys[0] + "\n", old[60], false},
			{"lost\t1\t" + keys[0] + "\n", lacking, true},
			{"lost-range\t1-9\t?\n", lacking, true},
			{"unverified\t1\tanother\n", lacking, false},
			{"", lacking, false},
		} {
			r, err := parseRescueReport(tsv+c.first, 1010)
			if wrong := l.judgeRescue(r, c.read); err != nil || (len(wrong) == 0) != c.want {
				t.Errorf("seed %d: a rescue with %q is judged %t: %v, %v", seed, c.first, !c.want, wrong, err)
			}
		}
	}
}

// A restore by hand has no bump, so that the revisions of the writes that it discards come again.
func TestLedgerForgetsDiscardedWrites(t *testing.T) {
	l, kept := newLedger(), version{revision: 2, exists: true, value: "kept"}
	l.record("kept", kept)
	l.record("discarded", version{revision: 3, exists: true, value: "created"})
	l.record("discarded", version{revision: 5})
	l.rebase(contents{"kept": kept}, 2)
	if versions := l.keys["discarded"]; len(versions) > 0 {
		t.Errorf("the ledger still has %+v", versions)
	}
}

func TestSeedsDrawEveryEvent(t *testing.T) {
	drawn, ways, outdated := map[eventKind]int{}, map[way]int{}, 0
	for seed := range uint64(200) {
		s := drawScenario(seed + 1)
		if n := len(s.events); n < 2 || n > 5 || !s.events[n-1].kind.isDisaster() || s.String() != drawScenario(seed+1).String() {
			t.Errorf("seed %d: %s", s.seed, s)
		}
		for _, e := range s.events {
			drawn[e.kind]++
			ways[e.way]++
		}
		if s.staleFlags {
			outdated++
		}
	}
	if min(ways[rolledBack], ways[undone], outdated) < 10 {
		t.Errorf("rollbacks, restores that are undone and outdated flags are drawn %d, %d and %d times", ways[rolledBack], ways[undone], outdated)
	}
	for _, kind := range eventKinds {
		if drawn[kind] < 10 {
			t.Errorf("%s is drawn %d times", kind, drawn[kind])
		}
	}
}

func TestOnlyKnownSeedsMayStayBroken(t *testing.T) {
	var refused, stopped []uint64
	for seed := uint64(1); seed <= 200; seed++ {
		s := drawScenario(seed)
		if (&result{scenario: s, outcome: notBuilt}).endsAsItMay() || !(&result{scenario: s, outcome: repaired}).endsAsItMay() {
			t.Errorf("seed %d: want a failure if it is not built, and none if it is repaired", seed)
		}
		if (&result{scenario: s, outcome: notRepaired}).endsAsItMay() {
			refused = append(refused, seed)
		}
		if (&result{scenario: s, outcome: notRepaired, failure: fmt.Errorf("salvage: %w", errFailed)}).endsAsItMay() {
			stopped = append(stopped, seed)
		}
	}
	if got, want := fmt.Sprint(refused, stopped), "[62 153] []"; got != want {
		t.Errorf("got %s as the seeds that may be refused and those whose salvage may stop, want %s", got, want)
	}
}
