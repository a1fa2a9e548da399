//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

func untilDenied(request string) step { return until(request + ` 2>&1 | grep 'denied request'`) }

// housePolicy admits the cluster's own objects, and none of novatui's dry runs.
const housePolicy = `apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: house}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: default}}
    resourceRules: [{operations: [CREATE], apiGroups: ["", apps], apiVersions: [v1], resources: [configmaps, deployments, pods]}]
  validations:
  - expression: "has(object.metadata.labels) && 'app' in object.metadata.labels && object.metadata.labels.app.startsWith('probe')"
    message: unknown app, ask the platform team
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: house}
spec: {policyName: house, validationActions: [Deny]}`

const (
	createForeignPod     = `kubectl run foreign --image=foreign --dry-run=server`
	createOwnedConfigMap = `echo '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"owned","labels":{"app":"probe"}}}' | kubectl create -f -`
)

// tightQuota has no room for another ConfigMap or for novatui's Pod, but has for Pods with the default limit.
const tightQuota = `apiVersion: v1
kind: ResourceQuota
metadata: {name: tight}
spec: {hard: {configmaps: "1", limits.cpu: 90m}}
---
apiVersion: v1
kind: LimitRange
metadata: {name: small}
spec: {limits: [{type: Container, default: {cpu: 1m}}]}`

// stopControlPlane leaves kubeadm's settings in /root/cluster.yaml. It removes the pods, so that their next start is no crash.
const stopControlPlane = readSettings + stopPods

const (
	readSettings = "kubectl -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' >/root/cluster.yaml\n"
	stopPods     = "systemctl stop kubelet; kill_containers 'kube-.*'; crictl rmp -af\n"
)

// replaceSettings replaces whole sections of /root/cluster.yaml. The manifests are then kubeadm's own work.
func replaceSettings(sections, text string) string {
	return `awk '/^[^ ]/ { skip = /^(` + sections + `):/ } !skip' /root/cluster.yaml >/root/kubeadm.yaml
cat >>/root/kubeadm.yaml <<end
` + text + `
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $(sed -n 's/.*--advertise-address=//p' $manifests/kube-apiserver.yaml)}
nodeRegistration: {criSocket: "unix:///run/containerd/containerd.sock"}
end
`
}

var useExtraArgs = replaceSettings("etcd|apiServer", `etcd:
  local:
    imageTag: $(sed -n 's/ *imageTag: //p' /root/cluster.yaml)
    dataDir: /srv/kube/etcd-data
    extraArgs:
    - {name: quota-backend-bytes, value: "8589934592"}
    - {name: heartbeat-interval, value: "250"}
    - {name: election-timeout, value: "2500"}
    - {name: auto-compaction-retention, value: "8"}
    - {name: listen-metrics-urls, value: "http://0.0.0.0:2381"}
    - {name: tls-min-version, value: TLS1.3}
apiServer:
  extraArgs:
  - {name: profiling, value: "false"}
  - {name: enable-admission-plugins, value: "NodeRestriction,AlwaysPullImages"}
  - {name: tls-min-version, value: VersionTLS13}
  - {name: audit-policy-file, value: /etc/audit/policy.yaml}
  - {name: audit-log-path, value: /var/log/audit/kube.log}
  - {name: service-account-issuer, value: "https://issuer.invalid"}
  - {name: service-account-issuer, value: "https://kubernetes.default.svc.cluster.local"}
  extraVolumes:
  - {name: policy, hostPath: /srv/kube/audit.yaml, mountPath: /etc/audit/policy.yaml, readOnly: true, pathType: File}
  - {name: audit, hostPath: /srv/kube/log, mountPath: /var/log/audit, pathType: DirectoryOrCreate}`) + `
install -d -m 700 /srv/kube/etcd-data; mv /var/lib/etcd/member /srv/kube/etcd-data
printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules: [{level: Metadata, verbs: [create]}]' >/srv/kube/audit.yaml
kubeadm init phase etcd local --config /root/kubeadm.yaml
kubeadm init phase control-plane apiserver --config /root/kubeadm.yaml
systemctl start kubelet`

const proveExtraArgs = `[ -s /srv/kube/log/kube.log ]; [ ! -e /var/lib/etcd/member ]
grep -a -- --data-dir=/srv/kube/etcd-data /proc/"$(pidof etcd)"/cmdline`

// defineEtcdctl runs the etcdctl that lies beside the running etcd.
const defineEtcdctl = `etcdctl() {
	pki=/etc/kubernetes/pki/etcd
	/proc/"$(pidof etcd)"/root/usr/local/bin/etcdctl --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key "$@"
}
`

// haproxyConfig passes TLS through and checks each API server, as is usual in front of kubeadm.
const haproxyConfig = `global
  maxconn 400
defaults
  mode tcp
  timeout connect 5s
  timeout client 35s
  timeout server 35s
listen apiserver
  bind %s
  balance roundrobin
  option httpchk GET /healthz
  default-server check check-ssl verify none
`

// startHAProxy puts HAProxy in the place of the harness's load balancer. It runs until the cluster is taken down.
func startHAProxy(c *cluster) error {
	endpoint, err := c.shell(node1, `sed -n 's#.*server: https://##p' `+adminLogin)
	if err != nil {
		return err
	}
	config := fmt.Sprintf(haproxyConfig, strings.TrimSpace(endpoint))
	for _, node := range c.Nodes() {
		config += fmt.Sprintf("  server %s %s:6443\n", node, c.Address(node))
	}
	haproxy := c.Operate(c.ctx, "haproxy", "-db", "-f", "haproxy.cfg")
	if err := os.WriteFile(filepath.Join(haproxy.Dir, "haproxy.cfg"), []byte(config), 0o600); err != nil {
		return err
	}
	if out, err := c.operate("haproxy -c -f haproxy.cfg"); err != nil {
		return fmt.Errorf("HAProxy's config: %w: %s", err, out)
	}
	c.StopBalancer()
	if err := haproxy.Start(); err != nil {
		return err
	}
	go haproxy.Wait() // The end of the context kills it.
	return nil
}

// newNodeName differs from the old one, or the other members' --initial-cluster would still be right.
const newNodeName = "master-4"

// replaceSecondNode resets a node and joins it under a new name, which the operator also writes into the cluster file.
func replaceSecondNode(c *cluster) error {
	return c.runSteps(on(`kubeadm reset --force`, node2), on(`kubectl delete node `+node2, node1), joinAs(node2, newNodeName),
		operatorRuns(`sed -i 's/name: `+node2+`,/name: `+newNodeName+`,/' novatui.yaml`))
}

// joinAs makes a blank node a part of the first node's control plane.
func joinAs(node, name string) step {
	const key = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
	return func(c *cluster) error {
		join, err := c.shell(node1, `set -e
kubeadm init phase upload-certs --upload-certs --certificate-key `+key+` >/root/replace.log 2>&1 || { cat /root/replace.log; exit 1; }
kubeadm token create --print-join-command 2>/dev/null`)
		if err != nil {
			return fmt.Errorf("preparing the join: %w: %s", err, join)
		}
		return c.onNodes([]string{node}, fmt.Sprintf("%s --control-plane --certificate-key %s --node-name %s --skip-phases=preflight",
			strings.TrimSpace(join), key, name))
	}
}

const proveStaleMembers = defineEtcdctl + `grep -- '--initial-cluster=.*` + node2 + `=' $manifests/etcd.yaml
members=$(etcdctl member list); echo "$members"
[ "$(echo "$members" | grep -c ', started, master-[134], .*false$')" = 3 ]`

// installEtcdUnit gives the static pod's binaries and flags to a unit.
const installEtcdUnit = `cp /proc/"$(pidof etcd)"/root/usr/local/bin/etcd* /usr/local/bin
cat >/etc/systemd/system/etcd.service <<end
[Service]
Type=notify
ExecStart=/usr/local/bin/etcd $(sed -n 's/^    - --/--/p' $manifests/etcd.yaml | tr '\n' ' ')
Restart=always
[Install]
WantedBy=multi-user.target
end
systemctl daemon-reload
`

// useExternalEtcd has kubeadm write an API server that uses the members on some nodes.
func (c *cluster) useExternalEtcd(members ...string) string {
	var endpoints []string
	for _, node := range members {
		endpoints = append(endpoints, `"https://`+c.Address(node)+`:2379"`)
	}
	return replaceSettings("etcd", `etcd:
  external:
    endpoints: [`+strings.Join(endpoints, ", ")+`]
    caFile: `+pkiDir+`etcd/ca.crt
    certFile: `+pkiDir+`apiserver-etcd-client.crt
    keyFile: `+pkiDir+`apiserver-etcd-client.key`) + "kubeadm init phase control-plane apiserver --config /root/kubeadm.yaml\n"
}

// moveEtcdToUnits leaves what kubeadm calls an external etcd, on the same machines, unless that is there already.
func moveEtcdToUnits(c *cluster) error {
	proof := on(`[ -z "$(containers etcd)" ]; systemctl is-active etcd`)
	if proof(c) == nil {
		return nil
	}
	return c.runSteps(on(readSettings+installEtcdUnit), on(stopPods+c.useExternalEtcd(c.Nodes()...)+`rm $manifests/etcd.yaml
systemctl enable -q --now etcd
systemctl start kubelet`), waitUntilSettled, proof)
}

// splitMachines takes etcd off the first node, and Kubernetes off the others.
func splitMachines(c *cluster) error {
	return c.runSteps(
		on(stopPods+`systemctl disable -q --now kubelet containerd
find /etc/kubernetes -type f ! -path '*/pki/etcd/*' -delete
rm -rf /root/.kube /var/lib/kubelet/* /usr/bin/kube* /usr/bin/crictl /etc/systemd/system/kubelet.service* /lib/systemd/system/containerd.service
systemctl daemon-reload`, node2, node3),
		until(`kubectl delete node --ignore-not-found `+node2+` `+node3, node1),
		until(defineEtcdctl+`etcdctl member remove "$(etcdctl member list | grep `+node1+` | cut -d, -f1)"`, node2),
		on(stopPods+c.useExternalEtcd(node2, node3)+`systemctl disable -q --now etcd
rm -r /etc/systemd/system/etcd.service /usr/local/bin/etcd* /var/lib/etcd/member
systemctl daemon-reload; systemctl reset-failed
# A machine that never ran etcd has no log of its removal.
journalctl --rotate; rm -f /var/log/journal/*/*@* /run/log/journal/*/*@*
systemctl start kubelet`, node1),
	)
}
