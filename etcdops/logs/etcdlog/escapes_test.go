package etcdlog

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestColoursAreRemovedWithinTheirLine(t *testing.T) {
	long := strings.Repeat("x", 3*headBytes)
	for coloured, want := range map[string]string{
		"permission \x1b[01;31m\x1b[Kdenied\x1b[m\x1b[K\r\n": "permission denied\r\n",
		"\x1b[38:5:196mотказано\tв доступе\x1b(B\x1b[m":      "отказано\tв доступе",
		"cut \x1b[01;\nnext \x1b]0;title\nlast\n":            "cut \nnext \nlast\n",
		"\x1b[31m\x90\x1b[m \x98 denied\n":                   "\uFFFD \uFFFD denied\n",
		"\x1b[31m" + long + "\x1b[m\n":                       long + "\n",
	} {
		r, err := Open(iotest.OneByteReader(strings.NewReader(coloured)))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(r); err != nil || string(got) != want {
			t.Errorf("%.60q became %.60q, want %.60q; %v", coloured, got, want, err)
		}
	}
}
