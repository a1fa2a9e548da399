package session

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// openStoredRuns returns a desk, connected to nothing, over a rejoin and a restore that a commit has run on a lab.
func openStoredRuns(t *testing.T, commit string) *Desk {
	t.Helper()
	archive, err := zip.OpenReader("../../cmd/novatui/testdata/stored/" + commit + ".zip")
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	home := t.TempDir()
	if err := os.CopyFS(home, archive); err != nil {
		t.Fatal(err)
	}
	dirs := StateDir(filepath.Join(home, "novatui"))
	runs, _ := engine.Runs(dirs.Runs())
	plan, _, err := engine.LoadRun(dirs.Runs(), runs[0].ID)
	if err != nil {
		t.Fatal(err)
	}
	opened, err := workflows.Open(plan)
	if err != nil {
		t.Fatal(err)
	}
	cluster := inventory.Cluster{Name: plan.Cluster}
	for _, n := range opened.Before.Facts.Nodes {
		cluster.Nodes = append(cluster.Nodes, remote.Node{Name: n.Node, Root: n.Root})
	}
	return NewDesk(New(cluster, Options{Dirs: dirs}), nil)
}

func TestListRunsReadsStoredRuns(t *testing.T) {
	for _, commit := range []string{"cd9cfaa", "0df1983a"} {
		h := openStoredRuns(t, commit).ListRuns(t.Context(), true)
		if len(h.Runs) != 2 || h.Runs[0].Procedure != "restore" || h.Runs[1].Procedure != "rejoin" || len(h.Unasked) != 3 {
			t.Fatalf("%s: %d runs, unasked %v", commit, len(h.Runs), h.Unasked)
		}
		for _, r := range h.Runs {
			if r.Report == nil || !r.Report.Summary.Proved || r.Mismatch != nil || r.Args != r.ID || slices.Contains(h.ListActions(r), runhistory.Resume) {
				t.Errorf("%s: mismatch %v, problems %v, actions %v", r.ID, r.Mismatch, r.Problems, h.ListActions(r))
			}
		}
	}
}

func TestListRunsKeepsWhatIsCorrupt(t *testing.T) {
	d := openStoredRuns(t, "0df1983a")
	intact := d.ListRuns(t.Context(), false).Runs
	for _, path := range []string{filepath.Join(intact[0].Dir, "plan.json"), filepath.Join(intact[1].Dir, "report.json")} {
		if err := os.WriteFile(path, []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	h := d.ListRuns(t.Context(), false)
	if len(h.Runs) != 2 || h.Runs[0].ID != intact[0].ID || h.Runs[0].Unreadable == nil || len(h.ListActions(h.Runs[0])) > 0 {
		t.Fatalf("the run with a corrupt plan is not listed as unreadable: %+v", h.Runs)
	}
	if r := h.Runs[1]; r.Unreadable != nil || len(r.Problems) != 1 || slices.Contains(h.ListActions(r), runhistory.ShowReport) {
		t.Errorf("the run with a corrupt report: problems %v, actions %v", r.Problems, h.ListActions(r))
	}
}

func TestListRunsResumesOnlyOnTheSameCluster(t *testing.T) {
	d := openStoredRuns(t, "0df1983a")
	path := filepath.Join(d.ListRuns(t.Context(), false).Runs[0].Dir, "journal.jsonl")
	journal, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, journal[:bytes.LastIndexByte(journal[:len(journal)*3/4], '\n')+1], 0o600); err != nil {
		t.Fatal(err)
	}
	h := d.ListRuns(t.Context(), false)
	want := []runhistory.Action{runhistory.ShowReport, runhistory.Resume, runhistory.Rollback, runhistory.Replay}
	if got := h.ListActions(h.Runs[0]); !slices.Equal(got, want) || h.Runs[0].Report.Summary.Proved {
		t.Errorf("a crashed run offers %v, or keeps the report of its end", got)
	}

	d.cluster.Nodes[0].Root = "/elsewhere"
	h = d.ListRuns(t.Context(), false)
	if got := h.ListActions(h.Runs[0]); !slices.Equal(got, []runhistory.Action{runhistory.ShowReport, runhistory.Replay}) {
		t.Errorf("a run of other nodes under the same name offers %v", got)
	}

	d.cluster.Name = "other"
	if runs := d.ListRuns(t.Context(), false).Runs; len(runs) > 0 {
		t.Errorf("%d runs of another cluster are listed", len(runs))
	}
}
