package trust

import (
	"testing"

	"github.com/novatui/novatui/remote"
)

// TestElsewhereIsNotHere: nobody is asked about nodes that lead to other machines.
func TestElsewhereIsNotHere(t *testing.T) {
	for _, n := range []remote.Node{
		{Address: "203.0.113.9"}, {Address: "127.0.0.1", Jump: "ops@203.0.113.9:22"}, {Address: "localhost", Jump: "203.0.113.8,ssh://ops@[2001:db8::9]:22"},
	} {
		if isLocalNode(t.Context(), n) {
			t.Errorf("%+v is taken for this machine", n)
		}
	}
}
