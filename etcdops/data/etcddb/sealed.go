package etcddb

import (
	"bytes"
	"cmp"
	"crypto/aes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Sealed says with which key an API server has encrypted objects. Without that key, by its name, in the
// encryption configuration nobody reads them again.
type Sealed struct {
	Provider string `json:"provider"` // aescbc, aesgcm, secretbox or kms
	Key      string `json:"key"`
	Objects  int64  `json:"objects"`
}

// mostKeys bounds what is told of a file that anybody may have written.
const mostKeys = 20

const encryptedPrefix = "k8s:enc:"

// SealedBy reads which key an object needs, as it is stored: k8s:enc:PROVIDER:VERSION:KEY:DATA.
//
// A key's name may have colons, and so may the data. Only aescbc shows where the name ends, because its data is whole
// blocks. For the other providers key is the name up to its first colon.
func SealedBy(value []byte) (provider, key string, sealed bool) {
	rest, sealed := bytes.CutPrefix(value, []byte(encryptedPrefix))
	if !sealed {
		return "", "", false
	}
	header := rest[:min(len(rest), 300)]
	if end := bytes.IndexFunc(header, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }); end >= 0 {
		header = header[:end]
	}
	parts := strings.SplitN(string(header), ":", 3)
	if len(parts) < 3 {
		return "", "", true
	}
	name := parts[2]
	for i := 1; i < len(name); i++ { // A name is never empty.
		if name[i] != ':' {
			continue
		}
		if dataBytes := len(rest) - len(header) + len(name) - i - 1; parts[0] != "aescbc" || dataBytes%aes.BlockSize == 0 {
			return parts[0], name[:i], true
		}
		provider, key = parts[0], cmp.Or(key, name[:i])
	}
	return provider, key, true
}

// seals counts the encrypted objects that exist, by their keys.
type seals struct {
	known []Sealed
	of    map[uint64]int // the object's key in known, by the hash of its name
}

func (s *seals) take(hash uint64, r *record) {
	provider, key, sealed := SealedBy(r.value)
	if !sealed || r.deleted {
		delete(s.of, hash)
		return
	}
	i := slices.IndexFunc(s.known, func(k Sealed) bool { return k.Provider == provider && k.Key == key })
	if i < 0 && len(s.known) < mostKeys {
		i, s.known = len(s.known), append(s.known, Sealed{Provider: provider, Key: key})
	}
	if i >= 0 {
		s.of[hash] = i
	}
}

// all are the keys that are needed at the end of the copy.
func (s *seals) all() []Sealed {
	for _, i := range s.of {
		s.known[i].Objects++
	}
	needed := slices.DeleteFunc(s.known, func(k Sealed) bool { return k.Objects == 0 })
	slices.SortFunc(needed, func(a, b Sealed) int {
		return cmp.Or(strings.Compare(a.Key, b.Key), strings.Compare(a.Provider, b.Provider))
	})
	return needed
}
