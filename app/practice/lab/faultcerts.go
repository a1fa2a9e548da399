package lab

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/app/practice/lab/internal/kubeadm"
)

// some takes any number of nodes.
func some(n int) (int, int) { return 1, n }

// authorityFiles are the authority's certificate and its private key, where the installer
// leaves them: kubespray on the first node, kubeadm on each.
func (n nodeInfo) authorityFiles() (cert, key string) {
	if n.Kubeadm {
		return filepath.Join(n.certDir(), "ca.crt"), filepath.Join(n.certDir(), "ca.key")
	}
	return filepath.Join(n.certDir(), "ca.pem"), filepath.Join(n.certDir(), "ca-key.pem")
}

// faultCertExpired lets every certificate of some nodes expire and restarts their etcd. As
// long as its connections are open, a member would not notice.
func faultCertExpired(ctx context.Context, s *supervisor, nodes []*node) error {
	ca, err := etcdnode.LoadAuthority(s.nodes[0].authorityFiles())
	if err != nil {
		return err
	}
	for _, n := range nodes {
		end := time.Now().Add(-time.Hour)
		err := ca.EndAt(n.certDir(), end)
		if n.Kubeadm {
			err = errors.Join(err, n.plane().SetExpiry(kubeadm.APIEtcdClient, end))
		}
		if err = errors.Join(err, stop(ctx, n)); err != nil {
			return err
		}
	}
	seqs := make([]uint64, len(nodes))
	for i, n := range nodes {
		seqs[i] = n.service.said().LastSeq()
		n.service.start()
	}
	for i, n := range nodes {
		if err := distrusted(ctx, n, seqs[i]); err != nil {
			return err
		}
	}
	return nil
}

const faultNameYearPassed = "year-passed"

// faultYearPassed lets every certificate of a real control plane expire, which it installs first. etcd runs and rejects
// its peers. The other components have died without it, and nothing starts them, because the kubelets exit. The fault is
// over on a node when its API server accepts admin.conf again.
func faultYearPassed(ctx context.Context, s *supervisor, nodes []*node) error {
	if slices.ContainsFunc(nodes, func(n *node) bool { return n.hasFault(faultNameYearPassed) && n.plane().CheckAPI(ctx) != nil }) {
		return fmt.Errorf("%w: the certificates have not been renewed yet", ErrBadNodes)
	}
	if err := s.installControlPlane(ctx); err != nil {
		return err
	}
	if err := faultCertExpired(ctx, s, nodes); err != nil { // It needs the kubelets.
		return err
	}
	for _, n := range nodes {
		if err := n.plane().SetEveryExpiry(time.Now().Add(-time.Hour)); err != nil {
			return err
		}
		u := n.units[unitKubelet]
		u.do(func(m *machine) { m.Restart(newJob()) })
		if err := u.wait(ctx, func(st unitState) bool { return st.Sub == subAutoRestart }); err != nil {
			return noEffect(n, err)
		}
		if err := n.runtime.killControlPlane(ctx); err != nil {
			return noEffect(n, err)
		}
	}
	return nil
}

// distrusted waits until a member has said since seq that a connection failed for its
// certificate: to or from another member or, where it has none, a client.
func distrusted(ctx context.Context, n *node, seq uint64) error {
	for {
		if slices.ContainsFunc(etcdnode.Distrusted, func(text string) bool {
			return n.service.said().Contains(seq, text)
		}) {
			return nil
		}
		memberHealth(ctx, n.nodeInfo) // a client that is refused
		if !pause(ctx) {
			return noEffect(n, ctx.Err())
		}
	}
}
