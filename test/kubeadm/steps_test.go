//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// on runs a script with the helpers on some nodes; none means all.
func on(script string, nodes ...string) step {
	return func(c *cluster) error { return c.onNodes(nodes, script) }
}

// until repeats a script until it succeeds.
func until(script string, nodes ...string) step {
	return func(c *cluster) error {
		return c.waitFor(settleLimit, func() error { return c.onNodes(nodes, script) })
	}
}

// logged waits until a container of the control plane has logged a line that matches.
func logged(container, pattern string, nodes ...string) step {
	return until("grep -qsE '"+pattern+"' /var/log/pods/kube-system_*/"+container+"/*.log", nodes...)
}

// kubeletLogged waits until the kubelet has logged a line that matches.
func kubeletLogged(pattern string, nodes ...string) step {
	return until("journalctl -u kubelet -o cat | grep -qE '"+pattern+"'", nodes...)
}

// exited waits until a container has ended by itself or was killed, and does not run.
func exited(container string, nodes ...string) step {
	return until(`[ -z "$(containers `+container+`)" ]; [ -n "$(crictl ps -aq --state exited --name '^`+container+`$')" ]`, nodes...)
}

// powerCut switches all nodes off, changes their disks, and boots them.
func powerCut(meanwhile ...step) step {
	return func(c *cluster) error {
		err := c.PowerCut(c.Nodes()...)
		for _, step := range meanwhile {
			err = errors.Join(err, step(c))
		}
		return errors.Join(err, c.Boot(c.ctx, c.Nodes()...))
	}
}

const backupPath = "/opt/backup/etcd-snapshot.db"

// backup saves a snapshot on the first node, as a nightly job would.
func backup(c *cluster) error {
	c.hasBackup = true
	return c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) error {
		snapshot, err := client.Snapshot(ctx)
		if err != nil {
			return err
		}
		defer snapshot.Close()
		content, err := io.ReadAll(snapshot)
		return errors.Join(err, os.WriteFile(c.Path(node1, backupPath), content, 0o600))
	})
}

// Symptoms.

func works(t truth) bool { return t.works() }

func noAPI(t truth) bool { return !t.some(func(n nodeTruth) bool { return n.reads }) }

// onlyKubernetesDown is true where etcd is healthy and no API server reads.
func onlyKubernetesDown(t truth) bool { return t.etcdHealthy() && noAPI(t) }

func noQuorum(t truth) bool { return !t.quorum() && noAPI(t) }

func noDeploys(t truth) bool { return t.etcdHealthy() && t.writes() && t.endpoint && !t.deploys }

func onlyEmpty(t truth) bool { return t.servesEmpty() && !t.servesSeed() }

// oneNodeDown is true where one node, counted from 1, does not read, and Kubernetes works through the others.
func oneNodeDown(node int) func(truth) bool {
	return func(t truth) bool {
		return !t.nodes[node-1].reads && t.deploys && t.endpoint && t.count(func(n nodeTruth) bool { return n.writes }) == t.size-1
	}
}

// at is a cause on some nodes; none means all.
func at(id string, nodes ...string) cause { return cause{id, nodes} }
