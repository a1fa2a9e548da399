package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/output"
	"github.com/novatui/novatui/remote/remotetest"
	"github.com/novatui/novatui/ui/text"
)

// foreignCluster is a cluster of one node with the files of K3s. It runs a command on it,
// which must end as refused; more are lines for the cluster file.
func foreignCluster(t *testing.T) func(more string, args ...string) (out, errOut string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "var/lib/rancher/k3s/server/db/etcd"), 0o755); err != nil {
		t.Fatal(err)
	}
	s := remotetest.NewServer(t, remotetest.ServerOptions{})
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
		p := &program{stdout: &o, stderr: &e, env: []string{"HOME=" + dir, "XDG_STATE_HOME=" + dir}}
		if status := p.run(append(args, "--cluster", cluster)); status != 3 {
			t.Errorf("%v: status %d, want 3\n%s%s", args, status, o.String(), e.String())
		}
		return o.String(), e.String()
	}
}

// TestForeignPlatform: on a cluster of K3s diagnose and plan name it in the first
// sentence, judge nothing, plan nothing, and end as refused.
func TestForeignPlatform(t *testing.T) {
	run := foreignCluster(t)
	for lang, c := range map[string]struct{ first, lost string }{
		"en": {"etcd is embedded in K3s", "Quorum is lost"},
		"ru": {"etcd встроен в K3s", "Кворум потерян"},
	} {
		out, _ := run("", "diagnose", "--lang", lang)
		if !strings.HasPrefix(out, c.first) || strings.Contains(out, c.lost) || !strings.Contains(out, "k3s etcd-snapshot ls") ||
			!strings.Contains(out, "k3s server --cluster-reset --cluster-reset-restore-path=SNAPSHOT") {
			t.Errorf("diagnose says\n%s", out)
		}
		if _, said := run("", "plan", "restart", "--node", "m1", "--lang", lang); !strings.HasPrefix(said, "novatui: "+c.first) {
			t.Errorf("plan says\n%s", said)
		}
	}
	out, _ := run("", "diagnose", "-o", "json")
	var d output.Diagnosis
	if err := json.Unmarshal([]byte(out), &d); err != nil {
		t.Fatal(err)
	}
	if d.Platform != "k3s" || d.State != "unknown" || len(d.Causes) > 0 || d.Recommended.Procedure != "none" || len(d.Look) == 0 {
		t.Errorf("%+v", d)
	}
	for _, p := range d.Procedures {
		if p.Verdict != "blocked" {
			t.Errorf("%s is %s", p.Name, p.Verdict)
		}
	}
}

// TestVendorsWayFitsTheScreen: the way of each platform is printed whole, in both languages,
// and no line is wider than 80 columns: a wrapped command is easily copied in part.
func TestVendorsWayFitsTheScreen(t *testing.T) {
	run := foreignCluster(t)
	for _, p := range []etcdops.Platform{
		etcdops.PlatformK3s, etcdops.PlatformRKE2, etcdops.PlatformK0s,
		etcdops.PlatformTalos, etcdops.PlatformContainer,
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
