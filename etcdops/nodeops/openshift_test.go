package nodeops

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/remote/script"
)

// TestTrapsOfTheRestoreScript: it is not started where it would do harm, and never twice.
func TestTrapsOfTheRestoreScript(t *testing.T) {
	for name, c := range map[string]struct{ crictl, file string }{
		"":                    {"true", "var/lib/etcd-backup/member/db"},
		"crictl fails":        {"false", "x"},
		"etcd runs":           {"echo 3ad41b", "x"},
		"other files":         {"true", "var/lib/etcd/lost+found/x"},
		"a manifest is there": {"true", "etc/kubernetes/manifests/etcd-pod.yaml"},
	} {
		root := tree(t, map[string]string{c.file: "old", "etc/kubernetes/static-pod-resources/etcd-certs/x": "", "usr/local/bin/x": ""})
		bin := root + "/usr/local/bin"
		for file, text := range map[string]string{"crictl": c.crictl, "sync": "", RestoreScript: `rm -rf "$1/var/lib/etcd-backup/member"; echo ran >>"$1/runs"`} {
			if err := os.WriteFile(filepath.Join(bin, file), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.MkdirAll(root+"/var/lib/etcd", 0o700); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
		want, runs := script.Refused, ""
		if name == "" {
			want, runs = 0, "ran\n"
		}
		for range 2 {
			_, said, status := runScript(shells(t)[0], "", "vendor-restore.sh", root, "TAG", root+"/ok", RestoreScript, root)
			if ran, _ := os.ReadFile(root + "/runs"); status != want || string(ran) != runs {
				t.Errorf("%s: status %d, %q: %s", name, status, ran, said)
			}
		}
		if name == "" && read(t, root+"/var/lib/etcd-backup.before-TAG/member/db") != "old" {
			t.Error("the data of an earlier run are gone")
		}
	}
}
