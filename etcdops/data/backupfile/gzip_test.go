package backupfile

import (
	"bytes"
	"compress/gzip"
	"io"
	"slices"
	"testing"

	"github.com/novatui/novatui/test/testkit"
)

func TestGzipReaderVerifiesEveryMember(t *testing.T) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, err := io.WriteString(w, "abc")
	testkit.Must(t, err)
	testkit.Must(t, w.Close())
	member := packed.Bytes()
	for name, c := range map[string]struct {
		rest []byte
		want string // empty: an error
	}{
		"nothing":            {nil, "abc"},
		"one zero":           {[]byte{0}, "abc"},
		"a padded member":    {slices.Concat(member, make([]byte, 6000)), "abcabc"},
		"a truncated member": {member[:len(member)-1], ""},
		"other data":         {[]byte("some text that is no header"), ""},
		"zeros and a member": {slices.Concat(make([]byte, 8), member), ""},
	} {
		r, err := NewGzipReader(bytes.NewReader(slices.Concat(member, c.rest)))
		testkit.Must(t, err)
		if got, err := io.ReadAll(r); (err != nil) != (c.want == "") || err == nil && string(got) != c.want {
			t.Errorf("followed by %s: %q, %v", name, got, err)
		}
	}
}
