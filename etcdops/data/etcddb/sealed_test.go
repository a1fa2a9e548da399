package etcddb

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// TestKeysOfEncryptedObjects: those that are needed at the end of the copy, and none that an object had before.
func TestKeysOfEncryptedObjects(t *testing.T) {
	s := openStore(t, filepath.Join(t.TempDir(), "db"))
	const secrets = "/registry/secrets/shop/"
	s.put(secrets+"card", "k8s:enc:aescbc:v1:old:\x00\x01")
	s.put(secrets+"card", "k8s:enc:aescbc:v1:new:\x00\x01")
	s.put(secrets+"gone", "k8s:enc:aescbc:v1:older:\x00\x01")
	s.del(secrets + "gone")
	s.put(secrets+"vault", "k8s:enc:kms:v2:hsm:\x00\x01")
	s.put(secrets+"token", "k8s:enc:aescbc:v1:new:\x00\x02")
	s.put(secrets+"open", "k8s:enc:aescbc:v1:older:\x00\x01")
	s.put(secrets+"open", "{}")
	want := []Sealed{{"kms", "hsm", 1}, {"aescbc", "new", 2}}
	if c := Read(s.copy()); !reflect.DeepEqual(c.Sealed, want) {
		t.Errorf("it says %+v, want %+v", c.Sealed, want)
	}
}

func FuzzSealedBy(f *testing.F) {
	for _, value := range []string{"k8s:enc:aescbc:v1:key1:data", "k8s:enc:kms:v2:", "k8s:enc:\xff:v1:\x1b[2J:", "k8s\x00", "{}"} {
		f.Add([]byte(value))
	}
	f.Fuzz(func(t *testing.T, value []byte) {
		provider, key, sealed := SealedBy(value)
		if sealed != strings.HasPrefix(string(value), "k8s:enc:") || !sealed && provider+key != "" {
			t.Errorf("%q: %q %q %t", value, provider, key, sealed)
		}
		if strings.ContainsAny(provider+key, "\x1b\n") {
			t.Errorf("%q gives %q and %q", value, provider, key)
		}
	})
}

// TestWhatWasSavedWithASnapshot: by the names that Nova's job gives, a second apart, and by ours.
func TestWhatWasSavedWithASnapshot(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{
		"etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-07_124701.db.tar.gz",
		"nova-master-1-nova-internal_kubereresources_2024-06-07_124701.tar.gz",
		"nova-master-2-nova-internal_kubereresources_2024-06-07_124700.tar.gz",
		"starvault_snapshot_nova-v6.0.1_2024-06-07_1247011.db",
		"etcd_snapshot_prod_2024-06-08_040000.db",
		"master_files_prod_2024-06-08_040000_master-1.tar.gz",
		"etcd_snapshot_prod_2024-06-09_040000.db",
		"before-upgrade.db",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for name, want := range map[string]Beside{
		"etcd_snapshot_nova-v6.0.1_k8s-v1.27.11_2024-06-07_124701.db.tar.gz": {Masters: 2, StarVault: true},
		"etcd_snapshot_prod_2024-06-08_040000.db":                            {Masters: 1},
		"etcd_snapshot_prod_2024-06-09_040000.db":                            {},
		"before-upgrade.db": {},
	} {
		path := filepath.Join(dir, name)
		if got := besides([]Copy{{Kind: Snapshot, Path: path}})[path]; got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}
