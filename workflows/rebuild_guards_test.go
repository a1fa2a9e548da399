package workflows

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/guardtest"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/guard"
	"github.com/novatui/novatui/workflows/install"
	"github.com/novatui/novatui/workflows/restore"
)

// blankSite is one blank node that fits its archive.
type blankSite struct {
	etcdops.Facts
	fullbackup.Rebuild
	helper nodeops.NodeFacts
	gone   []string
}

const ownPeer, otherPeer = "https://10.0.0.1:2380", "https://10.0.0.2:2380"

func newBlankSite() *blankSite {
	from := fullbackup.Node{
		Name: "m1", Hostname: "m1", Hosts: []string{"10.0.0.1"}, Listens: []string{"10.0.0.1"},
		Images: map[string]string{"etcd": "r/etcd:3.6.4-0", nodeops.APIServerName: "r/kube-apiserver:v1.34.3"},
		Etcd:   map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": ownPeer, "ETCD_LISTEN_PEER_URLS": ownPeer},
	}
	s := &blankSite{Rebuild: fullbackup.Rebuild{
		Backup: fullbackup.Backup{Nodes: []fullbackup.Node{from}}, PeerURLs: []string{ownPeer},
		Targets: []fullbackup.Target{{Node: "m1", From: from, Survey: fullbackup.Survey{Kubelet: "v1.34.1", HasCrictl: true}}},
	}}
	s.CollectedAt, s.Facts.Nodes = time.Now(), []nodeops.NodeFacts{blankNode("m1", "10.0.0.1")}
	return s
}

func blankNode(name, ip string) nodeops.NodeFacts {
	return nodeops.NodeFacts{Node: name, Address: ip, Reachable: true, Host: nodeops.HostFacts{Hostname: name, Addresses: []nodeops.AddressFacts{{IP: ip, Bits: 24, Device: "eth0"}}}}
}

func (s *blankSite) node() *nodeops.NodeFacts   { return &s.Facts.Nodes[0] }
func (s *blankSite) from() *fullbackup.Node     { return &s.Targets[0].From }
func (s *blankSite) survey() *fullbackup.Survey { return &s.Targets[0].Survey }
func (s *blankSite) addMember()                 { s.PeerURLs = append(s.PeerURLs, otherPeer) }
func (s *blankSite) moveNode()                  { s.node().Host.Addresses[0].IP = "10.0.0.9" }

func (s *blankSite) useName(resolved ...string) {
	s.from().Hosts, s.survey().Resolved = []string{"m1.example"}, map[string][]string{"m1.example": resolved}
}

func (s *blankSite) installPackage() {
	n := s.node()
	n.Platform, n.Env.Values = nodeops.PlatformSystemd, map[string]string{"ETCD_DATA_DIR": "/var/lib/etcd/default"}
	n.Service = nodeops.ServiceFacts{Name: "etcd.service", State: nodeops.ServiceStopped, Enabled: "enabled"}
}

type blankCases = []guardtest.Case[blankSite]

var (
	blankRefuses = guardtest.Expect[blankSite](engine.Block, false)
	blankAsks    = guardtest.Expect[blankSite](engine.Block, true)
	blankWarns   = guardtest.Expect[blankSite](engine.Warn, false)
	blankPasses  = guardtest.Expect[blankSite](engine.Pass, false)
)

func bindRebuild(rule func(fullbackup.Rebuild) guard.Rule) func(*blankSite) guard.Rule {
	return func(s *blankSite) guard.Rule { return rule(s.Rebuild) }
}

var rebuildGuardTable = []guardtest.Row[blankSite]{
	{Func: "RequireFullBackup", ID: "full-backup", Rule: bindRebuild(restore.RequireFullBackup), Cases: blankCases{
		blankRefuses("only a snapshot", "rebuild.backup.not-full", func(s *blankSite) { s.Backup.Nodes = nil }),
		blankRefuses("an older one is full", "rebuild.backup.other", func(s *blankSite) { s.Backup = fullbackup.Backup{Other: "/old.db"} }),
		blankRefuses("two archives of a member", "rebuild.backup.same-member", func(s *blankSite) { s.Backup.Nodes = append(s.Backup.Nodes, *s.from()) }),
		blankRefuses("another cluster's snapshot", "full-backup.stranger", func(s *blankSite) { s.PeerURLs = []string{otherPeer} }),
		blankRefuses("other nodes", "full-backup.no-node", func(s *blankSite) { s.Targets = nil }),
		blankAsks("writable by others", "full-backup.shared", func(s *blankSite) { s.from().Shared = true }),
		blankWarns("a file is left out", "full-backup.skipped", func(s *blankSite) { s.from().Skipped = []string{"/root/x"} }),
	}},
	{Func: "RequireBlank", ID: "nodes-blank", Rule: func(*blankSite) guard.Rule { return install.RequireBlank([]string{"m1"}) }, Cases: blankCases{
		blankRefuses("a process", "nodes-blank.runs", func(s *blankSite) { s.node().Running = []nodeops.ProcessFacts{{PID: 7}} }),
		blankRefuses("a WAL", "nodes-blank.data", func(s *blankSite) { s.node().WAL.HasWAL = true }),
		blankRefuses("the package's etcd", "nodes-blank.package", func(s *blankSite) { s.installPackage(); s.node().WAL.HasWAL = true }),
		blankPasses("the package's unit", "nodes-blank.pass", (*blankSite).installPackage),
		blankWarns("renamed data", "nodes-blank.asides", func(s *blankSite) { s.node().Asides = []string{"/var/lib/etcd.novatui-1"} }),
		blankPasses("a staged snapshot", "nodes-blank.pass", func(s *blankSite) { s.node().Asides = []string{"/var/lib/etcd.novatui-1.new"} }),
	}},
	{Func: "RequireUnused", ID: "node-unused", Rule: bindRebuild(restore.RequireUnused), Cases: blankCases{
		blankRefuses("files in the WAL directory", "node-unused.dir", func(s *blankSite) { s.survey().WAL.Exists = true }),
		blankPasses("an empty mount", "node-unused.pass", func(s *blankSite) { s.survey().Data = nodeops.DirFacts{Exists: true, Empty: true} }),
		blankRefuses("the peer port", "node-unused.port", func(s *blankSite) { s.survey().Ports = []string{"22", "2380"} }),
		blankRefuses("the package's unit beside a pod", "node-unused.unit", (*blankSite).installPackage),
		blankPasses("the package's unit is the backup's", "node-unused.pass", func(s *blankSite) { s.installPackage(); s.from().Unit.Name = "etcd.service" }),
		blankWarns("the package's etcd", "node-unused.unknown", func(s *blankSite) { s.installPackage(); s.node().WAL.HasWAL = true }),
		blankRefuses("a manifest", "node-unused.manifest", func(s *blankSite) { s.survey().Manifest = "x.yaml" }),
		blankRefuses("a worker", "node-unused.pods", func(s *blankSite) { s.survey().Pods = 4 }),
	}},
	{Func: "RequireOldMembersGone", ID: "old-members-gone", Rule: func(s *blankSite) guard.Rule { return restore.RequireOldMembersGone(s.Rebuild, s.gone) }, Cases: blankCases{
		blankRefuses("one responds", "old-members-gone.alive", func(s *blankSite) { s.Alive = []string{"10.0.0.2:2380"} }),
		blankAsks("one is not listed", "old-members-gone.unknown", (*blankSite).addMember),
		blankWarns("a blank node has its address", "old-members-gone.left-out", func(s *blankSite) { s.addMember(); s.Facts.Nodes = append(s.Facts.Nodes, blankNode("m2", "10.0.0.2")) }),
		blankPasses("it is declared lost", "old-members-gone.pass", func(s *blankSite) {
			s.addMember()
			s.Facts.Nodes, s.gone = append(s.Facts.Nodes, nodeops.NodeFacts{Node: "m2", Address: "10.0.0.2"}), []string{"m2"}
		}),
	}},
	{Func: "RequireSameCluster", ID: "backup-current", Rule: func(s *blankSite) guard.Rule { return restore.RequireSameCluster(s.Rebuild, s.helper) }, Cases: blankCases{
		blankRefuses("another CA", "backup-current.ca", func(s *blankSite) { s.from().CAs = [][]byte{{1}} }),
		blankRefuses("upgraded since", "backup-current.version", func(s *blankSite) { s.helper.Endpoint.Version = "3.7.0" }),
	}},
	{Func: "RequirePackages", ID: "packages", Rule: bindRebuild(restore.RequirePackages), Cases: blankCases{
		blankRefuses("a file", "packages.files", func(s *blankSite) { s.survey().MissingFiles = []string{"/usr/bin/etcd"} }),
		blankRefuses("a user", "packages.user", func(s *blankSite) { s.survey().MissingUsers = []string{"etcd"} }),
		blankRefuses("a group", "packages.group", func(s *blankSite) { s.survey().MissingGroups = []string{"etcd"} }),
		blankRefuses("the kubelet", "packages.program", func(s *blankSite) { s.survey().Kubelet = "" }),
		blankRefuses("crictl", "packages.program", func(s *blankSite) { s.survey().HasCrictl = false }),
		blankRefuses("the runtime", "packages.runtime", func(s *blankSite) { s.survey().Pods = -1 }),
		blankRefuses("swap", "packages.swap", func(s *blankSite) { s.survey().HasSwap = true }),
		blankPasses("only etcd", "packages.pass", func(s *blankSite) { s.from().Images, *s.survey() = nil, fullbackup.Survey{Pods: -1} }),
	}},
	{Func: "RequireVersions", ID: "backup-versions", Rule: func(s *blankSite) guard.Rule {
		return restore.RequireVersions(s.Rebuild, nodeops.Snapshot{Version: "3.6.0"})
	}, Cases: blankCases{
		blankRefuses("an older etcd", "backup-versions.etcd", func(s *blankSite) { s.from().Unit.Name, s.node().Versions.Etcd = "etcd.service", "3.5.20" }),
		blankAsks("a newer kubelet", "backup-versions.kubelet", func(s *blankSite) { s.survey().Kubelet = "v1.35.0" }),
		blankAsks("an old kubelet", "backup-versions.kubelet", func(s *blankSite) { s.survey().Kubelet = "v1.30.0" }),
		blankWarns("an image without a tag", "backup-versions.unknown", func(s *blankSite) { s.from().Images[nodeops.APIServerName] = "r/api@sha256:12" }),
	}},
	{Func: "CheckImages", ID: "images", Rule: bindRebuild(restore.CheckImages), Cases: blankCases{
		blankWarns("one is missing", "images.missing", func(s *blankSite) { s.survey().MissingImages = []string{"r/etcd:3.6.4-0"} }),
	}},
	{Func: "RequireHostnames", ID: "hostnames", Rule: bindRebuild(restore.RequireHostnames), Cases: blankCases{
		blankRefuses("the installer's default", "hostnames.other", func(s *blankSite) { s.node().Host.Hostname = "localhost" }),
		blankPasses("upper case", "hostnames.pass", func(s *blankSite) { s.node().Host.Hostname = "M1" }),
	}},
	{Func: "RequireAddresses", ID: "addresses", Rule: bindRebuild(restore.RequireAddresses), Cases: blankCases{
		blankRefuses("another one", "addresses.changed", (*blankSite).moveNode),
		blankAsks("only advertised", "addresses.advertised", func(s *blankSite) { s.moveNode(); s.from().Listens = nil }),
		blankRefuses("an unknown name", "addresses.unresolved", func(s *blankSite) { s.useName() }),
		blankAsks("a name of another node", "addresses.elsewhere", func(s *blankSite) { s.useName("10.0.0.7") }),
		blankPasses("a name of its own", "addresses.pass", func(s *blankSite) { s.useName("10.0.0.1") }),
		blankWarns("unlisted", "addresses.unknown", func(s *blankSite) { s.node().Host.Addresses = nil }),
	}},
	{Func: "RequireValidCerts", ID: "backup-certs", Rule: bindRebuild(restore.RequireValidCerts), Cases: blankCases{
		blankAsks("expired", "backup-certs.expired", func(s *blankSite) { s.from().FirstExpiry.At = s.CollectedAt.Add(-time.Hour) }),
	}},
}

func TestRebuildGuards(t *testing.T) {
	guardtest.Run(t, rebuildGuardTable, newBlankSite, func(s *blankSite, r guard.Rule) guard.Result { return r.Evaluate(s.Facts, etcdops.Verdict{}) })
}

func TestChangedAddressHasItsCommand(t *testing.T) {
	s := newBlankSite()
	s.moveNode()
	reason := restore.RequireAddresses(s.Rebuild).Evaluate(s.Facts, etcdops.Verdict{}).Reason
	if got := msg.New("en").S(reason); !strings.Contains(got, "ip address add 10.0.0.1/24 dev eth0") {
		t.Errorf("the refusal reads %q", got)
	}
}
