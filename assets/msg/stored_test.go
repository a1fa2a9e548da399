package msg

import (
	"regexp"
	"strings"
	"testing"

	"github.com/novatui/novatui/test/testkit/pinned"
)

// neverStored matches the ids of screens and commands, which no plan, journal or report holds.
var neverStored = regexp.MustCompile(`^(ui|cmd|help|usage|man|drill|host|explain|vendor|inventory|textfile|fetch|files|collected|clusters|timer|archive\.timer|risk|readiness|postmortem|observed|copies\.(disks|left-out|made-again))\b`)

// TestGoldenStoredIDs keeps every id that a stored run may hold. One that the code no longer uses moves to retired.yaml.
func TestGoldenStoredIDs(t *testing.T) {
	var ids []string
	for id := range messagesOf(t, Languages[0]) {
		if !neverStored.MatchString(id) || strings.HasPrefix(id, "ui.procedure.") { // A recommendation names its procedure.
			ids = append(ids, id)
		}
	}
	pinned.Check(t, "testdata/stored-ids.txt", ids)
}
