//go:build e2e && linux

package e2e_test

import (
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// backedUp are hosts of which there is a full backup.
type backedUp struct {
	*hosts.Hosts
	t     *testing.T
	dir   string
	saved map[string]string
}

// startBackedUp skips the test below the full tier.
func startBackedUp(t *testing.T) backedUp {
	t.Helper()
	besideOthers(t)
	labtest.OnlyFull(t)
	h := backedUp{Hosts: start(t, hosts.Options{EtcdUser: true}), t: t, dir: t.TempDir()}
	var err error
	h.saved, err = h.Keys(t.Context(), "master-1")
	h.must(err)
	h.expect(0, "snapshot", "save", "--full", h.dir)
	return h
}

func (h backedUp) must(errs ...error) {
	h.t.Helper()
	testkit.Must(h.t, errs...)
}

func (h backedUp) expect(exit int, args ...string) string {
	h.t.Helper()
	a := h.Novatui(h.t.Context(), nil, args...)
	out := string(a.Stdout) + string(a.Stderr)
	if h.t.Logf("$ novatui %s\n%s", strings.Join(args, " "), out); a.Exit != exit {
		h.t.Fatalf("exit status %d, want %d", a.Exit, exit)
	}
	return out
}

func (h backedUp) checkKeys() {
	h.t.Helper()
	h.must(h.Healthy(h.t.Context()))
	for _, node := range h.Nodes() {
		if keys, err := h.Keys(h.t.Context(), node); err != nil || !maps.Equal(keys, h.saved) {
			h.t.Fatalf("%s has %d of %d keys: %v", node, len(keys), len(h.saved), err)
		}
	}
}

func (h backedUp) run(line string, nodes ...string) {
	h.t.Helper()
	for _, node := range nodes {
		_, err := h.Exec(h.t.Context(), node, "sh", "-ec", line)
		h.must(err)
	}
}

// paste runs on nodes the line of an output that begins with a command.
func (h backedUp) paste(out, command string, nodes ...string) {
	h.t.Helper()
	line := regexp.MustCompile(`(?m)^ *` + command + ` .*`).FindString(out)
	if line == "" {
		h.t.Fatalf("no line begins with %s", command)
	}
	h.run(line, nodes...)
}

// TestRebuildUnits rebuilds nodes whose etcd is a systemd unit: all of them, killed at every step, and then one beside
// the others. It rolls the last rebuild of all back.
func TestRebuildUnits(t *testing.T) {
	h := startBackedUp(t)
	ctx, dir := t.Context(), h.dir
	rebuild := []string{"rebuild", dir, "--confirm", h.Cluster()}
	snapshots, _ := filepath.Glob(dir + "/*.db")
	if out := h.expect(0, "rehearse", snapshots[0], "-o", "json"); !strings.Contains(out, `"enough": true`) {
		t.Error("the rehearsal does not call the backup enough")
	}
	h.expect(3, rebuild...) // The cluster is healthy.

	h.must(h.Reinstall(ctx, h.Nodes()...))
	h.expect(3, rebuild...) // Nobody confirms the new host keys.
	h.must(h.Workstation.TrustHostKeys())
	plan := filepath.Join(t.TempDir(), "plan.json")
	h.expect(0, "plan", "rebuild", "--snapshot", dir, "--out", plan)
	t.Logf("killed at %v", suite.KillAgainAndAgain(t, h.Hosts, plan))
	h.checkKeys()

	h.must(h.Reinstall(ctx, "master-2"), h.Workstation.TrustHostKeys())
	h.expect(0, rebuild...)
	h.must(h.Reboot(ctx, h.Nodes()...))
	h.checkKeys()

	h.must(h.Reinstall(ctx, h.Nodes()...), h.Workstation.TrustHostKeys())
	h.expect(0, rebuild...)
	journals := h.RunFiles("journal.jsonl")
	h.expect(0, "rollback", filepath.Base(filepath.Dir(journals[len(journals)-1])), "--confirm", h.Cluster(),
		"--override", "rollback-serving=rollback-serving "+h.Cluster(), "--override", "rollback-writes=rollback-writes "+h.Cluster())
	if out := h.expect(0, "diagnose"); !strings.Contains(out, "novatui plan rebuild") {
		t.Error("the nodes are not blank after the rollback")
	}
	h.expect(0, rebuild...)
	h.checkKeys()
}

// rebuildOverPackage reinstalls nodes with Debian's package, which starts its etcd, and does what novatui says.
func (h backedUp) rebuildOverPackage(dir string, nodes ...string) {
	h.t.Helper()
	checkAdvice := func(command string) {
		if out := h.expect(0, "diagnose"); !regexp.MustCompile(command).MatchString(out) {
			h.t.Errorf("the diagnosis does not lead to %s", command)
		}
	}
	ctx, rebuild := h.t.Context(), []string{"rebuild", dir, "--confirm", h.Cluster()}
	h.must(h.Reinstall(ctx, nodes...), h.Workstation.TrustHostKeys(), h.InstallPackage(ctx, nodes...))
	checkAdvice("systemctl disable")
	h.paste(h.expect(3, rebuild...), "systemctl disable", nodes...)
	checkAdvice(`novatui\s+(plan\s+)?rebuild`)
	h.expect(0, rebuild...)
	h.checkKeys()
}

func TestRebuildMemberOverPackage(t *testing.T) {
	h := startBackedUp(t)
	h.rebuildOverPackage(h.dir, "master-2")
	h.must(h.Reboot(t.Context(), "master-2"))
	h.checkKeys()
}

// TestRebuildOverPackage rebuilds from a backup that has a unit of its own, and from one that uses the package's.
func TestRebuildOverPackage(t *testing.T) {
	h := startBackedUp(t)
	h.rebuildOverPackage(h.dir, h.Nodes()...)

	h.run(`systemctl disable -q --now etcd
rm /etc/systemd/system/etcd.service
grep -v ^ETCD_DATA_DIR /etc/etcd.env >/etc/default/etcd
rm /etc/etcd.env
chown -R etcd /etc/ssl/etcd
install -d -m 700 -o etcd -g etcd /var/lib/etcd/default
mv /var/lib/etcd/member /var/lib/etcd/default
systemctl daemon-reload
systemctl enable -q etcd
systemctl start --no-block etcd`, h.Nodes()...)
	h.checkKeys()
	dir := t.TempDir()
	h.expect(0, "snapshot", "save", "--full", dir)
	h.rebuildOverPackage(dir, h.Nodes()...)
}

// TestRebuildAtChangedAddress follows the refusal of a node that has another address, until it has only that one.
func TestRebuildAtChangedAddress(t *testing.T) {
	h := startBackedUp(t)
	old, rebuild := h.Address("master-2"), []string{"rebuild", h.dir, "--confirm", h.Cluster()}
	h.must(h.Reinstall(t.Context(), h.Nodes()...), h.Network.ChangeAddress(t.Context(), "master-2"), h.Workstation.TrustHostKeys())
	h.paste(h.expect(3, rebuild...), "ip address add", "master-2")
	h.expect(0, rebuild...)

	h.run("ip address del "+old+"/24 dev eth0", "master-2")
	h.expect(0, "diagnose")
	d := suite.Diagnose(t, h.Hosts)
	if d.Recommended.Procedure != "readdress" {
		t.Fatalf("%s is recommended", d.Recommended.Procedure)
	}
	suite.Apply(t, h.Hosts, nil, suite.Plan(t, h.Hosts, d))
	h.checkKeys()
}
