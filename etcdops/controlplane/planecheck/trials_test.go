package planecheck_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
)

const planFix = "novatui plan fix-cause"

// addFlag makes a flag the difference between a program's file and a source, since ten seconds.
func (s scene) addFlag(program string, source change.Source, flag string) {
	name, _, _ := strings.Cut(flag, "=")
	s.Changes = append(s.Changes, change.File{
		Path: "/etc/kubernetes/manifests/" + program + ".yaml", Program: program, Kind: change.Edited, Source: source, Changed: now.Add(-10 * time.Second),
		Edits: []change.Edit{{Settings: []string{name}, Current: []string{"- " + flag}, Splices: []change.Splice{{}}}},
	})
}

func undoesFirst(v etcdops.Verdict) bool {
	return slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return len(c.Actions) > 0 && c.Actions[0].Kind == action.Patch })
}

func TestEditIsUndoneOnlyAfterItsChance(t *testing.T) {
	crash := func(restarts int, log string) func(scene) {
		return func(s scene) { s.stop(cp.APIServer, log); s.Details.Attempts[0].Restarts = restarts }
	}
	for name, c := range map[string]struct {
		cause  func(scene)
		undoes bool
	}{
		"it works":                       {func(scene) {}, false},
		"it has failed once":             {crash(0, "Error: no"), false},
		"it has failed twice":            {crash(1, "Error: no"), true},
		"its error names the edit":       {crash(0, "Error: invalid event-ttl"), true},
		"it was without etcd":            {crash(3, "error creating storage factory: context deadline exceeded"), false},
		"the old container has ended":    {func(s scene) { s.stop(cp.APIServer); s.Details.Attempts[0].Outdated = true }, false},
		"the new one is slow":            {func(s scene) { s.Ready.Status, s.Details.Attempts = 500, []cp.Attempt{{Component: cp.APIServer}} }, false},
		"kubeadm is upgrading":           {func(s scene) { crash(3, "Error: invalid event-ttl")(s); s.Upgrade.IsRunning = true }, false},
		"its upgrade has been cut short": {func(s scene) { crash(3, "Error: invalid event-ttl")(s); s.Upgrade.To = "v1.34.3" }, true},
	} {
		s := newScene(t)
		s.Details.Now = now
		s.addFlag(cp.APIServer, change.FromMirrorPod, "--event-ttl=1")
		c.cause(s)
		v := diagnosis.Diagnose(*s.Facts)
		if checkTexts(t, v); undoesFirst(v) != c.undoes {
			t.Errorf("%s: the causes are %+v", name, v.Causes)
		}
	}
}

func TestRunningUpgradeGetsNoProcedure(t *testing.T) {
	s := newScene(t)
	s.stopAll()
	s.Upgrade.IsRunning = true
	v := diagnosis.Diagnose(*s.Facts)
	if v.Recommended.Procedure != nodeops.ProcedureNone || !strings.Contains(msg.New("en").S(v.Second), "kubeadm is upgrading kube1") {
		t.Errorf("recommended %+v", v.Recommended)
	}
}
