package screens

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestStartingMemberIsSaidToNeedAQuorum(t *testing.T) {
	for _, lacksQuorum := range []bool{true, false} {
		got := formatStateCell(newPainter(), member{state: nodeops.StateStarting, lacksQuorum: lacksQuorum}).text
		if strings.Contains(got, "needs quorum") != lacksQuorum {
			t.Errorf("quorum lost: %t, state %q", lacksQuorum, got)
		}
	}
}
