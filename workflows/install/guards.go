package install

import (
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/query"
)

// RequireBlank blocks on a node where etcd runs or has data, which may be newer than the backup.
func RequireBlank(nodes []string) guard.Rule {
	return guard.Rule{ID: "nodes-blank", Evaluate: func(f etcdops.Facts, _ etcdops.Verdict) guard.Result {
		var asides []string
		var packaged []nodeops.NodeFacts
		for _, n := range query.Nodes(f, nodes) {
			switch {
			case n.Unconfigured() && (n.HasLog() || n.Data.HasMember):
				packaged = append(packaged, n)
			case len(n.Running) > 0 || n.Service.Up() || n.Endpoint.Answers:
				return guard.Block(msg.M("guard.nodes-blank.runs", "node", n.Node))
			case n.HasLog() || n.Data.HasMember:
				return guard.Block(msg.M("guard.nodes-blank.data", "node", n.Node, "path", n.Data.Path))
			}
			for _, path := range n.Asides {
				if !strings.Contains(path, ".new") { // a staged snapshot
					asides = append(asides, nodepath.Join(n.Node, path))
				}
			}
		}
		if len(packaged) > 0 {
			return guard.Block(explainPackaged(packaged))
		}
		if len(asides) > 0 {
			return guard.Warn(msg.M("guard.nodes-blank.asides", "paths", asides))
		}
		return guard.Pass(msg.M("guard.nodes-blank.pass"))
	}}
}

// explainPackaged returns how to stop the etcd that a package has started, for all nodes on which the steps are those of
// the first. The data leaves its parent directory too, which is often the data directory of the backup.
func explainPackaged(nodes []nodeops.NodeFacts) msg.Msg {
	format := func(n nodeops.NodeFacts) string {
		return "systemctl disable --now " + remote.Quote(n.Service.Name) + " && mv -T " + remote.Quote(n.Data.Path) + " " + remote.Quote(n.Root+"/var/lib/etcd.package-default")
	}
	var alike []string
	for _, n := range nodes {
		if format(n) == format(nodes[0]) {
			alike = append(alike, n.Node)
		}
	}
	return msg.M("guard.nodes-blank.package", "nodes", alike, "path", nodes[0].Data.Path, "command", format(nodes[0]))
}
