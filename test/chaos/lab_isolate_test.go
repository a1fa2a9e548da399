package chaos_test

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"time"
)

// StartIsolated implements chaos.Isolator. The lab's nodes share one network, so the peers stand still instead.
func (w *labWorld) StartIsolated(ctx context.Context, nodes []string, lasts time.Duration) error {
	peers := slices.DeleteFunc(w.Nodes(), func(node string) bool { return slices.Contains(nodes, node) })
	return w.still(ctx, peers, func(map[string]int) error {
		for _, node := range nodes {
			for _, args := range [][]string{{"reset-failed", "etcd"}, {"restart", "--no-block", "etcd"}} {
				if out, err := exec.CommandContext(ctx, w.Path(node, "/usr/bin/systemctl"), args...).CombinedOutput(); err != nil { //nolint:gosec // The lab's own.
					return fmt.Errorf("systemctl %v on %s: %w: %s", args, node, err, out)
				}
			}
		}
		lacksWAL := func(node string) bool {
			files, _ := filepath.Glob(w.Path(node, memberDir+"/wal/*.wal"))
			return len(files) == 0
		}
		for since := time.Now(); time.Since(since) < lasts; {
			if slices.ContainsFunc(nodes, lacksWAL) {
				since = time.Now()
			}
			select {
			case <-ctx.Done():
				return fmt.Errorf("waiting for %v to bootstrap: %w", nodes, ctx.Err())
			case <-time.After(100 * time.Millisecond):
			}
		}
		return nil
	})
}
