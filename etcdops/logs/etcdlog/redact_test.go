package etcdlog

import (
	"strings"
	"testing"
)

func TestRedactMasksOnlySecrets(t *testing.T) {
	t.Parallel()
	for _, want := range []string{
		"k3s server -t ***", "CATTLE_TOKEN=***", "etcdctl user add root:***", "{Username:root Password:*** }", "secretKey=***",
		"postgres://ops:***@oak-1", "oak-1 | token: ***", "oak-1 | ETCD_ROOT_PASSWORD: ***", "--password ***",
		`secret="kube-system/oak-certs"`, "--token cannot be empty", "--token requires a value", "no token for master.internalservices",
		"ETCD_AUTH_TOKEN=simple", "--password --debug", "failed to read token: EOF",
	} {
		for _, secret := range []string{"s3cr3t00", "123/s3cr3t", "-s3cr3t00"} {
			if got := Redact(strings.Replace(want, "***", secret, 1)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
}

func BenchmarkRedact(b *testing.B) {
	for b.Loop() {
		Redact(`{"level":"info","logger":"raft","caller":"v3@v3.6.0/raft.go:970","msg":"1a2b became leader at term 4"}`)
		Redact(`{"level":"warn","msg":"apply request took too long","took":"140ms","request":"key:\"/registry/secrets/oak/elm-token-x\" "}`)
		Redact(`{"level":"info","msg":"starting an etcd server","listen-peer-urls":["https://10.5.0.11:2380"],"initial-cluster-token":"oak"}`)
	}
}
