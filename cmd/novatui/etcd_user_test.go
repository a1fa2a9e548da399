package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestReadPasswordFile(t *testing.T) {
	for content, want := range map[string]string{
		"p w": "p w", " pw \n": " pw ", "pw\nnote\n": "pw", "\ufeffpw\r\n": "pw", "\xff\xfep\x00w\x00\r\x00\n\x00": "pw",
		"": "", "\npw": "", "p\x00\x00w": "",
	} {
		file := filepath.Join(t.TempDir(), "password")
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := readPasswordFile(t.Context(), file); got != want || (err == nil) != (want != "") {
			t.Errorf("%q: %q, %v", content, got, err)
		}
	}
}

func TestEtcdUserFlagTakesNoPassword(t *testing.T) {
	login := etcdLogin{user: "root:hunter2"}
	if login.read(t.Context(), nil) == nil {
		t.Error("a password on the command line was accepted")
	}
}
