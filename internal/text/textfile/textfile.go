// Package textfile reads the text files that users hand to novatui, however an editor or a shell encoded them.
package textfile

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/novatui/novatui/assets/msg"
)

// NewReader converts UTF-16 with a byte order mark to UTF-8, and drops the mark. Anything else passes unchanged.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode returns the content of a file as UTF-8 with LF line endings and no byte order mark. Bytes of a legacy
// encoding stay as they are; FindInvalidLine finds them.
func Decode(data []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(data))) // The decoder replaces what is malformed, and memory does not fail.
	lineEnd := "\r\n"
	if !bytes.Contains(text, []byte("\n")) { // Elsewhere a CR alone may be part of a password.
		lineEnd = "\r"
	}
	return bytes.ReplaceAll(text, []byte(lineEnd), []byte("\n"))
}

var unmarkedUTF16 = regexp.MustCompile(`^\x00?(?:[\t-~]\x00){4}`)

// CheckEncoding refuses the beginning of a text in UTF-16 without a byte order mark, which would be misread.
func CheckEncoding(head []byte) error {
	if unmarkedUTF16.Match(head) {
		return msg.Error{Msg: msg.M("textfile.utf-16")}
	}
	return nil
}

// Read is Decode for a file that a person has written or pasted. It removes invisible characters. Its error is a
// msg.Error that says how to save the file.
func Read(data []byte) ([]byte, error) {
	text := []byte(RemoveInvisible(string(Decode(data))))
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("```")) {
		return nil, msg.Error{Msg: msg.M("textfile.fence")}
	}
	return text, CheckEncoding(text)
}

// FindInvalidLine returns the number of the first line that is not UTF-8, or 0.
func FindInvalidLine(text []byte) int {
	return 1 + slices.IndexFunc(bytes.Split(text, []byte("\n")), func(line []byte) bool { return !utf8.Valid(line) })
}

var invisible = strings.NewReplacer("\u00a0", " ", "\u2007", " ", "\u202f", " ", "\u200b", "", "\u2060", "", "\ufeff", "")

// RemoveInvisible replaces the characters that look like a space or like nothing, which nobody could find in an editor.
func RemoveInvisible(text string) string { return invisible.Replace(text) }
