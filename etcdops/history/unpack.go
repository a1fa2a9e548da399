package history

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// What an archive may cost. etcd recommends databases of 8 GiB at most, and 16 leaves room.
const (
	mostUnpacked   = 16 << 30
	mostEntries    = 10_000  // of an archive
	mostDirectory  = 4 << 20 // bytes of a zip's list of entries
	mostWindow     = 128 << 20
	headBytes      = largestPage + pageHeader + metaSize // up to where the second meta page may be
	smallestHead   = pageHeader + 12
	tarMagicOffset = 257
)

// Errors that say why nothing was unpacked.
var (
	errTooLarge = errors.New("more is in it than a database can be")
	errLeadsOut = errors.New("a name in it leads out of its folder (../), which no backup has")
	errNoRoom   = errors.New("there is no room to unpack it")
	// errTooMany: a search passes such an archive by. Whoever names it learns that it was not read to its end.
	errTooMany = fmt.Errorf("%w: %w among its first %d entries", errTooLarge, errNoDatabase, mostEntries)
)

// content is the database in a file, as a stream.
type content struct {
	packing Packing
	io.Reader
	// rest is what comes behind it in the same stream, whose checksum stands at its end.
	rest  io.Reader
	close func()
}

// openContent finds the database in a file, by what is in it alone: no name in an archive says which it is.
// The first one is taken. At most limit bytes are unpacked; errNoDatabase is of a file that
// has none.
func openContent(ctx context.Context, file io.ReaderAt, size, limit int64) (*content, error) {
	head, err := headOf(file, usualPageBytes)
	if err == nil && !isDatabase(head) && packingOf(head) == Plain {
		head, err = headOf(file, headBytes)
	}
	if err != nil {
		return nil, err
	}
	whole := io.NewSectionReader(file, 0, size)
	nothing := func() {}
	if isDatabase(head) {
		return &content{Reader: whole, rest: whole, close: nothing}, nil
	}
	switch packingOf(head) {
	case Gzip:
		r, err := gzip.NewReader(bufio.NewReaderSize(whole, headBytes))
		if err != nil {
			return nil, unpacking(err)
		}
		return inStream(Gzip, &bounded{ctx, r, limit}, nothing)
	case Zstd:
		r, err := zstd.NewReader(whole, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(mostWindow))
		if err != nil {
			return nil, unpacking(err)
		}
		return inStream(Zstd, &bounded{ctx, r, limit}, r.Close)
	case Zip:
		return inZip(ctx, file, size, limit)
	case Plain, Tar:
	}
	return nil, errNoDatabase
}

// packingOf is how a file is packed, by its first bytes. An archive of tar shows only inside.
func packingOf(head []byte) Packing {
	switch {
	case bytes.HasPrefix(head, []byte{0x1f, 0x8b, 8}):
		return Gzip
	case bytes.HasPrefix(head, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		return Zstd
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return Zip
	}
	return Plain
}

func packingOfFile(file io.ReaderAt) Packing {
	head, _ := headOf(file, 4)
	return packingOf(head)
}

// headOf reads the first bytes of a file, or all of a shorter one.
func headOf(file io.ReaderAt, size int) ([]byte, error) {
	head := make([]byte, size)
	n, err := file.ReadAt(head, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("reading the beginning of a file: %w", err)
	}
	return head[:n], nil
}

// isDatabase reports whether a file begins as one of bbolt does: either of the first two pages
// has its mark.
func isDatabase(head []byte) bool {
	le := binary.LittleEndian
	marked := func(at int) bool {
		return len(head) >= at+smallestHead && le.Uint32(head[at+pageHeader:]) == boltMagic
	}
	if marked(0) {
		return true
	}
	for page := smallestPage; page <= largestPage; page *= 2 {
		// An archive may have a page of a database in it just there.
		if marked(page) && le.Uint64(head[page:]) == 1 && le.Uint32(head[page+pageHeader+8:]) == uint32(page) {
			return true
		}
	}
	return false
}

// inStream finds the database in what is compressed: all of it, or a file of a tar archive.
func inStream(packing Packing, r io.Reader, closeAll func()) (*content, error) {
	c, err := inCompressed(packing, r)
	if err != nil {
		closeAll()
		return nil, err
	}
	c.close = closeAll
	return c, nil
}

func inCompressed(packing Packing, r io.Reader) (*content, error) {
	all := bufio.NewReaderSize(r, headBytes)
	head, err := all.Peek(headBytes)
	if isDatabase(head) {
		return &content{packing: packing, Reader: all, rest: all}, nil
	}
	if packing != Gzip || len(head) < tarMagicOffset+5 || string(head[tarMagicOffset:][:5]) != "ustar" {
		if err == nil || errors.Is(err, io.EOF) {
			err = errNoDatabase
		}
		return nil, unpacking(err)
	}
	archive := tar.NewReader(all)
	for range mostEntries {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return nil, errNoDatabase
		}
		if err != nil {
			return nil, unpacking(err)
		}
		if leadsOut(h.Name) {
			return nil, unpacking(errLeadsOut)
		}
		if h.Typeflag != tar.TypeReg || h.Size < 2*smallestPage {
			continue
		}
		entry := bufio.NewReaderSize(archive, headBytes)
		if head, _ := entry.Peek(headBytes); isDatabase(head) {
			return &content{packing: Tar, Reader: entry, rest: io.MultiReader(laterNames{archive}, all)}, nil
		}
	}
	return nil, errTooMany
}

// leadsOut reports whether a name in an archive is made to harm whoever unpacks it. No name is used here, but who has
// made such an archive may have made the database in it too.
func leadsOut(name string) bool { return slices.Contains(strings.Split(name, "/"), "..") }

// laterNames is an empty stream that fails where a name in the rest of an archive leads out.
type laterNames struct{ archive *tar.Reader }

func (l laterNames) Read([]byte) (int, error) {
	for {
		h, err := l.archive.Next()
		if err != nil {
			return 0, io.EOF // what is wrong with the stream, the stream tells
		}
		if leadsOut(h.Name) {
			return 0, errLeadsOut
		}
	}
}

// inZip finds the database in a zip archive, whose list of entries is at its end.
func inZip(ctx context.Context, file io.ReaderAt, size, limit int64) (*content, error) {
	if size > mostUnpacked {
		return nil, errTooLarge
	}
	list := &boundedAt{file, mostDirectory}
	archive, err := zip.NewReader(list, size)
	if err != nil {
		return nil, unpacking(err)
	}
	if slices.ContainsFunc(archive.File, func(f *zip.File) bool { return leadsOut(f.Name) }) {
		return nil, unpacking(errLeadsOut)
	}
	list.left = 2 * mostUnpacked // what is in it is bounded by itself
	for i, entry := range archive.File {
		if i == mostEntries {
			return nil, errTooMany
		}
		if !entry.Mode().IsRegular() || entry.UncompressedSize64 < 2*smallestPage {
			continue
		}
		r, err := entry.Open()
		if err != nil {
			return nil, unpacking(err)
		}
		in := bufio.NewReaderSize(&bounded{ctx, r, limit}, headBytes)
		if head, _ := in.Peek(headBytes); isDatabase(head) {
			return &content{packing: Zip, Reader: in, rest: in, close: func() { _ = r.Close() }}, nil
		}
		_ = r.Close()
	}
	return nil, errNoDatabase
}

// unpacking says in our words why something cannot be unpacked: its end is missing, or it makes
// no sense. Every library has errors of its own for the latter.
func unpacking(err error) error {
	var disk *fs.PathError
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return fmt.Errorf("unpacking: %w", errTorn)
	case errors.Is(err, errNoDatabase), errors.Is(err, errTooLarge):
		return err
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded), errors.As(err, &disk):
		return fmt.Errorf("unpacking: %w", err)
	}
	return fmt.Errorf("unpacking: %w: %w", errDamaged, err)
}

// bounded ends a stream that goes on without end, or for too long.
type bounded struct {
	ctx context.Context
	io.Reader
	left int64
}

func (b *bounded) Read(p []byte) (int, error) {
	if err := b.ctx.Err(); err != nil {
		return 0, err
	}
	if b.left <= 0 {
		return 0, errTooLarge
	}
	n, err := b.Reader.Read(p[:min(int64(len(p)), b.left)])
	b.left -= int64(n)
	return n, err
}

// boundedAt bounds what is read of a file in all.
type boundedAt struct {
	io.ReaderAt
	left int64
}

func (b *boundedAt) ReadAt(p []byte, at int64) (int, error) {
	if b.left -= int64(len(p)); b.left < 0 {
		return 0, errTooLarge
	}
	return b.ReaderAt.ReadAt(p, at)
}

// unpackChunk is how much is written between two looks at the room that is left.
const unpackChunk = 16 << 20

// unpackTo writes the database that is in a file to another one, to its last byte and checksum; also
// gets the same. At most limit bytes are unpacked.
func unpackTo(ctx context.Context, to *os.File, also io.Writer, from io.ReaderAt, size, limit int64) (Packing, error) {
	c, err := openContent(ctx, from, size, limit)
	if err != nil {
		return packingOfFile(from), err
	}
	defer c.close()
	both := io.MultiWriter(to, also)
	for err == nil {
		free, roomErr := room(to.Name())
		if roomErr != nil {
			return c.packing, roomErr
		}
		if free < unpackChunk {
			return c.packing, errNoRoom
		}
		_, err = io.CopyN(both, c, unpackChunk)
	}
	if errors.Is(err, io.EOF) {
		_, err = io.Copy(io.Discard, c.rest)
	}
	if err != nil {
		return c.packing, unpacking(err)
	}
	return c.packing, nil
}
