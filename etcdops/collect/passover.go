package collect

import (
	"slices"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// PassOver leaves out of every look what the run of a tag has laid aside or saved. A drill is to be solved without the
// way back that was prepared for it.
func (c *Collector) PassOver(tag string) { c.passed, c.search.passed = passedTag(tag), passedTag(tag) }

// passedTag is the tag of the run whose files are passed over, or empty.
type passedTag string

func (t passedTag) hides(path string) bool { return t != "" && strings.Contains(path, string(t)) }

// filter takes from a node's facts what is passed over.
func (t passedTag) filter(n *nodeops.NodeFacts) {
	n.Asides = slices.DeleteFunc(n.Asides, t.hides)
	n.Kept = slices.DeleteFunc(n.Kept, t.hides)
	n.Runs = slices.DeleteFunc(n.Runs, t.hides)
	n.Snapshots = slices.DeleteFunc(n.Snapshots, func(s nodeops.Snapshot) bool { return t.hides(s.Path) })
}
