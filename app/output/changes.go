package output

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/controlplane/change"
	"github.com/novatui/novatui/remote"
)

// Changes is the result of `novatui changes`.
type Changes struct {
	Schema string        `json:"schema"`
	Nodes  []nodeChanges `json:"nodes"`
}

type nodeChanges struct {
	Node string `json:"node"`
	// Compared is false for a node whose files were not read. Recorded is when its record was last written.
	Compared bool      `json:"compared"`
	Recorded time.Time `json:"recorded,omitzero"`
	// Unrecorded are the programs that the record lacks.
	Unrecorded []string     `json:"unrecorded,omitempty"`
	Files      []fileChange `json:"files"`
}

// fileChange is a change.File without what only a plan needs.
type fileChange struct {
	change.File
	Basis *struct{} `json:"basis,omitempty"`
}

// NewChanges returns the differences of all nodes from what has served on them.
func NewChanges(f etcdops.Facts, v etcdops.Verdict) Changes {
	all := Changes{Schema: "novatui/changes/v1", Nodes: []nodeChanges{}}
	for _, n := range v.Kubernetes.Nodes {
		plane, _ := f.ControlPlane.Node(n.Node)
		b := plane.Baseline
		node := nodeChanges{Node: n.Node, Compared: b.IsCompared, Recorded: b.Recorded, Unrecorded: b.Unrecorded, Files: []fileChange{}}
		for _, file := range n.Changes {
			file.Edits = slices.Clone(file.Edits)
			for i := range file.Edits {
				file.Edits[i].Splices = nil
			}
			node.Files = append(node.Files, fileChange{File: file})
		}
		all.Nodes = append(all.Nodes, node)
	}
	return all
}

// WriteNodeChanges prints each changed file with its diff.
func (c Console) WriteNodeChanges(all Changes) error {
	var blocks []string
	for _, n := range all.Nodes {
		if len(n.Files) == 0 {
			blocks = append(blocks, Wrap(c.Printer.S(n.describeUnchanged()), "", Width)+"\n")
		}
		for _, file := range n.Files {
			blocks = append(blocks, c.formatFileChange(n.Node, file.File))
		}
	}
	separator := ""
	if slices.ContainsFunc(all.Nodes, func(n nodeChanges) bool { return len(n.Files) > 0 }) {
		separator = "\n"
	}
	return WriteText(c.Stdout, "the changes", strings.Join(blocks, separator))
}

func (n nodeChanges) describeUnchanged() msg.Msg {
	switch {
	case !n.Compared:
		return msg.M("change.not-read", "node", n.Node)
	case n.Recorded.IsZero():
		return msg.M("change.no-record", "node", n.Node)
	case len(n.Unrecorded) > 0:
		return msg.M("change.part-recorded", "node", n.Node, "programs", n.Unrecorded)
	}
	return msg.M("change.none", "node", n.Node, "time", msg.Stamp(n.Recorded))
}

func (c Console) formatFileChange(node string, f change.File) string {
	var b strings.Builder
	b.WriteString(Wrap(c.T("change.on-node", "node", node, "change", f.Describe(), "lines", []string{}), "", Width) + "\n")
	if f.Kind != "" && f.HasOtherAccess() {
		b.WriteString(c.T("change.kind.access", "old", f.EarlierAccess.String(), "new", f.Access.String()) + "\n")
	}
	for _, e := range f.Edits {
		if lines := e.FormatDiff(); len(lines) > 0 {
			fmt.Fprintf(&b, "@@ %s @@\n%s\n", c.T("change.line", "n", e.Line), remote.Clean(strings.Join(lines, "\n")))
		}
	}
	return b.String()
}
