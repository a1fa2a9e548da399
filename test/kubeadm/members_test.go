//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
)

const (
	databasePath = "/var/lib/etcd/member/snap/db"
	walPath      = "/var/lib/etcd/member/wal"
	// deleteData empties the data directory under a running etcd. The API server goes on.
	deleteData = `rm -rf /var/lib/etcd/*; kill_containers etcd`
	// dataLost are the ways in which a member shows that its data directory was emptied. A missing WAL has the id of a corrupt one.
	dataLost = "raft-lost-log|already-bootstrapped|wal-corrupt"
)

func corruptDatabase(node string) step {
	return func(c *cluster) error { return etcdnode.Scribble(c.Path(node, databasePath), 0, 8<<10) }
}

func corruptWAL(node string) step {
	return func(c *cluster) error { return etcdnode.CorruptWAL(c.Path(node, walPath)) }
}

// zeroPages wipes every fourth page but the meta pages, as writes that never reached the disk would.
const zeroPages = `for page in $(seq 4 4 $(($(stat -c %s ` + databasePath + `) / 4096 - 1))); do
	dd if=/dev/zero of=` + databasePath + ` bs=4096 seek=$page count=1 conv=notrunc status=none
done`

// writeOften adds more entries to the WAL than etcd could catch up with by retrying.
func writeOften(c *cluster) error {
	return c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) (err error) {
		for i := 0; i < 600 && err == nil; i++ {
			_, err = client.Put(ctx, "/counter", fmt.Sprint(i))
		}
		_, deleteErr := client.Delete(ctx, "/counter")
		return errors.Join(err, deleteErr)
	})
}

var memberSituations = []situation{
	{
		name: "data-gone-on-one-3", nodes: 3,
		live:    []step{on(deleteData, node2), logged("etcd", "panic|fatal", node2)},
		symptom: oneNodeDown(2),
		causes:  []cause{at(dataLost, node2)}, layers: map[string]string{node1: "", node2: "etcd", node3: ""},
	},
	{
		// The first node's manifest lists only itself, so it founds an empty cluster beside the real one.
		name: "data-gone-on-first-3", nodes: 3,
		live: []step{on(deleteData, node1)},
		symptom: func(t truth) bool {
			return t.nodes[1].writes && t.nodes[2].writes && t.deploys && !t.nodes[0].member.hasSeed
		},
		causes: []cause{at(dataLost+"|"+emptyCluster, node1)},
	},
	{
		// Two emptied members are no lasting fault: the last one to join lists all members, and catches up by itself.
		name: "data-gone-and-corrupt-database-3", nodes: 3,
		atBoot: []step{on(`rm -rf /var/lib/etcd/*`, node2), corruptDatabase(node3)}, then: []step{exited("etcd", node2, node3)},
		symptom: noQuorum,
		causes:  []cause{at(dataLost, node2), at("db-corrupt", node3)}, layers: map[string]string{node2: "etcd", node3: "etcd"},
	},
	{
		name: "corrupt-wal-on-one-3", nodes: 3,
		atBoot: []step{corruptWAL(node3)}, then: []step{exited("etcd", node3)},
		symptom: oneNodeDown(3),
		causes:  []cause{at("wal-corrupt", node3)}, layers: map[string]string{node1: "", node2: "", node3: "etcd"},
	},
	{
		name: "corrupt-database-and-kubelet-3", nodes: 3,
		atBoot: []step{corruptDatabase(node1)}, then: []step{on(stopKubeletAndPods, node2), exited("etcd", node1)},
		symptom: noQuorum,
		causes:  []cause{at("db-corrupt", node1), at("kubelet-down", node2)}, effects: []cause{at(etcdStopped, node2)},
		layers: map[string]string{node1: "etcd", node2: "kubelet"},
	},
	{name: "power-cut-1", nodes: 1, live: []step{powerCut(), waitUntilWorking}, symptom: works},
	{
		name: "power-cut-corrupt-database-1", nodes: 1,
		live:    []step{backup, powerCut(corruptDatabase(node1)), logged("etcd", "panic|fatal")},
		symptom: noQuorum,
		causes:  []cause{at("db-corrupt")}, layers: map[string]string{node1: "etcd"},
	},
	{
		name: "corrupt-wal-no-backup-1", nodes: 1,
		atBoot: []step{corruptWAL(node1)}, then: []step{exited("etcd")},
		symptom: noQuorum,
		causes:  []cause{at("wal-corrupt")}, layers: map[string]string{node1: "etcd"},
	},
	{
		name: "corrupt-pages-no-backup-1", nodes: 1,
		atBoot: []step{on(zeroPages)}, then: []step{exited("etcd")},
		symptom: noQuorum,
		causes:  []cause{at("db-corrupt")}, layers: map[string]string{node1: "etcd"},
	},
	{
		name: "wal-behind-database-1", nodes: 1,
		atBoot: []step{on(`cp -a --sparse=always ` + walPath + ` /usr/share/oracle/old`)},
		live: []step{
			writeOften, on(`systemctl stop kubelet; kill_containers 'etcd|kube-.*'; rm -r ` + walPath + `; mv /usr/share/oracle/old ` + walPath),
			powerCut(), logged("etcd", "failed to publish local member|panic|fatal"),
		},
		symptom: noAPI,
		causes:  []cause{at("wal-behind-db")}, layers: map[string]string{node1: "etcd"},
	},
}
