//go:build e2e && linux

package distro_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// scenario breaks a healthy cluster and leaves a healthy one, which the next scenario uses.
type scenario struct {
	name, procedure string
	run             func(*cluster)
	// fresh means that the first server must still have no server to join, as after the installation.
	fresh bool
	// hardened means that it needs hosts.Options.Hardened.
	hardened bool
	// only limits the scenario to some distributions.
	only []hosts.Distro
}

func (s scenario) appliesTo(distro hosts.Distro) bool {
	return s.only == nil || slices.Contains(s.only, distro)
}

var rancher = []hosts.Distro{hosts.K3s, hosts.RKE2}

var scenarios = []scenario{
	{name: "restart", procedure: "restart", run: restartStoppedServer},
	{name: "stale-member", procedure: "rejoin", run: rejoinStaleMember},
	{name: "restore-rollback", procedure: "restore", run: restoreAndRollBack},
	{name: "salvage", procedure: "salvage", run: salvageLastServer, only: rancher},
	{name: "restore-replay", procedure: "restore", run: restoreWithReplay},
	{name: "restore-rescue", procedure: "restore", run: restoreWithRescue, only: []hosts.Distro{hosts.K0s}},
	{name: "restore-zip", procedure: "restore", run: restoreZip, only: rancher},
	{name: "wrong-token", run: refuseWrongToken, only: rancher},
	{name: "reset-flag", procedure: "salvage", run: salvageAfterReset, only: rancher},
	{name: "changed-address", procedure: "rejoin", run: rejoinMovedServer},
	{name: "second-cluster", procedure: "rejoin", run: rejoinSecondCluster, fresh: true},
	{name: "removed-first", procedure: "rejoin", run: rejoinRemovedFirstServer, fresh: true},
	{name: "emptied-first", procedure: "rejoin", run: rejoinEmptiedFirstServer, fresh: true},
	{name: "rotated-keys", procedure: "restore", run: restoreAfterKeyRotation, hardened: true, only: []hosts.Distro{hosts.K3s}},
	{name: "flannel-iface", run: repairWithFlannelInterface, only: []hosts.Distro{hosts.K3s}},
}

// The checks whose phrase an operator who restores an older snapshot has to type.
var consentToLoss = []string{"restore-while-quorum", "newer-data-exists"}

func TestScenarios(t *testing.T) {
	labtest.OnlyFull(t)
	type pair struct {
		layout hosts.Options
		scenario
	}
	var pairs []pair
	for _, o := range layouts() {
		for _, s := range scenarios {
			if s.appliesTo(o.Distro) {
				pairs = append(pairs, pair{o, s})
			}
		}
	}
	// A sample has every scenario, every layout, and every procedure on every distribution.
	pairs = labtest.ChooseCases(t, pairs, func(p pair) []string {
		traits := []string{"scenario " + p.name, nameLayout(p.layout)}
		if p.procedure != "" {
			traits = append(traits, p.procedure+" on "+string(p.layout.Distro))
		}
		return traits
	})
	for _, o := range layouts() {
		var chosen []scenario
		for _, p := range pairs {
			if nameLayout(p.layout) == nameLayout(o) {
				chosen = append(chosen, p.scenario)
			}
		}
		if len(chosen) > 0 {
			t.Run(nameLayout(o), func(t *testing.T) { runScenarios(t, o, chosen) })
		}
	}
}

// TestSlice is what runs below the full tier.
func TestSlice(t *testing.T) {
	runScenarios(t, hosts.Options{Distro: hosts.K3s}, []scenario{{name: "second-cluster", run: rejoinSecondCluster}})
}

// TestVendorBinary runs the scenarios with the vendors' own programs. The nodes have no network beyond each other, so
// RKE2 also needs its image archives, which $NOVATUI_TEST_RKE2_IMAGES names as a directory.
func TestVendorBinary(t *testing.T) {
	for _, o := range layouts() {
		t.Run(nameLayout(o), func(t *testing.T) {
			variable := "NOVATUI_TEST_" + strings.ToUpper(string(o.Distro))
			if o.VendorBinary, o.VendorImages = os.Getenv(variable), os.Getenv(variable+"_IMAGES"); o.VendorBinary == "" {
				t.Skip(variable + " names no binary")
			}
			runScenarios(t, o, scenarios)
		})
	}
}

func runScenarios(t *testing.T, o hosts.Options, scenarios []scenario) {
	var c *cluster
	isSample := os.Getenv(labtest.SampleVariable) != "" // A cluster fits the next scenario only in the order of the full list.
	for _, s := range scenarios {
		if !s.appliesTo(o.Distro) {
			continue
		}
		t.Run(s.name, func(t *testing.T) {
			if labtest.Full() {
				labtest.MarkStandalone(t)
			}
			if c == nil || isSample || c.spoiled || s.fresh && c.firstJoins() || s.hardened && !o.Hardened {
				o.Hardened = s.hardened
				c = startCluster(t, o)
				c.requireHealthy()
			}
			c.t, c.spoiled = t, true
			defer func() {
				if t.Failed() {
					c.logNodes()
				}
			}()
			s.run(c)
			c.spoiled = false
		})
	}
}

func TestSQLite(t *testing.T) {
	labtest.OnlyFull(t)
	for _, o := range layouts() {
		if o.Distro == hosts.RKE2 {
			continue
		}
		t.Run(nameLayout(o), func(t *testing.T) {
			o.SQLite = true
			c := startCluster(t, o)
			if d, status := c.diagnose(); d.Datastore != "sqlite" || d.State != "unknown" || status != exitRefused {
				t.Errorf("datastore %q, state %q, status %d", d.Datastore, d.State, status)
			}
			c.requireRefusal("novatui diagnose", "SQLite")
			c.requireRefusal("novatui plan restart --node "+node1, "")
		})
	}
}

// restartStoppedServer ends only the vendor's process. RKE2's etcd outlives a stop, and that of k0s a kill.
func restartStoppedServer(c *cluster) {
	c.requireDiagnosedHealthy()
	if c.options.Distro == hosts.K0s {
		c.run(node2, fmt.Sprintf("systemctl kill --kill-whom=main --signal=KILL %[1]s; systemctl stop %[1]s", c.Unit))
	}
	c.run(node2, "systemctl stop "+c.Unit)
	if c.options.Distro != hosts.K3s {
		c.requireCause("distro-etcd-orphaned", node2)
	} else if d, _ := c.diagnose(); d.State != "degraded" {
		c.t.Errorf("the state is %s with one server stopped", d.State)
	}
	c.writeSecret(node1)
	screen := c.plan("restart --node " + node2)
	if out, status := c.operate("novatui plan restart --node " + node2 + " --out plan.json"); status != 0 {
		c.t.Fatalf("plan --out: status %d\n%s", status, out)
	}
	c.requireRefusal("novatui apply plan.json --confirm="+hosts.ClusterName, "")
	c.repair(screen)
}

// rejoinEmptiedFirstServer empties the first server while it is still a member. etcd derives IDs from the peer URL, so
// the cluster that it founds has the old IDs, and the leader's first heartbeat crashes it.
func rejoinEmptiedFirstServer(c *cluster) {
	c.moveLeader(node2) // A leader elected meanwhile assumes nothing of its log, and may bring it up to date instead.
	c.writeSecret(node1)
	c.emptyDataDir(node1, "is out of range")
	c.writeSecret(node2)
	c.requireCause("raft-lost-log", node1)
	c.repair(c.plan("rejoin --node " + node1))
}

// rejoinSecondCluster removes and empties the first server, which then founds a cluster beside the others, with the same
// cluster ID.
func rejoinSecondCluster(c *cluster) {
	c.stop(node1)
	c.removeMember(node1, node2)
	c.emptyDataDir(node1, "ready to serve client requests")
	c.waitOnNode(node1, c.Kubectl+" get namespace kube-system") // Until then its etcd is busy starting.
	c.writeSecret(node2)
	c.requireCause("distro-second-cluster", node1)
	c.repair(c.plan("rejoin --node " + node1))
}

// rejoinStaleMember empties a server whose old member is still listed, so that it is refused.
func rejoinStaleMember(c *cluster) {
	c.emptyDataDir(node3, "duplicate node name found|Joining existing cluster")
	c.writeSecret(node2)
	c.requireCause("distro-duplicate-name", node3)
	c.repair(c.plan("rejoin --node " + node3))
}

func rejoinRemovedFirstServer(c *cluster) {
	c.removeMember(node1, node2)
	if c.options.Distro == hosts.K0s {
		c.waitForLog(node1, "0", "permanently removed")
		c.requireCause("removed-member", node1)
	} else {
		c.waitOnNode(node1, "test -e "+c.EtcdDir+"/tombstone")
		c.requireCause("distro-tombstone", node1)
	}
	c.writeSecret(node2)
	c.repair(c.plan("rejoin --node " + node1))
}

func rejoinMovedServer(c *cluster) {
	old := c.Address(node3)
	c.must(c.Move(c.t.Context(), node3))
	c.waitForLog(node3, "$(date -d \"$(ps -o lstart= 1)\" +%s)", "not a member of the etcd cluster|Failed to test etcd|cannot assign requested|starting an etcd server")
	c.requireCause("distro-address-changed", node3)
	if c.options.Distro == hosts.K0s { // the operator's own step: its config may name the address
		c.run(node3, fmt.Sprintf("sed -i 's/%s$/%s/' %s", old, c.Address(node3), c.ConfigFile))
	}
	c.repair(c.plan("rejoin --node " + node3))
}

// salvageLastServer leaves intact data only on a server that has joined another, with which a reset refuses.
func salvageLastServer(c *cluster) {
	c.corruptWAL(node1)
	c.writeSecret(node3)
	c.corruptWAL(node2)
	c.repair(c.plan("salvage", "newer-data-exists"))
}

// salvageAfterReset finds a reset that nobody followed up, whose flag blocks the next one.
func salvageAfterReset(c *cluster) {
	for _, node := range c.Nodes() {
		c.stop(node)
	}
	c.run(node1, fmt.Sprintf("%s server --cluster-reset --server= --data-dir %s", c.options.Distro, c.DataDir))
	c.requireCause("distro-reset-flag", node1)
	c.repair(c.plan("salvage", "newer-data-exists"))
}

// restoreAndRollBack goes back to a snapshot on a server that has joined another, and then to the data of before.
func restoreAndRollBack(c *cluster) {
	screen, replaced := c.restoreOlder(node2, "")
	c.follow(screen, rollbackSteps)
	c.secrets = replaced
	c.requireHealthy()
	c.requireDiagnosedHealthy()
}

func restoreZip(c *cluster) { c.restoreOlder(node1, "--name by-hand --snapshot-compress") }

// restoreOlder restores a snapshot that lacks a write. It returns the runbook, and the Secrets of before the restore.
func (c *cluster) restoreOlder(node, flags string) (screen string, replaced []string) {
	path, saved := c.saveSnapshot(node, flags), slices.Clone(c.secrets)
	if flags != "" && !strings.HasSuffix(path, ".zip") {
		c.t.Fatalf("%s is not compressed", path)
	}
	if out, _ := c.operate("novatui diagnose -o json"); c.options.Distro != hosts.K0s && !strings.Contains(out, path) {
		c.t.Errorf("diagnose does not list %s", path)
	}
	c.writeSecret(node1)
	screen = c.plan("restore --snapshot "+node+":"+path, consentToLoss...)
	replaced, c.secrets = c.secrets, saved
	c.repair(screen)
	return screen, replaced
}

// restoreWithRescue is what k0s has in place of a reset: the only intact data becomes a snapshot.
func restoreWithRescue(c *cluster) {
	c.corruptWAL(node1)
	c.writeSecret(node3)
	c.corruptWAL(node2)
	c.repair(c.plan("restore --rescue", "newer-data-exists"))
}

// restoreWithReplay loses every database. A write after the snapshot is only in the WALs, and must come back.
func restoreWithReplay(c *cluster) {
	path := c.saveSnapshot(node1, "")
	c.writeSecret(node1)
	for _, node := range c.Nodes() {
		c.stop(node)
	}
	for _, node := range c.Nodes() {
		c.run(node, "yes | dd of="+c.EtcdDir+"/member/snap/db bs=4096 count=16 iflag=fullblock conv=notrunc status=none")
	}
	c.repair(c.plan("restore --replay --snapshot " + node1 + ":" + path))
}

// refuseWrongToken gives every server another token than the snapshot's, as after a reinstallation. The vendor would
// notice only after replacing the data.
func refuseWrongToken(c *cluster) {
	const other = "e2e-other-0000000000000000"
	path := c.saveSnapshot(node1, "")
	replace := func(from, to string) {
		for _, node := range c.Nodes() {
			c.run(node, fmt.Sprintf("grep -rl %[1]s /etc/rancher /etc/default /etc/systemd/system %[3]s/server/token | xargs sed -i s/%[1]s/%[2]s/", from, to, c.DataDir))
		}
	}
	replace(hosts.ServerToken, other)
	wanted := fmt.Sprintf("%.6x", sha256.Sum256([]byte(hosts.ServerToken)))
	c.requireRefusal("novatui plan restore --snapshot "+node1+":"+path, wanted)
	replace(other, hosts.ServerToken)
	c.requireHealthy()
}

// restoreAfterKeyRotation leaves every server with keys and a CA that are newer than the snapshot's, and with a token
// that names that CA. The rollback needs them back.
func restoreAfterKeyRotation(c *cluster) {
	c.requireAudited()
	path, saved := c.saveSnapshot(node2, ""), slices.Clone(c.secrets)
	c.run(node1, "k3s secrets-encrypt rotate-keys --data-dir "+c.DataDir)
	// Any other CA will do as the new server CA.
	c.run(node1, fmt.Sprintf("mkdir -p /root/ca/tls; cp %[1]s/server/tls/etcd/server-ca.* /root/ca/tls\n"+
		"k3s certificate rotate-ca --force --path /root/ca --data-dir %[1]s", c.DataDir))
	tokenFiles := c.ConfigFile + " /etc/systemd/system/k3s.service.env"
	for _, node := range c.Nodes() {
		c.run(node, "systemctl restart "+c.Unit+"\ngrep -q aescbckey- "+c.DataDir+"/server/cred/encryption-config.json")
		c.run(node, fmt.Sprintf(`sed -i "s/%s/$(cat %s/server/token)/" %s`, hosts.ServerToken, c.DataDir, tokenFiles))
	}
	rotated := c.run(node3, "cat "+tokenFiles)
	c.requireHealthy()
	screen, replaced := c.plan("restore --snapshot "+node2+":"+path, consentToLoss...), c.secrets
	c.secrets = saved
	c.repair(screen)
	restored := c.run(node3, "cat "+tokenFiles)
	c.follow(screen, rollbackSteps)
	if back := c.run(node3, "cat "+tokenFiles); restored == rotated || back != rotated {
		c.t.Errorf("the config was %q, after the restore %q, and after the rollback %q", rotated, restored, back)
	}
	c.secrets = replaced
	c.requireHealthy()
}

// requireAudited requires that who finds a write, a read and a refusal, each in the log of another server.
func (c *cluster) requireAudited() {
	name := c.secrets[0]
	c.run(node1, c.Kubectl+" get secret "+name)
	c.run(node3, "! "+c.Kubectl+" --as=nobody get secret "+name)
	for args, want := range map[string]string{
		"secret " + name:                   "Last write: create by system:admin",
		"--reads":                          "system:admin get Secret default/" + name + " ok",
		"--lang ru --reads secret " + name: "system:admin: выполнено",
		"--refused":                        "(as nobody) get Secret default/" + name + " refused (403)",
	} {
		out, _ := c.operate("novatui who -o wide " + args)
		if c.t.Log(out); !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			c.t.Errorf("who %s does not say %q", args, want)
		}
	}
}

// repairWithFlannelInterface moves the default route to an interface that leads nowhere, and on which etcd does not listen.
func repairWithFlannelInterface(c *cluster) {
	for i, node := range c.Nodes() {
		c.run(node, fmt.Sprintf("ip link add wan0 type veth peer name wan1; ip address add 192.0.2.%d/24 dev wan0\n"+
			"ip link set wan1 up; ip link set wan0 up; ip route replace default via 192.0.2.254", i+1))
	}
	c.requireRefusal("novatui plan restart --node "+node2, "node-ip")
	for _, node := range c.Nodes() {
		c.run(node, fmt.Sprintf("mkdir -p %[1]s.d; echo 'flannel-iface: eth0' >%[1]s.d/20-flannel.yaml", c.ConfigFile))
	}
	c.restoreOlder(node2, "")
	rejoinStaleMember(c)
}
