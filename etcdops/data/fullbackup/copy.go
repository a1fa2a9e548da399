package fullbackup

import (
	"errors"
	"fmt"
	"io"
	"os"
)

// CopyArchives puts private copies of the nodes' archives beside another snapshot, which makes that a full backup.
func (b Backup) CopyArchives(snapshot string) error {
	for _, n := range b.Nodes {
		if err := copyFile(n.Archive, NameArchive(snapshot, n.Name)); err != nil {
			return fmt.Errorf("copying the archive of %s: %w", n.Name, err)
		}
	}
	return nil
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = source.Close() }()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	return errors.Join(err, target.Sync(), target.Close())
}
