package backupfile

import (
	"bytes"
	"crypto/sha256"
	"io"
	"math"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// maxPadding bounds the search for the end of the data in a file that ends in zeros.
const maxPadding = 64 << 20

// measureWithoutZeros returns the size of a file without the zeros at its end.
func measureWithoutZeros(file io.ReaderAt, size int64) int64 {
	buffer := make([]byte, 32<<10)
	for end := size; end > max(0, size-maxPadding); {
		start := max(0, end-int64(len(buffer)))
		chunk := buffer[:end-start]
		if n, _ := file.ReadAt(chunk, start); n < len(chunk) {
			break
		}
		if data := bytes.TrimRight(chunk, "\x00"); len(data) > 0 {
			return start + int64(len(data))
		}
		end = start
	}
	return size
}

// DetectTrailingZeros returns an error if a plain snapshot has its correct checksum, and then zeros. etcd looks for the
// checksum at the very end.
func DetectTrailingZeros(file io.ReaderAt, size int64) *UnreadableError {
	const block = 512
	dataEnd := measureWithoutZeros(file, size)
	pagesEnd := dataEnd / block * block
	end := pagesEnd + sha256.Size
	if dataEnd > end || end >= size || !hasChecksumAt(file, pagesEnd) {
		return nil
	}
	return &UnreadableError{Cause: CauseZerosAfter, Offset: end}
}

// DetectAppended returns an error if other data follows the correct checksum of a plain snapshot.
func DetectAppended(file io.ReaderAt, size int64) *UnreadableError {
	meta := boltformat.FindMeta(readHead(file), 0)
	if !meta.IsValid() {
		return nil
	}
	pages := meta.HighWater()
	if pages > math.MaxInt32 {
		return nil
	}
	pagesEnd := int64(pages) * int64(meta.PageSize())
	if pagesEnd+sha256.Size >= size || !hasChecksumAt(file, pagesEnd) {
		return nil
	}
	return &UnreadableError{Cause: CauseAppended, Offset: pagesEnd + sha256.Size}
}

// hasChecksumAt reports whether the SHA-256 of what precedes an offset can be read there.
func hasChecksumAt(file io.ReaderAt, offset int64) bool {
	sum, stored := sha256.New(), make([]byte, sha256.Size)
	_, sumErr := io.Copy(sum, io.NewSectionReader(file, 0, offset))
	n, _ := file.ReadAt(stored, offset) // A part of it does not match.
	return sumErr == nil && bytes.Equal(sum.Sum(nil), stored[:n])
}

// HidesWrongChecksum reports whether a wrong checksum and then zeros follow the last page of a snapshot. Padded to whole
// blocks, it has the size of a database without a checksum.
func HidesWrongChecksum(file io.ReaderAt, size int64) bool {
	head := readHead(file)
	meta := boltformat.FindMeta(head, 0)
	if !meta.IsValid() {
		return false
	}
	// A snapshot has the same tree in both meta pages.
	second, pages := boltformat.FindMeta(head, int(meta.PageSize())), meta.HighWater()
	if !second.IsValid() || second.Root() != meta.Root() || pages > math.MaxInt32 {
		return false
	}
	pagesEnd := int64(pages) * int64(meta.PageSize())
	next := readHead(io.NewSectionReader(file, pagesEnd, size-pagesEnd))
	const shortest = sha256.Size - 3 // A checksum may end in zeros.
	if n := len(bytes.TrimRight(next, "\x00")); n < shortest || n > sha256.Size || len(next) < sha256.Size {
		return false
	}
	// A member's file may have a page there that was never committed.
	return boltformat.Page(next).ID() != pages && !hasChecksumAt(file, pagesEnd)
}
