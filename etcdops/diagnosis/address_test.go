package diagnosis

import (
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// movedHost gives the machine of a node another address: its etcd ends at each start.
func movedHost(f *etcdops.Facts, i int) *nodeops.NodeFacts {
	n := crashing(f, i)
	host := strings.TrimSuffix(strings.TrimPrefix(n.Env.Values["ETCD_INITIAL_ADVERTISE_PEER_URLS"], "https://"), ":2380")
	n.Env.Values["ETCD_LISTEN_PEER_URLS"] = "https://" + host + ":2380"
	n.Address = "10.0.0.1" + strings.TrimPrefix(host, "10.0.0.")
	n.Host.Addresses = []nodeops.AddressFacts{{IP: n.Address, Bits: 24, Device: "eth0"}}
	journal(n, 77, saysRunning, `{"level":"fatal","ts":"2026-11-03T14:00:01Z","caller":"etcdmain/etcd.go:157","msg":"discovery failed","error":"listen tcp `+host+`:2380: bind: cannot assign requested address"}`)
	return n
}

func TestNewAddresses(t *testing.T) {
	for name, c := range map[string]struct {
		members   int
		breakIt   func(f *etcdops.Facts)
		procedure nodeops.Procedure
		nodes     []string
	}{
		"of one of three":  {3, func(f *etcdops.Facts) { movedHost(f, 2) }, nodeops.ProcedureReaddress, []string{"master-2"}},
		"of two of five":   {5, func(f *etcdops.Facts) { movedHost(f, 2); movedHost(f, 4) }, nodeops.ProcedureReaddress, []string{"master-2", "master-4"}},
		"beside a stopped": {5, func(f *etcdops.Facts) { movedHost(f, 2); stopped(f, 4) }, restart, []string{"master-4"}},
		"of all": {3, func(f *etcdops.Facts) {
			for i := range f.Nodes {
				movedHost(f, i+1)
				f.Members[i].ID = ""
			}
			f.MembersFrom, f.HashRevision = etcdops.FromEnv, 0
		}, salvage, []string{"master-1"}},
		"while a disk is full": {3, func(f *etcdops.Facts) { movedHost(f, 2).Data.FreeBytes = 0 }, fixCause, []string{"master-2"}},
		"of which several could be it": {3, func(f *etcdops.Facts) {
			n := movedHost(f, 2)
			n.Address = "master-2"
			n.Host.Addresses = append(n.Host.Addresses, nodeops.AddressFacts{IP: "10.0.0.99", Bits: 24, Device: "eth1"})
		}, fixCause, []string{"master-2"}},
	} {
		t.Run(name, func(t *testing.T) {
			f := cluster(c.members)
			c.breakIt(&f)
			v := Diagnose(f)
			if r := v.Recommended; r.Procedure != c.procedure || !slices.Equal(r.Nodes, c.nodes) {
				t.Errorf("recommended %s on %v, want %s on %v\n%s", r.Procedure, r.Nodes, c.procedure, c.nodes, describe(v))
			}
			said := firstCause(t, v, "master-2").Title.ID
			if clear := c.procedure != fixCause; clear != (said == "diagnosis.listen-addr-absent.moved.title") {
				t.Errorf("the cause is told as %s", said)
			}
		})
	}
}

func advertiseWrongPort(n *nodeops.NodeFacts) {
	n.Env.Values["ETCD_ADVERTISE_CLIENT_URLS"] = "https://" + n.Address + ":2397"
	n.Endpoint.AdvertisedError = "connection refused"
}

func TestWrongClientURLWarnsOfLosingQuorum(t *testing.T) {
	for members, warns := range map[int]bool{1: true, 2: true, 3: false} {
		f := cluster(members)
		advertiseWrongPort(&f.Nodes[0])
		v := Diagnose(f)
		if c := v.Causes[0]; c.ID != "bad-config" || says(c.DoNot, []string{"interrupt-quorum"}) != warns {
			t.Errorf("%d members: the cautions are %v, want one about quorum: %v\n%s", members, c.DoNot, warns, describe(v))
		}
		checkWords(t, v)
	}
}

// Correcting a client URL restarts the member, so it must wait for every other one, also outside the cluster file.
func TestWrongClientURLWaitsForAllMembers(t *testing.T) {
	for name, c := range map[string]struct {
		breakIt  func(f *etcdops.Facts)
		reported bool
	}{
		"all are healthy":    {func(*etcdops.Facts) {}, true},
		"one is stopped":     {func(f *etcdops.Facts) { stopped(f, 3) }, false},
		"one is unreachable": {func(f *etcdops.Facts) { unreachable(f, 3) }, false},
		"one is not in the cluster file": {func(f *etcdops.Facts) {
			f.Nodes, f.Members[2].Node = f.Nodes[:2], ""
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := cluster(3)
			advertiseWrongPort(&f.Nodes[0])
			c.breakIt(&f)
			v := Diagnose(f)
			reported := slices.ContainsFunc(v.Causes, func(c etcdops.Cause) bool { return c.ID == "bad-config" })
			if reported != c.reported {
				t.Errorf("bad-config reported: %v, want %v\n%s", reported, c.reported, describe(v))
			}
		})
	}
}
