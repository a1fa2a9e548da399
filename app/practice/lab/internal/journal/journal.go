// Package journal keeps a node's journal in memory, and implements journalctl on it.
package journal

import (
	"fmt"
	"hash/fnv"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// Bounds of a node's journal. The oldest entries go first.
const (
	maxEntries = 20000
	maxBytes   = 24 << 20
)

// Entry is one line of a journal.
type Entry struct {
	Seq        uint64
	Time       time.Time
	Mono       uint64 // microseconds since the machine's boot
	Priority   int
	Identifier string // SYSLOG_IDENTIFIER
	PID        int
	Unit       string // _SYSTEMD_UNIT: who wrote it
	About      string // UNIT: which unit systemd wrote it about
	Message    string
}

// Journal is a node's journal. It lives as long as the supervisor, which is the node's boot, and is safe for concurrent
// use.
type Journal struct {
	host, machineID, bootID string
	uid                     int

	mu      sync.Mutex
	entries []Entry
	bytes   int
	seq     uint64
	changed chan struct{} // closed at every new entry
}

// New returns an empty journal of a machine.
func New(host, machineID, bootID string, uid int) *Journal {
	return &Journal{host: host, machineID: machineID, bootID: bootID, uid: uid, changed: make(chan struct{})}
}

// CloneEmpty returns an empty journal of the same machine and boot.
func (j *Journal) CloneEmpty() *Journal { return New(j.host, j.machineID, j.bootID, j.uid) }

// Add appends an entry, sets its sequence number and times, and wakes the readers that follow the journal.
func (j *Journal) Add(e Entry) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.seq++
	e.Seq, e.Time, e.Mono = j.seq, time.Now(), ReadMonotonicMicros()
	j.entries = append(j.entries, e)
	j.bytes += len(e.Message)
	for len(j.entries) > maxEntries || j.bytes > maxBytes && len(j.entries) > 1 {
		j.bytes -= len(j.entries[0].Message)
		j.entries = j.entries[1:]
	}
	close(j.changed)
	j.changed = make(chan struct{})
}

// Clear removes all entries, as a reinstallation does. Sequence numbers go on, so that followers get later entries.
func (j *Journal) Clear() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.entries, j.bytes = nil, 0
}

// ReadSince returns the entries after a sequence number, and a channel that is closed when there are more.
func (j *Journal) ReadSince(seq uint64) ([]Entry, <-chan struct{}) {
	j.mu.Lock()
	defer j.mu.Unlock()
	first := len(j.entries)
	for first > 0 && j.entries[first-1].Seq > seq {
		first--
	}
	return append([]Entry(nil), j.entries[first:]...), j.changed
}

// LastSeq returns the sequence number of the newest entry.
func (j *Journal) LastSeq() uint64 {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.seq
}

// Contains reports whether a message after seq contains text.
func (j *Journal) Contains(seq uint64, text string) bool {
	entries, _ := j.ReadSince(seq)
	return slices.ContainsFunc(entries, func(e Entry) bool { return strings.Contains(e.Message, text) })
}

// formatCursor returns the position of an entry in the form of sd_journal_get_cursor.
func (j *Journal) formatCursor(e Entry) string {
	h := fnv.New64a()
	_, _ = h.Write([]byte(e.Message))
	return fmt.Sprintf("s=%s;i=%x;b=%s;m=%x;t=%x;x=%x", j.machineID, e.Seq, j.bootID, e.Mono,
		e.Time.UnixMicro(), h.Sum64())
}

// parseCursor returns the sequence number in a cursor, and whether it is a valid cursor of this journal.
func (j *Journal) parseCursor(s string) (uint64, bool) {
	var seq uint64
	ours, found := false, false
	for _, part := range strings.Split(s, ";") {
		name, value, _ := strings.Cut(part, "=")
		switch name {
		case "s":
			ours = value == j.machineID
		case "i":
			n, err := strconv.ParseUint(value, 16, 64)
			seq, found = n, err == nil
		}
	}
	return seq, ours && found
}

// ReadMonotonicMicros returns CLOCK_MONOTONIC in microseconds, the unit of systemd's …Monotonic properties and of
// __MONOTONIC_TIMESTAMP.
func ReadMonotonicMicros() uint64 {
	var ts unix.Timespec
	if err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &ts); err != nil {
		return 0
	}
	return uint64(ts.Nano() / 1000) //nolint:gosec // the time since boot is not negative
}
