package backupfile

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zip"
	"github.com/klauspost/compress/zstd"
	"github.com/mikelolasagasti/xz"
	"github.com/pierrec/lz4/v4"
)

// classifying passes the errors of a stream through classify.
type classifying struct{ r io.Reader }

func (c classifying) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	if err != nil && err != io.EOF { //nolint:errorlint // only the bare EOF is a regular end
		err = classify(err)
	}
	return n, err
}

// classify maps the errors of the decoders, of which every library has its own, to ours.
func classify(err error) error {
	var unreadable *UnreadableError
	switch {
	case isFatal(err), errors.Is(err, ErrTruncated), errors.Is(err, ErrCorrupt), errors.As(err, &unreadable):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF), errors.Is(err, xz.ErrBuf):
		return ErrTruncated
	case errors.Is(err, xz.ErrMemlimit), errors.Is(err, zstd.ErrWindowSizeExceeded), errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return &UnreadableError{Cause: CauseWindow}
	case errors.Is(err, xz.ErrOptions):
		return &UnreadableError{Cause: CauseXZFilter}
	case errors.Is(err, zip.ErrAlgorithm):
		return &UnreadableError{Cause: CauseZipMethod}
	case isWrongMagic(err):
		return &UnreadableError{Cause: CauseDataAfter}
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

// isWrongMagic reports whether a decoder has read a stream through its checksum, and what follows is not another one.
func isWrongMagic(err error) bool {
	return errors.Is(err, gzip.ErrHeader) || errors.Is(err, zstd.ErrMagicMismatch) || errors.Is(err, lz4.ErrInvalidFrame) ||
		errors.Is(err, xz.ErrFormat) || strings.HasSuffix(err.Error(), "invalid stream magic") // bzip2 exports no errors
}

// isFatal reports whether an error ends the walk even in an archive entry that holds no database.
func isFatal(err error) bool {
	var disk *fs.PathError
	var limit *LimitError
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrUnsafeName) ||
		errors.As(err, &disk) || errors.As(err, &limit)
}
