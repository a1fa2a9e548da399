//go:build e2e && linux

package e2e_test

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// readAlong runs on a node beside a salvage. The first etcd that is started on the copy, and all
// that belongs to it, is killed. What starts the second one is halted, until root and an ordinary
// user have tried to read through each of its sockets. It prints what listens, and both answers.
const readAlong = `set -u
etcd=''
next() {
	last=$etcd
	until etcd=$(pgrep -f '^[^ ]*/etcd .*--force-new-cluster') && [ "$etcd" != "$last" ]; do sleep 0.05; done
	starter=$(($(ps -o ppid= -p "$etcd")))
}
next
until [ -S "/proc/$etcd/cwd/client:1" ]; do sleep 0.05; done
pkill -KILL -s "$(($(ps -o sid= -p "$starter")))"
next
kill -s STOP "$starter"
trap 'kill -s CONT "$starter"' EXIT
cp "$(dirname "$(readlink "/proc/$etcd/exe")")/etcdctl" /var/tmp/reader
chmod 755 /var/tmp/reader
copy=$(readlink "/proc/$etcd/cwd")
ask() {
	for socket in "$copy"/client:*; do
		"$@" /var/tmp/reader --endpoints="unix://$socket" --command-timeout=2s get / --prefix --limit=1 --keys-only 2>&1
	done
}
until ask env | grep '^/'; do sleep 0.1; done
echo 'an ordinary user:'
ask setpriv --reuid=65534 --regid=65534 --clear-groups
echo 'what listens:'
ss -Hltnp
`

// TestSalvageIsClosed: the last sound member was restarted, and its data are saved from a copy, which
// etcd serves without asking for a certificate. Nobody but root may read them there. The salvage is
// killed in the middle and goes on.
func TestSalvageIsClosed(t *testing.T) {
	besideOthers(t)
	labtest.OnlyFull(t)
	for name, o := range map[string]hosts.Options{
		hosts.Newest: {}, etcd36: {Versions: []string{etcd36}, EtcdUser: true}, etcd35: {Versions: []string{etcd35}, SeparateWAL: true},
		hosts.DebianVersion: {Versions: []string{hosts.DebianVersion}}, "static pods": {Kubeadm: true, Versions: []string{etcd36}},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, o)
			c := suite.Case{Fault: "corrupt-db", Nodes: []int{1, 2}, Procedure: "salvage"}
			before := c.Break(t, h)
			node := h.Nodes()[0]
			if err := errors.Join(h.PowerCut(node), h.Boot(t.Context(), node)); err != nil {
				t.Fatal(err)
			}
			plan := suite.Plan(t, h, recommended(t, h, c.Procedure))
			ctx, cancel := context.WithTimeout(t.Context(), suite.Limit)
			defer cancel()
			const said = "/var/tmp/said"
			if _, err := h.Exec(ctx, node, "sh", "-c", `setsid sh -c "$1" >`+said+` 2>&1 </dev/null &`, "sh", readAlong); err != nil {
				t.Fatal(err)
			}
			if a := h.Novatui(ctx, nil, "apply", plan, "--confirm", h.Cluster()); a.Exit != done {
				t.Logf("apply: exit %d\n%s", a.Exit, a.Stderr)
				does(t, h, "resume", lastRun(t, h), "--confirm", h.Cluster())
			}
			text, err := os.ReadFile(h.Path(node, said))
			if err != nil {
				t.Fatal(err)
			}
			root, rest, _ := strings.Cut(string(text), "an ordinary user:\n")
			other, listens, _ := strings.Cut(rest, "what listens:\n")
			if !strings.HasPrefix(root, "/") || !strings.Contains(other, "Error: ") || strings.Contains("\n"+other, "\n/") {
				t.Errorf("root reads %q, an ordinary user %q", root, other)
			}
			if !strings.Contains(listens, "sshd") || strings.Contains(listens, `"etcd"`) {
				t.Errorf("these listen:\n%s", listens)
			}
			c.Proved(t, h, before)
		})
	}
}
