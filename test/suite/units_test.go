package suite_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestSettingsElsewhere: on many hosts etcd has its settings from its command line, its unit or a
// configuration file, and there is no env file. It is diagnosed and repaired as any other, and what its
// unit says is what it said before.
func TestSettingsElsewhere(t *testing.T) {
	labtest.OnlyFull(t) // test/e2e has them on real machines (TestForms)
	t.Parallel()
	w := quick(t)
	units := map[string]string{}
	for i, form := range []func(map[string]string, string) (args, lines string){onCommandLine, inUnit, inConfigFile} {
		w.moveSettings(t, w.nodes[i], form)
		units[w.nodes[i]] = w.ssh(t, w.nodes[i], "systemctl cat etcd")
	}
	d := suite.Diagnose(t, w)
	for end := time.Now().Add(30 * time.Second); d.State != "healthy" && time.Now().Before(end); { // etcd was started anew
		d = suite.Diagnose(t, w)
	}
	if d.State != "healthy" || len(d.Causes) > 0 {
		t.Fatalf("%s: %+v", d.State, d.Causes)
	}
	for i := range w.nodes {
		suite.Run(t, w, suite.Case{Fault: "corrupt-db", Nodes: []int{i}, Procedure: "rejoin", On: []int{i}, Cause: "db-corrupt"})
	}
	suite.Run(t, w, suite.Case{Fault: "corrupt-db", Nodes: []int{0, 1, 2}, Procedure: "restore"})
	for node, unit := range units {
		if now := w.ssh(t, node, "systemctl cat etcd"); now != unit {
			t.Errorf("%s: the unit was\n%s\nand is\n%s", node, unit, now)
		}
	}
}

// elsewhere ends the name of an env file that no unit reads any more.
const elsewhere = ".before"

func onCommandLine(settings map[string]string, _ string) (args, lines string) {
	return " " + strings.Join(etcdnode.Flags(settings), " "), ""
}

func inUnit(settings map[string]string, _ string) (args, lines string) {
	for name, value := range settings {
		lines += fmt.Sprintf("Environment=%s=%s\n", name, value)
	}
	return "", lines
}

// inConfigFile also puts the log where guides to such a file have it: in another folder of the data directory
// than etcd does by itself.
func inConfigFile(settings map[string]string, file string) (args, lines string) {
	settings["ETCD_WAL_DIR"] = settings["ETCD_DATA_DIR"] + "/wal"
	if err := os.WriteFile(file, []byte(etcdnode.ConfigFile(settings)), 0o600); err != nil {
		panic(err)
	}
	return " --config-file " + file, ""
}

// moveSettings takes a node's settings out of its env file, which is no more, and starts etcd by them.
func (w *labWorld) moveSettings(t *testing.T, node string, form func(map[string]string, string) (args, lines string)) {
	t.Helper()
	env := w.settings(node)
	text, err := os.ReadFile(env)
	if err != nil {
		t.Fatal(err)
	}
	settings, err := etcdconf.ParseEnv(text)
	if err != nil {
		t.Fatal(err)
	}
	for name := range settings {
		if !strings.HasPrefix(name, "ETCD_") {
			delete(settings, name)
		}
	}
	args, lines := form(settings, filepath.Join(filepath.Dir(env), "etcd.conf.yml"))
	unit := filepath.Join(w.dir, node, "usr/lib/systemd/system/etcd.service")
	old, err := os.ReadFile(unit)
	if err != nil {
		t.Fatal(err)
	}
	var changed []string
	for line := range strings.SplitSeq(string(old), "\n") {
		switch {
		case strings.HasPrefix(line, "EnvironmentFile="):
			line = strings.TrimSuffix(lines, "\n")
		case strings.HasPrefix(line, "ExecStart="):
			line += args
		}
		changed = append(changed, line)
	}
	if err := os.WriteFile(unit, []byte(strings.Join(slices.Clip(changed), "\n")), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(env, env+elsewhere); err != nil {
		t.Fatal(err)
	}
	move := ""
	if wal := settings["ETCD_WAL_DIR"]; wal != "" {
		move = "mv " + filepath.Join(settings["ETCD_DATA_DIR"], "member/wal") + " " + wal + " && "
	}
	w.ssh(t, node, "systemctl stop etcd && "+move+"systemctl daemon-reload && systemctl start --no-block etcd")
}
