package nodeops

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// LoadFacts is a sample of about one second of I/O on etcd's data disk, taken only if etcd just reported a slow disk.
type LoadFacts struct {
	Millis int64  `json:"ms"`
	Disk   string `json:"disk,omitempty"` // sda; empty if there is no local block device
	// Kind is iscsi, nfs or similar for network storage, "rotating" for a hard disk, and empty if unknown.
	Kind       string `json:"kind,omitempty"`
	BusyMillis int64  `json:"busy_ms"`
	// WriteMillis and FlushMillis are the total durations of the Writes and Flushes. etcd flushes to make its WAL
	// durable. Older kernels do not count flushes.
	Writes      int64 `json:"writes"`
	WriteMillis int64 `json:"write_ms"`
	Flushes     int64 `json:"flushes"`
	FlushMillis int64 `json:"flush_ms"`
	// AllBytes is the amount written by all processes of the node, to any disk. Writers are the largest contributors.
	AllBytes int64         `json:"all_bytes"`
	Writers  []WriterFacts `json:"writers,omitempty"`
	Error    string        `json:"error,omitempty"`
	// OwnWrites are the times, by the node's clock, at which novatui last wrote its large files there.
	OwnWrites []time.Time `json:"own_writes,omitempty"`
}

// WriterFacts is a process that wrote during the sample.
type WriterFacts struct {
	PID     int    `json:"pid"`
	Process string `json:"process"`
	Bytes   int64  `json:"bytes"`
}

// DiskLoad samples the I/O on the disk that holds dir for one second. ParseLoad parses the output.
func (h Host) DiskLoad(dir string) (remote.Command, error) {
	c := script.Command("disk-load.sh", remote.Read, QuickTimeout, msg.M("command.disk-load", "path", dir), dir, h.Path(script.Dir))
	c.Quiet = true
	return c, script.CheckPath(dir)
}

// ParseLoad parses the output of DiskLoad.
func ParseLoad(out []byte) LoadFacts {
	var l LoadFacts
	numbers := map[string]*int64{
		"millis": &l.Millis, "busy": &l.BusyMillis, "writes": &l.Writes, "writing": &l.WriteMillis,
		"flushes": &l.Flushes, "flushing": &l.FlushMillis, "all": &l.AllBytes,
	}
	for line := range strings.Lines(string(out)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		value = remote.Clean(value)
		if n := numbers[key]; n != nil {
			*n = max(0, int64(ParseFloatOr(value, 0)))
			continue
		}
		last := len(l.Writers) - 1
		switch key {
		case "disk":
			l.Disk = value
		case "kind":
			l.Kind = value
		case "own":
			if len(l.OwnWrites) < maxOwnWrites {
				l.OwnWrites = append(l.OwnWrites, time.Unix(int64(ParseFloatOr(value, 0)), 0).UTC())
			}
		case "wrote":
			l.Writers = append(l.Writers, WriterFacts{Bytes: int64(ParseFloatOr(value, 0))})
		case "pid":
			if last >= 0 {
				l.Writers[last].PID, _ = strconv.Atoi(value)
			}
		case "process":
			if last >= 0 {
				l.Writers[last].Process = value
			}
		}
	}
	return l
}

// Own returns the number of bytes that etcd wrote, and the largest writer other than etcd.
func (l LoadFacts) Own() (own int64, other WriterFacts) {
	for _, w := range l.Writers {
		switch {
		case w.Process == "etcd":
			own += w.Bytes
		case w.Bytes > other.Bytes:
			other = w
		}
	}
	return own, other
}

const (
	maxOwnWrites = 50
	// ownStall is how long before and after its last write one of novatui's files may stall etcd's disk I/O.
	ownStall = 20 * time.Second
)

// WithoutOwnStalls returns journal without the latency warnings that etcd logged while novatui wrote the agent or a
// snapshot to the node. Those warnings are no evidence of a slow disk.
func (l LoadFacts) WithoutOwnStalls(journal []LogLine) []LogLine {
	if len(l.OwnWrites) == 0 {
		return journal
	}
	return slices.DeleteFunc(slices.Clone(journal), func(line LogLine) bool {
		return slices.ContainsFunc(l.OwnWrites, func(at time.Time) bool { return line.Time.Sub(at).Abs() <= ownStall }) &&
			stallWords.MatchString(line.Text)
	})
}

var stallWords = regexp.MustCompile(`(?i)slow fdatasync|sync duration of|send out heartbeat on time|likely overloaded|took too long`)
