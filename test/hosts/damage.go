//go:build e2e && linux

package hosts

import (
	"context"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// db is the file of a node's key space; wal the folder of its log.
func (n *node) db() string { return filepath.Join(n.path(n.data), "member/snap/db") }

func (n *node) wal() string {
	for _, dir := range []string{walDir, n.data + "/wal"} {
		if found, _ := filepath.Glob(n.path(dir) + "/*.wal"); len(found) > 0 {
			return n.path(dir)
		}
	}
	return filepath.Join(n.path(n.data), "member/wal")
}

func corruptDB(n *node, _ context.Context) error { return etcdnode.Scribble(n.db(), 0, 8<<10) }

func truncateDB(n *node, _ context.Context) error { return os.Truncate(n.db(), 100<<10) }

func corruptWAL(n *node, _ context.Context) error { return etcdnode.CorruptWAL(n.wal()) }
