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
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"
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
	switch c, compressed := codecOf(head); {
	case isTar(head):
		return w.walkTar(in, w.enter(at, "tar"))
	case isZip(head):
		return w.walkZip(r, in, w.enter(at, "zip"))
	case compressed:
		return w.walkCompressed(c, in, w.enter(at, c.extension))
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

func (w *walker) walkCompressed(c codec, r *bufio.Reader, at position) error {
	decoder, err := c.open(r)
	if err != nil {
		return classify(err)
	}
	defer func() { _ = decoder.Close() }() // it only frees memory
	content, before := w.limit(padded{decoder, w.limit(r, at)}, at), w.databases
	err = w.walk(content, at)
	if err == nil {
		_, err = io.Copy(io.Discard, classifying{content}) // the checksum is at the end
	}
	if c.weakMagic && w.databases == before && errors.Is(err, ErrCorrupt) {
		return ErrNoDatabase
	}
	if unreadable, ok := errors.AsType[*UnreadableError](err); ok && len(at.layers) > 1 {
		unreadable.Nested = true // The decoder does not know where its stream lies.
	}
	return err
}

// limit bounds a stream by the walk's context and by Limits.Bytes.
func (w *walker) limit(r io.Reader, at position) io.Reader {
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
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return ErrTruncated
	case needsLargeWindow(err):
		return &UnreadableError{Cause: CauseWindow}
	case err.Error() == "xz: unsupported filter count": // The library has verified the block's header by then.
		return &UnreadableError{Cause: CauseXZFilter}
	}
	return fmt.Errorf("%w: %w", ErrCorrupt, err)
}

// isFatal reports whether an error ends the walk even in an archive entry that holds no database.
func isFatal(err error) bool {
	var disk *fs.PathError
	var limit *LimitError
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, ErrUnsafeName) ||
		errors.As(err, &disk) || errors.As(err, &limit)
}
