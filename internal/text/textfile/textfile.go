// Package textfile reads the text files that users hand to novatui, however an editor or a shell encoded them.
package textfile

import (
	"bufio"
	"bytes"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const byteOrderMark = "\ufeff"

// NewReader converts UTF-16 to UTF-8 and drops a byte order mark. Anything else passes unchanged.
func NewReader(r io.Reader) io.Reader {
	br := bufio.NewReader(r)
	head, _ := br.Peek(4) // A read error comes again with the first Read.
	if order, ok := detectUTF16(head); ok {
		return transform.NewReader(br, unicode.UTF16(order, unicode.UseBOM).NewDecoder())
	}
	if bytes.HasPrefix(head, []byte(byteOrderMark)) {
		_, _ = br.Discard(len(byteOrderMark)) // It is in the buffer.
	}
	return br
}

// detectUTF16 recognises UTF-16 by its byte order mark, or by two ASCII characters where iconv wrote no mark.
func detectUTF16(head []byte) (order unicode.Endianness, ok bool) {
	ascii := func(low, high byte) bool { return high == 0 && low >= '\t' && low < utf8.RuneSelf }
	switch {
	case bytes.HasPrefix(head, []byte("\xff\xfe")), len(head) == 4 && ascii(head[0], head[1]) && ascii(head[2], head[3]):
		return unicode.LittleEndian, true
	case bytes.HasPrefix(head, []byte("\xfe\xff")), len(head) == 4 && ascii(head[1], head[0]) && ascii(head[3], head[2]):
		return unicode.BigEndian, true
	}
	return order, false
}

// Decode returns the content of a file as UTF-8 with LF line endings and no byte order mark. Bytes of a legacy
// encoding stay as they are; FindInvalidLine finds them.
func Decode(data []byte) []byte {
	text, _ := io.ReadAll(NewReader(bytes.NewReader(data))) // The decoder replaces what is malformed, and memory does not fail.
	for bytes.HasPrefix(text, []byte(byteOrderMark)) {      // Each conversion may have added one.
		text = text[len(byteOrderMark):]
	}
	if !bytes.Contains(text, []byte("\n")) {
		return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}

// FindInvalidLine returns the number of the first line that is not UTF-8, or 0.
func FindInvalidLine(text []byte) int {
	return 1 + slices.IndexFunc(bytes.Split(text, []byte("\n")), func(line []byte) bool { return !utf8.Valid(line) })
}

// invisible replaces the characters that look like a space or like nothing.
var invisible = strings.NewReplacer("\u00a0", " ", "\u2007", " ", "\u202f", " ", "\u200b", "", "\u2060", "", byteOrderMark, "")

// CleanPasted removes what a chat or a web page adds to a copied file: a Markdown code fence, and non-breaking and
// zero-width spaces. Every line keeps its number.
func CleanPasted(text []byte) []byte {
	lines := strings.Split(invisible.Replace(string(text)), "\n")
	first := slices.IndexFunc(lines, func(l string) bool { return strings.TrimSpace(l) != "" })
	if first >= 0 && strings.HasPrefix(lines[first], "```") {
		lines[first] = ""
		if last := slices.IndexFunc(lines, func(l string) bool { return strings.TrimSpace(l) == "```" }); last >= 0 {
			lines[last] = ""
		}
	}
	return []byte(strings.Join(lines, "\n"))
}
