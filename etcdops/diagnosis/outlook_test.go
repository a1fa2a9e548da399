package diagnosis

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
)

const (
	saysLeader     = `{"level":"info","ts":"2026-11-03T14:00:00Z","logger":"raft","caller":"v3@v3.7.0/node.go:370","msg":"raft.node: a003 elected leader a001 at term 5"}`
	saysLostLeader = `{"level":"info","ts":"2026-11-03T14:00:00Z","logger":"raft","caller":"v3@v3.7.0/node.go:372","msg":"raft.node: a003 lost leader a001 at term 6"}`
)

// TestSinceWhenNothingIsWritten: told by what shows it, and by nothing else.
func TestSinceWhenNothingIsWritten(t *testing.T) {
	ended := func(f *etcdops.Facts, i int, ago int64) { stopped(f, i).Service.SinceSeconds = ago }
	for name, c := range map[string]struct {
		breakIt func(f *etcdops.Facts)
		since   time.Duration // before the facts; 0: not known, or not at all
	}{
		"healthy":        {func(*etcdops.Facts) {}, 0},
		"one of three":   {func(f *etcdops.Facts) { ended(f, 2, 900) }, 0},
		"nobody reached": {func(f *etcdops.Facts) { unreachable(f, 1); unreachable(f, 2); unreachable(f, 3) }, 0},
		"the second of two that ended": {func(f *etcdops.Facts) {
			ended(f, 1, 900)
			ended(f, 2, 300)
			noLeader(f)
		}, 300 * time.Second},
		"the survivor's log": {func(f *etcdops.Facts) {
			crashing(f, 1)
			crashing(f, 2)
			noLeader(f)
			journal(&f.Nodes[2], 1003, saysLeader, saysLostLeader)
		}, 599 * time.Second},
		"ended again and again": {func(f *etcdops.Facts) { crashing(f, 1); crashing(f, 2); noLeader(f) }, 0},
	} {
		v := Diagnose(brokenBy(3, c.breakIt)())
		since := time.Duration(0)
		if !v.NoWritesSince.IsZero() {
			since = when.Sub(v.NoWritesSince)
		}
		if since != c.since {
			t.Errorf("%s: no writes for %s, want %s", name, since, c.since)
		}
	}
}

// TestDownSince: the log of a member that ends again and again reaches back some minutes
// only; its peers' tell when they lost it, unless they have found it again.
func TestDownSince(t *testing.T) {
	says := func(what string) string {
		return `{"level":"info","ts":"2026-11-03T14:00:00Z","caller":"rafthttp/peer_status.go:66","msg":"peer became ` + what + `","peer-id":"a002"}`
	}
	ends := func(n *nodeops.NodeFacts) {
		n.Journal = append(n.Journal, nodeops.LogLine{N: 1, Time: when.Add(-time.Minute), Unit: "systemd", Text: "etcd.service: Main process exited, code=exited, status=2/INVALIDARGUMENT"})
	}
	for name, c := range map[string]struct {
		breakIt func(f *etcdops.Facts)
		ago     time.Duration
	}{
		"nothing tells":       {func(f *etcdops.Facts) { crashing(f, 2) }, 0},
		"it runs, and is mum": {func(f *etcdops.Facts) { hung(f, 2) }, 0},
		"its unit":            {func(f *etcdops.Facts) { stopped(f, 2).Service.SinceSeconds = 300 }, 300 * time.Second},
		"its own log":         {func(f *etcdops.Facts) { ends(crashing(f, 2)) }, time.Minute},
		"its peers": {func(f *etcdops.Facts) {
			ends(crashing(f, 2))
			journal(&f.Nodes[2], 1003, says("inactive (message send to peer failed)"))
		}, 600 * time.Second},
		"its peers have found it again": {func(f *etcdops.Facts) {
			ends(crashing(f, 2))
			journal(&f.Nodes[2], 1003, says("inactive (message send to peer failed)"), says("active"))
		}, time.Minute},
	} {
		f := cluster(3)
		c.breakIt(&f)
		ago := time.Duration(0)
		if since := DownSince(f, "master-2"); !since.IsZero() {
			ago = when.Sub(since)
		}
		if ago != c.ago {
			t.Errorf("%s: down for %s, want %s", name, ago, c.ago)
		}
	}
}

// TestThreatsNameThePlatformsClient: the command stands as the platform's users know it.
func TestThreatsNameThePlatformsClient(t *testing.T) {
	for platform, want := range map[string]string{"systemd": "kubectl certificate approve csr-x7", "openshift": "oc adm certificate approve csr-x7"} {
		f := cluster(3)
		f.Config.Platform = platform
		f.Kubernetes.Requests = []etcdops.CertificateRequest{{Name: "csr-x7", By: "system:bootstrap:abc"}}
		for _, lang := range []string{"en", "ru"} {
			threats := Diagnose(f).Risks.ListWarnings()
			if !slices.ContainsFunc(threats, func(m msg.Msg) bool { return strings.Contains(msg.New(lang).S(m), want) }) {
				t.Errorf("%s, %s: %v do not say %q", platform, lang, threats, want)
			}
		}
	}
}

// TestThreatsOnAHealthyCluster: a disk that is nearly full is named although
// nothing is wrong yet.
func TestThreatsOnAHealthyCluster(t *testing.T) {
	f := cluster(3)
	f.Nodes[1].Data.FreeBytes = f.Nodes[1].Data.TotalBytes * 3 / 100
	f.Nodes[0].Endpoint.DBSizeQuota, f.Nodes[0].Endpoint.DBSize = 100, 93
	f.Nodes[2].Certs = []nodeops.CertFacts{{Path: "/etc/etcd/peer.pem", Use: "peer", NotAfter: when.Add(48 * time.Hour)}}
	f.Kubernetes = etcdops.KubernetesFacts{
		Nodes:    []etcdops.Heartbeat{{Name: "w1", At: when}, {Name: "w2", At: when.Add(-time.Minute)}, {Name: "w3", At: when.Add(-30 * time.Second)}},
		Requests: []etcdops.CertificateRequest{{Name: "csr-x7", By: "system:bootstrap:abc"}},
	}
	v := Diagnose(f)
	var said []string
	for _, m := range v.Risks.ListWarnings() {
		said = append(said, msg.New("en").S(m))
	}
	all := strings.Join(said, "\n")
	if len(said) != 5 || !strings.Contains(all, "others still do: w2.") || !strings.Contains(all, "approve csr-x7") || !strings.Contains(all, "master-2 is 97% full") || !strings.Contains(all, "93% of its quota") || !strings.Contains(all, "expires on 2026-11-05") {
		t.Errorf("got:\n%s", all)
	}
	for i := range 1000 {
		f.Kubernetes.Requests = append(f.Kubernetes.Requests, etcdops.CertificateRequest{Name: fmt.Sprint("csr-", i), By: "system:bootstrap:abc"})
	}
	if got := Diagnose(f).Risks.ListWarnings(); len(got) != 13 || got[11].Args["n"] != 993 {
		t.Errorf("1001 requests are %d lines", len(got))
	}
	f = cluster(3)
	f.Nodes[0].Versions.Etcd, f.Nodes[1].Versions.Etcd = "3.5.2", "3.5.3"
	if got := Diagnose(f).Risks.ListWarnings(); len(got) != 1 || !strings.Contains(msg.New("en").S(got[0]), "master-1 runs etcd 3.5.2") {
		t.Errorf("of a release that lets data part: %v", got)
	}
	if got := Diagnose(cluster(3)).Risks.ListWarnings(); len(got) != 0 {
		t.Errorf("a sound cluster is threatened by %v", got)
	}
}

// TestSilenceIsSaidInWords: the error of a library says little at night, and nothing
// in Russian.
func TestSilenceIsSaidInWords(t *testing.T) {
	f := cluster(3)
	silent(&f, 2)
	for _, m := range Diagnose(f).Members {
		said := msg.New("ru").S(m.Why)
		if m.Node == "master-2" && (strings.Contains(said, "deadline") || !strings.Contains(said, "не отвечает: таймаут")) {
			t.Errorf("got %q", said)
		}
	}
}

// setUpAgain makes a node of a kubeadm cluster one that was installed anew.
func setUpAgain(f *etcdops.Facts, i int) {
	n := stopped(f, i)
	n.Platform, n.Service.Missing = nodeops.PlatformNone, true
	n.Env = etcdconf.EnvFacts{Path: "/etc/etcd.env"}
	n.Data, n.WAL = nodeops.DirFacts{Path: "/var/lib/etcd"}, nodeops.DirFacts{}
}

func kubeadmCluster() etcdops.Facts {
	f := cluster(3)
	for i := range f.Nodes {
		f.Nodes[i].Platform = nodeops.PlatformKubeadm
	}
	return f
}

// TestMachineSetUpAgain: a master without anything of etcd, in a cluster of kubeadm, is to be
// joined again, and is no case for a unit of systemd.
func TestMachineSetUpAgain(t *testing.T) {
	f := kubeadmCluster()
	setUpAgain(&f, 2)
	v := Diagnose(f)
	if v.Recommended.Procedure != nodeops.ProcedureJoin {
		t.Errorf("recommended: %+v", v.Recommended)
	}
	c := firstCause(t, v, "master-2")
	if c.ID != "new-machine" || len(c.Do) != 2 || c.Do[0].ID != "diagnosis.do.check-mount" || c.Do[1].ID != "diagnosis.do.join" {
		t.Errorf("%s: do %v", c.ID, c.Do)
	}
	// Nobody has seen that the data are gone: their disk may only not be mounted.
	if why := msg.New("en").S(c.Why); strings.Contains(why, "gone") || strings.Contains(why, "lost") || !strings.Contains(why, "unmounted") {
		t.Errorf("why: %s", why)
	}

	// Where the others have their data, nobody has looked.
	f.Nodes[0].Env.Values["ETCD_DATA_DIR"] = "/data/etcd"
	if v := Diagnose(f); firstCause(t, v, "master-2").ID == "new-machine" {
		t.Errorf("data elsewhere: %+v", v.Causes)
	}
	f.Nodes[0].Env.Values["ETCD_DATA_DIR"] = "/var/lib/etcd"

	// Data without a manifest are worth something.
	f.Nodes[1].Data.Exists, f.Nodes[1].Data.HasMember, f.Nodes[1].WAL.HasWAL = true, true, true
	if v := Diagnose(f); firstCause(t, v, "master-2").Title.ID != "diagnosis.bad-config.no-manifest.title" {
		t.Errorf("with data: %+v", v.Causes)
	}
}

// TestMajoritySetUpAgain: with two masters installed anew nothing brings the old quorum back,
// unless their data lie on disks that are not mounted: that is looked at first.
func TestMajoritySetUpAgain(t *testing.T) {
	f := kubeadmCluster()
	noLeader(&f)
	setUpAgain(&f, 2)
	setUpAgain(&f, 3)
	v := Diagnose(f)
	if v.Recommended.Procedure != nodeops.ProcedureSalvage || !slices.Equal(v.Recommended.Nodes, []string{"master-1"}) {
		t.Errorf("recommended: %+v", v.Recommended)
	}
	if c := firstCause(t, v, "master-2"); c.ID != "new-machine" || c.Do[0].ID != "diagnosis.do.check-mount" || c.Do[1].ID != "diagnosis.do.data-of-others-first" {
		t.Errorf("%s: do %v", c.ID, c.Do)
	}
}

func firstCause(t *testing.T, v etcdops.Verdict, node string) etcdops.Cause {
	t.Helper()
	at := slices.IndexFunc(v.Causes, func(c etcdops.Cause) bool { return c.Node == node })
	if at < 0 {
		t.Fatalf("no cause of %s: %+v", node, v.Causes)
	}
	return v.Causes[at]
}

// TestMembershipWithoutVoters: no etcd has such a membership, but a node's answer is untrusted.
func TestMembershipWithoutVoters(t *testing.T) {
	f := cluster(3)
	for i := range f.Members {
		f.Members[i].Learner = true
		stopped(&f, i+1)
	}
	if v := Diagnose(f); v.Quorum.Holds || !v.NoWritesSince.IsZero() {
		t.Errorf("got quorum %+v and no writes since %v, want no quorum and no time", v.Quorum, v.NoWritesSince)
	}
}

func TestSilentKubeletGetsTimeAfterARestart(t *testing.T) {
	f := cluster(3)
	f.Kubernetes.Nodes = []etcdops.Heartbeat{{Name: "w1", At: when}, {Name: f.Nodes[0].Node, At: when.Add(-time.Minute)}}
	for seconds, want := range map[int64]string{20: "threat.node-silent-restarted", 600: "threat.node-silent"} {
		f.Nodes[0].Service.SinceSeconds = seconds
		if threats := Diagnose(f).Risks.ListWarnings(); !slices.ContainsFunc(threats, func(m msg.Msg) bool { return m.ID == want }) {
			t.Errorf("%ds after the start: %v, want %s", seconds, threats, want)
		}
	}
}
