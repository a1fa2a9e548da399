package kopia

import (
	"bytes"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// What the program itself does is tested by TestRestoreFromKopia in test/suite.

const (
	someID  = "k702d957ec030e814fbcc61bcd63d2d31"
	backups = `[
 {"startTime":"2024-06-11T09:15:40Z","rootEntry":{"type":"d","obj":"k00000000000000000000000000000001"}},
 {"startTime":"2024-06-11T11:15:40Z","rootEntry":{"type":"d","obj":"k00000000000000000000000000000003"}},
 {"startTime":"2024-06-11T10:15:40Z","rootEntry":{"type":"d","obj":"k00000000000000000000000000000002"}},
 {"startTime":"2024-06-11T12:15:40Z","rootEntry":{"type":"d","obj":"--config-file=/root/.config/kopia/x"}},
 {"startTime":"2024-06-11T12:15:40Z","rootEntry":{"type":"f","obj":"` + someID + `"}}]`
	folder = `{"stream":"kopia:directory","entries":[
 {"name":"etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-10_111549.db.tar.gz","type":"f","size":1,"mtime":"2024-06-10T11:15:49Z","obj":"` + someID + `"},
 {"name":"etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-11_111549.db.tar.gz","type":"f","size":2,"mtime":"2024-06-11T11:15:49Z","obj":"` + someID + `"},
 {"name":"etcd_snapshot_2024-06-11_111549.db/../../../etc/cron.d/snapshot_2024-06-11_111549.db","type":"f","obj":"` + someID + `"},
 {"name":"etcd_snapshot_\u001b[2J2024-06-11_111549.db","type":"f","obj":"` + someID + `"},
 {"name":"etcd_snapshot_2024-06-11_111549.db","type":"f","obj":"--help"},
 {"name":"etcd_snapshot_2024-06-12_111549.db","type":"s","obj":"` + someID + `"},
 {"name":"starvault_snapshot_nova-v6.0.1_2024-06-11_111549.db","type":"f","obj":"` + someID + `"}]}`
)

func TestBackupsComeNewestFirst(t *testing.T) {
	for before, want := range map[time.Time]string{{}: "321", time.Date(2024, 6, 11, 11, 15, 40, 0, time.UTC): "21"} {
		all, err := parseBackups([]byte(backups), before)
		got := ""
		for _, b := range all {
			got += b.RootEntry.Obj[len(b.RootEntry.Obj)-1:]
		}
		if err != nil || got != want {
			t.Errorf("before %s: %q, want %q; %v", before, got, want, err)
		}
	}
}

func TestOnlyPlainSnapshotsAreFound(t *testing.T) {
	found, err := parseFolder([]byte(folder))
	if err != nil || len(found) != 2 || found[0].SizeBytes != 2 || found[1].SizeBytes != 1 {
		t.Errorf("%+v, %v", found, err)
	}
}

// FuzzAnswers: whatever the repository says, no id is an option and no name a path.
func FuzzAnswers(f *testing.F) {
	f.Add([]byte(backups))
	f.Add([]byte(folder))
	f.Add([]byte(`[null]`))
	f.Fuzz(func(t *testing.T, answer []byte) {
		all, _ := parseBackups(answer, time.Time{})
		for _, b := range all {
			if strings.HasPrefix(b.RootEntry.Obj, "-") {
				t.Errorf("%+v", b)
			}
		}
		found, _ := parseFolder(answer)
		for _, s := range found {
			if strings.HasPrefix(s.object, "-") || !filepath.IsLocal(s.Name) || filepath.Base(s.Name) != s.Name {
				t.Errorf("%+v", s)
			}
		}
	})
}

func TestPlaces(t *testing.T) {
	for at, want := range map[Place]string{
		{Repository: "s3://v/a", Endpoint: "s3.example", Region: "ru-1"}:           "s3 --bucket=v --prefix=a/ --endpoint=s3.example --region=ru-1",
		{Repository: "/mnt/repository"}:                                            "filesystem --path=/mnt/repository",
		{Repository: "s3://velero", Endpoint: "s3.example"}:                        "s3 --bucket=velero --prefix=kopia/nova-cluster-backup/ --endpoint=s3.example",
		{Repository: "s3://velero/", Endpoint: "http://s3.example:9000/"}:          "s3 --bucket=velero --prefix=kopia/nova-cluster-backup/ --endpoint=s3.example:9000 --disable-tls",
		{Repository: "s3://v/a/b", Endpoint: "https://s3.example", Authority: "c"}: "s3 --bucket=v --prefix=a/b/ --endpoint=s3.example --root-ca-pem-path=c",
	} {
		if got, err := at.storage(); err != nil || !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("%+v: %q, want %q; %v", at, got, want, err)
		}
	}
}

func TestNoMoreIsTakenThanWasExpected(t *testing.T) {
	var kept bytes.Buffer
	b := &bounded{to: &kept, left: 4}
	_, first := b.Write([]byte("1234"))
	if _, err := b.Write([]byte("5")); first != nil || !errors.Is(err, errTooMuch) || kept.String() != "1234" {
		t.Errorf("%q, %v, %v", &kept, first, err)
	}
}
