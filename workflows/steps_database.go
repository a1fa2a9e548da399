package workflows

import (
	"context"
	"path"
	"slices"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// isOwnDatabase reports whether a file is the database of its node's own member, where that has it. An
// etcd that fails and is started again and again writes to it each time.
func isOwnDatabase(f etcdops.Facts, s etcdops.Snapshot) bool {
	n, _ := f.NodeByName(s.Node)
	for _, dir := range []string{n.Data.Path, n.Data.Actual()} {
		if dir != "" && s.Path == path.Join(dir, "member/snap/db") {
			return true
		}
	}
	// The folder in it may be a link to another disk.
	return slices.ContainsFunc(f.Copies.List, func(c etcdops.Copy) bool {
		return c.Kind == history.Data && c.Node == s.Node && c.Path == s.Path
	})
}

// sourceOf is what a restore starts from, and when it is read.
func (w restoring) sourceOf(s etcdops.Snapshot) (bundle, origin) {
	if !s.Own {
		return givenBundle(s), chosen
	}
	b := w.savedBundle(s.Node)
	b.path, b.skipHash = s.Path, true
	return b, atRest
}

// readAtRest reads the database of a member once etcd is stopped everywhere, and before the data
// directory is set aside. Only from then on is it one and the same file for every node.
func (w restoring) readAtRest(b bundle) engine.Step {
	h := w.host(b.node)
	check, checkErr := h.CheckSnapshot(b.path)
	status, statusErr := h.SnapshotStatus(b.path)
	return noteCorruptSource(engine.Step{
		ID: stepID("database", b.node), Node: b.node, Effect: remote.Read,
		Title: msg.M("step.database.title", "member", w.label(b.node)), Why: msg.M("step.database.why"), IfItFails: msg.M("step.database.fail"),
		Checks: []engine.NodeCommand{w.on(b.node, check, checkErr), w.on(b.node, status, statusErr)},
		Verify: func(ctx context.Context, x *engine.Exec) error {
			return w.takeSnapshotFacts(ctx, x, b.node, check, status)
		},
	})
}
