package etcdops

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// AuthFacts is what is known of etcd's authentication. It never holds a password.
type AuthFacts struct {
	// Enabled is true only where etcd was seen to check users.
	Enabled bool `json:"enabled"`
	// Client is the certificate that novatui and etcdctl show; of several, one without the root role.
	Client nodeops.AuthUser `json:"client,omitzero"`
	// Login is the user whose password the operator gave.
	Login nodeops.AuthUser `json:"login,omitzero"`
	// API are the API servers' certificates, one for each common name.
	API []nodeops.AuthUser `json:"api,omitempty"`
}

// NeedsLogin reports whether the certificate alone is not enough for snapshots and membership changes.
func (a AuthFacts) NeedsLogin() bool { return a.Enabled && a.Client.Access.Refused() }

// LacksRoot reports whether neither the certificate nor the login was seen to have the root role, which is needed.
func (a AuthFacts) LacksRoot() bool { return a.NeedsLogin() && a.Login.Access != nodeops.AccessRoot }

// APIDenied reports whether etcd refuses every API server certificate that was checked, so that Kubernetes cannot write.
func (a AuthFacts) APIDenied() bool {
	return len(a.API) > 0 && !slices.ContainsFunc(a.API, func(u nodeops.AuthUser) bool { return !u.Access.Refused() })
}

// QuestionEtcdPassword is the kind of the question for an etcd user's password. Its subject is the user.
const QuestionEtcdPassword = "etcd"

// ExplainLack says why novatui does not have the root role. It is meaningful where LacksRoot is true.
func (a AuthFacts) ExplainLack() msg.Msg {
	switch {
	case a.Login.Name == "":
		return a.Client.Refusal()
	case a.Login.Access == nodeops.AccessBadPassword:
		return msg.M("auth.login.bad-password", "user", a.Login.Name)
	case a.Login.Access == "":
		return msg.M("auth.login.unchecked", "user", a.Login.Name)
	}
	return msg.M("auth.login.denied", "user", a.Login.Name)
}
