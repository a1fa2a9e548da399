package guardtest

import (
	"fmt"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TokenHash is that of every server's token in NewDistroFacts.
const TokenHash = "0123456789ab"

// NewDistroFacts is NewFacts for three servers of K3s, RKE2 or k0s. All but the first are configured to join.
func NewDistroFacts(platform nodeops.Platform) (etcdops.Facts, etcdops.Verdict) {
	f, v := NewFacts(3)
	l := platform.Traits().Distro
	f.Config.Platform = string(platform)
	for i := range f.Nodes {
		n := &f.Nodes[i]
		n.Platform, n.Host.Hostname, n.Service.Enabled, n.Readyz = platform, n.Node, "enabled", nodeops.ReadyzFacts{Asked: true, OK: true}
		n.Endpoint.OwnMembers = slices.Clone(f.Members)
		n.Distro = distro.Facts{
			Program: "/usr/local/bin/" + l.Program, Version: "v1.35.1+" + l.Program, Unit: l.Unit, DataDir: l.DataDir, ConfigFile: l.ConfigFile,
			Datastore: distro.DatastoreEtcd, NodeName: n.Node, NodeIP: n.Address, CommandFile: "/etc/systemd/system/" + l.Unit,
		}
		n.Data.Path = n.Distro.Path(l.EtcdDir)
		n.Env.Values["ETCD_DATA_DIR"] = n.Data.Path
		switch {
		case l.Family == distro.FamilyRancher:
			n.Distro.TokenHash, n.Distro.TokenCA = TokenHash, fmt.Sprintf("%064x", 0xca)
			if i > 0 {
				n.Distro.ConfiguredTokenHash = TokenHash
				n.Distro.Settings = []distro.Setting{
					{Name: "server", Value: fmt.Sprintf("https://10.0.0.1:%d", l.SupervisorPort), Origin: distro.OriginConfig, File: l.ConfigFile},
					{Name: "token", Secret: true, Origin: distro.OriginConfig, File: l.ConfigFile},
				}
			}
		case i > 0:
			n.Distro.HasJoinToken = true
			n.Distro.Settings = []distro.Setting{{Name: "token-file", Value: "/etc/k0s/token", Origin: distro.OriginFlag, File: n.Distro.CommandFile}}
		}
	}
	return f, v
}

// NewDistroSnapshot returns an intact snapshot of that cluster on a node.
func NewDistroSnapshot(f etcdops.Facts, node string) nodeops.Snapshot {
	s := nodeops.Snapshot{
		Node: node, Path: "/backup/snapshot", Revision: 900, TotalKeys: 500, Hash: nodeops.HashOK, ContentBytes: 1 << 20,
		SHA256: fmt.Sprintf("%064x", 1), ContentSHA256: fmt.Sprintf("%064x", 1), PeerURLs: f.Members[0].PeerURLs, ClusterVersion: "3.7.0",
	}
	s.Distro.TokenHashes, s.Distro.Release = []string{TokenHash}, f.Nodes[0].Distro.Version
	return s
}
