package ui

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/ui/internal/launch"
	"github.com/novatui/novatui/ui/screens"
)

func (d *driver) filter(words string) *driver {
	d.press("/").write(words)
	return d.press("enter")
}

func (d *driver) showsInOrder(first, second string) {
	d.t.Helper()
	if _, rest, _ := strings.Cut(d.screen(), first); !strings.Contains(rest, second) {
		d.t.Errorf("%q does not follow %q:\n%s", second, first, d.screen())
	}
}

func TestMembersAreFilteredSortedAndOpened(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.press("I").showsInOrder("etcd3", "› master-1")
	d.filter("etcd2").hides("etcd1", "etcd3")
	d.press("enter").shows("etcd2 on master-2")
	d.press("esc").filter("nothing").press("enter", "down", "l", "esc").shows("etcd1", "Needs attention")
}

func TestSpaceIsFilteredSortedAndOpened(t *testing.T) {
	d := drive(t, "en", "healthy", 120, 36, nil).toDiagnose()
	d.press("3", "O").showsInOrder("helm", "kubelet")
	d.filter("secr").hides("Pod", "kubelet")
	d.press("enter").shows("19 MB in 80 objects", "Secret shop/chart, written by helm")
}

func TestRestoreTakesTheSnapshotThatTheFilterShows(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	d.filter("old.db").hides("cut.db")
	d.press("esc", "I").showsInOrder("big.db", "cut.db")
	if d.press("R"); len(d.f.planned) != 1 || d.f.planned[0].Snapshot != "/home/ops/old.db" {
		t.Errorf("planned %+v", d.f.planned)
	}
}

func TestKeysDuringAWaitAreKept(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	_, compare := d.m.Update(key("enter"))
	d.filter("web-1").shows("Queued: /web-1 enter") // 1 is not the tab here.
	d.run(compare)
	d.shows("/ web-1", "Pod")
	d.hides("Queued", "Service")
}

func TestKeptKeysReachNoOtherScreen(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	_, plan := d.m.Update(key("R"))
	d.press("enter").write(d.f.Cluster().Name)
	d.press("enter").run(plan)
	if _, covered := d.m.s.Overlays.Top(); covered || d.m.s.Screens.Top().Step() != screens.StepReview {
		t.Errorf("the keys have reached the plan:\n%s", d.screen())
	}
}

func TestChangedObjectShowsItsDiff(t *testing.T) {
	d, f := openSnapshots(t, "en", "healthy")
	d.press("enter").filter("cart").pressAndWait("end")
	d.shows("- snapshot + live", "+spec:", "+ replicas: 0")
	d.press("V").hides("replicas")
	f.liveErr = errors.New("timeout")
	d.pressAndWait("home", "end")
	d.shows("Not compared", "name: cart")
}

func TestDeletionLeadsToUndelete(t *testing.T) {
	d := &driver{t: t, now: epoch}
	d.f = newFake("en", "healthy", func() time.Time { return d.now })
	deletions(d.f)
	d.begin(newModel((&snapshotFake{fake: d.f}).services(), look{lang: "en"}, d.world()), 120, 36).toDiagnose()
	d.shows("deleted: Namespace shop", "If it is still")
	d.press("Z").shows("Select a deleted object", "Namespace shop", "Deployment shop/web")
	d.press("down").hides("web-1")
	if _, cmd := d.m.Update(key("Z")); cmd() != launch.Request("novatui undelete deployment shop/web") {
		t.Errorf("the key runs %v", cmd())
	}
}

func TestSeveralDeletionsInANamespaceAreOfferedTogether(t *testing.T) {
	for row, want := range map[int]string{0: "novatui undelete configmap shop/", 1: "novatui undelete namespace shop"} {
		d := &driver{t: t, now: epoch}
		d.f = newFake("en", "healthy", func() time.Time { return d.now })
		d.f.deleted = []kubeobject.Object{{Kind: "ConfigMap", Namespace: "shop", Name: "a"}, {Kind: "ConfigMap", Namespace: "shop", Name: "b"}}
		d.begin(newModel((&snapshotFake{fake: d.f}).services(), look{lang: "en"}, d.world()), 120, 36).toDiagnose()
		d.press("Z", "Z").shows("Only ConfigMap shop/", "Everything recently deleted from namespace shop")
		d.press(slices.Repeat([]string{"down"}, row)...)
		_, cmd := d.m.Update(key("enter"))
		if got, _ := cmd().(launch.Request); !strings.HasPrefix(string(got), want) {
			t.Errorf("choice %d runs %q", row, got)
		}
	}
}

func TestUndeleteWithoutADeletionNamesTheCommand(t *testing.T) {
	drive(t, "en", "healthy", 120, 36, nil).toDiagnose().press("Z").shows(":undelete KIND NAME")
}
