package backupfile

import (
	"archive/tar"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/klauspost/compress/zip"
	"github.com/mholt/archives"
)

const (
	// zipDirectoryBytes is how much of a zip's central directory is read per allowed entry: the library holds all of it in memory.
	zipDirectoryBytes = 512
	zipEndBytes       = 22  // of the last record, which may end in zeros
	zipEncrypted      = 0x1 // general purpose flag
	maxNameBytes      = 1000
)

// archiveResult collects what the entries of one archive gave.
type archiveResult struct {
	found bool
	// hint is why the first entry that might have been a database could not be read.
	hint error
}

func (a *archiveResult) err() error {
	switch {
	case a.found:
		return nil
	case a.hint != nil:
		return a.hint
	}
	return ErrNoDatabase
}

// walkTar looks into each file of a tar archive.
func (w *walker) walkTar(r io.Reader, at position) error {
	var result archiveResult
	var failure error // The library would add the entry's name to it, which is not safe to print.
	err := archives.Tar{}.Extract(w.ctx, r, func(_ context.Context, entry archives.FileInfo) error {
		if failure = w.offerEntry(entry, at, &result); failure != nil {
			return fs.SkipAll
		}
		return nil
	})
	if err != nil {
		return classify(err)
	}
	return cmp.Or(failure, result.err())
}

// offerEntry passes a file to Options.Claim, or else to walkEntry. Directories and links are only counted.
func (w *walker) offerEntry(entry archives.FileInfo, at position, result *archiveResult) error {
	if err := w.countEntry(entry.NameInArchive); err != nil {
		return err
	}
	header, inTar := entry.Header.(*tar.Header)
	// zip stores standard input as a pipe.
	if entry.Mode()&(fs.ModeDir|fs.ModeSymlink) != 0 || inTar && header.Typeflag != tar.TypeReg && header.Typeflag != tar.TypeGNUSparse {
		return nil
	}
	if w.Claim != nil && inTar && at.member == "" {
		if content, err := entry.Open(); err == nil && w.Claim(Entry{content, cleanName(entry.NameInArchive), strings.Join(at.layers, ".")}) {
			return nil
		}
	}
	at.modified = entry.ModTime()
	return w.walkEntry(entry, at, result)
}

// walkZip reads a zip archive, whose directory is at its end. source is what buffered reads from.
// archives.Zip would open every symlink, and so fail on an encrypted or a broken one.
func (w *walker) walkZip(source, buffered io.Reader, at position) error {
	file, seekable := source.(*io.SectionReader)
	if !seekable {
		temp, size, err := w.spool(buffered)
		if temp != nil {
			defer func() { _ = errors.Join(temp.Close(), os.Remove(temp.Name())) }() // its directory is cleaned by the caller too
		}
		if err != nil {
			return err
		}
		file = io.NewSectionReader(temp, 0, size)
	}
	directory := &limitedReaderAt{r: file, left: 1<<17 + int64(w.Limits.Entries)*zipDirectoryBytes, err: &LimitError{Entries: w.Limits.Entries}}
	size := min(file.Size(), measureWithoutZeros(file, file.Size())+zipEndBytes)
	archive, err := zip.NewReader(directory, size)
	if errors.Is(err, zip.ErrFormat) { // It begins like a zip archive, and has no directory.
		return ErrTruncated
	}
	if err != nil {
		return classify(err)
	}
	directory.err = nil
	var result archiveResult
	for _, f := range archive.File {
		if err := w.offerEntry(archives.FileInfo{FileInfo: f.FileInfo(), Header: f, NameInArchive: f.Name}, at, &result); err != nil {
			return err
		}
	}
	return result.err()
}

func (w *walker) spool(r io.Reader) (*os.File, int64, error) {
	if w.TempFile == nil {
		return nil, 0, &LimitError{Bytes: w.Limits.Bytes}
	}
	temp, err := w.TempFile()
	if err != nil {
		return nil, 0, &fs.PathError{Op: "unpack", Path: "nested zip archive", Err: err}
	}
	size, err := io.Copy(temp, classifying{r})
	return temp, size, err
}

func openEntry(entry archives.FileInfo) (content io.ReadCloser, err error) {
	switch zipped, inZip := entry.Header.(*zip.File); {
	case !inZip:
		content, err = entry.Open()
	case zipped.Flags&zipEncrypted != 0:
		return nil, &UnreadableError{Cause: CauseZipPassword}
	case zipped.Method == archives.ZipMethodXz: // The library panics on a corrupt header, and allocates any dictionary.
		return nil, &UnreadableError{Cause: CauseZipMethod}
	default:
		content, err = zipped.Open()
	}
	if err != nil {
		return nil, classify(err)
	}
	return content, nil
}

// limitedReaderAt fails with err after left bytes, for as long as err is set.
type limitedReaderAt struct {
	r    io.ReaderAt
	left int64
	err  error
}

func (l *limitedReaderAt) ReadAt(p []byte, at int64) (int, error) {
	if l.left -= int64(len(p)); l.left < 0 && l.err != nil {
		return 0, l.err
	}
	return l.r.ReadAt(p, at)
}

// countEntry applies the limit, and refuses a name that is made to harm a user who unpacks the archive with tar. The name
// is harmless here, but the author of such an archive may have written the database in it too.
func (w *walker) countEntry(name string) error {
	if w.entries++; w.entries > w.Limits.Entries {
		return &LimitError{Entries: w.Limits.Entries}
	}
	if slices.Contains(strings.Split(name, "/"), "..") {
		return ErrUnsafeName
	}
	return nil
}

// walkEntry looks into one file of an archive. It fails only where the archive as a whole does: a corrupt log.gz beside
// the snapshot does not matter.
func (w *walker) walkEntry(file archives.FileInfo, at position, result *archiveResult) error {
	name := file.NameInArchive
	at.member, at.name = w.nameUniquely(path.Join(at.member, cleanName(name))), name
	if w.Member != "" && !isWithin(at.member, w.Member) && !isWithin(w.Member, at.member) {
		return nil
	}
	before := w.databases
	r, err := openEntry(file)
	if err == nil {
		entry := &limitedReader{ctx: w.ctx, r: r, count: &w.extracted[len(at.layers)-1], max: w.Limits.Bytes}
		err = w.walk(entry, at)
		_ = r.Close() // it only frees memory
	}
	switch {
	case err != nil && w.Skip != nil && !isFatal(err):
		w.Skip(at.member, err)
		result.found = result.found || w.databases > before
	case w.databases > before:
		result.found = true
		return err
	case isFatal(err):
		return err
	}
	result.noteSkipped(name, err)
	return nil
}

// noteSkipped keeps why an entry gave no database, in case no other entry does.
func (a *archiveResult) noteSkipped(name string, why error) {
	var unreadable *UnreadableError
	isText := errors.As(why, &unreadable) && unreadable.Cause.IsText() // any archive may have a README
	switch {
	case path.Base(name) == "state.bin":
		a.hint = &UnreadableError{Cause: CauseStarVault}
	case a.hint == nil && !isText && !errors.Is(why, ErrNoDatabase):
		a.hint = why
	}
}

func (w *walker) nameUniquely(member string) string {
	unique := member
	for w.names[unique] > 0 {
		w.names[member]++
		unique = member + "~" + strconv.Itoa(w.names[member])
	}
	w.names[unique]++
	return unique
}

// cleanName returns a name in an archive as a relative path that is safe to print.
func cleanName(name string) string {
	printable := func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '_'
		}
		return r
	}
	name = path.Clean("/" + strings.Map(printable, name[:min(len(name), maxNameBytes)]))
	if name == "/" {
		return "_"
	}
	return name[1:]
}

// isWithin reports whether member is dir or lies below it.
func isWithin(member, dir string) bool { return member == dir || strings.HasPrefix(member, dir+"/") }
