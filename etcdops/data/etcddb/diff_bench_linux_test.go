package etcddb

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"
)

// BenchmarkDiff is `novatui snapshot diff` of two files of 1 GiB (at most 4 s and 200 MB). It starts the program
// that `make bench-large` has built, because the memory of this process is mostly that of the store.
func BenchmarkDiff(b *testing.B) {
	const each = 1000
	program := findProgram(b)
	s := large(b)
	before := snapshotFile(b, s)
	for i := range each {
		s.del(recordKey(i))
		s.put(recordKey(each+i), "changed")
		s.put(recordKey(records+i), "added")
	}
	after := snapshotFile(b, s)
	most := 0.0
	for b.Loop() {
		var out bytes.Buffer
		c := exec.CommandContext(b.Context(), program, "snapshot", "diff", before, after, "-o", "json")
		c.Stdout, c.Stderr = &out, os.Stderr
		most = max(most, watchMemory(b, c, "RssAnon:"))
		var d struct{ Removed, Added, Changed []struct{} }
		if err := json.Unmarshal(out.Bytes(), &d); err != nil || len(d.Removed) != each || len(d.Added) != each || len(d.Changed) != each {
			b.Fatalf("%d removed, %d added, %d changed, want %d of each: %v", len(d.Removed), len(d.Added), len(d.Changed), each, err)
		}
	}
	b.ReportMetric(most, "own-MB")
}

// BenchmarkDiffOfFewKeys is the peak resident memory, mapped pages included, of `novatui snapshot diff` on two files of
// about 280 MB with 100 keys (at most 150 MB).
func BenchmarkDiffOfFewKeys(b *testing.B) {
	const keys, fileBytes = 100, 280 << 20
	program := findProgram(b)
	for _, valueBytes := range []int{300, 8000, 1 << 20} {
		b.Run(fmt.Sprint("values-of-", valueBytes), func(b *testing.B) {
			s, value := openStore(b, b.TempDir()+"/db"), strings.Repeat("x", valueBytes)
			s.kubernetes("8c1e")
			for i := range fileBytes / (valueBytes + 150) {
				s.put(recordKey(i%keys), value)
			}
			before := snapshotFile(b, s)
			s.put(recordKey(0), "changed")
			after, most := snapshotFile(b, s), 0.0
			for b.Loop() {
				most = max(most, watchMemory(b, exec.CommandContext(b.Context(), program, "snapshot", "diff", before, after), "VmHWM:"))
			}
			b.ReportMetric(most, "peak-MB")
		})
	}
}

func findProgram(b *testing.B) string {
	const program = "../../../bin/novatui"
	if _, err := os.Stat(program); err != nil {
		b.Skip("make build first: ", err)
	}
	return program
}

// watchMemory runs a command, and returns the highest value of a field of its /proc/PID/status, in MB.
func watchMemory(b *testing.B, c *exec.Cmd, field string) (most float64) {
	b.Helper()
	if err := c.Start(); err != nil {
		b.Fatal(err)
	}
	ended := make(chan error)
	go func() { ended <- c.Wait() }()
	for {
		select {
		case err := <-ended:
			if err != nil {
				b.Fatal(err)
			}
			return most
		case <-time.After(5 * time.Millisecond):
		}
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", c.Process.Pid)) // it may have ended
		_, rest, _ := strings.Cut(string(status), field)
		var kib float64
		if _, err := fmt.Sscan(rest, &kib); err == nil {
			most = max(most, kib*1024/1e6)
		}
	}
}
