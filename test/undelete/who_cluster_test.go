//go:build unix

package undelete_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
rules:
- {level: None, resources: [{group: "", resources: [limitranges]}]}
- {level: Request, namespaces: [loud]}
- level: Metadata
`

// apiServerManifest takes further flags, and the node's directory for /var/log/audit.
const apiServerManifest = `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver, namespace: kube-system}
spec:
  containers:
  - name: kube-apiserver
    command: [kube-apiserver, %s]
    volumeMounts: [{name: audit, mountPath: /var/log/audit}]
  volumes: [{name: audit, hostPath: {path: %q}}]
`

// auditedCluster has an API server that writes its audit log on the first of three nodes. The manifest on the second
// has auditing on too, and that on the third has it off.
type auditedCluster struct {
	*cluster
	lab *lab.Lab
	// etcdctl is a command line, and logs are the nodes' directories for audit logs.
	etcdctl string
	logs    []string
}

func startAuditedCluster(t *testing.T) *auditedCluster {
	t.Helper()
	dir := t.TempDir()
	linkKubernetes(t, dir)
	program := filepath.Join(dir, "novatui")
	must(t, labtest.Build(program, false))
	l, err := lab.Up(t.Context(), lab.Options{Nodes: 3, Keys: 10, OwnedByCaller: true, Program: program})
	must(t, err)
	t.Cleanup(func() { must(t, l.Down(context.Background())) })
	status, err := l.Status(t.Context())
	must(t, err)
	c := &auditedCluster{lab: l, cluster: &cluster{t: t, dir: dir, env: []string{
		"PATH=" + dir + ":" + os.Getenv("PATH"), "HOME=" + dir, "LC_ALL=C.UTF-8", "KUBECONFIG=" + filepath.Join(dir, "kubeconfig"), "CLUSTER=" + l.ClusterFile(),
	}}}
	for i, node := range status.Nodes {
		flags := "--audit-log-path=/var/log/audit/audit.log, --audit-policy-file=/var/log/audit/policy.yaml"
		if i == 2 {
			flags = "--secure-port=6443"
		}
		logs, manifests := filepath.Join(node.Root, "srv/audit"), filepath.Join(node.Root, "etc/kubernetes/manifests")
		c.run(fmt.Sprintf("mkdir -p %q %q && rm %q/tmp/etcd_snapshot_*", logs, manifests, node.Root))
		must(t, os.WriteFile(filepath.Join(logs, "policy.yaml"), []byte(auditPolicy), 0o600))
		must(t, os.WriteFile(filepath.Join(manifests, "kube-apiserver.yaml"), fmt.Appendf(nil, apiServerManifest, flags, logs), 0o600))
		c.logs = append(c.logs, logs)
	}
	node := status.Nodes[0]
	etcd, certs := fmt.Sprint("https://127.0.0.1:", node.ClientPort), filepath.Join(node.Root, "etc/ssl/etcd/ssl")
	ca, cert, key := certs+"/ca.pem", certs+"/admin-"+node.Name+".pem", certs+"/admin-"+node.Name+"-key.pem"
	c.etcdctl = fmt.Sprintf("%q --endpoints %s --cacert %q --cert %q --key %q", node.Root+"/opt/etcd/etcdctl", etcd, ca, cert, key)
	c.run(c.etcdctl + " del --prefix /registry/")

	port := labtest.FreePorts(t, 1)[0]
	c.writeCredentials(port)
	c.run(`printf '%s\n' alice-token,alice,2,system:masters bob-token,bob,3 >>tokens.csv`)
	c.start("kube-apiserver", "--etcd-servers="+etcd, "--etcd-cafile="+ca, "--etcd-certfile="+cert, "--etcd-keyfile="+key,
		"--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", fmt.Sprint("--secure-port=", port),
		"--cert-dir=.", "--token-auth-file=tokens.csv", "--authorization-mode=RBAC", "--service-cluster-ip-range=10.96.0.0/16",
		"--service-account-issuer=test", "--service-account-key-file=accounts.key", "--service-account-signing-key-file=accounts.key",
		"--audit-policy-file="+c.logs[0]+"/policy.yaml", "--audit-log-path="+c.logs[0]+"/audit.log", "--audit-log-maxsize=1", "--audit-log-compress")
	c.waitFor("kubectl get --raw /readyz")
	c.start("kube-controller-manager", "--kubeconfig=kubeconfig", "--secure-port=0", "--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=500",
		"--use-service-account-credentials", "--controllers=namespace,garbagecollector,deployment,replicaset,serviceaccount")
	return c
}
