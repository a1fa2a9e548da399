package collect

import (
	"context"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// findLostKeys searches the nodes whose API server lacks a key for files that have it.
func (a *nodeAccess) findLostKeys(ctx context.Context, f *etcdops.Facts) {
	remote.Each(f.Nodes, func(i int, n nodeops.NodeFacts) error {
		plane, _ := f.ControlPlane.Node(n.Node)
		missing := f.ListMissingKeys(n.KeyNames)
		if _, inPlace := plane.Manifest(controlplane.APIServer); !inPlace || len(missing) == 0 || n.Platform.Traits().Operated {
			return nil
		}
		cmd := script.Command("find-keys.sh", remote.Read, nodeops.QuickTimeout, msg.M("plane.encryption.command"), n.Root, n.KeyFile)
		cmd.Quiet = true
		out, err := a.run(ctx, n.Node, cmd, nil)
		f.Nodes[i].KeyCopies, f.Nodes[i].KeyManifests = parseKeySearch(out, missing)
		return err
	})
}

// parseKeySearch returns the files of find-keys.sh that name one of the missing keys, and the manifests.
func parseKeySearch(out []byte, missing []string) (copies, manifests []string) {
	const most = 5
	var names []string
	for line := range strings.Lines(string(out)) {
		switch key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "="); key {
		case "names":
			names = strings.Fields(value)
		case "config":
			if len(copies) < most && slices.ContainsFunc(missing, func(key string) bool { return encryption.MayHaveKey(names, key) }) {
				copies = append(copies, nodeops.TruncateLine(remote.Clean(value)))
			}
		case "manifest":
			if len(manifests) < most {
				manifests = append(manifests, nodeops.TruncateLine(remote.Clean(value)))
			}
		}
	}
	return copies, manifests
}
