package inventory

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
)

// FileName is the cluster file that is taken from the working directory.
const FileName = "novatui.yaml"

// ErrNotFound says that there is no cluster file in any of the places.
var ErrNotFound = errors.New("no cluster file")

// ErrSeveral says that the configuration folder holds more than one cluster file.
var ErrSeveral = errors.New("several cluster files")

// FindOptions say where to look. The zero value looks in the working directory
// and in the user's configuration folder.
type FindOptions struct {
	// Cluster is the value of --cluster; when given, nothing else counts.
	Cluster string
	// Dir stands for the working directory; empty is ".".
	Dir string
	// ConfigHome stands for the XDG configuration folder; empty means
	// $XDG_CONFIG_HOME or ~/.config, also on macOS.
	ConfigHome string
}

// FindError is why no cluster file was chosen. It wraps ErrNotFound or
// ErrSeveral.
type FindError struct {
	// Files are the candidates when there are several.
	Files []string
	Text  msg.Msg
	cause error
}

// Error is the English text.
func (e *FindError) Error() string { return msg.New("en").S(e.Text) }

// Message is the text for any language.
func (e *FindError) Message() msg.Msg { return e.Text }

// Unwrap is ErrNotFound or ErrSeveral.
func (e *FindError) Unwrap() error { return e.cause }

// Find chooses the cluster file: --cluster, else novatui.yaml in the working
// directory, else the only *.yaml of the configuration folder's
// novatui/clusters. The error is a *FindError.
func Find(o FindOptions) (string, error) {
	path, _, err := find(o)
	return path, err
}

// Open finds the cluster file and loads it. The one of the working directory, where anybody
// may have left it, counts only as the user's own; else the error is a *StrangerError.
func Open(o FindOptions) (Cluster, []Problem, error) {
	path, here, err := find(o)
	switch {
	case err != nil:
		return Cluster{}, nil, err
	case here:
		return LoadOwn(path, "")
	}
	return Load(path)
}

// find also tells whether the file was found in the working directory.
func find(o FindOptions) (path string, here bool, err error) {
	if o.Cluster != "" {
		return o.Cluster, false, nil // Load says what is wrong with it.
	}
	if path := filepath.Join(o.Dir, FileName); exists(path) || locked(path) {
		return path, true, nil
	}
	path, err = findInFolder(o)
	return path, false, err
}

// ListFiles returns the cluster files in the configuration folder, by their names. The error is a *FindError.
func ListFiles(configHome string) ([]string, error) {
	dir, err := clustersDir(configHome)
	if err != nil {
		// Without a home there is one place less to look in.
		return nil, notFound("~/.config/novatui/clusters")
	}
	var files []string
	for _, pattern := range []string{"*.yaml", "*.yml"} {
		found, _ := filepath.Glob(filepath.Join(escape(dir), pattern)) // The pattern is escaped.
		files = append(files, slices.DeleteFunc(found, func(f string) bool { return !exists(f) })...)
	}
	if slices.Sort(files); len(files) == 0 {
		return nil, notFound(dir)
	}
	return files, nil
}

// findInFolder looks in the configuration folder.
func findInFolder(o FindOptions) (string, error) {
	files, err := ListFiles(o.ConfigHome)
	if err != nil {
		return "", err
	}
	return chooseOnly(files)
}

func chooseOnly(files []string) (string, error) {
	if len(files) > 1 {
		return "", &FindError{Files: files, cause: ErrSeveral, Text: msg.M("inventory.several", "files", shownAll(files))}
	}
	return files[0], nil
}

// Resolve returns the file that the value of --cluster means: that file if it exists, or else the one in the configuration
// folder that has that name, or whose cluster has. The error is a *FindError, for a name that several have.
func Resolve(given, configHome string) (string, error) {
	if info, err := os.Stat(given); err == nil && !info.IsDir() || strings.ContainsRune(given, filepath.Separator) {
		return given, nil
	}
	files, _ := ListFiles(configHome) // Load says that the given file is missing.
	files = slices.DeleteFunc(files, func(file string) bool {
		c, _, err := Load(file)
		return filepath.Base(file) != given && (err != nil || c.Name != given)
	})
	if len(files) == 0 {
		return given, nil
	}
	return chooseOnly(files)
}

func notFound(dir string) error {
	return &FindError{cause: ErrNotFound, Text: msg.M("inventory.not-found", "file", FileName, "dir", shown(dir))}
}

func shownAll(files []string) []string {
	all := make([]string, len(files))
	for i, f := range files {
		all[i] = shown(f)
	}
	return all
}

func clustersDir(home string) (string, error) {
	if home == "" {
		home = os.Getenv("XDG_CONFIG_HOME")
	}
	// The XDG specification: a relative path is to be ignored.
	if !filepath.IsAbs(home) {
		user, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		home = filepath.Join(user, ".config")
	}
	return filepath.Join(home, "novatui", "clusters"), nil
}

func exists(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// locked reports whether a name is there and may not be followed: some systems forbid that for
// a link that somebody else has left in a folder of everybody.
func locked(path string) bool {
	_, errLink := os.Lstat(path)
	_, err := os.Stat(path)
	return errLink == nil && errors.Is(err, fs.ErrPermission)
}

// escape keeps characters of a folder's name from being read as a pattern.
func escape(dir string) string {
	var b []rune
	for _, r := range dir {
		if r == '*' || r == '?' || r == '[' || r == '\\' {
			b = append(b, '\\')
		}
		b = append(b, r)
	}
	return string(b)
}
