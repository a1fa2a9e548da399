package planecheck

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/controlplane"
	"github.com/novatui/novatui/remote"
)

// renewable lists kubeadm's certificates outside etcd: the file, and the component that must restart to read a new one.
// `kubeadm certs renew` names each like its file without ".crt".
var renewable = []struct{ file, reader string }{
	{"pki/apiserver.crt", controlplane.APIServer},
	{"pki/apiserver-etcd-client.crt", controlplane.APIServer},
	{"pki/apiserver-kubelet-client.crt", controlplane.APIServer},
	{"pki/front-proxy-client.crt", controlplane.APIServer},
	{"kubernetes/controller-manager.conf", controlplane.ControllerManager},
	{"kubernetes/scheduler.conf", controlplane.Scheduler},
	{"kubernetes/admin.conf", ""},
	{superAdmin, ""},
}

// superAdmin is renewed with the others, but nothing fails while it alone has expired.
const superAdmin = "kubernetes/super-admin.conf"

// findExpired returns the certificate in a file, if it has expired.
func (n *node) findExpired(file string) (controlplane.Cert, bool) {
	c, ok := n.Cert(file)
	return c, ok && n.cluster.facts.Expired(n.host, etcdops.CertFacts{NotAfter: c.NotAfter})
}

func (f *Finding) citeCert(c controlplane.Cert) *Finding {
	return f.cite("certs", c.Path+": expired "+c.NotAfter.Format(time.RFC3339))
}

func (n *node) checkCerts() {
	if _, ok := n.Cert("pki/ca.crt"); !ok || !n.runsStaticPods() || n.cluster.operated() {
		return
	}
	n.layers[etcdops.LayerCertificates] = etcdops.ClaimWorking
	for _, file := range []string{"pki/ca.crt", "pki/front-proxy-ca.crt"} {
		if ca, expired := n.findExpired(file); expired {
			n.report(etcdops.LayerCertificates, "kube-cert-expired", "ca-expired", "path", ca.Path).citeCert(ca)
			n.explained = allComponents
			return
		}
	}
	n.checkLeafCerts()
	n.checkKubeletCert()
}

func (n *node) canSign() bool { return n.HasCAKey && n.host.Host.Kubeadm != "" }

func (n *node) checkLeafCerts() {
	var expired []controlplane.Cert
	var names, readers []string
	for _, r := range renewable {
		if c, ok := n.findExpired(r.file); ok && (r.file != superAdmin || len(expired) > 0) {
			expired, names = append(expired, c), append(names, strings.TrimSuffix(path.Base(r.file), ".crt"))
			if r.reader != "" && !slices.Contains(readers, r.reader) {
				readers = append(readers, r.reader)
			}
		}
	}
	admin, _ := n.Cert("kubernetes/admin.conf")
	home, homeExpired := n.findExpired(".kube/config")
	var copyAdmin []string
	if homeExpired && home.Subject == admin.Subject && home.Server == admin.Server {
		copyAdmin = []string{"cp -p " + remote.Quote(home.Path) + " " + remote.Quote(n.backupOf(home.Path)) + " && cp " + remote.Quote(admin.Path) + " " + remote.Quote(home.Path)}
	}
	if len(expired) == 0 {
		if copyAdmin != nil {
			n.report(etcdops.LayerCertificates, "kube-cert-expired", "home-expired", "path", home.Path).citeCert(home).fix(copyAdmin...)
		}
		return
	}
	f := n.report(etcdops.LayerCertificates, "kube-cert-expired", "certs-expired", "names", names)
	for _, c := range expired {
		f.citeCert(c)
	}
	n.explained = slices.Concat(n.explained, readers)
	if !n.canSign() {
		f.Do = []msg.Msg{msg.M("plane.no-ca-key")}
		return
	}
	dir := n.path("/etc/kubernetes")
	f.fix("cp -a " + remote.Quote(dir) + " " + remote.Quote(n.backupOf(dir)))
	// Without a kubeconfig kubeadm does not wait for an API server that is down. It takes all names from the old certificate.
	f.fix("for c in " + strings.Join(names, " ") + `; do kubeadm certs renew "$c" --kubeconfig /dev/null; done`).fix(copyAdmin...)
	if len(readers) > 0 {
		f.fix(restartContainers(readers...), restartKubelet)
	}
}

// restartContainers returns the command that stops the containers of components, which the kubelet then starts again.
func restartContainers(names ...string) string {
	return "crictl ps -q --name '^(" + strings.Join(names, "|") + ")$' | xargs -r crictl stop -t 5"
}

// findKubeletCert returns the kubelet's client certificate, if it has expired: the one embedded in its kubeconfig, or
// else the one that it rotates.
func (n *node) findKubeletCert() (controlplane.Cert, bool) {
	config, joined := n.Cert("kubernetes/kubelet.conf")
	if !joined || !config.NotAfter.IsZero() {
		return n.findExpired("kubernetes/kubelet.conf")
	}
	return n.findExpired("kubelet-client-current.pem")
}

func (n *node) kubeletCertExpired() bool {
	_, expired := n.findKubeletCert()
	return expired && !n.cluster.operated()
}

// plainURL matches a URL that is safe to put into a sed script.
var plainURL = regexp.MustCompile(`^https?://[\w.:\[\]-]+$`)

// checkKubeletCert gives the kubelet a bootstrap kubeconfig, with which it starts and requests a new certificate itself.
func (n *node) checkKubeletCert() {
	c, expired := n.findKubeletCert()
	if !expired {
		return
	}
	report := n.report
	if n.Kubelet.Down() {
		report = n.reportSupervisor
	}
	f := report(etcdops.LayerCertificates, "kubelet-cert-expired", "kubelet-cert").citeCert(c).
		citeLog("kubelet", grep(n.Details.KubeletLog, "expired", "bootstrap kubeconfig"))
	config, _ := n.Cert("kubernetes/kubelet.conf")
	if !n.canSign() || !strings.HasPrefix(c.Subject, "system:node:") || !plainURL.MatchString(config.Server) {
		f.Do = append(f.Do, msg.M("plane.no-ca-key"))
		return
	}
	// Without a configuration kubeadm asks the internet for the newest version of Kubernetes.
	f.fix("(umask 077; kubeadm config print init-defaults | kubeadm kubeconfig user --config /dev/stdin --org system:nodes --client-name "+remote.Quote(c.Subject)+" --validity-period 24h | sed "+
		remote.Quote("s#server: .*#server: "+config.Server+"#")+" > "+remote.Quote(n.path("/etc/kubernetes/bootstrap-kubelet.conf"))+")", restartKubelet)
}
