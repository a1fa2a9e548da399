// Package backupjob records the outcome of scheduled backups in the state directory, and turns it into warnings and
// metrics. A warning needs neither a node nor the backup directory, which may be a share that does not respond.
package backupjob

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/workflows/engine"
)

// ID tells jobs apart, so that an hourly snapshot does not hide the failure of the nightly full backup.
type ID struct {
	Cluster string `json:"cluster"`
	Dir     string `json:"dir"` // absolute
	Full    bool   `json:"full"`
}

// Job is a scheduled backup and its last outcome.
type Job struct {
	ID
	// Every is 0 if the schedule is unknown.
	Every time.Duration `json:"every,omitempty"`
	// Timer is the path of the systemd unit that starts the job, if install-timer wrote one.
	Timer       string    `json:"timer,omitempty"`
	Created     time.Time `json:"created"`
	LastRun     time.Time `json:"last_run,omitzero"`
	LastSuccess time.Time `json:"last_success,omitzero"`
	// Failure is why the last run failed; empty if it did not.
	Failure string `json:"failure,omitempty"`
	// SizeBytes is that of etcd's snapshot at the last success.
	SizeBytes int64                   `json:"size_bytes,omitempty"`
	Token     starvault.TokenLifetime `json:"token,omitzero"`
}

// isRemoved reports whether the job's timer was uninstalled.
func (j Job) isRemoved() bool {
	_, err := os.Lstat(j.Timer)
	return j.Timer != "" && errors.Is(err, fs.ErrNotExist)
}

// Store is a state directory. It has a file for each job, because jobs may run at once.
type Store string

func (s Store) locateDir() string { return filepath.Join(string(s), "backup-jobs") }

func (s Store) locateFile(id ID) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %t", id.Cluster, id.Dir, id.Full))
	return filepath.Join(s.locateDir(), fmt.Sprintf("%x.json", sum[:8]))
}

func (s Store) listFiles() (paths []string) {
	entries, _ := os.ReadDir(s.locateDir()) // Most machines have no jobs.
	for _, entry := range entries {
		if s != "" && filepath.Ext(entry.Name()) == ".json" {
			paths = append(paths, filepath.Join(s.locateDir(), entry.Name()))
		}
	}
	return paths
}

func readJob(path string) (j Job, err error) {
	content, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(content, &j)
	}
	return j, err
}

// Load returns the recorded job, or else a new one.
func (s Store) Load(id ID) (j Job, found bool) {
	if j, err := readJob(s.locateFile(id)); err == nil && j.ID == id && !j.isRemoved() {
		return j, true
	}
	return Job{ID: id, Created: time.Now()}, false
}

// Save replaces the record of a job.
func (s Store) Save(j Job) error {
	content, err := json.Marshal(j)
	if err == nil {
		err = os.MkdirAll(s.locateDir(), 0o700)
	}
	if err != nil {
		return fmt.Errorf("recording the backup job: %w", err)
	}
	return engine.WriteFile(s.locateFile(j.ID), content)
}

// RegisterTimer records a job before its first run, so that a timer that never starts becomes overdue. It forgets
// the job that the same unit ran before.
func (s Store) RegisterTimer(id ID, timer string, every time.Duration) error {
	j, _ := s.Load(id)
	j.Timer, j.Every = timer, every
	err := s.Save(j)
	for _, path := range s.listFiles() {
		if old, _ := readJob(path); old.Timer == timer && old.ID != id {
			err = errors.Join(err, os.Remove(path))
		}
	}
	return err
}
