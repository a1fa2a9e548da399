package planecheck

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/remote"
)

// checkDistro evaluates the API server of a K3s, RKE2 or k0s server. The server runs the other layers itself, so they
// have no fix but its restart, and only the leases show whether the controllers work.
func (n *node) checkDistro(layout *distro.Layout) {
	const layer = etcdops.LayerAPIServer
	if !n.host.Distro.HasAPIServer() {
		return
	}
	failure, failed := n.recordAPIServerState()
	if !failed || n.waitsForEtcd() || n.layers[etcdops.LayerEtcd] == etcdops.ClaimFailing || n.host.Service.Down() {
		return
	}
	f := n.report(layer, "apiserver-down", "distro-not-ready", "title", layout.Title, "unit", remote.Quote(n.host.Service.Name),
		"pods", layout.Hosting == distro.HostingPod).Cite("api", describeReply(failure))
	if n.etcdJustStarted() {
		f.Confidence = etcdops.Possible
	}
}
