package rescue

import (
	"cmp"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// outcome is the result of a comparison.
type outcome int

const (
	fails outcome = iota
	mayHold
	holds
)

// outdatedField is the mod revision or the version of a key.
type outdatedField struct {
	key    string
	target pb.Compare_CompareTarget
}

// effect is what an entry does.
type effect struct {
	entry  uint64
	writes []*record
	// certain means that it takes a revision, and possible that it may.
	certain, possible bool
	// deletes means that it may also delete keys that are not known.
	deletes bool
	// doubtful means that it may not have happened, and refused that it has not.
	doubtful, refused bool
}

func changesAuth(r *pb.InternalRaftRequest) bool {
	return slices.Contains([]bool{
		r.AuthEnable != nil, r.AuthDisable != nil, r.AuthUserAdd != nil, r.AuthUserDelete != nil, r.AuthUserChangePassword != nil,
		r.AuthUserGrantRole != nil, r.AuthUserRevokeRole != nil, r.AuthRoleAdd != nil, r.AuthRoleDelete != nil,
		r.AuthRoleGrantPermission != nil, r.AuthRoleRevokePermission != nil,
	}, true)
}

func (f *follower) followEntry(e raftlog.Entry) {
	r := e.Request
	if r == nil {
		return
	}
	if a := r.Alarm; a.GetAction() == pb.AlarmRequest_ACTIVATE {
		f.alarms[alarm{a.MemberID, a.Alarm}] = true
	} else if a.GetAction() == pb.AlarmRequest_DEACTIVATE {
		delete(f.alarms, alarm{a.MemberID, a.Alarm})
	}
	if changesAuth(r) {
		f.authEnabled = f.authEnabled || r.AuthEnable != nil
		f.authChanged = f.authChanged || e.Index > f.dbs[0].index
	}
	mayRefuse := len(f.alarms) > 0 || f.authEnabled && r.GetHeader().GetUsername() != "root"
	if !f.failed {
		f.applyRequest(r, effect{entry: e.Index, doubtful: mayRefuse})
	}
	if !mayRefuse {
		f.noteOutdated(r.Txn)
	}
	f.leases.noteEntry(e)
}

func (f *follower) applyRequest(r *pb.InternalRaftRequest, e effect) {
	switch {
	case r.Put != nil:
		f.addPut(&e, r.Put)
	case r.DeleteRange != nil:
		f.addDeletion(&e, r.DeleteRange)
	case r.LeaseRevoke != nil:
		f.addRevocation(&e, r.LeaseRevoke.ID)
	case r.Txn != nil:
		f.addTxn(&e, r.Txn)
	}
	if f.failed || e.refused || !e.certain && !e.possible {
		return
	}
	if e.doubtful || !e.certain {
		f.guess()
	}
	f.commit(e.writes, e.deletes)
}

func (f *follower) addPut(e *effect, put *pb.PutRequest) {
	if put.IgnoreValue || put.IgnoreLease {
		f.failed = true
		return
	}
	r := &record{key: string(put.Key), lease: put.Lease, entry: e.entry, hash: hashPut(put.Key, put.Value, put.Lease)}
	switch before := f.findState(r.key); {
	case before.known && !before.exists:
		r.create, r.version = f.revision+1, 1
	case before.known && before.record.version > 0:
		r.create, r.version = before.record.create, before.record.version+1
	}
	if put.Lease != 0 {
		e.refused = e.refused || f.leases.isRevoked(put.Lease)
		e.doubtful = e.doubtful || f.leases.ttls[put.Lease] == 0
	}
	e.writes, e.certain = append(e.writes, r), true
}

func (f *follower) addTombstone(e *effect, key string, state keyState) {
	if e.deletes = true; state.known && !state.exists && !state.record.guessed {
		return
	}
	e.writes = append(e.writes, &record{key: key, deleted: true})
	e.certain, e.possible = e.certain || state.exists, true
	delete(f.outdated, outdatedField{key, pb.Compare_VERSION})
}

func (f *follower) addDeletion(e *effect, d *pb.DeleteRangeRequest) {
	from, to := string(d.Key), string(d.RangeEnd)
	if to == "" {
		f.addTombstone(e, from, f.findState(from))
		return
	}
	keys := slices.Concat(slices.Collect(maps.Keys(f.byKey)), slices.Collect(maps.Keys(f.accepted)), slices.Collect(maps.Keys(f.writes)))
	keys = slices.DeleteFunc(keys, func(key string) bool { return key < from || key >= to && to != "\x00" })
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		f.addTombstone(e, key, f.findState(key))
	}
	e.deletes, e.possible = true, e.possible || !f.knowsAllKeys()
}

func (f *follower) addRevocation(e *effect, lease int64) {
	if f.leases.isRevoked(lease) {
		return
	}
	for _, key := range slices.Sorted(maps.Keys(f.leases.keys[lease])) {
		state := f.findState(key)
		if slices.ContainsFunc(state.copies, func(r *record) bool { return r.lease == lease }) {
			state.exists = state.exists && state.known
			f.addTombstone(e, key, state)
		}
		e.possible = e.possible || !state.known || state.record.cut || state.record.guessed
	}
	e.deletes, e.possible = true, e.possible || !f.leases.tracked[lease] && !f.knowsAllKeys()
}

func writesKeys(ops []*pb.RequestOp) bool {
	return slices.ContainsFunc(ops, func(op *pb.RequestOp) bool { return op.GetRequestRange() == nil })
}

func (f *follower) addTxn(e *effect, txn *pb.TxnRequest) {
	result, ops := holds, txn.Success
	for _, c := range txn.Compare {
		result = min(result, f.evaluate(c))
	}
	switch result {
	case fails:
		ops = txn.Failure
	case mayHold:
		e.doubtful, f.failed = true, f.failed || writesKeys(txn.Failure)
	case holds:
	}
	for _, op := range ops {
		switch {
		case op.GetRequestPut() != nil:
			f.addPut(e, op.GetRequestPut())
		case op.GetRequestDeleteRange() != nil:
			f.addDeletion(e, op.GetRequestDeleteRange())
		case op.GetRequestTxn() != nil, op.GetRequestRange().GetRevision() > 0 && writesKeys(ops):
			f.failed = true // No API server sends these.
		}
	}
}

// readOperand returns the number that a comparison has, whatever its target.
func readOperand(c *pb.Compare) int64 {
	return cmp.Or(c.GetModRevision(), c.GetVersion(), c.GetCreateRevision(), c.GetLease())
}

// isOptimisticLock reports whether a comparison asks that a key is still as its client has read it.
func isOptimisticLock(c *pb.Compare) bool {
	return c.Result == pb.Compare_EQUAL && len(c.RangeEnd) == 0 && readOperand(c) > 0 && (c.Target == pb.Compare_MOD || c.Target == pb.Compare_VERSION)
}

// noteOutdated uses that the same lock fails after a transaction which writes the key, whether that one got it or not.
func (f *follower) noteOutdated(txn *pb.TxnRequest) {
	if len(txn.GetCompare()) != 1 || len(txn.Success) == 0 || !isOptimisticLock(txn.Compare[0]) {
		return
	}
	c, op := txn.Compare[0], txn.Success[0]
	field, put := outdatedField{string(c.Key), c.Target}, op.GetRequestPut()
	written := string(put.GetKey()) == field.key && !f.leases.isRevoked(put.GetLease())
	if written || c.Target == pb.Compare_MOD && string(op.GetRequestDeleteRange().GetKey()) == field.key {
		f.outdated[field] = max(f.outdated[field], readOperand(c))
	}
}

func (f *follower) evaluate(c *pb.Compare) outcome {
	if c.Target == pb.Compare_VALUE || len(c.RangeEnd) > 0 {
		return mayHold
	}
	state, operand := f.findState(string(c.Key)), readOperand(c)
	outdated := isOptimisticLock(c) && operand <= f.outdated[outdatedField{string(c.Key), c.Target}]
	value, known := state.readField(c.Target)
	switch {
	case known && matches(c.Result, cmp.Compare(value, operand)):
		return holds
	case known:
		f.failed = f.failed || !outdated && (state.record.guessed || f.guessed && isOptimisticLock(c))
		return fails
	case outdated, state.exists && operand == 0 && c.Target != pb.Compare_LEASE && !matches(c.Result, 1):
		return fails
	}
	return mayHold
}

func (s keyState) readField(target pb.Compare_CompareTarget) (value int64, known bool) {
	switch {
	case !s.known || !s.exists:
		return 0, s.known
	case target == pb.Compare_MOD:
		return s.record.revision, true
	case target == pb.Compare_VERSION:
		return s.record.version, s.record.version > 0
	case target == pb.Compare_CREATE:
		return s.record.create, s.record.create > 0
	}
	return s.record.lease, s.record.logged
}

// matches reports whether the result of cmp.Compare satisfies an operator.
func matches(operator pb.Compare_CompareResult, order int) bool {
	switch operator {
	case pb.Compare_EQUAL:
		return order == 0
	case pb.Compare_GREATER:
		return order > 0
	case pb.Compare_LESS:
		return order < 0
	default:
		return order != 0
	}
}
