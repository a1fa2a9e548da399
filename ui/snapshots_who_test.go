package ui

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/ui/screens"
)

func (*snapshotFake) SearchAuditLogs(_ context.Context, f snapshotview.File, id kubeobject.Object) (snapshotview.Attribution, error) {
	if id.Kind == "Service" {
		return snapshotview.Attribution{}, errors.New("connection lost")
	}
	return snapshotview.Attribution{
		Summary: []msg.Msg{msg.Raw("alice deleted " + id.String())}, Searched: []msg.Msg{msg.Raw("master-3: not searched")},
		Next: msg.Raw("Restore it:"), Commands: []string{"novatui snapshot get " + f.Name()},
	}, nil
}

func TestSnapshotShowsWhoDeleted(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	d.pressAndWait("enter", "/", "s", "e", "c", "enter", "end", "u")
	d.shows("Who did it", "alice deleted Secret shop/web", "master-3: not searched", "novatui snapshot get master-1:/backup/etcd.db", "novatui who secret shop/web")
	d.press("L").shows("Кто это сделал", "Где искали")
	d.press("/", "L").shows("Кто это сделал") // a letter of the search

	d, _ = openSnapshots(t, "en", "healthy")
	d.pressAndWait("enter", "/", "s", "e", "r", "v", "enter", "end", "u")
	d.shows("Audit log search failed", "connection lost", "novatui who service shop/web")
}

func (*snapshotFake) ListLostChanges(_ context.Context, since, written time.Time) (snapshotview.Attribution, error) {
	return snapshotview.Attribution{
		Summary:   []msg.Msg{msg.Raw("since " + since.Format(time.DateTime)), msg.Raw("alice: 5 changes")},
		Uncertain: []msg.Msg{msg.M("ui.plan.who.uncertain", "from", msg.Stamp(since), "to", msg.Stamp(written)), msg.Raw("bob: 2 changes")},
		Searched:  []msg.Msg{msg.Raw("master-3: not searched")}, Next: msg.M("ui.plan.who.all", "command", "novatui who"),
	}, nil
}

func TestRestorePlanShowsWhoseChangesAreLost(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	plan := buildLabPlan(t, "restore")
	d.m.s.Screens.Push(screens.NewReview(d.m.s, plan, backend.PlanRequest{}))
	d.shows("u who changed it")
	d.pressAndWait("u")
	stated, _ := plan.Loss.Summary.Args["time"].(string)
	d.shows("Whose changes will be lost", "since "+strings.TrimSuffix(stated, " UTC"), "alice: 5 changes", "master-3: not searched", "controllers")
	d.shows("Possibly lost. The snapshot was taken between", "bob: 2 changes")

	d, _ = openSnapshots(t, "en", "healthy")
	d.m.s.Screens.Push(screens.NewReview(d.m.s, buildLabPlan(t, "rejoin"), backend.PlanRequest{}))
	d.pressAndWait("u")
	d.hides("hose changes")
}
