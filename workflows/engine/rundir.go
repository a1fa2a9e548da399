package engine

import (
	"fmt"
	"os"
	"path/filepath"
)

// SaveFile writes a file that only the operator can read into the run's directory.
func (x *Exec) SaveFile(name string, content []byte) error {
	if x.run == nil {
		return errExecOver
	}
	if !isFileName(name) {
		return fmt.Errorf("saving %q: %w", name, os.ErrInvalid)
	}
	return WriteFile(filepath.Join(x.run.dir, name), content)
}

// ListRunIDs returns the names in a directory of runs, without reading any.
func ListRunIDs(dir string) (ids []string) {
	entries, _ := os.ReadDir(dir) // It is missing before the first run.
	for _, entry := range entries {
		if entry.IsDir() {
			ids = append(ids, entry.Name())
		}
	}
	return ids
}
