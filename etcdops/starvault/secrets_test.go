package starvault

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"slices"
	"strings"
	"testing"
)

func TestSharesFileInEveryForm(t *testing.T) {
	first, second := bytes.Repeat([]byte{0xfb}, 33), bytes.Repeat([]byte{2}, 33)
	a, b := base64.StdEncoding.EncodeToString(first), base64.StdEncoding.EncodeToString(second)
	utf16 := "\xff\xfe"
	for _, c := range []byte(a + "\r\n" + b) {
		utf16 += string([]byte{c, 0})
	}
	for name, file := range map[string]string{
		"lines":         a + "\n" + b + "\n",
		"BOM and CRLF":  "\ufeff# prod\r\n " + a + "\r\n\r\n" + b,
		"UTF-16":        utf16,
		"hex, repeated": hex.EncodeToString(first) + "\n" + a + "\n" + b,
		"operator init": "Unseal Key 1: " + a + "\nUnseal Key 2: " + b + "\n\nInitial Root Token: hvs.x\n",
		"JSON":          `{"unseal_keys_b64":["` + a + `","` + b + `"],"root_token":"hvs.x"}`,
	} {
		if got, err := ParseShares([]byte(file)); err != nil || !slices.Equal(got, []Secret{Secret(a), Secret(b)}) {
			t.Errorf("%s: %d shares, error %v", name, len(got), err)
		}
	}
	if _, err := ParseShares([]byte(a + "\n" + b[:9])); err == nil || !strings.Contains(err.Error(), "line 2") || strings.Contains(err.Error(), b[:9]) {
		t.Errorf("a cut share: %v", err)
	}
}

func FuzzParseSecrets(f *testing.F) {
	for _, seed := range []string{"", "null", "\ufeffhvs.x\r\n", "two\nlines", "Key 1: " + strings.Repeat("A", 44)} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		shares, err := ParseShares(data)
		if (err == nil) != (len(shares) > 0) || slices.ContainsFunc(shares, func(s Secret) bool { _, ok := s.Decode(); return !ok }) {
			t.Errorf("%d shares, error %v", len(shares), err)
		}
		if token, err := ParseToken(data); (err == nil) != (token != "") || strings.ContainsAny(string(token), " \r\n\ufeff") {
			t.Errorf("token %q, error %v", string(token), err)
		}
	})
}
