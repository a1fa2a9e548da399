package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/remote/inventory"
)

// TestTimerLeadsToItsCluster: the service names the cluster file, and asks no questions.
func TestTimerLeadsToItsCluster(t *testing.T) {
	o := timerOptions{finder: (&program{}).newConnector().finder, login: &etcdLogin{}}
	o.Timer = backup.Timer{SaveOptions: backup.SaveOptions{KeepDays: 7}, Every: time.Hour, Dir: "/backup"}
	units, err := o.timerUnits(inventory.Cluster{Name: "prod", Path: "/etc/prod.yaml"}, t.TempDir(), true)
	self, _ := os.Executable()
	if want := "ExecStart=" + self + " --batch --cluster /etc/prod.yaml snapshot save --keep 7 /backup\n"; err != nil || !strings.HasSuffix(units[0].Text, want) {
		t.Errorf("%v, %v", units, err)
	}
}

func TestTimerOfRootIgnoresTheHomeThatSudoKept(t *testing.T) {
	shell := environment{"HOME=/home/ops", "XDG_STATE_HOME=/home/ops/.local/state"}
	for _, root := range []bool{false, true} {
		if env := predictServiceEnv(shell, root); (env.stateDir() != shell.stateDir()) != root || env.get("XDG_STATE_HOME") != "" {
			t.Errorf("root %t: %v", root, env)
		}
	}
}
