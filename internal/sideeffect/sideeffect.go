// Package sideeffect describes what a plan undoes or widens besides the fault that it repairs. Each kind is something
// that an administrator may have arranged on purpose. workflows.ListQuestions decides who has to accept it.
package sideeffect

import "github.com/novatui/novatui/assets/msg"

// Kind says what is undone or widened. Plans store it, and it is the ID of its override, so a kind is never renamed.
type Kind string

// The kinds of side effect.
const (
	// MaskedUnit is the unmasking of a unit that novatui has not masked.
	MaskedUnit Kind = "masked-unit"
	// MemberList is the addition of a node that the member list does not have.
	MemberList Kind = "member-list"
	// MinorVersion is another minor version of etcd or Kubernetes on a node.
	MinorVersion Kind = "minor-version"
	// CAKey is a copy of the CAs' keys on a node that is not part of the control plane.
	CAKey Kind = "ca-key"
	// EtcdServers is an API server's move to another etcd.
	EtcdServers Kind = "etcd-servers"
	// NodeNetwork is a node's move to another network.
	NodeNetwork Kind = "node-network"
	// DeletedLogs is the deletion of logs.
	DeletedLogs Kind = "deleted-logs"
	// ManifestFlags is a manifest that may have other flags than its component ran with.
	ManifestFlags Kind = "manifest-flags"
	// WeakerSecurity is a change to encryption, authentication, authorization, admission or auditing that has never served.
	WeakerSecurity Kind = "weaker-security"
	// Webhook is the deletion of an admission webhook's configuration, which switches its checks off.
	Webhook Kind = "webhook"
	// UnprovenConfig is a config file from elsewhere that differs in more than the error names.
	UnprovenConfig Kind = "unproven-config"
)

// Effect is one side effect of a plan.
type Effect struct {
	Kind Kind   `json:"kind"`
	Node string `json:"node"`
	// Text says in one sentence what the plan does.
	Text msg.Msg `json:"text"`
}

// New returns an effect whose text is side-effect.WORDS in the catalogue.
func New(kind Kind, node, words string, args ...any) Effect {
	return Effect{Kind: kind, Node: node, Text: msg.M("side-effect."+words, append(args, "node", node)...)}
}
