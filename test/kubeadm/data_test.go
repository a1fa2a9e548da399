//go:build e2e && linux

package kubeadm_test

import (
	"context"
	"errors"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// emptyCluster is the cause of an etcd that serves without the cluster's objects.
	emptyCluster = "cluster-id-mismatch"
	smallQuota   = `add_flag etcd --quota-backend-bytes=12582912`
	// flood has a client create more ConfigMaps of 600 kB than fit into the small quota, however well they are packed.
	flood = `kubectl create namespace ci
head -c 450000 /dev/urandom | base64 -w0 >/run/report
for i in $(seq 22); do kubectl -n ci create configmap report-$i --from-file=/run/report --field-manager=leaky-operator; done`
	// churn rewrites one ConfigMap of 600 kB until etcd refuses: old revisions fill the database.
	churn = `kubectl create namespace ci
head -c 450000 /dev/urandom | base64 -w0 >/run/report
kubectl -n ci create configmap report --from-file=/run/report
for i in $(seq 100); do kubectl -n ci label --overwrite configmap report round=$i || exit 0; done
exit 1`
	// restoreElsewhere follows a tutorial: the snapshot goes to a directory that the pod does not mount.
	restoreElsewhere = `etcdutl=/proc/$(crictl inspect -o go-template --template '{{.info.pid}}' "$(containers etcd)")/root/usr/local/bin/etcdutl
$etcdutl snapshot restore ` + backupPath + ` --data-dir /var/lib/etcd-from-backup \
	$(grep -oE -e '--(name|initial-cluster|initial-advertise-peer-urls)=.*' $manifests/etcd.yaml)
edit etcd 's#--data-dir=/var/lib/etcd#&-from-backup#'`
	etcdPassword = "known-to-the-operator"
)

// enableAuthentication leaves the API server's certificate without a user.
func enableAuthentication(c *cluster) error {
	return c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) error {
		_, userErr := client.UserAdd(ctx, "root", etcdPassword)
		_, roleErr := client.RoleAdd(ctx, "root")
		_, grantErr := client.UserGrantRole(ctx, "root", "root")
		_, enableErr := client.AuthEnable(ctx)
		return errors.Join(userErr, roleErr, grantErr, enableErr)
	})
}

// admitAPIServer makes the API server's certificate a user with all rights.
func admitAPIServer(c *cluster) error {
	return c.withEtcd(node1, time.Minute, func(ctx context.Context, client *clientv3.Client) error {
		const name = "kube-apiserver-etcd-client"
		_, userErr := client.UserAddWithOptions(ctx, name, "", &clientv3.UserAddOptions{NoPassword: true})
		_, grantErr := client.UserGrantRole(ctx, name, "root")
		return errors.Join(userErr, grantErr)
	})
}

func overQuota(t truth) bool {
	return !t.writes() && t.every(func(n nodeTruth) bool { return n.member.alarm })
}

// locateAlarms expects the cause on the members that raised an alarm. Their files differ in size, so the first to exceed
// its quota need not be the one that a client writes to.
func locateAlarms(t truth, nodes []string) ([]cause, map[string]string) {
	alarm, layers := at("nospace-alarm"), map[string]string{}
	for i, node := range nodes {
		if t.nodes[i].member.raisedAlarm {
			alarm.nodes, layers[node] = append(alarm.nodes, node), "etcd"
		}
	}
	return []cause{alarm}, layers
}

var dataSituations = []situation{
	{
		name: "data-gone-on-all-3", nodes: 3,
		live:    []step{backup, on(deleteData)},
		symptom: onlyEmpty,
		causes:  []cause{at(emptyCluster, node1)}, effects: []cause{at(emptyCluster + "|initial-cluster-mismatch|" + dataLost)},
	},
	{
		name: "data-gone-1", nodes: 1, quick: true,
		live:    []step{backup, on(deleteData)},
		symptom: onlyEmpty,
		causes:  []cause{at(emptyCluster)},
	},
	{
		// The API server starts on the empty etcd too, and fills it with a new cluster's objects.
		name: "data-gone-and-reboot-1", nodes: 1,
		live:    []step{backup, on(`systemctl stop kubelet; ` + deleteData), powerCut()},
		symptom: func(t truth) bool { return onlyEmpty(t) && t.deploys },
		causes:  []cause{at(emptyCluster)},
	},
	{
		name: "data-gone-no-backup-1", nodes: 1,
		live:    []step{on(deleteData)},
		symptom: onlyEmpty,
		causes:  []cause{at(emptyCluster)}, left: noBackupLeft,
	},
	{
		name: "data-gone-and-reboot-no-backup-1", nodes: 1,
		atBoot:  []step{on(`rm -rf /var/lib/etcd/*`)},
		symptom: func(t truth) bool { return onlyEmpty(t) && t.deploys },
		causes:  []cause{at(emptyCluster)}, left: noBackupLeft,
	},
	{
		name: "restored-into-unmounted-directory-1", nodes: 1,
		live:    []step{backup, on(restoreElsewhere)},
		symptom: onlyEmpty,
		causes:  []cause{at("data-dir-not-mounted")}, effects: []cause{at(emptyCluster)},
	},
	{
		name: "quota-live-objects-1", nodes: 1,
		live:    []step{on(flood), on(`systemctl stop kubelet; ` + smallQuota + `; kill_containers etcd; systemctl start kubelet`)},
		symptom: func(t truth) bool { return overQuota(t) && t.nodes[0].reads },
		causes:  []cause{at("nospace-alarm")}, layers: map[string]string{node1: "etcd"},
	},
	{
		name: "quota-old-revisions-3", nodes: 3,
		atBoot: []step{on(smallQuota)}, live: []step{on(churn, node1)},
		symptom: overQuota,
		causes:  []cause{at("nospace-alarm")}, locate: locateAlarms,
	},
	{
		name: "authentication-on-1", nodes: 1, quick: true, etcdPassword: etcdPassword,
		live:    []step{enableAuthentication},
		symptom: func(t truth) bool { return t.etcdHealthy() && !t.writes() },
		causes:  []cause{at("auth-denied")},
	},
	{
		name: "authentication-on-and-data-gone-on-one-3", nodes: 3, etcdPassword: etcdPassword,
		live:    []step{enableAuthentication, admitAPIServer, waitUntilWorking, on(deleteData, node2), logged("etcd", "panic|fatal", node2)},
		symptom: oneNodeDown(2),
		causes:  []cause{at(dataLost, node2)}, layers: map[string]string{node1: "", node2: "etcd", node3: ""},
	},
}
