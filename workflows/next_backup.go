package workflows

import (
	"strings"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/fullbackup"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// FindLastBackup returns the path of the newest snapshot that is on the operator's machine; empty if there is none.
func FindLastBackup(snapshots []nodeops.Snapshot) string {
	var last nodeops.Snapshot
	for _, s := range snapshots {
		if s.Node == etcdops.LocalNode && s.Time().After(last.Time()) && fullbackup.FormatSaveArgs(s.Path) != "" {
			last = s
		}
	}
	return last.Path
}

// FormatBackupCommand returns the command that saves the backup after last, in the same directory and of the same kind.
// flags name the cluster.
func FormatBackupCommand(last, flags string) string {
	return strings.TrimSpace(strings.TrimSpace("novatui backup "+fullbackup.FormatSaveArgs(last)) + " " + flags)
}
