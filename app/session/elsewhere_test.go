package session

import (
	"errors"
	"io"
	"testing"

	"github.com/novatui/novatui/workflows/engine"
)

func TestUnreadableRollbackRefusesWhatItMayHaveUndone(t *testing.T) {
	const run = "20260310-120000-restore-aaaa"
	for unreadable, refused := range map[string]bool{
		"20260310-121000-rollback-bbbb": true,
		"20260310-091000-rollback-bbbb": true, // by a clock that is three hours behind
		"20260301-120000-rollback-bbbb": false,
		"20260310-121000-restart-bbbb":  false,
	} {
		h := Elsewhere{Bad: map[string]error{unreadable: io.ErrUnexpectedEOF}}
		if err := h.checkNotUndone(run, false); errors.Is(err, engine.ErrRefused) != refused {
			t.Errorf("beside %s: %v", unreadable, err)
		}
		if err := h.checkNotUndone(run, true); err != nil {
			t.Errorf("taken over beside %s: %v", unreadable, err)
		}
	}
}
