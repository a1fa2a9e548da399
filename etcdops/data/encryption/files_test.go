package encryption

import (
	"os"
	"strings"
	"syscall"
	"testing"

	et "github.com/novatui/novatui/test/testkit/encryptiontest"
)

const keyFile = "etc/kubernetes/pki/enc.yaml"

func TestFindBackups(t *testing.T) {
	samples, dir := sample(t, et.Load(t).Values), t.TempDir()
	places := Places{Snapshot: dir + "/etcd_snapshot_c_2026-03-01_030000.db"}
	archive := func(day, config string) string {
		path := dir + "/master_files_c_2026-03-" + day + "_030001_master-1.tar.gz"
		et.WriteArchive(t, path, map[string]string{"etc/README": "An EncryptionConfiguration is in pki.", keyFile: config})
		return path + "#" + keyFile
	}
	must(t, syscall.Mkfifo(dir+"/pipe", 0o600))
	archive("04", et.Config(et.Rule("secrets", et.Provider("aescbc", "key1", "wrong"))))
	if got := FindBackups(t.Context(), places, samples); len(got) > 0 {
		t.Errorf("a wrong key was found: %+v", got)
	}

	partial := archive("03", et.Config(et.Secrets))
	check := Check{Keys: ListKeys(samples), Backups: FindBackups(t.Context(), places, samples)}
	if r, _ := check.FindKey(KeyID{AESCBC, "key1"}); r.String() != partial {
		t.Errorf("the key of the Secrets is in %q, want %s", r, partial)
	}
	if r, ok := check.FindReplacement(); ok {
		t.Errorf("%s lacks keys, and is offered", r)
	}

	own := archive("01", et.Original)
	archive("02", et.Rotated)
	check.Backups = FindBackups(t.Context(), places, samples)
	if r, _ := check.FindReplacement(); r.String() != own {
		t.Errorf("%q is offered, want the snapshot's own backup %s", r, own)
	}
}

func TestReadTextReturnsOnlyTheCheckedConfig(t *testing.T) {
	path := t.TempDir() + "/node.tar.gz"
	et.WriteArchive(t, path, map[string]string{"a.yaml": et.Rotated, keyFile: et.Original})
	if text, err := ReadText(t.Context(), path, sumText([]byte(et.Original))); string(text) != et.Original {
		t.Errorf("got %q, %v", text, err)
	}
	if text, err := ReadText(t.Context(), path, sumText(nil)); text != nil || err == nil {
		t.Errorf("for another checksum: got %q, %v", text, err)
	}
}

func TestLoad(t *testing.T) {
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/plain", []byte(et.Original), 0o600))
	must(t, os.WriteFile(dir+"/pod", []byte("kind: Pod"), 0o600))
	et.WriteArchive(t, dir+"/archive", map[string]string{keyFile: et.Original})
	et.WriteArchive(t, dir+"/other", map[string]string{"etc/hosts": "localhost"})
	for name, want := range map[string]string{"plain": "", "archive": "", "pod": "not a valid", "other": "has no EncryptionConfiguration", "absent": "no such file"} {
		configs, err := Load(t.Context(), dir+"/"+name)
		if want == "" && (err != nil || len(configs[0].Decrypt(et.Load(t).Values)) != 4) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%s: got %v, want %q", name, err, want)
		}
	}
}
