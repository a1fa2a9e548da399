package planecheck

import (
	"cmp"
	"crypto/x509"
	"reflect"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/remote"
)

// kubeadm tells the operator to copy admin.conf to root's kubeconfig, and never touches that copy again.

// homeCopiesAdmin reports whether root's kubeconfig is a copy of admin.conf, possibly of an older one.
func (cs certificates) homeCopiesAdmin() bool {
	admin, _ := cs.plane.Cert(adminConfig)
	home, _ := cs.plane.Cert(homeConfig)
	return home.Subject != "" && home.Subject == admin.Subject && home.Server == admin.Server
}

// refreshHomeCopy returns the command that replaces root's copy of admin.conf, and whether that copy has expired.
func (n *node) refreshHomeCopy() (line string, stale bool) {
	admin, _ := n.Cert(adminConfig)
	home, expired := n.certs.findExpired(homeConfig)
	home.Path = cmp.Or(home.Path, n.path("/root/"+homeConfig)) // An empty file has no certificate.
	file := remote.Quote(home.Path)
	return "cp -p " + file + " " + remote.Quote(n.fixes.backupOf(home.Path)) + " && cp " + remote.Quote(admin.Path) + " " + file, expired && n.certs.homeCopiesAdmin()
}

// findAdminFiles returns admin.conf and root's kubeconfig; false unless both were probed.
func (cs certificates) findAdminFiles() (admin, home controlplane.File, found bool) {
	admin, hasAdmin := cs.plane.File(cs.path("/etc/" + adminConfig))
	home, hasHome := cs.plane.File(cs.path("/root/" + homeConfig))
	return admin, home, hasAdmin && hasHome
}

// fixHomeCopyToo repeats the fix of admin.conf on root's kubeconfig, if that has the same server and credentials.
func (n *node) fixHomeCopyToo() {
	admin, home, found := n.certs.findAdminFiles()
	if !found || admin.State != home.State || !reflect.DeepEqual(admin.Credentials, home.Credentials) {
		return
	}
	// Files with several clusters or users were not read, and may differ in anything.
	if c := home.Credentials; home.State != controlplane.FileEmpty && (c == nil || c.Kubeconfig == nil || c.Kubeconfig.Server == "") {
		return
	}
	for i, f := range n.causes {
		at := slices.IndexFunc(f.Actions, func(a action.Action) bool { return a.Path == admin.Path })
		if at < 0 {
			continue
		}
		again := f.Actions[at]
		if again.Path = home.Path; again.Kind != action.Edit {
			again = action.Action{Kind: action.Copy, Path: home.Path, Peer: n.Name, Source: admin.Path}
		}
		n.causes[i].Actions = slices.Insert(f.Actions, at+1, again)
	}
}

// isHomeCopyRejected reports whether root's kubeconfig is meant for this cluster, but is damaged or is of another CA.
func (cs certificates) isHomeCopyRejected() bool {
	admin, home, found := cs.findAdminFiles()
	if !found || cs.isBlamed(admin.Path) || !cs.plane.Read.OK() {
		return false
	}
	c, right := home.Credentials, admin.Credentials
	if c == nil || c.Kubeconfig == nil || right == nil || right.Kubeconfig == nil {
		return home.State == controlplane.FileEmpty
	}
	if c.Kubeconfig.Server == "" || c.Kubeconfig.Server != right.Kubeconfig.Server {
		return false
	}
	certs, authorities := pki.ParseDER(c.Certs), cs.readCerts(cs.pkiPath("ca.crt"))
	signsServer := len(c.Kubeconfig.CA) == 0 || isSignedBy(cs.readCerts(cs.pkiPath(servingLeaf+".crt")), pki.ParseDER(c.Kubeconfig.CA))
	return c.Corrupt || !signsServer || cs.homeCopiesAdmin() && !isSignedBy(certs, authorities)
}

// warnOfStaleCopies covers the copies that no longer work although admin.conf does. Only kubectl reads them.
func (c *cluster) warnOfStaleCopies() (warnings risk.List) {
	for _, n := range c.nodes {
		_, adminExpired := n.certs.findExpired(adminConfig)
		if line, expired := n.refreshHomeCopy(); (expired || n.certs.isHomeCopyRejected()) && !adminExpired && n.hasKubeadmCerts() {
			warnings = append(warnings, risk.New(risk.Kubeconfig, msg.M("threat.stale-kubeconfig", "node", n.Name, "line", line, "invalid", !expired), n.Name))
		}
	}
	return warnings
}

// isSignedBy is true where either side was not read.
func isSignedBy(certs, authorities []*x509.Certificate) bool {
	return len(certs) == 0 || len(authorities) == 0 || pemcert.VerifyChain(certs, authorities)
}
