package backup

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/novatui/novatui/app/backup/backupjob"
	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/untrusted"
	"github.com/novatui/novatui/remote"
)

// maxFailure bounds the recorded reason of a failure, in characters. The job's log has all of it.
const maxFailure = 200

// Schedule makes a backup a run of a scheduled job. The zero value is a backup by hand, which is not recorded.
type Schedule struct {
	Store backupjob.Store
	ID    backupjob.ID
	// Interval replaces the recorded one, unless it is 0.
	Interval time.Duration
}

func (s Schedule) loadJob() (job backupjob.Job, found bool) {
	if s.Store != "" {
		job, found = s.Store.Load(s.ID)
	}
	job.Every = cmp.Or(s.Interval, job.Every)
	return job, found
}

// registerJob records a new job before its first backup, so that it becomes overdue if every run is killed.
func (s Schedule) registerJob() {
	if job, found := s.loadJob(); !found && job.Every > 0 {
		_ = s.Store.Save(job) // RecordRun reports a store that cannot be written.
	}
}

// RecordRun keeps the outcome of a scheduled backup for the diagnosis, and writes its metrics. Neither can fail the backup.
func (c Client) RecordRun(o SaveOptions, result SaveResult, failure error) {
	job, found := o.Schedule.loadJob()
	// A mistyped command must not become a job. For a known job, the same error means that a file or a share is gone.
	if o.Schedule.Store == "" || !found && errors.As(failure, new(*clierr.UsageError)) {
		return
	}
	job.LastRun, job.Failure = time.Now(), ""
	if failure == nil {
		job.LastSuccess, job.SizeBytes = job.LastRun, result.Files[0].SizeBytes
	} else {
		job.Failure = c.summarizeFailure(result, failure)
	}
	if failure == nil || len(result.StarVault) > 0 || !result.StarVaultToken.Expires.IsZero() {
		job.Token = result.StarVaultToken
	}
	c.WarnUnrecorded(errors.Join(o.Schedule.Store.Save(job), writeMetrics(job, o.MetricsFile)))
}

// WarnUnrecorded prints the failure to write a job's record or metrics, if there is one.
func (c Client) WarnUnrecorded(err error) {
	if err != nil {
		c.Console.PrintWrapped(c.Console.T("backupjob.unrecorded", "error", remote.OneLine(err.Error())))
	}
}

func (c Client) summarizeFailure(result SaveResult, failure error) string {
	why := c.Console.FormatError(failure)
	if errors.Is(failure, errPartial) {
		why = cmp.Or(result.StarVaultError, why)
		for _, m := range result.Masters {
			if m.Error != "" {
				why = c.Console.T("full.failed", "node", m.Node, "why", m.Error)
			}
		}
	}
	return untrusted.TruncateRunes(strings.TrimSuffix(remote.OneLine(msg.Unmarked(why)), "."), maxFailure)
}

func writeMetrics(job backupjob.Job, path string) error {
	if path == "" {
		return nil
	}
	return job.WriteMetrics(path, walarchive.DateLastCopy(job.Dir, session.FileName(job.Cluster)), time.Now())
}

// refreshMetrics rewrites the metrics until the context ends. It runs beside the copying, so that the lag grows while
// that hangs. The timer writes the same file from the same record.
func refreshMetrics(ctx context.Context, o FollowOptions, report func(msg.Msg)) {
	ticker := time.NewTicker(o.Interval)
	defer ticker.Stop()
	for failing := false; ; {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		job, _ := o.Schedule.loadJob()
		err := writeMetrics(job, o.MetricsFile)
		if err != nil && !failing {
			report(msg.M("backupjob.unrecorded", "error", remote.OneLine(err.Error())))
		}
		failing = err != nil
	}
}
