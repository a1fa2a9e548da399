//go:build e2e && linux

package kubeadm_test

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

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
	{
		name: "year-passed-with-kubelet-3", nodes: 3,
		atBoot: []step{yearPassed, expire(kubeletCertificate)}, then: []step{kubeletLogged("expired")},
		symptom: noQuorum,
		causes:  []cause{at("kubelet-cert-expired")}, effects: []cause{at(anyCertificate + "|kubelet-down|" + etcdStopped)},
	},
	{
		name: "renew-killed-1", nodes: 1,
		atBoot: []step{yearPassed, on(embedKubeletCertificate), expire(map[string]string{kubeletLogin: "ca"})},
		then: []step{
			kubeletLogged("expired"),
			renewKilledAt("cert-peer/", "kube-certs/", "reload-kubelet/", "kube-call/"), waitUntilWorking,
		},
		symptom: works,
	},
	{
		// The diagnosis that follows the rollback recommends the renewal again.
		name: "renew-rolled-back-3", nodes: 3,
		atBoot: []step{expireIn(10*24*time.Hour, etcdCertificates, apiEtcdCertificate, apiCertificates, adminKubeconfigs, controllerKubeconfigs)},
		live: []step{
			on(sumCredentials + " >/root/sums"), warnsOfExpiry,
			renewKilledAt("reload-kube-apiserver/" + node2), rollBack, on("sha256sum --check /root/sums"), waitUntilWorking,
		},
		symptom: works,
	},
	{
		name: "etcd-certificates-lost-on-one-3", nodes: 3,
		atBoot: []step{on("mv "+pkiDir+"etcd /root/lost", node2)}, then: []step{logged("etcd", "no such file", node2)},
		symptom: oneNodeDown(2),
		causes:  []cause{at("file-missing", node2)}, effects: []cause{at("peer-down|" + certificateRefused)}, layers: map[string]string{node2: "certificates"},
	},
	{
		name: "apiserver-certificates-wrong-1", nodes: 1,
		atBoot:  []step{on("cd " + pkiDir + "; rm apiserver.crt; for e in crt key; do cp front-proxy-client.$e apiserver-etcd-client.$e; done")},
		then:    []step{logged("kube-apiserver", "apiserver.crt")},
		symptom: onlyKubernetesDown,
		causes:  []cause{at("file-missing"), at("credential-wrong")}, effects: []cause{at(certificateRefused)}, layers: map[string]string{node1: "certificates"},
	},
	{
		name: "kubeconfig-regenerated-1", nodes: 1,
		atBoot: []step{on(`sed -i /client-key-data/d /etc/kubernetes/scheduler.conf`)},
		then: []step{
			logged("kube-scheduler", "client-key"), runAdvice("", `cp -p .*`),
			runAdvice("mv /etc/kubernetes/scheduler.conf /root; ", `kubeadm init phase kubeconfig .*`), on(`systemctl restart kubelet`), waitUntilWorking,
		},
		symptom: works,
	},
	{
		name: "ca-expired-1", nodes: 1,
		atBoot:  []step{yearPassed, expire(clusterCA)},
		then:    []step{logged("etcd", "certificate"), refusesRenewal("Rotate the CA by hand")},
		symptom: noAPI,
		causes:  []cause{at("kube-cert-expired")}, effects: []cause{at(anyCertificate + "|" + certificateRefused)},
		left: "Create a new CA",
	},
	{
		name: "external-ca-1", nodes: 1,
		// kubeadm leaves these flags empty for an external CA. With them, the controller manager would not start again.
		atBoot:  []step{on(`sed -i -E 's/(--cluster-signing-(cert|key)-file=).*/\1/' /etc/kubernetes/manifests/kube-controller-manager.yaml`)},
		live:    []step{expire(adminKubeconfigs), on("mv " + pkiDir + "ca.key /root"), refusesRenewal("The CA is external")},
		symptom: noAPI,
		causes:  []cause{at("kube-cert-expired")}, layers: map[string]string{node1: "certificates"},
		left: "kubeadm certs generate-csr",
	},
}

const kubeletLogin = "/etc/kubernetes/kubelet.conf"

// embedKubeletCertificate leaves kubelet.conf as kubeadm init did before 1.17, and as many guides to a renewal do.
const embedKubeletCertificate = `pem=/var/lib/kubelet/pki/kubelet-client-current.pem
sed -i -e "s#client-certificate: .*#client-certificate-data: $(sed -n '/BEGIN CERT/,/END CERT/p' $pem | base64 -w0)#" \
	-e "s#client-key: .*#client-key-data: $(sed -n '/BEGIN.*KEY/,/END.*KEY/p' $pem | base64 -w0)#" ` + kubeletLogin

const sumCredentials = `sha256sum $(find /etc/kubernetes -name '*.crt' -o -name '*.key' -o -name '*.conf') /root/.kube/config`

// storedSecret matches a private key, as PEM or in base64, and etcd's password. Plans and journals hold the text of
// credentials.sh, which has the bare words of secretInLog in its own patterns.
const storedSecret = `PRIVATE KEY-----($|[^/])|(UFJJVkFURSBLRVk|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW)[A-Za-z0-9+/]{20}|` + etcdPassword

// expectOutput runs a script as the operator, and fails the test unless its output matches.
func (c *cluster) expectOutput(script, pattern string) {
	out, _ := c.operate(script)
	c.note("$ %s\n%s", script, out)
	if !regexp.MustCompile(pattern).MatchString(unwrap(out)) {
		c.t.Errorf("%s: the output does not match %s", script, pattern)
	}
}

func (c *cluster) planRenewal() string {
	return "novatui plan renew --out renew.json --node " + strings.Join(c.Nodes(), " --node ")
}

func warnsOfExpiry(c *cluster) error {
	c.expectOutput("novatui diagnose", `Kubernetes certificates on .* start to expire on .* admin\.conf`)
	return nil
}

// refusesRenewal requires a refusal that has the steps to take, and changes nothing.
func refusesRenewal(steps string) step {
	return func(c *cluster) error {
		if err := c.onNodes(nil, sumCredentials+" >/root/sums"); err != nil {
			return err
		}
		c.expectOutput(c.planRenewal()+" && novatui apply renew.json; echo status $?", steps+`.* 1\. .* status 3$`)
		return c.onNodes(nil, "sha256sum --check /root/sums")
	}
}

// killAtStep runs a command of novatui, and kills it at the first event of a step.
const killAtStep = `%s -o json --debug >events.json & pid=$!
until grep -q '"step":"%s' events.json; do kill -0 $pid || exit; sleep 0.05; done
kill -9 $pid; wait $pid; echo status $?`

// renewKilledAt renews, kills novatui in each of the steps whose IDs begin so, and resumes. No private key may reach the
// operator's files, or the copies of the run on the nodes.
func renewKilledAt(steps ...string) step {
	return func(c *cluster) error {
		c.expectOutput(c.planRenewal(), "novatui apply")
		command := "novatui apply renew.json"
		for _, id := range steps {
			c.expectOutput(fmt.Sprintf(killAtStep, command, id), "status 137$")
			command = "novatui resume"
		}
		c.expectOutput("novatui resume --debug; echo status $?", `Your own kubeconfig is stale.* status 0$`)
		search := "grep -rlE '" + storedSecret + "' "
		c.expectOutput(search+"state renew.json events.json; echo status $?", "^status 1$")
		return c.onNodes(nil, "if "+search+"--exclude-dir bin /var/lib/novatui; then exit 1; fi")
	}
}

func rollBack(c *cluster) error {
	c.expectOutput(`novatui rollback "$(ls state/novatui/runs | tail -n 1)"; echo status $?`, "status 0$")
	return nil
}

// runAdvice runs a command that the diagnosis has within a sentence, where following the screen would not.
func runAdvice(before, pattern string) step {
	return func(c *cluster) error {
		screen := c.readScreen()
		command := regexp.MustCompile(pattern).FindString(screen)
		if command == "" {
			return fmt.Errorf("no %s on the screen:\n%s", pattern, screen)
		}
		return c.onNodes(nil, before+command)
	}
}
