package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// staleWrites is how often stale-data writes, at least, while the copy grows old.
const staleWrites = 400

// CopyTree copies a folder of plain files, such as the data of an etcd that stands still.
func CopyTree(from, to string) error {
	return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(from, path)
		if err != nil {
			return err
		}
		target := filepath.Join(to, rel)
		if d.IsDir() {
			return os.MkdirAll(target, 0o700)
		}
		return copySparse(path, target)
	})
}

// copySparse copies a file and leaves holes where it holds only zeros: a WAL
// segment is 64 MiB long and mostly empty.
func copySparse(from, to string) (err error) {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	defer func() {
		if closeErr := out.Close(); err == nil {
			err = closeErr
		}
	}()
	if err := out.Truncate(info.Size()); err != nil {
		return err
	}
	buf := make([]byte, 1<<20)
	zero := make([]byte, 1<<20)
	for pos := int64(0); ; {
		n, err := io.ReadFull(in, buf)
		if n > 0 && string(buf[:n]) != string(zero[:n]) {
			if _, err := out.WriteAt(buf[:n], pos); err != nil {
				return err
			}
		}
		pos += int64(n)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil
		}
		if err != nil {
			return err
		}
	}
}

// faultStaleData puts an older copy of a member's data back. The member must
// have acknowledged what the copy lacks, to a leader that still leads: then that
// leader's heartbeat tells it to commit what it does not have, and it panics
// with "tocommit … is out of range" (raft 3.7, log.go).
func faultStaleData(ctx context.Context, s *supervisor, n *node) error {
	if len(s.nodes) < 3 {
		return fmt.Errorf("%w: stale-data needs three nodes", ErrBadNodes)
	}
	if err := leadElsewhere(ctx, n); err != nil {
		return err
	}
	if err := stop(ctx, n); err != nil {
		return err
	}
	old := filepath.Join(s.Dir, dirState, "stale-"+n.Name)
	if err := os.RemoveAll(old); err != nil {
		return err
	}
	defer os.RemoveAll(old)
	if err := CopyTree(n.dataDir(), old); err != nil {
		return fmt.Errorf("copying the data: %w", err)
	}
	n.service.start()
	if err := n.service.wait(ctx, func(st serviceState) bool { return st.Ready }); err != nil {
		return fmt.Errorf("%s did not come back: %w", n.Name, err)
	}
	if err := s.advance(ctx, n); err != nil {
		return err
	}
	if err := stop(ctx, n); err != nil {
		return err
	}
	if err := etcdnode.Empty(n.dataDir()); err != nil {
		return err
	}
	if err := CopyTree(old, n.dataDir()); err != nil {
		return fmt.Errorf("restoring the old data: %w", err)
	}
	return startAndDie(ctx, []*node{n}, "is out of range")
}

// advance writes keys through the cluster and waits until the member has the
// last of them, from a leader that is another one.
func (s *supervisor) advance(ctx context.Context, n *node) error {
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	var ops []clientv3.Op
	for len(ops) < staleWrites {
		for _, p := range s.kubernetes.BuildLeases(time.Now()) {
			ops = append(ops, clientv3.OpPut(p.Key, p.Value))
		}
	}
	if err := eachOp(ctx, c, ops); err != nil {
		return fmt.Errorf("writing keys: %w", err)
	}
	got, err := c.Get(ctx, "/registry/", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return fmt.Errorf("reading the revision: %w", err)
	}
	for {
		h := memberHealth(ctx, n.nodeInfo)
		if h.Healthy && h.Revision >= got.Header.Revision && !h.Leader {
			return nil
		}
		if !pause(ctx) {
			return fmt.Errorf("%s did not catch up: %w", n.Name, ctx.Err())
		}
	}
}

// leadElsewhere moves the leadership away from a node.
func leadElsewhere(ctx context.Context, n *node) error {
	c, err := dialEtcd(n.nodeInfo)
	if err != nil {
		return err
	}
	defer c.Close()
	if err := etcdnode.LeadElsewhere(ctx, c); err != nil {
		return fmt.Errorf("transferring leadership from %s: %w", n.Name, err)
	}
	return nil
}
