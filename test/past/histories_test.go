package past

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// drawHistories adds abandoned histories and outdated flags to a scenario. It has dice of its own, so that it changes
// nothing else of a seed.
func drawHistories(s *scenario) {
	d := newDice(s.seed, 3)
	s.staleFlags = d.chance(30)
	if s.has(stale) { // Its node is left out of, or copied before, one particular restore.
		return
	}
	if len(s.events) < 4 && !s.has(restore) && d.chance(35) {
		s.events = slices.Insert(s.events, 0, event{kind: restore, way: pick(d, []way{rolledBack, undone}), backup: d.chance(30)})
		return
	}
	for i, e := range s.events {
		if e.kind == restore && e.way != byHand && d.chance(60) {
			s.events[i].way = pick(d, []way{rolledBack, undone})
		}
	}
}

// restoreByMistake restores the oldest backup, and saves one of the history that this begins.
func (w *world) restoreByMistake(ctx context.Context) error {
	if err := errors.Join(w.repair(ctx, goBackTo(w.listBackups()[0])...), w.work(ctx)); err != nil {
		return err
	}
	for range 20 { // Data is dated by the median of its last renewals.
		if err := w.api.renewLease(ctx); err != nil {
			return err
		}
	}
	return w.backUp(ctx)
}

func (w *world) restoreAndRollBack(ctx context.Context) error {
	owed, earlier := w.ledger.history, w.listReports()
	if err := w.restoreByMistake(ctx); err != nil {
		return err
	}
	run := slices.DeleteFunc(w.listReports(), func(file string) bool { return slices.Contains(earlier, file) })[0]
	a := w.novatui(ctx, "rollback", filepath.Base(filepath.Dir(run)), "--confirm", clusterName,
		"--override", formatOverride("rollback-serving"), "--override", formatOverride("rollback-writes"))
	if a.exit != 0 {
		return a.asError()
	}
	w.ledger.history, w.ledger.discarded = owed, append(w.ledger.discarded, w.ledger.history)
	w.api.restart(owed.end)
	return nil
}

func (w *world) restoreAndUndo(ctx context.Context) error {
	if err := w.backUp(ctx); err != nil {
		return err
	}
	good := slices.Max(w.listBackups())
	if err := w.restoreByMistake(ctx); err != nil {
		return err
	}
	return w.mustRepair(ctx, goBackTo(good)...)
}

// outdateFlags lists members that were replaced long ago, as kubeadm leaves them. A member with data ignores that.
func (w *world) outdateFlags() (err error) {
	const former = "former-1=https://127.0.0.1:1,former-2=https://127.0.0.1:2,"
	for _, n := range w.nodes {
		if _, missing := os.Stat(n.database()); missing == nil {
			err = errors.Join(err, n.configure("ETCD_INITIAL_CLUSTER", former+formatInitialCluster([]*node{n})))
		}
	}
	return err
}

// listBetterSources names the backups that have more of the owed writes than the recommended one, and none that was discarded.
func (w *world) listBetterSources(ctx context.Context, recommended string) (better []string, err error) {
	file := strings.TrimPrefix(recommended, "@local:")
	if !slices.Contains(w.listBackups(), file) || w.hidesLastRestore() {
		return nil, nil
	}
	lost, _, err := w.countLost(ctx, file)
	for _, other := range w.listBackups() {
		otherLost, discarded, otherErr := w.countLost(ctx, other)
		if err = errors.Join(err, otherErr); err == nil && otherLost < lost && discarded == 0 {
			better = append(better, fmt.Sprintf("it lacks %d writes, and %s only %d", lost, filepath.Base(other), otherLost))
		}
	}
	return better, err
}

// countLost returns how many owed writes a backup lacks, and how many of its keys have a value that is not owed.
func (w *world) countLost(ctx context.Context, backup string) (lost, discarded int, err error) {
	spare := filepath.Join(w.dir, "judged.db")
	content, err := os.ReadFile(backup) //nolint:gosec // The test's own file.
	if err == nil {
		err = os.WriteFile(spare, content, 0o600) //nolint:gosec // Likewise.
	}
	if err != nil {
		return 0, 0, err
	}
	read, err := readSnapshot(ctx, spare)
	var reached int64
	for key, v := range read {
		if _, owed := w.ledger.listLost(key, v); owed {
			reached = max(reached, v.revision)
		} else {
			discarded++
		}
	}
	for _, versions := range w.ledger.keys {
		lost += len(slices.DeleteFunc(slices.Clone(versions), func(v version) bool { return v.revision <= reached || v.unacknowledged }))
	}
	return lost, discarded, err
}

// hidesLastRestore reports whether the last of several restores has left no trace at all: it was by hand, nothing was saved
// after it, and the only member's data is gone. Nothing can tell then which backup it began with.
func (s scenario) hidesLastRestore() bool {
	n := len(s.events)
	if s.members > 1 || n < 3 || s.events[n-1].kind != wiped {
		return false
	}
	last := s.events[n-2]
	return last.kind == restore && last.way == byHand && !last.backup && slices.ContainsFunc(s.events[:n-2], func(e event) bool { return e.kind == restore })
}
