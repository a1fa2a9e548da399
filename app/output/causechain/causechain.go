// Package causechain arranges the causes of a verdict for display: each root with what follows from it.
package causechain

import (
	"reflect"
	"slices"

	"github.com/novatui/novatui/etcdops"
)

// Chain is a root cause with its consequences. Causes are given by their index in the verdict.
type Chain struct {
	Root  int
	Links []Link // each before those that it explains
}

// Link is one consequence, which several nodes may have.
type Link struct {
	Depth  int // 0 follows from the root itself
	Causes []int
}

// List returns the chains in the order of their roots. Every cause is in exactly one of them: one whose explanation is
// missing, as it may be in a stored verdict, counts as a root.
func List(causes []etcdops.Cause) []Chain {
	w := walker{causes: causes, placed: make([]bool, len(causes))}
	var chains []Chain
	for _, onlyRoots := range []bool{true, false} {
		for i, c := range causes {
			if !w.placed[i] && (c.IsRoot() || !onlyRoots) {
				w.placed[i] = true
				chains = append(chains, Chain{Root: i, Links: w.listLinks([]int{i}, 0)})
			}
		}
	}
	return chains
}

type walker struct {
	causes []etcdops.Cause
	placed []bool
}

// listLinks returns what follows from some causes, directly or not.
func (w walker) listLinks(parents []int, depth int) []Link {
	var direct []Link
	for i, c := range w.causes {
		if w.placed[i] || c.IsRoot() || !slices.ContainsFunc(parents, func(p int) bool { return w.causes[p].Ref() == c.ExplainedBy }) {
			continue
		}
		w.placed[i] = true
		at := slices.IndexFunc(direct, func(l Link) bool {
			first := w.causes[l.Causes[0]]
			return first.ID == c.ID && reflect.DeepEqual(first.Title, c.Title)
		})
		if at < 0 {
			at, direct = len(direct), append(direct, Link{Depth: depth})
		}
		direct[at].Causes = append(direct[at].Causes, i)
	}
	var links []Link
	for _, l := range direct {
		links = append(append(links, l), w.listLinks(l.Causes, depth+1)...)
	}
	return links
}

// ListNodes returns the nodes of a link, each once. It is empty for a cause of the whole cluster.
func (l Link) ListNodes(causes []etcdops.Cause) []string {
	var nodes []string
	for _, i := range l.Causes {
		if node := causes[i].Node; node != "" && !slices.Contains(nodes, node) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// ShowsAdvice reports whether what to do about a cause is shown. A consequence goes away with its root, but a lost
// quorum needs a snapshot first, and may need more members back than that root has taken.
func ShowsAdvice(c etcdops.Cause) bool { return c.IsRoot() || c.ID == "quorum-lost" }
