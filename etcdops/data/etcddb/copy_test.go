package etcddb

import (
	"testing"
	"time"
)

func TestSnapshotIsDatedByItsNameOnlyIfItsFileAgrees(t *testing.T) {
	named := time.Date(2027, 1, 4, 13, 11, 30, 0, time.UTC)
	for name, c := range map[string]struct {
		path                 string
		modified, data, want time.Duration
	}{
		"just saved":     {"/b/prod_2027-01-04_131130.db", time.Second, -time.Minute, 0},
		"downloaded":     {"/b/prod_2027-01-04_131130.db", 48 * time.Hour, -time.Minute, -time.Minute},
		"stale data":     {"/b/prod_2027-01-04_131130.db", time.Second, -48 * time.Hour, -48 * time.Hour},
		"no time in it":  {"/b/2027-01-04_131130/etcd.db", time.Second, -time.Minute, -time.Minute},
		"no time at all": {"/b/prod_9999-99-99_999999.db", time.Second, -time.Minute, -time.Minute},
	} {
		snapshot := Copy{Path: c.path, Modified: named.Add(c.modified), Kubernetes: Kubernetes{AsOf: named.Add(c.data)}}
		if got := snapshot.DateTaking(); !got.Equal(named.Add(c.want)) {
			t.Errorf("%s: taken at %s, want %s", name, got, named.Add(c.want))
		}
	}
}
