package session

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/workflows/engine"
)

// locateRehearsal returns the record of the last rehearsal of a Kubernetes cluster's backups in a directory.
func (d StateDir) locateRehearsal(dir, uid string) string {
	key := sha256.Sum256(fmt.Appendf(nil, "%q %q", dir, uid))
	return filepath.Join(string(d), "rehearsals", fmt.Sprintf("%x.json", key[:8]))
}

// findRehearsal takes a record that cannot be read for none.
func (d StateDir) findRehearsal(dir, uid string) (last etcdops.Rehearsal) {
	if content, err := os.ReadFile(d.locateRehearsal(dir, uid)); err != nil || json.Unmarshal(content, &last) != nil {
		return etcdops.Rehearsal{}
	}
	return last
}

// Rehearsed is what a rehearsal was of.
type Rehearsed struct {
	// Path is a snapshot, or a directory that has none to rehearse.
	Path string
	// Snapshot is zero unless it could be read. Cluster is empty unless the operator has named one.
	Snapshot etcddb.Copy
	Cluster  string
	// IsChosen means that it was taken as its directory's newest, and IsFull that it has the nodes' files beside it.
	IsChosen, IsFull bool
}

// concerns reports whether the rehearsal says something of the backups whose newest is saved. That of an older file does not.
func (r Rehearsed) concerns(saved etcdops.SavedSnapshot) bool {
	switch newest := saved.Snapshot; filepath.Dir(newest.Path) {
	case r.Path:
		return r.Cluster == "" || r.Cluster == saved.Cluster
	case filepath.Dir(r.Path):
		return newest.Path == r.Path || newest.Kubernetes.UID == r.Snapshot.Kubernetes.UID && (r.IsChosen || !newest.Modified.After(r.Snapshot.Modified))
	}
	return false
}

// PreferSaved returns the backup that was saved to a directory after the one that a search has chosen there, or else that one.
// Status rests on it, and the search passes it over if it has the same data, or is too damaged to look like a snapshot.
func (d StateDir) PreferSaved(dir Rehearsed, chosen string) string {
	dir.Path, _, _ = resolveLocal(dir.Path)
	info, err := os.Stat(chosen)
	for _, saved := range d.readRecords() {
		if _, gone := os.Stat(saved.Snapshot.Path); err == nil && gone == nil && dir.concerns(saved) && saved.Snapshot.Modified.After(info.ModTime()) {
			return saved.Snapshot.Path
		}
	}
	return chosen
}

// RememberRehearsal records a result, if it concerns a directory to which a cluster's backups are saved.
func (d StateDir) RememberRehearsal(of Rehearsed, result etcdops.Rehearsal) (err error) {
	of.Path, _, _ = resolveLocal(of.Path) // The copy of a stream is in no such directory.
	for _, saved := range d.readRecords() {
		if !of.concerns(saved) {
			continue
		}
		dir, uid, own := filepath.Dir(saved.Snapshot.Path), saved.Snapshot.Kubernetes.UID, result
		// A snapshot alone does not bring the files that the full backup lacks.
		own.LacksFiles = own.LacksFiles || !of.IsFull && d.findRehearsal(dir, uid).LacksFiles
		file := d.locateRehearsal(dir, uid)
		content, failed := json.Marshal(own)
		err = errors.Join(err, failed, os.MkdirAll(filepath.Dir(file), 0o700), engine.WriteFile(file, content))
	}
	if err != nil {
		return fmt.Errorf("recording the rehearsal: %w", err)
	}
	return nil
}
