package rebuild_test

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/internal/guard"
	"github.com/novatui/novatui/workflows/internal/guardtest"
	"github.com/novatui/novatui/workflows/internal/rebuild"
)

// site is one blank node that fits its archive.
type site struct {
	etcdops.Facts
	fullbackup.Rebuild
	helper etcdops.NodeFacts
	gone   []string
}

const ownPeer, otherPeer = "https://10.0.0.1:2380", "https://10.0.0.2:2380"

func newSite() *site {
	from := fullbackup.Node{
		Name: "m1", Hostname: "m1", Hosts: []string{"10.0.0.1"}, Listens: []string{"10.0.0.1"},
		Images: map[string]string{"etcd": "r/etcd:3.6.4-0", etcdops.APIServerName: "r/kube-apiserver:v1.34.3"},
		Etcd:   map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": ownPeer, "ETCD_LISTEN_PEER_URLS": ownPeer},
	}
	s := &site{Rebuild: fullbackup.Rebuild{
		Backup: fullbackup.Backup{Nodes: []fullbackup.Node{from}}, PeerURLs: []string{ownPeer},
		Targets: []fullbackup.Target{{Node: "m1", From: from, Survey: fullbackup.Survey{Kubelet: "v1.34.1", HasCrictl: true}}},
	}}
	s.CollectedAt, s.Facts.Nodes = time.Now(), []etcdops.NodeFacts{blankNode("m1", "10.0.0.1")}
	return s
}

func blankNode(name, ip string) etcdops.NodeFacts {
	return etcdops.NodeFacts{Node: name, Address: ip, Reachable: true, Host: etcdops.HostFacts{Hostname: name, Addresses: []etcdops.AddressFacts{{IP: ip, Bits: 24, Device: "eth0"}}}}
}

func (s *site) node() *etcdops.NodeFacts   { return &s.Facts.Nodes[0] }
func (s *site) from() *fullbackup.Node     { return &s.Targets[0].From }
func (s *site) survey() *fullbackup.Survey { return &s.Targets[0].Survey }
func (s *site) addMember()                 { s.PeerURLs = append(s.PeerURLs, otherPeer) }
func (s *site) moveNode()                  { s.node().Host.Addresses[0].IP = "10.0.0.9" }

func (s *site) useName(resolved ...string) {
	s.from().Hosts, s.survey().Resolved = []string{"m1.example"}, map[string][]string{"m1.example": resolved}
}

func (s *site) installPackage() {
	n := s.node()
	n.Platform, n.Env.Values = etcdops.PlatformSystemd, map[string]string{"ETCD_DATA_DIR": "/var/lib/etcd/default"}
	n.Service = etcdops.ServiceFacts{Name: "etcd.service", State: etcdops.ServiceStopped, Enabled: "enabled"}
}

type cases = []guardtest.Case[site]

var (
	refuses = guardtest.Expect[site](engine.Block, false)
	asks    = guardtest.Expect[site](engine.Block, true)
	warns   = guardtest.Expect[site](engine.Warn, false)
	passes  = guardtest.Expect[site](engine.Pass, false)
)

func of(rule func(fullbackup.Rebuild) guard.Rule) func(*site) guard.Rule {
	return func(s *site) guard.Rule { return rule(s.Rebuild) }
}

var table = []guardtest.Row[site]{
	{Func: "RequireFullBackup", ID: "full-backup", Rule: of(rebuild.RequireFullBackup), Cases: cases{
		refuses("only a snapshot", "rebuild.backup.not-full", func(s *site) { s.Backup.Nodes = nil }),
		refuses("an older one is full", "rebuild.backup.other", func(s *site) { s.Backup = fullbackup.Backup{Other: "/old.db"} }),
		refuses("two archives of a member", "rebuild.backup.same-member", func(s *site) { s.Backup.Nodes = append(s.Backup.Nodes, *s.from()) }),
		refuses("another cluster's snapshot", "full-backup.stranger", func(s *site) { s.PeerURLs = []string{otherPeer} }),
		refuses("other nodes", "full-backup.no-node", func(s *site) { s.Targets = nil }),
		asks("writable by others", "full-backup.shared", func(s *site) { s.from().Shared = true }),
		warns("a file is left out", "full-backup.skipped", func(s *site) { s.from().Skipped = []string{"/root/x"} }),
	}},
	{Func: "RequireBlank", ID: "nodes-blank", Rule: func(*site) guard.Rule { return rebuild.RequireBlank([]string{"m1"}) }, Cases: cases{
		refuses("a process", "nodes-blank.runs", func(s *site) { s.node().Running = []etcdops.ProcessFacts{{PID: 7}} }),
		refuses("a WAL", "nodes-blank.data", func(s *site) { s.node().WAL.HasWAL = true }),
		refuses("the package's etcd", "nodes-blank.package", func(s *site) { s.installPackage(); s.node().WAL.HasWAL = true }),
		passes("the package's unit", "nodes-blank.pass", (*site).installPackage),
		warns("renamed data", "nodes-blank.asides", func(s *site) { s.node().Asides = []string{"/var/lib/etcd.novatui-1"} }),
		passes("a staged snapshot", "nodes-blank.pass", func(s *site) { s.node().Asides = []string{"/var/lib/etcd.novatui-1.new"} }),
	}},
	{Func: "RequireUnused", ID: "node-unused", Rule: of(rebuild.RequireUnused), Cases: cases{
		refuses("files in the WAL directory", "node-unused.dir", func(s *site) { s.survey().WAL.Exists = true }),
		passes("an empty mount", "node-unused.pass", func(s *site) { s.survey().Data = etcdops.DirFacts{Exists: true, Empty: true} }),
		refuses("the peer port", "node-unused.port", func(s *site) { s.survey().Ports = []string{"22", "2380"} }),
		refuses("the package's unit beside a pod", "node-unused.unit", (*site).installPackage),
		passes("the package's unit is the backup's", "node-unused.pass", func(s *site) { s.installPackage(); s.from().Unit.Name = "etcd.service" }),
		warns("the package's etcd", "node-unused.unknown", func(s *site) { s.installPackage(); s.node().WAL.HasWAL = true }),
		refuses("a manifest", "node-unused.manifest", func(s *site) { s.survey().Manifest = "x.yaml" }),
		refuses("a worker", "node-unused.pods", func(s *site) { s.survey().Pods = 4 }),
	}},
	{Func: "RequireOldMembersGone", ID: "old-members-gone", Rule: func(s *site) guard.Rule { return rebuild.RequireOldMembersGone(s.Rebuild, s.gone) }, Cases: cases{
		refuses("one responds", "old-members-gone.alive", func(s *site) { s.Alive = []string{"10.0.0.2:2380"} }),
		asks("one is not listed", "old-members-gone.unknown", (*site).addMember),
		warns("a blank node has its address", "old-members-gone.left-out", func(s *site) { s.addMember(); s.Facts.Nodes = append(s.Facts.Nodes, blankNode("m2", "10.0.0.2")) }),
		passes("it is declared lost", "old-members-gone.pass", func(s *site) {
			s.addMember()
			s.Facts.Nodes, s.gone = append(s.Facts.Nodes, etcdops.NodeFacts{Node: "m2", Address: "10.0.0.2"}), []string{"m2"}
		}),
	}},
	{Func: "RequireSameCluster", ID: "backup-current", Rule: func(s *site) guard.Rule { return rebuild.RequireSameCluster(s.Rebuild, s.helper) }, Cases: cases{
		refuses("another CA", "backup-current.ca", func(s *site) { s.from().CAs = [][]byte{{1}} }),
		refuses("upgraded since", "backup-current.version", func(s *site) { s.helper.Endpoint.Version = "3.7.0" }),
	}},
	{Func: "RequirePackages", ID: "packages", Rule: of(rebuild.RequirePackages), Cases: cases{
		refuses("a file", "packages.files", func(s *site) { s.survey().MissingFiles = []string{"/usr/bin/etcd"} }),
		refuses("a user", "packages.user", func(s *site) { s.survey().MissingUsers = []string{"etcd"} }),
		refuses("a group", "packages.group", func(s *site) { s.survey().MissingGroups = []string{"etcd"} }),
		refuses("the kubelet", "packages.program", func(s *site) { s.survey().Kubelet = "" }),
		refuses("crictl", "packages.program", func(s *site) { s.survey().HasCrictl = false }),
		refuses("the runtime", "packages.runtime", func(s *site) { s.survey().Pods = -1 }),
		refuses("swap", "packages.swap", func(s *site) { s.survey().HasSwap = true }),
		passes("only etcd", "packages.pass", func(s *site) { s.from().Images, *s.survey() = nil, fullbackup.Survey{Pods: -1} }),
	}},
	{Func: "RequireVersions", ID: "backup-versions", Rule: func(s *site) guard.Rule {
		return rebuild.RequireVersions(s.Rebuild, etcdops.Snapshot{Version: "3.6.0"})
	}, Cases: cases{
		refuses("an older etcd", "backup-versions.etcd", func(s *site) { s.from().Unit.Name, s.node().Versions.Etcd = "etcd.service", "3.5.20" }),
		asks("a newer kubelet", "backup-versions.kubelet", func(s *site) { s.survey().Kubelet = "v1.35.0" }),
		asks("an old kubelet", "backup-versions.kubelet", func(s *site) { s.survey().Kubelet = "v1.30.0" }),
		warns("an image without a tag", "backup-versions.unknown", func(s *site) { s.from().Images[etcdops.APIServerName] = "r/api@sha256:12" }),
	}},
	{Func: "CheckImages", ID: "images", Rule: of(rebuild.CheckImages), Cases: cases{
		warns("one is missing", "images.missing", func(s *site) { s.survey().MissingImages = []string{"r/etcd:3.6.4-0"} }),
	}},
	{Func: "RequireHostnames", ID: "hostnames", Rule: of(rebuild.RequireHostnames), Cases: cases{
		refuses("the installer's default", "hostnames.other", func(s *site) { s.node().Host.Hostname = "localhost" }),
		passes("upper case", "hostnames.pass", func(s *site) { s.node().Host.Hostname = "M1" }),
	}},
	{Func: "RequireAddresses", ID: "addresses", Rule: of(rebuild.RequireAddresses), Cases: cases{
		refuses("another one", "addresses.changed", (*site).moveNode),
		asks("only advertised", "addresses.advertised", func(s *site) { s.moveNode(); s.from().Listens = nil }),
		refuses("an unknown name", "addresses.unresolved", func(s *site) { s.useName() }),
		asks("a name of another node", "addresses.elsewhere", func(s *site) { s.useName("10.0.0.7") }),
		passes("a name of its own", "addresses.pass", func(s *site) { s.useName("10.0.0.1") }),
		warns("unlisted", "addresses.unknown", func(s *site) { s.node().Host.Addresses = nil }),
	}},
	{Func: "RequireValidCerts", ID: "backup-certs", Rule: of(rebuild.RequireValidCerts), Cases: cases{
		asks("expired", "backup-certs.expired", func(s *site) { s.from().FirstExpiry.At = s.CollectedAt.Add(-time.Hour) }),
	}},
}

func TestGuards(t *testing.T) {
	guardtest.Run(t, table, newSite, func(s *site, r guard.Rule) guard.Result { return r.Evaluate(s.Facts, etcdops.Verdict{}) })
}

func TestEveryGuardHasRow(t *testing.T) {
	guardtest.CheckComplete(t, table, "Pin") // It only gives another rule its facts.
}

func TestChangedAddressHasItsCommand(t *testing.T) {
	s := newSite()
	s.moveNode()
	reason := rebuild.RequireAddresses(s.Rebuild).Evaluate(s.Facts, etcdops.Verdict{}).Reason
	if got := msg.New("en").S(reason); !strings.Contains(got, "ip address add 10.0.0.1/24 dev eth0") {
		t.Errorf("the refusal reads %q", got)
	}
}
