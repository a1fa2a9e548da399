package stepkit

import (
	"context"
	"errors"

	"github.com/novatui/novatui/workflows/engine"
)

// HasTimedOut reports whether a poll reached its own limit, as opposed to the run being stopped.
func HasTimedOut(ctx context.Context, err error) bool {
	var waited *engine.WaitError
	return ctx.Err() == nil && errors.As(err, &waited)
}
