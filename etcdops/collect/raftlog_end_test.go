package collect

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/test/testkit"
)

// TestLogEndIsTheSameWithoutCmp: the script halves a WAL with cmp, or else with od.
func TestLogEndIsTheSameWithoutCmp(t *testing.T) {
	t.Parallel()
	const block = 64 << 10
	unusable := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(unusable, "cmp"), []byte("#!/bin/sh\nexit 1\n"), 0o700)) //nolint:gosec // A program.
	random := rand.New(rand.NewPCG(1, 2))                                                               //nolint:gosec // Seeded.
	for range 12 {
		size := (1+random.IntN(12))*block - random.IntN(2)*random.IntN(block)
		written := min(size, random.IntN(13)*block+random.IntN(3))
		dir := t.TempDir()
		content := append(bytes.Repeat([]byte{1}, written), make([]byte, size-written)...)
		testkit.Must(t, os.WriteFile(filepath.Join(dir, "0000000000000000-0000000000000000.wal"), content, 0o600))
		command, err := nodeops.Host{Facts: nodeops.NodeFacts{WAL: nodeops.DirFacts{Path: dir}}}.Restorer().LogEnd("", false)
		testkit.Must(t, err)
		run := func(path string) []byte {
			result, err := (&localConn{env: []string{"PATH=" + path}}).Run(t.Context(), command, remote.Streams{})
			testkit.Must(t, err, result.Check("node", command))
			return result.Stdout
		}
		if path := os.Getenv("PATH"); !bytes.Equal(run(path), run(unusable+":"+path)) {
			t.Errorf("%d of %d bytes are written, and cmp and od find different ends", written, size)
		}
	}
}
