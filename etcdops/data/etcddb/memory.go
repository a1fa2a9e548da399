package etcddb

import (
	"os"
	"sync"
	"time"
)

// IsUnchanged reports whether a file still has the size and the time with which it was read.
func IsUnchanged(path string, sizeBytes int64, modified time.Time) bool {
	now, err := os.Stat(path)
	return err == nil && now.Size() == sizeBytes && now.ModTime().Equal(modified)
}

// Memory has the intact backups of the operator's machine that were verified. One restore searches for its source, chooses,
// inspects and compares it, and each reading of a gigabyte takes seconds. A nil Memory remembers nothing.
type Memory struct {
	mu       sync.Mutex
	verified map[fileVersion]Inspection
}

// fileVersion identifies the content of a file.
type fileVersion struct {
	id, path       string
	size, modified int64
}

func (b *backup) identify() fileVersion {
	return fileVersion{fileID(b.info), b.path, b.info.Size(), b.info.ModTime().UnixNano()}
}

// recall returns the only database of a file that is as it was verified.
func (m *Memory) recall(b *backup) (Inspection, bool) {
	if m == nil || b.kind != Snapshot {
		return Inspection{}, false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	x, found := m.verified[b.identify()]
	return x, found
}

// remember keeps a file with one intact database. The cause of a problem may lie outside the file.
func (m *Memory) remember(b *backup, all []Inspection) {
	if m == nil || b.kind != Snapshot || len(all) != 1 || all[0].Problem != "" || b.copies[all[0].ContentSHA256] > 1 || b.changed() {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.verified == nil {
		m.verified = map[fileVersion]Inspection{}
	}
	m.verified[b.identify()] = all[0]
}
