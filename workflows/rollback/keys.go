package rollback

import (
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/install"
	"github.com/novatui/novatui/workflows/planning"
)

// deleteJoinKeys deletes the keys that a join under systemd has generated. With them the node could read and write all
// of etcd.
func (sb Steps) deleteJoinKeys(p *draft.Plan) {
	u := sb.In.Undone
	if u.Request.Procedure != nodeops.ProcedureJoin {
		return
	}
	var steps []engine.Step
	for _, node := range u.Request.Nodes {
		if !slices.ContainsFunc([]string{"server", "peer", "client"}, func(use string) bool { return u.HasBegun(planning.CertKind(use), node) }) {
			continue
		}
		remove := script.Command("join-keys.sh", remote.Change, install.FilesTimeout, msg.M("command.delete-keys"), "delete", sb.Host(node).Certs().Dir(u.Request.Tag))
		on := install.Steps{Builder: sb.Builder}
		on.Node = node
		steps = append(steps, on.NewStep("delete-keys", remove, "check"))
	}
	p.Stage("delete-keys", msg.M("rollback.stage.delete-keys"), steps...)
}
