package keyring

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	et "github.com/novatui/novatui/test/testkit/encryptiontest"
)

func writeSource(t *testing.T, dir string, batches ...encryption.Values) session.File {
	et.WriteSnapshot(t, dir+"/snapshot.db", batches...)
	return session.File{Path: dir + "/snapshot.db", Scratch: t.TempDir()}
}

func TestDiffIgnoresReencryption(t *testing.T) {
	r := et.Load(t)
	config, err := encryption.Parse([]byte(et.Original))
	if err != nil {
		t.Fatal(err)
	}
	plaintext := config.Decrypt(r.Values)[et.SecretKey]
	for name, c := range map[string]struct {
		before, after []byte
		config        string
		changed       int
		warnings      []string
	}{
		"another key":                {r.Values[et.SecretKey], r.Rewritten, et.Rotated, 0, nil},
		"encrypted for a first time": {plaintext, r.Rewritten, et.Rotated, 0, nil},
		"another key and content":    {r.Values[et.SecretKey], r.Changed, et.Rotated, 1, nil},
		"one key is missing":         {r.Values[et.SecretKey], r.Rewritten, et.Original, 1, []string{"encryption.diff.unknown"}},
		"never encrypted":            {plaintext, append(slices.Clone(plaintext), 0), et.Rotated, 1, nil},
		"written again as it was":    {plaintext, plaintext, et.Rotated, 0, nil},
	} {
		newer := t.TempDir()
		et.WriteArchive(t, newer+"/node.tar.gz", map[string]string{"etc/enc.yaml": c.config})
		before := encryption.Values{et.SecretKey: c.before}
		sources := []session.Source{writeSource(t, t.TempDir(), before), writeSource(t, newer, before, encryption.Values{et.SecretKey: c.after})}
		x := make([]etcddb.Index, 2)
		for i, from := range sources {
			if x[i], err = from.Index(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		var warnings []string
		keys := Keyring{Warn: func(m msg.Msg) { warnings = append(warnings, m.ID) }}
		if d, err := keys.Diff(t.Context(), sources, x); err != nil || len(d.Changed) != c.changed || !slices.Equal(warnings, c.warnings) {
			t.Errorf("%s: got %+v, %v, %v", name, d, warnings, err)
		}
	}
}

func TestDecryptConnectsOnlyForAMissingKey(t *testing.T) {
	path := t.TempDir() + "/enc.yaml"
	for config, want := range map[string]int{et.Original: 0, et.Config(et.Secrets): 1} {
		var connects, warnings int
		keys := Keyring{
			Connect: func(context.Context) (*session.Session, error) { connects++; return nil, errors.New("no route") },
			Warn: func(m msg.Msg) {
				if m.ID == "encryption.unsearched" {
					warnings++
				}
			},
		}
		values := et.Load(t).Values
		if err := errors.Join(os.WriteFile(path, []byte(config), 0o600), keys.AddFile(t.Context(), path), keys.Decrypt(t.Context(), values), keys.Decrypt(t.Context(), values)); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(values[et.SecretKey]), et.Content) || connects != want || warnings != want {
			t.Errorf("%d connections and %d warnings, want %d; the Secret is %q", connects, warnings, want, values[et.SecretKey])
		}
	}
}

func TestWrongKeyIsReportedAsWrong(t *testing.T) {
	path := t.TempDir() + "/enc.yaml"
	for provider, want := range map[string]string{
		et.Provider("aescbc", "key1", "other"): "key1 (aescbc) in " + path + " is wrong",
		et.Provider("aescbc", "key2", "cbc"):   "key2 (aescbc) in " + path + " has the right secret",
		et.Provider("aesgcm", "key1", "cbc"):   path + " has no key key1 (aescbc). It has: key1 (aesgcm).",
	} {
		var warnings []string
		keys := Keyring{Warn: func(m msg.Msg) { warnings = append(warnings, msg.New("en").S(m)) }}
		values := encryption.Values{et.SecretKey: et.Load(t).Values[et.SecretKey]}
		err := errors.Join(os.WriteFile(path, []byte(et.Config(et.Rule("secrets", provider, et.Identity))), 0o600),
			keys.AddFile(t.Context(), path), keys.Decrypt(t.Context(), values), keys.Decrypt(t.Context(), values))
		if err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], want) {
			t.Errorf("got %q, %v; want %q", warnings, err, want)
		}
	}
}

func TestCoverKeys(t *testing.T) {
	for namespaces, want := range map[int]int{1: 1, 7: 7, 500: 1} {
		var keys []string
		for i := range 1000 {
			keys = append(keys, fmt.Sprintf("/registry/secrets/ns-%d/s-%d", i%namespaces, i))
		}
		cover := etcddb.Selection{Prefixes: coverKeys(slices.Clone(keys))}
		if len(cover.Prefixes) != want || cover.Matches("/registry/pods/a/b") || slices.ContainsFunc(keys, func(key string) bool { return !cover.Matches(key) }) {
			t.Errorf("%d namespaces: got %q", namespaces, cover.Prefixes)
		}
	}
}
