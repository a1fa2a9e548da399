package collect

import (
	"os"
	"strings"
	"testing"
	"time"
)

// TestAwaitCheck: what the container before has written does not count, and nobody waits longer than he was told to.
func TestAwaitCheck(t *testing.T) {
	const manifest, log = "etc/kubernetes/manifests/etcd.yaml", "var/log/pods/kube-system_etcd-m1_0/etcd/0.log"
	for _, shell := range shells(t) {
		n := newToolNode(t, map[string]string{log: "initial corruption checking passed\n", manifest: "kind: Pod\n"})
		at := func(name string, when time.Time) {
			t.Helper()
			if err := os.Chtimes(n.dir+"/"+name, when, when); err != nil {
				t.Fatal(err)
			}
		}
		at(log, time.Now().Add(-time.Hour))
		if out, errs, status := runScript(shell, "", "await-check.sh", n.dir, "1"); status != 0 || strings.TrimSpace(out) != "result=late" {
			t.Errorf("%v: by the old log: %d %s%s", shell, status, out, errs)
		}
		at(log, time.Now().Add(time.Minute))
		if out, errs, status := runScript(shell, "", "await-check.sh", n.dir, "1"); status != 0 || strings.TrimSpace(out) != "result=compared" {
			t.Errorf("%v: by the new log: %d %s%s", shell, status, out, errs)
		}
	}
}
