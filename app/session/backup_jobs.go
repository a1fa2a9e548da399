package session

import (
	"github.com/novatui/novatui/app/backup/backupjob"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// listJobWarnings returns what is wrong with this machine's scheduled backups of the cluster. A job may know the cluster
// by another name, as when it has a cluster file and the operator passes --nodes.
func (b *localBackups) listJobWarnings(f etcdops.Facts) []msg.Msg {
	names := []string{b.cluster.Name}
	for _, saved := range f.FilterSaved(b.list().Saved) {
		names = append(names, saved.Cluster)
	}
	return backupjob.Store(b.options.Dirs).ListWarnings(names, f.CollectedAt)
}
