package ui

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
)

// fakeVersions renders a version with its revision as the value.
type fakeVersions struct{ closed *int }

func (f fakeVersions) Close() { *f.closed++ }

func (fakeVersions) ReadVersion(_ context.Context, id kubeobject.Object, v snapshotview.Version, reveal bool) (snapshotview.Manifest, error) {
	value := map[bool]string{true: fmt.Sprint("of-", v.Revision), false: "(hidden)"}[reveal]
	return snapshotview.Manifest{YAML: fmt.Sprintf("kind: %s\ndata:\n  password: %s\n", id.Kind, value), Secret: true}, nil
}

func (f *snapshotFake) ReadHistory(_ context.Context, file snapshotview.File, progress snapshotview.Progress) (snapshotview.History, error) {
	h := snapshotview.History{Notes: []snapshotview.Note{{Text: msg.M("replay.node.none", "node", "master-3")}}}
	if progress(2, 5); file.Node == "" {
		return h, msg.Error{Msg: msg.M("cmd.until.too-old", "index", 7)}
	}
	secret := kubeobject.Object{Kind: "Secret", Namespace: "shop", Name: "web"}
	h.Counts, h.List = objects.Counts{Removed: 1}, []snapshotview.Change{{Object: secret, Type: snapshotview.Deleted}}
	h.Revision, h.Values = 370000, fakeVersions{&f.closed}
	h.Versions = map[kubeobject.Object][]snapshotview.Version{secret: {
		{Event: snapshotview.EventDeleted, Revision: 369990, Until: 369990, Time: epoch.Add(-5 * time.Minute)},
		{Event: snapshotview.EventTerminating, Revision: 369980, Until: 369980, Time: epoch.Add(-6 * time.Minute)},
		{Event: snapshotview.EventModified, Revision: 369960, Until: 369960, Time: epoch.Add(-30 * time.Minute)},
		{Event: snapshotview.EventModified, Revision: 369941, Until: 369941},
		{Event: snapshotview.EventOriginal, Revision: 1200, Until: 369940},
	}}
	return h, nil
}

func (f *snapshotFake) WriteVersion(ctx context.Context, file snapshotview.File, id kubeobject.Object, until int64, _ snapshotview.Progress) (snapshotview.Export, error) {
	exports, err := f.WriteObjects(ctx, file, []kubeobject.Object{id})
	exports[0].Until = until
	return exports[0], err
}

func TestSnapshotHistoryUndeletesAVersion(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.pressAndWait("enter", "/", "s", "e", "c", "enter", "end", "H")
	d.shows("History since", "revision 369960", "password: (hidden)", "The last writes may be missing")
	d.press("S").shows("password: of-369960")
	d.pressAndWait("end")
	d.shows("revision 1200", "password: (hidden)")
	d.pressAndWait("w")
	d.shows("kubectl create -f", "secret shop/web --until 369940")
	f.written = nil
	d.press("esc", "home", "w").shows("Deleted at this revision", "from before its deletion")
	d.press("esc", "esc").shows("Changed since")
	if f.written != nil || f.closed != 1 {
		t.Errorf("a deletion was written as %v, and the versions were closed %d times", f.written, f.closed)
	}
}

func TestSnapshotHistoryShowsProgressAndWhyItFails(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	d.press("down").shows("The WALs do not reach back to it")
	_, read := d.m.Update(key("H"))
	d.shows("Downloading the snapshot and the WALs", "esc cancel")
	done := read()
	d.shows("Replaying the WALs", "40%")
	d.update(done)
	d.shows("History unavailable", "Choose a newer snapshot", "master-3: no WAL")
}
