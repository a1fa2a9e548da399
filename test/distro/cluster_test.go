//go:build e2e && linux

package distro_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
)

// The names of the nodes. The others have joined the first.
const (
	node1 = "master-1"
	node2 = "master-2"
	node3 = "master-3"
)

const (
	// startLimit covers cold caches.
	startLimit = 40 * time.Minute
	// patience bounds the wait for a fault or a repair to show, and one command.
	patience = 3 * time.Minute
)

// layouts are each distribution as installed by default, and customized.
func layouts() (all []hosts.Options) {
	for _, distro := range []hosts.Distro{hosts.K3s, hosts.RKE2, hosts.K0s} {
		all = append(all, hosts.Options{Distro: distro}, hosts.Options{Distro: distro, Customized: true, Sudo: true, SecurePath: true})
	}
	return all
}

func nameLayout(o hosts.Options) string {
	if o.Customized {
		return string(o.Distro) + "-customized"
	}
	return string(o.Distro)
}

// cluster is a set of servers, and the test that uses it now.
type cluster struct {
	*hosts.Servers
	t       *testing.T
	options hosts.Options
	// secrets are the names of the Secrets that must exist. No others may.
	secrets []string
	written int
	// spoiled means that a scenario did not reach its end.
	spoiled bool
}

// startCluster installs a cluster, in place of the last one.
func startCluster(t *testing.T, o hosts.Options) *cluster {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	o.Place = kit.Places()[0]
	began := time.Now()
	servers, err := kit.StartServers(ctx, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%s started in %.0fs", nameLayout(o), time.Since(began).Seconds())
	return &cluster{Servers: servers, t: t, options: o}
}

func (c *cluster) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// shell runs a script as root on a node, as after a login.
func (c *cluster) shell(node, script string) (string, error) {
	return c.Exec(c.t.Context(), node, "env", "HOME=/root", "USER=root", "bash", "-c", "cd\n"+script)
}

// run is shell for what must succeed.
func (c *cluster) run(node, script string) string {
	c.t.Helper()
	out, err := c.shell(node, "set -e\n"+script)
	c.must(err)
	return strings.TrimSpace(out)
}

// newOperatorCommand returns a command that runs on the operator's machine, with novatui in its PATH.
func (c *cluster) newOperatorCommand(ctx context.Context, argv ...string) *exec.Cmd {
	command := c.Operate(ctx, argv...)
	command.Env = append(command.Env, "PATH="+binDir+":"+os.Getenv("PATH"))
	return command
}

// operate runs a script in the operator's shell, and returns its output and exit status. No output may have the token.
func (c *cluster) operate(script string) (string, int) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(c.t.Context(), patience)
	defer cancel()
	command := c.newOperatorCommand(ctx, "bash", "-c", script)
	out, _ := command.CombinedOutput()
	if strings.Contains(string(out), hosts.ServerToken) {
		c.t.Errorf("%s prints the token", script)
	}
	return string(out), command.ProcessState.ExitCode()
}

// waitFor polls a condition until it returns nil.
func (c *cluster) waitFor(what string, condition func() error) {
	c.t.Helper()
	testkit.WaitFor(c.t, patience, what, condition)
}

func (c *cluster) waitOnNode(node, script string) {
	c.t.Helper()
	c.waitFor(script, func() error { _, err := c.shell(node, script); return err })
}

// withEtcd calls f with a client of a node's member.
func (c *cluster) withEtcd(node string, f func(context.Context, *clientv3.Client) error) error {
	client, err := c.EtcdClient(node)
	if err != nil {
		return err
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(c.t.Context(), 5*time.Second)
	defer cancel()
	if err := f(ctx, client); err != nil {
		return fmt.Errorf("etcd on %s: %w", node, err)
	}
	return nil
}

// writeSecret adds a Secret through a node's API server. Its value is its name.
func (c *cluster) writeSecret(node string) {
	c.t.Helper()
	c.written++
	name := fmt.Sprintf("secret-%02d", c.written)
	c.waitOnNode(node, fmt.Sprintf("%[1]s create secret generic %[2]s --from-literal=value=%[2]s || %[1]s get secret %[2]s", c.Kubectl, name))
	c.secrets = append(c.secrets, name)
}

// checkMembers requires one cluster in which each node has one voting member, at its present address.
func (c *cluster) checkMembers() error {
	var want []string
	for _, node := range c.Nodes() {
		want = append(want, "https://"+c.Address(node)+":2380")
	}
	slices.Sort(want)
	clusters, members := map[uint64]bool{}, map[uint64]bool{}
	for _, node := range c.Nodes() {
		err := c.withEtcd(node, func(ctx context.Context, etcd *clientv3.Client) error {
			list, err := etcd.MemberList(ctx) // needs a quorum
			if err != nil {
				return err
			}
			clusters[list.Header.ClusterId], members[list.Header.MemberId] = true, true
			var got []string
			for _, member := range list.Members {
				if member.IsLearner || member.Name == "" {
					return fmt.Errorf("%s is a learner or has not started", member.PeerURLs)
				}
				got = append(got, member.PeerURLs...)
			}
			if slices.Sort(got); !slices.Equal(got, want) {
				return fmt.Errorf("members %s, want %s", got, want)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if len(clusters) != 1 || len(members) != len(want) {
		return errors.New("the nodes are not different members of one cluster")
	}
	return nil
}

// requireHealthy waits for one cluster whose units are active and enabled, and in which every API server serves the
// expected Secrets. Then it writes one more.
func (c *cluster) requireHealthy() {
	c.t.Helper()
	c.waitFor("a healthy etcd", c.checkMembers)
	for _, node := range c.Nodes() {
		var got string
		c.waitFor("Kubernetes on "+node, func() (err error) {
			got, err = c.shell(node, fmt.Sprintf(`systemctl is-active -q %[1]s && [ "$(systemctl is-enabled %[1]s)" = enabled ] && `+
				`%[2]s get secrets -o go-template='{{range .items}}{{.data.value | base64decode}} {{end}}'`, c.Unit, c.Kubectl))
			return err
		})
		if !slices.Equal(strings.Fields(got), c.secrets) {
			c.t.Fatalf("%s serves the Secrets %q, want %q", node, got, c.secrets)
		}
	}
	c.writeSecret(node2)
}

// logNodes records what the nodes show, to explain a failure.
func (c *cluster) logNodes() {
	for _, node := range c.Nodes() {
		out, _ := c.Exec(context.Background(), node, "sh", "-c",
			`systemctl is-active "$1"; ls "${2%/*}" "$2"; journalctl -u "$1" -n 2000 -o cat | grep -v '^[IWE][0-9]\|level.*info.*caller\|component=kube-apiserver' | tail -n 12 | cut -c-400`, "sh", c.Unit, c.EtcdDir)
		c.t.Logf("state of %s:\n%s", node, out)
	}
}
