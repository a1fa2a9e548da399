package collect

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
)

// What the systemctl of a test answers.
const (
	noUnit      = "Id=etcd.service\nLoadState=not-found\nActiveState=inactive\nSubState=dead\n"
	stoppedUnit = "Id=etcd.service\nLoadState=loaded\nActiveState=inactive\nSubState=dead\nUnitFileState=enabled\n"
	runningUnit = "Id=etcd.service\nLoadState=loaded\nActiveState=active\nSubState=running\nMainPID=1\n"
)

// TestPlatforms runs the real probe on the files that each way of running etcd leaves.
func TestPlatforms(t *testing.T) {
	const manifest = "etc/kubernetes/manifests/etcd.yaml"
	// Beside an etcd of systemd the API server may be a static pod or a unit.
	const apiPod, apiUnit = "etc/kubernetes/manifests/kube-apiserver.yaml", "etc/systemd/system/kube-apiserver.service"
	env := map[string]string{
		"etc/etcd.env": "ETCD_NAME=etcd1\nETCD_DATA_DIR=/var/lib/etcd\n", manifest: "kind: Pod\n",
	}
	all := shells(t)
	for i, c := range []struct {
		name  string
		files map[string]string
		unit  string
		want  nodeops.Platform
	}{
		{"kubeadm", map[string]string{manifest: "kind: Pod\n"}, noUnit, nodeops.PlatformKubeadm},
		{"kubeadm with the package's unused unit", map[string]string{manifest: "kind: Pod\n"}, stoppedUnit, nodeops.PlatformKubeadm},
		{"OpenShift", map[string]string{"etc/kubernetes/manifests/etcd-pod.yaml": "{}"}, noUnit, nodeops.PlatformOpenShift},
		{"K3s", map[string]string{"var/lib/rancher/k3s/server/db/etcd/name": "m1"}, noUnit, nodeops.PlatformK3s},
		{"RKE2", map[string]string{"var/lib/rancher/rke2/server/db/etcd/name": "m1"}, noUnit, nodeops.PlatformRKE2},
		{"k0s", map[string]string{"var/lib/k0s/etcd/member/snap/db": ""}, noUnit, nodeops.PlatformK0s},
		{"a unit that starts a container", nil, stoppedUnit +
			"ExecStart={ path=/usr/bin/docker ; argv[]=/usr/bin/docker run --name etcd1 quay.io/coreos/etcd ; ignore_errors=no }\n", nodeops.PlatformContainer},
		{"a unit with a script that does", map[string]string{"bin/etcd": "#!/bin/bash\n/usr/bin/docker run \\\n  --name=etcd1\n"}, runningUnit +
			"ExecStart={ path=ROOT/bin/etcd ; argv[]=ROOT/bin/etcd ; ignore_errors=no }\n", nodeops.PlatformContainer},
		{"systemd", map[string]string{"etc/etcd.env": env["etc/etcd.env"], apiUnit: ""}, runningUnit, nodeops.PlatformSystemd},
		{"systemd, and the API server in a pod", map[string]string{"etc/etcd.env": env["etc/etcd.env"], apiPod: ""}, runningUnit, nodeops.PlatformSystemd},
		{"systemd, and an API server in both ways", map[string]string{"etc/etcd.env": env["etc/etcd.env"], apiPod: "", apiUnit: ""}, runningUnit, nodeops.PlatformSystemd},
		{"systemd beside a manifest that was left", env, runningUnit, nodeops.PlatformSystemd},
		{"systemd, stopped, beside a manifest that was left", env, stoppedUnit, nodeops.PlatformSystemd},
		{"systemd, stopped, with its settings on the command line", map[string]string{manifest: "kind: Pod\n"}, stoppedUnit +
			"ExecStart={ path=/usr/bin/etcd ; argv[]=/usr/bin/etcd --data-dir=/var/lib/etcd ; ignore_errors=no }\n", nodeops.PlatformSystemd},
		{"nothing of etcd", nil, noUnit, nodeops.PlatformNone},
		{"only data", map[string]string{"var/lib/etcd/member/wal/0-0.wal": "", "var/lib/etcd/member/snap/db": ""}, noUnit, nodeops.PlatformNone},
	} {
		t.Run(c.name, func(t *testing.T) {
			shell := all[i%len(all)]
			n, o := probedIn(t, shell, c.files, c.unit)
			if f := (etcdops.Facts{Nodes: []nodeops.NodeFacts{n}}); n.Platform != c.want || f.Platform() != c.want {
				t.Errorf("%v: the node is %q, the cluster %q, want %q\n%s", shell, n.Platform, f.Platform(), c.want, o.find("platform"))
			}
			beside := etcdops.Facts{Config: nodeops.Config{Platform: string(nodeops.PlatformKubeadm)}, Nodes: []nodeops.NodeFacts{n}}
			if want := c.want == nodeops.PlatformNone && c.files == nil; beside.SetUpAgain(n) != want {
				t.Errorf("%v: set up again: %t, data %+v", shell, !want, n.Data)
			}
			api := map[[2]bool]nodeops.APIServer{{true, false}: nodeops.APIServerPod, {false, true}: nodeops.APIServerUnit}
			_, pod := c.files[apiPod]
			_, unit := c.files[apiUnit]
			if want := api[[2]bool{pod, unit}]; n.APIServer != want {
				t.Errorf("%v: the API server is run as %q, want %q", shell, n.APIServer, want)
			}
			said := etcdops.Facts{Config: nodeops.Config{Platform: "systemd"}, Nodes: []nodeops.NodeFacts{n}}
			if said.Platform() != nodeops.PlatformSystemd {
				t.Errorf("the cluster file says systemd, and it is %q", said.Platform())
			}
		})
	}
}

// probedIn is what the real probe finds on a machine that has some files, and a unit as systemd shows it.
func probedIn(t *testing.T, shell []string, files map[string]string, unit string) (nodeops.NodeFacts, probeOutput) {
	t.Helper()
	dir, tools := tree(t, files), t.TempDir()
	write(t, filepath.Join(tools, "shown"), replaceRoot(unit, dir))
	for tool, script := range map[string]string{
		"systemctl": "cat '" + tools + "/shown'", "journalctl": "", "dmesg": "", "ps": "", "ss": "", "lsof": "",
	} {
		write(t, filepath.Join(tools, tool), "#!/bin/sh\n"+script+"\n")
		if err := os.Chmod(filepath.Join(tools, tool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	cfg := nodeops.Config{EnvFile: "/etc/etcd.env", BinDir: "/opt"}
	out, errOut, status := runScript(shell, "", "probe.sh", probeCommand(cfg, remote.Node{Root: dir}, "MARK", nil, lastGiven).Argv[4:]...)
	if status != 0 {
		t.Fatalf("%v: status %d, %s", shell, status, errOut)
	}
	n := nodeops.NodeFacts{Node: "n", Reachable: true, Root: dir}
	o := probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}
	o.fill(&n, cfg)
	return n, o
}

func replaceRoot(s, dir string) string { return strings.ReplaceAll(s, "ROOT", dir) }

// TestPlatformOfWhatRuns: an etcd in a container counts more than a unit that is off.
func TestPlatformOfWhatRuns(t *testing.T) {
	o := probeOutput{parts: []part{{name: "platform", text: []byte("has=/etc/kubernetes/manifests/etcd.yaml\n")}}}
	n := nodeops.NodeFacts{Service: nodeops.ServiceFacts{State: nodeops.ServiceStopped}, Env: etcdconf.EnvFacts{Exists: true, Values: map[string]string{"ETCD_DATA_DIR": "/var/lib/etcd"}}}
	n.Running = parseProcesses([]byte("process=12 Ssl container\narg=etcd\narg=--name=m1\n"))
	if o.fillPlatform(&n); n.Platform != nodeops.PlatformKubeadm {
		t.Errorf("%q with %+v", n.Platform, n.Running)
	}
}

// TestPlatformOfCluster: most nodes decide, and nodes that nobody saw do not.
func TestPlatformOfCluster(t *testing.T) {
	for _, c := range []struct {
		nodes []nodeops.Platform
		want  nodeops.Platform
	}{
		{[]nodeops.Platform{nodeops.PlatformKubeadm, nodeops.PlatformKubeadm, ""}, nodeops.PlatformKubeadm},
		{[]nodeops.Platform{nodeops.PlatformSystemd, nodeops.PlatformSystemd, nodeops.PlatformKubeadm}, nodeops.PlatformSystemd},
		{[]nodeops.Platform{nodeops.PlatformSystemd, nodeops.PlatformNone, nodeops.PlatformNone}, nodeops.PlatformSystemd},
		{[]nodeops.Platform{nodeops.PlatformNone, nodeops.PlatformNone}, nodeops.PlatformNone},
		{[]nodeops.Platform{nodeops.PlatformNone, ""}, nodeops.PlatformNone},
		{[]nodeops.Platform{"", ""}, ""},
	} {
		var f etcdops.Facts
		for _, p := range c.nodes {
			f.Nodes = append(f.Nodes, nodeops.NodeFacts{Platform: p})
		}
		if got := f.Platform(); got != c.want {
			t.Errorf("%q: %q, want %q", c.nodes, got, c.want)
		}
	}
}
