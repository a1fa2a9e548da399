package guardtest

import (
	"fmt"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

// NewFacts builds the facts of a cluster of n nodes that are all healthy, as
// Collect would: the tests then break what they are about.
func NewFacts(n int) (etcdops.Facts, etcdops.Verdict) {
	f := etcdops.Facts{
		Config: nodeops.Config{
			Cluster: "nova-test", Environment: "lab", Platform: "systemd", Unit: "etcd.service",
			EnvFile: "/etc/etcd.env", BinDir: "/opt/etcd",
		},
		CollectedAt: time.Date(2026, 11, 3, 14, 3, 14, 0, time.UTC), MembersFrom: "linearizable", HashRevision: 1000,
	}
	v := etcdops.Verdict{
		State:  etcdops.ClusterHealthy,
		Quorum: etcdops.Quorum{Voters: n, Healthy: n, Needed: n/2 + 1, Holds: true},
	}
	var parts []string
	for i := 1; i <= n; i++ {
		parts = append(parts, fmt.Sprintf("etcd%d=https://10.0.0.%d:2380", i, i))
	}
	for i := 1; i <= n; i++ {
		node, name := fmt.Sprintf("master-%d", i), fmt.Sprintf("etcd%d", i)
		m := nodeops.Member{
			ID: fmt.Sprintf("%x", 0xa0+i), Name: name, Node: node,
			PeerURLs:   []string{fmt.Sprintf("https://10.0.0.%d:2380", i)},
			ClientURLs: []string{fmt.Sprintf("https://10.0.0.%d:2379", i)},
		}
		f.Members = append(f.Members, m)
		v.Members = append(v.Members, etcdops.MemberVerdict{
			Member: m, Node: node, State: nodeops.StateHealthy, Healthy: true, Leader: i == 1, Sound: true, SoundKnown: true,
		})
		f.Nodes = append(f.Nodes, newNode(i, m, strings.Join(parts, ",")))
	}
	return f, v
}

func newNode(i int, m nodeops.Member, initial string) nodeops.NodeFacts {
	return nodeops.NodeFacts{
		Node: m.Node, Address: fmt.Sprintf("10.0.0.%d", i), Reachable: true,
		Host:    nodeops.HostFacts{MachineID: fmt.Sprintf("machine%d", i), BootID: fmt.Sprintf("boot%d", i)},
		Service: nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceRunning, Active: "active", Sub: "running", MainPID: 100 + i},
		Env: etcdconf.EnvFacts{Path: "/etc/etcd.env", Exists: true, SHA256: "e", Values: map[string]string{ //nolint:gosec // a cluster token is no secret
			"ETCD_NAME": m.Name, "ETCD_DATA_DIR": "/var/lib/etcd/data", "ETCD_INITIAL_CLUSTER": initial,
			"ETCD_INITIAL_CLUSTER_STATE": "new", "ETCD_INITIAL_CLUSTER_TOKEN": "k8s_etcd",
			"ETCD_INITIAL_ADVERTISE_PEER_URLS": m.PeerURLs[0], "ETCD_ADVERTISE_CLIENT_URLS": m.ClientURLs[0],
			"ETCD_LISTEN_CLIENT_URLS": m.ClientURLs[0], "ETCD_LISTEN_PEER_URLS": m.PeerURLs[0],
			"ETCDCTL_CACERT": "/etc/ssl/ca.pem", "ETCDCTL_CERT": "/etc/ssl/c.pem", "ETCDCTL_KEY": "/etc/ssl/k.pem",
		}},
		Versions: nodeops.ToolVersions{
			Etcd: "3.7.3", Etcdctl: "3.7.3", Etcdutl: "3.7.3",
			EtcdPath: "/opt/etcd/etcd", EtcdctlPath: "/opt/etcd/etcdctl", EtcdutlPath: "/opt/etcd/etcdutl",
		},
		Data: nodeops.DirFacts{
			Path: "/var/lib/etcd/data", Exists: true, Owner: "etcd", Group: "etcd", Mode: "0700",
			HasMember: true, HasDB: true, HasWAL: true, FreeBytes: 100 << 30, FreeInodes: -1,
		},
		WAL: nodeops.DirFacts{Path: "/var/lib/etcd/data/member/wal", Exists: true, HasWAL: true},
		Endpoint: nodeops.EndpointFacts{
			ClientURL: m.ClientURLs[0], Asked: true, Answers: true, Healthy: true, ClusterID: "c1", MemberID: m.ID,
			LeaderID: "a1", Version: "3.7.3", RaftTerm: 5, Applied: 5000, RaftIndex: 5000, Revision: 1000,
			DBSize: 20 << 20, Hash: "12345678",
		},
	}
}

// FailMember makes a node's member fail with a cause; an empty cause: it is stopped.
func FailMember(f *etcdops.Facts, v *etcdops.Verdict, i int, cause etcdops.Cause) {
	n := &f.Nodes[i]
	n.Service.State, n.Service.Active, n.Service.Sub, n.Service.MainPID = nodeops.ServiceFailed, "failed", "failed", 0
	n.Endpoint = nodeops.EndpointFacts{ClientURL: n.Endpoint.ClientURL, Asked: true, Error: "connection refused"}
	m := &v.Members[i]
	m.State, m.Healthy, m.Leader = nodeops.StateFailed, false, false
	if cause.ID != "" {
		cause.Node = n.Node
		v.Causes = append(v.Causes, cause)
		m.Sound = !cause.Data
	}
	v.Quorum.Healthy--
	v.Quorum.Holds = v.Quorum.Healthy >= v.Quorum.Needed
	v.State = etcdops.ClusterDegraded
	if v.Quorum.Holds {
		return
	}
	v.State = etcdops.ClusterQuorumLost
	for j := range f.Nodes {
		if f.Nodes[j].Endpoint.Answers {
			f.Nodes[j].Endpoint.Healthy, f.Nodes[j].Endpoint.LeaderID = false, ""
			v.Members[j].State, v.Members[j].Healthy, v.Members[j].Leader = nodeops.StateNoQuorum, false, false
		}
	}
}

// AddCerts gives the nodes of a cluster certificates as kubespray makes them, and the first
// one the key of their authority.
func AddCerts(f *etcdops.Facts, until time.Time) {
	yes := true
	for i := range f.Nodes {
		n := &f.Nodes[i]
		dir := "/etc/ssl/etcd/ssl/"
		for _, c := range []struct{ use, kind string }{{"server", "member"}, {"peer", "member"}, {"client", "admin"}} {
			n.Certs = append(n.Certs, nodeops.CertFacts{
				Use: c.use, Path: dir + c.kind + "-" + n.Node + ".pem", Key: dir + c.kind + "-" + n.Node + "-key.pem",
				Subject: "CN=etcd-" + c.kind + "-" + n.Node, Name: []string{"CN=etcd-" + c.kind + "-" + n.Node},
				SANs: []string{n.Node, n.Address}, NotBefore: until.AddDate(-1, 0, 0), NotAfter: until,
				Usages: []string{"server", "client"}, KeyMatches: &yes, ChainOK: &yes,
			})
		}
		for _, use := range []string{"ca", "peer-ca", "client-ca"} {
			n.Certs = append(n.Certs, nodeops.CertFacts{
				Use: use, Path: dir + "ca.pem", Subject: "CN=etcd-ca", KeyIDs: []string{"id"},
				NotBefore: until.AddDate(-1, 0, 0), NotAfter: until.AddDate(9, 0, 0),
			})
		}
	}
	f.Nodes[0].Authorities = []nodeops.AuthorityFacts{{
		Key: "/etc/ssl/etcd/ssl/ca-key.pem", ID: "id", CA: "/etc/ssl/etcd/ssl/ca.pem", N: 1, NotAfter: until.AddDate(9, 0, 0),
	}}
}
