package walarchive

import (
	"path/filepath"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// DateLastCopy returns when an archive was last brought up to date, or zero if that is unknown. dir and name are as in
// Options.
func DateLastCopy(dir, name string) time.Time {
	return etcddb.ReadLocal(shareTimeout, func() time.Time {
		all, _ := readArchive(filepath.Join(dir, rootPrefix+name)) // What cannot be read does not count.
		if len(all) == 0 {
			return time.Time{}
		}
		return all[len(all)-1].CopiedAt
	})
}
