package raftlog_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/test/testkit/waltest"
)

// makeData returns what only one entry has.
func makeData(term, index uint64) []byte {
	return append(fmt.Appendf(nil, "<%d.%d>", term, index), bytes.Repeat([]byte{'x'}, 600)...)
}

// appendRange writes some entries. Each commits the one before it, up to an index.
func appendRange(w *waltest.Writer, term, first, last, commit uint64) {
	for index := first; index <= last; index++ {
		w.Append(term, index, min(index-1, commit), makeData(term, index))
	}
}

// overwrite fills a WAL with one byte, from within one entry to within another.
func overwrite(w *waltest.Writer, from, to raftlog.EntryID, fill byte) {
	w.EditSegments(func(_ int, content []byte) []byte {
		if start := bytes.Index(content, makeData(from.Term, from.Index)); start >= 0 {
			end := bytes.Index(content, makeData(to.Term, to.Index)) + 20
			copy(content[start:end], bytes.Repeat([]byte{fill}, end-start))
		}
		return content
	})
}

func scan(t *testing.T, writers ...*waltest.Writer) (wals []*raftlog.WAL) {
	t.Helper()
	for i, w := range writers {
		scanned, err := raftlog.Scan(t.Context(), fmt.Sprint("node-", i), w.Dir)
		if err != nil {
			t.Fatal(err)
		}
		wals = append(wals, scanned)
	}
	return wals
}

// readTerms returns the term of each entry around index 1, after comparing its data.
func readTerms(t *testing.T, wals []*raftlog.WAL) (terms []uint64) {
	t.Helper()
	log, err := raftlog.Merge(wals)
	if err != nil {
		t.Fatal(err)
	}
	_, last := log.FindSpan(1)
	for entry, err := range log.ReadEntries(t.Context(), 1, last) {
		if terms = append(terms, entry.GetTerm()); err != nil || !bytes.Equal(entry.GetData(), makeData(entry.GetTerm(), uint64(len(terms)))) {
			t.Fatalf("entry %d: %.20s, %v", len(terms), entry.GetData(), err)
		}
	}
	return terms
}

func TestLaterEntriesReplaceEarlierOnes(t *testing.T) {
	deposed := waltest.Create(t, 1, 1)
	appendRange(deposed, 1, 1, 5, 2)
	appendRange(deposed, 2, 3, 4, 2)
	if got := readTerms(t, scan(t, deposed)); !slices.Equal(got, []uint64{1, 1, 2, 2}) {
		t.Errorf("terms %v", got)
	}
}

func TestTheHighestTermWinsOverTheLongestLog(t *testing.T) {
	deposed, leader := waltest.Create(t, 1, 1), waltest.Create(t, 1, 2)
	appendRange(deposed, 1, 1, 9, 2)
	appendRange(leader, 1, 1, 2, 2)
	appendRange(leader, 2, 3, 3, 2)
	if got := readTerms(t, scan(t, deposed, leader)); !slices.Equal(got, []uint64{1, 1, 2}) {
		t.Errorf("terms %v", got)
	}
}

// The indexes on both sides of the corruption are consecutive, but the entries before it were replaced within it.
func TestReplacedEntriesStayOutWhenTheirReplacementIsCorrupt(t *testing.T) {
	w := waltest.Create(t, 1, 1)
	appendRange(w, 1, 1, 6, 3)
	appendRange(w, 2, 4, 9, 9)
	overwrite(w, raftlog.EntryID{Term: 2, Index: 4}, raftlog.EntryID{Term: 2, Index: 6}, 0xaa)
	if got := readTerms(t, scan(t, w)); !slices.Equal(got, []uint64{1, 1, 1}) {
		t.Errorf("terms %v", got)
	}
}

func TestARaftSnapshotReplacesTheLog(t *testing.T) {
	w := waltest.Create(t, 1, 1)
	appendRange(w, 1, 1, 6, 3)
	w.ReceiveSnapshot(2, 6)
	appendRange(w, 2, 7, 9, 9)
	if got := readTerms(t, scan(t, w)); !slices.Equal(got, []uint64{1, 1, 1}) {
		t.Errorf("terms %v", got)
	}
}

func TestTheEndOfAWAL(t *testing.T) {
	last := makeData(1, 5)
	for name, c := range map[string]struct {
		edit func(content []byte, at int) []byte
		end  uint64
	}{
		"cut within a record":    {func(b []byte, at int) []byte { return b[:at+9] }, 4},
		"cut within the zeros":   {func(b []byte, _ int) []byte { return b[:len(b)/2] }, 5},
		"zeroed or torn":         {func(b []byte, at int) []byte { clear(b[(at+511)/512*512:]); return b }, 4},
		"garbage":                {func(b []byte, at int) []byte { copy(b[at:], bytes.Repeat([]byte{0xaa}, 2000)); return b }, 4},
		"only the state follows": {func(b []byte, at int) []byte { b[at+20] ^= 1; return b }, 4},
	} {
		w := waltest.Create(t, 1, 1)
		appendRange(w, 1, 1, 5, 5)
		if scan(t, w)[0].EndLost {
			t.Fatal("an intact WAL has lost its end")
		}
		w.EditSegments(func(_ int, content []byte) []byte { return c.edit(content, bytes.Index(content, last)) })
		if got := scan(t, w)[0]; !got.EndLost || got.End().Index != c.end {
			t.Errorf("%s: ends at %v, lost: %v", name, got.End(), got.EndLost)
		}
	}
}

func TestAMissingLastFileLosesTheEnd(t *testing.T) {
	w := waltest.Create(t, 1, 1)
	appendRange(w, 1, 1, 150, 150)
	w.EditSegments(func(number int, content []byte) []byte { return map[int][]byte{0: content}[number] })
	if got := scan(t, w)[0]; !got.EndLost || got.End().Index >= 150 {
		t.Errorf("ends at %v, lost: %v", got.End(), got.EndLost)
	}
}

func TestCompare(t *testing.T) {
	one := waltest.Create(t, 1, 1)
	appendRange(one, 1, 1, 40, 40)
	for name, c := range map[string]struct {
		write func(*waltest.Writer)
		want  raftlog.Relation
	}{
		"a follower that lags": {func(w *waltest.Writer) { appendRange(w, 1, 1, 5, 5) }, raftlog.Overlapping},
		"after a gap":          {func(w *waltest.Writer) { appendRange(w, 1, 50, 55, 55) }, raftlog.Disjoint},
		"another term":         {func(w *waltest.Writer) { appendRange(w, 2, 1, 5, 5) }, raftlog.Conflicting},
		"a forced new cluster": {func(w *waltest.Writer) { appendRange(w, 1, 1, 6, 6); w.Append(1, 7, 7, []byte("other")) }, raftlog.Conflicting},
	} {
		other := waltest.Create(t, 1, 2)
		c.write(other)
		if wals := scan(t, one, other); raftlog.Compare(wals[0], wals[1]) != c.want || raftlog.Compare(wals[1], wals[0]) != c.want {
			t.Errorf("%s: got %v, want %v", name, raftlog.Compare(wals[0], wals[1]), c.want)
		}
	}
}

// Each member has the log with uncommitted tails of its own, and loses other parts of it.
func TestMembersFillEachOthersGaps(t *testing.T) {
	const terms, perTerm = 6, 60
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		var members []*waltest.Writer
		for member := range uint64(3) {
			w := waltest.Create(t, 1, member+1)
			for term := uint64(1); term <= terms; term++ {
				appendRange(w, term, (term-1)*perTerm+1, term*perTerm+random.Uint64N(4)*min(1, terms-term), term*perTerm)
			}
			w.EditSegments(func(number int, content []byte) []byte {
				if member == 0 && number == 1 {
					return nil
				}
				const block = 4096
				garbage := content[min(len(content), (1+5*int(member))*block):min(len(content), (2+5*int(member))*block)]
				for i := range garbage {
					garbage[i] = byte(random.UintN(256) * uint(seed%2))
				}
				return content
			})
			members = append(members, w)
		}
		wals := scan(t, members...)
		got := readTerms(t, wals)
		for i, term := range got {
			if term != uint64(i)/perTerm+1 {
				t.Fatalf("seed %d: entry %d has term %d", seed, i+1, term)
			}
		}
		if alone := readTerms(t, wals[2:]); len(got) != terms*perTerm || len(alone) >= len(got) || wals[2].Corrupt == 0 {
			t.Errorf("seed %d: %d entries, and %d from one member with %d corrupt places", seed, len(got), len(alone), wals[2].Corrupt)
		}
	}
}

// Whatever a file holds, the entries that a scan reports can be read.
func FuzzScan(f *testing.F) {
	w := waltest.Create(f, 1, 1)
	appendRange(w, 1, 1, 4, 2)
	appendRange(w, 2, 3, 6, 6)
	w.EditSegments(func(_ int, content []byte) []byte {
		random, used := rand.New(rand.NewPCG(1, 0)), bytes.TrimRight(content, "\x00")
		for range 100 {
			changed := slices.Clone(used)
			changed[random.IntN(len(changed))] ^= 1 << random.IntN(8)
			f.Add(changed[:len(changed)-random.IntN(1000)])
		}
		return content
	})
	f.Fuzz(func(t *testing.T, content []byte) {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "0000000000000000-0000000000000000.wal"), content, 0o600); err != nil {
			t.Fatal(err)
		}
		scanned, err := raftlog.Scan(t.Context(), "node", dir)
		if err != nil {
			t.Fatal(err)
		}
		log, err := raftlog.Merge([]*raftlog.WAL{scanned})
		if first, last := log.FindSpan(log.End.Index); err == nil && first > 0 {
			for _, err := range log.ReadEntries(t.Context(), first, last) {
				if err != nil {
					t.Fatal(err)
				}
			}
		}
	})
}
