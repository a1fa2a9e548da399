package inventory

import (
	"reflect"
	"strings"
	"testing"

	"github.com/novatui/novatui/remote"
)

// TestPeerAddress: only an address at which another machine can be reached is taken, by the
// rules of the cluster file.
func TestPeerAddress(t *testing.T) {
	for hosts, want := range map[string]string{
		"10.0.0.2":                        "10.0.0.2",
		"127.0.0.1 10.0.0.2":              "10.0.0.2",
		"m2.example.com":                  "m2.example.com",
		"fd00::2":                         "fd00::2",
		"127.0.0.1":                       "",
		"::1":                             "",
		"::ffff:127.0.0.1":                "",
		"0.0.0.0":                         "",
		"fe80::1":                         "",
		"224.0.0.1":                       "",
		"localhost":                       "",
		"LOCALHOST.":                      "",
		"a.localhost":                     "",
		"-oProxyCommand=x":                "",
		"root@m2":                         "",
		"m2,m3":                           "",
		"m2:22":                           "",
		"m2\x1b[2J":                       "",
		"$(id)":                           "",
		strings.Repeat("a", maxHost+1):    "",
		"m2;id " + strings.Repeat("b", 3): "bbb",
	} {
		if got := (Peer{Hosts: strings.Split(hosts, " ")}).Address(); got != want {
			t.Errorf("%q: got %q, want %q", hosts, got, want)
		}
	}
}

// TestWith: what was found is logged in to like what was named, is never doubled, and the
// list that names all of it makes the same nodes.
func TestWith(t *testing.T) {
	c, err := FromNodes("ops@m1.example.com:2222")
	if err != nil {
		t.Fatal(err)
	}
	all := With(c.Nodes, []Peer{
		{Name: "etcd1", Hosts: []string{"M1.example.com"}},
		{Name: "etcd2", Hosts: []string{"10.0.0.2"}},
		{Name: "etcd2", Hosts: []string{"10.0.0.3"}},
		{Hosts: []string{"fd00::4"}},
		{Hosts: []string{"127.0.0.1"}},
		{Name: "again", Hosts: []string{"10.0.0.2"}},
	})
	want := []remote.Node{
		{Name: "m1.example.com", Address: "m1.example.com", User: "ops", Port: 2222, Sudo: "auto"},
		{Name: "etcd2", Address: "10.0.0.2", User: "ops", Port: 2222, Sudo: "auto"},
		{Name: "10.0.0.3", Address: "10.0.0.3", User: "ops", Port: 2222, Sudo: "auto"},
		{Name: "node-4", Address: "fd00::4", User: "ops", Port: 2222, Sudo: "auto"},
	}
	if !reflect.DeepEqual(all, want) {
		t.Fatalf("got %+v", all)
	}
	list := List(all)
	if list != "ops@m1.example.com:2222,10.0.0.2:2222,10.0.0.3:2222,[fd00::4]:2222" {
		t.Errorf("list %s", list)
	}
	again, err := FromNodes(list)
	if err != nil {
		t.Fatal(err)
	}
	for i, n := range again.Nodes {
		if n.Name = all[i].Name; !reflect.DeepEqual(n, all[i]) {
			t.Errorf("%s makes %+v", list, n)
		}
	}
}

// FuzzList: the list of accepted nodes names the same ones.
func FuzzList(f *testing.F) {
	f.Add("user@a,b,c:2222")
	f.Add("a,u@[::1]:22,v@fd00::2")
	f.Fuzz(func(t *testing.T, list string) {
		c, err := FromNodes(list)
		if err != nil {
			return
		}
		again, err := FromNodes(List(c.Nodes))
		if err != nil || !reflect.DeepEqual(again, c) {
			t.Errorf("%q became %q: %+v, %v", list, List(c.Nodes), again, err)
		}
	})
}
