package fullbackup

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/remote"
)

// The names of a full backup: etcd_snapshot_CLUSTER_TIME.db, and master_files_CLUSTER_TIME_NODE.tar.gz beside it.
const (
	SnapshotPrefix, SnapshotSuffix = "etcd_snapshot_", ".db"
	ArchivePrefix, ArchiveSuffix   = "master_files_", ".tar.gz"
)

var savedName = regexp.MustCompile(`^` + SnapshotPrefix + `(.+)_\d{4}-\d\d-\d\d_\d{6}\.`)

// NameArchive returns the path of a node's archive beside a snapshot.
func NameArchive(snapshot, node string) string {
	return filepath.Join(filepath.Dir(snapshot), formatArchivePrefix(filepath.Base(snapshot))+node+ArchiveSuffix)
}

// IsArchive reports whether a file is named as the archive of a node.
func IsArchive(file string) bool {
	return len(filterArchives([]string{filepath.Base(file)}, ArchivePrefix)) > 0
}

// FindSnapshotOf returns the snapshot beside the archive of a node, or "" if it is not there.
func FindSnapshotOf(archive string) string {
	dir, found := filepath.Dir(archive), ""
	names, _ := listDir(dir) // A directory that cannot be read has none to offer.
	for _, name := range names {
		if strings.HasPrefix(filepath.Base(archive), formatArchivePrefix(name)) && (found == "" || strings.HasSuffix(name, SnapshotSuffix)) {
			found = filepath.Join(dir, name)
		}
	}
	return found
}

// ListArchives returns the paths of the nodes' archives beside a snapshot.
func ListArchives(snapshot string) (paths []string) {
	names, _ := listDir(filepath.Dir(snapshot)) // A directory that cannot be read has none to offer.
	for _, name := range filterArchives(names, formatArchivePrefix(filepath.Base(snapshot))) {
		paths = append(paths, filepath.Join(filepath.Dir(snapshot), name))
	}
	return paths
}

// CountArchives returns the number of the nodes' archives for each snapshot in a directory, by its name.
func CountArchives(dir string) map[string]int {
	names, _ := listDir(dir) // Nothing can be deleted from a directory that cannot be read.
	archives, counts := filterArchives(names, ArchivePrefix), map[string]int{}
	for _, name := range names {
		counts[name] = len(filterArchives(archives, formatArchivePrefix(name)))
	}
	return counts
}

// formatArchivePrefix returns how the archives of a snapshot are named. The snapshot may have been compressed since.
func formatArchivePrefix(snapshot string) string {
	stem := strings.TrimPrefix(snapshot, SnapshotPrefix)
	if at := strings.LastIndex(stem, SnapshotSuffix); at >= 0 {
		stem = stem[:at]
	}
	return ArchivePrefix + stem + "_"
}

func filterArchives(names []string, prefix string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.HasPrefix(name, prefix) || !strings.HasSuffix(name, ArchiveSuffix)
	})
}

// FormatSaveArgs returns the arguments with which `novatui backup` saves the next backup like one of this machine, and
// beside it. It is empty for a file that novatui has not named.
func FormatSaveArgs(snapshot string) string {
	if !savedName.MatchString(filepath.Base(snapshot)) {
		return ""
	}
	dir := remote.Quote(filepath.Dir(snapshot))
	if len(ListArchives(snapshot)) > 0 {
		return "--full " + dir
	}
	return dir
}
