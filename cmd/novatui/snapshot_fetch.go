package main

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/etcdops/kopia"
	"github.com/novatui/novatui/internal/text/nodepath"
)

// fetchFlags say where a repository lies, and which of its snapshots are meant.
type fetchFlags struct {
	kopia.Place
	name, before string
	full         bool
}

func newSnapshotFetch(p *program) *cobra.Command {
	var f fetchFlags
	cmd := &cobra.Command{
		Use: "fetch REPOSITORY [TO]",
		Example: `  novatui snapshot fetch s3://velero --endpoint s3.example.com
  novatui snapshot fetch s3://velero --endpoint s3.example.com --region ru-1 master-1
  novatui snapshot fetch /mnt/kopia --before '2026-06-11 14:00' ./
  novatui snapshot fetch s3://velero --endpoint s3.example.com --full ./`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exactly(msg.M("fetch.arg.repository"))(cmd, args)
			}
			return atMost(2)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.Repository = args[0]; f.InS3() && f.Endpoint == "" {
				return wrongUsage(msg.M("fetch.no-endpoint"), helpHint(cmd))
			}
			if f.full && (len(args) == 1 || !isDirArgument(args[1])) {
				return wrongUsage(msg.M("vaultbackup.fetch.needs-dir"), helpHint(cmd))
			}
			if len(args) == 1 {
				return p.listRepository(cmd.Context(), f)
			}
			return p.fetchSnapshot(cmd.Context(), f, args[1])
		},
	}
	cmd.Flags().StringVar(&f.Endpoint, "endpoint", "", "help.flag.endpoint")
	cmd.Flags().StringVar(&f.Region, "region", "", "help.flag.region")
	cmd.Flags().StringVar(&f.Authority, "cacert", "", "help.flag.cacert")
	cmd.Flags().StringVar(&f.before, "before", "", "help.flag.before")
	cmd.Flags().StringVar(&f.name, "name", "", "help.flag.snapshot-name")
	cmd.Flags().BoolVar(&f.full, "full", false, "help.flag.fetch-full")
	return cmd
}

// moment reads --before by this machine's clock, as the list shows times; without the flag it is zero.
func (f fetchFlags) moment() (time.Time, error) {
	if f.before == "" {
		return time.Time{}, nil
	}
	for _, layout := range []string{time.DateTime, time.DateTime + " MST", "2006-01-02 15:04", "2006-01-02 15:04 MST", time.DateOnly, time.RFC3339} {
		t, err := time.ParseInLocation(layout, f.before, time.Local)
		// Go takes the name of any zone but ours for UTC.
		if err == nil && (layout == time.RFC3339 || t.Location() == time.Local || t.Location() == time.UTC) {
			return t, nil
		}
	}
	return time.Time{}, wrongUsage(msg.M("fetch.no-time", "given", f.before), msg.M("fetch.hint.time"))
}

// inRepository opens the repository for the time of use.
func (p *program) inRepository(ctx context.Context, f fetchFlags, use func(*backup.Scan) error) error {
	before, err := f.moment()
	if err != nil {
		return err
	}
	program, err := exec.LookPath("kopia")
	if err != nil {
		return msg.WithHint(msg.Error{Msg: msg.M("fetch.no-kopia")}, msg.M("fetch.hint.kopia"))
	}
	env, err := p.withSecrets(ctx, f.Secrets())
	if err != nil {
		return err
	}
	p.say("%s", output.WrapSentence(p.t("fetch.looking", "repository", f.Repository), ""))
	r, err := kopia.Open(ctx, program, env, f.Place)
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }() // a temporary folder of ours
	return use(&backup.Scan{Repository: r, Client: p.backups(), Name: f.name, Before: before, Full: f.full, State: p.stateDir()})
}

// withSecrets is the environment with the variables that it lacks, which are asked for.
func (p *program) withSecrets(ctx context.Context, names []string) ([]string, error) {
	env := slices.Clone(p.env)
	if names = slices.DeleteFunc(names, func(name string) bool { return p.getenv(name) != "" }); len(names) == 0 {
		return env, nil
	}
	tty, err := p.terminal()
	if err != nil {
		return nil, wrongUsage(msg.M("fetch.no-secrets", "names", names), msg.M("fetch.hint.secrets"))
	}
	defer tty.Close()
	for _, name := range names {
		if name == kopia.Password {
			p.say("%s", output.WrapSentence(p.t("fetch.password-is"), ""))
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

func (p *program) listRepository(ctx context.Context, f fetchFlags) error {
	format, err := p.outputFormat("table", "json")
	if err != nil {
		return err
	}
	return p.inRepository(ctx, f, func(scan *backup.Scan) error {
		found, err := scan.List(ctx)
		if err != nil && (len(found) == 0 || ctx.Err() != nil) {
			return err
		}
		if err != nil { // A failure further back must not hide the newer snapshots.
			p.printError(ctx, err)
		}
		return scan.Print(found, format == "json")
	})
}

func (p *program) fetchSnapshot(ctx context.Context, f fetchFlags, to string) error {
	if _, err := p.outputFormat("path"); err != nil {
		return err
	}
	if isDirArgument(to) {
		return p.fetchHere(ctx, f, to)
	}
	node, _ := nodepath.Split(to)
	s, err := p.openSession(ctx)
	if err != nil {
		return err
	}
	defer s.Close()
	if _, err := s.Host(ctx, node); err != nil { // before a download that may be long
		return err
	}
	return p.inRepository(ctx, f, func(scan *backup.Scan) error { return scan.FetchToNode(ctx, s, to) })
}

// isDirArgument tells a directory of this machine from NODE[:PATH].
func isDirArgument(to string) bool {
	node, _ := nodepath.Split(to)
	return strings.Contains(node, "/") || node == "."
}

func (p *program) fetchHere(ctx context.Context, f fetchFlags, dir string) error {
	if err := requireDir(dir, msg.Msg{}); err != nil {
		return err
	}
	return p.inRepository(ctx, f, func(scan *backup.Scan) error { return scan.FetchToDir(ctx, dir) })
}
