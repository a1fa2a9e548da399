package nodeops

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/script"
)

// Limits on an archive, which apply whatever the node reports. The certificates and config of a control-plane node
// amount to a few hundred files and a few megabytes.
const (
	archiveTimeout = 10 * time.Minute
	// MaxArchive is the maximum size of a compressed archive, in bytes.
	MaxArchive      = 256 << 20
	maxArchivePlain = 1 << 30
	maxArchiveFiles = 20000
)

// Archive writes an archive of the control-plane node's state outside etcd, including private keys, to standard output,
// and a list of its contents to standard error; see ParseArchived.
func (h Host) Archive() remote.Command {
	name, unit, paths := "archive.sh", h.Unit(), h.listEtcdFiles()
	switch traits := h.Facts.Platform.Traits(); {
	case traits.Distro != nil:
		required, optional := traits.Distro.ListBackupPaths(h.Facts.Distro)
		name, unit = "archive-distro.sh", h.Facts.Distro.Unit
		paths = slices.Concat(selectPaths(required), []string{"--optional"}, selectPaths(append(optional, h.Facts.KeyFile)))
	case traits.Pods:
		unit = ""
	}
	c := script.Command(name, remote.Read, archiveTimeout, msg.M("command.archive"), append([]string{h.Facts.Root, unit}, paths...)...)
	c.MaxOutput = 4 << 20 // a line for each file
	c.Quiet = true
	return c
}

// listEtcdFiles returns the paths of etcd's config files, certificates and keys on the node.
func (h Host) listEtcdFiles() []string {
	var files []string
	if h.Facts.Env.Exists {
		files = append(files, h.Facts.Env.Path)
	}
	for _, from := range h.Facts.Env.From { // which may be a configuration file
		files = append(files, from)
	}
	for _, c := range h.Facts.Certs {
		files = append(files, c.Path, c.Key)
	}
	for _, a := range h.Facts.Authorities {
		files = append(files, a.Key, a.CA)
	}
	return selectPaths(files)
}

// selectPaths returns the distinct absolute paths. A path may be empty, or relative to a working directory.
func selectPaths(files []string) []string {
	files = slices.DeleteFunc(files, func(f string) bool { return script.CheckPath(f) != nil })
	slices.Sort(files)
	return slices.Compact(files)
}

// Archived lists the contents of an archive, as reported by the node.
type Archived struct {
	Files  []string // as named in the archive: "etc/kubernetes/admin.conf"
	Dirs   []string // their parent directories, other than those of the operating system
	Absent []string // expected on the node, but missing
	// Ignored are processes that merely share a component's name: "kubelet[4711]". Their arguments select no files.
	Ignored []string
	// StarVault is set if StarVault runs on the node. It stores its own data, which is not in the archive.
	StarVault bool
}

// ParseArchived parses the standard error of Archive. It skips lines that it does not recognize.
func ParseArchived(out []byte) Archived {
	var a Archived
	for line := range strings.Lines(string(out)) {
		switch what, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "="); what {
		case "file":
			a.Files = append(a.Files, value)
		case "dir":
			a.Dirs = append(a.Dirs, value)
		case "ignored":
			a.Ignored = append(a.Ignored, remote.OneLine(value))
		case "absent":
			a.Absent = append(a.Absent, remote.OneLine(value))
		case "starvault":
			a.StarVault = true
		}
	}
	return a
}

// CheckArchive reads an archive to its end. It returns an error unless the archive holds exactly the files that the
// node listed, has no name that escapes the extraction directory, and stays within the limits.
func (a Archived) CheckArchive(from io.Reader) error {
	plain, err := gzip.NewReader(from)
	if err != nil {
		return fmt.Errorf("unpacking: %w", err)
	}
	limited := &io.LimitedReader{R: plain, N: maxArchivePlain}
	missing := a.entryNames()
	r := tar.NewReader(limited)
	for n := 0; ; n++ {
		h, err := r.Next()
		switch {
		case limited.N <= 0 || n > maxArchiveFiles:
			return errors.New("too large for the files of a control-plane node")
		case errors.Is(err, io.EOF):
			// Read past the last file, because the gzip checksum comes at the end.
			if _, err := io.Copy(io.Discard, limited); err != nil {
				return fmt.Errorf("reading its end: %w", err)
			}
			return checkNoneMissing(missing)
		case err != nil:
			return fmt.Errorf("reading its list of files: %w", err)
		case !missing[h.Name] || !isLocalName(strings.TrimSuffix(h.Name, "/")):
			return fmt.Errorf("entry %q is unexpected or duplicated", remote.OneLine(h.Name))
		case !hasExpectedType(h):
			return fmt.Errorf("entry %q is not a regular file", remote.OneLine(h.Name))
		}
		delete(missing, h.Name)
		if _, err := io.Copy(io.Discard, r); err != nil { //nolint:gosec // r reads through limited.
			return fmt.Errorf("reading entry %q: %w", remote.OneLine(h.Name), err)
		}
	}
}

// entryNames returns the names that the archive must have. In tar, a directory's name ends with a slash.
func (a Archived) entryNames() map[string]bool {
	names := map[string]bool{}
	for _, f := range a.Files {
		names[f] = true
	}
	for _, d := range a.Dirs {
		names[d+"/"] = true
	}
	return names
}

// hasExpectedType reports whether an entry is a directory where its name says so, and otherwise a file or a link.
func hasExpectedType(h *tar.Header) bool {
	if strings.HasSuffix(h.Name, "/") {
		return h.Typeflag == tar.TypeDir
	}
	return slices.Contains([]byte{tar.TypeReg, tar.TypeSymlink, tar.TypeLink}, h.Typeflag)
}

func checkNoneMissing(missing map[string]bool) error {
	for name := range missing {
		return fmt.Errorf("entry %q is missing", remote.OneLine(name))
	}
	return nil
}

// isLocalName reports whether an archive entry's name stays within the extraction directory.
func isLocalName(name string) bool {
	return name != "" && !path.IsAbs(name) && path.Clean(name) == name && name != ".." && !strings.HasPrefix(name, "../") &&
		!strings.ContainsFunc(name, unicode.IsControl)
}
