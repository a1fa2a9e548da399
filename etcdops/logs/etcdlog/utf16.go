package etcdlog

import (
	"io"

	"github.com/novatui/novatui/internal/text/textfile"
)

// DecodeUTF16 converts UTF-16 to UTF-8 and drops a byte order mark. Any other text is read as it is.
func DecodeUTF16(r io.Reader) io.Reader { return textfile.NewReader(r) }
