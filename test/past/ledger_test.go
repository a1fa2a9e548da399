package past

import (
	"maps"
	"slices"
	"time"
)

// version is a key after one write. The zero value is a key that was never written.
type version struct {
	revision int64
	exists   bool
	value    string
	lease    int64
	// recorded is a moment after the write.
	recorded time.Time
	// unacknowledged is a write whose outcome the client never learned.
	unacknowledged bool
}

// matches reports whether a read has returned this version. A read does not say when a key was deleted.
func (v version) matches(read version) bool {
	return v.exists == read.exists && (!v.exists || v.revision == read.revision && v.value == read.value && v.lease == read.lease)
}

// contents is what a cluster returns for a read of all keys.
type contents map[string]version

// history is a line of writes.
type history struct {
	// keys has each key's writes, oldest first.
	keys map[string][]version
	// end is the revision of the last write.
	end int64
}

// listVersions returns a key's versions, beginning with its absence.
func (h history) listVersions(key string) []version { return append([]version{{}}, h.keys[key]...) }

// findAt returns the version that a key had at a revision.
func (h history) findAt(key string, revision int64) (found version) {
	for _, v := range h.keys[key] {
		if v.revision <= revision {
			found = v
		}
	}
	return found
}

// findLast returns the position of the last version that a read matches, or -1.
func findLast(versions []version, read version) int {
	for i, v := range slices.Backward(versions) {
		if v.matches(read) {
			return i
		}
	}
	return -1
}

// ledger has the writes that the cluster must keep, and those that were given up on purpose.
type ledger struct {
	history
	discarded []history
}

func newLedger() *ledger { return &ledger{history: history{keys: map[string][]version{}}} }

func (l *ledger) record(key string, v version) {
	v.recorded = time.Now()
	l.keys[key] = append(l.keys[key], v)
	l.end = max(l.end, v.revision)
}

// findNewest returns a key's last version.
func (l *ledger) findNewest(key string) version { return l.findAt(key, l.end) }

// listKeys returns the keys that were ever written or are read now, sorted.
func (l *ledger) listKeys(read contents) []string {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(l.keys)), maps.Keys(read))
	slices.Sort(keys)
	return slices.Compact(keys)
}

// rebase accepts what a repair has left. The writes that it has lost are no longer owed.
func (l *ledger) rebase(read contents, revision int64) {
	next := history{keys: map[string][]version{}, end: revision}
	var lastPut int64
	for _, v := range read {
		lastPut = max(lastPut, v.revision)
	}
	for _, key := range l.listKeys(read) {
		versions := []version{{}, read[key]}
		for _, h := range append(slices.Clone(l.discarded), l.history) {
			// An absent key also matches a later deletion, but not one whose key was created after the last put.
			all := h.listVersions(key)
			if i := slices.IndexFunc(all, func(v version) bool { return v.exists && v.revision > lastPut || v.revision > revision }); i >= 0 {
				all = all[:i]
			}
			if i := findLast(all, read[key]); i >= 0 {
				versions = all[:i+1]
			}
		}
		for _, v := range versions[1:] {
			v.unacknowledged = false // It was read.
			next.keys[key] = append(next.keys[key], v)
		}
	}
	l.discarded, l.history = append(l.discarded, l.history), next
}
