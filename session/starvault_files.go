package session

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/fullbackup"
	"github.com/novatui/novatui/internal/text/nodepath"
	"github.com/novatui/novatui/remote"
)

// starVaultPrefix begins the name of StarVault's snapshot, starvault_snapshot_CLUSTER_TIME.db, as in Nova's own backups.
const starVaultPrefix = "starvault_snapshot_"

// StarVaultPath returns where StarVault's snapshot goes: beside a snapshot that Save has named, or into a directory.
func (s *Session) StarVaultPath(snapshot string) string {
	dir, name := filepath.Split(s.newSnapshot(snapshot))
	return filepath.Join(dir, starVaultPrefix+strings.TrimPrefix(name, fullbackup.SnapshotPrefix))
}

// ExpireStarVault deletes the StarVault snapshots beside a new one that are older by more than so many days and whose
// etcd snapshot is gone, so it follows Expire. Those that isSuperseded rejects are kept.
func (s *Session) ExpireStarVault(saved string, days int, isSuperseded func(path string) bool) (e Expired, err error) {
	named := regexp.MustCompile(`^` + starVaultPrefix + regexp.QuoteMeta(s.cluster.Name) + `_(\d{4}-\d\d-\d\d_\d{6})()` + regexp.QuoteMeta(fullbackup.SnapshotSuffix) + `$`)
	dir, name := filepath.Split(saved)
	match := named.FindStringSubmatch(name)
	if match == nil {
		return e, fmt.Errorf("%s is not named as novatui names snapshots", saved)
	}
	now, err := time.Parse(savedAt, match[1])
	if err != nil {
		return e, fmt.Errorf("reading the time of %s: %w", saved, err)
	}
	err = eachNamed(dir, named, func(path, at, _ string) error {
		_, err := os.Lstat(filepath.Join(dir, fullbackup.SnapshotPrefix+s.cluster.Name+"_"+at+fullbackup.SnapshotSuffix))
		switch {
		case !olderThan(at, now.AddDate(0, 0, -days)) || !errors.Is(err, fs.ErrNotExist):
		case isSuperseded(path):
			return e.remove(path)
		default:
			e.Kept = append(e.Kept, path)
		}
		return nil
	})
	return e, err
}

// CopyFile writes the bytes of a file on a node, as NODE:PATH names it, up to a limit.
func (s *Session) CopyFile(ctx context.Context, name string, to io.Writer, limit int) error {
	node, path := nodepath.Split(name)
	h, err := s.Host(ctx, node)
	if err != nil {
		return err
	}
	command, err := h.CatFile(path)
	if err != nil {
		return fmt.Errorf("reading %s: %w", name, err)
	}
	conn, err := s.Conn(ctx, node)
	if err != nil {
		return err
	}
	result, err := conn.Run(ctx, command, remote.Streams{Stdout: &atMost{to: to, left: limit}})
	if err == nil {
		err = result.Check(node, command)
	}
	if err != nil {
		return fmt.Errorf("reading %s: %w", name, err)
	}
	return nil
}

// ReadPrefixes reads a few keys from one of the sources that Copies has found.
func (s *Session) ReadPrefixes(ctx context.Context, f etcdops.Facts, of etcdops.Copy, prefixes []string) (map[string][]byte, error) {
	return s.collector.ReadPrefixes(ctx, f, of, prefixes)
}
