package etcdops

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// TestReadPod: what show-pod.sh told on machines with a real kubelet, and the state that
// it means. The finishing time of a container that runs is the year 1 or 1970.
func TestReadPod(t *testing.T) {
	const there = "manifest=/etc/kubernetes/manifests/etcd.yaml\naway=\nnow=1766160000\nkubelet=active\nasked=1\n"
	const away = "manifest=/root/etcd.yaml\naway=/root/etcd.yaml\nnow=1766160000\nkubelet=active\nasked=1\n"
	const ended = "reason=Error\nstarted=2025-12-19T15:50:00.5Z\nfinished=2025-12-19T15:59:30.5Z\nattempt=3\npid=0\n"
	for _, c := range []struct {
		name, said string
		want       ServiceFacts
	}{
		{
			"it runs", there + "state=CONTAINER_RUNNING\ncode=0\nreason=\nstarted=2025-12-19T15:58:00.5Z\nfinished=1970-01-01T00:00:00Z\nattempt=2\npid=812\n",
			ServiceFacts{State: ServiceRunning, Active: "running", MainPID: 812, Restarts: 2, SinceSeconds: 120},
		},
		{
			"it fails again and again", there + "state=CONTAINER_EXITED\ncode=2\n" + ended,
			ServiceFacts{State: ServiceRetrying, Active: "exited", Sub: "the kubelet starts it again", Restarts: 3, SinceSeconds: 30, Result: "exit-code", ExitCode: "exited", ExitStatus: 2},
		},
		{
			"it is killed again and again", there + "state=CONTAINER_EXITED\ncode=137\n" + ended,
			ServiceFacts{State: ServiceRetrying, Active: "exited", Sub: "the kubelet starts it again", Restarts: 3, SinceSeconds: 30, Result: "exit-code", ExitCode: "killed", ExitStatus: 9},
		},
		{
			"its manifest was moved away", away + "state=CONTAINER_EXITED\ncode=0\n" + ended,
			ServiceFacts{State: ServiceStopped, Active: "stopped", Sub: "its manifest was moved away", TakenOff: true, Restarts: 3, SinceSeconds: 30, Result: ResultSuccess, ExitCode: "exited"},
		},
		{
			"there is no manifest", "manifest=\naway=\nnow=1766160000\nkubelet=active\nasked=1\n",
			ServiceFacts{State: ServiceStopped, Active: "no manifest", Missing: true, SinceSeconds: -1},
		},
		{"nobody could be asked", "manifest=/etc/kubernetes/manifests/etcd.yaml\naway=\nnow=1766160000\nkubelet=active\n", ServiceFacts{SinceSeconds: -1}},
	} {
		c.want.Name, c.want.User = podName, "root"
		if got := (staticPod{}).read([]byte(c.said)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n%+v, want\n%+v", c.name, got, c.want)
		}
	}
}

// TestParseManifest: flags count more than the environment, as they do for etcd.
func TestParseManifest(t *testing.T) {
	const text = `apiVersion: v1
kind: Pod
metadata:
  labels:
    component: etcd
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - --initial-cluster=kube1=https://10.78.0.11:2380
    - "--name=kube1"
    env:
    - {name: ETCD_NAME, value: other}
    - {name: ETCD_QUOTA_BACKEND_BYTES, value: "8589934592"}
    name: etcd
`
	got, err := ParseManifest([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{
		"ETCD_DATA_DIR": "/var/lib/etcd", "ETCD_INITIAL_CLUSTER": "kube1=https://10.78.0.11:2380",
		"ETCD_NAME": "kube1", "ETCD_QUOTA_BACKEND_BYTES": "8589934592",
	}
	if len(got) != len(want) {
		t.Errorf("%v", got)
	}
	for name, value := range want {
		if got[name] != value {
			t.Errorf("%s is %q, want %q", name, got[name], value)
		}
	}
	for _, bad := range []string{"", "kind: Pod\n", "spec: [", "spec: {containers: [{name: web}]}"} {
		if _, err := ParseManifest([]byte(bad)); !errors.Is(err, ErrManifest) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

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

// TestTwins: the first member of kubeadm lost its data and founded the cluster a second
// time, with the same ids. A cluster of one node alone is none.
func TestTwins(t *testing.T) {
	first, second := Member{ID: "a1"}, Member{ID: "b2"}
	both := []Member{first, second}
	nodes := func(own []Member, leader string) []NodeFacts {
		return []NodeFacts{
			{Node: "m1", Endpoint: EndpointFacts{Answers: true, ClusterID: "c", MemberID: "a1", LeaderID: "a1", OwnMembers: own}},
			{Node: "m2", Endpoint: EndpointFacts{Answers: true, ClusterID: "c", MemberID: "b2", LeaderID: leader, OwnMembers: both}},
		}
	}
	for _, c := range []struct {
		nodes []NodeFacts
		want  string
	}{
		{nodes([]Member{first}, "b2"), "c*"},
		{nodes(both, "a1"), "c"},
		{nodes([]Member{first}, "a1"), "c"}, // a member was just removed, and has not noticed
		{nodes([]Member{first}, "b2")[:1], "c"},
	} {
		for range 2 { // a second look changes nothing
			markTwins(c.nodes)
		}
		if got := c.nodes[0].Endpoint.ClusterID; got != c.want {
			t.Errorf("cluster id %q, want %q", got, c.want)
		}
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
		look := func(dir string) NodeFacts {
			out, errOut, status := runScript(shell, "", "probe.sh", probeCommand(Config{}, remote.Node{Root: dir}, "MARK", nil, "").Argv[4:]...)
			if status != 0 {
				t.Fatalf("%v: status %d, %s", shell, status, errOut)
			}
			n := NodeFacts{Node: "n", Reachable: true, Root: dir}
			o := probeOutput{parts: splitProbe([]byte(out), "MARK"), sent: time.Now(), first: time.Now()}
			o.fill(&n, Config{})
			return n
		}
		dir := tree(t, map[string]string{
			"etc/kubernetes/manifests/kube-apiserver.yaml":     apiserver,
			"etc/kubernetes/manifests/kube-scheduler.yaml":     scheduler,
			"etc/kubernetes/manifests/kube-scheduler.yaml.bak": scheduler,
		})
		manifests := dir + "/etc/kubernetes/manifests/"
		before := listing(t, dir)
		hold := append([]string{"hold", dir, "0", APIServerName}, Watchers()...)
		_, errOut, status := runScript(shell, "", "hold-pod.sh", hold...)
		if status != script.Refused || !strings.Contains(errOut, "kube-scheduler.yaml.bak is a manifest of kube-scheduler too") {
			t.Errorf("%v: status %d, %s", shell, status, errOut)
		}
		if after := listing(t, dir); !reflect.DeepEqual(after, before) {
			t.Errorf("%v: refused, and changed:\n%v\n%v", shell, before, after)
		}
		if got, want := look(dir).Plane, []PlaneFacts{{Name: "kube-scheduler", Rival: manifests + "kube-scheduler.yaml.bak"}}; !reflect.DeepEqual(got, want) {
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
		if got := n.HeldPlane(); !reflect.DeepEqual(got, []string{APIServerName, "kube-scheduler"}) {
			t.Errorf("%v: held are %v", shell, got)
		}
		line := Host{Facts: n}.Plane().LetGoByHand()
		if out, err := exec.Command("sh", "-c", line+" && rmdir "+remote.Quote(dir+"/etc/kubernetes/novatui")).CombinedOutput(); err != nil {
			t.Errorf("%v: %s: %v, %s", shell, line, err, out)
		}
		if after := listing(t, dir); !reflect.DeepEqual(after, before) {
			t.Errorf("%v: %s\nleaves %v\nwant %v", shell, line, after, before)
		}
	}
}

// TestOnlyOwnPodsAreEnded: a kubelet that has not reached its API server since its start ends
// no pod, so hold-pod.sh restarts it and ends them itself: what it has taken off in this call
// or in one before, and not what somebody else has. The transcript tells of the restart.
func TestOnlyOwnPodsAreEnded(t *testing.T) {
	const controllers, scheduler = "kube-controller-manager", "kube-scheduler"
	tools, pods, restarts := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "restarts")
	for tool, text := range map[string]string{
		// The files in pods are the pods, and their containers, that run. None ends by itself.
		"crictl": `cd ` + remote.Quote(pods) + ` && shift 2
all=$* verb=$1
shift $(($# - 1))
case $verb in
	ps | pods) for name in *; do case "$all " in *"=$name "*) echo "$name" ;; esac; done ;;
	inspect) printf 'state=CONTAINER_RUNNING\npid=7\n' ;;
	rmp) rm "$1" ;;
esac`,
		"systemctl": `case $1 in
	is-active) echo active ;;
	show) echo 1 ;;
	restart) echo "$2" >>` + remote.Quote(restarts) + ` ;;
esac`,
		"journalctl": `echo '"Kubelet version" kubeletVersion="v1.34.3"'`,
	} {
		write(t, filepath.Join(tools, tool), "#!/bin/sh\n"+text+"\n")
		if err := os.Chmod(filepath.Join(tools, tool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
	for _, shell := range shells(t) {
		write(t, restarts, "")
		for _, name := range []string{APIServerName, controllers, scheduler} {
			write(t, filepath.Join(pods, name), "")
		}
		dir := tree(t, map[string]string{
			"etc/kubernetes/manifests/kube-apiserver.yaml":        "  component: kube-apiserver\n",
			"etc/kubernetes/novatui/kube-controller-manager.yaml": "  component: kube-controller-manager\n",
			"root/kube-scheduler.yaml":                            "  component: kube-scheduler\n",
		})
		out, errOut, status := runScript(shell, "", "hold-pod.sh", "hold", dir, "0", APIServerName, controllers, scheduler)
		if status != 0 || !strings.Contains(out, "restarting the kubelet") || read(t, restarts) != "kubelet\n" {
			t.Errorf("%v: status %d, %s%s, restarted: %q", shell, status, out, errOut, read(t, restarts))
		}
		if left := listing(t, pods); !reflect.DeepEqual(left, map[string]string{"./": "", scheduler: ""}) {
			t.Errorf("%v: still running are %v, want %s", shell, left, scheduler)
		}
		// Whoever waits for the end of what was taken off can tell that this is not among it.
		for name, foreign := range map[string]bool{APIServerName: false, controllers: false, scheduler: true} {
			said, errOut, _ := runScript(shell, "", "show-pod.sh", dir, name)
			if s := (staticPod{}).read([]byte(said)); s.TakenOff != foreign || s.Held == foreign || s.Running() != foreign {
				t.Errorf("%v: %s: %+v %s", shell, name, s, errOut)
			}
		}
	}
}
