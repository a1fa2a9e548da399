package main

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
)

// TestDrillFromTheWizardNeverGetsItsCluster: with --cluster, a drill would break that cluster.
func TestDrillFromTheWizardNeverGetsItsCluster(t *testing.T) {
	s := &session.Session{}
	s.Led.ClusterFile = "/etc/prod $1.yaml"
	d := &desk{Backend: &drill.Backend{Desk: &session.Desk{Session: s}}, term: &terminal{}, login: &etcdLogin{}, commands: []string{"drill", "snapshot"}}
	for line, want := range map[string]string{
		"novatui drill stop":             "--lang|ru|drill|stop",
		"novatui snapshot verify 'a b'":  "--lang|ru|--cluster|/etc/prod $1.yaml|snapshot|verify|a b",
		"novatui snapshot $(touch /bad)": "",
		"novatui snapshot 'open":         "",
		"novatui __lab-supervisor":       "",
	} {
		args, err := d.buildArguments(line, "ru")
		if got := strings.Join(args, "|"); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: got %q, %v; want %q", line, got, err, want)
		}
	}
}
