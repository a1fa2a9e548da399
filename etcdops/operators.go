package etcdops

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// PlaneParts are those kinds for the whole control plane, in the order in which they are rolled out.
func PlaneParts() []string {
	return []string{nodeops.PartEtcd, "kubeapiserver", "kubecontrollermanager", "kubescheduler"}
}

// OperatorFacts is what OpenShift's operators are told, and say.
type OperatorFacts struct {
	// Seen: etcd's own object was read. Without it nothing of the rest is known.
	Seen bool `json:"seen"`
	// GuardOff: the operator restarts members also where that costs quorum.
	GuardOff       bool `json:"guard_off"`
	OtherOverrides bool `json:"other_overrides,omitempty"`
	DefragPaused   bool `json:"defrag_paused,omitempty"`
	// Progressing and Unwell name operators of the control plane. Unwell ones are degraded, or not available.
	Progressing []string           `json:"progressing,omitempty"`
	Unwell      []string           `json:"unwell,omitempty"`
	Rollouts    map[string]Rollout `json:"rollouts,omitempty"` // by PlaneParts
	Encryption  Encryption         `json:"encryption"`
	// UnwellSince is when each of Unwell last became so, where its conditions say that.
	UnwellSince map[string]time.Time `json:"unwell_since,omitempty"`
	// Secrets says at which revision each of etcd's was made. Their content is not read.
	Secrets map[string]int64 `json:"-"`
}

// Rollout is how far the masters have the newest revision of a part.
type Rollout struct {
	Reason string `json:"reason,omitempty"` // for which it was forced last
	Latest int64  `json:"latest"`
	Done   bool   `json:"done"`
}

// Encryption is the state of the encryption at rest.
type Encryption struct {
	// Cipher is what is asked for; empty where that was not read.
	Cipher string `json:"cipher,omitempty"`
	// Pending are the API servers that do not say yet that all of their resources are so.
	Pending []string `json:"pending,omitempty"`
}

// On reports whether encryption is asked for.
func (e Encryption) On() bool { return e.Cipher != "" && e.Cipher != nodeops.NoCipher }

// Message says it in a few words.
func (e Encryption) Message() msg.Msg {
	if e.Cipher == "" {
		return msg.M("encryption.unseen")
	}
	return msg.M("encryption.state", "on", e.On(), "cipher", e.Cipher, "pending", len(e.Pending) > 0)
}

// GuardLeftOff says that it is, and how it is switched on.
func (o OperatorFacts) GuardLeftOff() msg.Msg {
	return msg.M("threat.guard-off", "line", nodeops.OpenShift{}.GuardOn(o.OtherOverrides).Summary)
}
