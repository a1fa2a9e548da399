package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/test/testkit/remotetest"
)

const k3sDB = "var/lib/rancher/k3s/server/db"

// foreignCluster is a cluster of one node with some files, in which PORT is that of its SSH server. It runs a command on
// it, which must end with the wanted status; more are lines for the cluster file.
func foreignCluster(t *testing.T, want int, files map[string]string) func(more string, args ...string) (out, errOut string) {
	t.Helper()
	dir := t.TempDir()
	s := remotetest.NewServer(t, remotetest.ServerOptions{})
	for name, content := range files {
		name, content = filepath.Join(dir, name), strings.ReplaceAll(content, "PORT", fmt.Sprint(s.Port()))
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	file := fmt.Sprintf("cluster: k8s\nenvironment: lab\nnodes:\n"+
		"  - {name: m1, address: 127.0.0.1, root: %q, ssh: {port: %d, user: me, identity_files: [%q], known_hosts: [%q]}}\n",
		dir, s.Port(), s.Key(), s.KnownHosts())
	cluster := filepath.Join(dir, "cluster.yaml")
	return func(more string, args ...string) (out, errOut string) {
		t.Helper()
		if err := os.WriteFile(cluster, []byte(more+file), 0o600); err != nil {
			t.Fatal(err)
		}
		var o, e bytes.Buffer
		p := &program{term: terminal{stdout: &o, stderr: &e, env: []string{"HOME=" + dir, "XDG_STATE_HOME=" + dir}}}
		if status := p.run(append(args, "--cluster", cluster)); status != want {
			t.Errorf("%v: status %d, want %d\n%s%s", args, status, want, o.String(), e.String())
		}
		return o.String(), e.String()
	}
}

// TestSQLiteIsNamed: K3s without etcd is named in the first sentence, and is neither diagnosed nor given a procedure.
func TestSQLiteIsNamed(t *testing.T) {
	run := foreignCluster(t, 3, map[string]string{k3sDB + "/etcd/name": "m1", k3sDB + "/state.db": ""})
	for lang, first := range map[string]string{"en": "K3s uses SQLite", "ru": "K3s здесь использует SQLite"} {
		if out, _ := run("", "diagnose", "--lang", lang); !strings.HasPrefix(out, first) || strings.Contains(out, "--cluster-reset") || strings.Contains(out, "etcd-snapshot") {
			t.Errorf("diagnose says\n%s", out)
		}
	}
	out, _ := run("", "diagnose", "-o", "json")
	if d := checkDistroFields(t, out); d.State != "unknown" || d.Datastore != "sqlite" || len(d.Causes) > 0 || d.Recommended.Procedure != "none" {
		t.Errorf("%+v", d)
	}
}

// TestDiagnosedDistroKeepsItsFields: scripts written while these platforms were only detected keep working.
func TestDiagnosedDistroKeepsItsFields(t *testing.T) {
	// The client URL keeps the diagnosis away from an etcd that this machine may run.
	run := foreignCluster(t, 0, map[string]string{
		k3sDB + "/etcd/member/wal/0-0.wal": "", k3sDB + "/etcd/config": "advertise-client-urls: https://127.0.0.1:PORT\nlisten-peer-urls: https://127.0.0.1:PORT\n" +
			"initial-advertise-peer-urls: https://127.0.0.1:PORT\n",
	})
	out, _ := run("", "diagnose", "-o", "json")
	if d := checkDistroFields(t, out); d.Datastore != "etcd" || d.Quorum.Voters != 1 {
		t.Errorf("%+v", d)
	}
}

// checkDistroFields checks the fields that `diagnose -o json` had on K3s before it was diagnosed.
func checkDistroFields(t *testing.T, out string) (d output.Diagnosis) {
	t.Helper()
	var fields map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal([]byte(out), &d), json.Unmarshal([]byte(out), &fields)); err != nil {
		t.Fatal(err)
	}
	for _, name := range strings.Fields("schema cluster platform look vendors_way state impact quorum kubernetes members nodes causes recommended procedures") {
		if value := string(fields[name]); value == "" || value == "null" {
			t.Errorf("%s is %q", name, value)
		}
	}
	if d.Platform != "k3s" || !slices.Contains(d.Look, "k3s etcd-snapshot ls") || !strings.Contains(string(fields["vendors_way"]), "--cluster-reset") {
		t.Errorf("platform %s, look %q, vendors_way %s", d.Platform, d.Look, fields["vendors_way"])
	}
	var names []string
	for _, p := range d.Procedures {
		if names = append(names, p.Name); p.Verdict != "blocked" {
			t.Errorf("%s is %s", p.Name, p.Verdict)
		}
	}
	for _, name := range strings.Fields("restart rejoin restore salvage defrag renew") {
		if !slices.Contains(names, name) {
			t.Errorf("procedures lack %s: %q", name, names)
		}
	}
	return d
}

// TestVendorsWayFitsTheScreen: the way of each platform is printed whole, in both languages,
// and no line is wider than 80 columns: a wrapped command is easily copied in part.
func TestVendorsWayFitsTheScreen(t *testing.T) {
	run := foreignCluster(t, 3, map[string]string{k3sDB + "/etcd/name": "m1"})
	for _, p := range []nodeops.Platform{
		nodeops.PlatformK3s, nodeops.PlatformRKE2, nodeops.PlatformK0s,
		nodeops.PlatformTalos, nodeops.PlatformContainer,
	} {
		for _, lang := range msg.Languages {
			out, _ := run("platform: "+string(p)+"\n", "diagnose", "--lang", lang)
			_, way, _ := strings.Cut(out, msg.New(lang).T("vendor.title")[:40])
			for _, line := range strings.Split(way, "\n") {
				if text.Width(line) > 80 {
					t.Errorf("%s, %s: %d columns: %s", p, lang, text.Width(line), line)
				}
			}
			for _, step := range p.VendorsWay() {
				for _, command := range step.Commands {
					if last := command[strings.LastIndex(command, "\n")+1:]; !strings.Contains(way, last+"\n") {
						t.Errorf("%s, %s: lacks %s", p, lang, command)
					}
				}
			}
		}
	}
}
