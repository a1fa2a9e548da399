package guard_test

import (
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/pki"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/pemcert"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/guard"
)

const otherPeer = "https://10.0.0.9:2380"

// requireIdentity is the rule of a plan that was made for the healthy cluster and changes a listen address.
func requireIdentity(c *cluster) guard.Rule {
	return guard.RequireIdentity(newCluster().Facts, targets, c.option, func(string) []string { return []string{"ETCD_LISTEN_PEER_URLS"} })
}

// swapNames gives the target the data of master-3's member, which the cluster lists under the target's URL.
func swapNames(c *cluster) {
	c.Members[1].Name, c.Members[1].Node = "etcd3", "master-3"
	c.Members[2].Name, c.Members[2].Node = "etcd2", target
}

var identityRows = []testRow{
	{
		Func: "RequireSameMachine", ID: "same-machine",
		Rule: func(*cluster) guard.Rule { return guard.RequireSameMachine(newCluster().Facts, targets) },
		Cases: []testCase{
			refuses("reinstalled again", "identity.machine", func(c *cluster) { c.node().Host.MachineID = "other" }),
			passes("no config", "same-machine.pass", func(c *cluster) { c.node().Env.Exists = false }),
		},
	},
	{
		Func: "RequireIdentity", ID: "identity",
		Rule: func(c *cluster) guard.Rule { return requireIdentity(c) },
		Cases: []testCase{
			refuses("unreachable", "identity.unseen", denyLogin),
			refuses("another machine", "identity.machine", func(c *cluster) { c.node().Host.MachineID = "other" }),
			refuses("one machine under two names", "identity.twice", func(c *cluster) { c.node().Host.BootID = c.Nodes[0].Host.BootID }),
			passes("lab nodes share a machine", "identity.pass", func(c *cluster) { c.node().Host.BootID, c.node().Root = c.Nodes[0].Host.BootID, "/lab/2" }),
			passes("boot ids unknown", "identity.pass", func(c *cluster) { c.node().Host.BootID, c.Nodes[0].Host.BootID = "", "" }),
			passes("its twin is unreachable", "identity.pass", func(c *cluster) { c.node().Host.BootID, c.Nodes[0].Reachable = c.Nodes[0].Host.BootID, false }),
			refuses("probe cut off", "identity.unseen", func(c *cluster) { c.node().Env.Path = "" }),
			refuses("no manifest", "identity.no-manifest", func(c *cluster) { c.Config.Platform, c.node().Platform = "kubeadm", nodeops.PlatformNone }),
			refuses("no env file", "identity.env", func(c *cluster) { c.node().Env.Exists = false }),
			refuses("env file unreadable", "identity.env", func(c *cluster) { c.node().Env.Error = "denied" }),
			passes("flags instead of an env file", "identity.pass", func(c *cluster) {
				c.node().Env.Exists, c.node().Env.From = false, map[string]string{"ETCD_NAME": "flag"}
			}),
			refuses("name not understood", "identity.skipped", func(c *cluster) { c.node().Env.Skipped = "ETCD_NAME"; c.set("NAME", "") }),
			refuses("peer URL not understood", "identity.skipped", func(c *cluster) {
				c.node().Env.Skipped = "ETCD_INITIAL_ADVERTISE_PEER_URLS"
				c.set("INITIAL_ADVERTISE_PEER_URLS", "")
			}),
			passes("another line not understood", "identity.pass", func(c *cluster) { c.node().Env.Skipped = "ETCD_DEBUG" }),
			refuses("no name", "identity.name", func(c *cluster) { c.set("NAME", "") }),
			refuses("no peer URL", "identity.peer", func(c *cluster) { c.set("INITIAL_ADVERTISE_PEER_URLS", "") }),
			refuses("flag with another value", "identity.flag", func(c *cluster) { c.flags("--data-dir=/srv/etcd") }),
			refuses("unread config file", "identity.flag", func(c *cluster) { c.flags("--config-file=/etc/etcd.yaml") }),
			passes("config file that was read", "identity.pass", func(c *cluster) {
				c.flags("--config-file=/etc/etcd.yaml")
				c.node().Env.From = map[string]string{"ETCD_NAME": "flag"}
			}),
			passes("flag with the same value", "identity.pass", func(c *cluster) { c.flags("--data-dir=/var/lib/etcd/data/") }),
			passes("flag with an unknown variable", "identity.pass", func(c *cluster) { c.flags("--name=${HOST}") }),
			refuses("listed under another name", "identity.other-name", func(c *cluster) { c.Members[1].Name = "other" }),
			refuses("a member on no node has its URL", "identity.other-name", func(c *cluster) { c.Members[1].Name, c.Members[1].Node = "other", "" }),
			passes("data swapped, and kept", "identity.pass", swapNames),
			refuses("data swapped, and replaced", "identity.other-name", func(c *cluster) { swapNames(c); setOption(c) }),
			passes("unstarted member", "identity.pass", func(c *cluster) { c.Members[1].Name = "" }),
			refuses("its name is taken", "identity.other-peer", func(c *cluster) { c.Members[0].Name = "etcd2" }),
			refuses("address set by the unit", "identity.elsewhere", func(c *cluster) { c.node().Env.From = map[string]string{"ETCD_LISTEN_PEER_URLS": "unit"} }),
			passes("another peer URL, data kept", "identity.pass", func(c *cluster) { c.Members[1].PeerURLs = []string{otherPeer} }),
			refuses("another peer URL, data replaced", "identity.peer-url", func(c *cluster) { c.Members[1].PeerURLs = []string{otherPeer}; setOption(c) }),
			passes("data replaced", "identity.pass", setOption),
		},
	},
	{
		Func: "RequireJoinFlags", ID: "first-start",
		Setup: func(c *cluster) { c.flags(); c.node().Env.From = map[string]string{"ETCD_INITIAL_CLUSTER": "flag"} },
		Rule:  func(*cluster) guard.Rule { return guard.RequireJoinFlags(target) },
		Cases: []testCase{
			refuses("started by a wrapper", "first-start.block", func(c *cluster) { c.node().Service.Args[0] = "/usr/local/bin/start-etcd" }),
		},
	},
	{
		Func: "RequireEnvEffective", ID: "env-effect",
		Rule: func(*cluster) guard.Rule { return guard.RequireEnvEffective(all) },
		Cases: []testCase{
			refuses("doubled", "identity.flag", func(c *cluster) { c.flags("--initial-cluster-state=new") }),
			passes("another flag", "env-effect.pass", func(c *cluster) { c.flags("--logger=zap") }),
			passes("OpenShift", "env-effect.operated", func(c *cluster) { c.Config.Platform = "openshift" }),
		},
	},
	{
		Func: "RequireSameCluster", ID: "same-cluster",
		Setup: forgetMembership,
		Rule:  func(*cluster) guard.Rule { return guard.RequireSameCluster() },
		Cases: []testCase{
			passes("a listed member with another token", "same-cluster.pass", func(c *cluster) {
				c.set("INITIAL_CLUSTER_TOKEN", "other")
				c.Members = []nodeops.Member{{ID: "1", Node: c.Nodes[0].Node}, {ID: "2", Node: c.node().Node}}
			}),
			passes("one cluster ID and other members", "same-cluster.pass", func(c *cluster) {
				c.set("INITIAL_CLUSTER", "etcd9="+otherPeer)
				c.node().Endpoint.ClusterID = c.Nodes[0].Endpoint.ClusterID
			}),
			refuses("another token", "same-cluster.token", func(c *cluster) { c.set("INITIAL_CLUSTER_TOKEN", "other") }),
			refuses("other members", "same-cluster.members", func(c *cluster) { c.set("INITIAL_CLUSTER", "etcd2=https://10.0.0.2:2380,etcd9="+otherPeer) }),
			passes("fewer members", "same-cluster.pass", listOnlyItself),
			passes("more members", "same-cluster.pass", func(c *cluster) { c.set("INITIAL_CLUSTER", c.node().Env.InitialCluster()+",etcd9="+otherPeer) }),
			refuses("fewer members and another cluster id", "same-cluster.members", func(c *cluster) { listOnlyItself(c); c.node().Endpoint.ClusterID = "c2" }),
			passes("only another cluster id", "same-cluster.pass", func(c *cluster) { c.node().Endpoint.ClusterID = "c2" }),
			passes("not in its own list", "same-cluster.pass", func(c *cluster) { c.set("INITIAL_ADVERTISE_PEER_URLS", otherPeer) }),
			refuses("no nodes", "same-cluster.none", func(c *cluster) { c.Nodes = nil }),
			passes("unreachable", "same-cluster.pass", unplug),
			passes("new machine", "same-cluster.pass", wipe),
		},
	},
	{
		Func: "RequireSameCluster", ID: "same-cluster",
		Setup: func(c *cluster) {
			c.Config.Platform, c.Members = "kubeadm", nil
			c.set("INITIAL_CLUSTER", "etcd2=https://10.0.0.2:2380,etcd1="+otherPeer)
		},
		Rule: func(*cluster) guard.Rule { return guard.RequireSameCluster() },
		Cases: []testCase{
			refuses("a namesake in another cluster", "same-cluster.members", func(c *cluster) { c.node().Endpoint.ClusterID = "c2" }),
			passes("the namesake is unreachable", "same-cluster.pass", func(c *cluster) { c.node().Endpoint.ClusterID, c.Nodes[0].Reachable = "c2", false }),
			passes("another cluster id and no namesake", "same-cluster.pass", func(c *cluster) { listOnlyItself(c); c.node().Endpoint.ClusterID = "c2" }),
			passes("kubeadm has dropped the token", "same-cluster.pass", func(c *cluster) { c.set("INITIAL_CLUSTER_TOKEN", "") }),
		},
	},
}

// forgetMembership leaves only the target's config to tell which cluster it is of.
func forgetMembership(c *cluster) { c.Members, c.node().Endpoint.ClusterID = nil, "" }

func listOnlyItself(c *cluster) { c.set("INITIAL_CLUSTER", "etcd2=https://10.0.0.2:2380") }

// readdress gives the target's machine another address in the same network.
func readdress(c *cluster) { c.node().Host.Addresses = addresses("10.0.0.12") }

func addresses(ips ...string) []nodeops.AddressFacts {
	list := make([]nodeops.AddressFacts, len(ips))
	for i, ip := range ips {
		list[i] = nodeops.AddressFacts{IP: ip, Bits: 24, Device: "eth0"}
	}
	return list
}

var addressRows = []testRow{
	{
		Func: "RequireNewAddress", ID: "new-address",
		Setup: readdress,
		Rule:  func(*cluster) guard.Rule { return guard.RequireNewAddress(targets) },
		Cases: []testCase{
			refuses("unreachable", "identity.unseen", denyLogin),
			refuses("not moved", "new-address.none", func(c *cluster) { c.node().Host.Addresses = addresses("10.0.0.2") }),
			refuses("two candidates", "new-address.unclear", func(c *cluster) { c.node().Host.Addresses = addresses("10.0.0.12", "10.0.0.22") }),
			asks("another network", "new-address.far", func(c *cluster) { c.node().Host.Addresses = addresses("10.9.0.2") }),
		},
	},
	{
		Func: "RequireOldAddressFree", ID: "old-address",
		Setup: readdress,
		Rule:  func(*cluster) guard.Rule { return guard.RequireOldAddressFree(targets) },
		Cases: []testCase{
			asks("taken", "old-address.block", func(c *cluster) { c.node().OldAddressTaken = true }),
			passes("taken by one of the nodes", "old-address.pass", func(c *cluster) { c.node().OldAddressTaken, c.Nodes[0].Host.Addresses = true, addresses("10.0.0.2") }),
		},
	},
	{
		Func: "RequirePeerURLsFree", ID: "peer-url-free",
		Setup: readdress,
		Rule: func(c *cluster) guard.Rule {
			return guard.RequirePeerURLsFree([]string{c.node().Node, c.Nodes[2].Node})
		},
		Cases: []testCase{
			asks("of a member that stays", "peer-url-free.block", func(c *cluster) { c.node().Host.Addresses = addresses("10.0.0.1") }),
			asks("swapped", "peer-url-free.block", func(c *cluster) {
				c.node().Host.Addresses, c.Nodes[2].Host.Addresses = addresses("10.0.0.3"), addresses("10.0.0.2")
			}),
			passes("of a member that moves first", "peer-url-free.pass", func(c *cluster) {
				c.node().Host.Addresses, c.Nodes[2].Host.Addresses = addresses("10.0.0.3"), addresses("10.0.0.13")
			}),
		},
	},
	{
		Func: "RequireLearnerKept", ID: "learner-stays",
		Setup: func(c *cluster) { c.Members[1].Learner = true },
		Rule:  func(*cluster) guard.Rule { return guard.RequireLearnerKept(targets) },
		Cases: []testCase{
			refuses("affected release", "learner-stays.block", func(c *cluster) { c.Nodes[0].Endpoint.Version = "3.5.21" }),
			passes("voter", "learner-stays.pass", func(c *cluster) { c.Nodes[0].Endpoint.Version, c.Members[1].Learner = "3.5.21", false }),
		},
	},
	{
		Func: "RequireAddressEffective", ID: "address-effect",
		Setup: func(c *cluster) { readdress(c); c.flags("--logger=zap") },
		Rule:  func(*cluster) guard.Rule { return guard.RequireAddressEffective(targets) },
		Cases: []testCase{
			refuses("old address in a flag", "identity.flag", func(c *cluster) { c.flags("--listen-peer-urls=https://10.0.0.2:2380") }),
			passes("not moved", "address-effect.pass", func(c *cluster) { c.node().Host.Addresses = nil }),
		},
	},
	{
		Func: "RequireCertNames", ID: "cert-names",
		Setup: func(c *cluster) { readdress(c); addDueCerts(c) },
		Rule:  func(*cluster) guard.Rule { return guard.RequireCertNames(targets) },
		Cases: []testCase{
			refuses("no CA key", "cert-names.block", func(c *cluster) { c.Nodes[0].Authorities = nil }),
			refuses("no private key", "cert-names.block", func(c *cluster) { c.node().Certs[0].Key = "" }),
			passes("only the API server's", "cert-names.pass", func(c *cluster) { c.node().Certs = []nodeops.CertFacts{{Use: "kube", SANs: []string{"10.0.0.2"}}} }),
		},
	},
}

const day = 24 * time.Hour

func addDueCerts(c *cluster)              { guardtest.AddCerts(&c.Facts, c.CollectedAt.Add(day)) }
func (c *cluster) endCA(in time.Duration) { c.Nodes[0].Authorities[0].NotAfter = c.CollectedAt.Add(in) }

func (c *cluster) blameCert(id, node string, confidence etcdops.Confidence) {
	c.blame(etcdops.Cause{ID: id, Title: msg.Raw("certificate"), Node: node, Confidence: confidence})
}

// trustKeys replaces the keys in the CA files of master-3.
func (c *cluster) trustKeys(ids ...string) {
	for i := range c.Nodes[2].Certs {
		c.Nodes[2].Certs[i].KeyIDs = ids
	}
}

func addKnownCAs(c *cluster) { c.setCAs(1) }

// setCAs gives every node one CA file, with a byte in place of its certificate.
func (c *cluster) setCAs(der byte) {
	for i := range c.Nodes {
		c.Nodes[i].Certs = []nodeops.CertFacts{{Use: "ca", Path: "/ca.pem", DER: [][]byte{{der}}, KeyIDs: []string{"id"}}}
	}
}

func (c *cluster) loseCA(nodes ...int) {
	for _, i := range nodes {
		c.Nodes[i].Certs = []nodeops.CertFacts{{Use: "ca", Path: "/ca.pem", Error: "missing", Defect: pemcert.CertMissing}}
		c.Nodes[i].Endpoint.Healthy = false
	}
}

var certRows = []testRow{
	{
		Func: "RequireValidCerts", ID: "certs-valid",
		Rule: func(*cluster) guard.Rule { return guard.RequireValidCerts(targets) },
		Cases: []testCase{
			refuses("certainly bad", "certs-valid.block", func(c *cluster) { c.blameCert("cert-bad", target, etcdops.Certain) }),
			asks("likely bad", "certs-valid.block", func(c *cluster) { c.blameCert("cert-bad", target, etcdops.Likely) }),
			warns("possibly bad", "certs-valid.block", func(c *cluster) { c.blameCert("cert-bad", target, etcdops.Possible) }),
			refuses("one of two to renew", "certs-valid.renew-all", func(c *cluster) {
				addDueCerts(c)
				c.blameCert("cert-expired", target, etcdops.Certain)
				c.verdict.Recommended = etcdops.Recommendation{Procedure: nodeops.ProcedureRenew, Nodes: []string{"master-1", target}}
			}),
			refuses("expired and renewable", "certs-valid.renew", func(c *cluster) { addDueCerts(c); c.blameCert("cert-expired", target, etcdops.Certain) }),
			passes("on another node", "certs-valid.pass", func(c *cluster) { c.blameCert("cert-bad", "master-1", etcdops.Certain) }),
			passes("another cause", "certs-valid.pass", func(c *cluster) { c.blame(dataCause(target, etcdops.Certain)) }),
		},
	},
	{
		Func: "RequireCertsDue", ID: "certs-due",
		Setup: addDueCerts,
		Rule:  func(*cluster) guard.Rule { return guard.RequireCertsDue(targets, 0) },
		Cases: []testCase{
			refuses("none read", "certs-due.unread", func(c *cluster) { c.node().Certs = nil }),
			refuses("only those of the CA", "certs-due.unread", func(c *cluster) { c.node().Certs = c.node().Certs[3:] }),
			refuses("valid for long", "certs-due.none", func(c *cluster) { c.CollectedAt = c.CollectedAt.Add(-300 * day) }),
		},
	},
	{
		Func: "RequireRepairable", ID: "certs-repairable",
		Setup: addKnownCAs,
		Rule:  func(*cluster) guard.Rule { return guard.RequireRepairable(targets) },
		Cases: []testCase{
			passes("the peers have the CA", "certs-repairable.pass", func(c *cluster) { c.loseCA(1) }),
			refuses("no node has the CA", "reissue.refusal.no-ca", func(c *cluster) { c.loseCA(0, 1, 2) }),
		},
	},
	{
		Func: "RequireAgreedCA", ID: "ca-agreed",
		Setup: addKnownCAs,
		Rule: func(*cluster) guard.Rule {
			return guard.RequireAgreedCA(pki.CA{Node: "master-1", Cert: nodeops.CertFacts{Use: "ca", Path: "/ca.pem", DER: [][]byte{{1}}}})
		},
		Cases: []testCase{
			refuses("no node has it any more", "ca-agreed.block", func(c *cluster) { c.loseCA(0, 1, 2) }),
			refuses("the nodes have another", "ca-agreed.block", func(c *cluster) { c.setCAs(2) }),
		},
	},
	{
		Func: "RequireValidCA", ID: "authority-valid",
		Setup: addDueCerts,
		Rule:  func(*cluster) guard.Rule { return guard.RequireValidCA(targets) },
		Cases: []testCase{
			refuses("expired", "authority-valid.expired", func(c *cluster) { c.endCA(-day) }),
			refuses("ends with the certificates", "authority-valid.no-gain", func(c *cluster) { c.endCA(day) }),
			warns("ends soon", "authority-valid.soon", func(c *cluster) { c.endCA(2 * day) }),
			passes("no CA key", "authority-valid.pass", func(c *cluster) { c.Nodes[0].Authorities = nil }),
		},
	},
	{
		Func: "RequireSharedCA", ID: "one-authority",
		Setup: addDueCerts,
		Rule:  func(*cluster) guard.Rule { return guard.RequireSharedCA(targets) },
		Cases: []testCase{
			refuses("another CA", "one-authority.block", func(c *cluster) { c.trustKeys("other") }),
			passes("CA file unread", "one-authority.pass", func(c *cluster) { c.trustKeys() }),
			passes("no CA key", "one-authority.pass", func(c *cluster) { c.Nodes[0].Authorities = nil }),
		},
	},
	{
		Func: "RequireKubernetesRenewable", ID: "kube-certs",
		Rule: func(c *cluster) guard.Rule {
			return guard.RequireKubernetesRenewable(targets, c.verdict.Second) // a case puts the refusal there
		},
		Cases: []testCase{
			refuses("nothing else is due", "kubecerts.no-kubeadm", func(c *cluster) { c.verdict.Second = msg.M("kubecerts.no-kubeadm", "node", target) }),
			refuses("an override would not help", "kubecerts.no-kubeadm", func(c *cluster) {
				addDueCerts(c)
				c.endCA(-day)
				c.verdict.Second = msg.M("kubecerts.no-kubeadm", "node", target)
			}),
			asks("etcd's are due", "kube-certs.etcd-only", func(c *cluster) {
				addDueCerts(c)
				c.verdict.Second = msg.M("kubecerts.no-kubeadm", "node", target)
			}),
		},
	},
	{
		Func: "CheckSigner", ID: "certs-signed",
		Setup: addDueCerts,
		Rule:  func(*cluster) guard.Rule { return guard.CheckSigner(targets) },
		Cases: []testCase{
			warns("no CA key", "certs-signed.elsewhere", func(c *cluster) { c.Nodes[0].Authorities = nil }),
			passes("nothing for a key to sign", "certs-signed.kubeadm", func(c *cluster) { c.node().Certs = nil }),
			passes("CA key on the node itself", "certs-signed.key", func(c *cluster) { c.node().Authorities = c.Nodes[0].Authorities }),
		},
	},
}
