package encryption

import (
	"bytes"
	"context"
	"encoding/json"
	"slices"

	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// Values are stored values by their keys in etcd.
type Values = map[string][]byte

// identifyKey returns the key that a stored value names: Identity for plaintext, and zero for a garbled header.
func identifyKey(stored []byte) KeyID {
	provider, name, encrypted := etcddb.SealedBy(stored)
	if !encrypted {
		return KeyID{Provider: Identity}
	}
	return KeyID{Provider(provider), name}
}

// isLocal reports whether the key itself is in a configuration, so that novatui can decrypt with it.
func (id KeyID) isLocal() bool { return slices.Contains(localProviders, id.Provider) }

var localProviders = []Provider{AESCBC, AESGCM, Secretbox}

// SelectEncrypted returns the values that a key in a configuration could decrypt.
func SelectEncrypted(values Values) Values {
	encrypted := Values{}
	for etcdKey, stored := range values {
		if slices.ContainsFunc(localProviders, func(p Provider) bool { return bytes.HasPrefix(stored, []byte(p.formatPrefix())) }) {
			encrypted[etcdKey] = stored
		}
	}
	return encrypted
}

// decrypt returns the object in a stored value; ok is false if this is not its key.
func (k key) decrypt(etcdKey string, stored []byte) (plaintext []byte, ok bool) {
	ciphertext, ok := k.cutPrefix(stored)
	if !ok || k.open == nil {
		return nil, false
	}
	// Kubernetes' transformer panics on an IV that no block follows.
	if k.Provider == AESCBC && len(ciphertext) < 2*cbcBlockBytes {
		return nil, false
	}
	plaintext, err := k.open(etcdKey, ciphertext)
	// CBC is not authenticated: a wrong key gives valid padding once in 256 times.
	if err != nil || k.Provider == AESCBC && !isObject(plaintext) {
		return nil, false
	}
	return plaintext, true
}

const cbcBlockBytes = 16

// isObject reports whether a plaintext is in one of the API server's storage formats: protobuf, CBOR or JSON, or
// any of them in a compression frame.
func isObject(plaintext []byte) bool {
	return bytes.HasPrefix(plaintext, []byte("k8s\x00")) || bytes.HasPrefix(plaintext, []byte("\xd9\xd9\xf7")) ||
		bytes.HasPrefix(plaintext, []byte("\x00k8s")) || bytes.HasPrefix(plaintext, []byte(`{"`)) && json.Valid(plaintext)
}

// Decrypt returns the plaintext of those values that a key of the configuration decrypts, whichever resources it is for.
func (c Config) Decrypt(values Values) Values {
	decrypted, keys := Values{}, c.listKeys()
	for etcdKey, stored := range values {
		for _, k := range keys {
			if plaintext, ok := k.decrypt(etcdKey, stored); ok {
				decrypted[etcdKey] = plaintext
				break
			}
		}
	}
	return decrypted
}

// Decrypt returns the plaintext of those values that a configuration in one of the places decrypts.
func Decrypt(ctx context.Context, places Places, values Values) Values {
	decrypted := Values{}
	for _, config := range places.Search(ctx) {
		for etcdKey, plaintext := range config.Decrypt(values) {
			decrypted[etcdKey] = plaintext
		}
		if len(decrypted) == len(values) {
			break
		}
	}
	return decrypted
}
