package remote

import "github.com/novatui/novatui/internal/text/untrusted"

// Clean makes text that came from a node safe to print: it shows terminal escapes and other control characters as
// symbols. Tabs and newlines stay.
func Clean(s string) string { return untrusted.Clean(s) }

// OneLine is Clean for a place that has one line: white space becomes single spaces.
func OneLine(s string) string { return untrusted.OneLine(s) }
