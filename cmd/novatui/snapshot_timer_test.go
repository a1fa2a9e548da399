package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/inventory"
)

// TestTimerLeadsToItsCluster: the service names the cluster file, and asks no questions.
func TestTimerLeadsToItsCluster(t *testing.T) {
	f := timerFlags{Timer: backup.Timer{SaveOptions: backup.SaveOptions{KeepDays: 7}, Every: time.Hour, Dir: "/backup"}}
	units, err := (&program{}).timerUnits(inventory.Cluster{Name: "prod", Path: "/etc/prod.yaml"}, f, t.TempDir(), true)
	self, _ := os.Executable()
	if want := "ExecStart=" + self + " --batch --cluster /etc/prod.yaml snapshot save --keep 7 /backup\n"; err != nil || !strings.HasSuffix(units[0].Text, want) {
		t.Errorf("%v, %v", units, err)
	}
}
