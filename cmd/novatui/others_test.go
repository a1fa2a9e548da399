package main

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
)

// TestOthersOfALab: of a real cluster one node is given, as --nodes gives it. While its etcd
// answers, that names the others; when it is stopped, its settings do. The members of a lab
// share the address of this machine, which leads to nobody else; where the settings name
// machines, these are offered, and without a terminal refused.
func TestOthersOfALab(t *testing.T) {
	l, err := lab.Up(t.Context(), lab.Options{OwnedByCaller: true, Program: binary})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Down(context.Background()); err != nil {
			t.Error(err)
		}
	})
	c, _, err := inventory.Load(l.ClusterFile())
	if err != nil {
		t.Fatal(err)
	}
	c.Path, c.Nodes = "", c.Nodes[:1]
	others := func() (string, backend.Others, error) {
		var out bytes.Buffer
		p := &program{term: terminal{stderr: &out}}
		s := p.newConnector().sessionWith(c, nil, ssh.Options{Warn: func(string, msg.Msg) {}})
		defer s.Close()
		o, err := s.Others(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return out.String(), o, func() error { err := completeCluster(t.Context(), &p.term, s, false); t.Log(out.String()); return err }()
	}

	_, o, err := others()
	if len(o.Found) != 2 || o.Found[0].Address != "" || o.Found[0].Told != "127.0.0.1" || o.Found[0].From.ID != "others.from.etcd" || o.Nodes != "" {
		t.Errorf("while etcd answers: %+v", o)
	}
	if exitStatus(t.Context(), err) != exitUsage {
		t.Errorf("went on without the others: %v", err)
	}

	if err := l.Break(t.Context(), "stop", "master-1"); err != nil {
		t.Fatal(err)
	}
	env := filepath.Join(c.Nodes[0].Root, inventory.DefaultEnvFile)
	settings := regexp.MustCompile(`(etcd[23]=https://)127\.0\.0\.1:\d+`).ReplaceAllString(read(t, env), "${1}203.0.113.7:2380")
	settings = strings.Replace(settings, "203.0.113.7", "203.0.113.6", 1)
	if err := os.WriteFile(env, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	_, o, err = others()
	if len(o.Found) != 2 || o.Found[0].Name != "etcd2" || o.Found[0].Address != "203.0.113.6" || o.Found[1].From.ID != "others.from.env" || o.Size != 3 {
		t.Errorf("by the settings: %+v", o)
	}
	if !strings.HasSuffix(o.Nodes, ",203.0.113.6:"+portOf(c)+",203.0.113.7:"+portOf(c)) {
		t.Errorf("list %q", o.Nodes)
	}
	if exitStatus(t.Context(), err) != exitUsage {
		t.Errorf("went on unasked: %v", err)
	}
}

func portOf(c inventory.Cluster) string {
	_, port, _ := strings.Cut(inventory.List(c.Nodes[:1]), ":")
	return port
}

// TestGlance: what the list of clusters says of a real one, and of those that a login would
// ask about, that let nobody in, or that do not answer. Nobody is ever asked.
func TestGlance(t *testing.T) {
	l, err := lab.Up(t.Context(), lab.Options{OwnedByCaller: true, Program: binary, Nodes: 1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Down(context.Background()); err != nil {
			t.Error(err)
		}
	})
	text := read(t, l.ClusterFile())
	dir := filepath.Dir(l.ClusterFile())
	files := []string{l.ClusterFile()}
	for name, change := range map[string][2]string{
		"unknown-key.yaml": {`known_hosts" ]`, `none" ]`},
		"no-login.yaml":    {`id_ed25519" ]`, `none" ]`},
		"silent.yaml":      {"port: " + portOf(mustLoad(t, l.ClusterFile())), "port: 1"},
		"wrong.yaml":       {"nodes:", "noes:"},
	} {
		changed := strings.Replace(text, change[0], change[1], 1)
		if changed == text {
			t.Fatalf("%s is like the original:\n%s", name, text)
		}
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(changed), 0o600); err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	p := &program{}
	p.term.msgs()
	list := newClusterList(&p.term, p.newConnector(), files)
	for i, e := range list.Entries() {
		name := filepath.Base(e.File)
		if e.Problem != "" {
			if name != "wrong.yaml" {
				t.Errorf("%s: %s", name, e.Problem)
			}
			continue
		}
		g := list.Look(t.Context(), i)
		login := name == "unknown-key.yaml" || name == "no-login.yaml"
		healthy := name == filepath.Base(l.ClusterFile())
		if g.Login != login || (g.State == readiness.Working) != healthy || g.Headline.Zero() {
			t.Errorf("%s: %+v", name, g)
		}
	}
}

func mustLoad(t *testing.T, file string) inventory.Cluster {
	t.Helper()
	c, _, err := inventory.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// TestToldOfThisMachine: a node may tell of a member at an address of this machine. Commands run
// here without a login only where that was named, or etcd is set up.
func TestToldOfThisMachine(t *testing.T) {
	own := ownAddress(t)
	for nodes, local := range map[string]bool{"203.0.113.9": session.RunsEtcd("/"), "203.0.113.9," + own: true} {
		p := &program{term: terminal{stderr: io.Discard}}
		p.term.origin.Nodes = nodes
		c, err := p.newConnector().finder.inventory(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		s := p.newConnector().sessionWith(c, nil, ssh.Options{Warn: func(string, msg.Msg) {}})
		if _, err := s.Join(backend.Others{Nodes: "203.0.113.9," + own}); err != nil {
			t.Error(err)
		}
		if n, err := s.Node(own); err != nil || n.Local != local {
			t.Errorf("after --nodes %s: %+v, %v", nodes, n, err)
		}
		s.Close()
	}
}
