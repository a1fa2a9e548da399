// Package ctxio lets an interrupt end a wait, or the reading of a large file, a pipe or a terminal.
package ctxio

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// pollMillis is how soon a reader that waits notices the end of its context.
const pollMillis = 100

// NewReader returns a reader that fails once ctx has ended. For an *os.File that also ends a wait for input.
func NewReader(ctx context.Context, r io.Reader) io.Reader { return reader{ctx, r} }

type reader struct {
	ctx context.Context //nolint:containedctx // io.Reader has no parameter for it.
	r   io.Reader
}

func (c reader) Read(p []byte) (int, error) {
	for {
		if err := c.ctx.Err(); err != nil {
			return 0, err
		}
		if file, ok := c.r.(*os.File); ok {
			if ready, err := Poll(file); err != nil {
				return 0, err
			} else if !ready {
				continue
			}
		}
		return c.r.Read(p)
	}
}

// Poll waits a moment for input, and reports whether a read would return at once. A deadline cannot do that for a
// descriptor that the process has inherited, such as standard input.
func Poll(file *os.File) (ready bool, err error) {
	n, err := unix.Poll([]unix.PollFd{{Fd: int32(file.Fd()), Events: unix.POLLIN}}, pollMillis) //nolint:gosec // a descriptor
	if err != nil && !errors.Is(err, unix.EINTR) {
		return false, fmt.Errorf("waiting for input: %w", err)
	}
	return n > 0, nil
}

// Open opens a file for NewReader. Unlike os.Open, it does not wait for the writer of a named pipe.
func Open(path string) (*os.File, error) { return os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) }

// ReadAtMost returns the first bytes of a file, which may be a pipe.
func ReadAtMost(ctx context.Context, path string, limit int64) ([]byte, error) {
	file, err := Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return io.ReadAll(io.LimitReader(NewReader(ctx, file), limit))
}
