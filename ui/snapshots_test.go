package ui

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/overlay"
)

// snapshotFake is a backend that also offers snapshots.
type snapshotFake struct {
	*fake
	snapshots []snapshotview.Snapshot
	saveErr   error
	liveErr   error
	corruptOn string // the node whose copy fails a verification
	reads     []string
	written   []kubeobject.Object
	ctxErr    error // of the last comparison
	closed    int   // histories
}

func fakeSnapshot(age time.Duration, condition etcddb.Condition, path string, nodes ...string) snapshotview.Snapshot {
	s := snapshotview.Snapshot{Copy: etcdops.Copy{Copy: etcddb.Copy{
		Node: nodes[0], Kind: etcddb.Snapshot, Path: path, Condition: condition, SizeBytes: 148e6, Modified: epoch.Add(-age),
		Revision: 370000 - int64(age.Minutes()), Keys: 3004,
	}}}
	for _, node := range nodes {
		s.Files = append(s.Files, snapshotview.File{Node: node, Path: path})
	}
	return s
}

func (f *snapshotFake) ListSnapshots(context.Context) (snapshotview.Listing, error) {
	return snapshotview.Listing{
		Live: snapshotview.DescribeLive(f.facts()), Snapshots: slices.Clone(f.snapshots), Dir: "/home/ops", SearchedAt: f.now(), WALsSeen: true,
		Warnings: []msg.Msg{msg.M("copies.unseen", "node", "master-3", "why", "timeout")},
	}, nil
}

func (f *snapshotFake) SaveSnapshot(context.Context) (snapshotview.Verification, error) {
	if f.saveErr != nil {
		return snapshotview.Verification{}, f.saveErr
	}
	saved := fakeSnapshot(0, etcddb.Whole, "/home/ops/new.db", "")
	f.snapshots = append(f.snapshots, saved)
	return snapshotview.Verification{File: saved.Files[0], Valid: true, Notes: []msg.Msg{msg.M("copies.saved", "node", "master-1")}}, nil
}

func (f *snapshotFake) VerifySnapshot(_ context.Context, file snapshotview.File) (snapshotview.Verification, error) {
	if file.Node == "" {
		return snapshotview.Verification{}, errors.New("permission denied")
	}
	return snapshotview.Verification{File: file, Valid: file.Node != f.corruptOn, Notes: []msg.Msg{msg.Raw("result of " + file.Name())}}, nil
}

func (f *snapshotFake) CompareSnapshot(ctx context.Context, _ snapshotview.File) (snapshotview.Changes, error) {
	f.ctxErr = ctx.Err()
	c := snapshotview.Changes{Counts: objects.Counts{Removed: 12, Changed: 2, Added: 1}}
	add := func(t snapshotview.ChangeType, kind, namespace, name string) {
		c.List = append(c.List, snapshotview.Change{Type: t, Object: kubeobject.Object{Kind: kind, Namespace: namespace, Name: name}})
	}
	add(snapshotview.Changed, "Node", "", "worker-1")
	add(snapshotview.Added, "ConfigMap", "billing", "new\x1b[2J")
	add(snapshotview.Changed, "Deployment", "shop", "cart")
	for _, kind := range []string{"Deployment", "Secret", "Service"} {
		add(snapshotview.Deleted, kind, "shop", "web")
	}
	for i := range 9 {
		add(snapshotview.Deleted, "Pod", "shop", fmt.Sprint("web-", i))
	}
	return c, nil
}

func (f *snapshotFake) ReadObject(_ context.Context, _ snapshotview.File, id kubeobject.Object, reveal bool) (snapshotview.Manifest, error) {
	f.reads = append(f.reads, id.String())
	m := snapshotview.Manifest{YAML: fmt.Sprintf("kind: %s\nmetadata:\n  name: %s\n", id.Kind, id.Name), Secret: id.Kind == "Secret"}
	if m.Secret {
		m.YAML += "data:\n  password: " + map[bool]string{true: "aHVudGVyMg==", false: "(hidden)"}[reveal] + "\n"
	}
	return m, nil
}

func (f *snapshotFake) ReadLiveObject(_ context.Context, id kubeobject.Object, _ string, _ bool) (snapshotview.Manifest, error) {
	return snapshotview.Manifest{YAML: fmt.Sprintf("kind: %s\nmetadata:\n  name: %s\nspec:\n  replicas: 0\n", id.Kind, id.Name)}, f.liveErr
}

func (f *snapshotFake) WriteObjects(_ context.Context, _ snapshotview.File, ids []kubeobject.Object) ([]snapshotview.Export, error) {
	f.written = ids
	var exports []snapshotview.Export
	wanted := len(ids)
	if wanted > 3 {
		ids = []kubeobject.Object{{Kind: "Namespace", Name: ids[0].Namespace}}
	}
	for _, id := range ids {
		path := "/home/ops/.local/state/novatui/saved/" + strings.ToLower(id.Kind) + ".yaml"
		e := snapshotview.Export{Object: id, Path: path, Steps: []snapshotview.Note{{Text: msg.M("undelete.step.create"), Command: "kubectl create -f " + path}}}
		switch id.Kind {
		case "Namespace":
			e.HasSecret, e.Written, e.Wanted = true, wanted-1, wanted
			e.Missing = []snapshotview.Note{{Text: msg.Raw("Secret shop/db: encrypted")}}
			e.Warnings = []snapshotview.Note{{Text: msg.M("undelete.warn.crd"), Command: "novatui snapshot get a.db crd widgets.example.com"}}
		case "Service":
			e = snapshotview.Export{Object: id, Err: errors.New("disk full")}
		}
		exports = append(exports, e)
	}
	return exports, nil
}

func (*snapshotFake) FormatCommand(args ...string) string {
	return "novatui " + strings.Join(args, " ")
}

// openSnapshots returns a wizard on the Snapshots tab.
func openSnapshots(t *testing.T, lang, scenario string) (*driver, *snapshotFake) {
	t.Helper()
	d := &driver{t: t, now: epoch}
	d.f = newFake(lang, scenario, func() time.Time { return d.now })
	f := &snapshotFake{fake: d.f, snapshots: []snapshotview.Snapshot{
		fakeSnapshot(time.Hour, etcddb.Whole, "/backup/etcd.db", "master-1", "master-2"),
		fakeSnapshot(25*time.Hour, etcddb.Whole, "/home/ops/old.db", ""),
		fakeSnapshot(50*time.Hour, etcddb.Torn, "/backup/cut.db", "master-1"),
		fakeSnapshot(80*time.Hour, etcddb.Unread, "/backup/big.db.gz", "master-2"),
	}}
	f.snapshots[0].Since, f.snapshots[0].Continued = &objects.Counts{Removed: 12, Changed: 2, Added: 1}, true
	d.begin(newModel(f.services(), look{lang: lang, colour: true}, d.world()), 120, 36).toDiagnose().press("2")
	return d, f
}

// pressAndWait presses keys, and lets the preview be read and a result take keys.
func (d *driver) pressAndWait(names ...string) {
	d.press(names...).pass(overlay.Grace)
}

func TestGoldenSnapshotViews(t *testing.T) {
	for name, presses := range map[string][]string{
		"list":     nil,
		"changes":  {"enter", "down", "down", "space"},
		"yaml":     {"enter", "/", "s", "e", "c", "enter", "end", "enter"},
		"diff":     {"enter", "/", "c", "a", "r", "t", "enter", "end", "enter"},
		"undelete": {"enter", "space", "w"},
		"versions": {"H", "end", "enter"},
	} {
		for _, lang := range msg.Languages {
			t.Run(name+"/"+lang, func(t *testing.T) {
				d, _ := openSnapshots(t, lang, "healthy")
				d.pressAndWait(presses...)
				var b strings.Builder
				for _, s := range sizes {
					d.update(tea.WindowSizeMsg{Width: s.w, Height: s.h})
					checkFits(t, d.m.render(), s.w, s.h)
					fmt.Fprintf(&b, "=== %dx%d\n%s\n", s.w, s.h, trimmed(d.m.render()))
				}
				d.m.s.T.ASCII = true
				d.update(tea.WindowSizeMsg{Width: 80, Height: 24})
				fmt.Fprintf(&b, "=== 80x24 ASCII\n%s\n", trimmed(d.m.render()))
				compare(t, filepath.Join("testdata", "snapshots-"+name+"."+lang+".txt"), b.String())
				for size := 1; size < 32; size++ {
					for _, w := range []int{size, 110} {
						d.update(tea.WindowSizeMsg{Width: w, Height: size})
						checkFits(t, d.m.render(), w, size)
					}
				}
			})
		}
	}
}

func TestSnapshotBackup(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	f.saveErr = msg.WithHint(msg.Error{Msg: msg.M("copies.save-empty")}, msg.M("copies.save-empty.hint"))
	d.pressAndWait("b", "y")
	d.shows("Backup failed", "etcd has lost the cluster's objects", "--allow-empty", "novatui snapshot save")
	f.saveErr = nil
	d.pressAndWait("esc", "b", "y")
	d.shows("Snapshot saved", "Taken from master-1")
	d.press("esc").shows("✓ verified", "$ novatui snapshot list /home/ops/new.db")
}

func TestBackupShowsItsDestinationFirst(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	before := len(f.snapshots)
	d.press("1", "b").shows("working directory on this machine: /home/ops", "all Secrets", "y: save the snapshot")
	if d.press("enter", "esc").hides("all Secrets"); len(f.snapshots) != before {
		t.Error("a snapshot was saved without a yes")
	}
}

func TestSnapshotIsVerifiedOnlyIfEveryCopyIs(t *testing.T) {
	d, f := openSnapshots(t, "en", "quorum-lost")
	d.hides("✓ verified")
	d.pressAndWait("v")
	d.press("esc").shows("✓ verified")
	f.corruptOn = "master-1"
	d.pressAndWait("v")
	d.press("esc").shows("verify failed", "result of master-1:/backup/etcd.db")
	d.pressAndWait("down", "v")
	d.shows("could not be verified: ", "permission denied")
	d.press("esc").hides("✓ verified")
	d.press("up", "R")
	if len(f.planned) != 1 || f.planned[0].SnapshotNode != "master-2" {
		t.Errorf("planned %+v, want the copy that has passed", f.planned)
	}
}

func TestSnapshotRestoreIsReviewed(t *testing.T) {
	d, f := openSnapshots(t, "en", "quorum-lost")
	d.press("down", "R").shows("PLAN")
	d.press("esc", "up", "R").shows("PLAN")
	if len(f.planned) != 2 || f.planned[0].SnapshotNode != etcdops.LocalNode || f.planned[0].Snapshot != "/home/ops/old.db" ||
		f.planned[1].Procedure != nodeops.ProcedureRestore || f.planned[1].Snapshot != "/backup/etcd.db" {
		t.Errorf("planned %+v", f.planned)
	}
	d.press("esc").shows("VS LIVE")
}

func TestSnapshotSecretIsMaskedUntilAsked(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.pressAndWait("enter", "down", "down", "down", "down", "down", "down")
	if !slices.Equal(f.reads, []string{"Secret shop/web"}) {
		t.Errorf("read %q, want only the row where the cursor stopped", f.reads)
	}
	d.shows("password: (hidden)")
	d.press("S").shows("password: aHVudGVyMg==")
	d.pressAndWait("up", "down")
	d.shows("password: (hidden)")
}

func TestSnapshotUndelete(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.press("enter", "/")
	d.write("web -")
	d.press("enter").hides("cart", "billing")
	d.pressAndWait("down", "down", "space", "end", "space", "w")
	if got := fmt.Sprint(f.written); got != "[Deployment shop/web Service shop/web]" {
		t.Errorf("wrote %s", got)
	}
	d.shows("✗ Service shop/web: no file written", "disk full")
	_, cmd := d.m.Update(key("y"))
	if got := cmd().(overlay.Copy).Text; got != "kubectl create -f /home/ops/.local/state/novatui/saved/deployment.yaml" {
		t.Errorf("copied %q", got)
	}
	d.press("esc", "e").shows("kubectl create -f")
	d.press("esc", "space", "home", "space").shows("12 marked")
	d.press("esc", "/", "p", "o", "d", "enter").shows("12 marked", "hidden by the filter: 3")
	d.press("space").shows("3 marked")
	d.pressAndWait("w")
	if got := fmt.Sprint(f.written); got != "[Deployment shop/web Secret shop/web Service shop/web]" {
		t.Errorf("wrote %s, want what the filter showed, without the Pods that were unmarked", got)
	}
	f.written = nil
	d.press("esc", "esc", "/", "+", "enter", "end", "w").shows("Nothing here is in the snapshot")
	if f.written != nil {
		t.Errorf("wrote %s, which the snapshot lacks", f.written)
	}
}

func TestSnapshotWorkCanBeCancelledOrLeft(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	_, compare := d.m.Update(key("enter"))
	d.shows("Comparing with the live data", "esc cancel")
	d.press("b", "esc", "esc").run(compare)
	if !errors.Is(f.ctxErr, context.Canceled) || len(f.snapshots) != 4 {
		t.Errorf("the comparison's context: %v; %d snapshots", f.ctxErr, len(f.snapshots))
	}
	d.hides("Changed since")

	_, save := d.press("b").m.Update(key("y"))
	d.pass(overlay.Grace)
	d.press("1").run(save)
	d.shows("Snapshot saved: see tab 2")
	d.press("2").shows("Taken from master-1")
}

func TestSnapshotCountsSayWhatTheyOmit(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	d.shows("VS LIVE: objects except Event and Lease")
	d.update(tea.WindowSizeMsg{Width: 80, Height: 24}) // The changes take the place of the list.
	d.pressAndWait("enter")
	d.shows("without Events and Leases")
}

func TestSnapshotListFollowsTheCluster(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.shows("etcd.db")
	d.hides("recommended fix")
	f.scenario, f.snapshots = "quorum-lost", f.snapshots[1:]
	d.pass(5 * time.Second)
	d.hides("etcd.db")
	d.hides("serving")
	d.shows("press 1 for the recommended fix")
}

func TestLastLeaseOnlyBoundsTheAgeOfASnapshot(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	saved := &f.snapshots[0].Copy
	saved.Kubernetes.AsOf = saved.Modified.Add(-5 * time.Second)
	d.press("ctrl+r", "e").shows("data as of")
	saved.Kubernetes.AsOf = saved.Modified.Add(-time.Hour)
	d.press("esc", "ctrl+r").showsRow("etcd.db", "<2h")
	d.press("e").shows("last Kubernetes heartbeat")
}

func TestSnapshotListSaysThatItsComparisonIsOutdated(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.pass(2 * time.Second)
	d.hides("deleted after this comparison")
	deletions(f.fake)
	d.m.s.Deletions.Close() // The fake reports deletions only when a watch opens.
	d.pass(5 * time.Second)
	d.shows("deleted after this comparison")
	d.press("a").hides("deleted after this comparison")
}

func (f *snapshotFake) services() backend.Services {
	all := f.fake.services()
	all.Browser = f
	return all
}
