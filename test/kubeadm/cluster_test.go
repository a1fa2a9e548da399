//go:build e2e && linux

package kubeadm_test

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/novatui/novatui/test/hosts"
)

//go:embed testdata/seed.sh
var seed string

// The names of the nodes.
const (
	node1 = "master-1"
	node2 = "master-2"
	node3 = "master-3"
)

const (
	// startLimit covers cold caches, with Kubernetes built from its modules.
	startLimit = 40 * time.Minute
	// settleLimit bounds the wait for a fault, or for a working Kubernetes, to show.
	settleLimit = 5 * time.Minute
)

// cluster is one situation's Kubernetes, and the record of what was done to it.
type cluster struct {
	*hosts.Kubeadm
	t     testing.TB
	ctx   context.Context
	began time.Time
	// env is what the operator has in their shell.
	env       []string
	hasBackup bool
	record    io.Writer
}

// startCluster boots the seeded cluster, with its kubelets not started yet. The test's end takes it down.
func startCluster(t testing.TB, place, nodes int) *cluster {
	t.Helper()
	c := &cluster{t: t, ctx: t.Context(), began: time.Now(), record: openRecord(t)}
	ctx, cancel := context.WithTimeout(c.ctx, startLimit)
	defer cancel()
	var err error
	c.Kubeadm, err = kit.StartKubeadm(ctx, place, nodes, seed)
	c.must(err)
	t.Cleanup(func() {
		if err := c.Down(); err != nil {
			t.Error(err)
		}
	})
	c.must(c.onNodes(nil, "systemctl start prepare-node containerd"))
	c.must(c.issueSpareLogin())
	return c
}

// replace boots the seeded cluster again, in the place of this one.
func (c *cluster) replace(place int) error {
	nodes := len(c.Nodes())
	if err := c.Down(); err != nil {
		return err
	}
	fresh, err := kit.StartKubeadm(c.ctx, place, nodes, seed)
	if err != nil {
		return err
	}
	c.Kubeadm = fresh
	return errors.Join(c.onNodes(nil, "systemctl start prepare-node containerd"), c.issueSpareLogin())
}

// openRecord returns where screens and commands are written: a file in $SCREENS, or else the log of the test if it fails.
func openRecord(t testing.TB) io.Writer {
	dir := os.Getenv("SCREENS")
	if dir == "" {
		var record strings.Builder
		t.Cleanup(func() {
			if t.Failed() {
				t.Log("\n" + record.String())
			}
		})
		return &record
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	file, err := os.Create(filepath.Join(dir, filepath.Base(t.Name())+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { file.Close() })
	return file
}

func (c *cluster) note(format string, args ...any) {
	fmt.Fprintf(c.record, "[%3.0fs] %s\n", time.Since(c.began).Seconds(), fmt.Sprintf(format, args...))
}

// must ends a situation that could not be built. That says nothing about novatui.
func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.note("NOT BUILT: %v", err)
		c.t.Fatalf("not built: %v", err)
	}
}

// shell runs a script as root on a node, as after a login.
func (c *cluster) shell(node, script string) (string, error) {
	return c.Exec(c.ctx, node, "env", "HOME=/root", "USER=root", "bash", "-c", "cd\n"+script)
}

// helpers are the shell functions of the scripts that break a node.
const helpers = `set -eu
manifests=/etc/kubernetes/manifests
crictl() { command crictl --timeout 1m "$@"; }
containers() { crictl ps -q --name "^($1)\$"; }
kill_containers() { for id in $(containers "$1"); do crictl stop -t 0 "$id" >/dev/null; done; }
# edit NAME SED-SCRIPT: the kubelet must never see half a manifest.
edit() { sed "$2" $manifests/$1.yaml >/etc/kubernetes/.edited; if cmp -s /etc/kubernetes/.edited $manifests/$1.yaml; then echo "$2 changes nothing"; exit 1; fi; mv /etc/kubernetes/.edited $manifests/$1.yaml; }
add_flag() { edit "$1" "s#^    - $1\$#&\n    - $2#"; }
`

// onNodes runs a script with the helpers on some nodes at once; none means all.
func (c *cluster) onNodes(nodes []string, script string) error {
	return c.each(nodes, func(_ int, node string) error {
		out, err := c.shell(node, helpers+script)
		if err != nil {
			return fmt.Errorf("%s: %s: %w: %s", node, script, errors.Unwrap(err), out)
		}
		return nil
	})
}

// each calls f for some nodes at once; none means all.
func (c *cluster) each(nodes []string, f func(i int, node string) error) error {
	if len(nodes) == 0 {
		nodes = c.Nodes()
	}
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, node := range nodes {
		wg.Go(func() { errs[i] = f(i, node) })
	}
	wg.Wait()
	return errors.Join(errs...)
}

// waitFor polls a condition until it returns nil, and returns its last error after the limit.
func (c *cluster) waitFor(limit time.Duration, condition func() error) error {
	deadline := time.Now().Add(limit)
	for {
		err := condition()
		if err == nil || time.Now().After(deadline) {
			return err
		}
		select {
		case <-c.ctx.Done():
			return errors.Join(err, c.ctx.Err())
		case <-time.After(time.Second):
		}
	}
}

func (c *cluster) startKubelets() error { return c.onNodes(nil, "systemctl enable -q --now kubelet") }

// noteNodes records what the nodes show, to explain a failure.
func (c *cluster) noteNodes() {
	for _, node := range c.Nodes() {
		out, _ := c.shell(node, `crictl ps -a; ls -A /etc/kubernetes/manifests; journalctl -u kubelet -n 8 --no-pager -o cat | cut -c-400
for d in /var/log/pods/*/*; do echo "== $d"; tail -n 5 "$d/$(ls -t "$d" | head -1)" | cut -c-400; done`)
		c.note("state of %s:\n%s", node, out)
	}
}
