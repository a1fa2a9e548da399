//go:build e2e && linux

package hosts

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	mrand "math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/suite"
)

// How much is written, by transactions of etcd's limit of 128 operations.
const (
	seedKeys  = 2560
	laterKeys = 128
	txnOps    = 128
)

// Prefix is below what the tests write: where Kubernetes has its objects, unless
// there is an API server, which would take the seed for them.
func (h *Hosts) Prefix() string {
	if h.options.Kubeadm {
		return "/seed/"
	}
	return "/registry/"
}

// seed fills the cluster, lays an archive of that state on every node, writes
// some more, and keeps the data of all members in their templates.
func (h *Hosts) seed(ctx context.Context) error {
	if err := h.Healthy(ctx); err != nil {
		return err
	}
	c, err := h.members.client(h.nodes[0])
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	if !h.options.Kubeadm {
		if err := writeKubeSystem(ctx, c); err != nil {
			return err
		}
	}
	if err := write(ctx, c, h.Prefix(), 0, seedKeys); err != nil {
		return err
	}
	if err := h.archiveSnapshot(ctx, c); err != nil {
		return fmt.Errorf("archiving a snapshot: %w", err)
	}
	if err := write(ctx, c, h.Prefix(), seedKeys-laterKeys, 2*laterKeys); err != nil { // half of them changes a key
		return err
	}
	return h.keep(ctx)
}

// writeKubeSystem creates the namespace that identifies a Kubernetes. An etcd without it may have lost its data, so
// novatui recommends nothing while it cannot read a backup.
func writeKubeSystem(ctx context.Context, c *clientv3.Client) error {
	namespace := fmt.Sprintf(`{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"kube-system","uid":%q,"creationTimestamp":%q}}`,
		rand.Text(), time.Now().UTC().Format(time.RFC3339))
	if _, err := c.Put(ctx, "/registry/namespaces/kube-system", namespace); err != nil {
		return fmt.Errorf("writing kube-system: %w", err)
	}
	return nil
}

// write puts n keys of the kinds that Kubernetes has, beginning with number
// from; the values are random and do not compress, as a cluster's secrets.
func write(ctx context.Context, c *clientv3.Client, prefix string, from, n int) error {
	kinds := []string{"pods", "configmaps", "secrets", "events", "leases"}
	var ops []clientv3.Op
	for i := from; i < from+n; i++ {
		value := make([]byte, 100+mrand.IntN(900))
		_, _ = rand.Read(value) // never fails (crypto/rand since Go 1.24)
		key := fmt.Sprintf("%s%s/namespace-%d/object-%05d", prefix, kinds[i%len(kinds)], i%12, i)
		ops = append(ops, clientv3.OpPut(key, base64.StdEncoding.EncodeToString(value)))
		if len(ops) == txnOps || i == from+n-1 {
			if _, err := c.Txn(ctx).Then(ops...).Commit(); err != nil {
				return fmt.Errorf("writing keys: %w", err)
			}
			ops = ops[:0]
		}
	}
	return nil
}

// archiveSnapshot takes a snapshot and packs it as the vendor does, the same
// file on every node.
func (h *Hosts) archiveSnapshot(ctx context.Context, c *clientv3.Client) error {
	if h.options.OpenShift != "" {
		return h.firstBackup(ctx)
	}
	stream, err := c.Snapshot(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = stream.Close() }()
	content, err := io.ReadAll(stream)
	if err != nil {
		return err
	}
	now := time.Now()
	name := etcdnode.SnapshotName(now)
	h.archive = backupDir + "/" + name + ".tar.gz"
	var packed bytes.Buffer
	if err := etcdnode.PackSnapshot(&packed, name, now, bytes.NewReader(content), int64(len(content))); err != nil {
		return err
	}
	for _, n := range h.nodes {
		for _, path := range []string{n.path(h.archive), n.template() + h.archive} {
			if err := os.WriteFile(path, packed.Bytes(), 0o600); err != nil {
				return err
			}
		}
	}
	keys, err := suite.ArchivedKeys(filepath.Join(h.nodes[0].template(), h.archive))
	h.archived = h.ours(keys)
	return err
}

// keep copies the data of all members into their templates, while etcd is
// down, and starts it again.
func (h *Hosts) keep(ctx context.Context) error {
	if h.options.OpenShift != "" {
		return h.keepMasters(ctx)
	}
	if h.options.Kubeadm {
		if err := on(h.nodes, func(n *node) error { return n.apiOff(ctx) }); err != nil {
			return err
		}
	}
	if err := on(h.nodes, func(n *node) error { return n.stop(ctx) }); err != nil {
		return err
	}
	return on(h.nodes, func(n *node) error {
		dirs := []string{dataDir}
		if h.options.SeparateWAL {
			dirs = append(dirs, walDir)
		}
		if n.data != dataDir && path.Dir(n.data) != dataDir {
			dirs = append(dirs, path.Dir(n.data))
		}
		for _, d := range dirs {
			to := n.template() + d
			err := errors.Join(os.RemoveAll(to), run(ctx, "cp", "--archive", "--sparse=always", n.path(d), to))
			if err != nil {
				return err
			}
		}
		if !h.options.Kubeadm {
			return n.start(ctx)
		}
		if err := errors.Join(h.pods.joined(n), n.start(ctx)); err != nil {
			return err
		}
		return n.apiOn(ctx)
	})
}
