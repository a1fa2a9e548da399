package fromfiles

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/labtest"
)

const (
	// askEtcdctl runs the commands of must-gather. They fail for the broken member.
	askEtcdctl = `mkdir -p etcd_info; set -a; . "$1/master-1/etc/etcd.env"
ETCDCTL_ENDPOINTS=$(sed -n 's/^ETCDCTL_ENDPOINTS=//p' "$1"/master-*/etc/etcd.env | paste -sd, -)
for c in member_list endpoint_status endpoint_health alarm_list; do
  "$1/master-1/opt/etcd/etcdctl" --command-timeout 3s ${c%_*} ${c#*_} -w json >etcd_info/$c.json &
done; wait; [ "$(grep -o '"health":true' etcd_info/endpoint_health.json | wc -l)" -eq 2 ] && [ -s etcd_info/member_list.json ]`
	copyFiles = `mkdir logs data; for n in 1 2; do "$1/master-$n/usr/bin/journalctl" -u etcd --no-pager | gzip >logs/$n.log.gz; done
"$1/master-1/usr/bin/systemctl" stop etcd
for n in 1 2; do cp -R "$1/master-$n/var/lib/etcd" data/$n; done
tar cf - data/1/member/snap | head -c 30000 >truncated.tar`
)

func TestFilesOfARealCluster(t *testing.T) {
	labtest.OnlyMore(t)
	program, remove, err := labtest.Program()
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, remove()) })
	l, err := lab.Up(t.Context(), lab.Options{Dir: t.TempDir(), Keys: 300, OwnedByCaller: true, Program: program})
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Down(context.WithoutCancel(t.Context()))) })
	testkit.Must(t, l.Break(t.Context(), "corrupt-db", "master-2"))
	t.Chdir(t.TempDir())
	run := func(script string) error {
		out, err := exec.CommandContext(t.Context(), "sh", "-ec", script, "sh", l.Dir()).CombinedOutput()
		return testkit.Expect(err == nil, "%v: %s", err, out)
	}
	testkit.WaitFor(t, 2*time.Minute, "two healthy members", func() error { return run(askEtcdctl) })
	testkit.Must(t, run(copyFiles))

	for _, c := range []struct {
		paths   []string
		members int
		remedy  logrules.Remedy
	}{
		{[]string{"logs"}, 2, logrules.UnsafeToAct},
		{[]string{"data"}, 3, logrules.UnsafeToAct},
		{[]string{"logs", "data", "etcd_info"}, 3, logrules.Rejoin},
	} {
		d, err := diagnosePaths(t, c.paths...)
		// On a busy machine etcd takes a late answer to its probe for clock drift.
		d.Current = slices.DeleteFunc(d.Current, func(f CauseGroup) bool { return f.Causes[0].ID == "clock-skew" })
		if err != nil || len(d.Members) != c.members || len(d.Current) == 0 {
			t.Fatalf("%v: got %+v, %v", c.paths, d, err)
		}
		if f := d.Current[0]; f.Causes[0].ID != "db-corrupt" || fmt.Sprint(f.Members) != "[etcd2]" || f.Remedy != c.remedy {
			t.Errorf("%v: got %+v", c.paths, f)
		}
		if slices.Contains(c.paths, "data") && (len(d.Histories) != 1 || !slices.Contains(d.Histories[0].Newest, "etcd1")) {
			t.Errorf("%v: got the histories %+v", c.paths, d.Histories)
		}
	}
	for _, path := range []string{"data/1/member/wal", "data/1/member/snap", "truncated.tar"} {
		if d, err := diagnosePaths(t, path, "etcd_info"); err != nil || len(d.Current) > 0 {
			t.Errorf("%s: what was not copied is no fault: %+v, %v", path, d.Current, err)
		}
	}
	full := `{"level":"warn","ts":"` + time.Now().AddDate(0, 0, 1).Format(time.RFC3339) + `","local-member-id":"aa","msg":"mvcc: database space exceeded"}`
	copied := time.Now().AddDate(0, 0, 2)
	testkit.Must(t, os.WriteFile("other.log", []byte(full), 0o600), os.Chtimes("data/1/member/snap/db", copied, copied))
	if d, err := diagnosePaths(t, "data/1", "other.log"); err != nil || len(d.Current) != 1 {
		t.Errorf("a late copy of a stopped member does not show that an alarm is over: got %+v, %v", d, err)
	}
	testkit.Must(t, os.Truncate("data/1/member/snap/db", 0))
	if d, err := diagnosePaths(t, "data/1"); err != nil || len(d.Current) != 1 {
		t.Errorf("a database of no bytes: got %+v, %v", d, err)
	}
}
