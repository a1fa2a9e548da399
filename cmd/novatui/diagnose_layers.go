package main

import (
	"io"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
)

// writeLayers prints the layers of the control plane, a row for each node; nothing where there is none.
func writeLayers(b *strings.Builder, w io.Writer, k etcdops.KubernetesVerdict, pr *msg.Printer) error {
	layers := k.ShownLayers()
	if len(layers) == 0 {
		return nil
	}
	t := textTable{header: []string{pr.T("cmd.col.node")}}
	for _, l := range layers {
		t.header = append(t.header, pr.T("plane.layer."+string(l)))
	}
	for _, n := range k.Nodes {
		row := []string{n.Node}
		for _, l := range layers {
			row = append(row, pr.S(n.LayerLabel(l)))
		}
		t.add(row...)
	}
	t.narrow(w, listHealthyColumns(k, layers)...)
	return t.write(b)
}

// listHealthyColumns returns the columns that a narrow terminal can do without.
func listHealthyColumns(k etcdops.KubernetesVerdict, layers []etcdops.Layer) []int {
	var columns []int
	for i, l := range layers {
		if !k.Fails(l) {
			columns = append(columns, i+1)
		}
	}
	return columns
}

// stateLabel is a member's state in words. Nobody should wait for a member in a crash loop as for one that is starting.
func (m memberJSON) stateLabel(pr *msg.Printer) string {
	if m.CrashLoop {
		return pr.T("plane.crash-loop")
	}
	return stateText(pr, m.State)
}
