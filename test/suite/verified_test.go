package suite_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestResumeVerifiesAgain: a run is killed between its verification and its end. The cluster may break before the resume.
func TestResumeVerifiesAgain(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quick(t)
	stopped := named(t, "stop")
	before := stopped.Break(t, w)
	w.killAt(t, "step-done:prove", "apply", suite.Plan(t, w, suite.Diagnose(t, w)), "--confirm", w.Cluster())
	// A resume gets to this point only by verifying again.
	w.killAt(t, "step-done:prove", "resume")
	if a := w.Novatui(t.Context(), nil, "resume"); a.Exit != 0 {
		t.Fatalf("resume: exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
	stopped.Proved(t, w, before)
}

// TestResumeOfVerifiedRunSeesNewFault waits out the verification's limit of two minutes.
func TestResumeOfVerifiedRunSeesNewFault(t *testing.T) {
	labtest.OnlyFull(t)
	t.Parallel()
	w := quick(t)
	w.mustBreak(t, "stop")
	w.killAt(t, "step-done:prove", "apply", suite.Plan(t, w, suite.Diagnose(t, w)), "--confirm", w.Cluster())
	w.mustBreak(t, "corrupt-db")
	a := w.Novatui(t.Context(), nil, "resume")
	if a.Exit != 4 || strings.Contains(string(a.Stderr), "etcd is healthy") {
		t.Fatalf("want a run that stops unverified, got exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
	}
}

// TestRollbackToAnEmptyCluster: all members respond after it, and none has the cluster's objects.
func TestRollbackToAnEmptyCluster(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	w := quickOf(t, "systemd")
	w.mustBreak(t, "empty-cluster")
	suite.Follow(t, w)
	rollback := []string{"rollback", filepath.Base(runFolders(t, w)[0]), "--confirm", w.Cluster()}
	for _, guard := range []string{"rollback-serving", "rollback-writes"} {
		rollback = append(rollback, "--override", guard+"="+guard+" "+w.Cluster())
	}
	plan := w.Novatui(t.Context(), nil, append(rollback, "--dry-run")...)
	if said := strings.Join(strings.Fields(string(plan.Stdout)), " "); !strings.Contains(said, "brings back the empty cluster") {
		t.Errorf("want a warning of the empty cluster, got\n%s%s", plan.Stdout, plan.Stderr)
	}
	w.killAt(t, "step-done:prove", rollback...)
	w.killAt(t, "step-done:prove", "resume")
	a := w.Novatui(t.Context(), nil, "resume")
	said := strings.Join(strings.Fields(string(a.Stderr)), " ")
	if a.Exit != 0 || !strings.Contains(said, "has replaced yours") {
		t.Fatalf("want a report of the replaced cluster, got exit %d\n%s", a.Exit, a.Stderr)
	}
	if repair := strings.Index(said, "Restore your cluster from"); repair < 0 || strings.Index(said, "Restart the API servers") < repair {
		t.Errorf("want the repair before the restart of Kubernetes, got\n%s", a.Stderr)
	}
}
