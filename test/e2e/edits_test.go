//go:build e2e && linux

package e2e_test

import (
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// An etcd that systemd runs as its own user gets back its config and its files' owner.
func TestEditsAndOwnersUnderSystemd(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{EtcdUser: true})
	node := h.Nodes()[1]
	shell := func(script string) (string, error) { return h.Exec(t.Context(), node, "sh", "-ec", script) }
	mustShell := func(script string) string {
		out, err := shell(script)
		if err != nil {
			t.Fatalf("%s: %v\n%s", script, err, out)
		}
		return out
	}
	require := func(want string, args ...string) {
		answer := h.Novatui(t.Context(), nil, args...)
		if out := string(answer.Stdout) + string(answer.Stderr); answer.Exit != 0 || !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Fatalf("novatui %s: exit status %d, want %q in:\n%s", args, answer.Exit, want, out)
		}
	}
	const (
		restart = "; systemctl restart --no-block etcd; until journalctl -u etcd --since -10s | grep -q 'Failed with result'; do sleep 0.2; done"
		state   = "cat /etc/etcd.env; find /var/lib/etcd/member ! -user etcd"
	)
	repair := []string{"repair", "--confirm", hosts.ClusterName}
	before := mustShell(state)

	mustShell("systemctl stop etcd; chown -R root /var/lib/etcd/member" + restart)
	require("Give /var/lib/etcd and its files to the user etcd", repair...)

	testkit.WaitFor(t, 2*time.Minute, "the record", func() error {
		h.Novatui(t.Context(), nil, "status")
		_, err := shell("grep -q /etc/etcd.env /var/lib/novatui/baseline/index.v1")
		return err
	})
	require(node+": no changes since", "changes")
	mustShell("echo ETCD_HEARTBEAT_INTERVAL=5000 >>/etc/etcd.env")
	require("not read by etcd yet (compared with the node's record) @@", "changes")
	require(`"unread": true`, "changes", "-o", "json")
	mustShell("true" + restart)
	require("Revert /etc/etcd.env to the node's record", repair...)
	if after := mustShell(state); after != before {
		t.Errorf("the node has\n%s\nand had\n%s", after, before)
	}
}
