package inventory

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"slices"
	"strings"
)

// variableDepth is that of a name in /_meta/hostvars/HOST.
const variableDepth = 4

// pruneList returns the JSON of `ansible-inventory --list` without the hosts' variables that are not read. Those are nearly
// all of a large inventory, and a YAML parser needs many times their size in memory. What is left stays on its line.
// ok is false for any other text, and if what is left is still too large.
func pruneList(data []byte) (pruned []byte, ok bool) {
	dec := jsontext.NewDecoder(bytes.NewReader(data), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	var offset, lines int
	needsComma := false
	for len(pruned)-lines <= maxFile {
		depth := dec.StackDepth()
		parent, count := dec.StackIndex(depth)
		token, err := dec.ReadToken()
		if err != nil {
			return pruned, ok && errors.Is(err, io.EOF)
		}
		kind := token.Kind()
		isName := parent == '{' && count%2 == 0 && kind == '"'
		ok = ok || isName && depth == 1 && token.String() == listMeta
		isUnread := isName && depth == variableDepth && !slices.Contains(knownVars, strings.ToLower(token.String()))
		if isUnread && dec.SkipValue() != nil {
			return nil, false
		}
		text := data[offset:dec.InputOffset()]
		breaks := bytes.Count(text, []byte("\n"))
		offset, lines = offset+len(text), lines+breaks
		pruned = append(pruned, strings.Repeat("\n", breaks)...)
		if isUnread {
			continue
		}
		pruned, needsComma = appendToken(pruned, text, kind, isName, needsComma)
	}
	return nil, false
}

// appendToken writes a token with its separators, and reports whether a comma has to precede the next one.
func appendToken(out, text []byte, kind jsontext.Kind, isName, needsComma bool) ([]byte, bool) {
	if needsComma && kind != '}' && kind != ']' {
		out = append(out, ',')
	}
	if out = append(out, bytes.TrimLeft(text, " \t\r\n,:")...); isName {
		out = append(out, ": "...)
	}
	return out, !isName && kind != '{' && kind != '['
}
