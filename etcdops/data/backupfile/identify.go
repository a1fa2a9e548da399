package backupfile

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"slices"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/data/boltformat"
)

// signatures are the first bytes of files that are not read.
var signatures = []struct {
	cause    Cause
	prefixes []string
}{
	{CauseAge, []string{"age-encryption.org/", "-----BEGIN AGE ENCRYPTED FILE"}},
	{CauseGPG, []string{"-----BEGIN PGP MESSAGE"}},
	{CauseOpenSSL, []string{"Salted__", "U2FsdGVkX1"}},
	{CauseAnsibleVault, []string{"$ANSIBLE_VAULT;"}},
	{Cause7z, []string{"7z\xbc\xaf\x27\x1c"}},
	{CauseRAR, []string{"Rar!\x1a\x07"}},
	{CauseCompress, []string{"\x1f\x9d\x90"}},
	{CauseLzip, []string{"LZIP\x01"}},
	{CauseLzop, []string{"\x89LZO\x00"}},
	{CauseCpio, []string{"070701", "070702", "070707"}},
	{CauseSplitZip, []string{splitZipMagic}},
	{CauseSQLite, []string{"SQLite format 3\x00"}},
	// Windows PowerShell's > writes a byte order mark, and then the zeros of the page id or gzip's first byte as UTF-16.
	{CauseUTF16, []string{"\xff\xfe\x00\x00", "\xff\xfe\x1f\x00"}},
}

// Identify reports whether a file that is not packed is a bbolt database, and otherwise what it is recognised as, or nil.
func Identify(file io.ReaderAt) (database bool, other *UnreadableError) {
	head := readHead(file)
	if isDatabase(head) {
		return true, nil
	}
	return false, identify(head)
}

// identify returns why a stream with this beginning is not read, or nil if it is not recognised.
func identify(head []byte) *UnreadableError {
	for _, s := range signatures {
		if hasAnyPrefix(head, s.prefixes...) {
			return &UnreadableError{Cause: s.cause}
		}
	}
	switch textBytes := measureLeadingText(head); {
	case isOpenPGP(head):
		return &UnreadableError{Cause: CauseGPG}
	case isLZMA(head):
		return &UnreadableError{Cause: CauseLZMA}
	case textBytes > 0:
		return &UnreadableError{Cause: CauseTextBefore, Offset: int64(textBytes) + 1}
	case isErrorPage(head):
		return &UnreadableError{Cause: CauseErrorPage}
	case isBase64Backup(head):
		return &UnreadableError{Cause: CauseBase64}
	case len(head) > 0 && !slices.ContainsFunc(head, isBinary):
		return &UnreadableError{Cause: CauseText}
	}
	return nil
}

// isLZMA recognises the header that xz writes, with default properties and an unknown size. The format has no magic.
func isLZMA(head []byte) bool {
	const sizeAt = 5
	return len(head) > sizeAt && hasAnyPrefix(head, "\x5d\x00\x00") && bytes.HasPrefix(head[sizeAt:], bytes.Repeat([]byte{0xff}, 8))
}

// isOpenPGP reports whether head begins with an encrypted session key packet (RFC 9580, sections 4.2, 5.1 and 5.3).
func isOpenPGP(head []byte) bool {
	if len(head) < 16 {
		return false
	}
	body := head[2:]
	if head[0] == 0x85 || head[0] == 0xc1 && head[1] >= 192 { // the length has two bytes
		body = head[3:]
	}
	switch head[0] {
	case 0x84, 0x85, 0xc1: // version, key id, and RSA, ElGamal, ECDH, X25519 or X448
		return body[0] == 3 && slices.Contains([]byte{1, 2, 16, 18, 25, 26}, body[9])
	case 0x8c, 0xc3: // version and cipher
		return body[0] >= 4 && body[0] <= 6 && head[1] < 128 && (body[0] == 6 || body[1] <= 13)
	}
	return false
}

// beginsBackup reports whether a database, an archive or compressed data begins at head.
func beginsBackup(head []byte) bool {
	_, packed := FindFormat(head)
	return packed || isDatabase(head[:min(len(head), metaBytes)])
}

// measureLeadingText returns the length of the lines of text in front of a backup, or 0.
func measureLeadingText(head []byte) int {
	for i, b := range head {
		if isBinary(b) {
			break
		}
		if b == '\n' && beginsBackup(head[i+1:]) {
			return i + 1
		}
	}
	return 0
}

// isErrorPage recognises what a download saves when the server refuses: HTML, or the XML of an S3 error.
func isErrorPage(head []byte) bool {
	start := bytes.ToLower(bytes.TrimLeft(head[:min(len(head), 512)], "\xef\xbb\xbf \t\r\n"))
	return hasAnyPrefix(start, "<") && (bytes.Contains(start, []byte("<html")) || bytes.Contains(start, []byte("<!doctype html")) || bytes.Contains(start, []byte("<error")))
}

func isBase64Backup(head []byte) bool {
	decoded := make([]byte, boltformat.HeaderSize+boltformat.MetaPrefixSize)
	_, err := io.ReadFull(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(head)), decoded)
	return err == nil && beginsBackup(decoded)
}

// isBinary reports whether a byte is a control character that a terminal's messages do not have.
func isBinary(b byte) bool {
	return b < ' ' && b != '\t' && b != '\r' && b != '\n' && b != 0x1b || b == 0x7f
}

func isText(b []byte) bool { return !slices.ContainsFunc(b, isBinary) && utf8.Valid(b) }

// DetectCRLF returns an error if a terminal has turned every LF of a binary file into CR LF. Every record of etcd begins
// with the byte LF, and compressed data has one in 256.
func DetectCRLF(file io.ReaderAt) *UnreadableError {
	const sampleBytes, enoughLines = 1 << 20, 4
	sample := make([]byte, sampleBytes)
	n, _ := file.ReadAt(sample, 0) // what was read counts
	sample = sample[:n]
	lines := bytes.Count(sample, []byte("\n"))
	if lines < enoughLines || lines != bytes.Count(sample, []byte("\r\n")) || !beginsBackup(sample) {
		return nil
	}
	return &UnreadableError{Cause: CauseCRLF}
}

// DetectTrailingText returns an error if text follows the data. Behind a plain database, which is whole blocks of 512 bytes
// and perhaps etcd's checksum, the place is known to the byte.
func DetectTrailingText(file io.ReaderAt, size int64, plain bool) *UnreadableError {
	const block, shortestLine = 512, 8
	start := max(0, size-headBytes) / block * block
	tail := make([]byte, size-start)
	if n, _ := file.ReadAt(tail, start); n < max(len(tail), shortestLine) {
		return nil
	}
	if !plain {
		if line := tail[len(tail)-shortestLine:]; isText(line) && bytes.HasSuffix(line, []byte("\n")) {
			return &UnreadableError{Cause: CauseTextAfter}
		}
		return nil
	}
	for at := 0; at < len(tail); at += block {
		// A few bytes of a truncated checksum may look like text.
		if rest := tail[at:]; len(rest) >= shortestLine && isText(rest) {
			return &UnreadableError{Cause: CauseTextAfter, Offset: start + int64(at)}
		}
		if end := at + sha256.Size; end < len(tail) && isText(tail[end:]) {
			return &UnreadableError{Cause: CauseTextAfter, Offset: start + int64(end)}
		}
	}
	return nil
}
