package suite_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

var (
	// wellOff are the states of a cluster that serves.
	wellOff = []string{"healthy", "degraded"}
	// ofMembers are all that tell how members are. An empty cluster in the place of theirs has one of its
	// own.
	ofMembers = append([]string{"quorum-lost", "split", "not-formed", "unknown"}, wellOff...)
)

// whose are the situations in which those who are alive need not be right.
var whose = []struct {
	fault, platform string
	untrue          []string // states
	names           string   // must be in the headline
}{
	{"empty-cluster", "kubeadm", ofMembers, ""}, // the commonest disaster of the commonest platform
	{"disks-back", "systemd", wellOff, "master-3"},
	{"old-database", "systemd", wellOff, ""},
	{"torn-backup", "systemd", wellOff, ""},
	{"restored-alone", "systemd", wellOff, "master-3"},
	{"empty-cluster", "systemd", ofMembers, ""},
}

// TestWhoseData: who follows only the screen gets his own newest data back, each object. What another
// cluster has taken meanwhile is served as well, or was named before it was set aside.
func TestWhoseData(t *testing.T) {
	t.Parallel()
	for i, c := range whose {
		t.Run(c.fault+"/"+c.platform, func(t *testing.T) {
			switch { // they take half a minute each
			case i > 2:
				labtest.OnlyFull(t)
			case i > 0:
				labtest.OnlyMore(t)
			}
			t.Parallel()
			w := quickOf(t, c.platform)
			w.mustBreak(t, c.fault)
			kept := w.kept(t)
			screen := string(w.Novatui(t.Context(), nil, "diagnose").Stdout)
			headline, _, found := strings.Cut(screen, "\nNODE ")
			if !found {
				t.Fatalf("no table of members ends the headline:\n%s", screen)
			}
			if state := suite.Diagnose(t, w).State; slices.Contains(c.untrue, state) {
				t.Errorf("the state is %s", state)
			}
			if strings.Contains(headline, "Writes work") || !strings.Contains(headline, c.names) {
				t.Errorf("the headline is wrong, or does not name %q:\n%s", c.names, headline)
			}
			said := suite.Follow(t, w)
			suite.Case{}.Proved(t, w, suite.Digests(kept.Newest))
			served, err := w.Keys(t.Context(), w.nodes[0])
			if err != nil {
				t.Fatal(err)
			}
			gone := slices.DeleteFunc(slices.Sorted(maps.Keys(kept.Parted)), func(key string) bool { return served[key] != "" })
			if unsaid := suite.Unsaid(gone, said); unsaid != "" {
				t.Error(unsaid)
			}
			if len(gone) > 0 && !strings.Contains(said, "diverged-objects.yaml") {
				t.Errorf("the run does not say where the objects of the other side are:\n%s", said)
			}
		})
	}
}

// TestBackupCopiedAfterTheLoss: scp gives a backup a modification time later than the start of the empty cluster.
func TestBackupCopiedAfterTheLoss(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quickOf(t, "systemd")
	w.mustBreak(t, "empty-cluster")
	backups, err := filepath.Glob(filepath.Join(w.dir, "*/tmp/*.tar.gz"))
	if err != nil || len(backups) == 0 {
		t.Fatalf("the lab has the backups %v: %v", backups, err)
	}
	for _, file := range backups {
		if err := os.Chtimes(file, time.Time{}, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	if d := suite.Diagnose(t, w); d.Recommended.Procedure != "restore" {
		t.Errorf("the state is %s, and %s is recommended", d.State, d.Recommended.Procedure)
	}
}

// kept are the data that a fault has left, as the lab has noted them.
func (w *labWorld) kept(t *testing.T) lab.Kept {
	t.Helper()
	l, err := lab.Open(w.dir)
	if err != nil {
		t.Fatal(err)
	}
	k, err := l.Kept()
	if err != nil || len(k.Newest) == 0 {
		t.Fatalf("%d keys are noted: %v", len(k.Newest), err)
	}
	return k
}
