package nodeops

import "github.com/novatui/novatui/assets/msg"

// The OpenShift procedures follow the vendor's documents "Restoring to a previous cluster state" and "Restoring etcd
// quorum for high availability clusters", and the scripts in bindata/etcd of openshift/cluster-etcd-operator, which
// differ between releases 4.17 and 4.18:
//
//   - cluster-restore.sh moves the data to /var/lib/etcd-backup and deletes what an earlier run put there. It exits if
//     it finds other files next to the data.
//   - quorum-restore.sh starts etcd with --force-new-cluster on the data in place.
//   - With fewer than three members, the operator rolls out no new revision until its quorum guard is off.
//   - A node without data never bootstraps a cluster: its etcd queries the other members first.
//
// Containers are matched by full name, because the guard and operator pods also have etcd in theirs and keep running.

// openShiftFrom418 returns the steps for 4.18 and later: the API servers stay up, and the other members rejoin unaided.
func openShiftFrom418() []VendorStep {
	return []VendorStep{
		{msg.M("vendor.on.from-418"), []string{}},
		{msg.M("vendor.on.masters"), []string{"/usr/local/bin/disable-etcd.sh"}},
		clusterRestore(),
		{msg.M("vendor.on.no-backup"), []string{
			"cp -a /var/lib/etcd /var/lib/etcd.$(date +%s) &&\n  /usr/local/bin/quorum-restore.sh",
		}},
		{msg.M("vendor.on.guard-off"), append(disableQuorumGuard(), "oc adm wait-for-stable-cluster")},
		{msg.M("vendor.on.force"), []string{forceRollout("etcd"), "oc adm wait-for-stable-cluster"}},
		enableQuorumGuard(),
	}
}

// openShiftUntil417 returns the steps for 4.17 and earlier, which replace the whole control plane.
func openShiftUntil417() []VendorStep {
	return []VendorStep{
		{msg.M("vendor.on.until-417"), []string{}},
		{msg.M("vendor.on.others-old"), []string{
			"cd /etc/kubernetes/manifests && mv etcd-pod.yaml kube-apiserver-pod.yaml ~",
			"until up=$(crictl ps -q --name '^(etcd|kube-apiserver)$') && [ -z \"$up\" ]\n" +
				"  do sleep 5; done &&\n" +
				"  mv /var/lib/etcd/member /var/lib/etcd-member.$(date +%s)",
		}},
		clusterRestore(),
		{msg.M("vendor.on.kubelets"), []string{"systemctl restart kubelet"}},
		{msg.M("vendor.on.admin"), []string{"oc get csr", "oc adm certificate approve CSR"}},
		{msg.M("vendor.on.guard-off"), append(disableQuorumGuard(), forceRollout("etcd"))},
		{msg.M("vendor.on.rollout"), []string{forceRollout("kubeapiserver"), forceRollout("kubecontrollermanager"), forceRollout("kubescheduler")}},
		enableQuorumGuard(),
	}
}

// clusterRestore returns the step that runs the vendor's script, after renaming the directory that it would delete.
func clusterRestore() VendorStep {
	return VendorStep{msg.M("vendor.on.backup"), []string{
		"cd /var/lib && mkdir -p etcd-backup &&\n" +
			"  mv etcd-backup etcd-backup.$(date +%s) &&\n" +
			"  /usr/local/bin/cluster-restore.sh /home/core/BACKUP",
	}}
}

// disableQuorumGuard returns the commands that let the operator roll out etcd with a single member.
func disableQuorumGuard() []string {
	return []string{
		"oc get etcd/cluster -o jsonpath='{.spec.unsupportedConfigOverrides}'",
		`oc patch etcd/cluster --type=merge -p '{"spec":{"unsupportedConfigOverrides":` + "\n" +
			`  {"useUnsupportedUnsafeNonHANonProductionUnstableEtcd":true}}}'`,
	}
}

func enableQuorumGuard() VendorStep {
	return VendorStep{msg.M("vendor.on.guard-on"), []string{
		"oc patch etcd/cluster --type=merge \\\n  -p '{\"spec\":{\"unsupportedConfigOverrides\":null}}'",
	}}
}

// forceRollout returns the command that redeploys a control-plane component. Only a new reason triggers a rollout.
func forceRollout(part string) string {
	return "oc patch " + part + " cluster --type=merge \\\n" +
		`  -p '{"spec":{"forceRedeploymentReason":"recovery-'$(date +%s)'"}}'`
}

// fencedSteps returns a note without commands, because the other procedures would conflict with Pacemaker.
func fencedSteps() []VendorStep { return []VendorStep{{msg.M("vendor.on.fenced"), []string{}}} }
