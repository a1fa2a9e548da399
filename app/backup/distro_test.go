package backup

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// newTestCluster returns a cluster with a server for each hash.
func newTestCluster(platform nodeops.Platform, tokenHashes ...string) Cluster {
	var f etcdops.Facts
	for i, hash := range tokenHashes {
		f.Nodes = append(f.Nodes, nodeops.NodeFacts{
			Node: string(rune('a' + i)), Reachable: true, Platform: platform, Distro: distro.Facts{DataDir: "/data", TokenHash: hash},
		})
	}
	return NewCluster(f)
}

func inspectedWith(d etcddb.Distro) etcddb.Inspection {
	return etcddb.Inspection{Copy: etcddb.Copy{Kind: etcddb.Snapshot, Condition: etcddb.Whole, HasChecksum: true, Distro: d}}
}

// requireNotes fails unless the English notes contain want, or are absent for an empty want.
func requireNotes(t *testing.T, name string, notes []msg.Msg, want string) {
	t.Helper()
	var got string
	for _, note := range notes {
		got += msg.New("en").S(note) + "\n"
	}
	if !strings.Contains(got, want) || want == "" && got != "" {
		t.Errorf("%s: got %q, want %q", name, got, want)
	}
}

func TestDescribeRestore(t *testing.T) {
	k3s, plain := inspectedWith(etcddb.Distro{TokenHashes: []string{"aaa"}}), inspectedWith(etcddb.Distro{})
	copied := k3s
	copied.HasChecksum = false
	for name, c := range map[string]struct {
		cluster Cluster
		file    etcddb.Inspection
		token   distro.TokenFit
		want    string
	}{
		"fits":           {newTestCluster(nodeops.PlatformK3s, "aaa", ""), k3s, distro.TokenFits, "matches (hash aaa)"},
		"rotated":        {newTestCluster(nodeops.PlatformRKE2, "bbb"), k3s, distro.TokenMismatch, "earlier copy of /data/server/token"},
		"unread":         {newTestCluster(nodeops.PlatformK3s, ""), k3s, distro.TokenUnknown, "no server's token could be read"},
		"servers differ": {newTestCluster(nodeops.PlatformK3s, "aaa", "bbb"), k3s, distro.TokenUnknown, "some servers only"},
		"no key":         {newTestCluster(nodeops.PlatformK3s, "aaa"), plain, distro.TokenUnknown, "no /bootstrap key"},
		"no checksum":    {newTestCluster(nodeops.PlatformK3s, "aaa"), copied, distro.TokenFits, "K3s does not restore a file without a checksum"},
		"no cluster":     {Cluster{}, k3s, "", "not checked"},
		"kubeadm":        {newTestCluster(nodeops.PlatformKubeadm, ""), plain, "", ""},
		"k0s":            {Cluster{}, inspectedWith(etcddb.Distro{K0s: &etcddb.K0sArchive{PeerAddress: "10.0.0.1"}}), "", "peer address 10.0.0.1"},
		"k0s without CA": {Cluster{}, inspectedWith(etcddb.Distro{K0s: &etcddb.K0sArchive{Missing: []string{"pki/ca.key"}}}), "", "unreadable: pki/ca.key"},
	} {
		requireNotes(t, name, c.cluster.DescribeRestore(c.file), c.want)
		if got := c.cluster.CheckTokens([]etcdops.Copy{{Copy: c.file.Copy}})[0].Token; got != c.token {
			t.Errorf("%s: the token is %q, want %q", name, got, c.token)
		}
	}
}

// TestSavedSnapshotAsksForTheToken: an archive without the token does not count as a full backup.
func TestSavedSnapshotAsksForTheToken(t *testing.T) {
	k3s, k0s := newTestCluster(nodeops.PlatformK3s, "aaa"), newTestCluster(nodeops.PlatformK0s, "")
	for name, c := range map[string]struct {
		cluster  Cluster
		archived string
		want     string
	}{
		"with the token":    {k3s, "data/server/token", "contain the server token"},
		"without the token": {k3s, "data/server/tls/etcd/client.crt", "Keep a copy of /data/server/token"},
		"k0s with its CA":   {k0s, "data/pki/etcd/ca.crt", "contain the cluster's private keys"},
		"k0s without":       {k0s, "", "Keep a copy of /data/pki"},
		"kubeadm":           {Cluster{}, "", ""},
	} {
		full := c.cluster.isComplete(session.MasterFiles{Archived: nodeops.Archived{Files: []string{c.archived}}})
		requireNotes(t, name, c.cluster.DescribeSaved(inspectedWith(etcddb.Distro{TokenHashes: []string{"aaa"}}), full), c.want)
	}
}
