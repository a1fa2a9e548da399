package session

import (
	"testing"

	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

func TestAReplayNeedsThePhrasesOfItsSnapshot(t *testing.T) {
	plain := engine.Plan{Procedure: "restore", Guards: []engine.Finding{
		{ID: "snapshot-cluster", Result: engine.Block, Override: "phrase"},
		{ID: "space", Result: engine.Block}, // The plan with the replayed snapshot evaluates it again.
	}}
	for typed, want := range map[string]int{"": 1, "other": 1, "phrase": 0} {
		p := dataPlanner{plain: plain, r: DataRequest{Request: planning.Request{Overrides: map[string]string{"snapshot-cluster": typed}}}}
		if blocked := p.listSourceBlocks(); len(blocked) != want {
			t.Errorf("with %q: %v, want %d", typed, blocked, want)
		}
	}
}
