package lab

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/assets/msg"
)

// FaultInfo describes a fault that Break can inject.
type FaultInfo struct {
	Name        string  `json:"name"`
	Description msg.Msg `json:"description"`
	// Nodes are the nodes that are chosen in a lab of three when none is named.
	Nodes []string `json:"nodes"`
	// Programs are those of Kubernetes that the fault runs on the nodes. They must be in PATH when the lab is started.
	Programs []string `json:"programs,omitempty"`
}

// fault is one way to break nodes.
type fault struct {
	name string
	// count says how many nodes the fault takes in a lab of n.
	count func(n int) (least, most int)
	// from picks the default nodes: least of them, from this index on.
	from   func(n int) int
	inject func(ctx context.Context, s *supervisor, nodes []*node) error
}

func one(int) (int, int) { return 1, 1 }

// onePeered takes one node of several: alone, a member without data founds a new
// cluster, and nothing looks broken.
func onePeered(n int) (int, int) { return 1, min(1, n-1) }

// majority is so many that the rest has no quorum, but leaves one.
func majority(n int) (int, int) { return n - (n/2 + 1) + 1, n - 1 }

func everyone(n int) (int, int) { return n, n }

func second(n int) int { return min(1, n-1) }

func lastOnes(n int) int { least, _ := majority(n); return n - least }

func first(int) int { return 0 }

func last(n int) int { return n - 1 }

// faults in the order in which they are listed.
var faults = []fault{
	{"stop", one, second, each(faultStop)},
	{"kill-loop", one, second, each(faultKillLoop)},
	{"hang", one, second, each(faultHang)},
	{"corrupt-db", one, second, each(damaged(corruptDB, "failed to open database"))},
	{"corrupt-wal", one, second, each(damaged(corruptWAL, "crc mismatch"))},
	{"wipe-data", onePeered, second, each(faultWipeData)},
	{"stale-data", one, second, each(faultStaleData)},
	{faultNameNoSpace, everyone, first, faultNoSpace},
	{"cert-expired", some, second, faultCertExpired},
	{faultNameYearPassed, everyone, first, faultYearPassed},
	{"new-address", some, second, faultNewAddress},
	{faultNameClock, one, second, each(faultClock)},
	{"disk-full", one, second, each(faultDiskFull)},
	{"new-machine", onePeered, second, each(faultNewMachine)},
	{"blank-machine", some, second, faultBlankMachine},
	{"dead-node", one, last, each(faultDeadNode)},
	{"lose-quorum", majority, lastOnes, faultLoseQuorum},
	{"lose-all", everyone, first, faultLoseAll},
	{"disks-back", atLeastHalf, first, faultDisksBack},
	{"restored-alone", oneOfMany, last, faultRestoredAlone},
	{"old-database", everyone, first, faultOldDatabase},
	{"empty-cluster", everyone, first, faultEmptyCluster},
	{"torn-backup", everyone, first, faultTornBackup},
	{"old-backup", everyone, first, faultOldBackup},
	{"lose-databases", everyone, first, faultLoseDatabases},
}

// each makes a fault of one node from a function over it.
func each(f func(context.Context, *supervisor, *node) error) func(context.Context, *supervisor, []*node) error {
	return func(ctx context.Context, s *supervisor, nodes []*node) error {
		for _, n := range nodes {
			if err := f(ctx, s, n); err != nil {
				return err
			}
		}
		return nil
	}
}

// Faults lists the faults that Break knows.
func Faults() []FaultInfo {
	out := make([]FaultInfo, len(faults))
	for i, f := range faults {
		out[i] = FaultInfo{Name: f.name, Description: msg.M("lab.fault." + f.name)}
		if f.name == faultNameYearPassed {
			out[i].Programs = slices.Clone(planePrograms)
		}
		least, _ := f.count(3)
		for k := range least {
			out[i].Nodes = append(out[i].Nodes, fmt.Sprintf("master-%d", f.from(3)+k+1))
		}
	}
	return out
}

// noEffect wraps the error of a wait for a symptom.
func noEffect(n *node, err error) error {
	return fmt.Errorf("%w on %s: %w%s", ErrNoEffect, n.Name, err, lastWords(n.service.said()))
}

// stop stops a node's etcd and waits until it is down.
func stop(ctx context.Context, n *node) error {
	if err := n.service.stop(ctx); err != nil {
		return fmt.Errorf("stopping etcd on %s: %w", n.Name, err)
	}
	return nil
}

// crashes waits until etcd has ended with one of the texts in its log since seq.
func crashes(ctx context.Context, n *node, seq uint64, texts ...string) error {
	err := n.service.wait(ctx, func(st serviceState) bool {
		return st.Ended && slices.ContainsFunc(texts, func(t string) bool {
			return n.service.said().Contains(seq, t)
		})
	})
	if err != nil {
		return noEffect(n, err)
	}
	return nil
}

// startAndDie starts etcd on some nodes at once, and waits until each has ended with one of
// the texts.
func startAndDie(ctx context.Context, nodes []*node, texts ...string) error {
	seqs := make([]uint64, len(nodes))
	for i, n := range nodes {
		seqs[i] = n.service.said().LastSeq()
		n.service.start()
	}
	for i, n := range nodes {
		if err := crashes(ctx, n, seqs[i], texts...); err != nil {
			return err
		}
	}
	return nil
}

func faultStop(ctx context.Context, _ *supervisor, n *node) error { return stop(ctx, n) }

// faultKillLoop kills etcd at every start, until it is started no more, or not soon.
func faultKillLoop(ctx context.Context, _ *supervisor, n *node) error {
	if err := n.service.killLoop(ctx); err != nil {
		return noEffect(n, err)
	}
	return nil
}

// faultHang suspends etcd: its process is there, its ports are open, nothing
// answers.
func faultHang(ctx context.Context, _ *supervisor, n *node) error { return suspend(ctx, n) }

// dbOf is the file of a node's key space, walOf the folder of its log.
func dbOf(n *node) string  { return filepath.Join(n.dataDir(), "member/snap/db") }
func walOf(n *node) string { return filepath.Join(n.dataDir(), "member/wal") }

// damaged makes a fault of something that is done to the files of a stopped etcd, and of
// how its next start ends.
func damaged(damage func(*node) error, texts ...string) func(context.Context, *supervisor, *node) error {
	return func(ctx context.Context, _ *supervisor, n *node) error {
		if err := stop(ctx, n); err != nil {
			return err
		}
		if err := damage(n); err != nil {
			return err
		}
		return startAndDie(ctx, []*node{n}, texts...)
	}
}

func corruptDB(n *node) error { return etcdnode.Scribble(dbOf(n), 0, 8<<10) }

func corruptWAL(n *node) error { return etcdnode.CorruptWAL(walOf(n)) }

// ruin leaves nothing of a member's data that could be saved.
func ruin(n *node) error { return etcdnode.Ruin(dbOf(n), walOf(n)) }

// wipe takes a member's data away. An env file says state new again, as the installer left
// it, which is why etcd asks to bootstrap a second time.
func wipe(n *node) error {
	if err := etcdnode.Empty(n.dataDir()); err != nil {
		return err
	}
	if n.Kubeadm {
		return nil // its manifest says what it said when the member joined
	}
	return etcdnode.SetClusterState(n.path("etc/etcd.env"), "new")
}

// faultWipeData empties a member, which then does not start. The first one of kubeadm lists
// nobody but itself: it founds a cluster of its own under the old ids, and serves it.
func faultWipeData(ctx context.Context, s *supervisor, n *node) error {
	if !n.Kubeadm || n != s.nodes[0] {
		return damaged(wipe, etcdnode.Emptied...)(ctx, s, n)
	}
	if err := stop(ctx, n); err != nil {
		return err
	}
	if err := wipe(n); err != nil {
		return err
	}
	n.service.start()
	for {
		if h := memberHealth(ctx, n.nodeInfo); h.Healthy && h.Leader {
			return nil
		}
		if !pause(ctx) {
			return noEffect(n, ctx.Err())
		}
	}
}

// faultLoseQuorum takes the data of a majority, of all before any starts again. With the
// state existing a member without data may start; there its data are broken instead.
func faultLoseQuorum(ctx context.Context, s *supervisor, nodes []*node) error {
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		damage := wipe
		if n.Kubeadm {
			damage = ruin
		}
		if err := damage(n); err != nil {
			return err
		}
	}
	if err := startAndDie(ctx, nodes, slices.Concat(etcdnode.Emptied, etcdnode.Ruined)...); err != nil {
		return err
	}
	for _, n := range s.members() {
		if slices.Contains(nodes, n) {
			continue
		}
		if err := leaderless(ctx, n); err != nil {
			return err
		}
	}
	return nil
}

// leaderless waits until a survivor that runs has noticed that it has no leader.
func leaderless(ctx context.Context, n *node) error {
	c, err := dialEtcd(n.nodeInfo)
	if err != nil {
		return err
	}
	defer c.Close()
	for {
		if !n.service.state().Ready {
			return nil // it was broken before
		}
		if st, err := c.Status(ctx, n.clientURL()); err == nil && st.Leader == 0 {
			return nil
		}
		if !pause(ctx) {
			return noEffect(n, ctx.Err())
		}
	}
}

// faultLoseAll leaves no sound data on any node.
func faultLoseAll(ctx context.Context, _ *supervisor, nodes []*node) error {
	for _, n := range nodes {
		if !etcdnode.HasData(dbOf(n), walOf(n)) {
			return fmt.Errorf("%w: %s has no data to destroy, so nothing was changed. Repair the cluster first", ErrBadNodes, n.Name)
		}
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := ruin(n); err != nil {
			return err
		}
	}
	return startAndDie(ctx, nodes, etcdnode.Ruined...)
}
