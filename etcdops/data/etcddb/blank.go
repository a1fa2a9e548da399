package etcddb

import (
	"bytes"
	"context"
	"errors"
	"io"
)

// recordMark is within the key of a record that is among the first 256 writes of its revision.
var recordMark = []byte("_\x00\x00\x00\x00\x00\x00\x00")

// isBlank reports whether a database was read to its end, and has no trace of a record in any page.
func isBlank(ctx context.Context, file io.ReaderAt) bool {
	const chunkBytes = 1 << 20
	chunk := make([]byte, chunkBytes+len(recordMark))
	for offset := int64(0); ctx.Err() == nil; offset += chunkBytes {
		n, err := file.ReadAt(chunk, offset)
		if bytes.Contains(chunk[:n], recordMark) {
			return false
		}
		if err != nil {
			return errors.Is(err, io.EOF)
		}
	}
	return false
}
