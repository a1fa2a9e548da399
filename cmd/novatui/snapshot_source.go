package main

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/recovery/pointintime"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/undelete/keyring"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/timearg"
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
func reportTime(term *terminal, flag string, at time.Time) {
	if !at.IsZero() {
		term.printLine("time.understood", "flag", flag, "time", timearg.Describe(at))
	}
}

// withCopies calls use with the copies that were named: files of this machine, and what a cluster has, for which it
// is connected to.
func (o *snapshotOptions) withCopies(ctx context.Context, names []string, use func(*session.Session, []session.Source) error) (err error) {
	if i := slices.IndexFunc(names, backup.IsStdin); i >= 0 && slices.ContainsFunc(names[i+1:], backup.IsStdin) {
		return wrongUsage(msg.M("usage.stdin-twice"), msg.M("usage.hint.stdin-twice"))
	}
	var s *session.Session
	if slices.ContainsFunc(names, session.OnNode) {
		if s, err = o.sessions.open(ctx, toRead); err != nil {
			return err
		}
		defer s.Close()
	}
	sources := make([]session.Source, len(names))
	for i, name := range names {
		remove := func() {}
		if session.OnNode(name) {
			sources[i], err = s.Source(ctx, name)
		} else {
			sources[i], remove, err = o.term.backups().OpenSnapshot(ctx, s, name, "stdin")
		}
		if err != nil {
			return err
		}
		defer remove()
	}
	return use(s, sources)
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
func (o *snapshotOptions) withSources(cmd *cobra.Command, names []string, use func(*session.Session, sources) error) error {
	ctx, flag := cmd.Context(), cmd.Flag(untilFlag)
	if !flag.Changed {
		return o.withCopies(ctx, names, func(s *session.Session, from []session.Source) error {
			return use(s, sources{labels: names, from: from})
		})
	}
	until, err := parsePoint(flag.Value.String())
	if err != nil {
		return err
	}
	reportTime(o.term, "--until", until.Time)
	at := len(names) - 1
	if names[at] == session.Live && names[0] != session.Live {
		at = 0
	}
	return o.withCopies(ctx, slices.Delete(slices.Clone(names), at, at+1), func(s *session.Session, others []session.Source) (err error) {
		if s == nil {
			if s, err = o.connectForWALs(ctx, names[at]); err != nil {
				return err
			}
			if s != nil {
				defer s.Close()
			}
		}
		r := pointintime.Request{Session: s, Dirs: o.term.env.stateDir(), Name: names[at], Until: until}
		if !session.OnNode(r.Name) {
			file, remove, err := o.term.backups().OpenLocal(ctx, r.Name, "stdin")
			if err != nil {
				return err
			}
			defer remove()
			r.Local = file
		}
		state, err := replayUntil(ctx, o.term, r)
		if err != nil {
			return err
		}
		defer state.Close()
		labels := slices.Clone(names)
		labels[at] = o.term.text("cmd.until.label", "name", state.BaseName, "revision", state.Revision)
		return use(s, sources{labels, slices.Insert(others, at, session.Source(state.File)), state})
	})
}

// connectForWALs opens the cluster. A local source may do without one, so the session can be nil.
func (o *snapshotOptions) connectForWALs(ctx context.Context, name string) (*session.Session, error) {
	if !session.OnNode(name) {
		return o.sessions.openIfAny(ctx)
	}
	return o.sessions.open(ctx, toRead)
}

// replayUntil is pointintime.Open with its progress and notes on stderr.
func replayUntil(ctx context.Context, term *terminal, r pointintime.Request) (*pointintime.State, error) {
	term.advise("replay.reading")
	bar := term.console().NewProgressBar(term.text("replay.progress"))
	r.Progress = func(done, total uint64) { bar.Update(done, total) }
	r.Report = func(note msg.Msg) {
		bar.Close()
		bar = term.console().NewProgressBar(term.text("replay.progress"))
		term.printParagraph(term.advicePrinter().S(note))
	}
	defer func() { bar.Close() }()
	return pointintime.Open(ctx, r)
}

const encryptionConfigFlag = "encryption-config"

// offerEncryptionConfig adds the flag that withKeys reads.
func offerEncryptionConfig(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String(encryptionConfigFlag, "", "help.flag.encryption-config")
	return cmd
}

// withKeys is withSources for a command that decrypts.
func (o *snapshotOptions) withKeys(cmd *cobra.Command, names []string, use func(*keyring.Keyring, sources) error) error {
	keys := &keyring.Keyring{Connect: o.sessions.openIfAny, Warn: o.term.printMsg}
	defer keys.Close()
	if flag := cmd.Flag(encryptionConfigFlag); flag.Changed {
		if err := keys.AddFile(cmd.Context(), flag.Value.String()); err != nil {
			return err
		}
	}
	return o.withSources(cmd, names, func(s *session.Session, read sources) error {
		if keys.Session = s; read.replayed != nil {
			keys.Backup = read.replayed.Base
		}
		return use(keys, read)
	})
}

// findTokens reads the cluster for the token check of local files. A failure is only a warning: the files can be
// verified without it.
func (o *snapshotOptions) findTokens(ctx context.Context) backup.Cluster {
	var cluster backup.Cluster
	s, err := o.sessions.openIfAny(ctx)
	if s != nil {
		defer s.Close()
		cluster, err = backup.ReadCluster(ctx, s)
	}
	if err != nil && ctx.Err() == nil {
		o.term.printWrapped("distro-backup.token.unchecked", "why", o.term.console().FormatError(err))
	}
	return cluster
}
