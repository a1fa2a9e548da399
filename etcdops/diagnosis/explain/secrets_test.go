package explain

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
)

func TestSecretsAreNeverShown(t *testing.T) {
	t.Parallel()
	const secret = "s3cr3ts3cr3t0000"
	for _, form := range []string{
		"https://ops:%s@oak-1:2379", "postgres://ops:a/b@%s@oak-1/db", "ops:%s@tcp(oak-1:3306)/db", "etcdctl --user root:%s", "curl -u 'ops:%s'",
		"--user=root:%s", "--password '1 %s'", "--token %s", `["--token", "%s"]`, "--certificate-key=%s", "K3S_TOKEN=%s", "ETCD_ROOT_PASSWORD=%s",
		"sshpass -p %s ssh oak-1", "sshpass -p'1 %s' ssh oak-1", "SSHPASS=%s", "echo %s | sudo -S id", "echo 'a|%s'|ssh oak-1 sudo -kS id", "sudo -S id <<< %s",
		"curl -sku ops:%s", "curl -uops:%s", "curl -u 'ops:1 %s'", "etcdctl user add ops:%s", `etcdctl user add ops:"1 %s"`,
		`{"password":"%s"}`, "Authorization: Bearer %s", "K10aabbccdd::server:%s", "bad token oak123.%s", "eyJhbGciOiJS.%s.c2ln",
	} {
		for _, line := range []string{
			"%s", "Error: oak fails with %s", "%s is unhealthy: failed to connect\nhttps://oak-2:2379 is healthy: successfully committed proposal",
			`{"level":"fatal","msg":"discovery failed","error":%q}`, `level=fatal msg="creating storage endpoint" error=%q`,
			strings.Repeat("x", etcdlog.MaxText-24) + " %s",
		} {
			text := fmt.Sprintf(line, fmt.Sprintf(form, secret))
			if strings.Contains(fmt.Sprint(explainPaste(t, text)), secret[:4]) {
				t.Errorf("the secret is shown: %s", text)
			}
		}
	}
	for _, text := range []string{
		"--initial-cluster-token=oak ETCD_INITIAL_CLUSTER_TOKEN=oak --token-auth-file=/etc/oak.csv", "failed to validate token: connection refused",
		"https://oak-1:5000/etcd@sha256:aa", "invalid bearer token", "--token is required", "sshpass -e ssh -p 22 oak-1", "echo 1 | sudo tee -a oak",
	} {
		if got := etcdlog.Redact(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}
