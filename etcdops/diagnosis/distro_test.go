package diagnosis

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// servers returns n servers of a distribution, of which the first has no join option, broken by breakIt.
func servers(p nodeops.Platform, n int, breakIt func(f *etcdops.Facts)) func() etcdops.Facts {
	layout := p.Traits().Distro
	return brokenBy(n, func(f *etcdops.Facts) {
		for i := range f.Nodes {
			node := &f.Nodes[i]
			node.Platform, node.Service.Name, node.Service.User = p, layout.Unit, ""
			node.Distro = distro.Facts{
				Unit: layout.Unit, DataDir: layout.DataDir, ConfigFile: layout.ConfigFile, Datastore: distro.DatastoreEtcd,
				NodeName: node.Node, NodeIP: node.Address, TokenHash: "aaaaaaaaaaaa",
			}
			node.Certs = []nodeops.CertFacts{{Use: "peer-ca", KeyIDs: []string{"ca"}}}
			if i > 0 {
				set(node, layout.JoinOption, "value")
			}
			if f.Members[i].Name = node.Node; layout.Family == distro.FamilyRancher {
				f.Members[i].Name += "-0a1b2c3d"
			}
			node.Env.Values["ETCD_NAME"] = f.Members[i].Name
			delete(node.Env.Values, "ETCD_INITIAL_CLUSTER")
		}
		breakIt(f)
	})
}

func set(n *nodeops.NodeFacts, name, value string) *nodeops.NodeFacts {
	n.Distro.Settings = append(n.Distro.Settings, distro.Setting{Name: name, Value: value, Origin: distro.OriginConfig, File: n.Distro.ConfigFile})
	return n
}

// unlist removes the member of the ith node.
func unlist(f *etcdops.Facts, i int) {
	f.Members = slices.Delete(slices.Clone(f.Members), i-1, i)
	for at := range f.Nodes {
		if e := &f.Nodes[at].Endpoint; e.Answers {
			e.OwnMembers, e.LeaderID = f.Members, f.Members[0].ID
		}
	}
}

func stopAll(f *etcdops.Facts) {
	for i := range f.Nodes {
		stopped(f, i+1)
	}
	f.Members, f.MembersFrom = nil, ""
}

func stopUnitOnly(f *etcdops.Facts) {
	f.Nodes[1].Service = nodeops.ServiceFacts{Name: f.Nodes[1].Service.Name, State: nodeops.ServiceStopped}
}

func raiseNoSpace(f *etcdops.Facts) { f.Nodes[1].Endpoint.Alarms = []string{"NOSPACE"} }

const (
	k3s  = nodeops.PlatformK3s
	rke2 = nodeops.PlatformRKE2
	k0s  = nodeops.PlatformK0s
)

var distroCases = []verdictCase{
	{"healthy", servers(k3s, 3, func(*etcdops.Facts) {}), healthy, "", none, "", false},
	{"agents are no members", servers(k3s, 3, func(f *etcdops.Facts) {
		for _, name := range []string{"agent-1", "agent-2"} {
			f.Nodes = append(f.Nodes, nodeops.NodeFacts{
				Node: name, Reachable: true, Platform: k3s, Service: f.Nodes[0].Service, Distro: distro.Facts{Unit: "k3s-agent.service", Agent: true},
			})
		}
	}), healthy, "", none, "", false},
	{"SQLite", servers(k3s, 1, func(f *etcdops.Facts) { silent(f, 1).Distro.Datastore = distro.DatastoreSQLite }), unknown, "", none, "", true},
	{"a corrupt database", servers(rke2, 3, func(f *etcdops.Facts) { badDB(f, 2) }), degraded, "db-corrupt master-2", rejoin, "master-2", false},
	{"all stopped", servers(k0s, 3, stopAll), lost, "stopped-by-supervisor master-1", restart, "master-1 master-2 master-3", false},
	{"unreachable servers are not outvoted", servers(k3s, 3, func(f *etcdops.Facts) {
		stopAll(f)
		unreachable(f, 2)
		unreachable(f, 3)
	}), unknown, "stopped-by-supervisor master-1", fixCause, "master-2 master-3", false},

	{"a new address", servers(k3s, 3, func(f *etcdops.Facts) { set(stopped(f, 2), "node-ip", "10.0.0.9") }),
		degraded, causeAddressChanged + " master-2", rejoin, "master-2", false},
	{"a new address of the only server", servers(rke2, 1, func(f *etcdops.Facts) { set(&f.Nodes[0], "node-ip", "10.0.0.9") }),
		healthy, causeAddressChanged + " master-1", salvage, "master-1", false},
	{"a new address of the only controller", servers(k0s, 1, func(f *etcdops.Facts) { set(&f.Nodes[0], distro.K0s.AddressOption, "10.0.0.9") }),
		healthy, causeAddressChanged + " master-1", fixCause, "master-1", false},
	{"a new address, and the old one in the config", servers(k0s, 3, func(f *etcdops.Facts) {
		n := set(silent(f, 2), distro.K0s.AddressOption, "10.0.0.2")
		n.Host.Addresses = []nodeops.AddressFacts{{IP: "10.0.0.9", Bits: 24}}
		n.Env.Values["ETCD_LISTEN_PEER_URLS"] = n.Env.PeerURLs()[0]
	}), degraded, causeAddressChanged + " master-2", fixCause, "master-2", false},
	{"an inferred address is no evidence", servers(k3s, 3, func(f *etcdops.Facts) { f.Nodes[0].Distro.NodeIP = "10.0.0.9" }), healthy, "", none, "", false},

	{"a stale member", servers(k3s, 3, func(f *etcdops.Facts) { empty(crashing(f, 2)) }), degraded, causeDuplicateName + " master-2", rejoin, "master-2", false},
	{"a tombstone", servers(k3s, 3, func(f *etcdops.Facts) { silent(f, 2).Distro.Tombstone = "/tombstone"; unlist(f, 2) }),
		degraded, causeTombstone + " master-2", rejoin, "master-2", false},
	{"the first server is about to bootstrap", servers(k0s, 3, func(f *etcdops.Facts) { empty(stopped(f, 1)); unlist(f, 1) }),
		degraded, causeNoJoin + " master-1", rejoin, "master-1", false},
	{"it has bootstrapped and crashed", servers(k3s, 3, func(f *etcdops.Facts) {
		crashing(f, 1).ServerLog = []nodeops.LogLine{{Text: `time="2026-11-03T14:03:00Z" level=fatal msg="Error: preparing server: failed to bootstrap ` +
			`cluster data: failed to reconcile with local datastore: no bootstrap data found in datastore - check server token value and verify datastore integrity"`}}
	}), degraded, "raft-lost-log master-1", rejoin, "master-1", false},
	{"it has bootstrapped", servers(k0s, 3, func(f *etcdops.Facts) { alone(f, 1) }), split, causeSecondCluster + " master-1", rejoin, "master-1", false},
	{"it has bootstrapped after its removal", servers(k3s, 3, func(f *etcdops.Facts) { unlist(f, 1); alone(f, 1) }),
		split, causeSecondCluster + " master-1", rejoin, "master-1", false},
	{"another one has bootstrapped beside the restored server", servers(k3s, 2, func(f *etcdops.Facts) {
		unlist(f, 1)
		alone(f, 1)
		f.Nodes[0].Endpoint.Kubernetes = etcddb.Kubernetes{UID: "new", Created: when}
		f.Nodes[1].Endpoint.Kubernetes = etcddb.Kubernetes{UID: "old", Created: when.AddDate(-1, 0, 0)}
	}), split, causeSecondCluster + " master-1", rejoin, "master-1", false},

	{"a reset that is not finished", servers(k3s, 3, func(f *etcdops.Facts) { stopAll(f); f.Nodes[1].Distro.ResetFlag = "/reset-flag" }),
		lost, causeResetFlag + " master-2", fixCause, "master-2", false},
	{"a reset beside a quorum", servers(k3s, 3, func(f *etcdops.Facts) { stopped(f, 2).Distro.ResetFlag = "/reset-flag" }),
		degraded, causeResetFlag + " master-2", rejoin, "master-2", false},
	{"cluster-reset in the config", servers(k3s, 1, func(f *etcdops.Facts) { set(crashing(f, 1), "cluster-reset", "true") }),
		lost, causeResetFlag + " master-1", fixCause, "master-1", false},

	{"etcd's pod outlives the unit", servers(rke2, 3, stopUnitOnly), healthy, causeOrphaned + " master-2", restart, "master-2", false},
	{"the member that is down comes first", servers(rke2, 3, func(f *etcdops.Facts) { stopUnitOnly(f); badDB(f, 3) }),
		degraded, "db-corrupt master-3", rejoin, "master-3", false},
	{"etcd outlives k0s", servers(k0s, 3, stopUnitOnly), healthy, causeOrphaned + " master-2", restart, "master-2", false},
	{"another token", servers(k3s, 3, func(f *etcdops.Facts) { crashing(f, 2).Distro.ConfiguredTokenHash = "bbbbbbbbbbbb" }),
		degraded, causeTokenMismatch + " master-2", fixCause, "master-2", false},
	{"the server's own log", servers(k3s, 3, func(f *etcdops.Facts) {
		crashing(f, 2).ServerLog = []nodeops.LogLine{{Text: `time="2026-11-03T14:03:00Z" level=fatal msg="critical configuration value mismatch between servers"`}}
	}), degraded, "bad-config master-2", fixCause, "master-2", false},

	{"a restart defragments", servers(rke2, 3, raiseNoSpace), degraded, "nospace-alarm master-2", restart, "master-2", false},
	{"but not on k0s", servers(k0s, 3, raiseNoSpace), degraded, "nospace-alarm master-2", fixCause, "master-1 master-2 master-3", false},
}

func TestDistroFaults(t *testing.T) {
	for _, c := range distroCases {
		t.Run(c.name, func(t *testing.T) { check(t, c) })
	}
}

// TestDistroAdvice renders the advice of every cause on every distribution. None may need what such a node lacks.
func TestDistroAdvice(t *testing.T) {
	foreign := regexp.MustCompile("`[^`]*(etcdctl|kubeadm|/etc/kubernetes|systemctl \\w+ (etcd|kubelet)|plan (defrag|join|relieve|renew|readdress|remove))|<no value>")
	// These need a static pod of kubeadm, or settings that a distribution generates.
	unreachable := []string{"new-machine/", "new-machine/no-quorum", "bad-config/no-manifest", "bad-config/peer-url-old", "stopped-by-supervisor/kubelet"}
	for _, p := range []nodeops.Platform{k3s, rke2, k0s} {
		view := newClusterView(servers(p, 3, func(*etcdops.Facts) {})())
		causes := causeBuilder{facts: view.facts, nodes: view.nodes}
		for id, kind := range logrules.Known().Causes {
			variants := []string{""}
			for variant := range kind.Variants {
				variants = append(variants, variant)
			}
			for _, variant := range variants {
				v := etcdops.Verdict{Causes: []etcdops.Cause{{ID: id, Node: "master-2"}}}
				causes.say(&v.Causes[0], variant, "detail", "3.5.1")
				rewordForDistro(view.facts, view.nodes, &v, p.Traits().Distro)
				for _, lang := range msg.Languages {
					var text strings.Builder
					for _, m := range slices.Concat(v.Causes[0].Do, v.Causes[0].DoNot) {
						fmt.Fprintln(&text, msg.New(lang).S(m))
					}
					if foreign.MatchString(text.String()) && !slices.Contains(unreachable, id+"/"+variant) {
						t.Errorf("%s, %s/%s:\n%s", p, id, variant, &text)
					}
				}
			}
		}
	}
}
