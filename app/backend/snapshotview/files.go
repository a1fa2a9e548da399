package snapshotview

import (
	"context"
	"time"
)

// Files lets the operator pick a backup on this machine.
type Files interface {
	// ListDirectory returns the subdirectories by name, and then the files, newest first.
	ListDirectory(ctx context.Context, dir string) ([]Entry, error)
}

// Entry is a file or a directory. A symlink counts as its target.
type Entry struct {
	Name     string
	IsDir    bool
	Size     int64
	Modified time.Time
}
