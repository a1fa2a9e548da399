package fromfiles

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/logtest"
)

func diagnosePaths(t *testing.T, paths ...string) (Diagnosis, error) {
	t.Helper()
	set, err := collected.Open(t.Context(), t.TempDir(), paths)
	testkit.Must(t, err)
	return Diagnose(t.Context(), set)
}

func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		path := filepath.Join(dir, name)
		testkit.Must(t, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600))
	}
	return dir
}

// Rotation at any line changes neither the cause that explain names, nor the line that the evidence leads to.
func TestRotatedLogsOfBrokenMembers(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // It is meant to repeat.
	layouts := [][2]string{
		{"namespaces/openshift-etcd/pods/etcd-a/etcd/etcd/logs/previous.log", "namespaces/openshift-etcd/pods/etcd-a/etcd/etcd/logs/current.log"},
		{"kube-system_etcd-a_1/etcd/9.log", "kube-system_etcd-a_1/etcd/10.log"},
		{"etcd-a_kube-system_etcd-" + strings.Repeat("f", 64) + ".log", "etcd-a_kube-system_etcd-" + strings.Repeat("0", 64) + ".log"},
	}
	for i, sample := range logtest.Samples(t) {
		files, at, all := map[string]string{}, rng.IntN(len(sample.Lines)), ""
		for n, line := range sample.Lines {
			line = fmt.Sprintf("2026-01-01T00:00:00.%06dZ stderr F %s\n", n, line)
			files[layouts[i%len(layouts)][min(1, n/(at+1))]] += line
			all += line
		}
		answer, err := explain.Texts(explain.Input{Log: []explain.Text{{R: strings.NewReader(all)}}, Members: explain.Unknown, Down: explain.Unknown})
		testkit.Must(t, err)
		if f, found := makeGroup(answer); !found || f.Causes[0].ID != sample.Want {
			continue
		}
		d, err := diagnosePaths(t, writeFiles(t, files))
		if err != nil || len(d.Members) != 1 || len(d.Current) != 1 || d.Current[0].Causes[0].ID != sample.Want || d.Current[0].Remedy == logrules.Rejoin {
			t.Errorf("%s: got %v, %d members, %v", sample.Name, d.Headline, len(d.Members), err)
			continue
		}
		e := d.Current[0].Causes[0].Evidence[0]
		text, err := os.ReadFile(e.File)
		testkit.Must(t, err)
		if line := etcdlog.Sanitize(strings.Split(string(text), "\n")[e.Line-1]); !strings.HasPrefix(e.Text, strings.Fields(line)[0]) {
			t.Errorf("%s: line %d is %q, not %q", sample.Name, e.Line, line, e.Text)
		}
	}
}

func TestErrorsCountUntilTheyAreOver(t *testing.T) {
	line := func(minute int, level, text string) string {
		return fmt.Sprintf(`{"level":%q,"ts":"2026-01-01T10:%02d:00.000+0800","caller":"etcdserver/server.go:1","msg":%q}`+"\n", level, minute, text)
	}
	serves, full := line(0, "info", "ready to serve client requests"), line(1, "warn", "etcdserver: mvcc: database space exceeded")
	crash := line(1, "panic", "tocommit(68) is out of range [lastIndex(65)]. Was the raft log corrupted, truncated, or lost?")
	for name, c := range map[string]struct {
		older, newer, alarms string
		causes               int
	}{
		"recent":        {serves + full, line(5, "info", "compacted"), "", 1},
		"long ago":      {serves + full, line(30, "info", "compacted"), "", 0},
		"disarmed":      {serves, full, `{"header":{"cluster_id":1}}`, 0},
		"served again":  {crash, line(2, "info", "Running: ") + line(2, "info", "ready to serve client requests"), "", 0},
		"only connects": {serves + crash, line(30, "info", "established TCP streaming connection with remote peer"), "", 1},
	} {
		d, err := diagnosePaths(t, writeFiles(t, map[string]string{"etcd.log.1": c.older, "etcd.log": c.newer, "alarm_list.json": c.alarms}))
		if err != nil || len(d.Current) != c.causes || len(d.Members) != 1 || d.ByFileTime || d.AsOf.UTC().Hour() != 2 {
			t.Errorf("%s: got %+v, %v", name, d, err)
		}
	}
}

func TestLogsOfADumpAreToldApart(t *testing.T) {
	logOf := func(name, container, lines string) string {
		const mark = "==== %s logs for container %s of pod kube-system/%[2]s-%s ====\n"
		return fmt.Sprintf(mark, "START", container, name) +
			`{"level":"info","ts":"2026-01-01T10:00:00.000Z","caller":"embed/etcd.go:1","msg":"starting an etcd server","name":"` + name + "\"}\n" +
			lines + "\n" + fmt.Sprintf(mark, "END", container, name)
	}
	const serves = `{"level":"info","ts":"2026-01-01T10:00:02.000Z","caller":"embed/serve.go:1","msg":"ready to serve client requests","local-member-id":"%s"}`
	const fails = `{"level":"panic","ts":"2026-01-01T10:00:01.000Z","caller":"backend/backend.go:1","msg":"failed to open database","error":"invalid database"}`
	logs := []string{logOf("m1", "etcd", fmt.Sprintf(serves, "a1")), logOf("m2", "etcd", fmt.Sprintf(serves, "a2")), logOf("m3", "etcd", fails), logOf("m4", "app", fails)}
	for range logs {
		logs = append(logs[1:], logs[0])
		dump := "{\n}\n" + strings.Join(logs, "")
		d, err := diagnosePaths(t, writeFiles(t, map[string]string{"dump.txt": dump}))
		var members []string
		for _, m := range d.Members {
			members = append(members, m.Name+"="+m.ID)
		}
		if slices.Sort(members); err != nil || fmt.Sprint(members) != "[m1=a1 m2=a2 m3=]" || len(d.Current) != 1 {
			t.Fatalf("got %s, %+v, %v of\n%s", members, d.Current, err, dump)
		}
		f := d.Current[0]
		if cited := strings.Split(dump, "\n")[f.Causes[0].Evidence[0].Line-1]; f.Causes[0].ID != "db-corrupt" || f.Members[0] != "m3" || cited != fails {
			t.Errorf("got %+v of\n%s", f, dump)
		}
	}
}

func TestOtherProgramsAreNoMembers(t *testing.T) {
	const quoted = `{"level":"fatal","caller":"etcdmain/etcd.go:1","msg":"failed"}`
	_, err := diagnosePaths(t, writeFiles(t, map[string]string{
		"app.log": `{"level":"fatal","caller":"app/main.go:1","msg":"no space left on device"}`, "list.json": `[{"endpoint":"a"}]`,
		"pods/etcd-a/etcd-metrics/etcd-metrics/logs/current.log": quoted, "pods/etcd-a/etcd-a.yaml": quoted, "system.journal": "LPKSHHRH",
		"pods/kube-apiserver-1/wait-for-etcd/wait-for-etcd/logs/current.log": "lookup etcd-client: no such host",
	}))
	if !errors.As(err, new(msg.Error)) || !strings.Contains(err.Error(), "No etcd data") || !strings.Contains(err.Error(), "journalctl --file") {
		t.Errorf("got %v", err)
	}
}

func FuzzDiagnose(f *testing.F) {
	for _, seed := range []string{
		`[{"endpoint":"a:1","health":false},null,{"Status":{}}]`, `{"header":{"cluster_id":1},"members":[{}],"alarms":[{"alarm":9}]}`,
		"a:1 is unhealthy: x", "\xff\xfea\x00", "x", `"local-member-id":"` + strings.Repeat("a", 2*maxToolBytes),
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d, _ := diagnosePaths(t, writeFiles(t, map[string]string{"a": text, "a_b_c/etcd/0.log": text, "snap/db": text}))
		if slices.ContainsFunc(d.Current, func(f CauseGroup) bool { return f.Remedy == logrules.Restore }) {
			t.Errorf("a restore is advised: %+v", d.Current)
		}
	})
}

func TestPowerCutThatWasSurvivedIsAnEarlierError(t *testing.T) {
	samples, err := os.ReadFile("../../../etcdops/diagnosis/testdata/samples/host-crash.jsonl")
	testkit.Must(t, err)
	for line := range strings.Lines(string(samples)) {
		var sample struct {
			ID  string
			Log []string
		}
		testkit.Must(t, json.Unmarshal([]byte(line), &sample))
		log := strings.Join(sample.Log, "\n")
		if !strings.Contains(log, "repaired WAL") {
			continue
		}
		d, err := diagnosePaths(t, writeFiles(t, map[string]string{"node.log": log}))
		if err != nil || len(d.Current) > 0 || len(d.Earlier) != 1 || d.Earlier[0].Causes[0].ID != "host-crash" {
			t.Errorf("%s: got %v, %d earlier, %v", sample.ID, d.Headline, len(d.Earlier), err)
		}
	}
}

func TestAlarmInAMustGatherGetsNoCommandsForKubeadm(t *testing.T) {
	d, err := diagnosePaths(t, writeFiles(t, map[string]string{"etcd_info/alarm_list.json": `{"header":{"cluster_id":1},"alarms":[{"memberID":7,"alarm":2}]}`}))
	if err != nil || len(d.Current) != 1 || d.Current[0].Remedy != logrules.UnsafeToAct || len(d.Current[0].Causes[0].Commands) > 0 {
		t.Errorf("got %+v, %v", d.Current, err)
	}
}

func TestHeadlineIsNoSurerThanItsCause(t *testing.T) {
	const quota = "$ etcdctl put a b\nError: etcdserver: mvcc: database space exceeded\n"
	const disk = "$ etcdctl defrag\nFailed to defragment etcd member[127.0.0.1:2379] " +
		"(rpc error: code = Unknown desc = write /var/lib/etcd/member/snap/db.tmp.1: no space left on device)\n"
	for text, want := range map[string]string{quota: "Cause: ", quota + disk: "Possible cause: "} {
		d, err := diagnosePaths(t, writeFiles(t, map[string]string{"tried.log": text}))
		testkit.Must(t, err)
		if got := msg.New("en").S(d.Headline); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
