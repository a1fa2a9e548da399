package manual

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func findCommands(t *testing.T, c *cluster, id string) string {
	t.Helper()
	for _, step := range c.planner().Write().Steps {
		if step.ID == id {
			return strings.Join(step.Commands, "\n")
		}
	}
	return ""
}

func TestRunbooksAreValidShellAndFitTheScreen(t *testing.T) {
	var script strings.Builder
	for _, platform := range []nodeops.Platform{k3s, rke2, k0sPlatform} {
		for _, procedure := range []nodeops.Procedure{restart, rejoin, salvage, restore} {
			p := newCluster(platform, procedure).planner()
			if !p.Refuse().Zero() {
				continue
			}
			book := p.Write()
			for _, step := range slices.Concat(book.Steps, book.FollowUp, book.Rollback) {
				for _, text := range slices.DeleteFunc([]msg.Msg{step.Title, step.Note, step.Verify}, msg.Msg.Zero) {
					checkText(t, text)
				}
				script.WriteString("# " + string(platform) + " " + string(procedure) + " " + step.ID + "\n" + strings.Join(step.Commands, "\n") + "\n")
			}
		}
	}
	for line := range strings.Lines(script.String()) {
		// A long path or a sed script cannot be broken.
		if len(line) > 75 && !strings.Contains(line, "/^ExecStart=/") && len(slices.MaxFunc(strings.Fields(line), func(a, b string) int { return len(a) - len(b) })) < 50 {
			t.Errorf("too long: %s", line)
		}
	}
	cmd := exec.Command("sh", "-n")
	cmd.Stdin = strings.NewReader(script.String())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestRejoinRemovesTheMemberThatTheClusterLists(t *testing.T) {
	c := newCluster(k3s, rejoin)
	c.Facts.Members[1].ID = "ff" // that of the second cluster which the node has bootstrapped
	old := &c.node(1).Endpoint.OwnMembers[1]
	old.Node, old.Name = "", "master-2-0a1b2c3d"
	if got := findCommands(t, c, "remove/master-2"); !strings.Contains(got, `"id":162,`) {
		t.Errorf("member a2 is not removed:\n%s", got)
	}
	old.Name = "master-2-b-0a1b2c3d"
	if got := findCommands(t, c, "remove/master-2"); got != "" {
		t.Errorf("another node's member is removed:\n%s", got)
	}
}

func TestRejoinChoosesARunningServer(t *testing.T) {
	c := newCluster(rke2, rejoin)
	if got := c.planner().ChooseSeed(); got != "master-1" {
		t.Errorf("joins %s, although it is configured to join master-1", got)
	}
	c.node(1).Service.State = nodeops.ServiceStopped // Its etcd and its API server keep running.
	if got := c.planner().ChooseSeed(); got != "master-3" {
		t.Errorf("joins %s, although only master-3 runs its server", got)
	}
}

func TestStagingComesFirstUntilItIsObserved(t *testing.T) {
	c := newCluster(k3s, restore)
	book := c.planner().Write()
	if progress, _ := book.Observe(nil, c.Facts); progress["stage/master-2"] != runbook.NotYet {
		t.Errorf("before: %v", progress)
	}
	c.node(2).Distro.Staged = []string{"/var/lib/rancher/k3s/restore.novatui-" + tag + "/etcd-snapshot.db"}
	if progress, _ := book.Observe(nil, c.Facts); book.FindCurrent(progress) != 1 {
		t.Errorf("after: %v", progress)
	}
}

func TestResetRepeatsTheUnit(t *testing.T) {
	c := newCluster(k3s, restore)
	c.node(2).Distro.Settings = []distro.Setting{
		{Name: "node-name", Value: "hidden-by-config", Origin: distro.OriginEnv},
		{Name: "data-dir", Value: "/srv/k3s", Origin: distro.OriginEnv},
		{Name: "server", Value: "https://old:6443", Origin: distro.OriginEnv},
		{Name: "node-name", Value: "b", Origin: distro.OriginConfig},
		{Name: "cluster-init", Value: "true", Origin: distro.OriginFlag},
		{Name: "etcd-arg", Value: "a=1", Origin: distro.OriginFlag},
		{Name: "etcd-arg", Value: "b=2", Origin: distro.OriginFlag},
		{Name: "etcd-s3-secret-key", Secret: true, Origin: distro.OriginFlag},
		{Name: "token", Secret: true, Origin: distro.OriginFlag},
	}
	want := []string{"--data-dir=/srv/k3s", "--etcd-arg=a=1", "--etcd-arg=b=2", "--token-file=/var/lib/rancher/k3s/server/token"}
	if secrets, flags, missing := repeatUnit(c.planner().newServer("master-2")); !slices.Equal(flags, want) || len(secrets)+len(missing) > 0 {
		t.Errorf("got %q, %q and %v", flags, secrets, missing)
	}
}

func TestSnapshotIsSentToTheSeed(t *testing.T) {
	c := newCluster(k3s, restore)
	c.Snapshots[0].Node = etcdops.LocalNode
	if got := findCommands(t, c, "send/master-1"); !strings.Contains(got, "novatui snapshot put /backup/snapshot") {
		t.Errorf("got %q", got)
	}
	access := runbook.Access{Routes: map[string]runbook.Route{"a": {SSH: []string{"ssh", "a"}, Sudo: true}}}
	if got, want := runOver(access, "a", "cat", "/my file"), `ssh a sudo -n cat ''\''/my file'\'''`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestEveryServerThatJoinsGivesUpItsCredentials(t *testing.T) {
	if got := findCommands(t, newCluster(rke2, rejoin), "rename/master-2"); !strings.Contains(got, "server/cred") {
		t.Errorf("a server that missed a restore keeps them:\n%s", got)
	}
	c := newCluster(k3s, restore)
	c.node(3).Distro.EtcdDisabled = true
	if got := c.planner().Write().FollowUp[0]; got.Node != "master-3" || !strings.Contains(got.Commands[0], "server/cred") {
		t.Errorf("a server without etcd keeps them:\n%s", got.Commands)
	}
	if back := c.planner().Write().Rollback; back[len(back)-1].Node != "master-3" {
		t.Error("the rollback leaves a server without etcd on the snapshot's keys")
	}
}

func TestJoinersUseTheAddressThatTheSeedBinds(t *testing.T) {
	for bind, want := range map[string]string{"10.1.0.2": "10.1.0.2", "fd00::2": "[fd00::2]", "0.0.0.0": "10.0.0.2", "::": "10.0.0.2"} {
		c := newCluster(k3s, restore)
		c.set(2, distro.Setting{Name: "bind-address", Value: bind, Origin: distro.OriginConfig})
		if got := findCommands(t, c, "point/master-1"); !strings.Contains(got, "https://"+want+":6443") {
			t.Errorf("bind-address %s:\n%s", bind, got)
		}
	}
}

func TestRejoinUpdatesOnlyATokenOfAnotherCA(t *testing.T) {
	c := newCluster(k3s, rejoin)
	c.set(2, distro.Setting{Name: "token", Secret: true, Origin: distro.OriginFlag, File: "/k3s.service"})
	for hash, want := range map[string]bool{"": false, c.node(1).Distro.TokenCA: false, strings.Repeat("b", 64): true} {
		c.node(2).Distro.ConfiguredTokenCA = hash
		if got := findCommands(t, c, "pin/master-2"); strings.Contains(got, "daemon-reload") != want {
			t.Errorf("with the hash %q:\n%s", hash, got)
		}
	}
}
