package snapshotbrowser

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/novatui/novatui/app/backend/snapshotview"
)

var _ snapshotview.Files = (*Browser)(nil)

// ListDirectory implements snapshotview.Files. It leaves out what is neither a regular file nor a directory.
func (b *Browser) ListDirectory(ctx context.Context, dir string) ([]snapshotview.Entry, error) {
	names, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var dirs, files []snapshotview.Entry
	for _, name := range names {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if name.IsDir() { // It may be the mount point of a share that does not respond.
			dirs = append(dirs, snapshotview.Entry{Name: name.Name(), IsDir: true})
			continue
		}
		switch info, err := os.Stat(filepath.Join(dir, name.Name())); {
		case err != nil: // a broken link
		case info.IsDir():
			dirs = append(dirs, snapshotview.Entry{Name: name.Name(), IsDir: true})
		case info.Mode().IsRegular():
			files = append(files, snapshotview.Entry{Name: name.Name(), Size: info.Size(), Modified: info.ModTime()})
		}
	}
	slices.SortFunc(files, func(a, b snapshotview.Entry) int {
		return cmp.Or(b.Modified.Compare(a.Modified), cmp.Compare(a.Name, b.Name))
	})
	return append(dirs, files...), nil
}
