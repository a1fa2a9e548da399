package backupfile

import (
	"bytes"
	"context"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/mholt/archives"

	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/internal/lists"
)

const (
	metaBytes = boltformat.HeaderSize + boltformat.MetaSize
	// headBytes reaches the second meta page of any database.
	headBytes = boltformat.MaxPageSize + metaBytes
)

// maxWindow bounds the memory of zstd's decoder. It needs no more at its highest preset.
const maxWindow = 128 << 20

// Format is a kind of archive or of compression. The zero value is neither.
type Format struct {
	// Name is what stands for it in Database.Packing.
	Name string
	// Archive is set for an archive, and Compression otherwise.
	Archive     archives.Extraction
	Compression archives.Compression
	// otherMagic begins a variant that the library reads, but does not recognise.
	otherMagic string
}

// The names of the archives.
const (
	Tar = "tar"
	Zip = "zip"
)

// formats are tried in this order. archives.Identify tries all of its own in a random one, and takes some texts for Brotli.
var formats = []Format{
	{Name: Tar, Archive: archives.Tar{}},
	{Name: Zip, Archive: archives.Zip{}},
	{Name: "gz", Compression: archives.Gz{}},
	{Name: "zst", otherMagic: "\x50\x2a\x4d\x18", Compression: archives.Zstd{ // of pzstd
		DecoderOptions: []zstd.DOption{zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow)},
	}},
	{Name: "xz", Compression: archives.Xz{}},
	{Name: "bz2", Compression: archives.Bz2{}},
	{Name: "lz4", otherMagic: "\x02\x21\x4c\x18", Compression: archives.Lz4{}}, // of lz4 -l
}

// zlib is not among formats, because other files begin with its two bytes by chance.
var zlib = Format{Name: "zlib", Compression: archives.Zlib{}}

func (f Format) matches(head []byte) bool {
	var format archives.Format = f.Archive
	if f.Archive == nil {
		format = f.Compression
	}
	match, _ := format.Match(context.Background(), "", bytes.NewReader(head)) // Memory does not fail.
	return match.ByStream || f.otherMagic != "" && hasAnyPrefix(head, f.otherMagic)
}

// FindFormat returns the format of a file with this beginning, if it is packed.
func FindFormat(head []byte) (format Format, packed bool) {
	if isDatabase(head) { // About one meta page in 1,200 is also a valid header of tar.
		return Format{}, false
	}
	return lists.Find(formats, func(f Format) bool { return f.matches(head) })
}

// IsPacked reports whether a file begins as an archive or as compressed data does.
func IsPacked(file io.ReaderAt) bool {
	_, packed := FindFormat(readHead(file))
	return packed
}

func hasAnyPrefix(head []byte, prefixes ...string) bool {
	for _, prefix := range prefixes {
		if bytes.HasPrefix(head, []byte(prefix)) {
			return true
		}
	}
	return false
}

// isDatabase reports whether either of the first two pages is a meta page of bbolt.
func isDatabase(head []byte) bool {
	if boltformat.FindMeta(head, 0).HasMagic() {
		return true
	}
	for size := boltformat.MinPageSize; size <= boltformat.MaxPageSize; size *= 2 {
		second := boltformat.FindMeta(head, size)
		if second.HasMagic() && boltformat.Page(head[size:]).ID() == 1 && int(second.PageSize()) == size {
			return true
		}
	}
	return false
}

func readHead(file io.ReaderAt) []byte {
	head := make([]byte, headBytes)
	n, _ := file.ReadAt(head, 0) // what was read counts
	return head[:n]
}
