package main

import (
	"archive/zip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// rawMessage is how a message is printed whose id has no text.
var rawMessage = regexp.MustCompile(`\S+\.\S+ map\[`)

// TestStoredRunsOpen reads a rejoin and a restore that the commits in testdata/stored have run on a lab: plan, journal and report.
func TestStoredRunsOpen(t *testing.T) {
	for _, commit := range []string{"cd9cfaa", "0df1983a"} {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			state := t.TempDir()
			archive, err := zip.OpenReader("testdata/stored/" + commit + ".zip")
			if err != nil {
				t.Fatal(err)
			}
			defer archive.Close()
			if err := os.CopyFS(state, archive); err != nil {
				t.Fatal(err)
			}
			expect := func(want string, args ...string) {
				command := exec.CommandContext(t.Context(), binary, args...)
				command.Env = []string{"HOME=" + state, "XDG_STATE_HOME=" + state}
				out, err := command.CombinedOutput()
				if raw := rawMessage.Find(out); err != nil || raw != nil || !strings.Contains(string(out), want) {
					t.Errorf("%v: %v; without text: %q; want %q in:\n%.2000s", args, err, raw, want, out)
				}
			}
			runs, _ := filepath.Glob(filepath.Join(state, "novatui/runs/*"))
			if len(runs) != 2 {
				t.Fatalf("%d runs", len(runs))
			}
			for _, dir := range runs {
				run := filepath.Base(dir)
				expect(run, "history")
				expect("etcd is healthy", "report", run)
				expect("etcd исправен", "report", run, "--lang=ru")
				expect(`"schema": "novatui/report/v1"`, "report", run, "-o", "json")
				expect("master-2", "playback", run, "-o", "asciicast")
			}
		})
	}
}
