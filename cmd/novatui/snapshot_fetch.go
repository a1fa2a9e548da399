package main

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/backup/kopia"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// fetchOptions say where a repository lies, and which of its snapshots are meant.
type fetchOptions struct {
	term     *terminal
	sessions *connector

	kopia.Place
	name, before string
	full         bool
}

func newSnapshotFetch(term *terminal, sessions *connector) *cobra.Command {
	o := &fetchOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use: "fetch REPOSITORY [TO]",
		Example: `  novatui snapshot fetch s3://velero --endpoint s3.example.com
  novatui snapshot fetch s3://velero --endpoint s3.example.com --region ru-1 master-1
  novatui snapshot fetch /mnt/kopia --before '2026-06-11 14:00' ./
  novatui snapshot fetch s3://velero --endpoint s3.example.com --full ./`,
		Args: oneOrMore(msg.M("fetch.arg.repository"), atMost(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Repository = args[0]; o.InS3() && o.Endpoint == "" {
				return wrongUsage(msg.M("fetch.no-endpoint"), helpHint(cmd))
			}
			if o.full && (len(args) == 1 || !isDirArgument(args[1])) {
				return wrongUsage(msg.M("vaultbackup.fetch.needs-dir"), helpHint(cmd))
			}
			if len(args) == 1 {
				return o.listRepository(cmd.Context())
			}
			return o.fetchSnapshot(cmd.Context(), args[1])
		},
	}
	cmd.Flags().StringVar(&o.Endpoint, "endpoint", "", "help.flag.endpoint")
	cmd.Flags().StringVar(&o.Region, "region", "", "help.flag.region")
	cmd.Flags().StringVar(&o.Authority, "cacert", "", "help.flag.cacert")
	cmd.Flags().StringVar(&o.before, "before", "", "help.flag.before")
	cmd.Flags().StringVar(&o.name, "name", "", "help.flag.snapshot-name")
	cmd.Flags().BoolVar(&o.full, "full", false, "help.flag.fetch-full")
	return cmd
}

// moment reads --before by this machine's clock, as the list shows times; without the flag it is zero.
func (o *fetchOptions) moment() (time.Time, error) {
	if o.before == "" {
		return time.Time{}, nil
	}
	for _, layout := range []string{time.DateTime, time.DateTime + " MST", "2006-01-02 15:04", "2006-01-02 15:04 MST", time.DateOnly, time.RFC3339} {
		t, err := time.ParseInLocation(layout, o.before, time.Local)
		// Go takes the name of any zone but ours for UTC.
		if err == nil && (layout == time.RFC3339 || t.Location() == time.Local || t.Location() == time.UTC) {
			return t, nil
		}
	}
	return time.Time{}, wrongUsage(msg.M("fetch.no-time", "given", o.before), msg.M("fetch.hint.time"))
}

// inRepository opens the repository for the time of use.
func (o *fetchOptions) inRepository(ctx context.Context, use func(*backup.Scan) error) error {
	before, err := o.moment()
	if err != nil {
		return err
	}
	program, err := exec.LookPath("kopia")
	if err != nil {
		return msg.WithHint(msg.Error{Msg: msg.M("fetch.no-kopia")}, msg.M("fetch.hint.kopia"))
	}
	env, err := o.withSecrets(ctx, o.Secrets())
	if err != nil {
		return err
	}
	o.term.printWrapped("fetch.looking", "repository", o.Repository)
	r, err := kopia.Open(ctx, program, env, o.Place)
	if err != nil {
		return err
	}
	defer r.Close()
	return use(&backup.Scan{Repository: r, Client: o.term.backups(), Name: o.name, Before: before, Full: o.full, State: o.term.env.stateDir()})
}

// withSecrets is the environment with the variables that it lacks, which are asked for.
func (o *fetchOptions) withSecrets(ctx context.Context, names []string) ([]string, error) {
	env := slices.Clone(o.term.env)
	if names = slices.DeleteFunc(names, func(name string) bool { return o.term.env.get(name) != "" }); len(names) == 0 {
		return env, nil
	}
	tty, err := o.term.openPrompt()
	if err != nil {
		return nil, wrongUsage(msg.M("fetch.no-secrets", "names", names), msg.M("fetch.hint.secrets"))
	}
	defer tty.Close()
	for _, name := range names {
		if name == kopia.Password {
			o.term.printWrapped("fetch.password-is")
		}
		value, err := tty.secret(ctx, name+":")
		if err != nil {
			return nil, fmt.Errorf("prompting for %s: %w", name, err)
		}
		if name != kopia.Password { // A pasted access key often ends in a space, which is never part of it.
			value = strings.TrimSpace(value)
		}
		if value == "" { // kopia would ask for it, and nobody would see that
			return nil, wrongUsage(msg.M("fetch.no-secrets", "names", name), msg.M("fetch.hint.secrets"))
		}
		env = append(env, name+"="+value)
	}
	return env, nil
}

func (o *fetchOptions) listRepository(ctx context.Context) error {
	format, err := o.term.outputFormat("table", "json")
	if err != nil {
		return err
	}
	return o.inRepository(ctx, func(scan *backup.Scan) error {
		found, err := scan.List(ctx)
		if err != nil && (len(found) == 0 || ctx.Err() != nil) {
			return err
		}
		if err != nil { // A failure further back must not hide the newer snapshots.
			o.term.printError(ctx, err)
		}
		return scan.Print(found, format == "json")
	})
}

func (o *fetchOptions) fetchSnapshot(ctx context.Context, to string) error {
	if _, err := o.term.outputFormat("path"); err != nil {
		return err
	}
	if isDirArgument(to) {
		return o.fetchHere(ctx, to)
	}
	node, _ := nodepath.Split(to)
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	if _, err := s.Host(ctx, node); err != nil { // before a download that may be long
		return err
	}
	return o.inRepository(ctx, func(scan *backup.Scan) error { return scan.FetchToNode(ctx, s, to) })
}

// isDirArgument tells a directory of this machine from NODE[:PATH].
func isDirArgument(to string) bool {
	node, _ := nodepath.Split(to)
	return strings.Contains(node, "/") || node == "."
}

func (o *fetchOptions) fetchHere(ctx context.Context, dir string) error {
	if err := requireDir(dir, msg.Msg{}); err != nil {
		return err
	}
	return o.inRepository(ctx, func(scan *backup.Scan) error { return scan.FetchToDir(ctx, dir) })
}
