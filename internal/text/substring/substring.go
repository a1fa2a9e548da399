// Package substring searches a text for several substrings.
package substring

import (
	"slices"
	"strings"
)

// ContainsAny reports whether s contains one of the parts. strings.ContainsAny looks for single characters.
func ContainsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}
