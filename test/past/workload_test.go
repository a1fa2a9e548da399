package past

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	configMaps  = "/registry/configmaps/past/"
	events      = "/registry/events/past/"
	masterLease = "/registry/masterleases/10.0.0.1"
	// leaseSeconds outlasts a seed, because the ledger would not learn of an expiry.
	leaseSeconds = 3600
)

// apiServer writes as Kubernetes' does, and records what etcd acknowledges.
type apiServer struct {
	dice   dice
	ledger *ledger
	client *clientv3.Client
	// serial makes names and values unique.
	serial int
	// generation is all that changes in the master lease. It restarts with the API server, so histories share these values.
	generation int
	eventLease int64
	compacted  int64
}

// restart is what follows a restore.
func (a *apiServer) restart(revision int64) { a.generation, a.eventLease, a.compacted = 0, 0, revision }

// work makes some rounds of writes. Each ends with the master lease, as most of an idle cluster's snapshots do.
func (a *apiServer) work(ctx context.Context, rounds int) error {
	for range rounds {
		for range 9 {
			if err := a.writeOnce(ctx); err != nil {
				return fmt.Errorf("writing: %w", err)
			}
		}
		a.generation++
		if err := a.put(ctx, masterLease, "generation "+strconv.Itoa(a.generation), 0); err != nil {
			return fmt.Errorf("renewing the master lease: %w", err)
		}
	}
	return nil
}

func (a *apiServer) writeOnce(ctx context.Context) error {
	existing := a.listExisting(configMaps)
	switch n := a.dice.IntN(100); {
	case n < 25 || len(existing) < 3:
		_, err := a.create(ctx)
		return err
	case n < 48:
		key := pick(a.dice, existing)
		return a.put(ctx, key, a.encodeObject("ConfigMap", key), 0)
	case n < 56:
		return a.delete(ctx, pick(a.dice, existing))
	case n < 64:
		return a.conflict(ctx, pick(a.dice, existing))
	case n < 85:
		return a.renewLease(ctx)
	case n < 95:
		return a.createEvent(ctx)
	case n < 98:
		return a.revokeEvents(ctx)
	}
	return a.compact(ctx)
}

func (a *apiServer) listExisting(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(a.ledger.keys)), func(key string) bool {
		return !strings.HasPrefix(key, prefix) || !a.ledger.findNewest(key).exists
	})
}

func (a *apiServer) newKey(prefix string) string {
	a.serial++
	return prefix + "object-" + strconv.Itoa(a.serial)
}

// encodeObject returns a value that no other write has. Some are longer than a page.
func (a *apiServer) encodeObject(kind, key string) string {
	a.serial++
	return fmt.Sprintf(`{"apiVersion":"v1","kind":%q,"metadata":{"namespace":"past","name":%q},"data":{"serial":"%d","text":%q}}`,
		kind, key[strings.LastIndex(key, "/")+1:], a.serial, strings.Repeat("text ", pick(a.dice, []int{10, 40, 100, 200, 1000})))
}

// commit runs an operation if the key has the mod revision that the ledger has, which also checks the ledger.
func (a *apiServer) commit(ctx context.Context, key string, op clientv3.Op, v version) error {
	var seen int64
	if last := a.ledger.findNewest(key); last.exists {
		seen = last.revision
	}
	answer, err := a.client.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", seen)).Then(op).Else(clientv3.OpGet(key)).Commit()
	switch {
	case err != nil:
		v.revision, v.unacknowledged = a.ledger.end+1, true
	case !answer.Succeeded:
		return fmt.Errorf("%s does not have the ledger's mod revision %d", key, seen)
	default:
		v.revision = answer.Header.Revision
	}
	a.ledger.record(key, v)
	return err
}

func (a *apiServer) put(ctx context.Context, key, value string, lease int64) error {
	op := clientv3.OpPut(key, value, clientv3.WithLease(clientv3.LeaseID(lease)))
	return a.commit(ctx, key, op, version{exists: true, value: value, lease: lease})
}

func (a *apiServer) create(ctx context.Context) (key string, err error) {
	key = a.newKey(configMaps)
	return key, a.put(ctx, key, a.encodeObject("ConfigMap", key), 0)
}

func (a *apiServer) delete(ctx context.Context, key string) error {
	return a.commit(ctx, key, clientv3.OpDelete(key), version{})
}

// conflict is an update from a stale cache: it is in the WAL, and changes nothing.
func (a *apiServer) conflict(ctx context.Context, key string) error {
	answer, err := a.client.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", a.ledger.findNewest(key).revision-1)).
		Then(clientv3.OpPut(key, a.encodeObject("ConfigMap", key))).Else(clientv3.OpGet(key)).Commit()
	if err == nil && answer.Succeeded {
		return errors.New("an update with a stale mod revision has succeeded")
	}
	return err
}

func (a *apiServer) renewLease(ctx context.Context) error {
	node := nodeName(a.dice.IntN(3))
	return a.put(ctx, "/registry/leases/kube-node-lease/"+node, fmt.Sprintf(
		`{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"namespace":"kube-node-lease","name":%q},"spec":{"holderIdentity":%[1]q,"renewTime":%q}}`,
		node, time.Now().UTC().Format("2006-01-02T15:04:05.000000Z")), 0)
}

func (a *apiServer) createEvent(ctx context.Context) error {
	if a.eventLease == 0 {
		lease, err := a.client.Grant(ctx, leaseSeconds)
		if err != nil {
			return err
		}
		a.eventLease = int64(lease.ID)
	}
	key := a.newKey(events)
	return a.put(ctx, key, a.encodeObject("Event", key), a.eventLease)
}

// revokeEvents is what etcd proposes when their lease expires.
func (a *apiServer) revokeEvents(ctx context.Context) error {
	if a.eventLease == 0 {
		return nil
	}
	answer, err := a.client.Revoke(ctx, clientv3.LeaseID(a.eventLease))
	if err != nil {
		return err
	}
	for _, key := range a.listExisting(events) {
		if a.ledger.findNewest(key).lease == a.eventLease {
			a.ledger.record(key, version{revision: answer.Header.Revision})
		}
	}
	a.eventLease = 0
	return nil
}

func (a *apiServer) compact(ctx context.Context) error {
	revision := a.ledger.end - 10
	if revision <= a.compacted {
		return nil
	}
	if err := a.put(ctx, "compact_rev_key", strconv.FormatInt(revision, 10), 0); err != nil {
		return err
	}
	a.compacted = revision
	_, err := a.client.Compact(ctx, revision, clientv3.WithCompactPhysical())
	return err
}

// recordEarlier enters the writes with which the lab has filled the cluster.
func (a *apiServer) recordEarlier(ctx context.Context) error {
	_, last, err := readContents(ctx, a.client)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	for answer := range a.client.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(1)) {
		for _, e := range answer.Events {
			a.ledger.record(string(e.Kv.Key), version{revision: e.Kv.ModRevision, exists: e.Type == clientv3.EventTypePut, value: string(e.Kv.Value)})
		}
		if a.ledger.end >= last {
			return nil
		}
	}
	return fmt.Errorf("the watch of the first writes has ended at revision %d of %d", a.ledger.end, last)
}

func readContents(ctx context.Context, c *clientv3.Client) (read contents, revision int64, err error) {
	answer, err := c.Get(ctx, "", clientv3.WithPrefix())
	if err != nil {
		return nil, 0, fmt.Errorf("reading all keys: %w", err)
	}
	read = contents{}
	for _, kv := range answer.Kvs {
		read[string(kv.Key)] = version{revision: kv.ModRevision, exists: true, value: string(kv.Value), lease: kv.Lease}
	}
	return read, answer.Header.Revision, nil
}
