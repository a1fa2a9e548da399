//go:build e2e && linux

package distro_test

import (
	"context"
	"errors"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/test/hosts"
)

// saveSnapshot has the vendor's program back the cluster up, and returns the file's path.
func (c *cluster) saveSnapshot(node, flags string) string {
	c.t.Helper()
	if c.options.Distro == hosts.K0s {
		return c.run(node, "k0s backup --save-path /opt/backup >/dev/null 2>&1; ls -t /opt/backup/k0s_backup_* | head -n 1")
	}
	return c.run(node, fmt.Sprintf("%s etcd-snapshot save --data-dir %s %s >/dev/null 2>&1; ls -t %[2]s/server/db/snapshots/* | head -n 1", c.options.Distro, c.DataDir, flags))
}

// firstJoins reports whether the first server has been given a server to join.
func (c *cluster) firstJoins() bool {
	_, err := c.Exec(context.Background(), node1, "sh", "-c", `{ systemctl cat "$1"; cat "$2" "$2".d/*; } 2>&1 | grep -Eq '^server:|--server|--token-file'`, "sh", c.Unit, c.ConfigFile)
	return err == nil
}

// stop ends the unit and etcd.
func (c *cluster) stop(node string) {
	c.t.Helper()
	if c.options.Distro == hosts.RKE2 {
		c.run(node, "RKE2_DATA_DIR="+c.DataDir+" rke2-killall.sh")
	}
	c.run(node, "systemctl stop "+c.Unit)
}

func (c *cluster) start(node string) { c.run(node, "systemctl start --no-block "+c.Unit) }

// restartWith stops a server, runs a script, starts the server, and waits until it has logged a pattern.
func (c *cluster) restartWith(node, script, pattern string) {
	c.t.Helper()
	c.stop(node)
	c.run(node, script+"\nrm -rf /var/log/pods/*")
	since := c.run(node, "date +%s.%6N")
	c.start(node)
	c.waitForLog(node, since, pattern)
}

func (c *cluster) waitForLog(node, since, pattern string) {
	c.t.Helper()
	c.waitOnNode(node, fmt.Sprintf("{ journalctl -u %s --since @%s -o cat; cat /var/log/pods/*etcd*/*/*; } 2>&1 | grep -Eq '%s'", c.Unit, since, pattern))
}

// corruptWAL overwrites the first records of a member's WAL, so that etcd cannot start.
func (c *cluster) corruptWAL(node string) {
	c.t.Helper()
	c.restartWith(node, "for wal in "+c.EtcdDir+"/member/wal/*.wal; do yes | dd of=$wal bs=512 seek=2 count=8 iflag=fullblock conv=notrunc status=none; done",
		"walpb|wal: |proto:|crc mismatch")
}

// emptyDataDir restarts a server as after the loss of its disk.
func (c *cluster) emptyDataDir(node, pattern string) {
	c.t.Helper()
	c.restartWith(node, "rm -r "+c.EtcdDir, pattern)
}

// removeMember removes a server from etcd, through another.
func (c *cluster) removeMember(node, through string) {
	c.t.Helper()
	c.waitFor("the removal of "+node, func() error {
		return c.withEtcd(through, func(ctx context.Context, etcd *clientv3.Client) error {
			list, err := etcd.MemberList(ctx)
			if err != nil {
				return err
			}
			for _, member := range list.Members {
				if strings.HasPrefix(member.Name, node) {
					_, err := etcd.MemberRemove(ctx, member.ID)
					return errors.Join(err, errors.New("it was still listed"))
				}
			}
			return nil
		})
	})
}

// moveLeader makes a node's member the leader.
func (c *cluster) moveLeader(to string) {
	c.t.Helper()
	c.waitFor("the leadership of "+to, func() error {
		return c.withEtcd(to, func(ctx context.Context, etcd *clientv3.Client) error {
			status, err := etcd.Status(ctx, etcd.Endpoints()[0])
			if err != nil || status.Leader == status.Header.MemberId {
				return err
			}
			errs := []error{errors.New("another member was the leader")}
			for _, node := range c.Nodes() { // Only the leader accepts the request.
				errs = append(errs, c.withEtcd(node, func(ctx context.Context, other *clientv3.Client) error {
					_, err := other.MoveLeader(ctx, status.Header.MemberId)
					return err
				}))
			}
			return errors.Join(errs...)
		})
	})
}
