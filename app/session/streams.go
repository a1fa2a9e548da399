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

// Intermediates deletes the files that only a plan or a run needs.
type Intermediates struct {
	options *Options
	// streams are the piped snapshots that end with the session.
	streams []string
}

// HoldStream moves the spool of a piped snapshot to the state directory, and returns its new path. Session.Close deletes the
// file, unless a run that can be resumed needs it, or KeepSource was called.
func (m *Intermediates) HoldStream(spool, sha256 string) (string, error) {
	path := filepath.Join(m.options.Dirs.Saved(), fmt.Sprintf("stream_%s_%.8s", time.Now().UTC().Format(savedAt), sha256))
	if err := os.Rename(spool, path); err != nil {
		return "", fmt.Errorf("keeping the snapshot: %w", err)
	}
	m.streams = append(m.streams, path)
	return path, m.options.Dirs.TrackIntermediate(path)
}

// KeepSource leaves a plan's piped snapshot for a later apply. It is then deleted after its run, or when it expires.
func (m *Intermediates) KeepSource(plan engine.Plan) {
	if opened, err := workflows.Open(plan); err == nil {
		m.streams = slices.DeleteFunc(m.streams, func(path string) bool { return isSameFile(path, findLocalSource(opened.Request)) })
	}
}

func (m *Intermediates) discardStreams() {
	for _, path := range m.streams {
		_ = m.options.Dirs.DiscardIntermediate(path) // What stays expires.
	}
}

func isStream(path string) bool { return streamName.MatchString(filepath.Base(path)) }
