package etcdops

import (
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// PlaneParts are those kinds for the whole control plane, in the order in which they are rolled out.
func PlaneParts() []string {
	return []string{nodeops.PartEtcd, "kubeapiserver", "kubecontrollermanager", "kubescheduler"}
}

// encrypters are the kinds that each tell for some resources how far the encryption is.
var encrypters = []string{"kubeapiserver", "openshiftapiserver", "authentication"}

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

// operatorObject is what is read of any of these objects.
type operatorObject struct {
	Spec struct {
		ForceRedeploymentReason    string
		UnsupportedConfigOverrides map[string]any
		Encryption                 struct{ Type string }
	}
	Status struct {
		Conditions              []condition
		LatestAvailableRevision int64
		NodeStatuses            []struct{ CurrentRevision int64 }
	}
}

type condition struct{ Type, Status, Reason, LastTransitionTime string }

func (o operatorObject) condition(name string) condition {
	if i := slices.IndexFunc(o.Status.Conditions, func(c condition) bool { return c.Type == name }); i >= 0 {
		return o.Status.Conditions[i]
	}
	return condition{}
}

// badConditions returns the conditions that say that an operator is unavailable or degraded.
func (o operatorObject) badConditions() (bad []condition) {
	if c := o.condition("Available"); c.Status != "True" {
		bad = append(bad, c)
	}
	if c := o.condition("Degraded"); c.Status == "True" {
		bad = append(bad, c)
	}
	return bad
}

// noteUnwell records an operator that has bad conditions, with the time of the newest if all have one.
func noteUnwell(o *OperatorFacts, name string, bad []condition) {
	if len(bad) == 0 {
		return
	}
	o.Unwell = append(o.Unwell, name)
	var times []time.Time
	for _, c := range bad {
		at, err := time.Parse(time.RFC3339, c.LastTransitionTime)
		if err != nil {
			return
		}
		times = append(times, at)
	}
	if o.UnwellSince == nil {
		o.UnwellSince = map[string]time.Time{}
	}
	o.UnwellSince[name] = slices.MaxFunc(times, time.Time.Compare)
}

func (o operatorObject) rollout() Rollout {
	r := Rollout{Reason: nodeops.TruncateLine(remote.Clean(o.Spec.ForceRedeploymentReason)), Latest: o.Status.LatestAvailableRevision}
	r.Done = o.condition("NodeInstallerProgressing").Reason == "AllNodesAtLatestRevision"
	for _, n := range o.Status.NodeStatuses { // the condition follows a new revision a moment later
		r.Done = r.Done && n.CurrentRevision == r.Latest
	}
	return r
}

// Keys below Traits.Registry.
const (
	encryptionKey = "/config.openshift.io/apiservers/cluster"
	healthPrefix  = "/config.openshift.io/clusteroperators/"
	secretsPrefix = "/secrets/openshift-etcd/"
	defragKey     = "/configmaps/" + nodeops.OperatorNamespace + "/" + nodeops.DefragSwitch
)

func operatorKey(kind string) string { return "/operator.openshift.io/" + kind + "s/cluster" }

func planeOperators() []string {
	return append([]string{"etcd", nodeops.APIServerName}, nodeops.Watchers()...)
}

// operators reads all of it at one revision.
func (e *endpoint) operators(ctx context.Context, registry string) (OperatorFacts, error) {
	get := func(key string, options ...clientv3.OpOption) clientv3.Op {
		return clientv3.OpGet(registry+key, append(options, clientv3.WithSerializable())...)
	}
	asks := []clientv3.Op{
		get(encryptionKey), get(defragKey, clientv3.WithKeysOnly()),
		get(secretsPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithLimit(maxHeartbeats)),
	}
	for _, kind := range slices.Concat(PlaneParts(), encrypters) {
		asks = append(asks, get(operatorKey(kind)))
	}
	for _, name := range planeOperators() {
		asks = append(asks, get(healthPrefix+name))
	}
	var r *clientv3.TxnResponse
	err := e.call(ctx, heartbeatTimeout, func(ctx context.Context) (err error) {
		r, err = e.kv.Txn(ctx).Then(asks...).Commit()
		return err
	})
	if err != nil {
		return OperatorFacts{}, err
	}
	var found []pair
	for _, answer := range r.Responses {
		for _, kv := range answer.GetResponseRange().GetKvs() {
			found = append(found, pair{strings.TrimPrefix(string(kv.GetKey()), registry), kv.GetCreateRevision(), kv.GetValue()})
		}
	}
	return operatorFacts(found), nil
}

func operatorFacts(found []pair) OperatorFacts {
	f, objects := OperatorFacts{Seen: true, Secrets: map[string]int64{}, Rollouts: map[string]Rollout{}}, map[string]operatorObject{}
	for _, p := range found {
		var o operatorObject
		switch {
		case p.name == defragKey:
			f.DefragPaused = true
		case strings.HasPrefix(p.name, secretsPrefix):
			f.Secrets[path.Base(p.name)] = p.revision
		case json.Unmarshal(p.value, &o) == nil:
			objects[p.name] = o
		}
	}
	etcd, seen := objects[operatorKey(nodeops.PartEtcd)]
	if !seen {
		return OperatorFacts{}
	}
	overrides := etcd.Spec.UnsupportedConfigOverrides
	f.GuardOff = overrides[nodeops.GuardOverride] == true || overrides[nodeops.GuardOverride] == "true"
	delete(overrides, nodeops.GuardOverride)
	f.OtherOverrides = len(overrides) > 0
	for _, part := range PlaneParts() {
		f.Rollouts[part] = objects[operatorKey(part)].rollout()
	}
	for _, name := range planeOperators() {
		o := objects[healthPrefix+name]
		if o.condition("Progressing").Status == "True" {
			f.Progressing = append(f.Progressing, name)
		}
		noteUnwell(&f, name, o.badConditions())
	}
	f.Encryption = encryptionOf(objects)
	return f
}

func encryptionOf(objects map[string]operatorObject) Encryption {
	asked, seen := objects[encryptionKey]
	if !seen {
		return Encryption{}
	}
	e, done := Encryption{Cipher: nodeops.TruncateLine(remote.Clean(asked.Spec.Encryption.Type))}, []string{"EncryptionCompleted"}
	if !e.On() {
		e.Cipher, done = nodeops.NoCipher, []string{"DecryptionCompleted", "EncryptionDisabled", ""} // the last two: it never was on
	}
	for _, kind := range encrypters {
		if !slices.Contains(done, objects[operatorKey(kind)].condition("Encrypted").Reason) {
			e.Pending = append(e.Pending, kind)
		}
	}
	return e
}
