// Package agentfile finds the agent's executable on the operator's machine, or builds it. Its errors are msg.Errors.
package agentfile

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/novatui/novatui/assets/msg"
)

// compressionLevel is within 3% of the best level's size, and far faster.
const compressionLevel = 6

// File is an executable that can be uploaded to nodes. It is read only when a node needs it.
type File struct {
	Path string
	// Arch is its CPU architecture, as Go calls it.
	Arch string
	// Digest fails for a dynamically linked file, because a node may have other libraries.
	Digest func() (Digest, error)
	// Compress returns the file in gzip format.
	Compress func() ([]byte, error)
}

// Digest identifies the content of a File.
type Digest struct {
	SizeBytes int64
	SHA256    string
}

// NewFile returns the File at a path.
func NewFile(path, arch string) *File {
	return &File{
		Path: path, Arch: arch,
		Digest:   sync.OnceValues(func() (Digest, error) { return digestFile(path) }),
		Compress: sync.OnceValues(func() ([]byte, error) { return compressFile(path) }),
	}
}

func unreadable(err error) error {
	return msg.Error{Msg: msg.M("program.unreadable", "error", err.Error())}
}

var archOf = map[elf.Machine]string{elf.EM_X86_64: "amd64", elf.EM_AARCH64: "arm64"}

// readHeader returns the architecture of a Linux executable, and whether it is dynamically linked.
func readHeader(path string) (arch string, dynamic bool) {
	f, err := elf.Open(path)
	if err != nil {
		return "", false
	}
	defer f.Close()
	return archOf[f.Machine], slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
}

func copyFile(to io.Writer, path string) (int64, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, unreadable(err)
	}
	defer f.Close()
	size, err := io.Copy(to, f)
	if err != nil {
		return 0, unreadable(err)
	}
	return size, nil
}

func digestFile(path string) (Digest, error) {
	if _, dynamic := readHeader(path); dynamic {
		return Digest{}, msg.Error{Msg: msg.M("program.dynamic")}
	}
	sum := sha256.New()
	size, err := copyFile(sum, path)
	return Digest{size, hex.EncodeToString(sum.Sum(nil))}, err
}

func compressFile(path string) ([]byte, error) {
	var compressed bytes.Buffer
	z, _ := gzip.NewWriterLevel(&compressed, compressionLevel) // The level is valid.
	if _, err := copyFile(z, path); err != nil {
		return nil, err
	}
	if err := z.Close(); err != nil {
		return nil, unreadable(err)
	}
	return compressed.Bytes(), nil
}
