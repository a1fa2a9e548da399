package drilltask

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"path/filepath"
	"strings"
)

const (
	apiServer         = "kube-apiserver"
	controllerManager = "kube-controller-manager"
	kubectl           = "kubectl"

	// trainee is the user of the trainee's kubeconfig.
	trainee = "oncall"
)

// auditPolicy logs the requests about namespaces, because only those tell a dry run from a deletion.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- {level: None, verbs: [get, list, watch]}
- {level: Request, resources: [{group: "", resources: [namespaces]}]}
- level: Metadata
`

const kubeconfig = `apiVersion: v1
kind: Config
clusters: [{name: %[1]s, cluster: {server: "https://127.0.0.1:%[2]d", certificate-authority: %[3]q}}]
users: [{name: %[4]q, user: {token: %[5]q}}]
contexts: [{name: %[1]s, context: {cluster: %[1]s, user: %[4]q}}]
current-context: %[1]s
`

// userGroups are the users in the API server's token file. What boris may do is up to RBAC.
var userGroups = map[string]string{
	trainee: "system:masters", "anna": "system:masters", "installer": "system:masters", "boris": "developers",
	"system:kube-controller-manager": "system:masters",
}

// controlPlane is an API server and a controller manager on the lab's first node. There are no kubelets.
type controlPlane struct{ site }

func (c controlPlane) findPath(name string) string {
	return filepath.Join(c.Nodes[0].Root, "etc/kubernetes", name)
}

func (c controlPlane) findKubeconfig(user string) string {
	return c.findPath(strings.TrimPrefix(user, "system:") + ".conf")
}

func (c controlPlane) formatKubeconfig(user, token string) string {
	port, _ := c.sparePorts(c.Nodes[0])
	return fmt.Sprintf(kubeconfig, c.Cluster, port, c.findPath("certs/apiserver.crt"), user, token)
}

func (c controlPlane) writeConfig() error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return fmt.Errorf("generating the key for service accounts: %w", err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return fmt.Errorf("encoding the key for service accounts: %w", err)
	}
	files := map[string]string{
		c.findPath("sa.key"):            string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})),
		c.findPath("audit-policy.yaml"): auditPolicy,
	}
	for user, group := range userGroups {
		token := rand.Text()
		files[c.findPath("tokens.csv")] += fmt.Sprintf("%s,%s,%s,%s\n", token, user, user, group)
		files[c.findKubeconfig(user)] = c.formatKubeconfig(user, token)
	}
	files[filepath.Join(findHome(c.Dir), ".kube/config")] = files[c.findKubeconfig(trainee)]
	return writeFiles("", files)
}

// start returns when the API server is ready, and the controller manager is starting.
func (c controlPlane) start(ctx context.Context) error {
	if err := c.writeConfig(); err != nil {
		return err
	}
	node := c.Nodes[0]
	var members []string
	for _, n := range c.Nodes {
		members = append(members, findEtcd(n).url)
	}
	etcd, server := findEtcd(node), service{c.site, node, apiServer}
	port, _ := c.sparePorts(node)
	if err := server.install(ctx, []string{apiServer},
		"--etcd-servers="+strings.Join(members, ","), "--etcd-cafile="+etcd.ca, "--etcd-certfile="+etcd.cert, "--etcd-keyfile="+etcd.key,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", fmt.Sprint("--secure-port=", port),
		"--cert-dir="+c.findPath("certs"), "--token-auth-file="+c.findPath("tokens.csv"), "--authorization-mode=RBAC",
		"--service-cluster-ip-range=10.96.0.0/16", "--service-account-issuer=https://kubernetes.default.svc",
		"--service-account-key-file="+c.findPath("sa.key"), "--service-account-signing-key-file="+c.findPath("sa.key"),
		"--audit-policy-file="+c.findPath("audit-policy.yaml"), "--audit-log-path="+filepath.Join(node.Root, "var/log/audit.log"),
	); err != nil {
		return err
	}
	if err := server.await(ctx, "the API server is ready", func() error {
		_, err := c.runKubectl(ctx, trainee, "", "get", "--raw", "/readyz")
		return err
	}); err != nil {
		return err
	}
	return c.findControllers().install(ctx, []string{controllerManager},
		"--kubeconfig="+c.findKubeconfig("system:kube-controller-manager"), "--secure-port=0", "--leader-elect=false",
		"--use-service-account-credentials", "--controllers=namespace,serviceaccount,root-ca-cert-publisher", "--root-ca-file="+c.findPath("certs/apiserver.crt"))
}

func (c controlPlane) findControllers() service {
	return service{c.site, c.Nodes[0], controllerManager}
}

// runKubectl runs kubectl as a user, and returns its output.
func (c controlPlane) runKubectl(ctx context.Context, user, stdin string, args ...string) ([]byte, error) {
	cmd := prepareCommand(ctx, c.Dir, kubectl, append([]string{"--kubeconfig", c.findKubeconfig(user), "--request-timeout=20s"}, args...)...)
	cmd.Stdin = strings.NewReader(stdin)
	return runCommand(cmd)
}

// logIn gives a service account of the namespace ci a kubeconfig under its name.
func (c controlPlane) logIn(ctx context.Context, account string) error {
	token, err := c.runKubectl(ctx, "installer", "", "create", "token", account, "--namespace=ci")
	if err != nil {
		return fmt.Errorf("creating a token for %s: %w", account, err)
	}
	return writeFiles("", map[string]string{c.findKubeconfig(account): c.formatKubeconfig(account, strings.TrimSpace(string(token)))})
}
