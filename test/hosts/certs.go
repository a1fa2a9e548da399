//go:build e2e && linux

package hosts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// certExpired lets every certificate around etcd expire on some nodes, and restarts etcd there:
// as long as its connections are open it would not notice.
func certExpired(ctx context.Context, h *Hosts, nodes []*node) error {
	end := time.Now().Add(-time.Hour)
	for _, n := range nodes {
		err := n.stop(ctx)
		for _, dir := range []string{sslDir, pkiDir, apiDir} {
			err = errors.Join(err, h.authority.EndAt(n.path(dir), end))
		}
		if err != nil {
			return err
		}
	}
	marks := make([]string, len(nodes))
	for i, n := range nodes {
		var err error
		if marks[i], err = n.mark(ctx); err != nil {
			return err
		}
		if err := n.start(ctx); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, commandTime)
	defer cancel()
	for i, n := range nodes {
		err := until(ctx, func() error {
			said, err := n.run(ctx, n.runs.said, marks[i])
			if err == nil && !slices.ContainsFunc(etcdnode.Distrusted, func(t string) bool { return strings.Contains(said, t) }) {
				err = fmt.Errorf("%s says nothing of its certificates: %s", n.name, tail([]byte(said)))
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
