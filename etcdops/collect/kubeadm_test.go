package collect

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// TestParsePodLog: a line that the kubelet cut into pieces is one line again.
func TestParsePodLog(t *testing.T) {
	const log = "2025-12-19T15:58:00.123456789Z stderr F {\"level\":\"info\"}\n" +
		"2025-12-19T15:58:01Z stderr P {\"level\":\n" +
		"2025-12-19T15:58:01Z stderr F \"panic\"}\n" +
		"torn\n"
	lines := parsePodLog([]byte(log))
	if len(lines) != 2 || lines[0].Text != `{"level":"info"}` || lines[1].Text != `{"level":"panic"}` || lines[0].Time.Nanosecond() != 123456789 {
		t.Errorf("%+v", lines)
	}
}

// TestPlaneIsTakenOffWhole: a second manifest of any part of the control plane is seen by
// the probe, and refused before the first one is moved. What a run keeps off is named, and
// the line for a person brings all of it back.
func TestPlaneIsTakenOffWhole(t *testing.T) {
	const apiserver, scheduler = "metadata: {name: a}\n  component: kube-apiserver\n", "  component: kube-scheduler\n"
	tools := t.TempDir()
	for tool, text := range map[string]string{"systemctl": "echo active", "crictl": "", "journalctl": "", "dmesg": "", "ps": "", "ss": "", "lsof": ""} {
		write(t, filepath.Join(tools, tool), "#!/bin/sh\n"+text+"\n")
		if err := os.Chmod(filepath.Join(tools, tool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	for _, shell := range shells(t) {
		look := func(dir string) nodeops.NodeFacts {
			out, errOut, status := runScript(shell, "", "probe.sh", probeCommand(nodeops.Config{}, remote.Node{Root: dir}, "MARK", nil, "").Argv[4:]...)
			if status != 0 {
				t.Fatalf("%v: status %d, %s", shell, status, errOut)
			}
			n := nodeops.NodeFacts{Node: "n", Reachable: true, Root: dir}
			o := probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}
			o.fill(&n, nodeops.Config{})
			return n
		}
		dir := tree(t, map[string]string{
			"etc/kubernetes/manifests/kube-apiserver.yaml":     apiserver,
			"etc/kubernetes/manifests/kube-scheduler.yaml":     scheduler,
			"etc/kubernetes/manifests/kube-scheduler.yaml.bak": scheduler,
		})
		manifests := dir + "/etc/kubernetes/manifests/"
		before := listing(t, dir)
		hold := append([]string{"hold", dir, "0", nodeops.APIServerName}, nodeops.Watchers()...)
		_, errOut, status := runScript(shell, "", "hold-pod.sh", hold...)
		if status != script.Refused || !strings.Contains(errOut, "kube-scheduler.yaml.bak is a manifest of kube-scheduler too") {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
		if after := listing(t, dir); !reflect.DeepEqual(after, before) {
			t.Errorf("%v: refused, and changed:\n%v\n%v", shell, before, after)
		}
		if got, want := look(dir).Plane, []nodeops.PlaneFacts{{Name: "kube-scheduler", Rival: manifests + "kube-scheduler.yaml.bak"}}; !reflect.DeepEqual(got, want) {
			t.Errorf("%v: %+v, want %+v", shell, got, want)
		}

		if err := os.Remove(manifests + "kube-scheduler.yaml.bak"); err != nil {
			t.Fatal(err)
		}
		before = listing(t, dir)
		if _, errOut, status = runScript(shell, "", "hold-pod.sh", hold...); status != 0 {
			t.Fatalf("%v: status %d, %s", shell, status, errOut)
		}
		n := look(dir)
		if got := n.HeldPlane(); !reflect.DeepEqual(got, []string{nodeops.APIServerName, "kube-scheduler"}) {
			t.Errorf("%v: held are %v", shell, got)
		}
		line := nodeops.Host{Facts: n}.Plane().LetGoByHand()
		if out, err := exec.Command("sh", "-c", line+" && rmdir "+remote.Quote(dir+"/etc/kubernetes/novatui")).CombinedOutput(); err != nil {
			t.Errorf("%v: %s: %v, %s", shell, line, err, out)
		}
		if after := listing(t, dir); !reflect.DeepEqual(after, before) {
			t.Errorf("%v: %s\nleaves %v\nwant %v", shell, line, after, before)
		}
	}
}
