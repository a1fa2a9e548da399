package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestHealthyLogsHaveNoCause reads the whole logs of real clusters that ended healthy, which `make healthy-logs` writes.
// A log that was taken during a fault must have a cause, or a reader that finds nothing would pass.
func TestHealthyLogsHaveNoCause(t *testing.T) {
	t.Parallel()
	const suffix = ".txtar.zst"
	archives, err := filepath.Glob("../../etcdops/diagnosis/explain/testdata/healthy/*" + suffix)
	testkit.Must(t, err, testkit.Expect(len(archives) > 0, "no logs are stored"))
	for i, path := range archives {
		if i%8 != 0 && !labtest.More() {
			continue
		}
		t.Run(strings.TrimSuffix(filepath.Base(path), suffix), func(t *testing.T) {
			t.Parallel()
			var healthy [][]byte
			for _, log := range readLogArchive(t, path) {
				isFaulty := strings.HasSuffix(log.Name, ".during.log")
				if !isFaulty {
					healthy = append(healthy, log.Data)
				}
				judgeStoredLog(t, log, isFaulty)
			}
			if len(healthy) > 1 {
				judgeStoredLog(t, txtar.File{Name: "all.log", Data: bytes.Join(healthy, nil)}, false)
			}
		})
	}
}

func readLogArchive(t *testing.T, path string) []txtar.File {
	t.Helper()
	packed, err := os.ReadFile(path)
	testkit.Must(t, err)
	decoder, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))
	testkit.Must(t, err)
	defer decoder.Close()
	text, err := decoder.DecodeAll(packed, nil)
	logs := txtar.Parse(text).Files
	testkit.Must(t, err, testkit.Expect(len(logs) > 0, "%s has no logs", path))
	return logs
}

func judgeStoredLog(t *testing.T, log txtar.File, isFaulty bool) {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, log.Name)
	testkit.Must(t, os.WriteFile(path, log.Data, 0o600))
	for _, args := range [][]string{{"explain", path}, {"diagnose", "--from", path}} {
		t.Run(log.Name+"/"+args[0], func(t *testing.T) {
			switch causes := listCauses(t, dir, args); {
			case isFaulty && !slices.ContainsFunc(causes, func(c loggedCause) bool { return c.ID != "unknown" }):
				t.Errorf("the fault has no cause: %+v", causes)
			case !isFaulty && slices.ContainsFunc(causes, func(c loggedCause) bool { return !c.isLeftByKubelet() }):
				t.Errorf("false alarm: %+v", causes)
			}
		})
	}
}

type loggedCause struct {
	ID       string
	Symptom  bool
	Evidence []struct {
		Line          int
		Speaker, Text string
	}
}

// isLeftByKubelet matches the one known miss: the kubelet does not log that a crash loop has ended.
func (c loggedCause) isLeftByKubelet() bool {
	return c.Symptom && c.Evidence[0].Speaker == "kubelet" && strings.Contains(c.Evidence[0].Text, "CrashLoopBackOff")
}

func listCauses(t *testing.T, home string, args []string) (causes []loggedCause) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	p := &program{term: terminal{stdout: &stdout, stderr: &stderr, env: []string{"XDG_STATE_HOME=" + home, "HOME=" + home}}}
	if status := p.run(append(args, "-o", "json")); status != 0 {
		t.Fatalf("refused with status %d: %s%s", status, &stderr, &stdout)
	}
	var answer struct{ Causes json.RawMessage }
	testkit.Must(t, json.Unmarshal(stdout.Bytes(), &answer))
	// Decoding it apart fails if the key is missing, which must not pass for an empty list.
	testkit.Must(t, json.Unmarshal(answer.Causes, &causes))
	return slices.DeleteFunc(causes, func(c loggedCause) bool { return c.ID == "healthy" })
}
