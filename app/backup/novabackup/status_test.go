package novabackup

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestFindPeriod(t *testing.T) {
	const day = 24 * time.Hour
	for schedule, want := range map[string]time.Duration{
		"0 4 * * *": day, "@hourly": time.Hour, "*/15 * * * *": 15 * time.Minute, "0 4,6 * * *": 22 * time.Hour, "0 2/6 * * ?": 6 * time.Hour,
		"0 4 * * MON-fri": 3 * day, "0 0 1 * *": 31 * day, "0 0 1 * sun": 7 * day, "CRON_TZ=Europe/Moscow 0 4 * * *": day, "@every 6h": 6 * time.Hour,
		"": 0, "0 4 * *": 0, "60 4 * * *": 0, "*/0 * * * *": 0, "0 0 30 2 *": 0, "@every -1h": 0,
	} {
		if got, known := findPeriod(schedule); known != (want > 0) || known && got != want {
			t.Errorf("%q: %v, %v; want %v", schedule, got, known, want)
		}
	}
}

func FuzzFindPeriod(f *testing.F) {
	f.Add("1/9223372036854775807 1-3,7 * jan ?")
	f.Fuzz(func(t *testing.T, schedule string) {
		if period, known := findPeriod(schedule); known && period <= 0 {
			t.Errorf("period %v", period)
		}
	})
}

// test/vaultbackup has the other warnings, with objects that a real API server has stored.
func TestEvaluateVelero(t *testing.T) {
	now := time.Date(2026, 6, 11, 12, 0, 0, 0, time.UTC)
	backup := func(hoursAgo time.Duration, included, phase string) string {
		return fmt.Sprintf(`{"kind":"Backup","metadata":{"name":"b","creationTimestamp":%[1]q},"spec":{"includedNamespaces":[%q]},
			"status":{"phase":%q,"completionTimestamp":%[1]q}}`, now.Add(-hoursAgo*time.Hour).Format(time.RFC3339), included, phase)
	}
	for name, c := range map[string]struct {
		backups []string
		want    string
	}{
		"fine":                  {[]string{backup(30, "*", "Failed"), backup(6, namespace, "Completed")}, ""},
		"running":               {[]string{backup(6, namespace, "Completed"), backup(1, namespace, "InProgress")}, ""},
		"stuck":                 {[]string{backup(6, namespace, "Completed"), backup(5, namespace, "InProgress")}, "not-completed"},
		"application failed":    {[]string{backup(6, namespace, "Completed"), backup(1, "shop", "Failed")}, ""},
		"application succeeded": {[]string{backup(49, namespace, "Completed"), backup(1, "shop", "Completed")}, "overdue"},
		"encrypted":             {[]string{"k8s:enc:aescbc:v1:key:x", "k8s:enc:aescbc:v1:key:y"}, "unreadable"},
	} {
		values := map[string][]byte{
			namespaceKey:       []byte("{}"),
			daemonKey:          []byte(`{"kind":"DaemonSet","status":{"numberReady":3,"desiredNumberScheduled":3}}`),
			schedulesDir + "s": []byte(`{"kind":"Schedule","spec":{"schedule":"0 4 * * *"}}`),
			locationsDir + "l": []byte(`{"kind":"BackupStorageLocation","metadata":{"name":"default"},"status":{"phase":"Available"}}`),
		}
		for i, b := range c.backups {
			values[fmt.Sprint(backupsDir, i)] = []byte(b)
		}
		var got []string
		for _, w := range Evaluate(values, now).Warnings {
			got = append(got, w.ID)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestSimilarNamespaceIsNotNova(t *testing.T) {
	if status := Evaluate(map[string][]byte{gitOpsKey + "-test": []byte("{}")}, time.Now()); status != nil {
		t.Errorf("%+v", status)
	}
}
