package monitor

import (
	"bytes"
	"math"
	"strconv"
	"time"
)

// SlowFsync is the bound of the first histogram bucket above the 10ms within which etcd's FAQ wants 99% of WAL fsyncs.
const SlowFsync = 16 * time.Millisecond

// Fsyncs are the counters of a member's WAL fsyncs since its start.
type Fsyncs struct {
	// Fast are those within SlowFsync.
	Count, Fast float64
	Seconds     float64
}

// ParseFsyncs reads the counters from etcd's /metrics, and reports whether all of them are there and plausible.
func ParseFsyncs(metrics []byte) (Fsyncs, bool) {
	read := func(series string) float64 {
		_, rest, found := bytes.Cut(metrics, []byte("\netcd_disk_wal_fsync_duration_seconds_"+series+" "))
		line, _, whole := bytes.Cut(rest, []byte("\n"))
		v, err := strconv.ParseFloat(string(bytes.TrimSpace(line)), 64)
		if !found || !whole || err != nil || math.IsInf(v, 0) {
			return math.NaN()
		}
		return v
	}
	f := Fsyncs{Count: read("count"), Fast: read(`bucket{le="0.016"}`), Seconds: read("sum")}
	return f, f.Fast >= 0 && f.Count >= f.Fast && f.Seconds >= 0
}
