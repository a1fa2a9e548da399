package backupjob

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/test/testkit"
)

var nightly = ID{Cluster: "prod", Dir: "/backup", Full: true}

func expectWarning(t *testing.T, s Store, after time.Duration, want string) {
	t.Helper()
	got := s.ListWarnings([]string{"prod"}, time.Now().Add(after))
	if len(got) != min(1, len(want)) || want != "" && !strings.Contains(msg.New("en").S(got[0]), want) {
		t.Errorf("after %s: got %v, want %q", after, got, want)
	}
}

func TestTimerIsWatchedFromInstallationToRemoval(t *testing.T) {
	s, timer := Store(t.TempDir()), filepath.Join(t.TempDir(), "nightly.timer")
	testkit.Must(t, os.WriteFile(timer, nil, 0o600))
	testkit.Must(t, s.RegisterTimer(nightly, timer, day))
	expectWarning(t, s, 26*time.Hour, "")
	expectWarning(t, s, 28*time.Hour, "systemctl status nightly.timer nightly.service")
	expectWarning(t, s, 28*time.Hour, "rm "+s.locateFile(nightly))
	testkit.Must(t, s.RegisterTimer(ID{Cluster: "prod", Dir: "/moved"}, timer, time.Hour))
	expectWarning(t, s, 110*time.Minute, "")
	expectWarning(t, s, 28*time.Hour, "/moved is overdue. No success")
	testkit.Must(t, os.Remove(timer))
	expectWarning(t, s, 28*time.Hour, "")
}

func TestJobsDoNotHideEachOther(t *testing.T) {
	s := Store(t.TempDir())
	testkit.Must(t, s.Save(Job{ID: nightly, Failure: "disk full"}))
	testkit.Must(t, s.Save(Job{ID: ID{Cluster: "prod", Dir: "/backup"}, LastSuccess: time.Now()}))
	testkit.Must(t, s.Save(Job{ID: ID{Cluster: "test", Dir: "/backup", Full: true}, Failure: "no route"}))
	expectWarning(t, s, 0, "disk full")
	testkit.Must(t, os.WriteFile(s.locateFile(nightly), []byte("{"), 0o600))
	expectWarning(t, s, 0, "unknown")
}

func TestTokenIsWarnedOfWithoutAnotherRun(t *testing.T) {
	s, end := Store(t.TempDir()), time.Now().Add(32*day)
	testkit.Must(t, s.Save(Job{ID: nightly, Token: starvault.TokenLifetime{Expires: end, Limit: end}}))
	expectWarning(t, s, 17*day, "")
	expectWarning(t, s, 19*day, "expires by")
	expectWarning(t, s, 33*day, "was valid until")
	expectWarning(t, s, 33*day, "rm "+s.locateFile(nightly)) // Nothing else ends the warning of a removed cron job.
}

func TestMetricsOfAJobThatNeverRan(t *testing.T) {
	path := filepath.Join(t.TempDir(), "backup.prom")
	testkit.Must(t, Job{ID: ID{Cluster: "prod", Dir: "/\"\n\xff"}}.WriteMetrics(path, time.Time{}, time.Now()))
	got, err := os.ReadFile(path)
	const want = `novatui_backup_last_success_timestamp_seconds{directory="/\"\n?",etcd_cluster="prod",full="false"} 0` + "\n"
	if err != nil || !strings.HasSuffix(string(got), want) || strings.Count(string(got), "# TYPE") != 1 {
		t.Errorf("%v: %s", err, got)
	}
}

// The manual's alert for a follower that has never copied joins these two series with "unless", which needs equal labels.
func TestLastCopyHasTheLabelsOfLastSuccess(t *testing.T) {
	path := filepath.Join(t.TempDir(), "backup.prom")
	testkit.Must(t, Job{ID: ID{Cluster: "prod", Dir: "/b"}}.WriteMetrics(path, time.Unix(7, 0), time.Now()))
	got, err := os.ReadFile(path)
	const labels = `{directory="/b",etcd_cluster="prod",full="false"}`
	for _, want := range []string{"novatui_backup_last_success_timestamp_seconds" + labels + " 0\n", "novatui_wal_archive_last_copy_timestamp_seconds" + labels + " 7\n"} {
		if err != nil || !strings.Contains(string(got), want) {
			t.Errorf("no %q (%v) in\n%s", want, err, got)
		}
	}
}
