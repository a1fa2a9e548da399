package ui

import (
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/screens"
	"github.com/novatui/novatui/workflows"
)

// diagnoseAs shows the real diagnosis of one node that runs no etcd of its own.
func (d *driver) diagnoseAs(platform nodeops.Platform, server distro.Facts) {
	facts := etcdops.Facts{CollectedAt: d.now, Nodes: []nodeops.NodeFacts{{Node: "master-1", Reachable: true, Platform: platform, Distro: server}}}
	verdict, assessed := workflows.Advise(facts, diagnosis.Diagnose(facts), nil)
	d.update(screens.FactsCollected{Facts: facts, Verdict: verdict, Assessed: assessed})
}

// TestForeignPlatform: where novatui does not judge etcd, the wizard says so first, and
// shows how one looks at it there; the state of a unit that does not run it is not shown.
func TestForeignPlatform(t *testing.T) {
	d := drive(t, "en", "healthy", 100, 30, nil).toDiagnose()
	d.diagnoseAs(nodeops.PlatformTalos, distro.Facts{})
	d.shows("Talos", "Not diagnosed", "talosctl -n NODE etcd status")
	d.hides("etcd.service")
}

func TestSQLiteIsNamedAndOffersNothing(t *testing.T) {
	d, _ := openSnapshots(t, "en", "healthy")
	d.diagnoseAs(nodeops.PlatformK3s, distro.Facts{Datastore: distro.DatastoreSQLite, DataDir: "/var/lib/rancher/k3s"})
	d.hides("b back up", "R restore")
	d.press("1").shows("SQLite", "Not diagnosed")
	d.hides("snapshot restore procedure", "manual")
	d.press("enter").hides("Nothing is broken", "Nothing to repair")
}
