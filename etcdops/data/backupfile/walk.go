// Package backupfile finds the bbolt databases in a backup file by content alone, through any nesting of
// compression and archives, and says why a file that has none cannot be read.
//
// The files are untrusted: no name in an archive is ever used as a path, and everything is bounded by Limits.
package backupfile

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/internal/ctxio"
)

// Errors of Walk, beside UnreadableError and LimitError.
var (
	ErrNoDatabase = errors.New("no etcd database")
	ErrTruncated  = errors.New("the file is truncated")
	ErrCorrupt    = errors.New("corrupt data")
	ErrUnsafeName = errors.New("a name in the archive points outside its directory (../)")
)

// maxDepth bounds the nesting, because an archive can contain itself. A .tar.gz in a zip has three layers.
const maxDepth = 8

// Database is one bbolt file in a backup file.
type Database struct {
	io.Reader
	// Member is its path in the archive, through nested archives. It is empty where there is no archive.
	Member string
	// Name is Member as the innermost archive spells it, which tar and unzip need. It is not safe to print.
	Name string
	// Packing names the layers around it as file extensions do, "tar.gz". It is empty for a plain file.
	Packing string
	// Modified is zero where there is no archive.
	Modified time.Time
}

// Options configure Walk.
type Options struct {
	Limits Limits
	// Member restricts the walk to this database, or to those below this directory or inner archive.
	Member string
	// TempFile creates a file for a zip archive that is nested in a stream. Walk closes and deletes it.
	// Without TempFile such an archive is too large.
	TempFile func() (*os.File, error)
	// Match, if set, has other files visited in place of databases. It gets the beginning of each.
	Match func(head []byte) bool
	// Claim, if set, is offered each file of the outermost tar archive. Walk does not look into a file that it claims.
	Claim func(Entry) bool
	// Packing, if set, receives the layers of the file up to its outermost archive, even if it has no database.
	Packing *string
	// Skip, if set, is told of each file of an archive that cannot be read to its end, and the walk continues.
	Skip func(member string, why error)
}

// Entry is a file in a tar archive. Packing is as in Database.
type Entry struct {
	io.Reader
	Name    string // relative, and safe to print
	Packing string
}

// Walk calls visit for each database in a file, and reads every layer around one to its checksum. An error of visit
// ends the walk and is returned as it is. Without an error visit was called at least once.
func Walk(ctx context.Context, file io.ReaderAt, size int64, o Options, visit func(Database) error) error {
	if o.Member != "" {
		o.Member = cleanName(o.Member)
	}
	if o.Match == nil {
		o.Match = isDatabase
	}
	w := &walker{ctx: ctx, Options: o, visit: visit, names: map[string]int{}}
	return w.walk(io.NewSectionReader(file, 0, size), position{})
}

// walker is the state of one Walk.
type walker struct {
	Options
	ctx   context.Context
	visit func(Database) error

	buffers [maxDepth + 1]*bufio.Reader
	// unpacked and extracted count the bytes of streams and of archive entries per depth, so that neither nesting nor
	// sparse files multiply the limit.
	unpacked  [maxDepth + 1]int64
	extracted [maxDepth + 1]int64
	entries   int
	databases int
	names     map[string]int // a tar archive may have a name twice
}

// position is where a stream is in the file.
type position struct {
	member   string
	name     string
	layers   []string // the innermost first
	modified time.Time
}

func (w *walker) enter(at position, layer string) position {
	at.layers = slices.Concat([]string{layer}, at.layers)
	if w.Packing != nil && at.member == "" {
		*w.Packing = strings.Join(at.layers, ".")
	}
	return at
}

// walk handles one stream according to its first bytes.
func (w *walker) walk(r io.Reader, at position) error {
	depth := len(at.layers)
	if depth > maxDepth {
		return &UnreadableError{Cause: CauseNesting, Nested: true}
	}
	if w.buffers[depth] == nil {
		w.buffers[depth] = bufio.NewReaderSize(nil, headBytes)
	}
	in := w.buffers[depth]
	in.Reset(r)
	head, err := in.Peek(headBytes)
	format, packed := FindFormat(head)
	if !packed && hasAnyPrefix(head, "x") && zlib.matches(head) { // with the window that every program uses
		format = zlib
	}
	switch {
	case format.Name == Zip:
		return w.walkZip(r, in, w.enter(at, Zip))
	case format.Archive != nil:
		at = w.enter(at, format.Name)
		return w.walkTar(w.limit(in, at), at)
	case format.Compression != nil:
		return w.walkCompressed(format, r, in, w.enter(at, format.Name))
	case w.Match(head):
		return w.visitDatabase(in, at)
	case err != nil && !errors.Is(err, io.EOF):
		return classify(err)
	}
	if unreadable := identify(head); unreadable != nil {
		unreadable.Nested = depth > 0
		return unreadable
	}
	return ErrNoDatabase
}

func (w *walker) visitDatabase(r io.Reader, at position) error {
	if w.Member != "" && !isWithin(at.member, w.Member) {
		return ErrNoDatabase
	}
	w.databases++
	return w.visit(Database{Reader: classifying{r}, Member: at.member, Name: at.name, Packing: strings.Join(at.layers, "."), Modified: at.modified})
}

// walkCompressed looks into a compressed stream. source is what buffered reads from.
func (w *walker) walkCompressed(format Format, source, buffered io.Reader, at position) error {
	before := w.databases
	decoder, err := format.Compression.OpenReader(ctxio.NewReader(w.ctx, buffered))
	if err != nil {
		return classify(err)
	}
	defer func() { _ = decoder.Close() }() // it only frees memory
	content := w.limit(decoder, at)
	if err = w.walk(content, at); err == nil {
		_, err = io.Copy(io.Discard, classifying{content}) // the checksum is at the end
	}
	if format.Name == zlib.Name && w.databases == before && errors.Is(err, ErrCorrupt) {
		return ErrNoDatabase
	}
	if errors.Is(err, ErrTruncated) && errors.Is(content.err, io.ErrUnexpectedEOF) && w.hasShortPadding(format, source) {
		err = &UnreadableError{Cause: CauseDataAfter}
	}
	if unreadable, ok := errors.AsType[*UnreadableError](err); ok && len(at.layers) > 1 {
		unreadable.Nested = true // The decoder does not know where its stream lies.
	}
	return err
}

// hasShortPadding tells a truncated file from one with a few zeros behind its stream, which a decoder takes for the
// truncated header of another stream. Given a whole header, it sees that this is none. The added bytes are not zeros,
// because those could complete a truncated stream.
func (w *walker) hasShortPadding(format Format, source io.Reader) bool {
	const longestHeader = 10
	file, seekable := source.(*io.SectionReader)
	if !seekable || measureWithoutZeros(file, file.Size()) == file.Size() {
		return false
	}
	more := strings.NewReader(strings.Repeat("\xff", longestHeader))
	decoder, err := format.Compression.OpenReader(io.MultiReader(io.NewSectionReader(file, 0, file.Size()), more))
	if err != nil {
		return false
	}
	defer func() { _ = decoder.Close() }() // it only frees memory
	_, err = io.Copy(io.Discard, ctxio.NewReader(w.ctx, decoder))
	return err != nil && isWrongMagic(err)
}

// limit bounds a stream by the walk's context and by Limits.Bytes.
func (w *walker) limit(r io.Reader, at position) *limitedReader {
	return &limitedReader{ctx: w.ctx, r: r, count: &w.unpacked[len(at.layers)-1], max: w.Limits.Bytes}
}

// limitedReader repeats its first error, which bufio.Reader.Peek reports only once.
type limitedReader struct {
	ctx   context.Context
	r     io.Reader
	count *int64
	max   int64
	err   error
}

func (l *limitedReader) Read(p []byte) (int, error) {
	if l.err = cmp.Or(l.err, l.ctx.Err()); l.err != nil {
		return 0, l.err
	}
	n, err := l.r.Read(p)
	if *l.count += int64(n); *l.count > l.max {
		n, err = 0, &LimitError{Bytes: l.max}
	}
	l.err = err
	return n, err
}
