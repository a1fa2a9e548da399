package collect

import (
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

func TestCollectHealthyCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	for i := range 5 {
		if out, err := c.ctl("master-1", "put", fmt.Sprintf("/registry/%d", i), "a value nobody must see"); err != nil {
			t.Fatal(out, err)
		}
	}
	c.conns["master-2"].noise = "Last login: today\n*** clock 17 ***\n"
	f := c.collect()
	if f.MembersFrom != etcdops.FromLinearizable || len(f.Members) != 3 {
		t.Fatalf("members %v from %s", f.Members, f.MembersFrom)
	}
	leaders, hashes := 0, map[string]bool{}
	for i, n := range f.Nodes {
		e := n.Endpoint
		if !n.Reachable || !e.Answers || !e.Healthy || e.Error != "" || len(e.OwnMembers) != 3 {
			t.Errorf("%s: %+v", n.Node, e)
		}
		if e.Version != version.Version || e.Revision != 6 || e.RaftIndex == 0 || e.DBSize == 0 || e.LeaderID == "" {
			t.Errorf("%s: status %+v", n.Node, e)
		}
		if e.IsLeader() {
			leaders++
		}
		hashes[e.Hash] = true
		if f.Members[i].Node != n.Node || f.Members[i].ID != e.MemberID {
			t.Errorf("member %+v stands at node %s with id %s", f.Members[i], n.Node, e.MemberID)
		}
		checkNodeFacts(t, c, n)
	}
	if leaders != 1 || len(hashes) != 1 || hashes[""] || f.HashRevision != 6 {
		t.Errorf("%d leaders, hashes %v at revision %d", leaders, hashes, f.HashRevision)
	}
	b, err := json.Marshal(f)
	if err != nil {
		t.Fatal(err)
	}
	for _, word := range []string{"PRIVATE KEY", "never shown", "nobody must see"} {
		if strings.Contains(string(b), word) || strings.Contains(fmt.Sprintf("%+v", f), word) {
			t.Errorf("the facts hold %q", word)
		}
	}
}

func checkNodeFacts(t *testing.T, c *cluster, n nodeops.NodeFacts) {
	t.Helper()
	root := c.node(n.Node).Root
	if n.Host.Hostname != "nova-"+n.Node+".nova.internal" || len(n.Host.MachineID) != 32 || n.Host.UptimeSeconds <= 0 {
		t.Errorf("%s: host %+v", n.Node, n.Host)
	}
	if skew := n.Host.SkewMillis; skew < -2000 || skew > 2000 || n.Host.SkewErrorMillis < 0 {
		t.Errorf("%s: skew %d ± %d ms on the same machine", n.Node, skew, n.Host.SkewErrorMillis)
	}
	if !n.Env.Exists || n.Env.Error != "" || n.Env.State() != "new" || n.Env.Values["ETCDCTL_PASSWORD"] != etcdconf.Masked {
		t.Errorf("%s: env %+v", n.Node, n.Env)
	}
	if v := n.Versions; v.Etcd != version.Version || v.Etcdctl != version.Version || v.Etcdutl != version.Version {
		t.Errorf("%s: versions %+v", n.Node, v)
	}
	d := n.Data
	if d.Path != root+"/var/lib/etcd" || !d.Exists || !d.HasMember || !d.HasDB || !d.HasWAL || d.Mode != "0700" ||
		d.Owner == "" || d.SizeBytes == 0 || d.DBBytes == 0 || d.DBUsedBytes == 0 || d.FreeBytes == 0 || d.Device == "" || d.Error != "" {
		t.Errorf("%s: data %+v", n.Node, d)
	}
	pid := c.procs[n.Node].Cmd.Process.Pid
	if len(d.Holders) != 1 || d.Holders[0] != pid {
		t.Errorf("%s: held by %v, want %d", n.Node, d.Holders, pid)
	}
	found := false
	for _, p := range n.Running {
		found = found || p.PID == pid && filepath.Base(p.Argv[0]) == "etcd" && !p.StoppedState
	}
	if !found {
		t.Errorf("%s: process %d is not among %+v", n.Node, pid, n.Running)
	}
	if len(n.Ports) != 2 || !n.Ports[0].Listening || !n.Ports[1].Listening || n.Ports[0].Use != "client" {
		t.Errorf("%s: ports %+v", n.Node, n.Ports)
	}
	if len(n.Certs) != 6 {
		t.Fatalf("%s: %d certificates", n.Node, len(n.Certs))
	}
	for _, cert := range n.Certs {
		leaf := cert.Use == "server" || cert.Use == "peer" || cert.Use == "client"
		if cert.Error != "" || cert.NotAfter.IsZero() || cert.Subject == "" ||
			leaf && (cert.KeyMatches == nil || !*cert.KeyMatches || cert.ChainOK == nil || !*cert.ChainOK) {
			t.Errorf("%s: certificate %+v", n.Node, cert)
		}
	}
}

func TestCollectOneDeadMemberIsQuick(t *testing.T) {
	c := newCluster(t, 3)
	c.kill("master-2")
	col := c.collector()
	var f etcdops.Facts
	for range 2 { // the first builds connections
		var err error
		if f, err = col.Collect(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	dead, _ := f.NodeByName("master-2")
	if dead.Endpoint.Answers || !strings.Contains(dead.Endpoint.Error, "refused") || !dead.Reachable ||
		len(dead.Data.Holders) != 0 || dead.Ports[0].Listening {
		t.Errorf("the dead member: %+v", dead.Endpoint)
	}
	if f.MembersFrom != etcdops.FromLinearizable || len(f.Members) != 3 || f.HashRevision == 0 {
		t.Errorf("members %v from %s, hash at %d", f.Members, f.MembersFrom, f.HashRevision)
	}
	// "refused" and not "no answer within" above is what makes it quick; the
	// time itself depends on who else uses the machine.
	t.Logf("collected in %d ms", f.Took)
	// The cheap version sees it come back.
	c.start("master-2")
	c.waitHealthy("master-2")
	f, err := col.Status(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	back, _ := f.NodeByName("master-2")
	if !back.Endpoint.Healthy || back.Versions.Etcd == "" || f.HashRevision != 0 {
		t.Errorf("after the restart: %+v", back.Endpoint)
	}
	if keys, err := col.CountKeys(t.Context(), back, 0); err != nil || keys != 0 {
		t.Errorf("%d keys, %v", keys, err)
	}
	t.Logf("status in %d ms", f.Took)
}

// TestCollectAwaitsTheElection: in the moments after the leader died the others
// have none; what is collected then must not make them look ill. The election
// takes 2.5 to 5 s here, so that a look falls into it.
func TestCollectAwaitsTheElection(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 3)
	for _, n := range c.nodes {
		c.kill(n.Name)
		file := filepath.Join(n.Root, "etc/etcd.env")
		write(t, file, strings.ReplaceAll(read(t, file), `ETCD_ELECTION_TIMEOUT="500"`, `ETCD_ELECTION_TIMEOUT="2500"`))
	}
	for _, n := range c.nodes {
		c.start(n.Name)
	}
	for _, n := range c.nodes {
		c.waitHealthy(n.Name)
	}
	col := c.collector()
	for range 2 {
		f, err := col.Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		leader := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Endpoint.IsLeader() })
		if leader < 0 {
			t.Fatalf("no leader in %+v", f.Nodes)
		}
		dead := f.Nodes[leader].Node
		c.kill(dead)
		if f, err = col.Collect(t.Context()); err != nil {
			t.Fatal(err)
		}
		led := 0
		for _, n := range f.Nodes {
			if n.Endpoint.IsLeader() {
				led++
			}
			if n.Node != dead && (!n.Endpoint.Healthy || n.Endpoint.LeaderID == f.Nodes[leader].Endpoint.MemberID) {
				t.Errorf("right after %s died: %s is %+v", dead, n.Node, n.Endpoint)
			}
		}
		if led != 1 {
			t.Errorf("%d leaders", led)
		}
		c.start(dead)
		c.waitHealthy(dead)
	}
}

func TestCollectWithoutQuorum(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 3)
	c.kill("master-2")
	c.kill("master-3")
	// A survivor that runs on still tells its own member list.
	deadline := time.Now().Add(15 * time.Second)
	var f etcdops.Facts
	for {
		f = c.collect()
		if f.Nodes[0].Endpoint.LeaderID == "" || time.Now().After(deadline) {
			break
		}
	}
	e := f.Nodes[0].Endpoint
	if !e.Answers || e.Healthy || e.LeaderID != "" || f.MembersFrom != etcdops.FromLocal || len(f.Members) != 3 {
		t.Errorf("members %v from %s, endpoint %+v", f.Members, f.MembersFrom, e)
	}
	// Restarted, its client port is silent; the peer port still tells.
	c.kill("master-1")
	c.start("master-1")
	for time.Now().Before(deadline.Add(15 * time.Second)) {
		if f = c.collect(); f.MembersFrom == etcdops.FromPeer {
			break
		}
	}
	e = f.Nodes[0].Endpoint
	if e.Answers || !e.PeerAnswers || e.ClusterID == "" || e.MemberID == "" || e.Version != version.Version ||
		f.MembersFrom != etcdops.FromPeer || len(f.Members) != 3 || f.Members[0].Node != "master-1" {
		t.Errorf("members %v from %s, endpoint %+v", f.Members, f.MembersFrom, e)
	}
	// All dead: the env files are all there is.
	c.kill("master-1")
	f = c.collect()
	if f.MembersFrom != etcdops.FromEnv || len(f.Members) != 3 || f.Members[2].Node != "master-3" || f.Members[0].ID != "" {
		t.Errorf("members %v from %s", f.Members, f.MembersFrom)
	}
	testkit.WaitFor(t, 30*time.Second, "the ends of the logs", func() error {
		f = c.collect()
		for _, n := range f.Nodes {
			if n.Log.Index == 0 || n.Log.ClusterID != n.Env.ClusterID() {
				return fmt.Errorf("%s: %+v; its cluster is %s", n.Node, n.Log, n.Env.ClusterID())
			}
		}
		return nil
	})
}

func TestCollectUnreachableAndHanging(t *testing.T) {
	labtest.OnlyMore(t)
	c := newCluster(t, 3)
	c.down["master-3"] = fmt.Errorf("dial: %w", remote.ErrUnreachable)
	if err := c.procs["master-2"].Cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	f := c.collect()
	hanging, _ := f.NodeByName("master-2")
	if hanging.Endpoint.Answers || !strings.Contains(hanging.Endpoint.Error, "deadline") {
		t.Errorf("the hanging member: %+v", hanging.Endpoint)
	}
	stopped := false
	for _, p := range hanging.Running {
		stopped = stopped || p.PID == c.procs["master-2"].Cmd.Process.Pid && p.StoppedState
	}
	if !stopped {
		t.Errorf("no suspended process among %+v", hanging.Running)
	}
	away, _ := f.NodeByName("master-3")
	if away.Reachable || away.ErrorKind != "unreachable" || !away.Endpoint.Healthy || away.Endpoint.Via != "master-1" {
		t.Errorf("the node out of reach: %+v", away)
	}
	t.Logf("collected in %d ms", f.Took)
}

// TestAnotherMemberDoesNotAnswerForOneOutOfReach: members often advertise localhost,
// which through another node's tunnel is that node. Here it is the address of
// master-1, since all nodes are one machine.
func TestAnotherMemberDoesNotAnswerForOneOutOfReach(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 3)
	own := c.collect()
	file := filepath.Join(c.node("master-3").Root, "etc/etcd.env")
	text := read(t, file)
	advertised := func(i int) string { return `ETCD_ADVERTISE_CLIENT_URLS="` + own.Nodes[i].Env.ClientURLs()[0] + `"` }
	c.kill("master-3")
	write(t, file, strings.Replace(text, advertised(2), advertised(0), 1))
	c.start("master-3")
	c.waitHealthy("master-3")
	c.kill("master-3")
	c.down["master-3"] = fmt.Errorf("dial: %w", remote.ErrUnreachable)
	f := c.collect()
	m, _ := f.MemberOf("master-3")
	if !slices.Equal(m.ClientURLs, own.Nodes[0].Env.ClientURLs()) {
		t.Fatalf("master-3 advertises %v", m.ClientURLs)
	}
	if e := f.Nodes[2].Endpoint; e.Answers || e.Healthy || e.MemberID != "" {
		t.Errorf("a dead member is said to answer: %+v", e)
	}
}

// TestSettingsThatCannotBeRead: the etcd that runs was given them, so its process tells where it is asked.
func TestSettingsThatCannotBeRead(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 3)
	if err := os.Remove(filepath.Join(c.node("master-2").Root, "etc/etcd.env")); err != nil {
		t.Fatal(err)
	}
	f := c.collect()
	if n := f.Nodes[1]; !n.Reachable || n.Env.Exists || !n.Endpoint.Healthy || n.Env.Name() != "etcd2" {
		t.Errorf("settings %+v, endpoint %+v", n.Env, n.Endpoint)
	}
	if m, ok := f.MemberOf("master-2"); !ok || m.ID != f.Nodes[1].Endpoint.MemberID {
		t.Errorf("its member is %+v", m)
	}
}

// TestAlarmOfAnotherMember: etcd refuses writes because of the alarm of a member that
// is down or was removed, too.
func TestAlarmOfAnotherMember(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	c := newCluster(t, 2)
	f := c.collect()
	id, err := strconv.ParseUint(f.Members[1].ID, 16, 64)
	if err != nil {
		t.Fatal(err)
	}
	raise := func(member uint64) {
		t.Helper()
		env := f.Nodes[0].Env
		p := identity{ca: []byte(read(t, env.ClientCert().CA)), cert: []byte(read(t, env.ClientCert().Cert)), key: secret(read(t, env.ClientCert().Key))}
		e, err := newEndpoint(env.ClientURLs()[0], new(net.Dialer).DialContext, p, time.Now)
		if err != nil {
			t.Fatal(err)
		}
		defer e.close()
		if _, err := pb.NewMaintenanceClient(e.conn).Alarm(t.Context(), &pb.AlarmRequest{
			Action: pb.AlarmRequest_ACTIVATE, MemberID: member, Alarm: pb.AlarmType_NOSPACE,
		}); err != nil {
			t.Fatal(err)
		}
	}
	raise(0xdead)
	if out, err := c.ctl("master-1", "put", "a", "b"); err == nil || !strings.Contains(out, "space exceeded") {
		t.Fatalf("the alarm of a stranger does no harm: %s", out)
	}
	if f = c.collect(); !slices.Equal(f.Nodes[0].Endpoint.Alarms, []string{"NOSPACE"}) || len(f.Nodes[1].Endpoint.Alarms) > 0 {
		t.Errorf("alarm of a stranger: %v %v", f.Nodes[0].Endpoint.Alarms, f.Nodes[1].Endpoint.Alarms)
	}
	raise(id)
	c.kill("master-2")
	if f = c.collect(); !slices.Equal(f.Nodes[1].Endpoint.Alarms, []string{"NOSPACE"}) {
		t.Errorf("alarm of a member that is down: %+v", f.Nodes[1].Endpoint)
	}
}

// TestEnvFileOfTheUnit: what the unit reads counts, not a file that was left where
// the cluster file looks, and also while somebody has masked the unit, when systemd
// tells nothing of it.
func TestEnvFileOfTheUnit(t *testing.T) {
	n := remote.Node{Name: "n", Root: tree(t, map[string]string{
		"etc/etcd.env": "ETCD_NAME=stale\n", "etc/other": "LANG=C\n", "etc/default/etcd": "ETCD_NAME=real\n",
	})}
	unit := n.Root + "/usr/lib/systemd/system/etcd.service"
	if err := os.MkdirAll(filepath.Dir(unit), 0o700); err != nil {
		t.Fatal(err)
	}
	write(t, unit, "[Service]\nEnvironmentFile=-"+n.Root+"/etc/other\nEnvironmentFile="+n.Root+"/etc/default/%p\n")
	bin := t.TempDir()
	write(t, bin+"/systemctl", "#!/bin/sh\ncat \"${0%/*}/says\"\n")
	if err := os.Chmod(bin+"/systemctl", 0o700); err != nil {
		t.Fatal(err)
	}
	conn := &localConn{node: n, env: []string{"PATH=" + bin + ":" + os.Getenv("PATH")}}
	for name, says := range map[string]string{
		"loaded":         "LoadState=loaded\nEnvironmentFiles=" + n.Root + "/etc/default/etcd (ignore_errors=no)\n",
		"systemd of old": "LoadState=loaded\nEnvironmentFile=" + n.Root + "/etc/default/etcd (ignore_errors=no)\n",
		"masked":         "LoadState=masked\nEnvironmentFiles=\n",
	} {
		write(t, bin+"/says", says)
		f, err := NewCollector(nodeops.Config{EnvFile: "/etc/etcd.env"}, []remote.Node{n}, oneConn{conn}).Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if e := f.Nodes[0].Env; e.Name() != "real" {
			t.Errorf("%s: %s says %q", name, e.Path, e.Name())
		}
	}
}

func TestReadyz(t *testing.T) {
	var status atomic.Int32
	status.Store(http.StatusOK)
	api := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(int(status.Load()))
		fmt.Fprint(w, "ok")
	}))
	defer api.Close()
	n := remote.Node{Name: "n", Root: tree(t, map[string]string{"etc/etcd.env": "ETCD_NAME=x\n"})}
	cfg := nodeops.Config{EnvFile: "/etc/etcd.env", Readyz: api.URL + "/readyz"}
	col := NewCollector(cfg, []remote.Node{n}, oneConn{&localConn{node: n}})
	ask := func() nodeops.ReadyzFacts {
		f, err := col.Collect(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return f.Nodes[0].Readyz
	}
	if r := ask(); !r.Asked || !r.OK || r.Answer != "ok" {
		t.Errorf("ready: %+v", r)
	}
	status.Store(http.StatusInternalServerError)
	if r := ask(); !r.Asked || r.OK || !strings.HasPrefix(r.Answer, "500") {
		t.Errorf("not ready: %+v", r)
	}
	api.Close()
	if r := ask(); !r.Asked || r.OK {
		t.Errorf("nobody there: %+v", r)
	}
}

func TestSecretsDoNotPrint(t *testing.T) {
	m := material{client: identity{key: secret("PRIVATE KEY")}}
	b, err := json.Marshal(map[string]any{"k": m.client.key})
	if err != nil {
		t.Fatal(err)
	}
	text := string(b) + fmt.Sprintf("%v %+v %#v %s %q %x", m, m, m, m.client.key, m.client.key, m.client.key)
	if strings.Contains(text, "PRIVATE") || strings.Contains(text, fmt.Sprintf("%x", "PRIVATE")) {
		t.Errorf("a key came out: %s", text)
	}
}
