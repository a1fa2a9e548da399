package untrusted

import "unicode/utf8"

// Ellipsis ends a text that was truncated.
const Ellipsis = "…"

// Truncate returns the first maxBytes of s, without splitting a character. If that is not all of s, Ellipsis follows.
func Truncate(s string, maxBytes int) string {
	if len(s) <= maxBytes {
		return s
	}
	end := maxBytes
	for end > 0 && end > maxBytes-utf8.UTFMax+1 && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end] + Ellipsis
}

// TruncateRunes is Truncate for a limit in characters.
func TruncateRunes(s string, maxRunes int) string {
	for end := range s {
		if maxRunes--; maxRunes < 0 {
			return Truncate(s, end)
		}
	}
	return s
}
