package invariant

import (
	"cmp"
	"crypto/x509"
	"net/url"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
)

// credential is what a file gives one setting. It is zero if the file is not named, was not read, or has a defect of its own.
type credential struct {
	Suspect
	// setting is zero unless it is suspected of naming the wrong file.
	setting Suspect
	certs   []*x509.Certificate
	key     controlplane.KeyID
	// publicKeys are all that it has, in whatever form. They are nil if one of them is unknown.
	publicKeys []controlplane.KeyID
}

func (c *cluster) parseCerts(ders [][]byte) []*x509.Certificate {
	var certs []*x509.Certificate
	for _, der := range ders {
		cert, known := c.parsed[string(der)]
		if !known {
			cert, _ = x509.ParseCertificate(der)
			c.parsed[string(der)] = cert
		}
		if cert != nil {
			certs = append(certs, cert)
		}
	}
	return certs
}

func (n *node) read(r controlplane.Reference) credential {
	f, _ := n.File(r.Path)
	if r.Unmounted || f.Credentials == nil || !holdsContent(*f.Credentials, r.Holds) {
		return credential{}
	}
	c := credential{Suspect: Suspect{Node: n.Name, Path: r.Path}, certs: n.cluster.parseCerts(f.Credentials.Certs), key: f.Credentials.Key}
	c.setting, c.publicKeys = n.suspectSetting(r), slices.Clone(f.Credentials.PublicKeys)
	for _, cert := range c.certs {
		c.publicKeys = append(c.publicKeys, controlplane.IdentifyKey(cert.PublicKey))
	}
	if f.Credentials.HasKey {
		c.publicKeys = append(c.publicKeys, c.key)
	}
	if slices.Contains(c.publicKeys, "") {
		c.publicKeys = nil
	}
	return c
}

// readAll returns the credentials that a program's setting names, once for each time that it is given.
func (n *node) readAll(reader, setting string) []credential {
	var all []credential
	for _, r := range n.references {
		if r.Reader == reader && r.Setting.Name == setting {
			all = append(all, n.read(r))
		}
	}
	return all
}

// readLast returns the credential that a program's setting names.
func (n *node) readLast(reader, setting string) credential {
	if all := n.readAll(reader, setting); len(all) > 0 {
		return all[len(all)-1]
	}
	return credential{}
}

// kubeconfig is one that a program uses.
type kubeconfig struct {
	Suspect
	reader string
	server *url.URL
	// name is the one that the server's certificate must have.
	name            string
	ca, client, key credential
}

// listKubeconfigs returns the node's kubeconfigs that are in use and name one server.
func (n *node) listKubeconfigs() []kubeconfig {
	var all []kubeconfig
	for _, r := range n.references {
		whole := n.read(r)
		known := slices.ContainsFunc(all, func(k kubeconfig) bool { return k.Path == r.Path })
		if r.Holds != controlplane.ContentKubeconfig || whole.Path == "" || known {
			continue
		}
		f, _ := n.File(r.Path)
		config := f.Credentials.Kubeconfig
		server, err := url.Parse(config.Server)
		if err != nil || server.Scheme != "https" {
			continue
		}
		k := kubeconfig{
			Suspect: whole.Suspect, reader: r.Reader, server: server, name: cmp.Or(config.ServerName, server.Hostname()),
			ca: credential{Suspect: whole.Suspect, certs: n.cluster.parseCerts(config.CA)}, client: whole, key: whole,
		}
		parts := map[string]*credential{"certificate-authority": &k.ca, "client-certificate": &k.client, "client-key": &k.key}
		for _, named := range n.references {
			if part := parts[named.Setting.Name]; part != nil && named.Setting.File == r.Path && named.Reader == r.Reader {
				*part = n.read(named)
			}
		}
		all = append(all, k)
	}
	return all
}

// keyPairs lists the settings that name a certificate and its key.
var keyPairs = []struct{ reader, cert, key string }{
	{controlplane.Etcd, "--cert-file", "--key-file"},
	{controlplane.Etcd, "--peer-cert-file", "--peer-key-file"},
	{controlplane.APIServer, "--tls-cert-file", "--tls-private-key-file"},
	{controlplane.APIServer, "--etcd-certfile", "--etcd-keyfile"},
	{controlplane.APIServer, "--kubelet-client-certificate", "--kubelet-client-key"},
	{controlplane.APIServer, "--proxy-client-cert-file", "--proxy-client-key-file"},
	{controlplane.ControllerManager, "--cluster-signing-cert-file", "--cluster-signing-key-file"},
	{controlplane.ControllerManager, "--tls-cert-file", "--tls-private-key-file"},
	{controlplane.Scheduler, "--tls-cert-file", "--tls-private-key-file"},
	{controlplane.Kubelet, "tlsCertFile", "tlsPrivateKeyFile"},
}

// checkPairs finds the keys that do not belong to their certificates, and the kubeconfigs of other components.
func (n *node) checkPairs() []violation {
	var violations []violation
	for _, pair := range keyPairs {
		violations = append(violations, checkPair(n.readLast(pair.reader, pair.cert), n.readLast(pair.reader, pair.key))...)
	}
	for _, k := range n.listKubeconfigs() {
		violations = slices.Concat(violations, checkPair(k.client, k.key), n.checkUser(k))
	}
	return append(violations, n.checkTokenKeys()...)
}

// listSuspects returns the credentials' files, and then their suspected settings.
func listSuspects(credentials ...credential) []Suspect {
	var files, settings []Suspect
	for _, c := range credentials {
		if files = append(files, c.Suspect); c.setting != (Suspect{}) {
			settings = append(settings, c.setting)
		}
	}
	return append(slices.Compact(files), settings...)
}

func checkPair(cert, key credential) []violation {
	if len(cert.certs) == 0 || key.key == "" || controlplane.IdentifyKey(cert.certs[0].PublicKey) == key.key {
		return nil
	}
	return []violation{{
		kind: KeyMismatch, suspects: listSuspects(key, cert),
		evidence: msg.M("evidence.key-mismatch", "key", key.Path, "path", cert.Path, "subject", cert.certs[0].Subject.String()),
	}}
}

// checkTokenKeys finds a key that signs the tokens of service accounts, and that an API server does not accept.
func (n *node) checkTokenKeys() []violation {
	var violations []violation
	signers := []credential{
		n.readLast(controlplane.APIServer, "--service-account-signing-key-file"),
		n.readLast(controlplane.ControllerManager, "--service-account-private-key-file"),
	}
	for _, signer := range slices.CompactFunc(signers, func(a, b credential) bool { return a.Suspect == b.Suspect }) {
		for _, peer := range n.listPeers() {
			verifiers := peer.readAll(controlplane.APIServer, "--service-account-key-file")
			mayAccept := func(v credential) bool { return v.publicKeys == nil || slices.Contains(v.publicKeys, signer.key) }
			if signer.key != "" && len(verifiers) > 0 && !slices.ContainsFunc(verifiers, mayAccept) {
				violations = append(violations, violation{
					kind: KeyMismatch, suspects: listSuspects(signer, verifiers[0]),
					evidence: msg.M("evidence.tokens", "key", signer.Path, "node", n.Name, "path", verifiers[0].Path, "peer", peer.Name),
				})
			}
		}
	}
	return violations
}

// checkUser finds a kubeconfig with the identity of another component, or of another node's kubelet. Any other user
// may have been granted what the program needs.
func (n *node) checkUser(k kubeconfig) []violation {
	if len(k.client.certs) == 0 {
		return nil
	}
	user := k.client.certs[0].Subject.CommonName
	nodeName, isKubelet := strings.CutPrefix(user, "system:node:")
	var wrong bool
	switch {
	case isKubelet && k.reader == controlplane.Kubelet:
		wrong = !n.hasName(nodeName) && slices.ContainsFunc(n.listPeers(), func(peer *node) bool { return peer.hasName(nodeName) })
	case isKubelet:
		wrong = true
	case user == "system:"+controlplane.ControllerManager, user == "system:"+controlplane.Scheduler:
		wrong = user != "system:"+k.reader
	}
	if !wrong {
		return nil
	}
	return []violation{{
		kind: WrongUser, suspects: listSuspects(k.client, credential{Suspect: k.Suspect}), value: user,
		evidence: msg.M("evidence.logs-in", "reader", k.reader, "user", user, "path", k.Path),
	}}
}
