package ui

import (
	"context"
	"errors"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/internal/snapshotview"
)

func (*snapshotFake) SearchAuditLogs(_ context.Context, f snapshotview.File, id objects.Object) (snapshotview.Attribution, error) {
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

	d, _ = openSnapshots(t, "en", "healthy")
	d.pressAndWait("enter", "/", "s", "e", "r", "v", "enter", "end", "u")
	d.shows("Audit log search failed", "connection lost", "novatui who service shop/web")
}
