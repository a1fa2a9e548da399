package diagnosis

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// checkUnappliedURLs names the members whose listen URLs were edited after their start.
func checkUnappliedURLs(causes *causeBuilder, view clusterView) {
	// Beside a broken member the cause would block the repair.
	if slices.ContainsFunc(view.nodes, func(c *nodeCase) bool {
		return c.listed && (!c.healthy && !c.facts.Endpoint.PeerOnly || causes.list.provesBadData(c.facts.Node, view.data.hashes))
	}) {
		return
	}
	for _, c := range view.nodes {
		if urls := c.facts.ListUnappliedURLs(); len(urls) > 0 && c.listed {
			causes.addOwnFact(c, "bad-config", "unapplied", etcdops.Certain, "env", c.facts.Env.Path,
				msg.M("evidence.unapplied", "path", c.facts.Env.Path, "urls", urls, "listeners", strings.Join(c.facts.Listeners, ", ")))
		}
	}
}
