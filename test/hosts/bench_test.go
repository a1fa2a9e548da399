//go:build e2e && linux

package hosts

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// TestProcessorTime reads it in either version of cgroups, and in that of this machine.
func TestProcessorTime(t *testing.T) {
	for text, c := range map[string]struct {
		file string
		want time.Duration
	}{
		"usage_usec 1500\nuser_usec 1000\nsystem_usec 500\n": {"cpu.stat", 1500 * time.Microsecond},
		"nr_periods 0\nnr_throttled 0\nthrottled_time 0\n":   {"cpu.stat", 0},
		"2500\n": {"cpuacct.usage", 2500 * time.Nanosecond},
	} {
		group := t.TempDir()
		if err := os.WriteFile(filepath.Join(group, c.file), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := processorTime(group); got != c.want {
			t.Errorf("%s with %q: %s, want %s", c.file, text, got, c.want)
		}
	}
	used := time.Duration(0)
	for _, h := range hierarchies() {
		used = max(used, processorTime(h))
	}
	if len(hierarchies()) > 0 && used == 0 {
		t.Errorf("not known on this machine, which has %v", hierarchies())
	}
}
