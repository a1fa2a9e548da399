//go:build e2e && linux

package hosts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// emptyCluster deletes the data of all members. The first one's manifest lists only itself, as kubeadm
// has written it, so it founds an empty cluster under the old ids, and its API server makes a new
// Kubernetes there. The others are turned away.
func emptyCluster(ctx context.Context, h *Hosts, nodes []*node) error {
	if !h.options.Kubeadm {
		return errors.New("the settings of a unit list all members")
	}
	old, err := h.kubernetes(ctx)
	if err != nil {
		return err
	}
	err = on(nodes, func(n *node) error {
		if err := n.stop(ctx); err != nil {
			return err
		}
		return n.wipe(ctx)
	})
	if err != nil {
		return err
	}
	if err := h.nodes[0].start(ctx); err != nil {
		return err
	}
	if err := startAndDie(ctx, nodes[1:], "member count is unequal"); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	return until(ctx, func() error {
		now, err := h.kubernetes(ctx)
		if err == nil && now == old {
			err = errors.New("the API server still answers out of what it remembers")
		}
		return err
	})
}

// kubernetes is which Kubernetes the API server of the first node serves: the uid of kube-system.
func (h *Hosts) kubernetes(ctx context.Context) (string, error) {
	api := h.API()
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	answer, err := api.Ask(ctx, 0, http.MethodGet, "/api/v1/namespaces/kube-system", nil)
	if err != nil {
		return "", err
	}
	defer func() { _ = answer.Body.Close() }()
	var space struct{ Metadata struct{ UID string } }
	if answer.StatusCode != http.StatusOK {
		return "", fmt.Errorf("kube-system: %s", answer.Status)
	}
	err = json.NewDecoder(answer.Body).Decode(&space)
	return space.Metadata.UID, err
}

// SaveSnapshot writes a snapshot of a node's etcd to a file there, as etcdctl does.
func (h *Hosts) SaveSnapshot(ctx context.Context, name, path string) error {
	n, err := h.machines.named(name)
	if err != nil {
		return err
	}
	c, err := h.members.client(n)
	if err != nil {
		return err
	}
	defer func() { _ = c.Close() }()
	stream, err := c.Snapshot(ctx)
	if err != nil {
		return fmt.Errorf("taking a snapshot: %w", err)
	}
	defer func() { _ = stream.Close() }()
	content, err := io.ReadAll(stream)
	if err != nil {
		return fmt.Errorf("taking a snapshot: %w", err)
	}
	return os.WriteFile(n.path(path), content, 0o600)
}

// disksBack puts the disks of some nodes, a majority, back to what they were right after the start of
// the hosts. They serve that again before the others come up, who have the newer data.
func disksBack(ctx context.Context, h *Hosts, nodes []*node) error {
	if h.options.Kubeadm || h.options.SeparateWAL {
		return errors.New("only plain units of systemd are prepared for it")
	}
	if err := on(h.nodes, func(n *node) error { return n.stop(ctx) }); err != nil {
		return err
	}
	err := on(nodes, func(n *node) error {
		if err := etcdnode.Empty(n.path(dataDir)); err != nil {
			return err
		}
		err := run(ctx, "cp", "--archive", "--sparse=always", "--no-target-directory", n.template()+dataDir, n.path(dataDir))
		return errors.Join(err, n.start(ctx))
	})
	if err != nil {
		return err
	}
	if err := h.members.raiseTerm(ctx, nodes[0], nodes[1]); err != nil {
		return err
	}
	if err := h.members.renewLeases(ctx, nodes[0], h.Prefix()); err != nil {
		return err
	}
	return on(h.nodes, func(n *node) error {
		if slices.Contains(nodes, n) {
			return nil
		}
		return n.start(ctx)
	})
}
