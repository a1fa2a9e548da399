package session

import (
	"errors"
	"testing"

	"github.com/novatui/novatui/workflows/engine"
)

func TestAReplayNeedsThePhrasesOfItsSnapshot(t *testing.T) {
	plain := engine.Plan{Procedure: "restore", Guards: []engine.Finding{
		{ID: "snapshot-cluster", Result: engine.Block, Override: "phrase"},
		{ID: "space", Result: engine.Block}, // The plan with the replayed snapshot evaluates it again.
	}}
	for typed, want := range map[string]error{"": engine.ErrRefused, "other": engine.ErrRefused, "phrase": nil} {
		r := RecoveryRequest{Plain: plain, Overrides: map[string]string{"snapshot-cluster": typed}}
		if err := r.checkSource(); !errors.Is(err, want) {
			t.Errorf("with %q: %v, want %v", typed, err, want)
		}
	}
}
