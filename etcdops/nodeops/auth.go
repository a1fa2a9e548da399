package nodeops

import (
	"cmp"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// Access is what etcd's authentication lets a user do.
type Access string

// The kinds of access. The empty one means that it could not be checked.
const (
	// AccessRoot allows everything, including snapshots and membership changes.
	AccessRoot Access = "root"
	// AccessWrite allows reading and writing the keys of Kubernetes. It is checked for the API server only.
	AccessWrite Access = "write"
	// AccessDenied means that the user exists and lacks a permission.
	AccessDenied Access = "denied"
	// AccessNoUser means that etcd has no user of that name.
	AccessNoUser Access = "no-user"
	// AccessAnonymous means that etcd takes no user name from the connection, as without --client-cert-auth.
	AccessAnonymous Access = "anonymous"
	// AccessBadPassword means that etcd rejected the name or the password.
	AccessBadPassword Access = "bad-password"
)

// Refused reports whether etcd was seen to refuse the user.
func (a Access) Refused() bool { return a != "" && a != AccessRoot && a != AccessWrite }

// AuthUser is an etcd user: the common name of a certificate, or the name that the operator gave.
type AuthUser struct {
	Name   string `json:"name,omitempty"`
	Access Access `json:"access,omitempty"`
	// Node is where the access was checked, and Cert is the certificate file there.
	Node string `json:"node,omitempty"`
	Cert string `json:"cert,omitempty"`
}

// ParseCertUser returns the etcd user that a certificate stands for: its common name.
func ParseCertUser(node string, cert CertFacts) AuthUser {
	u := AuthUser{Node: node, Cert: cert.Path}
	for _, part := range cert.Name {
		if name, ok := strings.CutPrefix(part, "CN="); ok {
			u.Name = TruncateLine(remote.Clean(name))
		}
	}
	return u
}

// ClientUser returns the etcd user that novatui and etcdctl authenticate as on the node without a login.
func (n NodeFacts) ClientUser() string {
	cert, _ := FindCert(Host{Facts: n}, cmp.Or(n.ClientUse, "client"))
	return ParseCertUser(n.Node, cert).Name
}

// Refusal returns the reason why etcd rejects the user's certificate.
func (u AuthUser) Refusal() msg.Msg {
	if u.Name == "" {
		return msg.M("auth.cert.anonymous")
	}
	return msg.M("auth.cert."+string(u.Access), "user", u.Name, "path", u.Cert)
}

// RootUser is the user that etcd requires before it enables authentication.
const RootUser = "root"
