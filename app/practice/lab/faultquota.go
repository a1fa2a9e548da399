package lab

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// faultNameNoSpace leaves every member up, as faultNameClock does.
const faultNameNoSpace = "nospace"

// faultNoSpace gives the members a quota that is a little larger than their databases, and
// writes until etcd refuses.
func faultNoSpace(ctx context.Context, s *supervisor, nodes []*node) error {
	size := int64(0)
	for _, n := range nodes {
		h := memberHealth(ctx, n.nodeInfo)
		if !h.Healthy {
			return fmt.Errorf("%w: %s is not healthy", ErrBadNodes, n.Name)
		}
		size = max(size, h.DBSize)
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
		if err := etcdnode.SetQuota(n.settings(), size+etcdnode.QuotaRoom); err != nil {
			return err
		}
	}
	if err := s.startServing(ctx, nodes); err != nil {
		return err
	}
	c, err := dialEtcd(s.infos()...)
	if err != nil {
		return err
	}
	defer c.Close()
	return etcdnode.UseUpQuota(ctx, c, "/registry/configmaps/default/runaway-")
}

// settings is the file with the settings of a stopped etcd.
func (n *node) settings() string {
	if n.Kubeadm {
		return n.movedManifest()
	}
	return n.path("etc/etcd.env")
}

// outOfSpace reports whether a member tells of the alarm, whoever has raised it.
func outOfSpace(errors []string) bool {
	return slices.ContainsFunc(errors, func(e string) bool { return strings.Contains(e, "NOSPACE") })
}
