package engine

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
)

// lastEventBytes is enough for the event that ends a run.
const lastEventBytes = 16 << 10

// SelectRuns is Runs for the runs that wanted accepts by their ID and last event. Reading a whole run takes tens of
// milliseconds, and they are never deleted. A run whose last event cannot be read on its own is always included.
// Only the selected rollbacks mark other runs as undone.
func SelectRuns(dir string, wanted func(id string, last Event) bool) []RunInfo {
	runs, _ := listRuns(dir, func(id string) bool {
		last, ok := readLastEvent(filepath.Join(dir, id, journalFile))
		return !ok || wanted(id, last)
	})
	return runs
}

// readLastEvent returns the last line of a journal, unless that is torn or too long.
func readLastEvent(path string) (last Event, ok bool) {
	f, err := os.Open(path) //nolint:gosec // A run in the state directory.
	if err != nil {
		return last, false
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return last, false
	}
	tail := make([]byte, min(info.Size(), lastEventBytes))
	if _, err := f.ReadAt(tail, info.Size()-int64(len(tail))); err != nil {
		return last, false
	}
	tail, complete := bytes.CutSuffix(tail, []byte("\n"))
	start := bytes.LastIndexByte(tail, '\n')
	ok = complete && start >= 0 && json.Unmarshal(tail[start+1:], &last) == nil && last.Type != ""
	return last, ok
}
