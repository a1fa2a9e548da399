package history

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
)

func gzipped(t testing.TB, b []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	if _, err := w.Write(b); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func zstandard(t testing.TB, b []byte) []byte {
	t.Helper()
	w, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	return w.EncodeAll(b, nil)
}

// entry is a file of an archive.
type entry struct {
	name    string
	content []byte
}

func tarred(t testing.TB, files ...entry) []byte {
	t.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, f := range files {
		h := &tar.Header{Name: f.name, Size: int64(len(f.content)), Mode: 0o600, Typeflag: tar.TypeReg}
		if strings.HasSuffix(f.name, "/") {
			h.Typeflag = tar.TypeDir
		}
		if err := w.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write(f.content); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return gzipped(t, out.Bytes())
}

func zipped(t testing.TB, files ...entry) []byte {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for _, f := range files {
		to, err := w.Create(f.name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := to.Write(f.content); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// TestScratchIsCleared: what a killed look left is deleted by the next one, unless another one
// still works there.
func TestScratchIsCleared(t *testing.T) {
	root := t.TempDir()
	lay(t, root+ScratchDir+"/unpacked-1", []byte("x"))
	lay(t, root+ScratchDir+"/somebody's", []byte("x"))
	first, err := openScratch(root)
	if err != nil {
		t.Fatal(err)
	}
	f, err := first.file()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if info, err := f.Stat(); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("%v %v", info.Mode(), err)
	}
	second, err := openScratch(root)
	if err != nil {
		t.Fatal(err)
	}
	second.close()
	names := func() (all []string) {
		files, _ := os.ReadDir(root + ScratchDir)
		for _, f := range files {
			all = append(all, f.Name())
		}
		return all
	}
	if got := names(); len(got) != 2 || !slices.Contains(got, filepath.Base(f.Name())) {
		t.Errorf("while the first one works: %v", got)
	}
	first.close()
	if got := names(); len(got) != 1 || got[0] != "somebody's" {
		t.Errorf("afterwards: %v", got)
	}
}
