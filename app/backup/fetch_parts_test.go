//go:build unix

package backup

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/app/backup/kopia"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
)

// replayKopia answers from the files beside it: neither Debian nor conda-forge has kopia.
const replayKopia = `#!/bin/sh
case $1 in snapshot) exec cat "${0%/*}/list" ;; show) exec cat "${0%/*}/$2" ;; esac
`

// openReplay returns a repository with one backup for each map of files, a minute apart. A nil map is unreadable.
func openReplay(t *testing.T, backups ...map[string][]byte) *kopia.Repository {
	dir, objects := t.TempDir(), 0
	write := func(name string, content []byte) string {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o700); err != nil {
			t.Fatal(err)
		}
		return name
	}
	store := func(content []byte) string {
		objects++
		return write(fmt.Sprintf("k%032d", objects), content)
	}
	encode := func(v any) []byte { text, _ := json.Marshal(v); return text }
	var list []any
	for i, files := range backups {
		var entries []any
		for name, content := range files {
			entries = append(entries, map[string]any{"name": name, "type": "f", "size": len(content), "obj": store(content)})
		}
		root := strings.Repeat("f", 32)
		if files != nil {
			root = store(encode(map[string]any{"entries": entries}))
		}
		list = append(list, map[string]any{"startTime": time.Date(2024, 6, 11, 11, 16+i, 0, 0, time.UTC), "rootEntry": map[string]any{"type": "d", "obj": root}})
	}
	write("list", encode(list))
	r, err := kopia.Open(t.Context(), filepath.Join(dir, write("kopia", []byte(replayKopia))), os.Environ(), kopia.Place{Repository: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r
}

func TestFetchPartsOfAllNodes(t *testing.T) {
	const etcd, vault = "etcd_snapshot_2024-06-11_111549.db", "starvault_snapshot_nova-v6.0.1_2024-06-11_111549.db"
	const m1, m2 = "m1_kuberestores_2024-06-11_111549.tar.gz", "m2_kuberestores_2024-06-11_111555.tar.gz"
	archive, err := os.ReadFile("../starvault/vaultsnapshot/testdata/vault-1.19.0.snap") // It serves as any .tar.gz too.
	if err != nil {
		t.Fatal(err)
	}
	type files = map[string][]byte
	for phrase, c := range map[string]struct {
		first, second files
		want          []string
	}{
		"Node archives: 2. StarVault snapshot: verified": {files{m2: archive}, files{etcd: nil, m1: archive, vault: archive}, []string{m1, m2, vault}},
		"snapshot is truncated":                          {files{m2: archive}, files{etcd: nil, m1: archive, vault: archive[:5000]}, []string{m1, m2}},
		m2 + " was not fetched":                          {files{m2: archive[:len(archive)-4]}, files{etcd: nil, m1: archive, vault: archive}, []string{m1, vault}},
		"lists 2 members":                                {files{}, files{etcd: nil, m1: archive, vault: archive}, []string{m1, vault}},
		"cannot be read":                                 {nil, files{etcd: nil, m1: archive, vault: archive}, []string{m1, vault}},
	} {
		var printed bytes.Buffer
		dir := t.TempDir()
		scan := Scan{Repository: openReplay(t, c.first, c.second), Client: Client{Console: output.Console{Stdout: &printed, Stderr: &printed, Printer: msg.New("en")}}}
		err := scan.each(t.Context(), func(s kopia.Snapshot) (bool, error) { return true, scan.fetchParts(t.Context(), s, 2, dir) })
		entries, _ := os.ReadDir(dir)
		var got []string
		for _, e := range entries {
			got = append(got, e.Name())
		}
		said := strings.Contains(strings.Join(strings.Fields(printed.String()), " "), phrase)
		if !said || !slices.Equal(got, c.want) || errors.Is(err, errPartsMissing) != (len(c.want) < 3) {
			t.Errorf("%s: %q, %v\n%s", phrase, got, err, &printed)
		}
	}
}
