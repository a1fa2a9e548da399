// Package encryptiontest has values that a real kube-apiserver has encrypted, with their keys. TestAgainstAPIServer in
// package encryption records them.
package encryptiontest

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/test/testkit"
)

// Content is in every recorded object but the ServiceAccount.
const Content = "planted-content"

// SecretKey is the recorded Secret's key in etcd.
const SecretKey = "/registry/secrets/default/probe"

// Recording is what the API server has stored.
type Recording struct {
	// Values were written with Original.
	Values map[string][]byte `json:"values"`
	// Rewritten is the Secret after `kubectl replace` with Rotated, and Changed after an update of its data too.
	Rewritten []byte `json:"rewritten"`
	Changed   []byte `json:"changed"`
}

//go:embed recording.json
var recording []byte

// Load returns the recording.
func Load(t testing.TB) (r Recording) {
	t.Helper()
	testkit.Must(t, json.Unmarshal(recording, &r))
	return r
}

// Secret returns the key that a seed stands for, in base64.
func Secret(seed string) string {
	sum := sha256.Sum256([]byte(seed))
	return base64.StdEncoding.EncodeToString(sum[:])
}

// Provider returns a provider with one key.
func Provider(kind, name, seed string) string {
	return fmt.Sprintf("{%s: {keys: [{name: %s, secret: %s}]}}", kind, name, Secret(seed))
}

// Identity is the provider that reads plaintext.
const Identity = "{identity: {}}"

// Rule returns an entry of resources.
func Rule(resource string, providers ...string) string {
	return fmt.Sprintf("- resources: [%q]\n  providers: [%s]\n", resource, strings.Join(providers, ", "))
}

// Config returns a configuration.
func Config(rules ...string) string {
	return "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n" + strings.Join(rules, "")
}

// The rules of Original. Secrets are stored as protobuf, and widgets as JSON.
var (
	Secrets      = Rule("secrets", Provider("aescbc", "key1", "cbc"), Identity)
	ConfigMaps   = Rule("configmaps", Provider("aesgcm", "key1", "gcm"), Identity)
	PodTemplates = Rule("podtemplates", Provider("secretbox", "key1", "box"), Identity)
	Widgets      = Rule("*.example.com", Provider("aescbc", "custom", "json"))
)

// Original has written Recording.Values. Rotated has a new key for Secrets before the old one.
var (
	Original = Config(Secrets, ConfigMaps, PodTemplates, Widgets)
	Rotated  = Config(Rule("secrets", Provider("secretbox", "key2", "next"), Provider("aescbc", "key1", "cbc")), ConfigMaps, PodTemplates, Widgets)
)

// WriteSnapshot writes a database of etcd with some batches of changes, in their order. A nil value is a deletion.
func WriteSnapshot(t testing.TB, path string, batches ...map[string][]byte) {
	t.Helper()
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true})
	testkit.Must(t, err)
	testkit.Must(t, errors.Join(db.Update(func(tx *bolt.Tx) error {
		bucket, err := tx.CreateBucket([]byte("key"))
		testkit.Must(t, err)
		revision := uint64(1)
		for _, batch := range batches {
			for _, key := range slices.Sorted(maps.Keys(batch)) {
				revision++
				id := append(binary.BigEndian.AppendUint64(nil, revision), "_\x00\x00\x00\x00\x00\x00\x00\x00"...)
				if batch[key] == nil {
					id = append(id, 't')
				}
				pair, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte(key), Value: batch[key]})
				testkit.Must(t, errors.Join(err, bucket.Put(id, pair)))
			}
		}
		return nil
	}), db.Close()))
}

// WriteArchive writes a .tar.gz with some files.
func WriteArchive(t testing.TB, path string, files map[string]string) {
	t.Helper()
	var packed bytes.Buffer
	compressor := gzip.NewWriter(&packed)
	archive := tar.NewWriter(compressor)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		testkit.Must(t, archive.WriteHeader(&tar.Header{Name: name, Mode: 0o600, Size: int64(len(files[name]))}))
		_, err := archive.Write([]byte(files[name]))
		testkit.Must(t, err)
	}
	testkit.Must(t, errors.Join(archive.Close(), compressor.Close(), os.WriteFile(path, packed.Bytes(), 0o600)))
}
