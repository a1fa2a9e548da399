//go:build e2e && linux

package e2e_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestEncryptedObjects: a real API server encrypts a Secret. Which key a snapshot needs is told, and a restore is
// refused where the API servers have another one.
func TestEncryptedObjects(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{Kubeadm: true, Versions: []string{etcd36}})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	on := func(node, script string) {
		t.Helper()
		if said, err := h.Exec(ctx, node, "sh", "-c", script); err != nil {
			t.Fatalf("%s: %v\n%s", node, err, said)
		}
	}
	for _, node := range h.Nodes() {
		on(node, `set -eu
cat >/etc/kubernetes/pki/keys.yaml <<EOF
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: march, secret: bm92YXR1aSB0ZXN0cyBhIGtleSBvZiAzMiBieXRlcyE=}]}
  - identity: {}
EOF
sed 's|^\( *\)- kube-apiserver$|&\n\1- --encryption-provider-config=/etc/kubernetes/pki/keys.yaml|' /etc/kubernetes/manifests/kube-apiserver.yaml >/root/api.yaml
before=$(crictl ps -q --label io.kubernetes.container.name=kube-apiserver)
mv /root/api.yaml /etc/kubernetes/manifests/kube-apiserver.yaml
while [ "$(crictl ps -q --label io.kubernetes.container.name=kube-apiserver)" = "$before" ]; do sleep 0.1; done`)
	}
	if err := h.Healthy(ctx); err != nil {
		t.Fatal(err)
	}
	k := &kubernetes{t: t, api: h.API()}
	defer k.api.Close()
	k.apply("{apiVersion: v1, kind: Secret, metadata: {name: card, namespace: default}, data: {number: NDExMQ==}}")
	const snapshot = "/root/encrypted.db"
	node := h.Nodes()[0]
	if err := h.SaveSnapshot(ctx, node, snapshot); err != nil {
		t.Fatal(err)
	}
	var list struct{ Copies []etcddb.Copy }
	ask(t, h, &list, "snapshot", "list", "-o", "json")
	i := slices.IndexFunc(list.Copies, func(c etcddb.Copy) bool { return c.Path == snapshot })
	if want := []etcddb.Sealed{{Provider: "aescbc", Key: "march", Objects: 1}}; i < 0 || !slices.Equal(list.Copies[i].Sealed, want) {
		t.Fatalf("it lists %+v", list.Copies)
	}
	for _, c := range []struct{ change, result string }{{"", "pass"}, {"s/march/june/", "block"}} {
		for _, node := range h.Nodes() {
			on(node, "sed -i '"+c.change+"' /etc/kubernetes/pki/keys.yaml")
		}
		var p struct {
			Guards []struct{ ID, Result, Fact string }
		}
		a := h.Novatui(ctx, nil, "plan", "restore", "--snapshot", node+":"+snapshot, "-o", "json")
		if err := json.Unmarshal(a.Stdout, &p); err != nil {
			t.Fatalf("%v\n%s", err, a.Stderr)
		}
		i := slices.IndexFunc(p.Guards, func(g struct{ ID, Result, Fact string }) bool { return g.ID == "encryption-keys" })
		if i < 0 || p.Guards[i].Result != c.result {
			t.Errorf("with %q the guards say %+v\n%s", c.change, p.Guards, a.Stderr)
		}
	}
}
