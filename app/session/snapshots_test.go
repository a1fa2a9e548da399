package session

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/remote/download"
)

func TestAtMost(t *testing.T) {
	var out bytes.Buffer
	w := download.Limit(&out, 5, errTooMuch)
	if _, err := w.Write([]byte("12345")); err != nil {
		t.Error(err)
	}
	if _, err := w.Write([]byte("6")); !errors.Is(err, errTooMuch) || out.String() != "12345" {
		t.Errorf("got %v, %q", err, out.String())
	}
}

func TestFileName(t *testing.T) {
	for name, want := range map[string]string{
		"master-1.example": "master-1.example", "fe80::1%eth0": "fe80--1-eth0", "../../etc/x": "-..-etc-x", "a\x1b[2J\n": "a--2J-",
	} {
		if got := FileName(name); got != want || filepath.Base(got) != got {
			t.Errorf("%q becomes %q, want %q", name, got, want)
		}
	}
}

func TestIntoPlaceReplacesNothing(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"new", "old"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := IntoPlace(filepath.Join(dir, "new"), filepath.Join(dir, "old")); err == nil {
		t.Error("a file was replaced")
	}
	if text, err := os.ReadFile(filepath.Join(dir, "old")); err != nil || string(text) != "old" {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestSaveFileLeavesNoPart(t *testing.T) {
	invalid := errors.New("invalid")
	for name, c := range map[string]struct{ write, verify error }{
		"complete": {}, "short": {write: io.ErrUnexpectedEOF}, "cancelled": {write: context.Canceled}, "rejected": {verify: invalid},
	} {
		path := filepath.Join(t.TempDir(), "snapshot.db")
		err := SaveFile(path, "a snapshot", func(part *os.File) error {
			_, err := part.WriteString("data")
			return cmp.Or(err, c.write)
		}, func(string) error { return c.verify })
		if want := cmp.Or(c.write, c.verify); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", name, err, want)
		}
		entries, _ := os.ReadDir(filepath.Dir(path))
		info, statErr := os.Stat(path)
		switch {
		case err != nil && len(entries) > 0:
			t.Errorf("%s: %v is left", name, entries)
		case err == nil && (len(entries) != 1 || statErr != nil || info.Mode().Perm() != 0o600 || info.Size() != 4):
			t.Errorf("%s: got %v, %v; want one private file of 4 bytes", name, entries, statErr)
		}
	}
}
