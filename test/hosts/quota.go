//go:build e2e && linux

package hosts

import (
	"context"
	"errors"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// noSpace gives all members a quota that is a little larger than their databases, and writes
// until etcd refuses.
func noSpace(ctx context.Context, h *Hosts, nodes []*node) error {
	size := int64(0)
	for _, n := range nodes {
		c, err := h.members.client(n)
		if err != nil {
			return err
		}
		status, err := c.Status(ctx, n.clientURL())
		if err = errors.Join(err, c.Close()); err != nil {
			return err
		}
		size = max(size, status.DbSize)
	}
	for _, n := range nodes {
		if err := n.stop(ctx); err != nil {
			return err
		}
		settings := n.path(envPath)
		if n.runs.pod {
			settings = n.path("/root/etcd.yaml") // where whoever stops a static pod puts it
		}
		set := etcdnode.SetQuota
		if h.options.OpenShift != "" {
			set = setOpenShiftQuota
		}
		if err := set(settings, size+etcdnode.QuotaRoom); err != nil {
			return err
		}
	}
	// A start waits for a quorum.
	if err := on(h.nodes, func(n *node) error { return n.start(ctx) }); err != nil {
		return err
	}
	if err := h.Healthy(ctx); err != nil {
		return err
	}
	c, err := h.members.client(nodes[0])
	if err != nil {
		return err
	}
	return errors.Join(etcdnode.UseUpQuota(ctx, c, h.Prefix()+"configmaps/default/runaway-"), c.Close())
}
