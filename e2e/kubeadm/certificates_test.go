//go:build e2e && linux

package kubeadm_test

// Expired certificates of the API server and of the kubeconfigs have one id, those that etcd uses another.
const anyCertificate = "cert-expired|kube-cert-expired"

// certificateRefused is what etcd sees of a client that rejects its expired certificate.
const certificateRefused = "cert-bad"

var yearPassed = expire(etcdCertificates, apiEtcdCertificate, apiCertificates, adminKubeconfigs, controllerKubeconfigs)

var certificateSituations = []situation{
	{
		name: "year-passed-1", nodes: 1,
		atBoot: []step{yearPassed}, then: []step{logged("etcd", "certificate")},
		symptom: noAPI,
		causes:  []cause{at(anyCertificate)}, effects: []cause{at(certificateRefused)},
		layers: map[string]string{node1: "certificates"},
	},
	{
		name: "year-passed-3", nodes: 3,
		atBoot: []step{yearPassed}, then: []step{logged("etcd", "certificate has expired|bad certificate")},
		symptom: noQuorum,
		causes:  []cause{at(anyCertificate)}, effects: []cause{at(certificateRefused)},
		layers: map[string]string{node1: "certificates", node2: "certificates", node3: "certificates"},
	},
	{
		name: "admin-conf-expired-1", nodes: 1,
		live:    []step{expire(adminKubeconfigs)},
		symptom: func(t truth) bool { return noAPI(t) && t.deploys },
		causes:  []cause{at("kube-cert-expired")}, layers: map[string]string{node1: "certificates"},
	},
	{
		name: "apiserver-etcd-client-expired-1", nodes: 1,
		atBoot: []step{expire(apiEtcdCertificate)}, then: []step{logged("etcd", "certificate has expired")},
		symptom: onlyKubernetesDown,
		causes:  []cause{at(anyCertificate)}, effects: []cause{at(certificateRefused)},
		layers: map[string]string{node1: "certificates"},
	},
	{
		name: "controller-confs-expired-1", nodes: 1,
		atBoot:  []step{expire(controllerKubeconfigs)},
		symptom: noDeploys,
		causes:  []cause{at("kube-cert-expired")}, layers: map[string]string{node1: "certificates"},
	},
	{
		name: "kubelet-certificate-expired-1", nodes: 1,
		atBoot: []step{expire(kubeletCertificate)}, then: []step{kubeletLogged("expired")},
		symptom: noQuorum,
		causes:  []cause{at("kubelet-cert-expired")}, effects: []cause{at("kubelet-down|" + etcdStopped)},
		layers: map[string]string{node1: "kubelet|certificates"},
	},
	{
		name: "year-passed-with-kubelet-1", nodes: 1,
		atBoot: []step{yearPassed, expire(kubeletCertificate)}, then: []step{kubeletLogged("expired")},
		symptom: noQuorum,
		causes:  []cause{at("kubelet-cert-expired")}, effects: []cause{at(anyCertificate + "|kubelet-down|" + etcdStopped)},
		layers: map[string]string{node1: "kubelet|certificates"},
	},
}
