package runevents

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

func TestConcurrentRecordsSurviveACutLine(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	if err := AppendRecord(dir, Record{Action: Unseal, Cluster: "other"}); err != nil {
		t.Fatal(err)
	}
	file, _ := os.OpenFile(filepath.Join(dir, RecordsFile), os.O_WRONLY|os.O_APPEND, 0)
	if info, _ := file.Stat(); info.Mode().Perm() != 0o600 {
		t.Errorf("mode %v", info.Mode())
	}
	file.WriteString(`{"schema":"novatui/secr`)
	file.Close()
	remote.Each(make([]int, 8), func(int, int) error { return AppendRecord(dir, Record{Action: FullBackup, Cluster: "prod"}) })

	records, err := ReadRecords(dir, "prod")
	ids := map[string]bool{}
	for _, d := range MergeRecords(nil, records) {
		ids[d.Event.ID] = true
	}
	if len(ids) != 8 || err == nil || !strings.Contains(err.Error(), "line 2") {
		t.Errorf("%d distinct events, error %v", len(ids), err)
	}
	if all, _ := ReadRecords(dir, ""); len(all) != 9 || !reflect.DeepEqual(all[1:], records) {
		t.Errorf("read again: %+v", all)
	}
}

func TestRecordsAreMergedByTime(t *testing.T) {
	at := func(seconds int64) time.Time { return time.Unix(seconds, 0) }
	operator := &engine.Operator{User: "root", SudoUser: "anna"}
	merged := MergeRecords([]Document{{Timestamp: at(1), Message: "a"}, {Timestamp: at(3), Message: "b"}}, []Record{
		{Time: at(2), Action: SecretRead, Outcome: Success, Operator: operator},
		{Time: at(4), Action: "later\x1b", Outcome: "other"},
	})
	if len(merged) != 4 || merged[0].Message != "a" || merged[2].Message != "b" {
		t.Fatalf("%+v", merged)
	}
	if d := merged[1]; d.Message != "Command completed: print a Secret from a snapshot or etcd" || d.User.Name != "anna" || d.Event.Type[0] != Access {
		t.Errorf("%+v", d)
	}
	if d := merged[3]; d.Event.Outcome != Unknown || !strings.Contains(d.Message, "later") || strings.Contains(d.Message+string(d.Event.Action), "\x1b") {
		t.Errorf("%+v", d)
	}
}

func FuzzReadRecords(f *testing.F) {
	f.Add(`{"schema":"novatui/secret-access/v1","id":"A","time":"2026-01-01T00:00:00Z","action":"unseal"}` + "\r\nnull\n{")
	f.Fuzz(func(t *testing.T, content string) {
		dir := t.TempDir()
		os.WriteFile(filepath.Join(dir, RecordsFile), []byte(content), 0o600)
		records, _ := ReadRecords(dir, "")
		for _, d := range MergeRecords(nil, records) {
			if len(d.Event.ID) > maxRunID || d.Timestamp.IsZero() {
				t.Errorf("OpenSearch would reject %+v", d)
			}
		}
	})
}
