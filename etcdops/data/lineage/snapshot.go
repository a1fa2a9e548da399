package lineage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

const (
	// comparedPuts is how many of the snapshot's last puts are looked for, in at most comparedEntries before its last.
	comparedPuts    = 256
	comparedEntries = 20_000
)

// FindFirstNeeded returns the index from which on MatchSnapshot reads a log.
func FindFirstNeeded(base etcddb.Copy) uint64 {
	return base.Applied - min(base.Applied, comparedEntries)
}

// MatchSnapshot returns the newest history that an intact, uncompressed snapshot on this machine was made from. If there
// is none, the error is a msg.Error about the longest one.
func (s *Set) MatchSnapshot(ctx context.Context, base etcddb.Copy) (*History, error) {
	return s.Match(func(h *History) error { return h.VerifySnapshot(ctx, base) })
}

// Match returns the newest history that verify does not refuse with a msg.Error, or else the refusal of the longest one.
func (s *Set) Match(verify func(*History) error) (*History, error) {
	var refusal error
	var furthest uint64
	for _, h := range s.histories {
		err := verify(h)
		if !errors.As(err, new(msg.Error)) {
			return h, err
		}
		if h.Log.End.Index > furthest {
			refusal, furthest = err, h.Log.End.Index
		}
	}
	return nil, cmp.Or(refusal, error(Refusal{Reason: NoWAL, Msg: msg.M("replay.no-wal")}))
}

// VerifySnapshot is MatchSnapshot for a history that was chosen.
func (h *History) VerifySnapshot(ctx context.Context, base etcddb.Copy) error {
	log := h.Log
	term, found := log.FindTerm(base.Applied)
	switch {
	case !found && base.Applied > log.End.Index:
		return Refusal{Reason: Behind, Msg: msg.M("replay.behind", "index", base.Applied, "end", log.End.Index)}
	case !found:
		return Refusal{Reason: TooOld, Msg: msg.M("replay.too-old", "index", base.Applied)}
	case base.Term != 0 && base.Term != term:
		return Refusal{Reason: OtherHistory, Msg: msg.M("replay.other-term", "index", base.Applied, "term", base.Term, "other", term)}
	}
	first, _ := log.FindSpan(base.Applied)
	w := window{byKey: map[string][]loggedPut{}}
	for e, err := range log.ReadRequests(ctx, max(first, FindFirstNeeded(base)), base.Applied) {
		if err != nil {
			return err
		}
		w.addEntry(e)
	}
	if len(w.puts) == 0 {
		return Refusal{Reason: NoWrites, Msg: msg.M("replay.no-writes", "index", base.Applied)}
	}
	stored, err := readStored(base.Path, w.byKey)
	if err != nil {
		return fmt.Errorf("reading the snapshot's last writes: %w", err)
	}
	if !w.leadsTo(stored) {
		return Refusal{Reason: OtherHistory, Msg: msg.M("replay.other-writes", "index", base.Applied)}
	}
	return nil
}

// window is the entries of a log up to a snapshot's last.
type window struct {
	puts      []loggedPut
	byKey     map[string][]loggedPut
	deletions []deletion
	// revoked is the index of the last entry that revokes a lease.
	revoked uint64
	// Up to unsteady, an alarm or authentication may have refused a write. alarmed means that the last alarm stayed.
	unsteady uint64
	alarmed  bool
}

type deletion struct {
	index    uint64
	from, to string
}

func (w *window) addEntry(e raftlog.Entry) {
	r := e.Request
	switch {
	case r == nil:
		return
	case r.LeaseRevoke != nil:
		w.revoked = e.Index
	case r.Alarm != nil && r.Alarm.Action != pb.AlarmRequest_GET:
		w.unsteady, w.alarmed = e.Index, r.Alarm.Action == pb.AlarmRequest_ACTIVATE
	case r.AuthEnable != nil || r.AuthDisable != nil:
		w.unsteady = e.Index
	}
	lock, locked := FindLock(r)
	for _, put := range raftlog.ListPuts(r) {
		p := loggedPut{
			index: e.Index, key: string(put.Key), value: maphash.Bytes(seed, put.Value), lock: lock.Revision, locked: locked, keepsValue: put.IgnoreValue,
			certain: (locked || r.Put != nil) && put.Lease == 0 && !put.IgnoreValue && !put.IgnoreLease,
		}
		w.puts, w.byKey[p.key] = append(w.puts, p), append(w.byKey[p.key], p)
	}
	deletes := []*pb.DeleteRangeRequest{r.DeleteRange}
	for _, op := range raftlog.ListOps(r.Txn) {
		deletes = append(deletes, op.GetRequestDeleteRange())
	}
	for _, d := range deletes {
		if d != nil {
			w.deletions = append(w.deletions, deletion{e.Index, string(d.Key), cmp.Or(string(d.RangeEnd), string(d.Key)+"\x00")})
		}
	}
}

// leadsTo reports whether the window's requests and the snapshot's records explain each other. The snapshot's last puts
// must be in the window, in their order, but the oldest of them may precede it. So the other direction shows what the
// window covers: the snapshot must have what the window has written last to each key.
func (w *window) leadsTo(s stored) bool {
	matched, sameValue := 0, false
	for _, p := range slices.Backward(w.puts) {
		if matched < len(s.newest) && p.explains(s.newest[matched]) {
			matched, sameValue = matched+1, sameValue || !p.keepsValue
		}
	}
	var counts [contradicted + 1]int
	for key := range w.byKey {
		counts[w.checkKey(key, s)]++
	}
	return sameValue && counts[contradicted] == 0 && (matched == len(s.newest) || counts[confirmed] >= counts[unexplained])
}

// agreement is how a snapshot's key fits the window's puts of it. The worse, the higher.
type agreement int

const (
	undecided agreement = iota
	confirmed
	// unexplained is possible only if every put of the key has failed, which happens to few keys.
	unexplained
	contradicted
)

func (w *window) checkKey(key string, s stored) (result agreement) {
	last, exists := s.last[key]
	deleted := w.findDeletion(key)
	for _, p := range slices.Backward(w.byKey[key]) {
		switch {
		case exists && p.explains(last):
			return confirmed
		case !exists && p.index <= deleted:
			return result
		case !p.certain || s.mayRefuse || w.alarmed || p.index < w.unsteady:
		case exists && (!p.locked || p.lock == last.mod), !exists && p.lock == 0 && p.index > w.revoked:
			return contradicted
		case !exists || p.lock > 0: // Clients often create what exists already.
			result = unexplained
		}
	}
	return result
}

// findDeletion returns the index of the last entry that may have deleted a key by its name, or 0.
func (w *window) findDeletion(key string) uint64 {
	for _, d := range slices.Backward(w.deletions) {
		if d.from <= key && (key < d.to || d.to == "\x00") {
			return d.index
		}
	}
	return 0
}
