package session

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/planning"
)

func TestOnlyIntermediateFilesAreDeleted(t *testing.T) {
	const (
		snapshot, archive = "rescued_prod_2026-01-01_000000_41.db", "master_files_rescued_prod_2026-01-01_000000_41_m1.tar.gz"
		report, neighbour = "rescued_prod_2026-01-01_000000_41.tsv", "master_files_rescued_prod_2026-01-01_000000_413_m1.tar.gz"
	)
	claim := func(d StateDir, path string, rescue *planning.Rescue) error {
		return d.claimSource(planning.Request{Snapshots: []planning.SnapshotRef{{Node: etcdops.LocalNode, Path: path}}, Rescue: rescue})
	}
	expire := func(after time.Duration) func(StateDir, string) error {
		return func(d StateDir, _ string) error { return d.expireIntermediates(time.Now().Add(after)) }
	}
	events := map[string]func(d StateDir, path string) error{
		"planned":     func(d StateDir, path string) error { return claim(d, path, &planning.Rescue{}) },
		"named":       func(d StateDir, path string) error { return claim(d, path, nil) },
		"overwritten": func(_ StateDir, path string) error { return os.WriteFile(path, []byte("a backup"), 0o600) },
		"discarded":   StateDir.DiscardIntermediate,
		"71h":         expire(71 * time.Hour),
		"73h":         expire(73 * time.Hour),
	}
	for story, deleted := range map[string]bool{
		"planned 71h": false, "planned 73h": true, "planned discarded": true, "discarded": true,
		"73h": false, "named 73h": false, "planned named 73h": false, "planned named planned discarded 73h": false,
		"planned overwritten 73h": false,
	} {
		for _, inSaved := range []bool{true, false} {
			d, dir := StateDir(t.TempDir()), t.TempDir()
			if inSaved {
				dir = d.Saved()
			}
			want := map[string]bool{snapshot: deleted && inSaved, report: false, neighbour: false}
			want[archive], want[snapshot+".inexact.json"] = want[snapshot], want[snapshot]
			err := os.MkdirAll(d.Saved(), 0o700)
			for name := range want {
				err = errors.Join(err, os.WriteFile(filepath.Join(dir, name), nil, 0o600))
			}
			for event := range strings.FieldsSeq(story) {
				err = errors.Join(err, events[event](d, filepath.Join(dir, snapshot)))
			}
			if err != nil {
				t.Fatal(err)
			}
			for name, gone := range want {
				if isMissing(filepath.Join(dir, name)) != gone {
					t.Errorf("%s, in the state directory: %t: %s is deleted: %t", story, inSaved, name, !gone)
				}
			}
		}
	}
}
