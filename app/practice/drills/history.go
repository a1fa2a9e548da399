package drills

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// Result is a line of the history: an attempt with what it was worth then.
type Result struct {
	Schema string `json:"schema"`
	Attempt
	Grade Grade `json:"grade"`
}

// ResultSchema is the version of a line.
const ResultSchema = "novatui/drill-result/v1"

// longestLine bounds what is read of a line that somebody else may have written.
const longestLine = 1 << 20

// Keep adds a result to a history.
func Keep(file string, r Result) error {
	r.Schema = ResultSchema
	line, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("writing the result: %w", err)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return fmt.Errorf("keeping the result: %w", err)
	}
	f, err := os.OpenFile(file, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("keeping the result: %w", err)
	}
	_, err = f.Write(append(line, '\n'))
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("keeping the result: %w", err)
	}
	return nil
}

// History reads the results, the oldest first. Lines that are none are left out: one may have been cut off.
func History(file string) ([]Result, error) {
	f, err := os.Open(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the results: %w", err)
	}
	defer func() { _ = f.Close() }()
	var all []Result
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, longestLine)
	for lines.Scan() {
		var r Result
		if json.Unmarshal(lines.Bytes(), &r) == nil && r.Schema == ResultSchema {
			all = append(all, r)
		}
	}
	if err := lines.Err(); err != nil {
		return all, fmt.Errorf("reading the results: %w", err)
	}
	return all, nil
}

// FindBest returns the best grade of each scenario that was played, by its name.
func FindBest(done []Result) map[string]Grade {
	best := map[string]Grade{}
	for _, r := range done {
		if r.Grade.Points >= best[r.Drill].Points {
			best[r.Drill] = r.Grade
		}
	}
	return best
}

// Next is what to practise: the easiest scenario that was never passed, else the one that was passed longest ago.
// For a lab, it skips those that lack a program, or need machines.
func Next(all []Scenario, done []Result, onStaging bool) (Scenario, bool) {
	passed := map[string]int{} // when, counted from 1
	for i, r := range done {
		if r.Grade.Passed {
			passed[r.Drill] = i + 1
		}
	}
	best := -1
	for i, s := range all {
		if (onStaging || len(s.Missing) == 0 && !s.Script.NeedsMachines) && (best < 0 || passed[s.Name] < passed[all[best].Name]) {
			best = i
		}
	}
	if best < 0 {
		return Scenario{}, false
	}
	return all[best], true
}

// StableAt returns when a repair counts: a member that was only started again may fail within the next minute.
func (a Attempt) StableAt() time.Time {
	return a.At.Add(time.Duration(a.RecoveredMS)*time.Millisecond + time.Minute)
}
