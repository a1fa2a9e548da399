package rollforward

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/workflows/planning"
)

// A rescued snapshot that is not exact carries its summary, so that a copy of the file needs a confirmation too. The
// summary is JSON in a block between the database's last page and the checksum, which etcd takes for free space.

const (
	// summaryBytes has room for maxNamed keys with every byte escaped, and is a multiple of any page size.
	summaryBytes = 64 << 10
	// summarySuffix follows the name of a snapshot whose summary an earlier version has written beside it.
	summarySuffix = ".inexact.json"
)

// markSummary returns how the summary of a database begins. That depends on its meta pages, because the block stays in
// the file when the database is restored or replayed onto, and then describes it no longer.
func markSummary(file io.ReaderAt, databaseBytes int64) ([]byte, error) {
	const metaBytes = 2 * 64 << 10
	sum := sha256.New()
	_, err := io.Copy(sum, io.NewSectionReader(file, 0, min(databaseBytes, metaBytes)))
	return fmt.Appendf(nil, "novatui rescue %x\n", sum.Sum(nil)), err
}

// writeSummary adds the summary to a snapshot, unless that is exact.
func writeSummary(snapshot string, summary planning.Rescue) error {
	if len(summary.ListDoubts()) == 0 {
		return nil
	}
	// The cluster may have written more by the time that this is read, and the report may have moved.
	summary.Complete, summary.Report = false, ""
	content, err := json.Marshal(summary)
	if err != nil {
		return err
	}
	file, err := os.OpenFile(snapshot, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	end, err := file.Seek(-sha256.Size, io.SeekEnd)
	mark, markErr := markSummary(file, end)
	if err = errors.Join(err, markErr); err == nil {
		block := make([]byte, summaryBytes)
		copy(block, append(mark, content...))
		_, err = file.Write(block)
	}
	if err = errors.Join(err, file.Close()); err != nil {
		return err
	}
	return replay.MakeSnapshot(snapshot)
}

// readSummary returns the JSON of a snapshot's summary, or nil.
func readSummary(snapshot string) ([]byte, error) {
	file, err := os.Open(snapshot + summarySuffix)
	if err == nil {
		defer func() { _ = file.Close() }()
		return io.ReadAll(io.LimitReader(file, summaryBytes))
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	info, err := os.Stat(snapshot)
	if err != nil || !info.Mode().IsRegular() || info.Size() < summaryBytes+sha256.Size {
		return nil, nil //nolint:nilerr // The plan reports a snapshot that cannot be read.
	}
	if file, err = os.Open(snapshot); err != nil {
		return nil, nil //nolint:nilerr // Likewise.
	}
	defer func() { _ = file.Close() }()
	at, block := info.Size()-summaryBytes-sha256.Size, make([]byte, summaryBytes)
	_, err = file.ReadAt(block, at)
	mark, markErr := markSummary(file, at)
	content, found := bytes.CutPrefix(block, mark)
	if err = errors.Join(err, markErr); err != nil || !found {
		return nil, err
	}
	return bytes.TrimRight(content, "\x00"), nil
}

// RecallRescue adds to a request what an earlier rescue has found about its snapshot, so that an inexact one needs its
// confirmation however it was chosen.
func RecallRescue(r planning.Request) (planning.Request, error) {
	if r.Rescue != nil || len(r.Snapshots) == 0 || r.Snapshots[0].Node != etcdops.LocalNode {
		return r, nil
	}
	snapshot := r.Snapshots[0].Path
	content, err := readSummary(snapshot)
	if err == nil && content != nil {
		err = json.Unmarshal(content, &r.Rescue)
	}
	if err != nil {
		return r, fmt.Errorf("reading the summary of the rescue that made %s: %w", snapshot, err)
	}
	if r.Rescue != nil && r.Rescue.Report == "" {
		r.Rescue.Report = locateReport(snapshot)
	}
	return r, nil
}

// locateReport returns the report beside a rescued snapshot. That of a plan has the suffix in place of ".db".
func locateReport(snapshot string) string {
	ofPlan := strings.TrimSuffix(snapshot, ".db") + reportSuffix
	if _, err := os.Stat(ofPlan); err == nil {
		return ofPlan
	}
	return snapshot + reportSuffix
}
