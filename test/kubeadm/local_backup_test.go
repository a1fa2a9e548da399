//go:build e2e && linux

package kubeadm_test

import "fmt"

// saveLocally saves the only backup to the operator's machine, as the timer does.
func saveLocally(c *cluster) error {
	c.hasBackup = true
	if out, err := c.operate("mkdir -p backups && novatui --batch snapshot save backups"); err != nil {
		return fmt.Errorf("snapshot save: %w\n%s", err, out)
	}
	return nil
}

var localBackupSituations = []situation{
	{
		name: "data-gone-local-backup-3", nodes: 3,
		live:    []step{saveLocally, on(deleteData)},
		symptom: onlyEmpty,
		causes:  []cause{at(emptyCluster, node1)}, effects: []cause{at(emptyCluster + "|initial-cluster-mismatch|" + dataLost)},
	},
	{
		// The API server refills the empty etcd, so the cluster looks healthy.
		name: "data-gone-and-reboot-local-backup-1", nodes: 1,
		live:    []step{saveLocally, on(`systemctl stop kubelet; ` + deleteData), powerCut()},
		symptom: func(t truth) bool { return onlyEmpty(t) && t.deploys },
		causes:  []cause{at(emptyCluster)},
	},
}
