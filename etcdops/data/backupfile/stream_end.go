package backupfile

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

type openFunc func(io.Reader) (io.ReadCloser, error)

// extendedInput adds a few zeros to a decoder's input, because the libraries take short padding for a truncated stream.
type extendedInput struct {
	r *bufio.Reader
	// needsZero is asked at the end of r.
	needsZero func() bool
	// size counts the bytes that were read, and zeros those at their end. Both include the added ones.
	size, zeros, added int64
}

// ReadByte keeps bzip2 from reading ahead.
func (in *extendedInput) ReadByte() (byte, error) {
	b, err := in.r.ReadByte()
	if err != nil {
		if !errors.Is(err, io.EOF) || !in.needsZero() {
			return 0, err //nolint:wrapcheck // io.EOF must stay bare.
		}
		in.added++
	}
	in.size++
	if in.zeros++; b != 0 {
		in.zeros = 0
	}
	return b, nil
}

func (in *extendedInput) Read(p []byte) (int, error) {
	n, err := in.r.Read(p)
	if n == 0 && len(p) > 0 && errors.Is(err, io.EOF) && in.needsZero() {
		p[0], n, err = 0, 1, nil
		in.added++
	}
	data := len(bytes.TrimRight(p[:n], "\x00"))
	if data > 0 {
		in.zeros = 0
	}
	in.size, in.zeros = in.size+int64(n), in.zeros+int64(n-data)
	return n, err //nolint:wrapcheck // io.EOF must stay bare.
}

// open returns a decoder of the input whose errors pass through explain.
func (in *extendedInput) open(open openFunc, explain func(error) error) (io.ReadCloser, error) {
	decoder, err := open(in)
	if err != nil {
		return nil, explain(err)
	}
	return explainedDecoder{decoder, explain}, nil
}

type explainedDecoder struct {
	io.ReadCloser
	explain func(error) error
}

func (d explainedDecoder) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	if err != nil {
		err = d.explain(err)
	}
	return n, err
}

// allowPadding adds as many zeros as the format's magic has bytes, so a complete stream always ends in a wrong magic.
// A truncated one uses up some of the zeros, and cannot.
func allowPadding(magicBytes int64, open openFunc) openFunc {
	return func(r io.Reader) (io.ReadCloser, error) {
		in := &extendedInput{r: bufio.NewReader(r)}
		in.needsZero = func() bool { return in.added < magicBytes }
		return in.open(open, func(err error) error {
			switch {
			case isWrongMagic(err) && in.zeros >= magicBytes:
				return errNoMoreStreams
			case isWrongMagic(err):
				return &UnreadableError{Cause: CauseDataAfter}
			case in.added > 0:
				return ErrTruncated
			}
			return err
		})
	}
}

// isWrongMagic reports whether a decoder has read a stream through its checksum, and what follows is not another one.
func isWrongMagic(err error) bool {
	return errors.Is(err, zstd.ErrMagicMismatch) || errors.Is(err, lz4.ErrInvalidFrame) ||
		errors.Is(err, bzip2.StructuralError("bad magic value in continuation file"))
}

// openPaddedXZ rounds padding up to the multiple of four that xz allows. Zeros complete no stream, which ends in "YZ".
func openPaddedXZ(r io.Reader) (io.ReadCloser, error) {
	in := &extendedInput{r: bufio.NewReader(r)}
	in.needsZero = func() bool { return in.zeros > 0 && in.size%4 != 0 }
	return in.open(openXZ, func(err error) error {
		if in.added > 0 && !errors.Is(err, io.EOF) {
			return ErrTruncated
		}
		return err
	})
}
