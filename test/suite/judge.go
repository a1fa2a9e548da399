package suite

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// ReadKeys reads every key with a digest of its value through a client, for
// World.Keys.
func ReadKeys(ctx context.Context, c *clientv3.Client) (map[string]string, error) {
	r, err := c.Get(ctx, "\x00", clientv3.WithFromKey())
	if err != nil {
		return nil, err
	}
	keys := make(map[string]string, len(r.Kvs))
	for _, kv := range r.Kvs {
		keys[string(kv.Key)] = digest(kv.Value)
	}
	return keys, nil
}

// Digest is how ReadKeys tells a value.
func Digest(value string) string { return digest([]byte(value)) }

func digest(value []byte) string {
	sum := sha256.Sum256(value)
	return hex.EncodeToString(sum[:8])
}

// ArchivedKeys reads the keys out of a vendor's archive, for World.Snapshot.
func ArchivedKeys(archive string) (map[string]string, error) {
	dir, err := os.MkdirTemp("", "novatui-judge-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }() // a temporary folder of ours
	file := filepath.Join(dir, "snapshot.db")
	if err := etcdnode.UnpackSnapshot(archive, file); err != nil {
		return nil, err
	}
	values, err := etcdnode.Keys(file)
	return Digests(values), err
}

// Digests are values as ReadKeys gives them.
func Digests(values map[string][]byte) map[string]string {
	keys := make(map[string]string, len(values))
	for key, value := range values {
		keys[key] = digest(value)
	}
	return keys
}
