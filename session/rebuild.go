package session

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/internal/recovery/walarchive"
)

// isContinued reports whether a WAL archive may continue a snapshot of this machine.
func isContinued(snapshot string) bool {
	info, err := os.Stat(snapshot)
	return err == nil && walarchive.MayContinue(etcdops.Snapshot{Node: etcdops.LocalNode, Path: snapshot, Modified: info.ModTime()})
}

// findFullBackup returns the snapshot of the newest full backup that this machine has saved of the cluster whose nodes
// are blank now, or "". The cluster is known by its name or, without a cluster file, by its addresses.
func (s *Session) findFullBackup(f etcdops.Facts) string {
	if found := fullbackup.FindNewest(s.FullBackups, s.cluster.Name); found != "" {
		return found
	}
	for _, saved := range s.listLocalBackups().Saved {
		ours := saved.Cluster == s.cluster.Name || slices.ContainsFunc(f.Nodes, func(n etcdops.NodeFacts) bool {
			return slices.ContainsFunc(etcdops.HostsOf(saved.Snapshot.PeerURLs), n.HasAddress)
		})
		if !ours {
			continue
		}
		if found := fullbackup.FindNewest(filepath.Dir(saved.Snapshot.Path), saved.Cluster); found != "" {
			return found
		}
	}
	return ""
}

// ListBackupDirs returns where this machine may have the backup of a rebuild that another one began.
func (s site) ListBackupDirs() (dirs []string) {
	for _, saved := range s.listLocalBackups().Saved {
		dirs = append(dirs, filepath.Dir(saved.Snapshot.Path))
	}
	if s.FullBackups != "" { // A refusal is about the last directory that has a copy.
		dirs = append(dirs, s.FullBackups)
	}
	return dirs
}
