package nodeops

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestParseJournal(t *testing.T) {
	out := `{"MESSAGE":"hello\u001b[31m","_PID":"42","SYSLOG_IDENTIFIER":"etcd","__REALTIME_TIMESTAMP":"1718357862426365"}
-- cursor: s=1
{"MESSAGE":[104,105,255],"_COMM":"etcd"}
{"MESSAGE":null}
{"MESSAGE":["first","second"],"SYSLOG_IDENTIFIER":"systemd"}
{"MESSAGE":[[104,105]]}
{"MESSAGE":[300]}
not json
{"broken
`
	lines := ParseJournal([]byte(out))
	var texts []string
	for i, l := range lines {
		if l.N != i+1 {
			t.Errorf("line %d has the number %d", i+1, l.N)
		}
		texts = append(texts, l.Text)
	}
	want := []string{"hello␛[31m", "hi�", "", "first", "hi", ""}
	if !reflect.DeepEqual(texts, want) {
		t.Errorf("got %q, want %q", texts, want)
	}
	if lines[0].PID != 42 || lines[0].Unit != "etcd" || lines[1].Unit != "etcd" || lines[0].Time.UTC().Year() != 2024 {
		t.Errorf("%+v %+v", lines[0], lines[1])
	}
	short := ParseJournalShort([]byte("-- Logs begin --\n2024-06-14T12:37:55+0300 nova-master-2 etcd[96408]: {\"level\":\"info\"}\nodd line\n"))
	if len(short) != 2 || short[0].PID != 96408 || short[0].Unit != "etcd" || short[0].Text != `{"level":"info"}` ||
		short[0].Time.IsZero() || short[1].Text != "odd line" {
		t.Errorf("%+v", short)
	}
	if l := ParseJournal([]byte(`{"MESSAGE":"` + strings.Repeat("x", 100_000) + `"}`)); len(l) != 1 || len(l[0].Text) > MaxLogLine+4 {
		t.Error("a long line was not bounded")
	}
}

func TestParseUnit(t *testing.T) {
	u := ParseUnit([]byte(`Id=etcd.service
LoadState=loaded
ActiveState=activating
SubState=auto-restart
Result=exit-code
UnitFileState=enabled
ExecMainCode=1
ExecMainStatus=2
NRestarts=17
MainPID=0
StateChangeTimestampMonotonic=90000000
User=etcd
DropInPaths=/etc/systemd/system/etcd.service.d/90-novatui-hold.conf
ExecStart={ path=/opt/etcd/etcd ; argv[]=/opt/etcd/etcd --name a ; ignore_errors=no ; start_time=[n/a] ; status=0/0 }
`), 100.5)
	want := ServiceFacts{
		Name: "etcd.service", State: ServiceRetrying, Active: "activating", Sub: "auto-restart", Result: "exit-code",
		Enabled: "enabled", ExitCode: "exited", ExitStatus: 2, Restarts: 17, SinceSeconds: 10,
		User: "etcd", Held: true, HeldByUs: true,
		Args: []string{"/opt/etcd/etcd", "--name", "a"},
	}
	if !reflect.DeepEqual(u, want) || u.Running() || !u.FailsAgainAndAgain() {
		t.Errorf("got  %+v\nwant %+v", u, want)
	}
	if u := ParseUnit(nil, -1); u.SinceSeconds != -1 || u.Held || u.Seen() {
		t.Errorf("nothing: %+v", u)
	}
}

// TestServiceInAnOldPlan: what novatui stored before a service had a state of its own, as
// plans of that time have it.
func TestServiceInAnOldPlan(t *testing.T) {
	for stored, want := range map[string]ServiceFacts{
		`{"name": "etcd.service", "load": "loaded", "active": "active", "sub": "running", "unit_file": "enabled", "main_pid": 789}`:        {State: ServiceRunning},
		`{"name": "etcd.service", "load": "loaded", "active": "activating", "sub": "auto-restart", "unit_file": "enabled", "restarts": 4}`: {State: ServiceRetrying},
		`{"name": "etcd.service", "load": "masked", "active": "inactive", "sub": "dead", "unit_file": "masked"}`:                           {State: ServiceStopped, Held: true},
		`{"name": "etcd.service", "load": "loaded", "active": "failed", "sub": "failed", "unit_file": "enabled", "held": true}`:            {State: ServiceFailed, Held: true, HeldByUs: true},
		`{"name": "etcd.service", "load": "not-found", "active": "inactive", "sub": "dead", "unit_file": ""}`:                              {State: ServiceStopped, Missing: true},
		`{"name": "", "load": "", "active": "", "sub": "", "unit_file": ""}`:                                                               {},
	} {
		var s ServiceFacts
		if err := json.Unmarshal([]byte(stored), &s); err != nil {
			t.Fatal(err)
		}
		if got := (ServiceFacts{State: s.State, Held: s.Held, HeldByUs: s.HeldByUs, Missing: s.Missing}); !reflect.DeepEqual(got, want) {
			t.Errorf("%s\ngot  %+v\nwant %+v", stored, got, want)
		}
		again, err := json.Marshal(s)
		var back ServiceFacts
		if err = errors.Join(err, json.Unmarshal(again, &back)); err != nil || !reflect.DeepEqual(s, back) {
			t.Errorf("stored again: %v, %+v", err, back)
		}
	}
}

func TestSnapshotNames(t *testing.T) {
	const name = "etcd_snapshot_nova-v5.1.1_k8s-v1.27.11_2024-06-14_081538.db.tar.gz"
	s, ok := ParseSnapshotName(name)
	if !ok || s.NovaVersion != "5.1.1" || s.KubernetesVersion != "1.27.11" || !s.Archive || s.String() != name ||
		!s.TakenAt.Equal(time.Date(2024, 6, 14, 8, 15, 38, 0, time.UTC)) {
		t.Errorf("%+v, %v, %s", s, ok, s)
	}
	for _, bad := range []string{"", "snapshot.db", name + "x", "x" + name, strings.Replace(name, "06-14", "13-41", 1), "../" + name} {
		if _, ok := ParseSnapshotName(bad); ok {
			t.Errorf("%q was taken", bad)
		}
	}
}

func TestVersions(t *testing.T) {
	for _, c := range []struct {
		tools ToolVersions
		tool  string
		bump  bool
		hash  bool
		learn bool
	}{
		{ToolVersions{Etcd: "3.7.3", Etcdctl: "3.7.3", Etcdutl: "3.7.3"}, "etcdutl", true, true, true},
		{ToolVersions{Etcd: "3.6.16", Etcdctl: "3.6.16"}, "", false, false, true},
		{ToolVersions{Etcd: "3.5.10", Etcdctl: "3.5.10"}, "etcdctl", true, false, true},
		{ToolVersions{Etcd: "3.5.9", Etcdctl: "3.5.9", Etcdutl: "3.5.9"}, "etcdutl", false, false, true},
		{ToolVersions{Etcd: "3.5.6", Etcdctl: "3.5.6", Etcdutl: "3.5.6"}, "etcdutl", false, false, false},
		{ToolVersions{Etcd: "3.4.26", Etcdctl: "3.4.26"}, "etcdctl", false, false, true},
		{ToolVersions{Etcd: "3.4.27", Etcdctl: "3.4.27"}, "etcdctl", true, false, true},
		{ToolVersions{}, "", false, false, false},
	} {
		tool, err := c.tools.SnapshotTool()
		if tool != c.tool || (err != nil) != (c.tool == "") || c.tools.CanBump() != c.bump ||
			c.tools.CanHashKV() != c.hash || c.tools.CanLearner() != c.learn {
			t.Errorf("%+v: %q %v bump %v hash %v learner %v", c.tools, tool, err, c.tools.CanBump(), c.tools.CanHashKV(), c.tools.CanLearner())
		}
	}
	// What took too long to say its version is not missing.
	if _, err := (ToolVersions{Etcd: "3.6.16", EtcdutlPath: "/usr/bin/etcdutl"}).SnapshotTool(); err == nil || errors.Is(err, ErrToolMissing) {
		t.Errorf("a tool that did not answer: %v", err)
	}
	for _, bad := range []string{"", "3", "3.x.1", "3.5.1.2", "-3.5.1", "3.5.99999999999999999999"} {
		if v, ok := ParseVersion(bad); ok {
			t.Errorf("%q is %v", bad, v)
		}
	}
	v36, v37 := Version{3, 6, 14}, Version{3, 7, 0}
	if RunsDataOf(v36, v37) || !RunsDataOf(v37, v36) || !RunsDataOf(v36, Version{3, 6, 20}) {
		t.Error("which version starts on which data")
	}
}
