package collect

import (
	"context"
	"encoding/json"
	"path"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// encrypters are the kinds that each tell for some resources how far the encryption is.
var encrypters = []string{"kubeapiserver", "openshiftapiserver", "authentication"}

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
func noteUnwell(o *etcdops.OperatorFacts, name string, bad []condition) {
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

func (o operatorObject) rollout() etcdops.Rollout {
	r := etcdops.Rollout{Reason: nodeops.TruncateLine(remote.Clean(o.Spec.ForceRedeploymentReason)), Latest: o.Status.LatestAvailableRevision}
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
func (e *endpoint) operators(ctx context.Context, registry string) (etcdops.OperatorFacts, error) {
	get := func(key string, options ...clientv3.OpOption) clientv3.Op {
		return clientv3.OpGet(registry+key, append(options, clientv3.WithSerializable())...)
	}
	asks := []clientv3.Op{
		get(encryptionKey), get(defragKey, clientv3.WithKeysOnly()),
		get(secretsPrefix, clientv3.WithPrefix(), clientv3.WithKeysOnly(), clientv3.WithLimit(maxHeartbeats)),
	}
	for _, kind := range slices.Concat(etcdops.PlaneParts(), encrypters) {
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
		return etcdops.OperatorFacts{}, err
	}
	var found []pair
	for _, answer := range r.Responses {
		for _, kv := range answer.GetResponseRange().GetKvs() {
			found = append(found, pair{strings.TrimPrefix(string(kv.GetKey()), registry), kv.GetCreateRevision(), kv.GetValue()})
		}
	}
	return operatorFacts(found), nil
}

func operatorFacts(found []pair) etcdops.OperatorFacts {
	f, objects := etcdops.OperatorFacts{Seen: true, Secrets: map[string]int64{}, Rollouts: map[string]etcdops.Rollout{}}, map[string]operatorObject{}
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
		return etcdops.OperatorFacts{}
	}
	overrides := etcd.Spec.UnsupportedConfigOverrides
	f.GuardOff = overrides[nodeops.GuardOverride] == true || overrides[nodeops.GuardOverride] == "true"
	delete(overrides, nodeops.GuardOverride)
	f.OtherOverrides = len(overrides) > 0
	for _, part := range etcdops.PlaneParts() {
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

func encryptionOf(objects map[string]operatorObject) etcdops.Encryption {
	asked, seen := objects[encryptionKey]
	if !seen {
		return etcdops.Encryption{}
	}
	e, done := etcdops.Encryption{Cipher: nodeops.TruncateLine(remote.Clean(asked.Spec.Encryption.Type))}, []string{"EncryptionCompleted"}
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
