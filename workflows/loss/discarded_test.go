package loss

import (
	"fmt"
	"strings"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/workflows/planning"
)

func TestDiscardedObjectsAreNamedOrSaidToBeUnknown(t *testing.T) {
	many := &planning.Discarded{Revision: 90, Counts: objects.Counts{Changed: 30}}
	for i := range 25 {
		many.Named.Changed = append(many.Named.Changed, kubeobject.Object{Kind: "Node", Name: fmt.Sprint("n\n", i)})
	}
	for want, d := range map[string]*planning.Discarded{
		"19, …, To list all of them: novatui snapshot diff '/a b' '/a b' --until 90": many,
		"no object differs":               {Revision: 90},
		"Which objects differ is unknown": {Revision: 90, Uncompared: true},
	} {
		got := msg.New("en").T("copies.diff.parts", "parts", describeDiscarded(d, "/a b"))
		if !strings.Contains(got, want) || strings.Contains(got, "\n") {
			t.Errorf("want %q on one line: %s", want, got)
		}
	}
}
