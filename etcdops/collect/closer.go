package collect

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// How long a closer look may take, and how long it counts.
const (
	// roomSeconds bounds the search for large files: whoever waits for a diagnosis does not
	// wait longer for it.
	roomSeconds = 6
	closerLasts = time.Minute
	// slowLately is how old etcd's complaint about its disk may be.
	slowLately = 15 * time.Minute
)

// closer is what a closer look at a node found, and when.
type closer struct {
	room           nodeops.RoomFacts
	load           nodeops.LoadFacts
	roomAt, loadAt time.Time
	free           int64
}

// closerCache keeps the last closer look at each node.
type closerCache struct {
	access *nodeAccess

	mu     sync.Mutex
	byNode map[string]closer
}

// fill looks once more at nodes whose disk is full or slow, or whose clock is wrong:
// who it is, and what can be done about it. What was found is kept for a while, because a run
// collects facts again and again. With ask false nothing new is asked for. What slows a node of a
// lab is whatever else its machine does: nobody asks for that.
func (c *closerCache) fill(ctx context.Context, f *etcdops.Facts, ask bool) {
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		if !n.Reachable {
			return nil
		}
		at := &f.Nodes[i]
		c.mu.Lock()
		known := c.byNode[n.Node]
		c.mu.Unlock()
		dir, full := n.FullDir()
		_, wrong := f.ClockOff(n.Node)
		slow := n.Root == "" && n.Data.Path != "" && reportsSlowDisk(n, f.CollectedAt)
		fresh := time.Since(known.roomAt) < closerLasts && (dir.FreeBytes-known.free)>>23 == 0
		remote.Each([]func(){
			func() {
				if full && ask && !fresh {
					known.room, known.roomAt, known.free = c.access.askRoom(ctx, n, dir), time.Now(), dir.FreeBytes
				}
			},
			func() {
				if slow && ask && time.Since(known.loadAt) >= closerLasts {
					known.load, known.loadAt = c.access.askLoad(ctx, n), time.Now()
				}
			},
			func() {
				if wrong {
					at.Time = c.access.askTime(ctx, n)
				}
			},
		}, func(_ int, fn func()) error { fn(); return nil })
		if full {
			at.Room = known.room
		}
		if slow {
			at.Load = known.load
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.byNode[n.Node] = known
		return nil
	})
}

// reportsSlowDisk reports whether etcd has complained lately that the disk is slow, in the words that
// the rule slow-disk/fsync of assets/rules knows.
func reportsSlowDisk(n nodeops.NodeFacts, now time.Time) bool {
	for _, l := range n.Journal {
		text := strings.ToLower(l.Text)
		if (strings.Contains(text, "slow fdatasync") || strings.Contains(text, "sync duration of")) && now.Sub(l.Time).Abs() < slowLately {
			return true
		}
	}
	return false
}

func (a *nodeAccess) askRoom(ctx context.Context, n nodeops.NodeFacts, dir nodeops.DirFacts) nodeops.RoomFacts {
	cmd, err := a.host(n).SpaceUsed(dir.Actual(), roomSeconds)
	out, err := a.run(ctx, n.Node, cmd, err)
	if err != nil {
		return nodeops.RoomFacts{Error: remote.Clean(err.Error())}
	}
	return nodeops.ParseRoom(out, n.Root, n.Data.Actual()+"/member", n.WAL.Actual())
}

func (a *nodeAccess) askLoad(ctx context.Context, n nodeops.NodeFacts) nodeops.LoadFacts {
	dir := n.WAL
	if dir.Path == "" {
		dir = n.Data
	}
	cmd, err := a.host(n).DiskLoad(dir.Actual())
	out, err := a.run(ctx, n.Node, cmd, err)
	if err != nil {
		return nodeops.LoadFacts{Error: remote.Clean(err.Error())}
	}
	return nodeops.ParseLoad(out)
}

func (a *nodeAccess) askTime(ctx context.Context, n nodeops.NodeFacts) nodeops.TimeFacts {
	out, err := a.run(ctx, n.Node, a.host(n).TimeService(), nil)
	if err != nil {
		return nodeops.TimeFacts{} // then nothing is known, and nothing is offered
	}
	return nodeops.ParseTimeService(out)
}

// Rotating is the kind of a disk that has to move its head for each write.
const Rotating = "rotating"
