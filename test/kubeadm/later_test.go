//go:build e2e && linux

package kubeadm_test

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/binary"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"
)

// A model wrote these incidents from excerpts of public reports, without sight of novatui. It chose the number of nodes.

var laterOnOneNode = []reported{
	// Turned on audit logging with a policy in a home folder, which the API server's pod does not mount. Taking the flags out fixed it.
	// https://github.com/kubernetes/website/issues/9760
	{name: "audit-policy-in-home-folder", steps: []step{
		on(`mkdir -p /home/ops
printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules: [{level: Metadata}]' >/home/ops/audit.yaml
add_flag kube-apiserver '--audit-policy-file=/home/ops/audit.yaml\n    - --audit-log-path=/var/log/api-audit.log'`),
		logged("kube-apiserver", "audit.yaml.*no such file"),
	}},

	// Wanted etcd's metrics for Prometheus and put them on the port that etcd's clients use. A port of their own fixed it.
	// https://github.com/kubernetes/kubeadm/issues/1973
	{name: "etcd-metrics-on-client-port", steps: []step{
		on(`address=$(sed -n 's/.*--advertise-address=//p' $manifests/kube-apiserver.yaml)
edit etcd "s#--listen-metrics-urls=.*#--listen-metrics-urls=http://$address:2379#"`),
		logged("etcd", "2379: bind: address already in use"),
	}},

	// A routine package upgrade brought a kubelet unit that needs a config.yaml which the node did not have. The file had to be made by hand.
	// https://github.com/kubernetes/kubernetes/issues/65562
	{name: "upgraded-kubelet-has-no-config", steps: []step{
		on(`rm /var/lib/kubelet/config.yaml`),
		powerCut(),
		kubeletLogged("failed to load [Kk]ubelet config file"),
	}},

	// With a newer containerd, the old list of mirrors met a config_path, and the CRI plugin no longer loaded. Dropping the list fixed it.
	// The lab's containerd needs both written out. https://github.com/killer-sh/cks-course-environment/issues/93
	{name: "upgraded-runtime-rejects-mirrors", steps: []step{
		on(`grep -q io.containerd.grpc.v1.cri /etc/containerd/config.toml
cat >>/etc/containerd/config.toml <<'end'

[plugins."io.containerd.grpc.v1.cri".registry]
  config_path = "/etc/containerd/certs.d"
[plugins."io.containerd.grpc.v1.cri".registry.mirrors."novatui.invalid"]
  endpoint = ["http://127.0.0.1:5000"]
end`),
		powerCut(),
		kubeletLogged("unknown service runtime.v1.RuntimeService"),
	}},

	// The cluster turned one year old without an upgrade, so all that kubeadm had issued ran out. The way back is to issue it anew and restart.
	// https://github.com/kubernetes/kubeadm/issues/581
	{name: "first-year-is-over", steps: []step{
		powerCut(laterExpire("pki/apiserver.crt", "pki/apiserver-kubelet-client.crt", "pki/apiserver-etcd-client.crt", "pki/front-proxy-client.crt",
			"pki/etcd/server.crt", "pki/etcd/peer.crt", "pki/etcd/healthcheck-client.crt",
			"admin.conf", "super-admin.conf", "controller-manager.conf", "scheduler.conf")),
		on(`cp /etc/kubernetes/admin.conf /root/.kube/config`),
		logged("kube-apiserver", "certificate has expired"),
	}},

	// The host of the machine lost power, and a record in etcd's log no longer matched its checksum. The database is whole, so etcd can be rebuilt from it.
	// https://github.com/etcd-io/etcd/issues/11220
	{name: "wal-checksum-after-power-cut", steps: []step{
		powerCut(laterDamageWAL),
		logged("etcd", "crc mismatch"),
	}},

	// On a machine without internet, containerd's settings named a pause image that was not there. Naming the one that was there fixed it.
	// https://github.com/kubernetes/kubeadm/issues/2801
	{name: "pause-image-not-on-the-node", steps: []step{
		on(`grep -q sandbox_image /etc/containerd/config.toml
sed -i 's#sandbox_image *=.*#sandbox_image = "127.0.0.1:5000/pause:3.6"#' /etc/containerd/config.toml`),
		powerCut(),
		kubeletLogged("failed to get sandbox image"),
	}},

	// The kubelet was told to read systemd-resolved's file, which the booted machine did not have, so no pod got a sandbox. A link to the real file fixed it.
	// https://github.com/kubernetes/kubeadm/issues/1124
	{name: "resolver-file-gone-after-boot", steps: []step{
		on(`systemctl disable -q systemd-resolved 2>/dev/null || true
sed -i '/^resolvConf:/d' /var/lib/kubelet/config.yaml
echo 'resolvConf: /run/systemd/resolve/resolv.conf' >>/var/lib/kubelet/config.yaml`),
		powerCut(),
		kubeletLogged("CreatePodSandbox.*resolve/resolv.conf"),
	}},

	// The only master got another address from DHCP, and all its files kept the old one. It worked again with the old address back.
	// https://github.com/kubernetes/kubernetes/issues/108453
	{name: "only-master-has-new-address", decision: "salvage", lasts: true, steps: []step{
		laterSetUpForFormerAddress,
		powerCut(),
		logged("etcd", "cannot assign requested address"),
	}},

	// The kubelet got the static CPU policy while its checkpoint still held the former one. Deleting the checkpoint fixed it.
	// https://github.com/scylladb/scylla-operator/issues/1265
	{name: "cpu-policy-against-checkpoint", steps: []step{
		on(`test -s /var/lib/kubelet/cpu_manager_state
printf '%s\n' 'cpuManagerPolicy: static' 'kubeReserved: {cpu: 100m}' >>/var/lib/kubelet/config.yaml`),
		powerCut(),
		kubeletLogged("differs from state checkpoint policy"),
	}},
}

var laterOnThreeNodes = []reported{
	// Gave the controller manager another range for pods while the nodes kept their parts of the old one. It runs again with the old range.
	// https://github.com/kubernetes/kubernetes/issues/50305
	{name: "pod-range-changed-under-nodes", isOnlyNamed: true, lasts: true, says: "rejects --cluster-cidr", steps: []step{
		on(`for i in 1 2 3; do kubectl patch node master-$i -p "{\"spec\":{\"podCIDR\":\"127.10.$i.0/24\"}}"; done`, node1),
		on(`add_flag kube-controller-manager '--allocate-node-cidrs=true\n    - --cluster-cidr=127.20.0.0/16'`),
		logged("kube-controller-manager", "out the range of cluster cidr"), until("ls /var/log/pods/*/kube-controller-manager/[2-9].log"),
	}},

	// Added OIDC login to the API server, with the provider's CA in a folder that the pod does not see. Taking the flags out fixed it.
	// https://github.com/kubernetes/kubernetes/issues/64206
	{name: "oidc-ca-outside-the-pod", steps: []step{
		on(`mkdir /etc/kubernetes/sso; cp /etc/kubernetes/pki/ca.crt /etc/kubernetes/sso/provider.pem
next='\n    - '
add_flag kube-apiserver "--oidc-issuer-url=https://127.0.0.1:5556$next--oidc-client-id=console$next--oidc-ca-file=/etc/kubernetes/sso/provider.pem"`),
		logged("kube-apiserver", "provider.pem.*no such file"),
	}},

	// After an upgrade the masters' kubelets did not know a feature gate in their extra arguments any more. Taking it out on each node fixed it.
	// https://github.com/aws/eks-anywhere/issues/8984
	{name: "upgraded-kubelet-lost-a-gate", steps: []step{
		on(`echo 'KUBELET_EXTRA_ARGS=--feature-gates=KubeletCredentialProviders=true' >/etc/default/kubelet; systemctl restart kubelet`),
		kubeletLogged("unrecognized feature gate"),
	}},

	// Deleted the API server's certificate to get one with another name in it, but ran a phase of kubeadm that makes none. The phase for certificates fixed it.
	// https://github.com/kontena/pharos-cluster/issues/434
	{name: "serving-certificate-deleted", steps: []step{
		on(`rm /etc/kubernetes/pki/apiserver.crt; kill_containers kube-apiserver`),
		logged("kube-apiserver", "apiserver.crt: no such file"),
		exited("kube-apiserver"),
	}},

	// Relied on kubeadm upgrade for renewal, which left out the logins of the scheduler and the controller manager. Here they have run out; renewing both fixes it.
	// https://github.com/kubernetes/kubeadm/issues/2752
	{name: "controllers-left-out-of-renewal", steps: []step{
		laterExpire("controller-manager.conf", "scheduler.conf"),
		on(`kill_containers 'kube-controller-manager|kube-scheduler'`),
		logged("kube-scheduler", "Unauthorized"),
		logged("kube-controller-manager", "Unauthorized"),
	}},

	// After a power failure one of three members could not open its database, and there was no backup. The way back is to add it anew to the other two.
	// https://github.com/etcd-io/etcd/issues/15834
	{name: "one-database-is-invalid", steps: []step{
		func(c *cluster) error { return c.PowerCut(node2) },
		func(c *cluster) error {
			return laterOverwrite(c.Path(node2, "/var/lib/etcd/member/snap/db"), 0, make([]byte, 2*os.Getpagesize()))
		},
		func(c *cluster) error { return c.Boot(c.ctx, node2) },
		logged("etcd", "invalid database", node2),
	}},

	// A newly generated config of containerd had the CRI plugin switched off. Emptying that list and restarting containerd and the kubelet fixed it.
	// https://github.com/containerd/containerd/issues/14121
	{name: "cri-plugin-switched-off", steps: []step{
		on(`grep -q io.containerd.grpc.v1.cri /etc/containerd/config.toml
sed -i -e '1i disabled_plugins = ["io.containerd.grpc.v1.cri"]' -e '/^disabled_plugins/d' /etc/containerd/config.toml`),
		powerCut(),
		kubeletLogged("unknown service runtime.v1.RuntimeService"),
	}},

	// The installer had started the kubelet without enabling it, so nothing came up after a reboot. Enabling and starting it fixed it.
	// https://github.com/supergiant/control/issues/949
	{name: "kubelet-never-enabled", steps: []step{
		on(`systemctl disable -q kubelet`),
		powerCut(),
		until(`systemctl is-system-running | grep -qE 'running|degraded'; [ "$(systemctl is-active kubelet)" = inactive ]`),
	}},

	// A master's machine was made anew under its old name, while etcd still counted it. The answer: remove the member and the Node, then join again.
	// https://github.com/kubernetes/kubernetes/issues/100677
	{name: "master-reimaged-under-its-name", steps: []step{
		on(`systemctl stop kubelet; kill_containers '.*'; crictl rmp -af >/dev/null
rm -rf /etc/kubernetes/* /var/lib/etcd/* /var/log/pods/* /var/lib/kubelet/{pki,config.yaml,instance-config.yaml,kubeadm-flags.env}
mkdir $manifests; systemctl start kubelet`, node3),
		kubeletLogged("failed to load [Kk]ubelet config file", node3),
	}},

	// The kubelets kept their certificates under /var/run, and a reboot emptied it. A lasting folder and a new login for each kubelet fixed it.
	// https://github.com/kubernetes/kubernetes/issues/53288
	{name: "kubelet-certificates-in-run", steps: []step{
		on(`systemctl stop kubelet; grep -q /var/lib/kubelet/pki /etc/kubernetes/kubelet.conf
mkdir -p /var/run/kubernetes; cp -L /var/lib/kubelet/pki/* /var/run/kubernetes; rm -r /var/lib/kubelet/pki
sed -i 's#/var/lib/kubelet/pki#/var/run/kubernetes#' /etc/kubernetes/kubelet.conf
echo 'KUBELET_EXTRA_ARGS=--cert-dir=/var/run/kubernetes' >/etc/default/kubelet`, node2, node3),
		powerCut(),
		kubeletLogged("unable to load bootstrap kubeconfig", node2, node3),
	}},
}

// laterSetUpForFormerAddress rewrites the first node as if kubeadm had set it up at another address of its subnet. The node keeps the one that the lab knows.
func laterSetUpForFormerAddress(c *cluster) error {
	now := c.Address(node1)
	former := now[:strings.LastIndex(now, ".")] + ".177"
	return on("now="+now+" former="+former+`
grep -qE '\s00..FFFF\s' /proc/net/route # The subnet is a /24 or wider, so the former address is in it.
systemctl stop kubelet; cd /etc/kubernetes
cat >/run/former.yaml <<end
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: {advertiseAddress: $former}
nodeRegistration: {name: master-1, criSocket: "unix:///run/containerd/containerd.sock"}
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: $(kubeadm version -o short)
end
rm pki/apiserver.{crt,key} pki/etcd/{server,peer}.{crt,key}
for name in apiserver etcd-server etcd-peer; do kubeadm init phase certs $name --config /run/former.yaml; done
sed -i "s/\b${now//./[.]}\b/$former/g" manifests/*.yaml ./*.conf /root/.kube/config`, node1)(c)
}

// laterExpire makes certificates and kubeconfigs below /etc/kubernetes end yesterday, on all nodes.
func laterExpire(files ...string) step {
	return func(c *cluster) error {
		for _, node := range c.Nodes() {
			for _, file := range files {
				if err := laterExpireFile(c.Path(node, "/etc/kubernetes"), file); err != nil {
					return fmt.Errorf("%s: expiring %s: %w", node, file, err)
				}
			}
		}
		return nil
	}
}

func laterExpireFile(dir, file string) error {
	path := filepath.Join(dir, file)
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if strings.HasSuffix(file, ".crt") {
		expired, err := laterExpired(dir, content)
		if err != nil {
			return err
		}
		return os.WriteFile(path, expired, 0o644)
	}
	match := regexp.MustCompile(`client-certificate-data: (\S+)`).FindStringSubmatch(string(content))
	if match == nil {
		return errors.New("no client certificate")
	}
	valid, err := base64.StdEncoding.DecodeString(match[1])
	if err != nil {
		return err
	}
	expired, err := laterExpired(dir, valid)
	if err != nil {
		return err
	}
	return os.WriteFile(path, []byte(strings.Replace(string(content), match[1], base64.StdEncoding.EncodeToString(expired), 1)), 0o600)
}

// laterExpired returns the same certificate from the same CA, with a year that ended yesterday.
func laterExpired(dir string, valid []byte) ([]byte, error) {
	block, _ := pem.Decode(valid)
	if block == nil {
		return nil, errors.New("no PEM")
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, err
	}
	name := map[string]string{"kubernetes": "ca", "etcd-ca": "etcd/ca", "front-proxy-ca": "front-proxy-ca"}[cert.Issuer.CommonName]
	ca, err := tls.LoadX509KeyPair(filepath.Join(dir, "pki", name+".crt"), filepath.Join(dir, "pki", name+".key"))
	if err != nil {
		return nil, err
	}
	cert.NotAfter = time.Now().AddDate(0, 0, -1)
	cert.NotBefore = cert.NotAfter.AddDate(-1, 0, 0)
	der, err := x509.CreateCertificate(rand.Reader, cert, ca.Leaf, cert.PublicKey, ca.PrivateKey)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), err
}

// laterDamageWAL changes one byte within a late record of the first node's log. Whole records follow it, so etcd cannot take it for a torn write.
func laterDamageWAL(c *cluster) error {
	files, _ := filepath.Glob(c.Path(node1, "/var/lib/etcd/member/wal") + "/*.wal")
	if len(files) == 0 {
		return errors.New("no WAL")
	}
	file := files[len(files)-1]
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var middles []int
	for offset := 0; offset+8 <= len(content); {
		frame := binary.LittleEndian.Uint64(content[offset:])
		size, padding := int(frame&(1<<56-1)), int(frame>>56&7)
		if size == 0 || offset+8+size > len(content) {
			break
		}
		if size > 100 {
			middles = append(middles, offset+8+size/2)
		}
		offset += 8 + size + padding
	}
	if len(middles) < 10 {
		return errors.New("too few records in the WAL")
	}
	middle := middles[len(middles)-10]
	return laterOverwrite(file, int64(middle), []byte{^content[middle]})
}

func laterOverwrite(path string, offset int64, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(content, offset)
	return errors.Join(err, file.Close())
}
