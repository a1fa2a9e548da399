// Package risk describes what will hurt a cluster, or its recovery, although it does not yet.
package risk

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
)

// Risk is one thing to do, or to know, before an incident.
type Risk struct {
	Kind Kind `json:"id"`
	// Nodes is empty for a risk of the entire cluster.
	Nodes []string `json:"nodes,omitempty"`
	// Due is when it will hurt; zero if that is unknown.
	Due time.Time `json:"due,omitzero"`
	// Text says what is wrong and what to do.
	Text msg.Msg `json:"text"`
	// Fix is the arguments of the novatui command that ends it; empty if the text has what to do instead.
	Fix string `json:"fix,omitempty"`
	// NamesNodes means that the command needs the risk's nodes.
	NamesNodes bool `json:"names_nodes,omitempty"`
}

// New returns a risk of some nodes, or of the cluster.
func New(kind Kind, text msg.Msg, nodes ...string) Risk {
	return Risk{Kind: kind, Text: text, Nodes: nodes}
}

// DueAt returns the risk with its date.
func (r Risk) DueAt(t time.Time) Risk {
	r.Due = t.UTC()
	return r
}

// FixedBy returns the risk with its command.
func (r Risk) FixedBy(arguments string) Risk {
	r.Fix = arguments
	return r
}

// FixedOnNodesBy is FixedBy for a command that takes --node.
func (r Risk) FixedOnNodesBy(arguments string) Risk {
	r.Fix, r.NamesNodes = arguments, true
	return r
}

// Severity is that of its kind.
func (r Risk) Severity() Severity { return severities[r.Kind] }

// Describe returns a label of a few words. formatAge words the time that is left until it is due.
func (r Risk) Describe(now time.Time, formatAge func(time.Duration) string) msg.Msg {
	label := msg.M("risk."+string(r.Kind), "left", formatAge(r.Due.Sub(now)), "text", r.Text)
	if len(r.Nodes) == 1 && r.Due.IsZero() {
		return msg.M("risk.on-node", "node", r.Nodes[0], "label", label)
	}
	return label
}

// isSame reports whether two risks differ only in their nodes, and in how full something is there.
func (r Risk) isSame(other Risk) bool {
	shared := func(m msg.Msg) map[string]any {
		args := maps.Clone(m.Args)
		delete(args, "node")
		delete(args, "percent")
		return args
	}
	return r.Kind == other.Kind && r.Text.ID == other.Text.ID && reflect.DeepEqual(shared(r.Text), shared(other.Text))
}

// join returns one risk for two that are the same, with the higher percentage.
func (r Risk) join(other Risk) Risk {
	r.Nodes, r.Text.Args = lists.AppendNew(slices.Clone(r.Nodes), other.Nodes...), maps.Clone(r.Text.Args)
	if _, hasNode := r.Text.Args["node"]; hasNode {
		r.Text.Args["node"] = strings.Join(r.Nodes, ", ")
	}
	own, _ := r.Text.Args["percent"].(int64)
	if theirs, _ := other.Text.Args["percent"].(int64); theirs > own {
		r.Text.Args["percent"] = theirs
	}
	return r
}

// List is the risks of a cluster.
type List []Risk

// Merge returns the risks of some lists, equal ones as one, and the worst first.
func Merge(all ...List) (merged List) {
	for _, r := range slices.Concat(all...) {
		if at := slices.IndexFunc(merged, r.isSame); at >= 0 {
			merged[at] = merged[at].join(r)
		} else {
			merged = append(merged, r)
		}
	}
	slices.SortStableFunc(merged, Compare)
	return merged
}

// Compare puts the more severe risk first, and then the one that is due sooner.
func Compare(a, b Risk) int {
	if a.Due.IsZero() != b.Due.IsZero() {
		return cmp.Or(a.Severity().compare(b.Severity()), b.Due.Compare(a.Due))
	}
	return cmp.Or(a.Severity().compare(b.Severity()), a.Due.Compare(b.Due))
}

// Has reports whether there is a risk of a kind.
func (l List) Has(kind Kind) bool {
	return slices.ContainsFunc(l, func(r Risk) bool { return r.Kind == kind })
}

// Select returns the risks of some kinds.
func (l List) Select(kinds ...Kind) List {
	return slices.DeleteFunc(slices.Clone(l), func(r Risk) bool { return !slices.Contains(kinds, r.Kind) })
}

// NeedsAction reports whether there is more than notices.
func (l List) NeedsAction() bool {
	return slices.ContainsFunc(l, func(r Risk) bool { return r.Severity() != Notice })
}

// ListWarnings returns the texts that stand beside a diagnosis. Its estimate of the loss already says that there is no backup.
func (l List) ListWarnings() (texts []msg.Msg) {
	for _, r := range l {
		if r.Kind != NoBackup {
			texts = append(texts, r.Text)
		}
	}
	return texts
}
