package ui

import (
	"net/http"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// brokenPlane is a drill in which etcd is healthy, and the API server exits.
func brokenPlane(f *fake) {
	blind(f)
	f.script = drills.Script{Inject: "true", Changed: "apiserver-manifest"}
	running := func(name string) controlplane.Unit {
		return controlplane.Unit{Name: name, Active: "active", Sub: "running"}
	}
	f.plane.Nodes = []controlplane.Node{{
		Name: "master-1", Kubelet: running("kubelet.service"), Runtime: running("containerd.service"),
		Read:       controlplane.Reply{Failure: controlplane.FailureRefused, Text: "dial tcp 172.31.100.97:6443: connect: connection refused"},
		Components: []controlplane.Component{{Name: controlplane.APIServer}, {Name: controlplane.Scheduler, Running: true}},
		Details: controlplane.Details{Attempts: []controlplane.Attempt{{
			Component: controlplane.APIServer, Exited: true, ExitCode: 1, Restarts: 4, Log: []controlplane.LogLine{{Text: "Error: unrecognized feature gate: RemoveSelfLink"}},
		}}},
	}, {Name: "master-2", Read: controlplane.Reply{Status: http.StatusOK}, Components: []controlplane.Component{{Name: controlplane.APIServer, Running: true}}}}
}

func TestDrillOnTheControlPlaneShowsEvidenceAndAsksWhatChanged(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, brokenPlane)
	d.press("enter").toDiagnose()
	d.shows("Something fails on master-1.", "exited with status 1", "RemoveSelfLink")
	d.hides("manifest")
	d.press("enter")
	d.shows("What has changed?", "API server's manifest")
	d.press("enter")
	d.shows("fix-cause")
	d.press("enter")
	if a := d.f.attempt; a.DecidedMS == 0 || d.f.Drill().Judge(drills.Attempt{Cause: a.Cause, Procedure: a.Procedure, Proved: true}).Passed {
		t.Errorf("Enter alone passes: %+v", a)
	}
}

func TestRestoreDrillEndsWithANewBackup(t *testing.T) {
	d := drive(t, "en", "one-down", 80, 24, func(f *fake) { blind(f); f.attempt.Runs = []string{"restore"} })
	d.toGrade().press("enter").pass(2 * time.Minute)
	d.shows("the drill is not over")
	if d.m.s.Graded() {
		t.Fatal("graded without a backup")
	}
	d.press("b")
	d.shows("Passed", "Shortest way: rejoin")
}
