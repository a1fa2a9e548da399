package diagnosis

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/controlplane/action"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/sideeffect"
)

// freeByRotatedLogs gives a full disk the fix that deletes rotated logs, if that frees enough.
func freeByRotatedLogs(c *etcdops.Cause, n nodeops.NodeFacts) {
	d, _ := n.FullDir()
	logs := n.Room.RotatedLogs
	if len(logs) == 0 || d.FreeInodes == 0 || d.FreeBytes+n.Room.RotatedBytes < nodeops.RoomBytes || n.Platform.Traits().Operated || n.Platform.Foreign() {
		return
	}
	effect := sideeffect.New(sideeffect.DeletedLogs, n.Node, "rotated-logs", "n", len(logs), "size", nodeops.SizeText(n.Room.RotatedBytes))
	c.Act(action.Action{Kind: action.DeleteLogs, Args: logs, Old: strconv.FormatInt(n.Room.RotatedChanged, 10), SideEffects: []sideeffect.Effect{effect}})
}

// grantAccess gives a permission error the fix that hands etcd's user its data, or the credential that the error names.
func grantAccess(c *etcdops.Cause, n nodeops.NodeFacts) bool {
	user := n.Service.User
	if n.Service.Pod() || slices.Contains([]string{"", "root", "0"}, user) {
		return false
	}
	isNamed := func(file string) bool {
		return path.IsAbs(file) && slices.ContainsFunc(c.Evidence, func(e etcdops.Evidence) bool { return strings.Contains(e.Text, file) })
	}
	for i, d := range []nodeops.DirFacts{n.Data, n.WAL} {
		isInData := i > 0 && strings.HasPrefix(d.Actual(), n.Data.Actual()+"/")
		if n.Data.HasMember && !isInData && d.Exists && isNamed(d.Path) {
			c.Act(action.Action{Kind: action.OwnTree, Path: d.Actual(), New: user})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(n.Env.Values)) {
		isOwn := strings.HasPrefix(name, "ETCD_") && (strings.HasSuffix(name, "_KEY_FILE") || strings.HasSuffix(name, "_CERT_FILE"))
		if file := n.Env.Values[name]; isOwn && isNamed(file) {
			c.Act(action.Action{Kind: action.SetAccess, Path: file, New: user + " u+r", Access: change.Access{Owner: user, Mode: "u+r"}})
		}
	}
	if len(c.Actions) == 0 {
		return false
	}
	c.Act(action.Action{Kind: action.RestartEtcd, Name: n.Service.Name}).Trial = &etcdops.Trial{Program: controlplane.Etcd}
	return true
}
