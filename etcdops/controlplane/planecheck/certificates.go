package planecheck

import (
	"crypto/x509"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/invariant"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// certificates tells what is in the certificates and kubeconfigs of a node, and which of them can be trusted.
type certificates struct {
	plane    *controlplane.Node
	host     *nodeops.NodeFacts
	facts    *etcdops.Facts
	probed   bool
	culprits []invariant.Culprit // on the node
}

// path returns a path of the node, below its root in a lab.
func (cs certificates) path(file string) string { return cs.host.Root + file }

func (cs certificates) pkiPath(file string) string { return cs.path(pkiDir + "/" + file) }

// findExpired returns the certificate in a file, if it has expired.
func (cs certificates) findExpired(file string) (controlplane.Cert, bool) {
	c, ok := cs.plane.Cert(file)
	return c, ok && cs.facts.Expired(*cs.host, nodeops.CertFacts{NotAfter: c.NotAfter})
}

func (cs certificates) findExpiredCA() (controlplane.Cert, bool) {
	if ca, expired := cs.findExpired(clusterCA); expired {
		return ca, true
	}
	return cs.findExpired(frontProxyCA)
}

// kubeletCertFile returns the file with the kubelet's client certificate: its kubeconfig if that embeds one, or else the
// file that it rotates.
func (cs certificates) kubeletCertFile() string {
	if config, joined := cs.plane.Cert(kubeletConfig); joined && config.NotAfter.IsZero() {
		return kubeletRotated
	}
	return kubeletConfig
}

// explainNoSigner returns why kubeadm cannot renew the named certificates on the node, with the steps to take; zero if it can.
func (cs certificates) explainNoSigner(names ...string) msg.Msg {
	external := func(key string) msg.Msg {
		return msg.M("kubecerts.external-ca", "node", cs.plane.Name, "key", cs.path(pkiDir+"/"+key))
	}
	proxy := kubeadmName(frontProxyClient)
	switch {
	case !cs.plane.HasCAKey && slices.ContainsFunc(names, func(name string) bool { return name != proxy }):
		return external("ca.key")
	case !cs.plane.HasFrontProxyKey && slices.Contains(names, proxy):
		return external("front-proxy-ca.key")
	case cs.host.Host.Kubeadm == "" && len(names) > 0:
		return msg.M("kubecerts.no-kubeadm", "node", cs.plane.Name)
	}
	return msg.Msg{}
}

func (cs certificates) readCerts(file string) []*x509.Certificate {
	if f, _ := cs.plane.File(file); f.Credentials != nil {
		return pki.ParseDER(f.Credentials.Certs)
	}
	return nil
}

func (cs certificates) isBlamed(file string) bool {
	return slices.ContainsFunc(cs.culprits, func(f invariant.Culprit) bool { return f.Path == file })
}

// readIntact returns the certificates in a file below pkiDir; none if it is blamed.
func (cs certificates) readIntact(file string) []*x509.Certificate {
	if !cs.probed || cs.isBlamed(cs.pkiPath(file)) {
		return nil
	}
	return cs.readCerts(cs.pkiPath(file))
}
