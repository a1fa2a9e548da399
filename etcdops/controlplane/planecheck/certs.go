package planecheck

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/remote"
)

// renewable lists kubeadm's certificates outside etcd: the file, and the component that must restart to read a new one.
// `kubeadm certs renew` names each like its file without ".crt".
var renewable = []struct{ file, reader string }{
	{"pki/apiserver.crt", controlplane.APIServer},
	{"pki/apiserver-etcd-client.crt", controlplane.APIServer},
	{"pki/apiserver-kubelet-client.crt", controlplane.APIServer},
	{frontProxyClient, controlplane.APIServer},
	{"kubernetes/controller-manager.conf", controlplane.ControllerManager},
	{"kubernetes/scheduler.conf", controlplane.Scheduler},
	{adminConfig, ""},
	{superAdmin, ""},
}

// The ends of the paths of some certificates.
const (
	clusterCA        = "pki/ca.crt"
	frontProxyCA     = "pki/front-proxy-ca.crt"
	frontProxyClient = "pki/front-proxy-client.crt"
	adminConfig      = "kubernetes/admin.conf"
	homeConfig       = ".kube/config"
	kubeletConfig    = "kubernetes/kubelet.conf"
	kubeletRotated   = "kubelet-client-current.pem"
	// superAdmin is renewed with the others, but nothing fails while it alone has expired.
	superAdmin = "kubernetes/super-admin.conf"
)

func describeExpiry(c controlplane.Cert) msg.Msg {
	return msg.M("evidence.expired", "path", c.Path, "time", c.NotAfter.Format(time.RFC3339))
}

// hasKubeadmCerts reports whether the node's control plane uses certificates in kubeadm's layout.
func (n *node) hasKubeadmCerts() bool {
	_, ok := n.Cert(clusterCA)
	return ok && n.probed && n.runsStaticPods() && !n.cluster.operated()
}

// certCheck evaluates the expiry of the certificates.
type certCheck struct{ *node }

func (n certCheck) checkCerts() {
	if !n.hasKubeadmCerts() {
		return
	}
	n.layers[etcdops.LayerCertificates] = etcdops.ClaimUnknown
	if slices.Contains(n.cluster.invariants.Verified, n.Name) {
		n.layers[etcdops.LayerCertificates] = etcdops.ClaimWorking
	}
	first := len(n.causes)
	if ca, expired := n.certs.findExpiredCA(); expired {
		n.report(etcdops.LayerCertificates, "kube-cert-expired", "ca-expired", "path", ca.Path).CiteWords("certs", describeExpiry(ca)).Stops = allComponents
	} else {
		n.checkLeafCerts()
		n.checkKubeletCert()
	}
	for i := first; i < len(n.causes); i++ {
		n.causes[i].Renewable = true
	}
}

// kubeadmName returns the name of a file's certificate in `kubeadm certs renew`.
func kubeadmName(file string) string { return strings.TrimSuffix(path.Base(file), ".crt") }

func (n certCheck) checkLeafCerts() {
	var expired []controlplane.Cert
	var names, readers, stopped []string
	for _, r := range renewable {
		if c, ok := n.certs.findExpired(r.file); ok && (r.file != superAdmin || len(expired) > 0) {
			expired, names = append(expired, c), append(names, kubeadmName(r.file))
			if r.reader != "" && !slices.Contains(readers, r.reader) {
				readers = append(readers, r.reader)
			}
			// The API server serves without these two, so they explain no crash.
			if r.reader != "" && r.file != frontProxyClient && kubeadmName(r.file) != kubeletClientLeaf {
				stopped = append(stopped, r.reader)
			}
		}
	}
	if len(expired) == 0 {
		return
	}
	f := n.report(etcdops.LayerCertificates, "kube-cert-expired", "certs-expired", "names", names)
	for _, c := range expired {
		f.CiteWords("certs", describeExpiry(c))
	}
	f.Stops = stopped
	if steps := n.certs.explainNoSigner(names...); !steps.Zero() {
		f.Do = []msg.Msg{steps}
		return
	}
	dir := n.path("/etc/kubernetes")
	f.AddCommands("cp -a " + remote.Quote(dir) + " " + remote.Quote(n.fixes.backupOf(dir)))
	// Without a kubeconfig kubeadm does not wait for an API server that is down. It takes all names from the old certificate.
	f.AddCommands("for c in " + strings.Join(names, " ") + `; do kubeadm certs renew "$c" --kubeconfig /dev/null; done`)
	if line, stale := n.refreshHomeCopy(); stale {
		f.AddCommands(line)
	}
	if len(readers) > 0 {
		f.AddCommands(restartPods(readers...).FormatLines("")...).AddCommands(restartKubelet.FormatLines("")...)
	}
}

func (n *node) kubeletCertExpired() bool {
	_, expired := n.certs.findExpired(n.certs.kubeletCertFile())
	return expired && !n.cluster.operated()
}

// plainURL matches a URL that is safe to put into a sed script.
var plainURL = regexp.MustCompile(`^https?://[\w.:\[\]-]+$`)

// checkKubeletCert gives the kubelet a bootstrap kubeconfig, with which it starts and requests a new certificate itself.
func (n certCheck) checkKubeletCert() {
	c, expired := n.certs.findExpired(n.certs.kubeletCertFile())
	if !expired {
		return
	}
	report := n.report
	if n.Kubelet.Down() {
		report = n.reportSupervisor
	}
	f := report(etcdops.LayerCertificates, "kubelet-cert-expired", "kubelet-cert").CiteWords("certs", describeExpiry(c)).
		CiteLog("kubelet", findSign(n.Details.KubeletLog, logrules.KubeletCertInvalid))
	if steps := n.certs.explainNoSigner(kubelet); !steps.Zero() {
		f.Do = append(f.Do, steps)
		return
	}
	config, _ := n.Cert(kubeletConfig)
	if !strings.HasPrefix(c.Subject, "system:node:") || !plainURL.MatchString(config.Server) {
		f.Do = append(f.Do, msg.M("plane.no-ca-key"))
		return
	}
	// Without a configuration kubeadm asks the internet for the newest version of Kubernetes.
	f.AddCommands("(umask 077; kubeadm config print init-defaults | kubeadm kubeconfig user --config /dev/stdin --org system:nodes --client-name " + remote.Quote(c.Subject) + " --validity-period 24h | sed " +
		remote.Quote("s#server: .*#server: "+config.Server+"#") + " > " + remote.Quote(n.path("/etc/kubernetes/bootstrap-kubelet.conf")) + ")").
		AddCommands(restartKubelet.FormatLines("")...)
}
