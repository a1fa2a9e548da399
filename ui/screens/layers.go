package screens

import (
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/ui/internal/zone"
	"github.com/novatui/novatui/ui/theme"
)

var claimTokens = map[etcdops.Claim]theme.Token{
	etcdops.ClaimWorking: theme.Good, etcdops.ClaimFailing: theme.Bad, etcdops.ClaimUnknown: theme.Warn, "": theme.Dim,
}

// layerTable shows the layers of the control plane, a row for each node; nothing where there is none. A narrow screen
// drops layers that fail nowhere.
func (s *Session) layerTable(w int) []string {
	k := s.Verdict.Kubernetes
	layers := k.ShownLayers()
	if len(layers) == 0 || s.blind() {
		return nil
	}
	cols := []column{{title: s.P.T("cmd.col.node")}}
	for i, l := range layers {
		c := column{title: s.P.T("plane.layer." + string(l))}
		if !k.Fails(l) {
			c.drop = i + 1
		}
		cols = append(cols, c)
	}
	var rows [][]cell
	for _, n := range k.Nodes {
		row := []cell{{n.Node, theme.Plain}}
		for _, l := range layers {
			row = append(row, cell{s.P.S(n.LayerLabel(l)), claimTokens[n.Layers[l]]})
		}
		rows = append(rows, row)
	}
	return renderTable(s.T, zone.Row, cols, rows, -1, w)
}
