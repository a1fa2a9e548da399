package rollforward

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
)

const (
	// summarySuffix follows the name of a rescued snapshot that is not exact. Nothing in a snapshot itself tells that.
	summarySuffix   = ".inexact.json"
	maxSummaryBytes = 1 << 20
)

func writeSummary(snapshot string, summary workflows.Rescue) error {
	if len(summary.ListDoubts()) == 0 {
		return nil
	}
	summary.Complete = false // The cluster may have written more by the time that this is read.
	content, err := json.MarshalIndent(summary, "", "  ")
	if err != nil {
		return err
	}
	return engine.WriteFile(snapshot+summarySuffix, append(content, '\n'))
}

// RecallRescue adds to a request what an earlier rescue has found about its snapshot, so that an inexact one needs its
// confirmation however it was chosen.
func RecallRescue(r workflows.Request) (workflows.Request, error) {
	if r.Rescue != nil || len(r.Snapshots) == 0 || r.Snapshots[0].Node != etcdops.LocalNode {
		return r, nil
	}
	file, err := os.Open(r.Snapshots[0].Path + summarySuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return r, nil
	} else if err != nil {
		return r, fmt.Errorf("reading the summary of a rescue: %w", err)
	}
	defer func() { _ = file.Close() }()
	if err := json.NewDecoder(io.LimitReader(file, maxSummaryBytes)).Decode(&r.Rescue); err != nil {
		return r, fmt.Errorf("decoding %s: %w", file.Name(), err)
	}
	return r, nil
}
