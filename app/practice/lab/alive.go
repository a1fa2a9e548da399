package lab

import (
	"context"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/control"
	"github.com/novatui/novatui/internal/ctxio"
)

const (
	// beatEvery is how often a controller renews its lease.
	beatEvery = 2 * time.Second
	// beatLimit is short, because a fault waits for the beat.
	beatLimit = time.Second
)

// Animate has the lab renew its nodes' Leases and update a ConfigMap from now on, whenever etcd takes writes.
func (l *Lab) Animate(ctx context.Context) error {
	_, err := l.file.ask(ctx, control.Request{Op: control.OpAnimate})
	return err
}

func (s *supervisor) keepAlive(ctx context.Context) {
	for ctxio.Sleep(ctx, beatEvery) == nil {
		if s.isAlive.Load() {
			s.beat(ctx)
		}
	}
}

// beat writes through the first member that serves, as a load balancer would. Like the kubelets, it updates only what
// exists: a cluster that has lost its objects stays empty. A real control plane has its own beat.
func (s *supervisor) beat(ctx context.Context) {
	s.breakMu.Lock()
	defer s.breakMu.Unlock()
	now := time.Now()
	var updates []clientv3.Op
	pairs := s.kubernetes.BuildLeases(now)
	// Otherwise the side with the old data would soon have the newer write, and be the one to keep.
	if !slices.ContainsFunc(s.nodes, func(n *node) bool { return n.hasFault("disks-back") }) {
		pairs = append(pairs, s.kubernetes.BuildCounter(now))
	}
	for _, p := range pairs {
		exists := clientv3.Compare(clientv3.Version(p.Key), ">", 0)
		updates = append(updates, clientv3.OpTxn([]clientv3.Cmp{exists}, []clientv3.Op{clientv3.OpPut(p.Key, p.Value)}, nil))
	}
	for _, n := range s.members() {
		if s.hasPlane || n.service.state().Ready && writeOnce(ctx, n.nodeInfo, updates) == nil {
			return
		}
	}
}

// writeOnce connects anew, because a repair may have replaced the certificates.
func writeOnce(ctx context.Context, n nodeInfo, updates []clientv3.Op) error {
	c, err := dialEtcd(n)
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(clientv3.WithRequireLeader(ctx), beatLimit)
	defer cancel()
	return eachOp(ctx, c, updates)
}
