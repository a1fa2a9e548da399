package runner

import (
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

func TestStateThatWasNotObservedIsUnknown(t *testing.T) {
	for want, facts := range map[string]etcdops.Facts{
		"The state of the cluster is unknown": {},
		"The state of etcd is unknown on m1.": {Nodes: []nodeops.NodeFacts{{Node: "m1"}}},
	} {
		said := &shared{}
		if newRunner(said, said).printState(facts); !strings.HasPrefix(said.String(), want) {
			t.Errorf("got %q, want %q first", said, want)
		}
	}
}
