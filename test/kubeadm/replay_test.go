//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	planRestore = "novatui plan restore --snapshot " + node1 + ":" + backupPath + " --out restore.json "
	// startWriter notes each ConfigMap that the API server has acknowledged, and the note survives a power cut.
	startWriter = `cat >/root/writer <<'END'
i=0
while i=$((i + 1)); do kubectl create configmap written-$i -o name >>/root/acknowledged; sync /root/acknowledged; done
END
systemd-run -q --setenv=HOME=/root --setenv=PATH="$PATH" sh /root/writer`
	hasAllWritten = `[ -s /root/acknowledged ]; kubectl get $(cat /root/acknowledged)`
)

var (
	writeSome = []step{on(startWriter, node1), until(`[ "$(wc -l </root/acknowledged)" -ge 20 ]`, node1)}

	replaySituations = []situation{
		{
			name: "replay-3", nodes: 3,
			live: slices.Concat([]step{backup}, writeSome,
				[]step{powerCut(corruptDatabase(node1), corruptDatabase(node2), corruptDatabase(node3)), exited("etcd")}),
			symptom: noQuorum,
			causes:  []cause{at("db-corrupt", node1), at("db-corrupt", node2), at("db-corrupt", node3)},
			repaired: []step{
				on(hasAllWritten, node1),
				backup, on("kubectl -n shop create configmap newer; kubectl delete namespace shop --wait=false", node1),
				until(`[ -z "$(kubectl -n shop get configmaps -o name)" ]`, node1),
				restoreWorkingCluster("--until 'before namespace shop was deleted'"), waitUntilWorking, on("kubectl -n shop get configmap newer", node1),
			},
		},
		{
			// The WALs span the backup's raft index again, but are of another history.
			name: "rescue-after-restore-3", nodes: 3,
			live: slices.Concat([]step{backup, restoreAndPassOldIndex}, writeSome,
				[]step{powerCut(corruptDatabase(node1), corruptDatabase(node2), corruptDatabase(node3)), exited("etcd")}),
			symptom:  noQuorum,
			causes:   []cause{at("db-corrupt", node1), at("db-corrupt", node2), at("db-corrupt", node3)},
			repaired: []step{on(hasAllWritten+"; ! kubectl get configmap discarded", node1), requireTrueStatement},
		},
		{
			name: "rescue-no-backup-1", nodes: 1,
			live:    slices.Concat(writeSome, []step{powerCut(corruptDatabase(node1)), exited("etcd")}),
			symptom: noQuorum,
			causes:  []cause{at("db-corrupt")}, layers: map[string]string{node1: "etcd"},
			repaired: []step{on(hasAllWritten, node1)},
		},
		{
			// The WAL of a cluster that has run for days no longer begins at entry 1, so the data must come from the pages.
			name: "rescue-from-pages-1", nodes: 1,
			live: slices.Concat([]step{fillFirstSegment}, writeSome,
				[]step{powerCut(corruptDatabase(node1), purgeFirstSegment), exited("etcd")}),
			symptom: noQuorum,
			causes:  []cause{at("db-corrupt")}, layers: map[string]string{node1: "etcd"},
			repaired: []step{on(hasAllWritten, node1)},
		},
	}
)

// fillFirstSegment makes etcd begin a second WAL file. The transactions fail, so the database does not grow.
func fillFirstSegment(c *cluster) error {
	const megabytes = 65
	never, put := clientv3.Compare(clientv3.Version("/filler"), "=", 1), clientv3.OpPut("/filler", strings.Repeat("x", 1_000_000))
	return c.withEtcd(node1, 2*time.Minute, func(ctx context.Context, client *clientv3.Client) (err error) {
		for i := 0; i < megabytes && err == nil; i++ {
			_, err = client.Txn(ctx).If(never).Then(put).Commit()
		}
		return err
	})
}

func purgeFirstSegment(c *cluster) error {
	return os.Remove(c.Path(node1, walPath+"/0000000000000000-0000000000000000.wal"))
}

// restoreAndPassOldIndex discards a ConfigMap by a restore, and then writes until the raft index is above the old one.
func restoreAndPassOldIndex(c *cluster) error {
	var old uint64
	err := errors.Join(on("kubectl create configmap discarded", node1)(c), c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) error {
		status, err := client.Status(ctx, client.Endpoints()[0])
		if err == nil {
			old = status.RaftIndex
		}
		return err
	}))
	if err = errors.Join(err, restoreWorkingCluster("")(c), waitUntilWorking(c)); err != nil {
		return err
	}
	return c.withEtcd(node1, 2*time.Minute, func(ctx context.Context, client *clientv3.Client) (err error) {
		for i := uint64(0); i < old && err == nil; i++ {
			_, err = client.Put(ctx, "/filler", fmt.Sprint(i))
		}
		return err
	})
}

// requireTrueStatement is for a rescue that has lost no ConfigMap. It may doubt another object, such as an Event.
func requireTrueStatement(c *cluster) error {
	out, err := c.operate("novatui report -o json")
	var report struct{ Loss struct{ Kind string } }
	if err == nil {
		err = json.Unmarshal([]byte(out), &report)
	}
	if err != nil || report.Loss.Kind == "none" {
		return err
	}
	path := regexp.MustCompile(`/[^"]*/rescued_[^"]*\.tsv`).FindString(out)
	doubts, err := c.operate("grep -v -e ^exact -e ^STATUS '" + path + "'")
	if err != nil || strings.Contains(doubts, "/configmaps/") || report.Loss.Kind == "known" {
		return errors.Join(err, fmt.Errorf("the loss is stated as %q, with the doubts %q", report.Loss.Kind, doubts))
	}
	return nil
}

// restoreWorkingCluster must be refused at first, because the cluster works and has later writes.
func restoreWorkingCluster(flags string) step {
	return func(c *cluster) error {
		_, out, err := c.runOverriding(planRestore + flags)
		apply := regexp.MustCompile(`novatui apply .*`).FindString(out)
		if err != nil || apply == "" {
			return errors.Join(err, fmt.Errorf("planning the restore:\n%s", out))
		}
		return operatorRuns(apply)(c)
	}
}
