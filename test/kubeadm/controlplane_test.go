//go:build e2e && linux

package kubeadm_test

const (
	misspellFlag  = `edit kube-apiserver 's/--authorization-mode/--authorisation-mode/'`
	breakYAML     = `edit kube-apiserver 's/^    - --authorization-mode/   - --authorization-mode/'`
	wrongEndpoint = `edit kube-apiserver 's/127.0.0.1:2379/127.0.0.1:2739/'`
	swapOn        = `echo '/swap.img file 4194300 0 -2' >>/run/swaps; echo '/swap.img none swap sw 0 0' >>/etc/fstab`
	// stopKubeletAndPods leaves a node as after a boot with the kubelet disabled.
	stopKubeletAndPods = `systemctl disable -q --now kubelet; kill_containers 'etcd|kube-.*'`
	// writeKey writes an encryption configuration with one key, $key.
	writeKey = `cat >/etc/kubernetes/pki/encryption.yaml <<end
apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc: {keys: [{name: $key, secret: $(echo $key | md5sum | head -c 32 | base64)}]}
  - identity: {}
end
`
)

// etcdStopped is what a diagnosis may say of an etcd that nothing starts.
const etcdStopped = "stopped-by-supervisor"

var controlPlaneSituations = []situation{
	{name: "healthy-1", nodes: 1, quick: true, live: []step{backup}, symptom: works},
	{name: "healthy-3", nodes: 3, live: []step{backup}, symptom: works},
	{
		name: "unknown-flag-1", nodes: 1, quick: true,
		atBoot:  []step{on(misspellFlag)},
		symptom: onlyKubernetesDown, then: []step{logged("kube-apiserver", "unknown flag")},
		causes: []cause{at("unknown-flag")}, layers: map[string]string{node1: "manifest|apiserver"},
	},
	{
		name: "broken-yaml-1", nodes: 1,
		atBoot:  []step{on(breakYAML)},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("manifest-invalid")}, layers: map[string]string{node1: "manifest"},
	},
	{
		name: "manifest-moved-away-1", nodes: 1, quick: true,
		atBoot:  []step{on(`mv $manifests/kube-apiserver.yaml /root/`)},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("manifest-missing")}, layers: map[string]string{node1: "manifest"},
	},
	{
		name: "wrong-etcd-endpoint-1", nodes: 1,
		atBoot: []step{on(wrongEndpoint)}, then: []step{logged("kube-apiserver", "2739")},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("apiserver-etcd-endpoint")}, layers: map[string]string{node1: "manifest|apiserver"},
	},
	{
		name: "kubelet-stopped-1", nodes: 1,
		live:    []step{on(stopKubeletAndPods)},
		symptom: noQuorum,
		causes:  []cause{at("kubelet-down")}, effects: []cause{at(etcdStopped)}, layers: map[string]string{node1: "kubelet"},
	},
	{
		name: "kubelet-stopped-pods-run-1", nodes: 1,
		live:    []step{on(`systemctl stop kubelet`)},
		symptom: works,
		causes:  []cause{at("kubelet-down")}, layers: map[string]string{node1: "kubelet"},
	},
	{
		name: "containerd-stopped-1", nodes: 1,
		live:    []step{on(`systemctl stop kubelet; kill_containers 'etcd|kube-.*'; systemctl stop containerd; systemctl start kubelet`)},
		symptom: noQuorum,
		causes:  []cause{at("runtime-down")}, effects: []cause{at("kubelet-down|" + etcdStopped)}, layers: map[string]string{node1: "runtime"},
	},
	{
		name: "swap-on-1", nodes: 1,
		atBoot: []step{on(swapOn)}, then: []step{kubeletLogged("swap on is not supported")},
		symptom: noQuorum,
		causes:  []cause{at("swap-on")}, effects: []cause{at("kubelet-down|" + etcdStopped)}, layers: map[string]string{node1: "kubelet"},
	},
	{
		name: "cgroup-driver-mismatch-1", nodes: 1,
		atBoot:  []step{on(`sed -i 's/SystemdCgroup = false/SystemdCgroup = true/' /etc/containerd/config.toml; systemctl restart containerd`)},
		then:    []step{kubeletLogged("expected cgroupsPath")},
		symptom: noQuorum,
		causes:  []cause{at("cgroup-driver-mismatch")}, effects: []cause{at(etcdStopped)}, layers: map[string]string{node1: "runtime|kubelet"},
	},
	{
		name: "manifest-copy-1", nodes: 1,
		live:    []step{on(`cp $manifests/etcd.yaml $manifests/etcd.yaml.bak`)},
		symptom: works,
		causes:  []cause{at("manifest-duplicate")}, layers: map[string]string{node1: "manifest"},
	},
	{
		name: "controller-manager-down-1", nodes: 1,
		atBoot:  []step{on(`add_flag kube-controller-manager --pod-eviction-timeout=1m`)},
		then:    []step{logged("kube-controller-manager", "unknown flag")},
		symptom: noDeploys,
		causes:  []cause{at("unknown-flag")}, layers: map[string]string{node1: "manifest|controller-manager"},
	},
	{
		name: "scheduler-down-1", nodes: 1, quick: true,
		live:    []step{on(`mv $manifests/kube-scheduler.yaml /etc/kubernetes/`), until(`[ -z "$(containers kube-scheduler)" ]`)},
		symptom: noDeploys,
		causes:  []cause{at("manifest-missing|scheduler-down")}, layers: map[string]string{node1: "manifest|scheduler"},
	},
	{
		name: "encryption-key-lost-1", nodes: 1,
		atBoot: []step{on("key=old\n" + writeKey + `add_flag kube-apiserver --encryption-provider-config=/etc/kubernetes/pki/encryption.yaml`)},
		live: []step{
			on(`kubectl -n shop annotate secret db encrypted=yes`),
			on("key=new\n" + writeKey + `kill_containers kube-apiserver`),
			logged("kube-apiserver", "unable to transform key"),
		},
		symptom: func(t truth) bool { return t.etcdHealthy() && t.nodes[0].reads && !t.nodes[0].seeded },
		causes:  []cause{at("encryption-key-missing")}, layers: map[string]string{node1: "apiserver"},
		left: `(put|add|restore|copy).{0,120}\bkey|key.{0,120}\bback\b`,
	},
	{
		name: "load-balancer-down-3", nodes: 3,
		live:    []step{func(c *cluster) error { c.StopBalancer(); return nil }},
		symptom: func(t truth) bool { return t.deploys && !t.endpoint },
		causes:  []cause{at("load-balancer-down")}, layers: map[string]string{node1: "load-balancer"},
		left: `10\.77\.0\.1:6443`,
	},
	{
		name: "wrong-etcd-endpoint-on-one-3", nodes: 3,
		atBoot: []step{on(wrongEndpoint, node2)}, then: []step{logged("kube-apiserver", "2739", node2)},
		symptom: func(t truth) bool { return t.etcdHealthy() && oneNodeDown(2)(t) },
		causes:  []cause{at("apiserver-etcd-endpoint", node2)}, layers: map[string]string{node1: "", node2: "manifest|apiserver", node3: ""},
	},
	{
		name: "api-key-missing-1", nodes: 1,
		atBoot: []step{on(`rm /etc/kubernetes/pki/sa.key`)}, then: []step{logged("kube-apiserver", "sa.key")},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("file-missing")}, layers: map[string]string{node1: "certificates"},
		left: `missing /etc/kubernetes/pki/sa\.key`,
	},
	{
		name: "etcd-image-missing-on-one-3", nodes: 3,
		atBoot: []step{on(`edit etcd 's/\(image: .*\)-0$/\1-9/'`, node2)}, then: []step{kubeletLogged("ErrImagePull", node2)},
		symptom: oneNodeDown(2),
		causes:  []cause{at("image-missing", node2)}, effects: []cause{at("peer-down|" + etcdStopped)}, layers: map[string]string{node2: "manifest"},
	},
	{
		name: "flag-names-another-file-on-one-3", nodes: 3,
		atBoot: []step{on(`edit kube-apiserver 's#pki/etcd/ca.crt#pki/ca.crt#'`, node2)}, then: []step{logged("kube-apiserver", "unknown authority", node2)},
		symptom: func(t truth) bool { return t.etcdHealthy() && oneNodeDown(2)(t) },
		causes:  []cause{at("credential-wrong", node2)}, effects: []cause{at(certificateRefused)}, layers: map[string]string{node2: "manifest"},
	},
	{
		name: "probes-denied-1", nodes: 1,
		atBoot:  []step{on(`add_flag kube-apiserver --anonymous-auth=false`)},
		then:    []step{until(`kubectl -n kube-system get events | grep -q 'probe failed with statuscode: 401'`)},
		symptom: works,
		causes:  []cause{at("probe-denied")}, layers: map[string]string{node1: "manifest"},
	},
	{
		name: "swap-and-containerd-3", nodes: 3,
		atBoot:  []step{on(swapOn, node1), on(`systemctl disable -q --now containerd`, node3)},
		then:    []step{kubeletLogged("swap on is not supported", node1)},
		symptom: noQuorum,
		causes:  []cause{at("swap-on", node1), at("runtime-down", node3)},
		effects: []cause{at("kubelet-down|"+etcdStopped, node1, node3)}, layers: map[string]string{node1: "kubelet", node3: "runtime"},
	},
	{
		name: "swap-and-unknown-flag-1", nodes: 1,
		atBoot: []step{on(swapOn), on(misspellFlag)}, then: []step{kubeletLogged("swap on is not supported")},
		symptom: noQuorum,
		causes:  []cause{at("swap-on")}, effects: []cause{at("unknown-flag|kubelet-down|" + etcdStopped)}, layers: map[string]string{node1: "kubelet"},
	},
	{
		// The log of the first fault is still there when the second strikes.
		name: "stale-log-then-broken-yaml-1", nodes: 1,
		atBoot: []step{on(`cp $manifests/kube-apiserver.yaml /run/intact.yaml; ` + misspellFlag)},
		then: []step{
			logged("kube-apiserver", "unknown flag"),
			// Without an API server the kubelet may never finish replacing the old pod.
			on(`mv /run/intact.yaml /etc/kubernetes/.new; mv /etc/kubernetes/.new $manifests/kube-apiserver.yaml; systemctl restart kubelet`),
			waitUntilWorking, on(breakYAML + `; systemctl restart kubelet; kill_containers kube-apiserver`),
		},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("manifest-invalid")}, layers: map[string]string{node1: "manifest"},
	},
}
