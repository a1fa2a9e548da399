package etcdops

import "slices"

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

// AuthFacts is what is known of etcd's authentication. It never holds a password.
type AuthFacts struct {
	// Enabled is true only where etcd was seen to check users.
	Enabled bool `json:"enabled"`
	// Client is the certificate that novatui and etcdctl show; of several, one without the root role.
	Client AuthUser `json:"client,omitzero"`
	// Login is the user whose password the operator gave.
	Login AuthUser `json:"login,omitzero"`
	// API are the API servers' certificates, one for each common name.
	API []AuthUser `json:"api,omitempty"`
}

// NeedsLogin reports whether the certificate alone is not enough for snapshots and membership changes.
func (a AuthFacts) NeedsLogin() bool { return a.Enabled && a.Client.Access.Refused() }

// LacksRoot reports whether neither the certificate nor the login was seen to have the root role, which is needed.
func (a AuthFacts) LacksRoot() bool { return a.NeedsLogin() && a.Login.Access != AccessRoot }

// APIDenied reports whether etcd refuses every API server certificate that was checked, so that Kubernetes cannot write.
func (a AuthFacts) APIDenied() bool {
	return len(a.API) > 0 && !slices.ContainsFunc(a.API, func(u AuthUser) bool { return !u.Access.Refused() })
}
