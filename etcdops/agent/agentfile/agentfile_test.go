package agentfile

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"debug/elf"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/test/testkit"
)

var must = testkit.Must

// writeExecutable writes the headers of a Linux executable.
func writeExecutable(t *testing.T, path, arch string, dynamic bool) string {
	t.Helper()
	machines := map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}
	header := elf.Header64{Type: uint16(elf.ET_EXEC), Machine: uint16(machines[arch]), Version: 1, Phoff: 64, Ehsize: 64, Phentsize: 56, Phnum: 1}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01")
	segment := elf.Prog64{Type: uint32(elf.PT_LOAD)}
	if dynamic {
		segment.Type = uint32(elf.PT_INTERP)
	}
	var content bytes.Buffer
	must(t, errors.Join(binary.Write(&content, binary.LittleEndian, header), binary.Write(&content, binary.LittleEndian, segment)))
	must(t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content.Bytes(), 0o755)))
	return path
}

func messageID(err error) string {
	var said msg.Error
	errors.As(err, &said)
	return said.Msg.ID
}

func TestFindPrefersTheInstalledAgent(t *testing.T) {
	for _, dir := range []string{"bin", "lib/novatui"} {
		prefix := t.TempDir()
		self := writeExecutable(t, filepath.Join(prefix, "bin/novatui"), runtime.GOARCH, false)
		for _, arch := range []string{"amd64", "arm64"} {
			want := writeExecutable(t, filepath.Join(prefix, dir, Name(arch)), arch, false)
			file, err := newFinder(self, self, nil).Find(t.Context(), arch, nil)
			if must(t, err); file.Path != want || file.Arch != arch {
				t.Errorf("found %s for %s, want %s", file.Path, file.Arch, want)
			}
		}
	}
}

func TestFindSkipsAnUnfitAgent(t *testing.T) {
	for name, place := range map[string]func(t *testing.T, path string){
		"absent":               func(*testing.T, string) {},
		"another architecture": func(t *testing.T, path string) { writeExecutable(t, path, "amd64", false) },
		"dynamically linked":   func(t *testing.T, path string) { writeExecutable(t, path, "arm64", true) },
		"a script":             func(t *testing.T, path string) { must(t, os.WriteFile(path, []byte("#!/bin/sh\n"), 0o755)) },
		"writable by all":      func(t *testing.T, path string) { must(t, os.Chmod(writeExecutable(t, path, "arm64", false), 0o777)) },
		"another user's": func(t *testing.T, path string) {
			if os.Chown(writeExecutable(t, path, "arm64", false), 4711, 4711) != nil {
				t.Skip("only root can give a file away")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			self := writeExecutable(t, filepath.Join(t.TempDir(), "novatui"), "amd64", true)
			place(t, filepath.Join(filepath.Dir(self), Name("arm64")))
			finder := newFinder(self, self, nil)
			checked := finder.Check("arm64")
			if _, err := finder.Find(t.Context(), "arm64", nil); messageID(err) != "program.no-agent" || messageID(checked) != "program.no-agent" {
				t.Errorf("Find: %v; Check: %v", err, checked)
			}
		})
	}
}

func TestFindFallsBackToAStaticSelf(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("novatui for another system cannot run on a node")
	}
	self := writeExecutable(t, filepath.Join(t.TempDir(), "novatui"), runtime.GOARCH, false)
	finder := newFinder(self, self, nil)
	if file, err := finder.Find(t.Context(), runtime.GOARCH, nil); err != nil || file != finder.Self {
		t.Errorf("found %v, %v", file, err)
	}
}

func TestFailedBuildIsReportedAndNotRepeated(t *testing.T) {
	t.Setenv("GOPROXY", "off")
	self := writeExecutable(t, filepath.Join(t.TempDir(), "novatui"), runtime.GOARCH, true)
	source := &moduleSource{module: debug.Module{Path: "example.com/novatui", Version: "v1.0.0", Sum: "h1:x"}, dir: t.TempDir()}
	finder, builds := newFinder(self, self, source), 0
	must(t, finder.Check("arm64"))
	for range 2 {
		if _, err := finder.Find(t.Context(), "arm64", func() { builds++ }); messageID(err) != "program.build-failed" {
			t.Errorf("Find: %v", err)
		}
	}
	if left, _ := os.ReadDir(source.dir); builds != 1 || len(left) > 0 || finder.Check("arm64") == nil {
		t.Errorf("%d builds left %v; Check: %v", builds, left, finder.Check("arm64"))
	}
}

func TestFileIsHashedAndCompressed(t *testing.T) {
	file := NewFile(writeExecutable(t, filepath.Join(t.TempDir(), "agent"), "amd64", false), "amd64")
	want, err := os.ReadFile(file.Path)
	must(t, err)
	sum := sha256.Sum256(want)
	if digest, err := file.Digest(); err != nil || digest != (Digest{int64(len(want)), hex.EncodeToString(sum[:])}) {
		t.Errorf("digest %+v, %v", digest, err)
	}
	compressed, err := file.Compress()
	must(t, err)
	z, err := gzip.NewReader(bytes.NewReader(compressed))
	must(t, err)
	if got, err := io.ReadAll(z); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%d bytes of %d came out, %v", len(got), len(want), err)
	}
	if _, err := NewFile(writeExecutable(t, file.Path, "amd64", true), "amd64").Digest(); messageID(err) != "program.dynamic" {
		t.Errorf("a dynamically linked file: %v", err)
	}
	if _, err := NewFile(file.Path+"x", "amd64").Digest(); messageID(err) != "program.unreadable" {
		t.Errorf("a missing file: %v", err)
	}
}
