package past

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	block = 4096
	// usedAtMost is more than a seed writes to a file. The rest of a WAL's 64 MB is only allocated.
	usedAtMost = 4 << 20
)

// readUsed returns a file without the zeros at its end.
func readUsed(path string) ([]byte, error) {
	f, err := os.Open(path) //nolint:gosec // The lab's own file.
	if err != nil {
		return nil, err
	}
	defer f.Close()
	used, err := io.ReadAll(io.LimitReader(f, usedAtMost))
	return bytes.TrimRight(used, "\x00"), err
}

func overwrite(path string, offset int, with []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY, 0) //nolint:gosec // The lab's own file.
	if err != nil {
		return err
	}
	_, err = f.WriteAt(with, int64(offset))
	return errors.Join(err, f.Close())
}

// findLastSegment returns the last WAL file below a directory.
func findLastSegment(dir string) (last string, err error) {
	err = filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".wal") {
			last = path
		}
		return err
	})
	if err == nil && last == "" {
		err = fmt.Errorf("no WAL below %s", dir)
	}
	return last, err
}

// damageWAL spoils the last segment below a directory within its last few dozen writes, at the border of a block.
func damageWAL(d dice, dir string, how way) error {
	path, err := findLastSegment(dir)
	if err != nil {
		return err
	}
	used, err := readUsed(path)
	if err != nil {
		return err
	}
	at := max(len(used)-(1+d.IntN(5))*block, len(used)/2)
	if at > block {
		at -= at % block
	}
	switch how { //nolint:exhaustive // The others are not of a WAL.
	case truncated:
		return os.Truncate(path, int64(at))
	case zeroedTail:
		return overwrite(path, at, make([]byte, len(used)-at))
	}
	return overwrite(path, at, make([]byte, min(block, len(used)-at)))
}

// damageDatabase spoils whole pages, and always those without which etcd does not start.
func damageDatabase(d dice, path string, how way) error {
	used, err := readUsed(path)
	if err != nil {
		return err
	}
	size := os.Getpagesize()
	garbage := make([]byte, 2*size)
	if how == entireFile {
		garbage = make([]byte, len(used))
	}
	for i := range garbage {
		garbage[i] = byte(d.Uint32()) //nolint:gosec // Any byte will do.
	}
	err = overwrite(path, 0, garbage)
	if how == somePages {
		for range 1 + d.IntN(6) {
			err = errors.Join(err, overwrite(path, d.IntN(len(used)/size)*size, make([]byte, size)))
		}
	}
	return err
}

// archived matches the segments of a WAL archive, and not those that a follower is still staging.
var archived = regexp.MustCompile(`/\d+/\d+-[0-9a-f]+/[^/]+\.wal$`)

// requireText fails unless a file, or a segment of the archive in a directory, contains a text.
func requireText(root, text string) error {
	found := false
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || found || path != root && !archived.MatchString(path) {
			return err
		}
		used, err := readUsed(path)
		found = bytes.Contains(used, []byte(text))
		return err
	})
	if found {
		return nil
	}
	return errors.Join(fmt.Errorf("%s lacks the last write", root), err)
}
