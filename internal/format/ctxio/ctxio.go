// Package ctxio lets an interrupt end the reading of a large file.
package ctxio

import (
	"context"
	"io"
)

// NewReader returns a reader that fails once ctx has ended. It does not interrupt a read that blocks.
func NewReader(ctx context.Context, r io.Reader) io.Reader { return reader{ctx, r} }

type reader struct {
	ctx context.Context //nolint:containedctx // io.Reader has no parameter for it.
	r   io.Reader
}

func (c reader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}
