package encryption

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// isNamedBy reports whether a configured name fits the one that etcddb.SealedBy has read, which may end at a colon.
func isNamedBy(configured, stored string) bool { return strings.HasPrefix(configured+":", stored+":") }

// MayHaveKey reports whether the key that stored values name may be among those that the probe has listed. Its api_keys
// has no YAML parser, and ends a name at a space, a quote, a comma or a brace.
func MayHaveKey(listed []string, stored string) bool {
	if end := strings.IndexAny(stored, ` "',{}`); end >= 0 {
		stored = stored[:end]
	}
	return slices.ContainsFunc(listed, func(name string) bool { return stored == "" || isNamedBy(name, stored) })
}

func (p Provider) formatPrefix() string { return "k8s:enc:" + string(p) + ":v1:" }

// cutPrefix returns the ciphertext of a value that names this key.
func (id KeyID) cutPrefix(stored []byte) (ciphertext []byte, ok bool) {
	return bytes.CutPrefix(stored, []byte(id.Provider.formatPrefix()+id.Name+":"))
}

// findLongestPrefix returns as much of a stored value as can be the prefix with its key's name. For about one value in
// 160 that includes some ciphertext.
func findLongestPrefix(stored []byte) []byte {
	const maxPrefixBytes = 300
	head := stored[:min(len(stored), maxPrefixBytes)]
	if end := bytes.IndexFunc(head, func(r rune) bool { return r == utf8.RuneError || !unicode.IsPrint(r) }); end >= 0 {
		head = head[:end]
	}
	return head[:bytes.LastIndexByte(head, ':')+1]
}

// Mismatch is why some configurations do not decrypt a value.
type Mismatch struct {
	// Needed is the key that the value names.
	Needed KeyID
	// WrongSecret means that they have a key of that name.
	WrongSecret bool
	// Renamed is a key that has the right secret under another name, if there is one.
	Renamed KeyID
	// Present are all their keys.
	Present []KeyID
}

// ExplainMismatch returns why none of the configurations decrypts a value.
func ExplainMismatch(configs []Config, etcdKey string, stored []byte) Mismatch {
	m := Mismatch{Needed: identifyKey(stored)}
	for _, c := range configs {
		for _, k := range c.listKeys() {
			if k.Provider != Identity && !slices.Contains(m.Present, k.KeyID) {
				m.Present = append(m.Present, k.KeyID)
			}
			if _, named := k.cutPrefix(stored); named && isNamedBy(k.Name, m.Needed.Name) {
				m.Needed, m.WrongSecret = k.KeyID, true
			}
			if _, ok := (key{KeyID{k.Provider, m.Needed.Name}, k.open}).decrypt(etcdKey, stored); ok {
				m.Renamed = k.KeyID
			}
		}
	}
	return m
}
