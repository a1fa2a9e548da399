// Package sharefile finds unseal shares in the archives that Nova's backup job writes, one for each node.
//
// Nova does not document where an archive has them, so files are recognized by name and content. The same archives
// have private keys and etcd's encryption key, which must never be taken for a share. Nothing is unpacked to disk.
package sharefile

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/text/textfile"
)

const (
	// MaxArchive bounds an archive, in bytes.
	MaxArchive = 64 << 20
	maxMember  = 64 << 10
	// splitSize is the length of a share of a split key. No common key or checksum has it.
	splitSize = 33
	maxShares = 255
)

var (
	archiveName = regexp.MustCompile(`^(.+)_kube[a-z]+_(\d{4}-\d\d-\d\d_\d{6})\.tar\.gz$`)
	// word matches a name or a value in JSON, YAML or a shell script.
	word = regexp.MustCompile(`[\w+/][\w+/.-]*`)
	// shareName matches the name of a setting that has shares.
	shareName = regexp.MustCompile(`(?i)unseal|^(key|token|share)s?[_-]?(\d*|b64|base64|hex)$`)
	// otherSecret matches the name of a file or setting whose value may look like a share.
	otherSecret = regexp.MustCompile(`(?i)pass|recovery|encrypt`)
	// pathLike tells a path of 44 letters from base64, in which capitals are frequent.
	pathLike = regexp.MustCompile(`^[a-z0-9]*/[a-z0-9/]*$`)
)

// Found is the distinct shares of an archive.
type Found struct {
	Shares []starvault.Secret
	// Members are the files that have them, safe to print.
	Members []string
}

// Add adds the shares that are new, from a file in the archive.
func (f *Found) Add(shares []starvault.Secret, members ...string) {
	before := len(f.Shares)
	for _, share := range shares {
		if !slices.Contains(f.Shares, share) && len(f.Shares) < maxShares {
			f.Shares = append(f.Shares, share)
		}
	}
	if len(f.Shares) > before {
		f.Members = append(f.Members, members...)
	}
}

// ListArchives returns the newest archive of each node in a directory. The newest come first, because a node that was
// removed may have left shares from before a rekey.
func ListArchives(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("listing the node archives: %w", err)
	}
	byTime := func(a, b string) int {
		return strings.Compare(archiveName.ReplaceAllString(b, "$2 $1"), archiveName.ReplaceAllString(a, "$2 $1"))
	}
	newest := map[string]string{}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if m := archiveName.FindStringSubmatch(e.Name()); m != nil && (newest[m[1]] == "" || byTime(path, newest[m[1]]) < 0) {
			newest[m[1]] = path
		}
	}
	if len(newest) == 0 {
		return nil, msg.Error{Msg: msg.M("starvault.shares.no-archive")}
	}
	return slices.SortedFunc(maps.Values(newest), byTime), nil
}

// Search returns the shares in an archive. Files that say what they hold take priority over those that only look right.
func Search(ctx context.Context, archive []byte) (Found, error) {
	limits, err := backupfile.LimitsFromEnv()
	if err != nil {
		return Found{}, err
	}
	var labelled, bare Found
	options := backupfile.Options{Limits: limits, Match: func([]byte) bool { return true }}
	err = backupfile.Walk(ctx, bytes.NewReader(archive), int64(len(archive)), options, func(file backupfile.Database) error {
		data, err := io.ReadAll(io.LimitReader(file, maxMember+1))
		if err != nil || len(data) > maxMember {
			return err
		}
		if shares, isLabelled := extractShares(strings.ToLower(file.Member), textfile.Decode(data)); isLabelled {
			labelled.Add(shares, file.Member)
		} else {
			bare.Add(shares, file.Member)
		}
		return nil
	})
	switch {
	case errors.Is(err, backupfile.ErrTruncated) || errors.Is(err, backupfile.ErrCorrupt):
		return Found{}, msg.Error{Msg: msg.M("explain.file.damaged", "error", err.Error())}
	case err != nil && !errors.Is(err, backupfile.ErrNoDatabase):
		return Found{}, fmt.Errorf("reading the archive: %w", err)
	case len(labelled.Shares) > 0:
		return labelled, nil
	case len(bare.Shares) > 0:
		return bare, nil
	}
	return Found{}, msg.Error{Msg: msg.M("starvault.shares.not-in-archive")}
}

// extractShares returns a file's shares, and whether its path or text calls them that.
func extractShares(member string, text []byte) (shares []starvault.Secret, isLabelled bool) {
	name := filepath.Base(member)
	namesItself := strings.Contains(name, "unseal") || bytes.Contains(bytes.ToLower(text), []byte("unseal")) || bytes.Contains(text, []byte(`"keys_base64"`))
	if !namesItself && otherSecret.MatchString(name) {
		return nil, false
	}
	isLabelled = namesItself || strings.Contains(member, "unseal")
	shares, err := starvault.ParseShares(text)
	if err != nil && isLabelled {
		shares = extractSettings(string(text))
	}
	return slices.DeleteFunc(shares, func(s starvault.Secret) bool {
		data, _ := s.Decode()
		// A key that was not split is as long as any other key, or in hex as a checksum.
		return len(data) != splitSize && (!namesItself || !bytes.Contains(text, []byte(s)))
	}), isLabelled
}

// extractSettings returns the shares that follow a name for shares, or no name. A password can look just the same.
func extractSettings(text string) (shares []starvault.Secret) {
	isExpected := true
	for _, w := range word.FindAllString(text, -1) {
		share, ok := starvault.ParseShare(w)
		switch data, _ := share.Decode(); {
		case ok && len(data) == splitSize && !pathLike.MatchString(w):
			if isExpected {
				shares = append(shares, share)
			}
		case strings.Trim(w, "0123456789.") != "": // a number only counts the shares
			isExpected = shareName.MatchString(w) && !otherSecret.MatchString(w)
		}
	}
	return shares
}
