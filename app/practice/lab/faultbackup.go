package lab

import (
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/dataset"
)

// faultEmptyCluster takes the data of every member, and what starts then founds an empty cluster in
// the place of the old one, under the old ids: units the three of them together, as the state new
// in their env files has it, and of static pods the first one alone, whose manifest lists nobody
// else. API servers and kubelets go on with it as if it were a new Kubernetes. The vendor's snapshot lies
// beside.
func faultEmptyCluster(ctx context.Context, s *supervisor, nodes []*node) error {
	dir, err := s.scratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	db := filepath.Join(dir, "snapshot.db")
	if err := etcdnode.UnpackSnapshot(nodes[0].path(s.snapshot.Path), db); err != nil {
		return err
	}
	newest, err := etcdnode.Keys(db)
	if err = errors.Join(err, s.keep(Kept{Newest: newest})); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := wipe(n); err != nil {
			return err
		}
	}
	founders := nodes
	if s.Kubeadm {
		founders = nodes[:1]
	}
	if err := s.startServing(ctx, founders); err != nil {
		return err
	}
	c, err := dialEtcd(founders[0].nodeInfo)
	if err != nil {
		return err
	}
	defer c.Close()
	founded := dataset.NewKubernetes(0)
	for _, n := range founders {
		founded.Nodes = append(founded.Nodes, n.Name)
	}
	first := append(founded.BuildObjects([]string{"default", "kube-system", "kube-public", "kube-node-lease"}), dataset.GenerateObjects("clusterroles", 60)...)
	if err := putAll(ctx, c, first); err != nil {
		return fmt.Errorf("writing the initial Kubernetes objects: %w", err)
	}
	return startAndDie(ctx, nodes[len(founders):], "member count is unequal", "could not retrieve cluster information")
}

// faultTornBackup destroys the data of every member while the newest backup is still being written. The
// newest whole one is packed by gzip alone, and one before it lies where kubespray lays its own.
func faultTornBackup(ctx context.Context, s *supervisor, nodes []*node) error {
	c, err := dialEtcd(nodes[0].nodeInfo)
	if err != nil {
		return err
	}
	defer c.Close()
	now := time.Now()
	kubespray := nodes[0].path("var/backups/etcd-" + now.Format("2006-01-02_15:04:05") + "/snapshot.db")
	packed := nodes[min(1, len(nodes)-1)].path("tmp/etcd-" + now.Format("2006-01-02") + ".db.gz")
	var newest map[string][]byte
	for _, path := range []string{kubespray, packed} {
		if err := simulateWork(ctx, s.kubernetes, c); err != nil {
			return err
		}
		if newest, err = readAll(ctx, c); err != nil {
			return err
		}
		if err := backUp(ctx, c, path); err != nil {
			return err
		}
	}
	if err := simulateWork(ctx, s.kubernetes, c); err != nil {
		return err
	}
	if err := s.backUpSlowly(ctx, c, nodes[0], "tmp/"+etcdnode.SnapshotName(now)); err != nil {
		return err
	}
	if err := s.keep(Kept{Newest: newest}); err != nil {
		return err
	}
	return faultLoseAll(ctx, s, nodes)
}

// backUp saves a snapshot of a member, packed where its name says so.
func backUp(ctx context.Context, c *clientv3.Client, path string) (err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("saving a backup: %w", err)
		}
	}()
	stream, err := c.Snapshot(ctx)
	if err != nil {
		return err
	}
	defer stream.Close()
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if filepath.Ext(path) != ".gz" {
		_, err = io.Copy(f, stream)
		return err
	}
	zip := gzip.NewWriter(f)
	_, err = io.Copy(zip, stream)
	return errors.Join(err, zip.Close())
}

// unitBackup is a backup that runs on a node.
const unitBackup = "etcd-backup.service"

const backupUnit = `[Unit]
Description=Copy of the newest snapshot of etcd

[Service]
Type=simple
ExecStart=%s
`

// backupScript copies the rest of a file, so slowly that it takes hours.
const backupScript = `#!/bin/sh
exec 3<'%s' 4>>'%s'
while head -c 512 <&3 >&4; do sleep 1; done
`

// backUpSlowly begins a backup on a node: a good half of it is there, and the rest is on its way.
func (s *supervisor) backUpSlowly(ctx context.Context, c *clientv3.Client, n *node, path string) error {
	dir, err := s.scratch() // which stays: the rest comes from there
	if err != nil {
		return err
	}
	whole, rest := filepath.Join(dir, "whole"), filepath.Join(dir, "rest")
	if err := backUp(ctx, c, whole); err != nil {
		return err
	}
	b, err := os.ReadFile(whole)
	if err != nil {
		return fmt.Errorf("starting a backup: %w", err)
	}
	script, half := "usr/bin/etcd-backup", len(b)/2
	err = errors.Join(os.Remove(whole), os.WriteFile(rest, b[half:], 0o600), os.WriteFile(n.path(path), b[:half], 0o600),
		writeNodeFile(n.path(script), fmt.Sprintf(backupScript, rest, n.path(path))), os.Chmod(n.path(script), 0o755),
		writeNodeFile(n.path("usr/lib/systemd/system/"+unitBackup), fmt.Sprintf(backupUnit, n.path(script))))
	if err != nil {
		return fmt.Errorf("starting a backup: %w", err)
	}
	u := n.units[unitBackup]
	if err := u.reload(); err != nil {
		return err
	}
	u.do(func(m *machine) { m.Start(newJob()) })
	for {
		if info, err := os.Stat(n.path(path)); err == nil && info.Size() > int64(half) {
			return nil
		}
		if !pause(ctx) {
			return noEffect(n, fmt.Errorf("the backup does not grow: %w", ctx.Err()))
		}
	}
}

// snapshotCount is after how many changes raft takes its next snapshot, in an env file and in a manifest.
var snapshotCount = regexp.MustCompile(`(ETCD_SNAPSHOT_COUNT=|--snapshot-count=)\d+`)

// faultOldDatabase puts an older state of the database file back on every member, and leaves raft's own
// files. Their snapshot is ahead of it then, and etcd refuses to start, although the file is whole and
// newer than any backup.
func faultOldDatabase(ctx context.Context, s *supervisor, nodes []*node) error {
	dir, err := s.scratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	restore, err := s.snapshotOften(ctx, nodes)
	if err != nil {
		return err
	}
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := simulateWork(ctx, s.kubernetes, c); err != nil {
		return err
	}
	newest, err := readAll(ctx, c)
	if err = errors.Join(err, s.keep(Kept{Newest: newest})); err != nil {
		return err
	}
	for _, n := range nodes {
		if err := copyDatabase(ctx, n, filepath.Join(dir, n.Name), newest); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		for index := memberHealth(ctx, n.nodeInfo).RaftIndex; raftSnapshot(n) <= index; {
			if err := simulateWork(ctx, s.kubernetes, c); err != nil {
				return err
			}
		}
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := os.Rename(filepath.Join(dir, n.Name), dbOf(n)); err != nil {
			return fmt.Errorf("reverting the database of %s: %w", n.Name, err)
		}
	}
	if err := restore(); err != nil {
		return err
	}
	return startAndDie(ctx, nodes, "failed to recover v3 backend from snapshot")
}

// snapshotOften starts members anew so that raft takes a snapshot every few changes. restore is for
// when they are stopped again.
func (s *supervisor) snapshotOften(ctx context.Context, nodes []*node) (restore func() error, err error) {
	before := map[string][]byte{}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return nil, err
		}
		if before[n.Name], err = os.ReadFile(n.settings()); err != nil {
			return nil, fmt.Errorf("reading the config of %s: %w", n.Name, err)
		}
		often := snapshotCount.ReplaceAll(before[n.Name], []byte("${1}20"))
		if err := os.WriteFile(n.settings(), often, 0o600); err != nil {
			return nil, fmt.Errorf("changing the config of %s: %w", n.Name, err)
		}
	}
	return func() error {
		for _, n := range nodes {
			if err := os.WriteFile(n.settings(), before[n.Name], 0o600); err != nil {
				return fmt.Errorf("restoring the config of %s: %w", n.Name, err)
			}
		}
		return nil
	}, s.startServing(ctx, nodes)
}

// copyDatabase copies the file of a running member's key space as soon as it has all of some keys:
// etcd writes them a little later than it acknowledges them.
func copyDatabase(ctx context.Context, n *node, to string, keys map[string][]byte) error {
	for {
		err := frozen(ctx, n, func() error { return errors.Join(os.RemoveAll(to), copySparse(dbOf(n), to)) })
		if err != nil {
			return fmt.Errorf("copying the database of %s: %w", n.Name, err)
		}
		if have, err := etcdnode.Keys(to); err == nil && maps.EqualFunc(have, keys, slices.Equal) {
			return nil
		}
		if !pause(ctx) {
			return noEffect(n, fmt.Errorf("its database lags behind: %w", ctx.Err()))
		}
	}
}

// raftSnapshot is the index of the newest snapshot of raft, whose file is named TERM-INDEX.snap.
func raftSnapshot(n *node) uint64 {
	newest := uint64(0)
	files, _ := filepath.Glob(filepath.Join(n.dataDir(), "member/snap/*-*.snap"))
	for _, file := range files {
		name := filepath.Base(file)
		if index, err := strconv.ParseUint(name[len(name)-21:len(name)-5], 16, 64); err == nil {
			newest = max(newest, index)
		}
	}
	return newest
}
