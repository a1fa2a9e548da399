package past

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

// cutPower ends every member, does the scenario's damage, and boots the nodes that are left.
func (w *world) cutPower(ctx context.Context) error {
	if err := w.leaveEvidence(ctx); err != nil {
		return err
	}
	if err := w.killDuringWrite(ctx); err != nil {
		return err
	}
	for _, e := range w.events {
		if !e.kind.isDisaster() {
			continue
		}
		w.logf("event: %s", e)
		for _, i := range e.nodes {
			if err := w.damage(e, i); err != nil {
				return err
			}
		}
	}
	// An inventory, or another operator's copy, still lists a node that a restore has left out.
	err := os.WriteFile(w.lab.ClusterFile(), w.clusterFile, 0o600)
	if w.backupsLost {
		err = errors.Join(err, etcdnode.Empty(w.backupDir()))
	}
	if w.staleFlags {
		err = errors.Join(err, w.outdateFlags())
	}
	err = errors.Join(err, w.recoverCopies(ctx))
	for i, n := range w.nodes {
		switch {
		case slices.Contains(w.gone, i):
			err = errors.Join(err, w.powerOff(ctx, n))
		case n.off:
			n.off = false
			err = errors.Join(err, w.lab.PowerOn(ctx, n.name))
		default:
			err = errors.Join(err, n.start(ctx))
		}
	}
	w.awaitOutcome(ctx)
	return err
}

// hasZeroedWAL reports whether a node's WAL may look as if it had ended earlier. Unless its database shows otherwise,
// nothing could tell that from a member that has fallen behind.
func (w *world) hasZeroedWAL(i int) bool {
	e, _ := w.find(brokenWAL)
	return e.way != truncated && slices.Contains(e.nodes, i)
}

// leaveEvidence waits until the database beside such a WAL has the last write, or every one if the scenario is settled.
func (w *world) leaveEvidence(ctx context.Context) error {
	var text string
	for i, n := range w.nodes {
		if e, _ := w.find(stale); !w.hasZeroedWAL(i) && !w.settled || n.stopped || e.way == leftOut && e.nodes[0] == i {
			continue
		}
		var err error
		if text == "" {
			text, err = w.writeMark(ctx)
		}
		if err != nil {
			return err
		}
		if err := await(ctx, patience, func(context.Context) error { return requireText(n.database(), text) }); err != nil {
			return err
		}
	}
	return nil
}

// killDuringWrite sometimes lets the leader outlive the others, so that it logs a write which it cannot commit.
func (w *world) killDuringWrite(ctx context.Context) error {
	if w.dice.chance(30) && len(w.listServing()) > 1 {
		if err := kill(ctx, w.filter(func(n *node) bool { return !n.off && n.client != w.api.client })); err != nil {
			return err
		}
		short, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		defer cancel()
		if _, err := w.api.create(short); err == nil {
			return errors.New("a write was acknowledged without a quorum")
		}
	}
	return kill(ctx, w.listPowered())
}

func (w *world) damage(e event, i int) error {
	n := w.nodes[i]
	if _, err := os.Stat(n.database()); errors.Is(err, os.ErrNotExist) { // It was wiped.
		return nil
	}
	switch e.kind { //nolint:exhaustive // The others happen in perform.
	case stale:
		if e.way == diskBack {
			return errors.Join(os.RemoveAll(n.dataDir()), os.Rename(w.oldDisk(), n.dataDir()))
		}
	case wiped:
		return errors.Join(etcdnode.Empty(n.dataDir()), n.configure("ETCD_INITIAL_CLUSTER_STATE", "new"))
	case brokenWAL:
		return damageWAL(w.dice, n.dataDir(), e.way)
	case corruptDB:
		if w.hasZeroedWAL(i) {
			e.way = metaPages
		}
		return damageDatabase(w.dice, n.database(), e.way)
	}
	return nil
}
