package lab

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
)

// Kept are the data that a fault has left somewhere on the nodes, although nobody may serve them. The
// faults after which it is in question whose data are right note them outside of the nodes, so
// that a test can tell what a repair must bring back.
type Kept struct {
	// Newest are the newest whole data of the lab's Kubernetes, by their keys.
	Newest map[string][]byte `json:"newest"`
	// Parted are the keys with which another cluster went its own way, where there is one. What
	// of them is not served in the end must have been named to the operator.
	Parted map[string][]byte `json:"parted,omitempty"`
}

func keptFile(dir string) string { return filepath.Join(dir, dirState, "kept.json") }

// Kept tells what the last such fault has left. The error is fs.ErrNotExist where there was none.
func (l *Lab) Kept() (Kept, error) {
	var k Kept
	b, err := os.ReadFile(keptFile(l.dir))
	if err == nil {
		err = json.Unmarshal(b, &k)
	}
	if err != nil {
		return k, fmt.Errorf("reading the data left by the fault: %w", err)
	}
	return k, nil
}

func (s *supervisor) keep(k Kept) error {
	b, err := json.Marshal(k)
	if err == nil {
		err = os.WriteFile(keptFile(s.Dir), b, 0o600)
	}
	if err != nil {
		return fmt.Errorf("recording the remaining data: %w", err)
	}
	return nil
}

// readAll reads every key, as the cluster of a client has it.
func readAll(ctx context.Context, c *clientv3.Client) (map[string][]byte, error) {
	got, err := c.Get(ctx, "\x00", clientv3.WithFromKey())
	if err != nil {
		return nil, fmt.Errorf("reading all keys: %w", err)
	}
	keys := make(map[string][]byte, len(got.Kvs))
	for _, kv := range got.Kvs {
		keys[string(kv.Key)] = kv.Value
	}
	return keys, nil
}

// workObjects is how many objects are made while a Kubernetes works for a moment.
const workObjects = 20

// simulateWork writes what a Kubernetes does in a moment of work: some new objects, and the leases of its kubelets.
func simulateWork(ctx context.Context, k dataset.Kubernetes, c *clientv3.Client) error {
	ops := buildPuts(append(dataset.GenerateObjects("configmaps", workObjects), k.BuildLeases(time.Now())...))
	if err := eachOp(ctx, c, ops); err != nil {
		return fmt.Errorf("writing keys: %w", err)
	}
	return nil
}

// abreast waits until members have all that the cluster of a client has acknowledged.
func abreast(ctx context.Context, c *clientv3.Client, nodes []*node) error {
	got, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("reading the revision: %w", err)
	}
	for _, n := range nodes {
		for {
			if h := memberHealth(ctx, n.nodeInfo); h.Healthy && h.Revision >= got.Header.Revision {
				break
			}
			if !pause(ctx) {
				return fmt.Errorf("%s did not catch up: %w", n.Name, ctx.Err())
			}
		}
	}
	return nil
}
