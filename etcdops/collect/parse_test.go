package collect

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

func TestRunningProcesses(t *testing.T) {
	got := ownProcesses(parseProcesses([]byte(`process=7 Ssl
arg=/lab/n1/opt/etcd/etcd
arg=--password=secret

process=8 Tl
args=/lab/n1/opt/etcd/etcd --name etcd1

process=9 R
arg=/lab/n1/opt/etcd/etcd
arg=--version

process=10 S
arg=/lab/n2/opt/etcd/etcd
`)), "/lab/n1")
	want := []nodeops.ProcessFacts{
		{PID: 7, Argv: []string{"/lab/n1/opt/etcd/etcd", "--password=***"}},
		{PID: 8, Argv: []string{"/lab/n1/opt/etcd/etcd", "--name", "etcd1"}, StoppedState: true},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestParseAlarm(t *testing.T) {
	for _, s := range []string{"memberID:10501334649042878790 alarm:NOSPACE ", "memberID:10501334649042878790  alarm:NOSPACE"} {
		if id, alarm, ok := parseAlarm(s); !ok || id != 10501334649042878790 || alarm != "NOSPACE" {
			t.Errorf("%q: %d %s %v", s, id, alarm, ok)
		}
	}
	if _, _, ok := parseAlarm("etcdserver: no leader"); ok {
		t.Error("that is no alarm")
	}
}

// torn is a connection whose command never ends, after it said something.
type torn struct{ localConn }

func (c *torn) Run(ctx context.Context, cmd remote.Command, s remote.Streams) (remote.Result, error) {
	mark := cmd.Argv[4]
	fmt.Fprintf(s.Stdout, "motd\n\n%s clock\n1718357862.5\n\n%s host\nhostname=h\nuid=0\n\n%s env\npath=/etc/etcd.env\n\n%s platform\nhas=/et", mark, mark, mark, mark)
	return remote.Result{}, fmt.Errorf("lost: %w", remote.ErrOutcomeUnknown)
}

func (c *torn) Dial(context.Context, string, string) (net.Conn, error) {
	return nil, remote.ErrUnreachable
}

type oneConn struct{ conn remote.Conn }

func (o oneConn) Conn(context.Context, string) (remote.Conn, error) { return o.conn, nil }

func TestTornProbeTellsWhatCame(t *testing.T) {
	n := remote.Node{Name: "n"}
	c := NewCollector(nodeops.Config{}, []remote.Node{n}, oneConn{&torn{localConn{node: n}}})
	f, err := c.Collect(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	got := f.Nodes[0]
	if got.Host.Hostname != "h" || got.ErrorKind != remote.FailureTimeout || got.Error == "" || got.Ports != nil {
		t.Errorf("%+v", got)
	}
}

func TestMembersOfOtherClusters(t *testing.T) {
	// A node that came up as a cluster of its own does not decide who is a
	// member.
	env := func(peer string) etcdconf.EnvFacts {
		return etcdconf.EnvFacts{Values: map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": peer}}
	}
	main := []nodeops.Member{{ID: "a", Name: "e1", PeerURLs: []string{"https://N1.local:2380/"}}, {ID: "b", Name: "e2", PeerURLs: []string{"https://10.0.0.2:2380"}}}
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{
		{Node: "n0", Env: env("https://10.0.0.9:2380"), Endpoint: nodeops.EndpointFacts{ClusterID: "lone", Healthy: true,
			OwnMembers: []nodeops.Member{{ID: "x", Name: "e9"}}, OwnMembersFrom: etcdops.FromLocal}},
		{Node: "n1", Env: env("https://n1.local:2380"), Endpoint: nodeops.EndpointFacts{ClusterID: "main", Healthy: true, OwnMembers: main, OwnMembersFrom: etcdops.FromLocal}},
		{Node: "n2", Address: "10.0.0.2", Endpoint: nodeops.EndpointFacts{ClusterID: "main", Healthy: true}},
	}}
	mergeMembers(&f, map[string]answer{"n0": {confirmed: f.Nodes[0].Endpoint.OwnMembers}, "n1": {confirmed: main}})
	if f.MembersFrom != etcdops.FromLinearizable || len(f.Members) != 2 || f.Members[0].Node != "n1" || f.Members[1].Node != "n2" {
		t.Errorf("%s: %+v", f.MembersFrom, f.Members)
	}
}

// TestMemberOfAnAlias: a node that is away and named by an alias is the one that the
// member without a node is left with; of two, none is.
func TestMemberOfAnAlias(t *testing.T) {
	for away, want := range map[int]string{1: "m3", 2: ""} {
		f := etcdops.Facts{}
		var own []nodeops.Member
		for i, name := range []string{"m1", "m2", "m3"} {
			peer := "https://10.0.0." + strconv.Itoa(i+1) + ":2380"
			own = append(own, nodeops.Member{ID: name, Name: name, PeerURLs: []string{peer}})
			n := nodeops.NodeFacts{Node: name, Address: name}
			if i < 3-away {
				n.Reachable, n.Env.Values = true, map[string]string{"ETCD_INITIAL_ADVERTISE_PEER_URLS": peer}
				n.Endpoint = nodeops.EndpointFacts{Answers: true, ClusterID: "c"}
			}
			f.Nodes = append(f.Nodes, n)
		}
		f.Nodes[0].Endpoint.OwnMembers = own
		mergeMembers(&f, nil)
		if got := f.Members[2].Node; got != want {
			t.Errorf("%d away: the last member is on %q, want %q", away, got, want)
		}
	}
}

func TestProbeChangesNothing(t *testing.T) {
	for _, shell := range shells(t) {
		dir := tree(t, map[string]string{
			"etc/etcd.env": "ETCD_DATA_DIR='" + "@" + "'\n", "data/member/snap/db": "x", "tmp/a.db": "y",
			"etc/machine-id": "abc\n",
		})
		env := filepath.Join(dir, "etc/etcd.env")
		write(t, env, `ETCD_DATA_DIR="`+strings.NewReplacer(`"`, `\"`, `$`, `\$`).Replace(dir)+`/data"`+"\n")
		before := listing(t, dir)
		cmd := probeCommand(nodeops.Config{Unit: "etcd.service", EnvFile: "/etc/etcd.env", BinDir: "/opt", SnapshotDirs: []string{"/tmp"}},
			remote.Node{Name: "n", Root: dir}, "MARK", nil, "")
		out, errOut, status := runScript(shell, "", "probe.sh", cmd.Argv[4:]...)
		if status != 0 || errOut != "" {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
		var n nodeops.NodeFacts
		o := probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}
		o.fill(&n, nodeops.Config{})
		if n.Data.Path != dir+"/data" || !n.Data.HasDB || len(n.Snapshots) != 1 || n.Host.MachineID != "abc" {
			t.Errorf("%v: data %+v, snapshots %v", shell, n.Data, n.Snapshots)
		}
		if got := listing(t, dir); !reflect.DeepEqual(got, before) {
			t.Errorf("%v: the probe changed something: %v", shell, got)
		}
	}
}

func TestProbeWithoutTools(t *testing.T) {
	// Nothing but a shell and what POSIX has: absent facts, no failure.
	bin := t.TempDir()
	for _, tool := range []string{"awk", "sort", "cat", "head", "tail", "tr", "sed", "od", "cut", "wc", "ls", "grep", "id", "date", "uname", "ps", "df", "du"} {
		for _, dir := range []string{"/usr/bin", "/bin"} {
			if _, err := os.Stat(dir + "/" + tool); err == nil {
				_ = os.Symlink(dir+"/"+tool, bin+"/"+tool)
				break
			}
		}
	}
	dir := tree(t, map[string]string{"etc/etcd.env": "ETCD_NAME=x\n"})
	cmd := probeCommand(nodeops.Config{EnvFile: "/etc/etcd.env"}, remote.Node{Root: dir}, "MARK", nil, "")
	conn := &localConn{env: []string{"PATH=" + bin}}
	var out bytes.Buffer
	res, err := conn.Run(t.Context(), cmd, remote.Streams{Stdout: &out})
	if err != nil || res.Exit != 0 {
		t.Fatalf("status %d, %v: %s", res.Exit, err, res.Stderr)
	}
	var n nodeops.NodeFacts
	o := probeOutput{parts: splitProbe(out.Bytes(), "MARK"), sent: time.Now(), first: time.Now()}
	o.fill(&n, nodeops.Config{})
	if n.Env.Name() != "x" || n.Env.Error != "" || n.Versions.Etcd != "" || n.Service.Seen() {
		t.Errorf("%+v", n)
	}
	if last := o.parts[len(o.parts)-1].name; last != "end" {
		t.Errorf("the last part is %s", last)
	}
}

func TestAddressesOfTheProbe(t *testing.T) {
	got := parseAddresses([]byte("eth0 10.0.0.12/24 \neth0 10.0.0.100/24 extra\nlo ::1/128 \nnoise\n- 10.1.0.1/0\n"))
	want := []nodeops.AddressFacts{
		{IP: "10.0.0.12", Bits: 24, Device: "eth0"}, {IP: "10.0.0.100", Bits: 24, Device: "eth0", Extra: true},
		{IP: "::1", Bits: 128, Device: "lo"}, {IP: "10.1.0.1", Device: "-"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v", got)
	}
	if got := parseAddresses([]byte("eth0 10.0.0.12/24\nmore\n")); got != nil {
		t.Errorf("an answer that was cut short tells %+v", got)
	}
}

// TestAnswersOfDefrag: what etcdctl 3.7 printed, and what is none of it.
func TestAnswersOfDefrag(t *testing.T) {
	lease, err := nodeops.ParseLease([]byte(`{"cluster_id":4840756392626035648,"member_id":13011276891815387040,"revision":538,"raft_term":6,"ID":2279000193219134812,"TTL":60,"Error":""}`))
	if err != nil || lease != "1fa0a299dfdf855c" {
		t.Errorf("lease %q, %v", lease, err)
	}
	if _, err := nodeops.ParseLease([]byte(`{"TTL":60}`)); err == nil {
		t.Error("a lease without an id")
	}
	alarms, err := nodeops.ParseAlarms([]byte(`{"header":{"revision":538},"alarms":[{"memberID":13011276891815387040,"alarm":1},{"memberID":7,"alarm":2}]}`))
	if err != nil || !slices.Equal(alarms, []string{etcdops.AlarmNoSpace, "CORRUPT"}) {
		t.Errorf("alarms %v, %v", alarms, err)
	}
	if alarms, err := nodeops.ParseAlarms([]byte(`{"header":{"revision":538}}`)); err != nil || len(alarms) > 0 {
		t.Errorf("alarms %v, %v", alarms, err)
	}
	h := nodeops.Host{Facts: nodeops.NodeFacts{Env: etcdconf.EnvFacts{Values: map[string]string{"ETCD_ADVERTISE_CLIENT_URLS": "https://10.0.0.1:2379"}}}}
	for _, revision := range []string{"0", "-1", "x", ""} {
		if _, err := h.Etcdctl().Compact(revision); err == nil {
			t.Errorf("compacted to %q", revision)
		}
	}
}
