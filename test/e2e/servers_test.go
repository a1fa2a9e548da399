//go:build e2e && linux

package e2e_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestAPIServersLearn: a machine is gone for good, and the API servers of the others list its
// member among all. The removal tells them, one after the other, also when novatui is killed
// while one of them is off. Who writes through them loses nothing.
func TestAPIServersLearn(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	h := start(t, hosts.Options{Kubeadm: true, ListMembers: true, Versions: []string{etcd36}})
	left, dead := h.Nodes()[:2], h.Nodes()[2]
	if err := h.PowerCut(dead); err != nil {
		t.Fatal(err)
	}
	if err := h.Network.CableOut(t.Context(), dead); err != nil { // its address would still answer
		t.Fatal(err)
	}
	testkit.WaitUntil(t, 2*time.Minute, "all but "+dead+" are healthy", func() bool { return healthyBut(suite.Diagnose(t, h), dead) })
	api := h.API()
	defer api.Close()
	besideWriter(t, api, []int{0, 1, 2}, func() { removedAndResumed(t, h, dead) })

	const dir = "/etc/kubernetes/manifests"
	want := "--etcd-servers=https://" + hostOf(t, h, left[0]) + ":2379,https://" + hostOf(t, h, left[1]) + ":2379\n"
	for i, node := range left {
		text, err := os.ReadFile(h.Path(node, dir+"/kube-apiserver.yaml"))
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("the API server of %s does not have %s: %v\n%s", node, want, err, text)
		}
		files, err := os.ReadDir(h.Path(node, dir))
		if err != nil || len(files) != 2 {
			t.Errorf("the kubelet of %s runs %v, %v", node, files, err)
		}
		if _, err := list(t.Context(), api, i, "/api/v1/namespaces"); err != nil {
			t.Errorf("the API server of %s: %v", node, err)
		}
	}
}

// removedAndResumed removes the member of a node that is gone. The run is killed once the first API
// server has been told.
func removedAndResumed(t *testing.T, h *hosts.Hosts, dead string) {
	t.Helper()
	file, said := filepath.Join(t.TempDir(), "plan.json"), []string{"--override", "gone:" + dead + "=" + dead + " is gone"}
	does(t, h, append([]string{"plan", "remove", "--node", dead, "--out", file}, said...)...)
	at := []string{"NOVATUI_KILL_AT=step-done:api-etcd/" + h.Nodes()[0]}
	if a := h.Novatui(t.Context(), at, append([]string{"apply", file, "--confirm", h.Cluster()}, said...)...); !a.WasKilled() {
		t.Fatalf("apply was not killed: exit %d\n%s", a.Exit, a.Stderr)
	}
	began := time.Now()
	does(t, h, "resume", lastRun(t, h), "--confirm", h.Cluster())
	t.Logf("resumed and done after %.1f s", time.Since(began).Seconds())
}

// healthyBut reports whether all members are healthy except that of one node.
func healthyBut(d suite.Diagnosis, dead string) bool {
	for _, m := range d.Members {
		if m.Healthy == (m.Node == dead) {
			return false
		}
	}
	return len(d.Members) > 0
}

// hostOf is the address of a node.
func hostOf(t *testing.T, h *hosts.Hosts, node string) string {
	t.Helper()
	text, err := os.ReadFile(h.Path(node, "/etc/hosts"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if address, ok := strings.CutSuffix(strings.TrimSpace(line), " "+node); ok {
			return address
		}
	}
	t.Fatalf("%s has no address", node)
	return ""
}
