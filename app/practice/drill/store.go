// Package drill keeps track of a drill on a lab or on a staging cluster, injects its faults, plays it and rolls it back.
// What a drill consists of is in package drills.
package drill

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/novatui/novatui/app/practice/drills"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/workflows/engine"
)

// clusterPrefix begins the name of every drill's cluster.
const clusterPrefix = "drill-"

// NewClusterName names the cluster of one drill, short enough to be typed. Every
// drill has a name of its own, so that it neither waits for another one nor
// finds the unfinished run of an earlier one.
func NewClusterName() string { return clusterPrefix + strings.ToLower(rand.Text()[:4]) }

// State is a drill that was begun and not ended, as a file of the state folder has it.
type State struct {
	Name   string `json:"name"`
	Folder string `json:"folder,omitempty"` // of scenarios that are not ours
	Lab    string `json:"lab,omitempty"`
	// Machines are those of a drill that has no lab.
	Machines *Machines      `json:"machines,omitempty"`
	Guided   bool           `json:"guided,omitempty"`
	Attempt  drills.Attempt `json:"attempt"`
	Graded   bool           `json:"graded,omitempty"`
	// Struck: what was to happen in the middle of a repair has happened.
	Struck bool `json:"struck,omitempty"`
}

// Machines is what the rollback of a drill on a staging cluster needs.
type Machines struct {
	Cluster string    `json:"cluster"` // the cluster file
	Run     string    `json:"run"`     // that has laid the data aside
	Tag     string    `json:"tag"`
	Until   time.Time `json:"until"` // when it is taken back by itself
}

// Store keeps the open drill and the results in a state directory.
type Store struct{ Dir session.StateDir }

func (s Store) file() string { return filepath.Join(string(s.Dir), "drill.json") }

// HistoryFile returns the file with the results of all drills.
func (s Store) HistoryFile() string { return filepath.Join(string(s.Dir), "drills.jsonl") }

// Save records the open drill.
func (s Store) Save(o State) error {
	file := s.file()
	b, err := json.Marshal(o)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(file), 0o700)
	}
	if err == nil {
		err = engine.WriteFile(file, b)
	}
	if err != nil {
		return fmt.Errorf("saving the drill state: %w", err)
	}
	return nil
}

// Load returns the drill whose lab still runs. What is left of one whose lab has ended is forgotten.
func (s Store) Load() (o State, there bool, err error) {
	b, err := os.ReadFile(s.file())
	if errors.Is(err, fs.ErrNotExist) {
		return o, false, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &o)
	}
	if err != nil {
		return o, false, fmt.Errorf("reading the open drill, %s: %w", s.file(), err)
	}
	if o.Machines != nil {
		var by *engine.RolledBackError
		if errors.As(engine.CheckUndone(s.Dir.Runs(), o.Machines.Run), &by) && by.Done {
			return State{}, false, s.Forget()
		}
		return o, true, nil
	}
	if _, err := lab.Open(o.Lab); err != nil {
		return State{}, false, s.Forget()
	}
	return o, true, nil
}

// BackupDir returns where the backups go that a trainee saves. They are of the drill's data, and end with it.
func (s Store) BackupDir() string { return filepath.Join(string(s.Dir), "drill-backups") }

// Forget removes the record of the open drill, and its backups.
func (s Store) Forget() error {
	if err := errors.Join(os.RemoveAll(s.BackupDir()), os.RemoveAll(s.file())); err != nil {
		return fmt.Errorf("removing the drill state: %w", err)
	}
	return nil
}

// keptFile is the file whose presence says that a drill was closed without a rollback.
func (s Store) keptFile(run string) string { return filepath.Join(s.Dir.Runs(), run, "data-kept") }

// isDataKept reports whether the drill of a run was closed without a rollback.
func (s Store) isDataKept(run string) bool {
	_, err := os.Stat(s.keptFile(run))
	return !errors.Is(err, fs.ErrNotExist)
}

// KeepData cancels the timer on this computer.
func (s Store) KeepData(m Machines) error {
	// Without the run's directory, the timer has nothing to roll back either.
	if err := engine.WriteFile(s.keptFile(m.Run), nil); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cancelling the drill's timer: %w", err)
	}
	return nil
}

// IsPractice reports whether a run was practice: drills name their clusters so.
func IsPractice(r engine.RunInfo) bool {
	return r.Environment == "lab" && strings.HasPrefix(r.Cluster, clusterPrefix)
}

// IsOver reports whether a run was left unfinished in a drill whose lab is gone: its
// cluster does not exist any more, and nothing can go on with it. A lab that does not
// answer in time is not gone.
func IsOver(r engine.RunInfo) bool {
	if r.Origin.Drill == "" || !r.Resumable || r.Environment != "lab" {
		return false
	}
	_, err := lab.Open(filepath.Dir(r.Origin.ClusterFile))
	return errors.Is(err, lab.ErrNoLab) || errors.Is(err, lab.ErrNotRunning)
}
