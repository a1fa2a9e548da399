package explain

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// symptom is a message of the page, and the cause that the page names for it.
var symptom = regexp.MustCompile("(?s)\n### ([^\n]+)\n\n<!-- ([a-z-]+) -->\n```\n(.*?)\n```\n")

// TestPageOfSymptoms: whoever looks a message up on docs/what-can-go-wrong.md finds the
// cause that novatui explain names for it, and the page leaves out no cause.
func TestPageOfSymptoms(t *testing.T) {
	page, err := os.ReadFile("../../../docs/what-can-go-wrong.md")
	if err != nil {
		t.Fatal(err)
	}
	var told []string
	for _, m := range symptom.FindAllStringSubmatch(string(page), -1) {
		title, cause, log := m[1], m[2], m[3]
		told = append(told, cause)
		a, err := Texts(Input{Log: []Text{{"log", strings.NewReader(log)}}, Members: Unknown, Down: Unknown})
		if err != nil {
			t.Fatal(err)
		}
		if len(a.Causes) == 0 || a.Causes[0].ID != cause {
			t.Errorf("%s: explain says %+v, the page %s", title, a.Causes, cause)
		}
	}
	// What has no message of its own: nobody can search for it.
	silent := []string{"healthy", "unknown", "host-crash", "stopped-by-supervisor", "lock-held", "new-machine", "data-parted", "data-dir-not-mounted", "wal-behind-db", "peer-down", "bus-error"}
	distributions, err := os.ReadFile("../../../docs/incident/distributions.md") // Their causes are found in files, not in a log.
	if err != nil {
		t.Fatal(err)
	}
	for id, cause := range logrules.Known().Causes {
		if cause.Remedy != "" && !slices.Contains(told, id) && !slices.Contains(silent, id) && !strings.Contains(string(distributions), "| `"+id+"` |") {
			t.Errorf("the page does not tell of %s", id)
		}
	}
}
