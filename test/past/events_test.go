package past

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// world is one seed while it runs.
type world struct {
	scenario
	*cluster
	dir    string
	dice   dice
	ledger *ledger
	api    *apiServer
	result *result
	logf   func(format string, args ...any)
	// clusterFile is the text that lists every node.
	clusterFile []byte
}

func (w *world) backupDir() string { return filepath.Join(w.dir, "backups") }
func (w *world) oldDisk() string   { return filepath.Join(w.dir, "old-disk") }

// live makes the scenario happen, up to the moment at which an operator is called.
func (w *world) live(ctx context.Context) (err error) {
	if w.clusterFile, err = os.ReadFile(w.lab.ClusterFile()); err != nil {
		return err
	}
	w.api.client = w.nodes[0].client
	if err := errors.Join(os.Mkdir(w.backupDir(), 0o700), w.api.recordEarlier(ctx)); err != nil {
		return err
	}
	if err := w.work(ctx); err != nil {
		return err
	}
	if err := w.backUp(ctx); err != nil {
		return err
	}
	for i, e := range w.events {
		if e.kind.isDisaster() {
			break
		}
		w.logf("event: %s", e)
		if err := w.perform(ctx, i); err != nil {
			return fmt.Errorf("%s: %w", e.kind, err)
		}
	}
	if err := w.cutPower(ctx); err != nil {
		return fmt.Errorf("the power cut: %w", err)
	}
	return nil
}

func (w *world) work(ctx context.Context) (err error) {
	if w.api.client, err = w.awaitLeader(ctx); err != nil {
		return err
	}
	return w.api.work(ctx, 2+w.dice.IntN(3))
}

// backUp saves a snapshot, and works on.
func (w *world) backUp(ctx context.Context) error {
	a := w.novatui(ctx, "snapshot", "save", w.backupDir())
	for a.exit != 0 && ctx.Err() == nil && strings.Contains(a.asError().Error(), "already exists") { // The last one is of this second.
		a = w.novatui(ctx, "snapshot", "save", w.backupDir())
	}
	if a.exit != 0 {
		return a.asError()
	}
	return w.work(ctx)
}

// listBackups returns the snapshots, oldest first.
func (w *world) listBackups() []string {
	found, _ := filepath.Glob(filepath.Join(w.backupDir(), "*.db")) // The pattern is valid.
	return found
}

// perform makes an event of the past happen, after which the cluster works again.
func (w *world) perform(ctx context.Context, i int) error {
	e := w.events[i]
	before, err := w.api.client.Status(ctx, w.api.client.Endpoints()[0])
	if err != nil {
		return err
	}
	left, err := w.keepStaleData(ctx, i)
	if err != nil {
		return err
	}
	switch e.kind { //nolint:exhaustive // The others happen in cutPower.
	case restore:
		err = w.restore(ctx, e.way, left)
	case salvage:
		err = w.salvage(ctx, left)
	case replaced:
		err = w.replace(ctx, w.nodes[e.nodes[0]], e.way, left)
	case learner:
		err = w.readd(ctx, w.nodes[e.nodes[0]], true)
	case lagging:
		w.nodes[e.nodes[0]].stopped = true
		err = w.nodes[e.nodes[0]].stop(ctx)
	case archiveGap:
		err = w.interruptArchive(ctx, e.way)
	case expiry:
		err = w.expire(ctx)
	}
	if err == nil {
		err = w.work(ctx)
	}
	if err == nil && e.overtake {
		err = w.workPast(ctx, before.RaftIndex)
	}
	if err == nil && e.backup {
		err = w.backUp(ctx)
	}
	return err
}

func (w *world) workPast(ctx context.Context, index uint64) error {
	for {
		now, err := w.api.client.Status(ctx, w.api.client.Endpoints()[0])
		if err != nil || now.RaftIndex > index {
			return err
		}
		if err := w.api.work(ctx, 1); err != nil {
			return err
		}
	}
}

// keepStaleData prepares a stale node's return, at the last event that makes its data stale. It copies the node's disk,
// or returns the node for the event to leave out.
func (w *world) keepStaleData(ctx context.Context, i int) (left *node, err error) {
	e, drawn := w.find(stale)
	if !drawn || !w.events[i].kind.leavesOldData() || slices.ContainsFunc(w.events[i+1:], func(e event) bool { return e.kind.leavesOldData() }) {
		return nil, nil
	}
	n := w.nodes[e.nodes[0]]
	if e.way == leftOut {
		n.voter = false
		return n, nil
	}
	pid, err := n.findPID(ctx)
	if err != nil {
		return nil, err
	}
	return nil, lab.Frozen(ctx, pid, func() error { return lab.CopyTree(n.dataDir(), w.oldDisk()) })
}

func (w *world) restore(ctx context.Context, how way, left *node) error {
	backups := w.listBackups()
	snapshot := backups[len(backups)-1]
	switch how { //nolint:exhaustive // The others restore the newest backup.
	case rolledBack:
		return w.restoreAndRollBack(ctx)
	case undone:
		return w.restoreAndUndo(ctx)
	case fromOldest:
		snapshot = backups[0]
	}
	if left != nil {
		if err := w.powerOff(ctx, left); err != nil {
			return err
		}
	}
	if how != byHand {
		return w.mustRepair(ctx, goBackTo(snapshot)...)
	}
	// As etcd's manual has it: the IDs stay, and the revisions repeat.
	nodes := w.listServing()
	err := kill(ctx, nodes)
	for _, n := range nodes {
		err = errors.Join(err, os.RemoveAll(n.dataDir()))
		_, restoring := n.run(ctx, "opt/etcd/etcdutl", "snapshot", "restore", snapshot, "--data-dir", n.dataDir(), "--name", n.member,
			"--initial-cluster", formatInitialCluster(nodes), "--initial-advertise-peer-urls", n.peerURL, "--initial-cluster-token", "k8s_etcd")
		err = errors.Join(err, restoring, n.start(ctx))
	}
	if err != nil {
		return err
	}
	read, revision, err := w.read(ctx, patience)
	if err == nil {
		w.rebase(read, revision)
	}
	return err
}

func (w *world) rebase(read contents, revision int64) {
	w.ledger.rebase(read, revision)
	w.api.restart(revision)
}

// salvage takes the disks of all members but one.
func (w *world) salvage(ctx context.Context, left *node) error {
	nodes := w.listServing()
	survivor := pick(w.dice, nodes)
	if err := kill(ctx, w.filter(func(n *node) bool { return n != survivor })); err != nil {
		return err
	}
	for _, n := range nodes {
		if n != survivor {
			if err := etcdnode.Empty(n.dataDir()); err != nil {
				return err
			}
		}
	}
	if left != nil {
		if err := w.powerOff(ctx, left); err != nil {
			return err
		}
	}
	return w.mustRepair(ctx, "salvage")
}

func (w *world) replace(ctx context.Context, n *node, how way, left *node) error {
	switch {
	case left != nil:
		return w.remove(ctx, left)
	case how == byHand:
		return w.readd(ctx, n, false)
	}
	if err := errors.Join(kill(ctx, []*node{n}), damageDatabase(w.dice, n.database(), metaPages)); err != nil {
		return err
	}
	n.stopped = true
	if err := errors.Join(w.work(ctx), n.start(ctx)); err != nil {
		return err
	}
	n.stopped = false
	w.awaitOutcome(ctx)
	return w.mustRepair(ctx, "rejoin", "--node", n.name)
}

// remove takes a member out of the cluster, and leaves its data.
func (w *world) remove(ctx context.Context, n *node) error {
	n.voter = false
	via := w.listServing()[0].client
	// etcd refuses until its members have been connected for some seconds.
	err := await(ctx, patience, func(ctx context.Context) error {
		list, err := via.MemberList(ctx)
		if err != nil {
			return err
		}
		for _, m := range list.Members {
			if slices.Contains(m.PeerURLs, n.peerURL) {
				_, err = via.MemberRemove(ctx, m.ID)
			}
		}
		return err
	})
	return errors.Join(err, n.stop(ctx))
}

// readd replaces a node's member with a new one.
func (w *world) readd(ctx context.Context, n *node, asLearner bool) error {
	if err := w.remove(ctx, n); err != nil {
		return fmt.Errorf("removing the member: %w", err)
	}
	leader, err := w.awaitLeader(ctx)
	if err != nil {
		return err
	}
	add := leader.MemberAdd
	if asLearner {
		add = leader.MemberAddAsLearner
	}
	err = await(ctx, patience, func(ctx context.Context) error {
		_, err := add(ctx, []string{n.peerURL})
		return err
	})
	err = errors.Join(err, etcdnode.Empty(n.dataDir()), n.configure("ETCD_INITIAL_CLUSTER_STATE", "existing"),
		n.configure("ETCD_INITIAL_CLUSTER", formatInitialCluster(append(w.listServing(), n))))
	if err != nil {
		return fmt.Errorf("adding the member: %w", err)
	}
	n.voter = !asLearner
	_, err = n.systemctl(ctx, "start")
	return err
}

// archiveWhile runs the follower until it has copied what some work writes.
func (w *world) archiveWhile(ctx context.Context, do func() error, args ...string) error {
	stop, err := w.startFollower(ctx, args...)
	if err != nil {
		return err
	}
	if err = do(); err == nil {
		var text string
		if text, err = w.writeMark(ctx); err == nil {
			err = await(ctx, patience, func(context.Context) error { return requireText(w.archiveDir(), text) })
		}
	}
	return errors.Join(err, stop())
}

func (w *world) archiveDir() string { return filepath.Join(w.backupDir(), "wal_"+clusterName) }

// writeMark makes a write, and returns a text that only it has.
func (w *world) writeMark(ctx context.Context) (string, error) {
	key, err := w.api.create(ctx)
	return fmt.Sprintf(`"name":%q`, path.Base(key)), err
}

func (w *world) interruptArchive(ctx context.Context, how way) error {
	if err := w.archiveWhile(ctx, func() error { return w.work(ctx) }); err != nil || how != hole {
		return err
	}
	return damageWAL(w.dice, w.archiveDir(), hole)
}

// expire lets a day pass for the backups, so that the follower saves one and deletes others. With --keep 1 it promises
// that an object which was just deleted can still be read.
func (w *world) expire(ctx context.Context) error {
	key, err := w.api.create(ctx)
	if err != nil {
		return err
	}
	if err := w.backUp(ctx); err != nil {
		return err
	}
	if w.ledger.findNewest(key).exists {
		err = w.api.delete(ctx, key)
	}
	if err = errors.Join(err, w.ageBackups(26*time.Hour)); err != nil {
		return err
	}
	aged := w.listBackups()
	err = w.archiveWhile(ctx, func() error {
		return await(ctx, patience, func(context.Context) error {
			if now := w.listBackups(); len(now) == 0 || slices.Contains(aged, now[len(now)-1]) {
				return errors.New("the follower has saved no daily snapshot")
			}
			return nil
		})
	}, "--keep", "1")
	if err != nil {
		return err
	}
	object := "past/" + path.Base(key)
	a := w.novatui(ctx, "snapshot", "get", w.backupDir(), "cm", object, "--until", "before cm "+object+" was deleted")
	if a.exit != 0 || !strings.Contains(string(a.stdout), path.Base(key)) {
		w.result.addFalse("--keep 1", []string{"a deletion of a moment ago is out of reach: " + a.asError().Error()})
	}
	return nil
}

// ageBackups moves the time of each snapshot back, in its name too.
func (w *world) ageBackups(by time.Duration) error {
	const layout = "2006-01-02_150405"
	moment := regexp.MustCompile(`\d{4}-\d\d-\d\d_\d{6}`)
	for _, file := range w.listBackups() {
		name := filepath.Base(file)
		at, err := time.Parse(layout, moment.FindString(name))
		if err != nil {
			return fmt.Errorf("reading the time of %s: %w", name, err)
		}
		at = at.Add(-by)
		aged := filepath.Join(w.backupDir(), moment.ReplaceAllString(name, at.Format(layout)))
		if err := errors.Join(os.Rename(file, aged), os.Chtimes(aged, at, at)); err != nil {
			return err
		}
	}
	return nil
}
