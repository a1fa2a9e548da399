package output

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/assets/msg"
)

// CheckAbsent returns a usage error if something exists at path.
func CheckAbsent(path string) error {
	if _, err := os.Lstat(path); err == nil {
		return newExistsError(path)
	}
	return nil
}

func newExistsError(path string) error {
	return clierr.Usage(msg.M("init.exists", "path", path), msg.M("init.hint.exists"))
}

// CreateFile writes a new file that only its owner can read. It replaces nothing.
func CreateFile(path, content string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	switch {
	case errors.Is(err, os.ErrExist):
		return newExistsError(path)
	case errors.Is(err, os.ErrNotExist):
		return clierr.Usage(msg.M("usage.out-no-folder", "path", filepath.Dir(path)), msg.M("usage.hint.out-no-folder"))
	case err != nil:
		return clierr.BadFile(err, msg.M("usage.hint.writable"))
	}
	_, err = file.WriteString(content)
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("writing the cluster file: %w", err)
	}
	return nil
}

// WriteText writes a text. An error names it as what.
func WriteText(w io.Writer, what, text string) error {
	if _, err := io.WriteString(w, text); err != nil {
		return fmt.Errorf("writing %s: %w", what, err)
	}
	return nil
}
