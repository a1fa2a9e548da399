package etcddb

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"
	"testing/iotest"
)

// TestDelivery: from a file or from what arrives, the database gets its name when it is whole and the one that
// was meant, and what had the name before is kept.
func TestDelivery(t *testing.T) {
	db := sample(t)
	for name, packed := range map[string][]byte{
		"gz": gzipped(t, db), "zst": zstandard(t, db), "tar.gz": tarred(t, entry{"x.db", db}), "zip": zipped(t, entry{"x", db}),
	} {
		for _, streams := range []bool{false, true} {
			dir := t.TempDir()
			lay(t, dir+"/in", packed)
			d := Delivery{Dest: dir + "/out.db", Max: int64(len(db)), SHA256: sumOf(db)}
			deliver := func(content []byte) (string, error) {
				if !streams {
					return d.UnpackFile(t.Context(), dir+"/in")
				}
				r := bytes.NewReader(content)
				defer func() {
					if r.Len() > 0 {
						t.Errorf("%s: the sender is cut off before the last %d bytes", name, r.Len())
					}
				}()
				return d.UnpackStream(t.Context(), iotest.HalfReader(r), int64(len(packed)))
			}
			lay(t, d.Dest, db[:1000]) // an earlier try
			for _, want := range []string{Unpacked, Already} {
				if got, err := deliver(packed); got != want || err != nil || !bytes.Equal(mustRead(t, d.Dest), db) {
					t.Errorf("%s: %q, %v", name, got, err)
				}
			}
			if got := mustRead(t, d.Dest+".failed-1"); !bytes.Equal(got, db[:1000]) {
				t.Errorf("%s: the earlier try is gone", name)
			}
			if info, err := os.Stat(d.Dest); err != nil || info.Mode().Perm() != 0o600 {
				t.Errorf("%s: %v, %v", name, info.Mode(), err)
			}
			if left, err := os.ReadDir(dir); err != nil || len(left) != 3 {
				t.Errorf("%s: left %v, %v", name, left, err)
			}
		}
	}
}

func TestDeliveryRefuses(t *testing.T) {
	db := sample(t)
	packed := gzipped(t, db)
	good := Delivery{Max: int64(len(db)), SHA256: sumOf(db)}
	large := gzipped(t, append(bytes.Clone(db), make([]byte, 64<<20)...))
	for what, c := range map[string]struct {
		d       Delivery
		content []byte
		size    int
	}{
		"another database": {Delivery{Max: good.Max, SHA256: strings.Repeat("0", 64)}, packed, len(packed)},
		"cut off":          {good, packed[:len(packed)/2], len(packed)},
		"nothing":          {good, nil, len(packed)},
		"more than it was": {good, append(bytes.Clone(packed), packed...), len(packed)},
		"too large":        {good, large, len(large)},
		"no database":      {good, gzipped(t, bytes.Repeat([]byte("text "), 9000)), 0},
	} {
		dir := t.TempDir()
		c.d.Dest = dir + "/out.db"
		if c.size == 0 {
			c.size = len(c.content)
		}
		result, err := c.d.UnpackStream(t.Context(), io.MultiReader(bytes.NewReader(c.content)), int64(c.size))
		if err == nil || result == Already {
			t.Errorf("%s: %q, %v", what, result, err)
		}
		if what == "more than it was" {
			continue // the database itself was whole by then
		}
		if _, err := os.Lstat(c.d.Dest); !os.IsNotExist(err) {
			t.Errorf("%s: it has its name: %v", what, err)
		}
	}
	dir := t.TempDir()
	if err := os.Symlink("/nowhere", dir+"/out.db"); err != nil {
		t.Fatal(err)
	}
	good.Dest = dir + "/out.db"
	if _, err := good.UnpackStream(t.Context(), bytes.NewReader(packed), int64(len(packed))); err == nil {
		t.Error("a link is followed")
	}
}

// TestDeliveryThatIsComparedLater: only the hash of a file's only database is left out.
func TestDeliveryThatIsComparedLater(t *testing.T) {
	t.Parallel()
	db := sample(t)
	other, wrongSum := append(bytes.Clone(db), make([]byte, 4096)...), strings.Repeat("0", 64)
	flipped := gzipped(t, db)
	flipped[len(flipped)-8] ^= 1 // its CRC
	for name, c := range map[string]struct {
		packed []byte
		sum    string
		max    int
		want   []byte
	}{
		"the only one":       {tarred(t, entry{"a.db", db}, entry{"notes", []byte("x")}), wrongSum, len(db), db},
		"the first of two":   {tarred(t, entry{"a.db", db}, entry{"b.db", other}), sumOf(db), len(other), db},
		"the second of two":  {tarred(t, entry{"a.db", other}, entry{"b.db", db}), sumOf(db), len(other), db},
		"after a larger one": {zipped(t, entry{"a.db", other}, entry{"b.db", db}), sumOf(db), len(db), db},
		"neither of two":     {tarred(t, entry{"a.db", db}, entry{"b.db", other}), wrongSum, len(other), nil},
		"too large":          {gzipped(t, other), sumOf(db), len(db), nil},
		"corrupt":            {flipped, wrongSum, len(db), nil},
	} {
		d := Delivery{Dest: t.TempDir() + "/out.db", Max: int64(c.max), SHA256: c.sum, ComparedLater: true}
		_, err := d.UnpackStream(t.Context(), bytes.NewReader(c.packed), int64(len(c.packed)))
		if got, _ := os.ReadFile(d.Dest); (err == nil) != (c.want != nil) || !bytes.Equal(got, c.want) {
			t.Errorf("%s: got %d bytes and %v, want %d bytes", name, len(got), err, len(c.want))
		}
	}
}
