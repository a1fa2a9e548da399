//go:build e2e && linux

package e2e_test

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
)

// targetYes is how long a cluster may be waited for after its name was typed.
const targetYes = 10 // seconds

// BenchmarkRestoreAfterTheYes restores a database of 1 GiB as a person at a terminal does, who reads the plan until the
// nodes are ready: serving-s is the time from the typed name until every member is healthy, proved-s until the program
// has ended.
func BenchmarkRestoreAfterTheYes(b *testing.B) {
	d, err := bigDatabase(b.Context(), archivedGiB)
	if err != nil {
		b.Fatal(err)
	}
	var serving, proved testkit.Rounds
	for b.Loop() {
		s, p := restoreAtATerminal(b, d)
		serving, proved = append(serving, s), append(proved, p)
	}
	proved.Report(b, "proved")
	testkit.ReportAgainst(b, "serving-s", serving.Report(b, "serving"), targetYes)
}

func restoreAtATerminal(b *testing.B, d bigData) (serving, proved time.Duration) {
	b.Helper()
	h, archive := lostCluster(b, d, "master-1")
	ctx, cancel := context.WithTimeout(b.Context(), suite.Limit)
	defer cancel()
	plan, elsewhere := planBig(ctx, b, h, archive)
	c := h.Command(ctx, []string{"TERM=xterm"}, "apply", plan, "--override", elsewhere)
	tty, err := pty.Start(c)
	if err != nil {
		b.Fatal(err)
	}
	defer tty.Close() //nolint:errcheck // the program has ended
	shown, asked := &bytes.Buffer{}, false
	var typed time.Time
	for buf := make([]byte, 64<<10); ; {
		n, err := tty.Read(buf)
		shown.Write(buf[:n])
		if !asked && strings.Contains(shown.String(), "Type the cluster name") {
			asked = true
			prepared(ctx, b, h)
			syscall.Sync() // a person has read for longer than that takes
			touchMemory(b)
			typed = time.Now()
			if _, err := tty.WriteString(h.Cluster() + "\n"); err != nil {
				b.Fatal(err)
			}
		}
		if err != nil { // the program has closed it
			break
		}
	}
	err = c.Wait()
	proved = time.Since(typed)
	if err != nil || !asked {
		b.Fatalf("apply: %v\n%s", err, shown.Bytes()[max(0, shown.Len()-4000):])
	}
	events := journal(b, h)
	detail("from the typed name on: from, to and how long in seconds\n%s", timeline(b, typed, events))
	provedWhole(b, h, d)
	for line := range bytes.Lines(events) {
		var e struct {
			Time        time.Time
			Type, Stage string
		}
		if err := json.Unmarshal(line, &e); err == nil && e.Type == "stage-done" && e.Stage == "wait" {
			serving = e.Time.Sub(typed)
		}
	}
	return serving, proved
}

// prepared waits until every node has restored the snapshot beside its data.
func prepared(ctx context.Context, b *testing.B, h *hosts.Hosts) {
	b.Helper()
	for ready := 0; ready < len(h.Nodes()); time.Sleep(50 * time.Millisecond) {
		if ctx.Err() != nil {
			b.Fatal("the nodes never were ready")
		}
		ready = 0
		for _, node := range h.Nodes() {
			marks, _ := filepath.Glob(h.Path(node, "/var/lib/etcd.novatui-*.new.ok"))
			ready += min(1, len(marks))
		}
	}
}

// journal is that of the only run.
func journal(b *testing.B, h *hosts.Hosts) []byte {
	b.Helper()
	files := h.RunFiles("journal.jsonl")
	if len(files) != 1 {
		b.Fatalf("journals: %v", files)
	}
	events, err := os.ReadFile(files[0])
	if err != nil {
		b.Fatal(err)
	}
	return events
}
