package main

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const confirmLab = "--confirm=nova-lab"

// startBareLab is newArchiveLab with other options, and without a client of etcd.
func startBareLab(t *testing.T, o lab.Options) *archiveLab {
	o.OwnedByCaller, o.Program = true, binary
	l, err := lab.Up(t.Context(), o)
	a := &archiveLab{Lab: l, t: t, program: binary, home: t.TempDir(), dir: t.TempDir()}
	a.check(err)
	t.Cleanup(func() { a.check(l.Down(context.Background())) })
	return a
}

// systemctl returns what the command prints. is-enabled fails for most of its answers, so the status is left out.
func (a *archiveLab) systemctl(node string, args ...string) string {
	out, _ := exec.CommandContext(a.t.Context(), filepath.Join(a.NodeRoot(node), "usr/bin/systemctl"), args...).CombinedOutput()
	return strings.TrimSpace(string(out))
}

func (a *archiveLab) requireUnitFile(node, unit, want string) {
	a.t.Helper()
	if state := a.systemctl(node, "is-enabled", unit); state != want {
		a.t.Fatalf("%s on %s is %s, want %s", unit, node, state, want)
	}
}

func (a *archiveLab) listMembers() []*etcdserverpb.Member {
	a.t.Helper()
	list, err := a.etcd.MemberList(a.t.Context())
	a.check(err)
	return list.Members
}

func TestRepairAddsNoRemovedMember(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := newArchiveLab(t, 3)
	a.etcd.SetEndpoints(a.etcd.Endpoints()[:2]...)
	members := a.listMembers()
	third := members[slices.IndexFunc(members, func(m *etcdserverpb.Member) bool { return m.Name == "etcd3" })]
	a.await("the removal", func() bool { // etcd refuses it in the first seconds of a cluster.
		_, err := a.etcd.MemberRemove(a.t.Context(), third.ID)
		return err == nil
	})
	a.systemctl("master-3", "stop", "etcd")
	a.requireText(a.run(3, "repair", confirmLab), "needs your decision", "master-3 becomes a member", "plan rejoin")

	a.systemctl("master-3", "disable", "etcd")
	status := a.run(0, "status")
	if a.requireText(status, "All 2 members are healthy"); strings.Contains(status, "is down") {
		t.Errorf("the retired node counts as a member:\n%s", status)
	}
	a.requireText(a.run(0, "repair", confirmLab), "Nothing to repair")
	if n := len(a.listMembers()); n != 2 {
		t.Fatalf("%d members", n)
	}

	a.requireText(a.run(0, "rejoin", "--node", "master-3", confirmLab), "Side effects", "master-3 becomes a member")
	a.requireUnitFile("master-3", "etcd", "enabled")
	if n := len(a.listMembers()); n != 3 {
		t.Errorf("%d members after the rejoin", n)
	}
}

func TestRepairLeavesSpareNodesAlone(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := startBareLab(t, lab.Options{Nodes: 3, Spare: 2})
	a.requireText(a.run(0, "repair", confirmLab), "Nothing to repair")
	a.run(0, "join", "--node", "master-4", confirmLab)
	a.requireText(a.run(3, "repair", confirmLab), "master-5 becomes a member", "join --node master-5")
}

func TestMaskedKubeletNeedsItsOverride(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	a := startBareLab(t, lab.Options{Nodes: 3, Platform: lab.PlatformKubeadm})
	const node, override = "master-2", "masked-unit=masked-unit nova-lab"
	fix := []string{"fix-cause", "--node", node, confirmLab}
	a.systemctl(node, "mask", "--now", "kubelet")
	a.requireText(a.run(3, "repair", confirmLab), "kubelet is masked", "--override '"+override+"'")
	a.requireText(a.run(3, fix...), "gets unmasked")
	a.requireUnitFile(node, "kubelet", "masked")

	a.requireText(a.run(0, "plan", "fix-cause", "--node", node, "--override", override, "--out", "fix.json", "-o", "json"), `"kind": "masked-unit"`)
	a.run(3, "apply", "fix.json")
	run := regexp.MustCompile(`\d{8}-\d{6}-fix-cause-\w+`).FindString(a.run(0, "apply", "fix.json", "--override", override))
	a.requireUnitFile(node, "kubelet", "enabled")
	a.run(0, "rollback", run, confirmLab)
	a.requireUnitFile(node, "kubelet", "masked")
}
