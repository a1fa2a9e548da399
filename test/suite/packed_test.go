package suite_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/novatui/novatui/app/practice/lab/etcdnode"
	"github.com/novatui/novatui/test/suite"
	"github.com/novatui/novatui/test/testkit/labtest"
)

// TestRestoreFromPackedCopies: whatever a copy is packed in, and whatever it is called, everybody's
// data are back from it. In one case a node cannot run novatui's own program, and uses its own tools.
func TestRestoreFromPackedCopies(t *testing.T) {
	labtest.OnlyMore(t)
	t.Parallel()
	for _, c := range []struct {
		name, file string
		pack       func(io.Writer) (io.WriteCloser, error)
		cannot     bool
	}{
		{"K3s", "srv/k3s/on-demand-node-1-1700000000", func(to io.Writer) (io.WriteCloser, error) {
			z := zip.NewWriter(to)
			w, err := z.Create("on-demand-node-1-1700000000")
			return zipped{w, z}, err
		}, false},
		{"zstd", "srv/etcd-2026-12-22_06:00:00/snapshot.zst", func(to io.Writer) (io.WriteCloser, error) { return zstd.NewWriter(to) }, false},
		{"gzip", "srv/snapshot.db.gz", func(to io.Writer) (io.WriteCloser, error) { return gzip.NewWriter(to), nil }, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !c.cannot { // they differ from every other restore only in the reading, which etcdops/data/etcddb tests
				labtest.OnlyFull(t)
			}
			t.Parallel()
			w := quick(t)
			lost := named(t, "lose-all")
			before := lost.Break(t, w)
			archive, _, err := w.Snapshot(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			_, from, _ := strings.Cut(archive, ":")
			file := filepath.Join(w.dir, w.nodes[0], c.file)
			var packed bytes.Buffer
			to, err := c.pack(&packed)
			if err != nil {
				t.Fatal(err)
			}
			plain := filepath.Join(t.TempDir(), "plain.db")
			unpackErr := etcdnode.UnpackSnapshot(from, plain)
			content, readErr := os.ReadFile(plain)
			_, err = to.Write(content)
			if err := errors.Join(unpackErr, readErr, err, to.Close(), os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, packed.Bytes(), 0o600)); err != nil {
				t.Fatal(err)
			}
			if c.cannot {
				if err := os.Remove(filepath.Join(w.dir, w.nodes[1], "usr/lib/novatui/novatui")); err != nil {
					t.Fatal(err)
				}
			}
			plan := filepath.Join(t.TempDir(), "plan.json")
			if a := w.Novatui(t.Context(), nil, "plan", "restore", "--snapshot", w.nodes[0]+":"+file, "--out", plan); a.Exit != 0 {
				t.Fatalf("exit %d\n%s\n%s", a.Exit, a.Stdout, a.Stderr)
			}
			suite.Apply(t, w, nil, plan)
			lost.Proved(t, w, before)
		})
	}
}

// zipped is the only file of a zip archive.
type zipped struct {
	io.Writer
	archive *zip.Writer
}

func (z zipped) Close() error { return z.archive.Close() }
