package ui

import (
	"context"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
)

func (f *fake) Others(context.Context) (backend.Others, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.others) == 0 {
		return backend.Others{}, nil
	}
	o := f.others[0]
	f.others = f.others[1:]
	return o, nil
}

func (f *fake) Join(o backend.Others) (backend.ClusterInfo, error) {
	f.nodes = o.Size
	return f.Cluster(), nil
}

var alone = []backend.Others{{Text: msg.M("others.alone", "node", "master-1"), Alone: true}}

// oneNamed is a cluster of three of which one node was named.
func oneNamed(f *fake) {
	f.nodes = 1
	f.others = []backend.Others{{Text: msg.M("others.found", "n", 2), Size: 3, Nodes: "ops@172.31.100.97,172.31.100.105,172.31.100.106", Found: []backend.Found{
		{Name: "etcd2", Address: "172.31.100.105", From: msg.M("others.from.env", "node", "master-1")},
		{Address: "172.31.100.106", From: msg.M("others.from.log", "node", "master-1")},
	}}}
}

// TestOthersJoin: the nodes that were found are connected to once the operator has agreed,
// and the diagnosis is of all of them.
func TestOthersJoin(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, oneNamed)
	d.pass(time.Second)
	d.shows("2 more members", "etcd2 172.31.100.105 etcd config on master-1", "172.31.100.106 etcd log on master-1")
	if d.f.nodes != 1 || d.f.looks != 0 {
		t.Fatalf("%d nodes and %d looks before the answer", d.f.nodes, d.f.looks)
	}
	d.press("enter")
	d.pass(time.Second)
	d.shows("1 Cluster", "master-1", "master-2", "master-3")
}

// TestOthersDeclined: the operator may go on with what he named; closing the question
// decides nothing, and enter asks it again.
func TestOthersDeclined(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, oneNamed)
	d.pass(time.Second)
	d.press("esc")
	d.pass(5 * time.Second)
	d.hides("1 Cluster", "Continue with all")
	d.press("enter")
	d.shows("Continue with all 3 nodes")
	d.press("2")
	d.pass(time.Second)
	d.shows("1 Cluster", "master-1")
	d.hides("master-2")
}

// TestOthersInRounds: what was found may know of more, which is asked again.
func TestOthersInRounds(t *testing.T) {
	d := drive(t, "en", "healthy", 80, 24, func(f *fake) {
		oneNamed(f)
		first := f.others[0]
		first.Size, first.Found = 2, first.Found[:1]
		second := f.others[0]
		second.Found = second.Found[1:]
		f.others = []backend.Others{first, second}
	})
	d.pass(time.Second)
	d.shows("Continue with all 2 nodes")
	d.press("enter")
	d.pass(time.Second)
	d.shows("Continue with all 3 nodes", "172.31.100.106")
	d.hides("172.31.100.105 etcd config")
	d.press("enter")
	d.pass(time.Second)
	d.shows("1 Cluster", "master-3")
}

// TestAlone: where nobody knows whether a node is the only one, the operator says so before
// anything is judged, or leaves.
func TestAlone(t *testing.T) {
	for key, leaves := range map[string]bool{"1": true, "2": false} {
		d := drive(t, "en", "healthy", 80, 24, func(f *fake) { f.nodes, f.others = 1, alone })
		d.pass(time.Second)
		d.shows("may not be the only control-plane node")
		if d.f.looks != 0 {
			t.Error("judged before the answer")
		}
		d.press(key)
		d.pass(time.Second)
		if d.quit != leaves || d.f.looks > 0 == leaves {
			t.Errorf("%s: left %t, %d looks", key, d.quit, d.f.looks)
		}
	}
}
