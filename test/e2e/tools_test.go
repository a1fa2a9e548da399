//go:build e2e && linux

package e2e_test

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// markProgram is put into containers under the names of etcd's tools. It tells every version, so
// that whoever asks for one is content, and leaves a mark on the machine that it is run on.
const markProgram = `#!/bin/sh
echo "$0 $*" >>/var/tmp/ran
echo "${0##*/} version: 3.6.0"
`

// TestToolsOfOtherContainers: what a container has written under the name of a tool of etcd's is
// never run by root on its machine, and etcd's own tools are found: while etcd runs, and when
// somebody has moved its manifest away, after which there is no container of etcd.
func TestToolsOfOtherContainers(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	node := h.Nodes()[1]
	mark := h.Path(node, "/var/tmp/ran")
	// Everything that runs there gets them, etcd's own container too: a container writes into a
	// layer of its own.
	const plant = `set -eu
for id in $(crictl ps -q); do
	root=/proc/$(crictl inspect -o go-template --template '{{.info.pid}}' "$id")/root
	for tool in etcd etcdctl etcdutl; do
		rm -f "$root/usr/local/bin/$tool"
		cp /var/tmp/strange "$root/usr/local/bin/$tool"
	done
done
ls /var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/*/fs/usr/local/bin/etcdctl`
	if err := os.WriteFile(h.Path(node, "/var/tmp/strange"), []byte(markProgram), 0o755); err != nil {
		t.Fatal(err)
	}
	said, err := h.Exec(t.Context(), node, "sh", "-c", plant)
	if err != nil || strings.Count(said, "\n") < 3 {
		t.Fatalf("%v\n%s", err, said)
	}
	findsOwnTools(t, h)

	// The image may have a name without a version, as private registries give it.
	const moveAway = `set -eu
ctr -n k8s.io images tag "$(sed -n 's/^ *image: //p' /etc/kubernetes/manifests/etcd.yaml)" registry.invalid/etcd:stable
mv /etc/kubernetes/manifests/etcd.yaml /root/etcd.yaml
sed -i 's/^\( *image: \).*/\1registry.invalid\/etcd:stable/' /root/etcd.yaml
while [ -n "$(crictl ps -a -q --label io.kubernetes.container.name=etcd)" ]; do sleep 0.1; done`
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	if said, err := h.Exec(ctx, node, "sh", "-c", moveAway); err != nil {
		t.Fatalf("%v\n%s", err, said)
	}
	d := recommended(t, h, "restart")
	file := planned(t, h, d)
	findsOwnTools(t, h)
	if ran, err := os.ReadFile(mark); err == nil {
		t.Errorf("root has run what containers had written:\n%s", ran)
	}
	if left, err := h.Exec(t.Context(), node, "ctr", "-n", "k8s.io", "snapshots", "ls"); err != nil || strings.Contains(left, "novatui") {
		t.Errorf("the look has left something with containerd: %v\n%s", err, left)
	}
	applied(t, h, file)
	if err := h.Healthy(t.Context()); err != nil {
		t.Error(err)
	}
}

// findsOwnTools: on every node there is a tool with which a snapshot could be restored.
func findsOwnTools(t *testing.T, h *hosts.Hosts) {
	t.Helper()
	var d struct {
		Procedures []struct {
			Name   string `json:"name"`
			Guards []struct {
				ID     string `json:"id"`
				Result string `json:"result"`
				Reason string `json:"reason"`
			} `json:"guards"`
		} `json:"procedures"`
	}
	a := h.Novatui(t.Context(), nil, "diagnose", "-o", "json")
	if err := json.Unmarshal(a.Stdout, &d); err != nil {
		t.Fatalf("exit %d, %v\n%s", a.Exit, err, a.Stderr)
	}
	asked := false
	for _, p := range d.Procedures {
		for _, g := range p.Guards {
			if p.Name == "restore" && g.ID == "tools" {
				if asked = true; g.Result != "pass" {
					t.Errorf("tools: %s, %s", g.Result, g.Reason)
				}
			}
		}
	}
	if !asked {
		t.Errorf("nobody asked for the tools: %s", a.Stdout)
	}
}
