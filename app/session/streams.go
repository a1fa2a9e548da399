package session

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

const streamPattern = `stream_[0-9-]{10}_[0-9]{6}_[0-9a-f]{8}`

var streamName = regexp.MustCompile(`^` + streamPattern + `$`)

// HoldStream moves the spool of a piped snapshot to the state directory, and returns its new path. Close deletes the
// file, unless a run that can be resumed needs it, or KeepSource was called.
func (s *Session) HoldStream(spool, sha256 string) (string, error) {
	path := filepath.Join(s.Dirs.Saved(), fmt.Sprintf("stream_%s_%.8s", time.Now().UTC().Format(savedAt), sha256))
	if err := os.Rename(spool, path); err != nil {
		return "", fmt.Errorf("keeping the snapshot: %w", err)
	}
	s.streams = append(s.streams, path)
	return path, s.Dirs.TrackIntermediate(path)
}

// KeepSource leaves a plan's piped snapshot for a later apply. It is then deleted after its run, or when it expires.
func (s *Session) KeepSource(plan engine.Plan) {
	if opened, err := workflows.Open(plan); err == nil {
		s.streams = slices.DeleteFunc(s.streams, func(path string) bool { return isSameFile(path, findLocalSource(opened.Request)) })
	}
}

func (s *Session) discardStreams() {
	for _, path := range s.streams {
		_ = s.Dirs.DiscardIntermediate(path) // What stays expires.
	}
}

func isStream(path string) bool { return streamName.MatchString(filepath.Base(path)) }
