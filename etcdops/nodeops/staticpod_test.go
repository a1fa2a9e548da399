package nodeops

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops/etcdconf"
	"github.com/novatui/novatui/remote"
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
		if got := (StaticPod{}).ParseState([]byte(c.said)); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s:\n%+v, want\n%+v", c.name, got, c.want)
		}
	}
}

// TestOnlyOwnPodsAreEnded: a kubelet that has not reached its API server since its start ends
// no pod, so hold-pod.sh restarts it and ends them itself: what it has taken off in this call
// or in one before, and not what somebody else has. The transcript tells of the restart.
func TestOnlyOwnPodsAreEnded(t *testing.T) {
	const controllers, scheduler = "kube-controller-manager", "kube-scheduler"
	pods, restarts := t.TempDir(), filepath.Join(t.TempDir(), "restarts")
	installPodTools(t, map[string]string{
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
	})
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
			if s := (StaticPod{}).ParseState([]byte(said)); s.TakenOff != foreign || s.Held == foreign || s.Running() != foreign {
				t.Errorf("%v: %s: %+v %s", shell, name, s, errOut)
			}
		}
	}
}

func TestKubeletIsJudgedByItsOwnLog(t *testing.T) {
	const started, registered = "Kubelet version\n", "Successfully registered node\n"
	installPodTools(t, map[string]string{
		"crictl":     ":",
		"systemctl":  `case $1 in is-active) echo active ;; show) echo 1 ;; restart) echo "restarted $2" ;; esac`,
		"journalctl": `case " $* " in *" --boot "*) ;; *) echo "$EARLIER_BOOT" ;; esac; echo "$THIS_BOOT"`,
	})
	for name, c := range map[string]struct {
		earlierBoot, thisBoot string
		restarts              bool
	}{
		"unregistered":                  {thisBoot: started, restarts: true},
		"registered":                    {thisBoot: started + registered},
		"same PID as before the reboot": {earlierBoot: started + registered, thisBoot: started, restarts: true},
		"standalone":                    {thisBoot: started + "Standalone mode, no API client\n"},
	} {
		t.Setenv("EARLIER_BOOT", c.earlierBoot)
		t.Setenv("THIS_BOOT", c.thisBoot)
		for _, shell := range shells(t) {
			dir := tree(t, map[string]string{"etc/kubernetes/manifests/kube-apiserver.yaml": "  component: kube-apiserver\n"})
			out, errOut, status := runScript(shell, "", "hold-pod.sh", "hold", dir, "0", APIServerName)
			if status != 0 || strings.Contains(out, "restarted kubelet") != c.restarts {
				t.Errorf("%s, %v: status %d, want a restart: %t\n%s%s", name, shell, status, c.restarts, out, errOut)
			}
		}
	}
}

// TestOnlyPodsThatCompareAreWaitedFor: elsewhere the members start together.
func TestOnlyPodsThatCompareAreWaitedFor(t *testing.T) {
	for flag, want := range map[string]bool{"ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK=true": true, "ETCD_FEATURE_GATES=X=true,InitialCorruptCheck=true": true, "ETCD_NAME=etcd1": false} {
		name, value, _ := strings.Cut(flag, "=")
		h := Host{Facts: NodeFacts{Platform: PlatformKubeadm, Env: etcdconf.EnvFacts{Values: map[string]string{name: value}}}}
		if _, wanted := h.AwaitCheck(); wanted != want {
			t.Errorf("%s: %t", flag, wanted)
		}
	}
}

// installPodTools puts shell scripts, by name, at the front of PATH.
func installPodTools(t *testing.T, scripts map[string]string) {
	t.Helper()
	tools := t.TempDir()
	for tool, text := range scripts {
		write(t, filepath.Join(tools, tool), "#!/bin/sh\n"+text+"\n")
		if err := os.Chmod(filepath.Join(tools, tool), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", tools+":"+os.Getenv("PATH"))
}
