package suite_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
)

// need is something on the nodes that a rejoin and a restore use, often in a late step. without takes it away, and
// returns what brings it back.
type need struct {
	name, guard string
	without     func(t *testing.T, w *labWorld) (back func())
}

// TestEveryNeedIsSeenFirst takes away one thing after the other of what a repair uses: each time a rejoin and
// a restore are refused before anything was changed, and each refusal has a sentence of its own.
func TestEveryNeedIsSeenFirst(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for platform, needs := range map[string][]need{
		"systemd": {
			{"etcdctl", "tools", missing("opt/etcd/etcdctl")},
			{"settings", "identity", missing("etc/etcd.env")},
			{"a member's name", "identity", unset("ETCD_NAME")},
			{"its address", "identity", unset("ETCD_INITIAL_ADVERTISE_PEER_URLS")},
			{"a folder that lets the data move", "changeable", locked("var/lib")},
			{"data that can be moved", "changeable", locked("var/lib/etcd")},
			{"settings that can be changed", "changeable", locked("etc/etcd.env")},
			{"a unit that can be held", "changeable", locked("etc/systemd/system")},
			{"room", "space", full},
		},
		"kubeadm": {
			{"crictl", "changeable", missing("usr/bin/crictl")},
			{"manifests that can be moved", "changeable", locked("etc/kubernetes/manifests")},
		},
	} {
		t.Run(platform, func(t *testing.T) {
			t.Parallel()
			w := quickOf(t, platform)
			snapshot, _, err := w.Snapshot(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			w.mustBreak(t, "corrupt-db", "master-2")
			plans := [][]string{{"plan", "rejoin", "--node", "master-2"}, {"plan", "restore", "--snapshot", snapshot}}
			said := map[string]string{}
			for _, n := range needs {
				t.Run(n.name, func(t *testing.T) {
					back := n.without(t, w)
					defer back()
					for _, plan := range plans {
						if plan[1] == "restore" && n.guard == "tools" {
							continue // novatui restores by itself where a node has no tools
						}
						a := refuses(t, w, plan...)
						blocked := regexp.MustCompile(`BLOCKED ` + n.guard + `: [^\[]*?(\n\S*BLOCKED|\n  \[|Refused)`).FindString(string(a.Stderr))
						if other := said[blocked]; blocked == "" || other != "" && other != n.name {
							t.Errorf("%s: want a sentence of the guard %s that was not said for %q:\n%s", plan[1], n.guard, other, a.Stderr)
						}
						said[blocked] = n.name
					}
				})
			}
		})
	}
}

// missing takes a file away on all nodes.
func missing(file string) func(*testing.T, *labWorld) func() {
	return func(t *testing.T, w *labWorld) func() {
		move := func(from, to string) {
			for _, node := range w.nodes {
				path := filepath.Join(w.dir, node, file)
				if err := os.Rename(path+from, path+to); err != nil {
					t.Fatal(err)
				}
			}
		}
		move("", ".away")
		return func() { move(".away", "") }
	}
}

// unset takes a setting out of the env file of master-2.
func unset(name string) func(*testing.T, *labWorld) func() {
	return rewritten(`(?m)^`+name+`=.*\n`, "")
}

// rewritten puts something into the place of what matches in that file.
func rewritten(pattern, with string) func(*testing.T, *labWorld) func() {
	return func(t *testing.T, w *labWorld) func() {
		file := w.settings("master-2")
		old, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		write := func(text string) {
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		write(regexp.MustCompile(pattern).ReplaceAllString(string(old), with))
		return func() { write(string(old)) }
	}
}

// locked lets nobody write to a path of master-2.
func locked(path string) func(*testing.T, *labWorld) func() {
	return func(t *testing.T, w *labWorld) func() {
		return labtest.Locked(t, filepath.Join(w.dir, "master-2", path))
	}
}

// full lays the data of master-2 on a disk that has no more room than they take.
func full(t *testing.T, w *labWorld) func() {
	at := filepath.Join(w.dir, "master-2", "var")
	run := func(script string) error {
		out, err := exec.Command("sh", "-ec", script, "sh", at, t.TempDir()).CombinedOutput()
		if err != nil {
			t.Logf("%s: %v: %s", script, err, out)
		}
		return err //nolint:wrapcheck // the line above says what it is about
	}
	if run(`mount -t tmpfs tmpfs "$2"; cp -a "$1/." "$2"; mount --bind "$2" "$1"
		mount -o remount,size=$(du -sk "$2" | cut -f1)k "$2"; umount "$2"`) != nil {
		t.Skip("only root of a whole machine mounts a disk")
	}
	return func() {
		if err := run(`umount "$1"`); err != nil {
			t.Error(err)
		}
	}
}
