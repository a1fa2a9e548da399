// Package logarchive stores whole logs as test data. The logs of one cluster repeat each other, so they share one
// compressed txtar, which `zstd -dc` shows.
package logarchive

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/klauspost/compress/zstd"
	"github.com/rogpeppe/go-internal/txtar"
)

// Write stores the logs, by their file names, as NAME.txtar.zst in a directory. The comment says how they were made.
func Write(dir, name, comment string, logs map[string]string) error {
	archive := txtar.Archive{Comment: []byte(comment + "\n")}
	for _, file := range slices.Sorted(maps.Keys(logs)) {
		archive.Files = append(archive.Files, txtar.File{Name: file, Data: []byte(logs[file])})
	}
	encoder, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedBestCompression), zstd.WithEncoderConcurrency(1))
	if err != nil {
		return fmt.Errorf("compressing %s: %w", name, err)
	}
	defer func() { _ = encoder.Close() }() // EncodeAll leaves nothing to flush.
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, name+".txtar.zst"), encoder.EncodeAll(txtar.Format(&archive), nil), 0o644)
}
