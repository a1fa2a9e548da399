package backupfile

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"testing"

	"github.com/mholt/archives"

	"github.com/novatui/novatui/test/testkit"
)

func TestBrokenZipEntryIsNamed(t *testing.T) {
	pack := func(method uint16, declaredSize uint64) []byte {
		var archive bytes.Buffer
		w := zip.NewWriter(&archive)
		entry, err := w.CreateRaw(&zip.FileHeader{Name: "db", Method: method, CompressedSize64: 64, UncompressedSize64: declaredSize})
		testkit.Must(t, err)
		_, err = entry.Write(bytes.Repeat([]byte{1}, 64))
		testkit.Must(t, errors.Join(err, w.Close()))
		return archive.Bytes()
	}
	_, err := findPacking(t, pack(archives.ZipMethodXz, 64))
	if unreadable, ok := errors.AsType[*UnreadableError](err); !ok || unreadable.Cause != CauseZipMethod {
		t.Errorf("a corrupt entry in xz: %v", err)
	}
	if _, err := findPacking(t, pack(zip.Store, 10)); !errors.Is(err, ErrCorrupt) {
		t.Errorf("an entry that is longer than its header says: %v", err)
	}
}

func TestEncryptedZipWithASymlinkAsksForItsPassword(t *testing.T) {
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for _, mode := range []fs.FileMode{fs.ModeSymlink, 0o600} {
		header := &zip.FileHeader{Name: mode.String(), Method: zip.Deflate, Flags: zipEncrypted, CompressedSize64: 64, UncompressedSize64: 64}
		header.SetMode(mode)
		entry, err := w.CreateRaw(header)
		testkit.Must(t, err)
		_, err = entry.Write(bytes.Repeat([]byte{0xff}, 64))
		testkit.Must(t, err)
	}
	testkit.Must(t, w.Close())
	_, err := findPacking(t, archive.Bytes())
	if unreadable, ok := errors.AsType[*UnreadableError](err); !ok || unreadable.Cause != CauseZipPassword {
		t.Errorf("got %v", err)
	}
}
