package etcddb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"os"
	"slices"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/novatui/novatui/etcdops/data/backupfile"
)

// The buckets of etcd's database, and the keys in its bucket meta that are read
// (server/storage/schema/bucket.go).
const (
	bucketKey     = "key"
	bucketMeta    = "meta"
	bucketMembers = "members"
	bucketCluster = "cluster"
)

// record is one change of one key, as the bucket key has it.
type record struct {
	revision int64
	deleted  bool
	key      []byte // nil where only the revision is kept
	create   int64
	version  int64
	value    []byte
}

// Read says what a database file is a copy of: a member's own, one that was copied, or a
// snapshot. It writes nothing and takes no lock, so the member may run. What cannot be read is told in the
// copy's Condition and Error.
func Read(path string) Copy {
	c, _ := read(path, nil)
	return c
}

// attempts is how often a file is read from the beginning that somebody writes to.
const attempts = 3

// read reads a file, and calls visit for each change in it, in their order. Where the file was
// written to in between, visit is called again from the first change on, after one call with nil.
func read(path string, visit func(*record)) (Copy, error) {
	c := Copy{Path: path, Kind: Snapshot}
	info, err := os.Stat(path)
	if err == nil {
		c.SizeBytes, c.Modified = info.Size(), info.ModTime().UTC()
		for range attempts {
			if err = readOnce(path, &c, visit); !errors.Is(err, errChanging) {
				break
			}
			if visit != nil {
				visit(nil)
			}
		}
	}
	c.Condition = conditionOf(err)
	if err != nil {
		c.Error = err.Error()
		return c, fmt.Errorf("reading %s: %w", path, err)
	}
	return c, nil
}

func readOnce(path string, c *Copy, visit func(*record)) error {
	b, err := openBolt(path)
	if err != nil {
		return err
	}
	c.Kubernetes, c.PeerURLs, c.Members, c.Version, c.ClusterVersion, c.Auth = Kubernetes{}, nil, nil, "", "", Auth{}
	c.Revision, c.Compacted, c.Keys, c.Applied, c.Term = 0, 0, 0, 0, 0
	var signs signs
	distro := newDistroSigns()
	live := liveKeys{seed: maphash.MakeSeed(), keys: map[uint64]struct{}{}, seals: seals{of: map[uint64]int{}}}
	readChange := func(key, value []byte) error {
		r, err := parseRecord(key, value)
		if err != nil {
			return fmt.Errorf("%w: the record at revision %d cannot be decoded", err, r.revision)
		}
		c.Revision = max(c.Revision, r.revision)
		if r.key == nil {
			return nil
		}
		live.take(&r)
		signs.take(&r)
		distro.take(&r)
		if visit != nil {
			visit(&r)
		}
		return nil
	}
	buckets, err := b.scan(map[string]pairVisitor{
		bucketMeta: c.readMeta, bucketMembers: c.readMember, bucketKey: readChange, bucketAuth: c.Auth.readSetting, bucketAuthUsers: c.Auth.readUser,
		bucketCluster: c.readCluster,
	})
	switch {
	case !b.unchanged(): // pages that were reused meanwhile look corrupt
		err = errChanging
	case err == nil:
		err = checkBuckets(buckets)
	}
	c.Revision = max(c.Revision, c.Compacted, 1) // etcd begins with 1
	c.Keys, c.Kubernetes, c.Sealed, c.Distro = int64(len(live.keys)), signs.kubernetes(), live.seals.all(), distro.result()
	if c.LeaseRevision = 0; len(signs.revisions) > 0 {
		c.LeaseRevision = signs.revisions[len(signs.revisions)/2]
	}
	return errors.Join(err, b.close())
}

// checkBuckets returns an error for the bbolt file of another program. One without any bucket is that of an etcd that
// never finished its first start.
func checkBuckets(names []string) error {
	has := func(name string) bool { return slices.Contains(names, name) }
	switch {
	case len(names) == 0, has(bucketKey):
		return nil
	case has(bucketMeta) && has(bucketMembers):
		return fmt.Errorf("%w: the bucket %q is missing", errDamaged, bucketKey)
	case has("data") && has("config"), has("logs") && has("conf"): // vault.db and raft.db
		return &backupfile.UnreadableError{Cause: backupfile.CauseStarVault}
	}
	return &backupfile.UnreadableError{Cause: backupfile.CauseOtherBolt}
}

// parseRecord reads a pair of the bucket key: revision, '_', revision within the transaction,
// and 't' behind it for a deletion; a KeyValue of mvccpb. Of that only the small
// fields are looked at: a value may be a megabyte, and a database has a hundred thousand of them.
func parseRecord(key, value []byte) (record, error) {
	if len(key) < 17 || len(key) > 18 || key[8] != '_' {
		return record{}, errDamaged
	}
	r := record{revision: int64(binary.BigEndian.Uint64(key)), deleted: len(key) == 18} //nolint:gosec // etcd's own revisions
	for len(value) > 0 {
		field, kind, n := protowire.ConsumeTag(value)
		if n < 0 {
			return r, errDamaged
		}
		value = value[n:]
		switch kind {
		case protowire.BytesType:
			text, n := protowire.ConsumeBytes(value)
			if n < 0 {
				return r, errDamaged
			}
			if field == 1 {
				r.key = text
			}
			if field == 5 {
				r.value = text
			}
			value = value[n:]
		case protowire.VarintType:
			number, n := protowire.ConsumeVarint(value)
			if n < 0 {
				return r, errDamaged
			}
			if field == 2 {
				r.create = int64(number) //nolint:gosec // as above
			}
			if field == 4 {
				r.version = int64(number) //nolint:gosec // as above
			}
			value = value[n:]
		default:
			return r, errDamaged
		}
	}
	return r, nil
}

// liveKeys counts the keys that exist, by a hash of them: a name each would be half a gigabyte
// in a large database.
type liveKeys struct {
	seed  maphash.Seed
	keys  map[uint64]struct{}
	seals seals
}

func (l *liveKeys) take(r *record) {
	hash := maphash.Bytes(l.seed, r.key)
	if r.deleted {
		delete(l.keys, hash)
	} else {
		l.keys[hash] = struct{}{}
	}
	l.seals.take(hash, r)
}

func (c *Copy) readMeta(key, value []byte) error {
	switch string(key) {
	case "consistent_index":
		if len(value) == 8 {
			c.Applied = binary.BigEndian.Uint64(value)
		}
	case "term":
		if len(value) == 8 {
			c.Term = binary.BigEndian.Uint64(value)
		}
	case "storageVersion":
		c.Version = parseVersion(value)
	case "scheduledCompactRev", "finishedCompactRev":
		if len(value) >= 8 {
			c.Compacted = max(c.Compacted, int64(binary.BigEndian.Uint64(value))) //nolint:gosec // etcd's own revisions
		}
	}
	return nil
}

func (c *Copy) readCluster(key, value []byte) error {
	if string(key) == "clusterVersion" {
		c.ClusterVersion = parseVersion(value)
	}
	return nil
}

// parseVersion returns a stored version of etcd, or "" for anything else: anybody may have written the file.
func parseVersion(value []byte) string {
	if len(value) < 20 && strings.Trim(string(value), "0123456789.") == "" {
		return string(value)
	}
	return ""
}

// signs are the objects by which Kubernetes' data say whose they are, and as of when.
type signs struct {
	namespace []byte
	leases    [][]byte // the last ones, oldest first
	revisions []int64  // of the LastLeases
	kubeadm   bool
	written   bool // a key that only Kubernetes writes was seen
}

// The keys of these objects. What is before them is the prefix that the API server was given:
// /registry as a rule, /kubernetes.io on OpenShift.
var (
	ofNamespace = []byte("/namespaces/kube-system")
	ofLeases    = []byte("/leases/")
)

// LastLeases is how many of the newest leases are read. They are mostly written within seconds of each
// other, and the middle one is told, because a single clock may be years off.
const LastLeases = 16

// votingLeases are enough renewals to have every kubelet's among those of the leaders, which renew five times as often.
const votingLeases = 256

func (s *signs) take(r *record) {
	s.written = s.written || IsKubernetesKey(r.key)
	switch {
	case bytes.HasSuffix(r.key, ofNamespace):
		s.namespace = bytes.Clone(r.value) // a deletion has no value
	case bytes.HasSuffix(r.key, []byte(KubeadmConfigKey)):
		s.kubeadm = !r.deleted
	case r.deleted:
	case bytes.Contains(r.key, ofLeases):
		s.leases = append(s.leases[max(0, len(s.leases)-votingLeases+1):], bytes.Clone(r.value))
		s.revisions = append(s.revisions[max(0, len(s.revisions)-LastLeases+1):], r.revision)
	}
}

func (s *signs) kubernetes() Kubernetes {
	k := KubernetesOf(s.namespace)
	k.AsOf, k.Kubeadm, k.Orphaned = DateByLeases(s.leases), s.kubeadm, s.written && len(s.namespace) == 0
	return k
}
