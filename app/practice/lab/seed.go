package lab

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
)

// SnapshotInfo describes the snapshot that lies on every node.
type SnapshotInfo struct {
	// Path is the same below each node's root folder.
	Path     string    `json:"path"`
	SHA256   string    `json:"sha256"` // of the .db inside
	Revision int64     `json:"revision"`
	Keys     int64     `json:"keys"`
	TakenAt  time.Time `json:"taken_at"`
}

// seed fills the cluster, takes the snapshot, puts it on every node and writes
// some more, so that the cluster is newer than the snapshot.
func seed(ctx context.Context, nodes []nodeInfo, scratch string, data dataset.Dataset, k dataset.Kubernetes) (SnapshotInfo, error) {
	var info SnapshotInfo
	c, err := dialEtcd(nodes...)
	if err != nil {
		return info, err
	}
	defer c.Close()
	if err := putAll(ctx, c, data.Before); err != nil {
		return info, fmt.Errorf("writing keys: %w", err)
	}
	ops := buildPuts(append(data.Updates, k.BuildLeases(time.Now())...))
	for _, key := range data.Deletes {
		ops = append(ops, clientv3.OpDelete(key))
	}
	if err := eachOp(ctx, c, ops); err != nil {
		return info, fmt.Errorf("writing updates: %w", err)
	}
	if info, err = placeSnapshot(ctx, nodes, scratch, time.Now()); err != nil {
		return info, err
	}
	if err := eachOp(ctx, c, buildPuts(append(data.After, k.BuildLeases(time.Now())...))); err != nil {
		return info, fmt.Errorf("writing keys after the snapshot: %w", err)
	}
	return info, nil
}

// placeSnapshot takes a snapshot, and puts it on every node under the name of a time.
func placeSnapshot(ctx context.Context, nodes []nodeInfo, scratch string, named time.Time) (info SnapshotInfo, err error) {
	c, err := dialEtcd(nodes[0])
	if err != nil {
		return info, err
	}
	defer c.Close()
	got, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return info, fmt.Errorf("counting keys: %w", err)
	}
	info.Revision, info.Keys, info.TakenAt = got.Header.Revision, got.Count, named
	name := etcdnode.SnapshotName(info.TakenAt)
	db := filepath.Join(scratch, name)
	if info.SHA256, err = saveSnapshot(ctx, nodes[0], db, info.Revision); err != nil {
		return info, err
	}
	defer os.Remove(db)
	info.Path = "/tmp/" + name + ".tar.gz"
	return info, putArchives(nodes, db, info.Path, info.TakenAt)
}

// saveSnapshot streams one member's snapshot, with the hash that etcd appends,
// into a file and returns the file's sha256. The member must have applied the
// given revision, which a linearizable read through it makes sure of.
func saveSnapshot(ctx context.Context, n nodeInfo, path string, revision int64) (string, error) {
	c, err := dialEtcd(n)
	if err != nil {
		return "", err
	}
	defer c.Close()
	got, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return "", fmt.Errorf("taking the snapshot: %w", err)
	}
	if got.Header.Revision != revision {
		return "", fmt.Errorf("taking the snapshot: revision is %d, not %d: another client is writing", got.Header.Revision, revision)
	}
	stream, err := c.Snapshot(ctx)
	if err != nil {
		return "", fmt.Errorf("taking the snapshot: %w", err)
	}
	defer stream.Close()
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return "", fmt.Errorf("taking the snapshot: %w", err)
	}
	h := sha256.New()
	_, err = io.Copy(io.MultiWriter(f, h), stream)
	if closeErr := f.Close(); err == nil {
		err = closeErr
	}
	if err != nil {
		return "", fmt.Errorf("taking the snapshot: %w", err)
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}

// putArchives packs the snapshot as the vendor does, opt/backup/NAME.db in a
// .tar.gz, and lays the same file on every node.
func putArchives(nodes []nodeInfo, db, path string, at time.Time) error {
	first := nodes[0].path(path)
	if err := packSnapshot(db, first, at); err != nil {
		return fmt.Errorf("compressing the snapshot: %w", err)
	}
	for _, n := range nodes[1:] {
		if err := copySparse(first, n.path(path)); err != nil {
			return fmt.Errorf("saving the snapshot: %w", err)
		}
	}
	for _, n := range nodes {
		if err := os.Chtimes(n.path(path), at, at); err != nil {
			return fmt.Errorf("dating the snapshot: %w", err)
		}
	}
	return nil
}

func packSnapshot(db, archive string, at time.Time) (err error) {
	in, err := os.Open(db)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(archive, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	defer func() {
		if closeErr := out.Close(); err == nil {
			err = closeErr
		}
	}()
	return etcdnode.PackSnapshot(out, strings.TrimSuffix(filepath.Base(archive), ".tar.gz"), at, in, info.Size())
}
