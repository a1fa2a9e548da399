package inventory

import (
	"encoding/json"
	"regexp"

	"github.com/novatui/novatui/internal/text/textfile"
)

// decoded returns the text of a file in UTF-8. Each byte of a legacy encoding becomes U+FFFD: in a
// comment it does no harm, and a value that has one is refused with its line.
func decoded(data []byte) ([]byte, error) {
	text, err := textfile.Read(data)
	return []byte(string([]rune(string(text)))), err
}

var surrogateEscape = regexp.MustCompile(`\\u[dD][89a-fA-F][0-9a-fA-F]{2}`)

// replaceSurrogates lets the YAML parser read JSON in which Python has escaped an emoji. It becomes U+FFFD, as in decoded.
func replaceSurrogates(data []byte) []byte {
	if !json.Valid(data) {
		return data
	}
	return surrogateEscape.ReplaceAllLiteral(data, []byte(`\ufffd`))
}
