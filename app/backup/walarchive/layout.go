// Package walarchive copies a cluster's WAL beside its snapshots on this machine, and finds it there for a replay.
//
// The stored form is promised:
//
//	DIR/wal_CLUSTER/lock
//	DIR/wal_CLUSTER/NUMBER/history.json
//	DIR/wal_CLUSTER/NUMBER/NUMBER-INDEX/*.wal
//
// A history is a raft log without a gap, from one snapshot on. A restore begins another, even if it keeps the cluster
// ID. A history consists of streams, each with the segments of one member as etcd wrote them, less the zeros at their
// end. A stream has every entry from INDEX on, which is hexadecimal, at least up to the INDEX of the next stream.
package walarchive

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	rootPrefix = "wal_"
	lockName   = "lock"
	stateName  = "history.json"
	// stagingName is a history or a stream that is not verified yet.
	stagingName = ".new"

	stateSchema   = "novatui/wal-archive/v1"
	maxStateBytes = 64 << 10
)

var (
	historyName = regexp.MustCompile(`^\d{8}$`)
	streamName  = regexp.MustCompile(`^(\d{8})-([0-9a-f]{16})$`)
)

// IsArchive reports whether a directory is a WAL archive, which contains no snapshots.
func IsArchive(dir string) bool {
	if !strings.HasPrefix(filepath.Base(dir), rootPrefix) {
		return false
	}
	_, err := os.Lstat(filepath.Join(dir, lockName))
	return err == nil
}

// IsStream reports whether a directory is named as one that has an archive's segments.
func IsStream(dir string) bool { return streamName.MatchString(filepath.Base(dir)) }

// position is a state of a cluster's data.
type position struct {
	// Kubernetes is the UID of kube-system.
	Kubernetes string `json:"kubernetes,omitempty"`
	Index      uint64 `json:"index"`
	Revision   int64  `json:"revision"`
}

func locateSnapshot(c etcddb.Copy) position {
	return position{c.Kubernetes.UID, c.Applied, c.Revision}
}

// mayPrecede reports whether both can be of one history. An entry adds at most one revision, while a restore starts
// the indexes anew, and usually bumps the revision.
func (p position) mayPrecede(later position) bool {
	const slack = 10_000 // A running member's index and revision are not read at one moment.
	return (p.Kubernetes == "" || later.Kubernetes == "" || p.Kubernetes == later.Kubernetes) && p.Index <= later.Index &&
		p.Revision <= later.Revision && uint64(later.Revision-p.Revision) <= later.Index-p.Index+slack //nolint:gosec // It is not negative.
}

// state is the content of history.json.
type state struct {
	Schema    string `json:"schema"`
	ClusterID string `json:"cluster_id"`
	// Base is the snapshot with which the history begins, and BaseSavedAt the time of its file.
	Base        position  `json:"base"`
	BaseSavedAt time.Time `json:"base_saved_at"`
	// Node is where the last stream is from.
	Node string `json:"node"`
	// The entries up to LastIndex include every write that was acknowledged before CopiedAt.
	LastIndex uint64    `json:"last_index"`
	CopiedAt  time.Time `json:"copied_at"`
}

// historyDir is a history as it is stored.
type historyDir struct {
	state
	path    string
	streams []streamDir
}

type streamDir struct {
	path   string
	number int
	from   uint64
}

func nameStream(parent string, number int, from uint64) streamDir {
	return streamDir{filepath.Join(parent, fmt.Sprintf("%08d-%016x", number, from)), number, from}
}

func readHistory(path string) (historyDir, error) {
	h := historyDir{path: path}
	file, err := os.Open(filepath.Join(path, stateName))
	if err != nil {
		return h, err
	}
	defer func() { _ = file.Close() }()
	if err := json.NewDecoder(io.LimitReader(file, maxStateBytes)).Decode(&h.state); err != nil {
		return h, fmt.Errorf("decoding %s: %w", file.Name(), err)
	}
	entries, err := os.ReadDir(path)
	for _, entry := range entries {
		if parts := streamName.FindStringSubmatch(entry.Name()); parts != nil && entry.IsDir() {
			number, _ := strconv.Atoi(parts[1]) // The pattern admits only numbers.
			from, _ := strconv.ParseUint(parts[2], 16, 64)
			h.streams = append(h.streams, nameStream(path, number, from))
		}
	}
	if err == nil && (h.Schema != stateSchema || len(h.streams) == 0) {
		err = fmt.Errorf("%s is not a history of the schema %s", path, stateSchema)
	}
	return h, err
}

func (h historyDir) writeState() error {
	content, err := json.MarshalIndent(h.state, "", "  ")
	if err != nil {
		return err
	}
	return engine.WriteFile(filepath.Join(h.path, stateName), append(content, '\n'))
}

// listHistoryNames returns the histories of an archive, oldest first.
func listHistoryNames(root string) ([]string, error) {
	entries, err := os.ReadDir(root)
	var names []string
	for _, entry := range entries {
		if entry.IsDir() && historyName.MatchString(entry.Name()) {
			names = append(names, entry.Name())
		}
	}
	return names, err
}

// readArchive returns the histories that can be read, oldest first, also beside an error.
func readArchive(root string) (all []historyDir, err error) {
	names, err := listHistoryNames(root)
	for _, name := range names {
		h, readErr := readHistory(filepath.Join(root, name))
		if err = errors.Join(err, readErr); readErr == nil {
			all = append(all, h)
		}
	}
	return all, err
}

// readArchives is readArchive for all clusters in a directory of snapshots, with the last copied first.
func readArchives(dir string) (all []historyDir, err error) {
	entries, _ := os.ReadDir(dir) // A file can be readable in a directory that is not.
	for _, entry := range entries {
		if entry.IsDir() && strings.HasPrefix(entry.Name(), rootPrefix) {
			histories, readErr := readArchive(filepath.Join(dir, entry.Name()))
			all, err = append(all, histories...), errors.Join(err, readErr)
		}
	}
	slices.SortStableFunc(all, func(a, b historyDir) int { return b.CopiedAt.Compare(a.CopiedAt) })
	return all, err
}

func (h historyDir) locateRoot() string { return filepath.Dir(h.path) }

// beginsBefore reports whether a file was saved during the history, or after it.
func (h historyDir) beginsBefore(modified time.Time) bool {
	return modified.After(h.BaseSavedAt.Add(-time.Minute)) // A copy of the file may have a coarser time.
}

// includes reports whether a snapshot seems to be of the history. Only lineage.Set.MatchSnapshot proves that.
func (h historyDir) includes(snapshot etcddb.Copy) bool {
	if snapshot.Condition != etcddb.Whole || !h.Base.mayPrecede(locateSnapshot(snapshot)) || !h.beginsBefore(snapshot.Modified) {
		return false
	}
	kept, _ := raftlog.ListSegments(h.streams[0].path, 0)
	return len(kept) > 0 && max(h.streams[0].from, raftlog.ParseFirstIndex(kept[0])) <= snapshot.Applied
}

// continues reports whether the history includes a snapshot, and was copied at least up to it.
func (h historyDir) continues(snapshot etcddb.Copy) bool {
	return snapshot.Applied <= h.LastIndex && h.includes(snapshot)
}

// countStreamsBefore returns how many streams are not needed for the entries from an index on.
func (h historyDir) countStreamsBefore(index uint64) (n int) {
	for n+1 < len(h.streams) && h.streams[n+1].from <= index {
		n++
	}
	return n
}

// listSnapshotFiles returns the files in a directory that are named like snapshots, newest first.
func listSnapshotFiles(dir string) (files []fs.FileInfo, err error) {
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if !entry.Type().IsRegular() || !strings.Contains(entry.Name(), ".db") {
			continue
		}
		if info, err := entry.Info(); err == nil { // Otherwise it has just expired.
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	return files, err
}

// syncDir makes the names in a directory durable.
func syncDir(path string) error {
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
