package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/pointintime"
	"github.com/novatui/novatui/cmd/novatui/internal/timearg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/internal/recovery/replay"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows"
)

const untilFlag = "until"

// offerUntil adds the flag that withSources reads.
func offerUntil(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String(untilFlag, "", "help.flag.until.read")
	return cmd
}

// parsePoint reads the value of --until.
func parsePoint(text string) (replay.Target, error) {
	why := timearg.ErrNoTime
	target, ok := replay.ParseTarget(text, func(text string) (at time.Time, ok bool) {
		at, why = timearg.Parse(text, time.Now())
		return at, why == nil
	})
	if ok {
		return target, nil
	}
	what := msg.M("replay.usage.until", "given", text)
	if why != nil && !errors.Is(why, timearg.ErrNoTime) {
		what = explainTime("--until", text, why)
	}
	return target, wrongUsage(what, msg.M("time.examples.until", "times", msg.M("time.examples")))
}

// explainTime returns the text for an error of timearg.Parse.
func explainTime(flag, given string, err error) msg.Msg {
	why := msg.M("time.unknown")
	if refusal, ok := errors.AsType[msg.Error](err); ok {
		why = refusal.Msg
	}
	return msg.M("time.refused", "flag", flag, "given", given, "why", why)
}

// reportTime prints how the value of a flag was understood, if it is a time.
func (p *program) reportTime(flag string, at time.Time) {
	if !at.IsZero() {
		p.say("%s", p.t("time.understood", "flag", flag, "time", timearg.Describe(at)))
	}
}

// sources are what a command reads.
type sources struct {
	// labels name them in messages.
	labels []string
	from   []session.Source
	// replayed is the one that --until applies to; nil without the flag.
	replayed *pointintime.State
}

// withSources is withCopies for a command with --until. That applies to the last source that is not live, if there is one.
func (p *program) withSources(cmd *cobra.Command, names []string, use func(*session.Session, sources) error) error {
	ctx, flag := cmd.Context(), cmd.Flag(untilFlag)
	if !flag.Changed {
		return p.withCopies(ctx, names, func(s *session.Session, from []session.Source) error {
			return use(s, sources{labels: names, from: from})
		})
	}
	until, err := parsePoint(flag.Value.String())
	if err != nil {
		return err
	}
	p.reportTime("--until", until.Time)
	at := len(names) - 1
	if names[at] == session.Live && names[0] != session.Live {
		at = 0
	}
	return p.withCopies(ctx, slices.Delete(slices.Clone(names), at, at+1), func(s *session.Session, others []session.Source) (err error) {
		if s == nil {
			if s, err = p.connectForWALs(ctx, names[at]); err != nil {
				return err
			}
			if s != nil {
				defer s.Close()
			}
		}
		r := pointintime.Request{Session: s, Dirs: p.stateDir(), Name: names[at], Until: until}
		if !session.OnNode(r.Name) {
			file, remove, err := p.backups().OpenLocal(r.Name, "stdin")
			if err != nil {
				return err
			}
			defer remove()
			r.Local = file
		}
		state, err := p.replayUntil(ctx, r)
		if err != nil {
			return err
		}
		defer state.Close()
		labels := slices.Clone(names)
		labels[at] = p.t("cmd.until.label", "name", state.BaseName, "revision", state.Revision)
		return use(s, sources{labels, slices.Insert(others, at, session.Source(state.File)), state})
	})
}

// connectForWALs opens the cluster. A local source may do without one, so the session can be nil.
func (p *program) connectForWALs(ctx context.Context, name string) (*session.Session, error) {
	if !session.OnNode(name) {
		return p.connectForKeys(ctx)
	}
	p.looks = true
	return p.openSession(ctx)
}

// replayUntil is pointintime.Open with its progress and notes on stderr.
func (p *program) replayUntil(ctx context.Context, r pointintime.Request) (*pointintime.State, error) {
	p.advise("replay.reading")
	bar := p.console().NewProgressBar(p.t("replay.progress"))
	r.Progress = func(done, total uint64) { bar.Update(done, total) }
	r.Report = func(note msg.Msg) {
		bar.Close()
		bar = p.console().NewProgressBar(p.t("replay.progress"))
		p.console().PrintWrapped(p.advicePrinter().S(note))
	}
	defer func() { bar.Close() }()
	return pointintime.Open(ctx, r)
}

// chooseBeforePoint replaces a local directory by its snapshot from before a point in time, which may not be its newest.
func (p *program) chooseBeforePoint(ctx context.Context, s *session.Session, refs []workflows.SnapshotRef, until replay.Target) error {
	for i, ref := range refs {
		if until.IsZero() || ref.Node != "" && ref.Node != etcdops.LocalNode {
			continue
		}
		path, err := pointintime.ChooseInDirectory(ctx, pointintime.Request{Session: s, Dirs: s.Dirs, Local: session.File{Path: ref.Path}, Until: until})
		if err != nil {
			return err
		}
		if path != "" {
			refs[i] = workflows.SnapshotRef{Node: etcdops.LocalNode, Path: path}
			p.console().PrintWrapped(p.t("local.chosen", "path", path))
		}
	}
	return nil
}
