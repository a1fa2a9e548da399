package past

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"testing"

	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// knownCase is a past that has once led to a false promise, with the repair that made it.
type knownCase struct {
	scenario
	// repair is a replay of the newest backup unless set.
	repair []string
	// want has the kinds of loss that may be stated. lossless means that every write must be back.
	want     []lossKind
	lossless bool
}

func listCases() map[string]knownCase {
	corrupt := func(nodes ...int) event { return event{kind: corruptDB, way: metaPages, nodes: nodes} }
	return map[string]knownCase{
		"another history's WAL": {
			scenario: scenario{members: 1, events: []event{{kind: restore, way: byHand, overtake: true}, corrupt(0)}},
			want:     lossKinds, lossless: true,
		},
		"a stale node's longer WAL": {
			scenario: scenario{members: 3, settled: true, events: []event{{kind: restore, way: byHand}, {kind: stale, way: diskBack, nodes: []int{2}}, corrupt(0, 1, 2)}},
			repair:   []string{"restore", "--rescue"}, want: []lossKind{lossNone}, lossless: true,
		},
		"a member that was bootstrapped anew": {
			scenario: scenario{members: 3, gone: []int{1}, events: []event{{kind: lagging, nodes: []int{2}}, {kind: wiped, nodes: []int{0}}, corrupt(2)}},
			want:     []lossKind{lossAtMost},
		},
		"a stale survivor": {
			scenario: scenario{members: 3, events: []event{{kind: restore, way: byHand}, {kind: stale, way: diskBack, nodes: []int{2}}, corrupt(0, 1)}},
			repair:   []string{"salvage"}, want: []lossKind{lossAtMost, lossUnknown},
		},
		"a WAL that is cut short": {
			scenario: scenario{members: 1, events: []event{{kind: brokenWAL, way: truncated, nodes: []int{0}}, corrupt(0)}},
			want:     []lossKind{lossAtMost},
		},
	}
}

func runCases(t *testing.T) {
	t.Helper()
	for name, c := range listCases() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, log := runSeed(t, c.scenario, func(w *world, ctx context.Context) error {
				if c.repair != nil {
					return w.repair(ctx, c.repair...)
				}
				return w.repair(ctx, "restore", "--snapshot", w.backupDir(), "--replay")
			})
			asWanted := len(r.statements) == 1 && slices.Contains(c.want, r.statements[0].stated.Kind) && (r.statements[0].lostNothing() || !c.lossless)
			if !asWanted || len(r.falseStatements) > 0 {
				t.Errorf("want %q, got %s\nfalse statements: %q\n%s", c.want, r, r.falseStatements, log)
			}
		})
	}
}

func TestSalvageOfLearnerIsRefusedWithRepairThatWorks(t *testing.T) {
	labtest.OnlyFull(t)
	testkit.Must(t, buildPrograms(t.TempDir()))
	s := scenario{members: 3, gone: []int{1}, events: []event{{kind: learner, nodes: []int{2}}, {kind: lagging, nodes: []int{2}}, {kind: wiped, nodes: []int{0}}}}
	r, log := runSeed(t, s, func(w *world, ctx context.Context) error {
		if d, err := w.diagnose(ctx); err != nil || d.Recommended.Procedure == "salvage" {
			return errors.Join(errors.New("the salvage is recommended"), err)
		}
		if err := w.repair(ctx, "salvage"); !errors.Is(err, errRefused) {
			return errors.Join(errors.New("the salvage is not refused"), err)
		}
		return w.repair(ctx, "restore", "--rescue")
	})
	if r.failure != nil || len(r.falseStatements) > 0 {
		t.Errorf("got %s\nfalse statements: %q\n%s", r, r.falseStatements, log)
	}
}

// A rollback brings back the corrupt members, whose WALs have the writes that the restore has discarded. The restored
// data is then the newest that can be read, but lacks those writes, which are older than its leases.
func TestRestoreOfRolledBackDataStatesNoBound(t *testing.T) {
	labtest.OnlyFull(t)
	testkit.Must(t, buildPrograms(t.TempDir()))
	s := scenario{members: 3, events: []event{{kind: corruptDB, way: metaPages, nodes: []int{0, 1, 2}}}}
	r, log := runSeed(t, s, func(w *world, ctx context.Context) error {
		owed := w.ledger.history
		if err := errors.Join(w.repair(ctx, goBackTo(w.backupDir())...), w.work(ctx)); err != nil {
			return err
		}
		for range 20 { // Data is dated by the median of its last renewals.
			if err := w.api.renewLease(ctx); err != nil {
				return err
			}
		}
		args := []string{"rollback", filepath.Base(filepath.Dir(w.listReports()[0])), "--confirm", clusterName}
		for _, guard := range []string{"rollback-serving", "rollback-writes"} {
			args = append(args, "--override", formatOverride(guard))
		}
		if a := w.novatui(ctx, args...); a.exit != 0 {
			return a.asError()
		}
		w.ledger.history, w.ledger.discarded = owed, []history{w.ledger.history}
		renamed, _ := filepath.Glob(w.nodes[0].dataDir() + ".novatui-*/member/snap/db") // The pattern is valid.
		if len(renamed) != 1 {
			return fmt.Errorf("the rollback has left these databases: %q", renamed)
		}
		return w.repair(ctx, "restore", "--snapshot", w.nodes[0].name+":"+renamed[0])
	})
	if r.failure != nil || len(r.falseStatements) > 0 {
		t.Errorf("got %s\nfalse statements: %q\n%s", r, r.falseStatements, log)
	}
}
