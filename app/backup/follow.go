package backup

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync"
	"time"

	"github.com/novatui/novatui/app/backup/walarchive"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/remote"
)

// FollowOptions say how Follow saves snapshots, and how often it copies the WAL.
type FollowOptions struct {
	SaveOptions
	Interval time.Duration
	// Saved is told the outcome of each backup.
	Saved func(error)
	// ReadToken, if set, is called before each backup: the operator may have replaced the token.
	ReadToken func(context.Context) (starvault.Secret, error)
	// Program, if set, is the path of this program. Follow ends with ErrUpgraded once that is replaced.
	Program string
}

// Follow archives the cluster's WAL in a directory, whose path is absolute, until the context ends. It prints a line for
// each event, and the path of each file that a backup adds.
func (c Client) Follow(ctx context.Context, s *session.Session, dir string, o FollowOptions) error {
	var printing sync.Mutex
	report := func(m msg.Msg) {
		printing.Lock()
		defer printing.Unlock()
		c.Console.Printf("%s %s", msg.Stamp(time.Now()), c.Console.Printer.S(m))
	}
	warn := func(err error) {
		why := strings.ReplaceAll(msg.Unmarked(c.Console.FormatError(err)), "\n", "; ")
		report(msg.M("archive.failed", "why", remote.OneLine(why)))
	}
	archive := walarchive.Options{
		Dir: dir, Interval: o.Interval, KeepDays: o.KeepDays, Report: report, Warn: warn,
		Save: func(ctx context.Context) (etcddb.Copy, error) {
			o := o.refreshToken(ctx, warn)
			from, x, err := takeFreshSnapshot(ctx, s, dir, o.SaveOptions)
			var out SaveResult
			defer func() {
				if ctx.Err() == nil { // Stopping the follower is no failure.
					c.RecordRun(o.SaveOptions, out, err)
				}
			}()
			if err != nil {
				return etcddb.Copy{}, err
			}
			report(msg.M("archive.saved", "node", from, "revision", x.Revision))
			_ = output.WriteText(c.Console.Stdout, "the answer", x.Path+"\n") // A reader that is gone must not stop the archive.
			err = c.saveExtras(ctx, s, x, o.SaveOptions, &out)
			if o.Saved(err); err != nil && ctx.Err() == nil {
				report(msg.M("archive.incomplete", "why", remote.OneLine(msg.Unmarked(c.Console.FormatError(err)))))
			}
			return x.Copy, nil
		},
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	tasks := []func() error{
		func() error { return s.FollowWAL(ctx, archive) },
		func() error { refreshMetrics(ctx, o, report); return nil },
	}
	if o.Program != "" {
		tasks = append(tasks, func() error { return awaitUpgrade(ctx, o.Program, o.Interval) })
	}
	err := cmp.Or(remote.Each(tasks, func(_ int, task func() error) error {
		defer stop()
		return task()
	})...)
	if err == nil {
		report(msg.M("archive.ended"))
	} else if errors.Is(err, ErrUpgraded) {
		report(msg.M("cmd.follow.upgraded", "path", o.Program))
	}
	return err
}

// refreshToken returns the options with the token that is in the file now, or else with the first one.
func (o FollowOptions) refreshToken(ctx context.Context, warn func(error)) FollowOptions {
	if o.ReadToken == nil {
		return o
	}
	if token, err := o.ReadToken(ctx); err != nil {
		warn(err)
	} else {
		o.Token = token
	}
	return o
}

// takeFreshSnapshot diagnoses first, because the session may be months old.
func takeFreshSnapshot(ctx context.Context, s *session.Session, dir string, o SaveOptions) (from string, x etcddb.Inspection, err error) {
	if _, _, err := s.Diagnose(ctx); err != nil {
		return "", x, err
	}
	return takeSnapshot(ctx, s, dir, o)
}
