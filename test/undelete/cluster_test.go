//go:build unix

package undelete_test

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// cluster is a control plane without nodes, and a shell in which novatui and kubectl reach it.
type cluster struct {
	t   *testing.T
	dir string
	env []string
}

// linkKubernetes links the programs of Kubernetes into a directory, or skips the test.
func linkKubernetes(t *testing.T, bin string) {
	t.Helper()
	from := os.Getenv("NOVATUI_TEST_KUBERNETES")
	for _, name := range []string{"kube-apiserver", "kube-controller-manager", "kubectl"} {
		path, err := exec.LookPath(filepath.Join(from, name))
		if err != nil && from == "" {
			t.Skipf("%s is not in PATH; set NOVATUI_TEST_KUBERNETES to the directory that has it (.ci/install shows how to install it)", name)
		}
		must(t, err)
		must(t, os.Symlink(path, filepath.Join(bin, name)))
	}
}

var must = testkit.Must

func startCluster(t *testing.T) *cluster {
	t.Helper()
	dir := t.TempDir()
	linkKubernetes(t, dir)
	program := filepath.Join(dir, "novatui")
	must(t, labtest.Build(program, false))
	l, err := lab.Up(t.Context(), lab.Options{Nodes: 1, Keys: 10, OwnedByCaller: true, Program: program})
	must(t, err)
	t.Cleanup(func() { must(t, l.Down(context.Background())) })
	status, err := l.Status(t.Context())
	must(t, err)
	c := &cluster{t: t, dir: dir, env: []string{
		"PATH=" + dir + ":" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=C.UTF-8", "KUBECONFIG=" + filepath.Join(dir, "kubeconfig"), "CLUSTER=" + l.ClusterFile(),
	}}
	node := status.Nodes[0]
	etcd, certs := fmt.Sprint("https://127.0.0.1:", node.ClientPort), filepath.Join(node.Root, "etc/ssl/etcd/ssl")
	ca, cert, key := certs+"/ca.pem", certs+"/admin-"+node.Name+".pem", certs+"/admin-"+node.Name+"-key.pem"
	// The lab's own objects only look like those of Kubernetes.
	c.run(fmt.Sprintf("%q --endpoints %s --cacert %q --cert %q --key %q del --prefix /registry/", node.Root+"/opt/etcd/etcdctl", etcd, ca, cert, key))
	// Beside the lab's snapshot of those objects, the new Kubernetes would rightly count as a loss of data.
	c.run(fmt.Sprintf("rm %q/tmp/etcd_snapshot_*", node.Root))

	port := labtest.FreePorts(t, 1)[0]
	c.writeCredentials(port)
	c.start("kube-apiserver", "--etcd-servers="+etcd, "--etcd-cafile="+ca, "--etcd-certfile="+cert, "--etcd-keyfile="+key,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", fmt.Sprint("--secure-port=", port),
		"--cert-dir=.", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16",
		"--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
		"--encryption-provider-config=encryption.yaml", "--feature-gates=CBORServingAndStorage=true")
	c.waitFor("kubectl get --raw /readyz")
	c.start("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=500",
		"--service-account-private-key-file=accounts.key", "--root-ca-file=apiserver.crt", "--pvclaimbinder-sync-period=1s", "--flex-volume-plugin-dir=plugins")
	return c
}

func (c *cluster) writeCredentials(port int) {
	_, key := testkit.GenerateKey(c.t, testkit.RSA)
	token := rand.Text()
	c.write("accounts.key", key)
	c.write("tokens.csv", token+",admin,admin,system:masters\n")
	c.write("kubeconfig", fmt.Sprintf(`apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}}]
users: [{name: test, user: {token: %q}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
`, port, token))
	c.write("encryption.yaml", fmt.Sprintf(`apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources: [{resources: [podtemplates], providers: [{aescbc: {keys: [{name: first, secret: %q}]}}]}]
`, base64.StdEncoding.EncodeToString([]byte(rand.Text()[:16]))))
}

func (c *cluster) write(name, text string) {
	c.t.Helper()
	must(c.t, os.WriteFile(filepath.Join(c.dir, name), []byte(text), 0o600))
}

// start runs a server until the test ends.
func (c *cluster) start(name string, args ...string) {
	var log bytes.Buffer
	cmd := exec.CommandContext(c.t.Context(), filepath.Join(c.dir, name), args...)
	cmd.Dir, cmd.Env, cmd.Stderr = c.dir, c.env, &log
	must(c.t, cmd.Start())
	c.t.Cleanup(func() {
		cmd.Wait()
		if c.t.Failed() {
			c.t.Logf("the log of %s ends:\n%s", name, log.Bytes()[max(0, log.Len()-2000):])
		}
	})
}

type result struct {
	stdout, stderr string
	status         int
}

// try runs a command line as a user would paste it.
func (c *cluster) try(line string) result {
	c.t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(c.t.Context(), "sh", "-c", line)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = c.dir, c.env, &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		c.t.Fatal(err)
	}
	return result{stdout.String(), stderr.String(), cmd.ProcessState.ExitCode()}
}

func (c *cluster) run(line string) result {
	c.t.Helper()
	r := c.try(line)
	if r.status != 0 {
		c.t.Fatalf("%s: exit status %d\n%s", line, r.status, r.stderr)
	}
	return r
}

// waitFor repeats a command line until it succeeds.
func (c *cluster) waitFor(line string) {
	c.t.Helper()
	testkit.WaitFor(c.t, 3*time.Minute, line, func() error {
		r := c.try(line)
		return testkit.Expect(r.status == 0, "got exit status %d, want 0\n%s", r.status, r.stderr)
	})
}
