package session

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestAtMost(t *testing.T) {
	var out bytes.Buffer
	w := &atMost{to: &out, left: 5}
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
