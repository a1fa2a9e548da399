package starvault

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/lists"
	"github.com/novatui/novatui/internal/text/textfile"
)

// A share is a key of 16 to 32 bytes, and one more byte if the key was split.
const minShare, maxShare = 16, 33

// Decode returns the bytes of an unseal share, which is written in hex or base64.
func (s Secret) Decode() ([]byte, bool) {
	for _, decode := range []func(string) ([]byte, error){hex.DecodeString, base64.StdEncoding.DecodeString} {
		if data, err := decode(string(s)); err == nil && len(data) >= minShare && len(data) <= maxShare {
			return data, true
		}
	}
	return nil, false
}

// ParseShare returns a share in base64, so that two spellings of one share are equal.
func ParseShare(text string) (Secret, bool) {
	data, ok := Secret(strings.TrimSpace(textfile.RemoveInvisible(text))).Decode()
	return Secret(base64.StdEncoding.EncodeToString(data)), ok
}

var labelledShare = regexp.MustCompile(`(?m)^\s*(?:Unseal )?Key \d+: *(\S+)`)

// ParseShares returns the distinct shares of a file: one per line, or the text or JSON that `operator init` or
// `operator rekey` prints. Its errors never quote the file.
func ParseShares(data []byte) ([]Secret, error) {
	content, err := textfile.Read(data)
	if err != nil {
		return nil, err
	}
	text := string(content)
	lines := strings.Split(text, "\n")
	var document struct {
		CLI []string `json:"unseal_keys_b64"`
		API []string `json:"keys_base64"`
	}
	if json.Unmarshal([]byte(text), &document) == nil {
		lines = slices.Concat(document.CLI, document.API)
	} else if labelled := labelledShare.FindAllStringSubmatch(text, -1); labelled != nil {
		lines = nil
		for _, match := range labelled {
			lines = append(lines, match[1])
		}
	}
	var shares []Secret
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		share, ok := ParseShare(line)
		if !ok {
			return nil, msg.Error{Msg: msg.M("starvault.shares.bad-line", "line", i+1)}
		}
		shares = lists.AppendNew(shares, share)
	}
	if len(shares) == 0 {
		return nil, msg.Error{Msg: msg.M("starvault.shares.none")}
	}
	return shares, nil
}

// ParseToken returns the token that is the only word of a file or an answer. Its error never quotes the text.
func ParseToken(data []byte) (Secret, error) {
	text, err := textfile.Read(data)
	if err != nil {
		return "", err
	}
	token := strings.TrimSpace(string(text))
	if token == "" || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return "", msg.Error{Msg: msg.M("starvault.token.bad")}
	}
	return Secret(token), nil
}
