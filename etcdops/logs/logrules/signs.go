package logrules

import "github.com/novatui/novatui/etcdops/logs/logsource"

// Sign is the ID of a rule in assets/rules/signs.yaml, which says what each one means.
type Sign string

// The signs.
const (
	Complaint Sign = "complaint"
	Hint      Sign = "hint"
	Routine   Sign = "routine"
)

// In reports whether a line, or a part of one, shows the sign.
func (s Sign) In(text string) bool {
	return For(Signs).Rule(string(s)).matches(NewText(logsource.Unknown, text))
}
