package collect

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	staticPodUID   = "0f3a5c7e9b1d2f4a6c8e0a1b3c5d7e9f"
	ordinaryPodUID = "11111111-2222-4333-8444-555555555555"
	nobodyUID      = 65534
)

// namesake is a process that has the name of a component, and where it runs.
type namesake struct {
	attr    *syscall.SysProcAttr
	setuid  bool   // its program is setuid root
	cgroup  string // replaces /proc/PID/cgroup; NAME is the component
	mainPID bool   // systemd reports it as the unit's main process
}

func asNobody() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobodyUID, Gid: nobodyUID}}
}

func inUserNamespace() *syscall.SysProcAttr {
	ids := []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getuid(), Size: 1}}
	return &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWUSER, UidMappings: ids}
}

// start runs the process on a node until the test ends.
func (p namesake) start(t *testing.T, n toolNode, name string, args ...string) {
	t.Helper()
	cmd := exec.Command("/bin/sh")
	if p.setuid { // in the test's own directory, which no other user can enter
		cmd.Path = n.dir + "/setuid"
		write(t, cmd.Path, read(t, "/bin/sh"))
		if err := os.Chmod(cmd.Path, 0o700|os.ModeSetuid); err != nil {
			t.Fatal(err)
		}
	}
	cmd.Args, cmd.Dir, cmd.SysProcAttr = append([]string{name, "-c", "read x"}, args...), "/", p.attr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil && p.attr != nil {
		t.Skipf("this user cannot start such a process: %v", err)
	} else if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = stdin.Close(), cmd.Wait() })
	pid := cmd.Process.Pid
	if p.cgroup != "" {
		n.write(t, fmt.Sprintf("proc/%d/cgroup", pid), strings.ReplaceAll(p.cgroup, "NAME", name)+"\n")
		n.write(t, fmt.Sprintf("proc/%d/cmdline", pid), strings.Join(cmd.Args, "\x00")+"\x00")
	}
	if p.mainPID {
		n.play(t, map[string]string{"systemctl": fmt.Sprintf(`case "$*" in "show %s.service "*MainPID*) echo MainPID=%d ;; esac`, name, pid)})
	}
}

// newNodeWithPods has the real ps, and the kubelet's directories of a static and an ordinary pod of a component.
func newNodeWithPods(t *testing.T, name string) toolNode {
	t.Helper()
	n := newToolNode(t, map[string]string{
		"etc/kubernetes/admin.conf": "admin", "etc/systemd/system/kube-apiserver.service": "", "opt/chosen": "name: chosen",
		"var/lib/kubelet/pods/" + staticPodUID + "/containers/" + name + "/0":   "",
		"var/lib/kubelet/pods/" + ordinaryPodUID + "/containers/" + name + "/0": "",
	})
	if err := os.Remove(n.path + "/ps"); err != nil {
		t.Fatal(err)
	}
	return n
}

// TestOnlyRealComponentsChooseFiles: any user can give a process any name and arguments.
func TestOnlyRealComponentsChooseFiles(t *testing.T) {
	labtest.OnlyMore(t)
	systemdUID := strings.ReplaceAll(ordinaryPodUID, "-", "_")
	for name, c := range map[string]struct {
		process namesake
		// Root may start etcd by hand, but not the API server.
		api, etcd bool
	}{
		"another user":                  {namesake{attr: asNobody()}, false, false},
		"root in a user namespace":      {namesake{attr: inUserNamespace()}, false, false},
		"a setuid program":              {namesake{setuid: true}, false, false},
		"root by hand":                  {namesake{cgroup: "0::/user.slice/user-0.slice/session-1.scope"}, false, true},
		"root in an ordinary pod":       {namesake{cgroup: "0::/kubepods/burstable/pod" + ordinaryPodUID + "/c0ffee"}, false, false},
		"the same with systemd cgroups": {namesake{cgroup: "0::/kubepods.slice/kubepods-pod" + systemdUID + ".slice/crio-c0ffee.scope"}, false, false},
		"a cgroup made inside a pod":    {namesake{cgroup: "0::/kubepods/pod" + ordinaryPodUID + "/c/kubepods/pod" + staticPodUID + "/NAME.service"}, false, false},
		"a cgroup made by a user":       {namesake{cgroup: "0::/user.slice/user-1.slice/user@1.service/kubepods/pod" + staticPodUID + "/NAME.service"}, false, false},
		"another static pod":            {namesake{cgroup: "0::/kubepods/pod" + strings.Repeat("a", 32) + "/c0ffee"}, false, false},
		"the unit as its own user":      {namesake{attr: asNobody(), mainPID: true}, true, true},
		"a child in the unit":           {namesake{cgroup: "0::/system.slice/NAME.service"}, true, true},
		"the static pod in cgroup v1":   {namesake{cgroup: "2:cpu:/x\n1:name=systemd:/kubepods/burstable/pod" + staticPodUID + "/c0ffee\n0::/"}, true, true},
		"the static pod in cgroup v2": {namesake{
			cgroup: "0::/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod" + staticPodUID + ".slice/crio-c0ffee.scope",
		}, true, true},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNodeWithPods(t, "kube-apiserver")
			c.process.start(t, n, "kube-apiserver", "--encryption-provider-config="+n.dir+"/opt/chosen")
			for _, shell := range shells(t) {
				_, errOut, status := runScript(shell, "", "archive.sh", n.dir, "")
				if status != 0 || slices.Contains(nodeops.ParseArchived([]byte(errOut)).Files, "opt/chosen") != c.api {
					t.Errorf("%v: the archive: status %d\n%s", shell, status, errOut)
				}
				if keys := n.look(t, shell).KeyNames; slices.Contains(keys, "chosen") != c.api {
					t.Errorf("%v: the probe read the keys %q", shell, keys)
				}
			}
			n = newNodeWithPods(t, "etcd")
			c.process.start(t, n, "etcd", "--force-new-cluster", "--key-file="+n.dir+"/opt/chosen")
			for _, shell := range shells(t) {
				facts := n.look(t, shell)
				forced := slices.ContainsFunc(facts.Running, func(p nodeops.ProcessFacts) bool { return slices.Contains(p.Argv, "--force-new-cluster") })
				if key := facts.Env.Values["ETCD_KEY_FILE"]; (key != "") != c.etcd || forced != c.etcd {
					t.Errorf("%v: etcd's key is %q, its processes are %+v", shell, key, facts.Running)
				}
			}
		})
	}
}

// TestFakeKubeletIsReported: its files stay out of the archive, and the node says which process it ignored.
func TestFakeKubeletIsReported(t *testing.T) {
	n := newNodeWithPods(t, "kubelet")
	namesake{}.start(t, n, "kubelet", "--config="+n.dir+"/opt/chosen")
	_, errOut, status := runScript(shells(t)[0], "", "archive.sh", n.dir, "")
	if status != 0 || strings.Contains(errOut, "opt/chosen") || !strings.Contains(errOut, "ignored=kubelet[") {
		t.Errorf("status %d\n%s", status, errOut)
	}
}
