package nodeops

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Compaction and defragmentation both process the whole database, which takes minutes for 8 GiB on a slow disk. With
// its default timeout of 5 seconds, etcdctl would report a failure while etcd continues.
const (
	compactTimeout = 15 * time.Minute
	defragTimeout  = 15 * time.Minute
)

// Compact discards the key history before revision (a number or a slot); current values are kept. All members compact.
// The command waits until the local member has deleted the history (--physical), freeing space inside its database.
func (e Etcdctl) Compact(revision string) (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, compactTimeout, "compaction", revision, "--physical")
	if n, convErr := strconv.ParseInt(revision, 10, 64); !script.IsSlot(revision) && (convErr != nil || n < 1) {
		err = cmp.Or(err, fmt.Errorf("%q is not a revision", revision))
	}
	return detach(c), err
}

// Defrag defragments the local member's database. This blocks the member, so defragment one member at a time.
func (e Etcdctl) Defrag() (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, defragTimeout, "defrag")
	return detach(c), err
}

// MoveLeader transfers leadership to the member id. Only the leader can do that, so run it on the leader's node.
func (e Etcdctl) MoveLeader(id string) (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, memberTimeout, "move-leader", id)
	return c, cmp.Or(err, validateMemberID(id))
}

// ProbeKey is the key that novatui writes to test whether etcd accepts writes. It is outside the Kubernetes prefix
// (/registry/) and is attached to a lease, with which it is deleted.
const ProbeKey = "novatui/write-test"

// LeaseGrant grants a lease with a TTL of seconds. ParseLease parses the output.
func (e Etcdctl) LeaseGrant(seconds int) (remote.Command, error) {
	return e.withLocalEndpoint().buildCommand(remote.Change, memberTimeout, "lease", "grant", strconv.Itoa(seconds), "--write-out=json")
}

// PutProbe writes ProbeKey, attached to lease.
func (e Etcdctl) PutProbe(lease string) (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, memberTimeout, "put", ProbeKey, "written", "--lease="+lease)
	return c, cmp.Or(err, validateMemberID(lease))
}

// LeaseRevoke revokes a lease, which deletes the keys attached to it.
func (e Etcdctl) LeaseRevoke(lease string) (remote.Command, error) {
	c, err := e.withLocalEndpoint().buildCommand(remote.Change, memberTimeout, "lease", "revoke", lease)
	return c, cmp.Or(err, validateMemberID(lease))
}

// ParseLease returns the lease ID from the output of LeaseGrant, in hexadecimal as etcdctl expects it.
func ParseLease(out []byte) (string, error) {
	var answer struct {
		ID int64 `json:"ID"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		return "", fmt.Errorf("reading the lease: %w", err)
	}
	if answer.ID <= 0 {
		return "", errors.New("reading the lease: it has no id")
	}
	return strconv.FormatInt(answer.ID, 16), nil
}

// ParseAlarms returns the types of the active alarms from the output of AlarmList, an unknown type as its number.
func ParseAlarms(out []byte) ([]string, error) {
	var answer struct {
		Alarms []struct {
			Alarm pb.AlarmType `json:"alarm"`
		} `json:"alarms"`
	}
	if err := json.Unmarshal(out, &answer); err != nil {
		return nil, fmt.Errorf("reading the alarms: %w", err)
	}
	kinds := make([]string, len(answer.Alarms))
	for i, a := range answer.Alarms {
		kinds[i] = a.Alarm.String()
	}
	return kinds, nil
}
