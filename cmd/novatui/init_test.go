package main

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// TestInitOfSilentNodes: of one node that could not be looked at no cluster of one is made. A
// list is written as it was given. Either way it is said why nobody was reached.
func TestInitOfSilentNodes(t *testing.T) {
	for nodes, written := range map[string]bool{
		"[ { name: a, address: 127.0.0.1, root: /a, ssh: { port: 1 } } ]":                                                              false,
		"[ { name: a, address: 127.0.0.1, root: /a, ssh: { port: 1 } }, { name: b, address: 127.0.0.1, root: /b, ssh: { port: 1 } } ]": true,
	} {
		dir := t.TempDir()
		file, out := filepath.Join(dir, "old.yaml"), filepath.Join(dir, "new.yaml")
		if err := os.WriteFile(file, []byte("cluster: x\nenvironment: lab\nnodes: "+nodes+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		var said bytes.Buffer
		p := &program{term: terminal{stderr: &said}}
		p.term.origin.ClusterFile, p.term.batch, p.term.lang = file, true, "en"
		sessions := p.newConnector()
		o := &initOptions{term: &p.term, finder: sessions.finder, sessions: sessions, out: out}
		err := o.writeClusterFile(t.Context())
		if _, none := os.Stat(out); (err == nil) != written || errors.Is(none, fs.ErrNotExist) == written {
			t.Errorf("%s: %v, %v", nodes, err, none)
		}
		if !strings.Contains(said.String(), "a: 127.0.0.1:1 refused the connection") {
			t.Errorf("not said why:\n%s", said.String())
		}
	}
}

// TestNamesOfInit: who was named by an IP address gets its host name; a name that a file gives
// is what its operators know the machine by, and stays.
func TestNamesOfInit(t *testing.T) {
	f := etcdops.Facts{Nodes: []nodeops.NodeFacts{
		{Node: "etcd-a", Address: "10.0.0.1", Host: nodeops.HostFacts{Hostname: "m1"}},
		{Node: "10.0.0.2", Address: "10.0.0.2", Host: nodeops.HostFacts{Hostname: "m2"}},
	}}
	if got := hostNames(f, true); len(got) != 1 || got["10.0.0.2"] != "m2" {
		t.Errorf("from a file: %v", got)
	}
	if got := hostNames(f, false); len(got) != 2 {
		t.Errorf("from --nodes: %v", got)
	}
}
