package workflows

import (
	"context"
	"path"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/draft"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/query"
)

// encryptionChecker is a Site that can try the API servers' keys. With any other, only their names are compared.
type encryptionChecker interface {
	CheckEncryption(ctx context.Context, f etcdops.Facts, source encryption.Location) encryption.Check
}

// checkEncryption returns whether the API servers can read the data that a restore or a salvage bootstraps from.
func checkEncryption(ctx context.Context, site draft.Site, in *planning.Input) encryption.Check {
	checker, ok := site.(encryptionChecker)
	if !ok || in.Operated() { // OpenShift has three API servers, and a node has the keys of only one
		return encryption.Check{}
	}
	source, listed := locateData(in)
	configured := slices.ContainsFunc(in.Facts.Nodes, func(n nodeops.NodeFacts) bool { return n.KeyFile != "" })
	// The check reads the data once more, which a cluster without encryption is spared.
	needless := !configured && len(listed.Sealed) == 0 &&
		(listed.Condition == etcddb.Whole && listed.Kind != etcddb.Member || len(query.ListAPIServers(in.Facts)) == 0)
	if source.Path == "" || needless {
		return encryption.Check{}
	}
	return checker.CheckEncryption(ctx, in.Facts, source)
}

// locateData returns the file that the new cluster gets its data from, and what the search has found out about it.
func locateData(in *planning.Input) (encryption.Location, etcdops.Copy) {
	if len(in.Snapshots) > 0 {
		listed, _ := in.ChosenCopy(in.Facts)
		return encryption.Location{Node: in.Snapshots[0].Node, Path: in.Snapshots[0].Path}, listed
	}
	if in.Request.Procedure != nodeops.ProcedureSalvage {
		return encryption.Location{}, etcdops.Copy{}
	}
	n, _ := in.SalvageSource()
	if !n.Data.HasDB {
		return encryption.Location{}, etcdops.Copy{}
	}
	listed, _ := in.Facts.Copies.Of(n.Node)
	return encryption.Location{Node: n.Node, Path: path.Join(n.Data.Actual(), "member/snap/db")}, listed
}
