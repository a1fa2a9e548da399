package ui

import (
	"context"
	"errors"
	"io/fs"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// filesFake is a backend that also lists directories.
type filesFake struct{ *fake }

func (filesFake) ListDirectory(_ context.Context, dir string) ([]snapshotview.Entry, error) {
	switch dir {
	case "/mnt":
		return []snapshotview.Entry{{Name: "share", IsDir: true}}, nil
	case "/mnt/share":
		return []snapshotview.Entry{
			{Name: "new\x1b[2J.db", Size: 148e6, Modified: epoch}, {Name: ".hidden"},
			{Name: "quarterly.db.gz", Size: 9e6, Modified: epoch.Add(-time.Hour)},
		}, nil
	}
	return nil, fs.ErrNotExist
}

// openPicker returns a wizard of 80 columns that shows the file picker.
func openPicker(t *testing.T, lang string) *driver {
	t.Helper()
	d := &driver{t: t, now: epoch}
	d.f = newFake(lang, "quorum-lost", func() time.Time { return d.now })
	return d.begin(newModel(filesFake{d.f}.services(), look{lang: lang, colour: true}, d.world()), 80, 24).toDiagnose().press("F")
}

func (d *driver) requirePlannedFrom(path string) {
	d.t.Helper()
	d.pass(time.Second)
	if n := len(d.f.planned); n == 0 || d.f.planned[n-1].SnapshotNode != etcdops.LocalNode || d.f.planned[n-1].Snapshot != path {
		d.t.Fatalf("planned %+v, want %s on this machine", d.f.planned, path)
	}
}

func TestPickerPlansFromWhatIsChosen(t *testing.T) {
	d := openPicker(t, "en")
	d.write("/mnt/sh")
	d.pressAndWait("tab")
	d.shows("Newest snapshot in this directory", "quarterly.db.gz", "148")
	d.hides(".hidden")
	d.press("enter").requirePlannedFrom("/mnt/share/")
	d.shows("PLAN")

	d.press("esc", "q", "u") // q is a letter here, and does not quit
	d.hides("148")
	d.press("enter").requirePlannedFrom("/mnt/share/quarterly.db.gz")

	d.press("esc")
	d.update(tea.PasteMsg{Content: "'/media/usb disk/etcd.tar#a.db' "})
	d.pass(time.Second)
	d.shows("No such directory")
	d.f.planErr = errors.New("not a snapshot")
	d.press("enter").requirePlannedFrom("/media/usb disk/etcd.tar#a.db")
	d.shows("a snapshot", "Restore from a file")
}

func TestPickerFitsEverySize(t *testing.T) {
	for _, lang := range msg.Languages {
		d := openPicker(t, lang)
		d.write("/mnt/share/")
		d.pass(time.Second)
		d.shows("quarterly.db.gz")
		for size := 1; size < 32; size++ {
			for _, w := range []int{size, 80} {
				d.update(tea.WindowSizeMsg{Width: w, Height: size})
				checkFits(t, d.m.render(), w, size)
			}
		}
	}
}

// noSnapshotsFake is a backend whose search finds nothing.
type noSnapshotsFake struct{ filesFake }

func (noSnapshotsFake) Snapshots(context.Context) ([]nodeops.Snapshot, error) { return nil, nil }

func TestFetchIsNamedWhereNoSnapshotIsFound(t *testing.T) {
	const command = "novatui snapshot fetch --help"
	for _, lang := range msg.Languages {
		d := &driver{t: t, now: epoch}
		d.f = newFake(lang, "quorum-lost", func() time.Time { return d.now })
		d.begin(newModel(noSnapshotsFake{filesFake{d.f}}.services(), look{lang: lang, colour: true}, d.world()), 80, 24).toDiagnose().shows(command)
		d.press("F").shows(command)

		d = &driver{t: t, now: epoch}
		d.f = newFake(lang, "healthy", func() time.Time { return d.now })
		d.begin(newModel((&snapshotFake{fake: d.f}).services(), look{lang: lang, colour: true}, d.world()), 80, 24).toDiagnose().pressAndWait("2")
		d.shows(command)
	}
}

func (f filesFake) services() backend.Services {
	all := f.fake.services()
	all.Files = f
	return all
}

func (f noSnapshotsFake) services() backend.Services {
	all := f.filesFake.services()
	all.Backend = f
	return all
}
