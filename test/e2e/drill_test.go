//go:build e2e && linux

package e2e_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestDrillOnMachines: drills break machines that allow it, and afterwards those have the keys, members, settings and
// certificates that they had. Whoever plays only follows the program.
func TestDrillOnMachines(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	h := start(t, hosts.Options{})
	for _, node := range h.Nodes() {
		if _, err := h.Exec(t.Context(), node, "install", "-D", "/dev/null", "/etc/novatui/staging"); err != nil {
			t.Fatal(err)
		}
	}
	before := belongings(t, h)
	for _, drill := range []string{"stop", "hang", "corrupt-db", "corrupt-wal", "wipe-data", "lose-quorum", "lose-all", "two-at-once"} {
		a := h.Novatui(t.Context(), nil, "drill", "check", drill, "--confirm", h.Cluster())
		if a.Exit != done || !strings.Contains(string(a.Stdout), "100 points") {
			t.Fatalf("%s: exit %d\n%s\n%s", drill, a.Exit, a.Stdout, a.Stderr)
		}
		t.Logf("%s", strings.TrimSpace(string(a.Stdout)))
		now := belongings(t, h)
		for _, what := range slices.Sorted(maps.Keys(before)) {
			if now[what] != before[what] {
				t.Errorf("after %s, %s:\n%s\nbefore it:\n%s", drill, what, now[what], before[what])
			}
		}
	}
}

// belongings are what a drill must leave as it was: by machine, what etcd serves and who its members are, its settings
// and certificates with their owners and modes, and whether its unit may start.
func belongings(t *testing.T, h *hosts.Hosts) map[string]string {
	t.Helper()
	all := map[string]string{}
	if err := h.Healthy(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, node := range h.Nodes() {
		keys, err := h.Keys(t.Context(), node)
		if err != nil {
			t.Fatal(err)
		}
		var b strings.Builder
		for _, key := range slices.Sorted(maps.Keys(keys)) {
			b.WriteString(key + "=" + keys[key] + "\n")
		}
		all["keys of "+node] = b.String()
		c, err := h.Client(node)
		if err != nil {
			t.Fatal(err)
		}
		list, err := c.MemberList(t.Context())
		_ = c.Close()
		if err != nil {
			t.Fatal(err)
		}
		all["members by "+node] = ""
		for _, m := range list.Members {
			all["members by "+node] += m.String() + "\n"
		}
		if all["files of "+node], err = h.Exec(t.Context(), node, "/bin/sh", "-c", `
			for d in /etc/etcd.env /etc/etcd /etc/ssl/etcd /etc/kubernetes; do
				[ ! -e "$d" ] || find "$d" ! -name '*novatui-*' -exec stat -c '%n %U:%G %a' {} + | sort
				[ ! -e "$d" ] || find "$d" -type f ! -name '*novatui-*' -exec sha256sum {} + | sort
			done
			systemctl show -p LoadState -p UnitFileState -p ActiveState etcd
			ls /etc/systemd/system/etcd.service.d 2>/dev/null | grep '\.conf$' || :`); err != nil {
			t.Fatal(err)
		}
	}
	return all
}
