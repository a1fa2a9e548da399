// Package keyring decrypts the objects that `snapshot get` and `snapshot diff` read, with keys from wherever they are.
package keyring

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/encryption"
	"github.com/novatui/novatui/remote"
)

// Keyring looks for keys in a named file, in backups and on the nodes. The zero Keyring has only the backups.
type Keyring struct {
	// Session is the cluster, if it is connected already.
	Session *session.Session
	// Connect is called at most once, if there is no Session and no file has a key. It returns nil without a cluster.
	Connect func(context.Context) (*session.Session, error)
	// Backup, if set, is searched like a source. It is the snapshot that a source was replayed from.
	Backup session.Source
	// Warn gets why a place could not be searched for a key that is still missing, or why the file does not fit. It may be nil.
	Warn func(msg.Msg)

	file  string
	named []encryption.Config
	// explained has the keys of which Warn was told why the file does not provide them.
	explained []encryption.KeyID
	connect   sync.Once
	connected *session.Session
}

// AddFile adds the keys in a configuration, or in an archive, that the user has named.
func (k *Keyring) AddFile(ctx context.Context, path string) error {
	configs, err := encryption.Load(ctx, path)
	if err != nil {
		return clierr.Usage(msg.M("encryption.file.unreadable", "path", path, "why", err.Error()), msg.M("encryption.file.hint"))
	}
	k.file, k.named = path, append(k.named, configs...)
	return nil
}

// File returns the path that AddFile has read, if any.
func (k *Keyring) File() string { return k.file }

// Close ends the connections that Connect has opened.
func (k *Keyring) Close() {
	if k.connected != nil {
		k.connected.Close()
	}
}

// decrypter returns the plaintext of those values for which it has the key.
type decrypter func(context.Context, encryption.Values) (encryption.Values, error)

// Decrypt replaces encrypted values with their plaintext, and leaves those for which no key is found. The sources'
// backups are searched for keys.
func (k *Keyring) Decrypt(ctx context.Context, values encryption.Values, sources ...session.Source) error {
	var errs []error
	left := encryption.SelectEncrypted(values)
	for _, decrypt := range k.listDecrypters(sources) {
		if len(left) == 0 {
			return nil
		}
		found, err := decrypt(ctx, left)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			errs = append(errs, err)
		}
		maps.DeleteFunc(found, func(key string, _ []byte) bool { return left[key] == nil }) // a node's response is untrusted
		maps.DeleteFunc(left, func(key string, _ []byte) bool { return found[key] != nil })
		maps.Copy(values, found)
	}
	for _, err := range errs {
		if k.Warn != nil && len(left) > 0 {
			k.Warn(msg.M("encryption.unsearched", "why", remote.OneLine(err.Error())))
		}
	}
	if k.Warn != nil && k.file != "" {
		k.explainFile(left)
	}
	return nil
}

// maxExplained bounds the warnings about keys, whose names come from the snapshot.
const maxExplained = 10

// explainFile warns once for each key why the named file does not decrypt its values.
func (k *Keyring) explainFile(left encryption.Values) {
	for _, etcdKey := range slices.Sorted(maps.Keys(left)) {
		m := encryption.ExplainMismatch(k.named, etcdKey, left[etcdKey])
		if m.Needed.Name == "" || len(k.explained) == maxExplained || slices.Contains(k.explained, m.Needed) {
			continue
		}
		k.explained = append(k.explained, m.Needed)
		k.Warn(describeMismatch(k.file, m))
	}
}

func describeMismatch(path string, m encryption.Mismatch) msg.Msg {
	format := func(id encryption.KeyID) string { return remote.OneLine(id.String()) }
	switch {
	case m.Renamed.Name != "":
		return msg.M("encryption.file.wrong-name", "path", path, "key", format(m.Needed), "other", format(m.Renamed))
	case m.WrongSecret:
		return msg.M("encryption.file.wrong-secret", "path", path, "key", format(m.Needed))
	}
	var present []string
	for _, id := range m.Present {
		present = append(present, format(id))
	}
	return msg.M("encryption.file.no-key", "path", path, "key", format(m.Needed), "keys", present)
}

// listDecrypters returns the places of keys, the cheapest first.
func (k *Keyring) listDecrypters(sources []session.Source) []decrypter {
	var all []decrypter
	for _, config := range k.named {
		all = append(all, func(_ context.Context, values encryption.Values) (encryption.Values, error) {
			return config.Decrypt(values), nil
		})
	}
	if k.Session != nil {
		all = append(all, k.Session.Decrypt)
	}
	for _, from := range append(slices.Clip(sources), k.Backup) {
		all = append(all, func(ctx context.Context, values encryption.Values) (encryption.Values, error) {
			return session.DecryptWithBackup(ctx, from, values)
		})
	}
	if k.Session == nil && k.Connect != nil {
		all = append(all, k.connectAndDecrypt)
	}
	return all
}

func (k *Keyring) connectAndDecrypt(ctx context.Context, values encryption.Values) (_ encryption.Values, err error) {
	k.connect.Do(func() { k.connected, err = k.Connect(ctx) })
	if k.connected == nil {
		return nil, err
	}
	return k.connected.Decrypt(ctx, values)
}
