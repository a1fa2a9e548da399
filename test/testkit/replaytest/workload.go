package replaytest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// workload makes a random history. A request may fail: what counts is what the cluster has made of it.
type workload struct {
	*cluster
	random *rand.Rand
	// root may do anything, and tenant may write only below /a/.
	root, tenant *clientv3.Client
	leases       []clientv3.LeaseID
	revision     int64
	// readsPast is off before etcd 3.7. There a transaction that reads a compacted revision fails only on the member
	// that got it, so the members themselves diverge (removeNeedlessRangeReqs in server/etcdserver/server.go).
	readsPast bool
	// nestsPastQuota is on for etcd 3.4, which lets a nested put through a NOSPACE alarm (etcd-io/etcd#22134). A replay
	// refuses it, as later releases do, so none is sent while outOfSpace.
	nestsPastQuota, outOfSpace bool
}

func (w *workload) reconnect() {
	m := w.members[w.random.IntN(len(w.members))]
	w.root = w.connect(m, "root")
	w.tenant = w.connect(m, "tenant")
	w.retry("asking for the version", func(ctx context.Context) error {
		status, err := w.root.Status(ctx, m.clientURL)
		w.readsPast = err == nil && status.Version >= "3.7"
		w.nestsPastQuota = err == nil && status.Version < "3.5"
		return err
	})
}

func (w *workload) pickKey() string {
	return fmt.Sprintf("/%c/%d", 'a'+w.random.IntN(3), w.random.IntN(15))
}

func (w *workload) pickOp(depth int) clientv3.Op {
	key, value := w.pickKey(), fmt.Sprint(w.random.Uint64())
	switch n := w.random.IntN(40); {
	case n < 12:
		return clientv3.OpPut(key, value)
	case n < 18 && len(w.leases) > 0:
		return clientv3.OpPut(key, value, clientv3.WithLease(w.leases[w.random.IntN(len(w.leases))]))
	case n < 19:
		return clientv3.OpPut(key, "", clientv3.WithIgnoreValue())
	case n < 20:
		return clientv3.OpPut(key, value, clientv3.WithIgnoreLease())
	case n < 23:
		return clientv3.OpDelete(key)
	case n < 24:
		return clientv3.OpDelete(key, clientv3.WithPrefix())
	case n < 28 && depth > 0 && w.readsPast: // It fails the transaction if the revision is compacted.
		return clientv3.OpGet(key, clientv3.WithRev(max(1, w.revision-w.random.Int64N(40))))
	case depth == 1 && w.nestsPastQuota && w.outOfSpace:
	case depth < 2:
		compare := []clientv3.Cmp{
			clientv3.Compare(clientv3.ModRevision(key), "<", w.revision-w.random.Int64N(60)),
			clientv3.Compare(clientv3.Version(key), "=", w.random.IntN(3)),
			clientv3.Compare(clientv3.Value(key), ">", "5"),
		}[w.random.IntN(3)]
		return clientv3.OpTxn([]clientv3.Cmp{compare}, []clientv3.Op{w.pickOp(depth + 1), w.pickOp(depth + 1)}, []clientv3.Op{w.pickOp(depth + 1)})
	}
	return clientv3.OpPut(key, value)
}

// pickTenantOp has no nested transaction, and no lease within one: older releases do not check the permissions for
// those, and a replay does.
func (w *workload) pickTenantOp() clientv3.Op {
	put := clientv3.OpPut(w.pickKey(), fmt.Sprint(w.random.Uint64()))
	return []clientv3.Op{put, clientv3.OpTxn(nil, []clientv3.Op{put}, nil), clientv3.OpDelete(w.pickKey())}[w.random.IntN(3)]
}

// send makes some requests about keys and leases.
func (w *workload) send(requests int) {
	for range requests {
		ctx, cancel := context.WithTimeout(w.t.Context(), requestTimeout)
		switch n := w.random.IntN(50); {
		case n < 2: // The short ones expire.
			if lease, err := w.root.Grant(ctx, []int64{1, 600}[n]); err == nil {
				w.leases = append(w.leases[max(0, len(w.leases)-5):], lease.ID)
			}
		case n < 3 && len(w.leases) > 0:
			_, _ = w.root.Revoke(ctx, w.leases[w.random.IntN(len(w.leases))])
		case n < 4:
			_, _ = w.root.Compact(ctx, w.revision-w.random.Int64N(30)+5)
		case n < 14:
			_, _ = w.tenant.Do(ctx, w.pickTenantOp())
		default:
			if response, err := w.root.Do(ctx, w.pickOp(0)); err == nil && response.Put() != nil {
				w.revision = response.Put().Header.Revision
			}
		}
		cancel()
	}
}

// listEvents returns what else happens in every history, in a random order.
func (w *workload) listEvents() []func() {
	events := []func(){
		w.restartMember, w.restartLeader, w.replaceMember, w.useAuthentication,
		func() { w.raiseAlarm(pb.AlarmType_NOSPACE) }, func() { w.raiseAlarm(pb.AlarmType_CORRUPT) },
	}
	w.random.Shuffle(len(events), func(i, j int) { events[i], events[j] = events[j], events[i] })
	return events
}

func (w *workload) restart(m *member) {
	m.kill()
	w.start(m, "existing")
	w.reconnect()
}

func (w *workload) restartMember() { w.restart(w.members[w.random.IntN(len(w.members))]) }

func (w *workload) restartLeader() {
	leader := -1
	w.retry("finding the leader", func(ctx context.Context) error {
		if leader = slices.IndexFunc(w.members, func(m *member) bool {
			status, err := w.root.Status(ctx, m.clientURL)
			return err == nil && status.Leader == status.Header.MemberId
		}); leader < 0 {
			return errors.New("there is none")
		}
		return nil
	})
	w.restart(w.members[leader])
}

func (w *workload) replaceMember() {
	old := w.members[0]
	w.members = w.members[1:]
	w.reconnect()
	w.retry("removing a member", func(ctx context.Context) error {
		list, err := w.root.MemberList(ctx)
		if err != nil {
			return err
		}
		if i := slices.IndexFunc(list.Members, func(m *pb.Member) bool { return m.PeerURLs[0] == old.peerURL }); i >= 0 {
			_, err = w.root.MemberRemove(ctx, list.Members[i].ID)
		}
		return err
	})
	old.kill()
	w.send(20)
	added := w.defineMember()
	w.retry("adding a member", func(ctx context.Context) error {
		_, err := w.root.MemberAdd(ctx, []string{added.peerURL})
		return ignore(err, rpctypes.ErrPeerURLExist)
	})
	for _, m := range w.members[:len(w.members)-1] { // The new member asks any of them for the list.
		client := w.connect(m, "root")
		w.retry("waiting for "+m.name, func(ctx context.Context) error { _, err := client.Get(ctx, "/"); return err })
	}
	w.start(added, "existing")
	client := w.connect(added, "root")
	w.retry("waiting for the new member", func(ctx context.Context) error { _, err := client.Get(ctx, "/"); return err })
}

// ignore drops the error of a request whose first attempt timed out, but succeeded.
func ignore(err error, harmless ...error) error {
	if slices.ContainsFunc(harmless, func(h error) bool { return errors.Is(err, h) }) {
		return nil
	}
	return err
}

func (w *workload) raiseAlarm(kind pb.AlarmType) {
	for _, action := range []pb.AlarmRequest_AlarmAction{pb.AlarmRequest_ACTIVATE, pb.AlarmRequest_DEACTIVATE} {
		w.retry("changing an alarm", func(ctx context.Context) error {
			_, err := pb.NewMaintenanceClient(w.root.ActiveConnection()).Alarm(ctx, &pb.AlarmRequest{Action: action, MemberID: 1, Alarm: kind})
			return err
		})
		w.outOfSpace = kind == pb.AlarmType_NOSPACE && action == pb.AlarmRequest_ACTIVATE
		w.send(15)
	}
}

// useAuthentication has some of the tenant's writes refused, and later others.
func (w *workload) useAuthentication() {
	change := func(request func(context.Context) error) {
		w.retry("changing authentication", func(ctx context.Context) error {
			return ignore(request(ctx), rpctypes.ErrUserAlreadyExist, rpctypes.ErrRoleAlreadyExist, rpctypes.ErrAuthNotEnabled)
		})
	}
	grant := func(prefix string) {
		change(func(ctx context.Context) error {
			_, err := w.root.RoleGrantPermission(ctx, "tenant", prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite))
			return err
		})
	}
	for _, name := range []string{"root", "tenant"} {
		change(func(ctx context.Context) error { _, err := w.root.UserAdd(ctx, name, password); return err })
		change(func(ctx context.Context) error { _, err := w.root.RoleAdd(ctx, name); return err })
		change(func(ctx context.Context) error { _, err := w.root.UserGrantRole(ctx, name, name); return err })
	}
	grant("/a/")
	change(func(ctx context.Context) error { _, err := w.root.AuthEnable(ctx); return err })
	w.reconnect()
	w.send(60)
	grant("/b/")
	w.send(60)
	change(func(ctx context.Context) error { _, err := w.root.AuthDisable(ctx); return err })
	w.reconnect()
}
