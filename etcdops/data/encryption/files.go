package encryption

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/internal/text/textfile"
)

const (
	// maxConfigBytes is far more than any configuration has.
	maxConfigBytes = 1 << 20
	// maxArchiveBytes leaves snapshots out of the search of a directory: a node's files are some hundred kB.
	maxArchiveBytes = 64 << 20
	maxDirEntries   = 20_000
	// SearchTimeout bounds a search. The likeliest files come first.
	SearchTimeout = 20 * time.Second
)

// Location is where a configuration is.
type Location struct {
	// Node is empty for the operator's machine.
	Node string `json:"node,omitempty"`
	Path string `json:"path,omitempty"`
	// Member is its name in the archive at Path, and Packing is as in etcddb.Copy.
	Member  string `json:"member,omitempty"`
	Packing string `json:"packing,omitempty"`
}

// String returns [NODE:]PATH[#MEMBER].
func (l Location) String() string {
	name := nodepath.Join(l.Node, l.Path)
	if l.Member != "" {
		name += "#" + l.Member
	}
	return name
}

// Places are where one machine is searched for configurations, plain or in archives. Content decides, not the name.
type Places struct {
	// Files are read first.
	Files []string
	// Snapshot is FILE or ARCHIVE#MEMBER. Its directory is searched, the other parts of its backup first, and then the
	// file itself.
	Snapshot string
	Dirs     []string
}

// Search yields the valid configurations. It skips what it cannot read: its callers claim nothing from an absence.
func (p Places) Search(ctx context.Context) iter.Seq2[Location, Config] {
	return func(yield func(Location, Config) bool) {
		ctx, cancel := context.WithTimeout(ctx, SearchTimeout)
		defer cancel()
		for _, path := range p.listFiles() {
			found, _ := readFile(ctx, path)
			for _, f := range found {
				if !yield(f.Location, f.Config) {
					return
				}
			}
			if ctx.Err() != nil {
				return
			}
		}
	}
}

func (p Places) listFiles() []string {
	type candidate struct {
		path     string
		modified time.Time
		// rank is 0 for a part of the snapshot's own backup.
		rank int
	}
	if p.Snapshot != "" {
		p.Snapshot = locateFile(p.Snapshot)
		p.Dirs = append(slices.Clone(p.Dirs), filepath.Dir(p.Snapshot))
	}
	var candidates []candidate
	for _, dir := range slices.Compact(slices.Sorted(slices.Values(p.Dirs))) {
		for _, name := range listNames(dir) {
			c := candidate{path: filepath.Join(dir, name), rank: 1}
			info, err := os.Stat(c.path)
			if err != nil || !info.Mode().IsRegular() || info.Size() > maxArchiveBytes {
				continue
			}
			if _, _, isPart := etcddb.MatchPart(p.Snapshot, name); isPart {
				c.rank = 0
			}
			c.modified = info.ModTime()
			candidates = append(candidates, c)
		}
	}
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(a.rank-b.rank, b.modified.Compare(a.modified), strings.Compare(a.path, b.path))
	})
	paths := slices.Clone(p.Files)
	for _, c := range candidates {
		paths = append(paths, c.path)
	}
	if p.Snapshot != "" && !slices.Contains(paths, p.Snapshot) { // last, because it may unpack to gigabytes
		paths = append(paths, p.Snapshot)
	}
	return paths
}

// locateFile returns the absolute path of a snapshot's file, without the member of an archive.
func locateFile(snapshot string) string {
	if _, err := os.Lstat(snapshot); err != nil {
		snapshot, _, _ = strings.Cut(snapshot, "#")
	}
	absolute, _ := filepath.Abs(snapshot) // without a working directory, a relative path leads nowhere either
	return cmp.Or(absolute, snapshot)
}

func listNames(dir string) []string {
	d, err := os.OpenFile(dir, os.O_RDONLY|syscall.O_DIRECTORY, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = d.Close() }()
	names, _ := d.Readdirnames(maxDirEntries) // what was read until an error counts
	return names
}

// locatedConfig is a configuration and where it was found.
type locatedConfig struct {
	Location
	Config
	text []byte
}

// readFile returns the valid configurations in a file of any form that backupfile reads.
func readFile(ctx context.Context, path string) (found []locatedConfig, err error) {
	file, size, err := openRegular(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	return readArchive(ctx, path, file, size)
}

func readArchive(ctx context.Context, path string, file io.ReaderAt, size int64) (found []locatedConfig, err error) {
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return nil, err
	}
	var invalid error
	mentionsKind := func(head []byte) bool { return bytes.Contains(textfile.Decode(head), []byte(configKind)) }
	err = backupfile.Walk(ctx, file, size, backupfile.Options{Limits: limits, Match: mentionsKind}, func(entry backupfile.Database) error {
		var text bytes.Buffer
		config, err := parseStream(io.TeeReader(entry, &text))
		if err == nil {
			found = append(found, locatedConfig{Location{Path: path, Member: entry.Name, Packing: entry.Packing}, config, text.Bytes()})
		}
		invalid = cmp.Or(invalid, err)
		return nil
	})
	if errors.Is(err, backupfile.ErrNoDatabase) {
		err = errors.New("the archive has no EncryptionConfiguration")
	}
	return found, cmp.Or(err, invalid)
}

// openRegular opens a file without waiting for the writer of a pipe.
func openRegular(path string) (*os.File, int64, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err == nil && !info.Mode().IsRegular() {
		err = &fs.PathError{Op: "read", Path: path, Err: errors.New("not a regular file")}
	}
	if err != nil {
		return nil, 0, errors.Join(err, file.Close())
	}
	return file, info.Size(), nil
}

// readConfig reads a plain file, as an API server does.
func readConfig(path string) (Config, error) {
	file, _, err := openRegular(path)
	if err != nil {
		return Config{}, err
	}
	defer func() { _ = file.Close() }()
	return parseStream(file)
}

func parseStream(r io.Reader) (Config, error) {
	text, err := io.ReadAll(io.LimitReader(r, maxConfigBytes+1))
	if err != nil {
		return Config{}, err
	}
	if len(text) > maxConfigBytes {
		return Config{}, fmt.Errorf("%w: it is larger than 1 MiB", ErrInvalid)
	}
	return Parse(text)
}

// Load returns the configurations in a file that the user has named: a configuration, or an archive with some. It may
// be a pipe, so that a key from a password manager need not touch the disk.
func Load(ctx context.Context, path string) ([]Config, error) {
	content, err := ctxio.ReadAtMost(ctx, path, maxArchiveBytes+1)
	switch {
	case err != nil:
		return nil, err
	case len(content) > maxArchiveBytes:
		return nil, fmt.Errorf("it is larger than %d MiB", maxArchiveBytes>>20)
	case !backupfile.IsPacked(bytes.NewReader(content)):
		config, err := parseStream(bytes.NewReader(content))
		if err != nil { // An API server's own file gets no such second try.
			config, err = parseOtherForm(content)
		}
		return []Config{config}, err
	}
	found, err := readArchive(ctx, path, bytes.NewReader(content), int64(len(content)))
	if len(found) == 0 {
		return nil, err
	}
	configs := make([]Config, len(found))
	for i, f := range found {
		configs[i] = f.Config
	}
	return configs, nil
}

// parseOtherForm reads a configuration that was copied from a chat, has comments in a legacy encoding, or is still in
// the Secret in which OpenShift keeps it.
func parseOtherForm(content []byte) (Config, error) {
	text, err := textfile.Read(content)
	if err != nil {
		return Config{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	text = bytes.ToValidUTF8(text, []byte("?"))
	if bytes.HasPrefix(text, []byte("$ANSIBLE_VAULT;")) {
		return Config{}, fmt.Errorf("%w: it is encrypted with Ansible Vault; pass the output of ansible-vault view", ErrInvalid)
	}
	var secret struct {
		Kind string
		Data map[string]string
	}
	if len(text) <= maxConfigBytes && yaml.Unmarshal(text, &secret) == nil && secret.Kind == "Secret" {
		if text, err = base64.StdEncoding.DecodeString(secret.Data["encryption-config"]); err != nil || len(text) == 0 {
			return Config{}, fmt.Errorf("%w: it is a Secret without the key encryption-config in base64", ErrInvalid)
		}
	}
	return parseStream(bytes.NewReader(text))
}
