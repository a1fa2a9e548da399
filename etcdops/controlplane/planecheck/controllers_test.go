package planecheck_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	cp "github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func (s scene) setAge(name string, seconds int64) {
	s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == name })].AgeSeconds = seconds
}

func TestSchedulerWithoutALeader(t *testing.T) {
	addFlag := func(name, value string) func(scene) {
		return func(s scene) {
			m := s.manifest(cp.Scheduler)
			m.Flags = append(m.Flags, cp.Flag{Name: name, Value: value})
		}
	}
	logs := func(s scene) {
		s.Details.Attempts = []cp.Attempt{{Component: cp.Scheduler, Log: lines("error retrieving resource lock kube-system/kube-scheduler: proxyconnect tcp")}}
	}
	const fails, hangs, unknown = "degraded scheduler-down", "degraded scheduler-down restart", "unknown"
	for _, c := range []struct {
		name    string
		changes []func(scene)
		want    string
	}{
		{"with errors", []func(scene){logs}, fails},
		{"silent", nil, hangs},
		{"never held", []func(scene){logs, func(s scene) { s.ControlPlane.Leases = s.ControlPlane.Leases[:1] }}, fails},
		{"released", []func(scene){logs, func(s scene) { s.ControlPlane.Leases[1] = cp.Lease{Name: cp.Scheduler} }}, fails},
		{"a config file, and errors", []func(scene){addFlag("config", ""), logs}, fails},
		{"a config file", []func(scene){addFlag("config", "")}, unknown},
		{"election off", []func(scene){addFlag("leader-elect", "false")}, unknown},
		{"another lease", []func(scene){addFlag("leader-elect-resource-name", "")}, unknown},
		{"a long lease", []func(scene){addFlag("leader-elect-lease-duration", "")}, unknown},
		{"just started", []func(scene){logs, func(s scene) { s.setAge(cp.Scheduler, 20) }}, unknown},
		{"API server just started", []func(scene){logs, func(s scene) { s.setAge(cp.APIServer, 20) }}, unknown},
		{"being taken over", []func(scene){func(s scene) { s.ControlPlane.Leases[1].Renewed = now.Add(-20 * time.Second) }}, unknown},
		{"the API servers use another etcd", []func(scene){func(s scene) { s.ControlPlane.Leases[0].Renewed = now.Add(-time.Hour) }}, unknown},
	} {
		s := newScene(t)
		for _, component := range s.Components {
			s.setAge(component.Name, 9000)
		}
		s.ControlPlane.Leases[1].Renewed = now.Add(-3 * time.Minute)
		for _, change := range c.changes {
			change(s)
		}
		v := diagnosis.Diagnose(*s.Facts)
		got := strings.TrimSpace(string(v.Kubernetes.State) + " " + listRoots(v))
		if strings.Contains(listCommands(v), "crictl stop") {
			got += " restart"
		}
		if got != c.want || (v.Recommended.Procedure == nodeops.ProcedureNone) != (c.want == unknown) {
			t.Errorf("%s: got %q, recommended %s, want %q", c.name, got, v.Recommended.Procedure, c.want)
		}
	}
}

func TestStaleLeaseOfAUnitIsAWarning(t *testing.T) {
	for age, want := range map[time.Duration]int{time.Second: 0, time.Minute: 0, time.Hour: 1} {
		s := newScene(t)
		s.remove(cp.Scheduler)
		s.Components[slices.IndexFunc(s.Components, func(c cp.Component) bool { return c.Name == cp.Scheduler })].ByUnit = true
		s.ControlPlane.Leases[1].Renewed = now.Add(-age)
		if v := diagnosis.Diagnose(*s.Facts); len(v.Risks) != want || len(v.Causes) > 0 {
			t.Errorf("after %s: warnings %v, causes %s", age, v.Risks.ListWarnings(), listRoots(v))
		}
	}
}

func TestLostEncryptionFlagNamesWhatIsOnTheNode(t *testing.T) {
	s := newScene(t)
	s.ControlPlane.Keys = []string{"first"}
	s.host.KeyCopies, s.host.KeyManifests = []string{"/etc/kubernetes/enc/enc.yaml"}, []string{"/etc/kubernetes/tmp/old/kube-apiserver.yaml"}
	var said string
	for _, m := range diagnosis.Diagnose(*s.Facts).Causes[0].Do {
		said += msg.New("en").S(m)
	}
	if !strings.Contains(said, s.host.KeyCopies[0]) || !strings.Contains(said, s.host.KeyManifests[0]) || strings.Contains(said, "backup") {
		t.Error(said)
	}
}
