//go:build e2e && linux

package kubeadm_test

import (
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/creack/pty"

	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/remote/script"
	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// asInDrill brings a drill's incident about on some nodes; none means all.
func asInDrill(name string, nodes ...string) step {
	return func(c *cluster) error {
		all, err := drill.LoadScenarios("")
		c.must(err)
		s, _ := lists.Find(all, func(s drills.Scenario) bool { return s.Name == name })
		return c.each(nodes, func(_ int, node string) error {
			_, err := c.Exec(c.ctx, node, "sh", "-c", script.Text("drill.sh"), "sh", "", s.Script.Inject)
			return err
		})
	}
}

// describeNode lists every file that a drill may touch with its owner, mode and content, and the units, images and swap.
// What a run keeps has novatui in its name.
const describeNode = `list() { find /etc/kubernetes /var/lib/kubelet/{config.yaml,kubeadm-flags.env,pki} /etc/{containerd,default,fstab,hosts,systemd/system} /root/.kube/config \
	! -path '/etc/kubernetes/novatui*' ! -name '*.novatui-*' "$@" | sort; }
list -printf '%p %U:%G %m %l\n'; list -type f -exec sha256sum {} +
systemctl show -p UnitFileState -p ActiveState kubelet containerd; ctr -n k8s.io images ls -q | sort; cat /proc/swaps`

func (c *cluster) describeNodes() (lines []string) {
	for _, node := range c.Nodes() {
		out, err := c.shell(node, describeNode)
		c.must(err)
		for line := range strings.Lines(out) {
			lines = append(lines, node+": "+line)
		}
	}
	return lines
}

func (c *cluster) requireNodesAs(before []string) {
	c.t.Helper()
	if now := c.describeNodes(); !slices.Equal(before, now) {
		c.t.Errorf("gone:\n%s\nnew:\n%s", lists.Without(before, now), lists.Without(now, before))
	}
}

func startStaging(t *testing.T, nodes int) *cluster {
	t.Helper()
	labtest.OnlyFull(t)
	c := startCluster(t, kit.Places()[0], nodes)
	c.perform((*cluster).startKubelets, waitUntilWorking, on("install -D /dev/null /etc/novatui/staging"))
	return c
}

func TestDrillsOnOneNode(t *testing.T) { checkDrills(t, 1) }

func TestDrillsOnThreeNodes(t *testing.T) { checkDrills(t, 3) }

// checkDrills has `drill check` inject, repair and undo each drill on the control plane.
func checkDrills(t *testing.T, nodes int) {
	t.Helper()
	c, only := startStaging(t, nodes), regexp.MustCompile(os.Getenv("ONLY"))
	all, err := drill.LoadScenarios("")
	c.must(err)
	all = slices.DeleteFunc(all, func(s drills.Scenario) bool { return !s.IsScripted() || !only.MatchString(s.Name) })
	for _, s := range labtest.ChooseCases(t, all, func(s drills.Scenario) []string { return []string{s.Script.Changed} }) {
		hasPassed := t.Run(s.Name, func(t *testing.T) {
			c.t, c.record, c.began = t, openRecord(t), time.Now()
			before := c.describeNodes()
			if out := c.runOrFail("novatui drill check " + s.Name + " --cluster novatui.yaml --confirm=" + hosts.ClusterName); !strings.Contains(out, "100 points") {
				t.Errorf("not all points:\n%s", out)
			}
			c.perform(waitUntilWorking)
			c.requireNodesAs(before)
		})
		if c.t = t; !hasPassed {
			c.must(c.replace(kit.Places()[0]))
			c.perform((*cluster).startKubelets, waitUntilWorking, on("install -D /dev/null /etc/novatui/staging"))
		}
	}
}

// makeWorse is a trainee who tries everything.
const makeWorse = `systemctl disable -q --now kubelet; systemctl mask -q --runtime kubelet; chmod 777 /etc/kubernetes/pki; chown 1 ` + kubeletConfig + `
rm -r $manifests ` + pkiDir + `sa.key; echo x >/etc/default/kubelet; mkdir /etc/kubernetes/old; echo x >/etc/kubernetes/old/x; kill_containers '.*'`

// TestDrillIsUndoneWithoutItsTrainer kills all of novatui on the trainer's machine. The node puts its files back by itself, and
// a later undo does so again.
func TestDrillIsUndoneWithoutItsTrainer(t *testing.T) {
	c := startStaging(t, 1)
	before := c.describeNodes()
	trainer := c.Operate(c.ctx, binDir+"/novatui", "drill", "old-guide", "--cluster", "novatui.yaml", "--limit", "2m", "--confirm", hosts.ClusterName)
	terminal, err := pty.Start(trainer)
	c.must(err)
	defer terminal.Close()
	var shown strings.Builder
	for !strings.Contains(shown.String(), "Incident channel") {
		if _, err := io.CopyN(&shown, terminal, 1); err != nil {
			t.Fatalf("%v\n%s", err, &shown)
		}
	}
	c.must(trainer.Process.Kill())
	_ = trainer.Wait() // It was killed.
	c.runOrFail(`pkill -f -- "--at=.* --cluster=$PWD/"`)

	c.perform(on(makeWorse))
	c.must(c.waitFor(6*time.Minute, func() error { return on("[ ! -e /etc/systemd/system/novatui-drill-undo.timer ]")(c) }))
	c.perform(waitUntilWorking, on(makeWorse))
	c.runOrFail("novatui drill undo --cluster novatui.yaml")
	c.perform(waitUntilWorking)
	c.requireNodesAs(before)
}
