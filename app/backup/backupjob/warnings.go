package backupjob

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

const (
	day = 24 * time.Hour
	// maxDelay is how late a backup may be: a run may take two hours, and the end of summer time adds one.
	maxDelay = 3 * time.Hour
	// tokenNotice is how long before its end a token is warned of.
	tokenNotice = 14 * day
)

// ListWarnings returns what is wrong with the jobs of a cluster, which may be known by several names.
func (s Store) ListWarnings(names []string, now time.Time) (warnings []msg.Msg) {
	for _, path := range s.listFiles() {
		switch j, err := readJob(path); {
		case err != nil:
			warnings = append(warnings, msg.M("backupjob.unreadable", "path", path))
		case slices.Contains(names, j.Cluster) && !j.isRemoved():
			runs, token := j.checkRuns(path, now), CheckToken(j.Token, j.Every, now)
			if j.Every == 0 && runs.Zero() && !token.Zero() { // Such a job may be long gone, and is never overdue.
				token = msg.M("backupjob.token.of-job", "text", token, "dir", remote.OneLine(j.Dir), "path", remote.Quote(path))
			}
			warnings = append(warnings, runs, token)
		}
	}
	return slices.DeleteFunc(warnings, msg.Msg.Zero)
}

// checkRuns returns a warning if the job has failed or is overdue. record is the path of its file.
func (j Job) checkRuns(record string, now time.Time) msg.Msg {
	last, advice := msg.M("backupjob.no-success"), msg.M("backupjob.advice.forget", "path", remote.Quote(record))
	if !j.LastSuccess.IsZero() {
		last = msg.M("backupjob.last-success", "time", msg.Stamp(j.LastSuccess))
	}
	if j.Timer != "" {
		dir, timer := filepath.Split(j.Timer)
		service := timer[:len(timer)-len(filepath.Ext(timer))] + ".service"
		advice = msg.M("backupjob.advice.timer", "user", filepath.Base(dir) == "user", "timer", remote.Quote(timer), "service", remote.Quote(service),
			"path", remote.Quote(record))
	}
	switch dir := remote.OneLine(j.Dir); {
	case j.Failure != "":
		return msg.M("backupjob.failed", "dir", dir, "time", msg.Stamp(j.LastRun), "why", remote.OneLine(j.Failure), "last", last, "advice", advice)
	case j.Every > 0 && now.Sub(cmp.Or(j.LastSuccess, j.Created))-j.Every > min(j.Every, maxDelay):
		return msg.M("backupjob.overdue", "dir", dir, "last", last, "advice", advice)
	}
	return msg.Msg{}
}

// CheckToken returns a warning if backups at an interval cannot rely on a token. An interval of 0 counts as a day.
func CheckToken(t starvault.TokenLifetime, every time.Duration, now time.Time) msg.Msg {
	switch {
	case t.Unknown:
		return msg.M("backupjob.token.unknown")
	case t.LimitedUses:
		return msg.M("backupjob.token.uses")
	case !t.Expires.IsZero() && t.Expires.Before(now):
		return msg.M("backupjob.token.expired", "time", msg.Stamp(t.Expires))
	case !t.Limit.IsZero() && t.Limit.Sub(now) < max(tokenNotice, 2*every):
		return msg.M("backupjob.token.limit", "time", msg.Stamp(t.Limit))
	case t.RenewedSeconds > 0 && time.Duration(t.RenewedSeconds)*time.Second <= 2*cmp.Or(every, day):
		return msg.M("backupjob.token.short", "time", msg.Stamp(t.Expires))
	}
	return msg.Msg{}
}
