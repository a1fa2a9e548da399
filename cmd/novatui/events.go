package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/internal/view/runhistory"
	"github.com/novatui/novatui/workflows/engine"
)

// maxRejections is how many rejected events are listed. One cause usually rejects them all.
const maxRejections = 5

type eventsFlags struct {
	template bool
	target   runevents.Target
}

func newEvents(p *program) *cobra.Command {
	var f eventsFlags
	cmd := &cobra.Command{
		Use:     "events [RUN]",
		GroupID: groupRuns,
		Example: `  novatui events > novatui-events.jsonl
  novatui events | jq 'select(.novatui.overridden)'
  novatui events RUN --send https://opensearch.example.com:9200 \
    --cacert ca.pem --user novatui --password-file password.txt
  novatui events --template`,
		Args:              atMost(1),
		ValidArgsFunction: p.completeRuns,
		PreRunE:           p.offerFormats("json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkEventsFlags(cmd, f, args); err != nil {
				return err
			}
			if f.template {
				return output.WriteText(p.stdout, "the index template", runevents.Template)
			}
			return p.exportEvents(cmd, f.target, args)
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.BoolVar(&f.template, "template", false, "help.flag.events-template")
	flags.StringVar(&f.target.URL, "send", "", "help.flag.events-send")
	flags.StringVar(&f.target.User, "user", "", "help.flag.events-user")
	flags.StringVar(&f.target.PasswordFile, "password-file", "", "help.flag.events-password-file")
	flags.StringVar(&f.target.TokenFile, "token-file", "", "help.flag.events-token-file")
	flags.StringVar(&f.target.CAFile, "cacert", "", "help.flag.events-cacert")
	flags.StringVar(&f.target.CertFile, "cert", "", "help.flag.events-cert")
	flags.StringVar(&f.target.KeyFile, "key", "", "help.flag.events-key")
	return cmd
}

func checkEventsFlags(cmd *cobra.Command, f eventsFlags, args []string) error {
	if f.template && len(args) > 0 {
		return tooMany(cmd, args[0])
	}
	for _, name := range []string{"send", "user", "password-file", "token-file", "cacert", "cert", "key"} {
		switch flag := cmd.Flag(name); {
		case !flag.Changed:
		case flag.Value.String() == "": // With an unset variable, a timer would succeed and send nothing.
			return wrongUsage(msg.M("usage.empty-flag", "flag", "--"+name), msg.M("usage.hint.empty-flag"))
		case f.template:
			return wrongUsage(msg.M("events.usage.conflict", "flag", "--template", "other", "--"+name), helpHint(cmd))
		case f.target.URL == "":
			return wrongUsage(msg.M("events.usage.requires", "flag", "--"+name, "other", "--send"), helpHint(cmd))
		}
	}
	return nil
}

// exportEvents prints or sends events. An unreadable run does not hold back the others, but fails the command, because
// the export is incomplete.
func (p *program) exportEvents(cmd *cobra.Command, target runevents.Target, args []string) error {
	export := func(documents []runevents.Document) error { return runevents.WriteLines(p.stdout, documents) }
	if target.URL != "" {
		client, err := runevents.NewClient(target)
		if err != nil {
			return badFile(err, helpHint(cmd))
		}
		export = func(documents []runevents.Document) error { return p.sendEvents(cmd.Context(), client, documents) }
	}
	cluster, err := p.selectEventCluster(args)
	if err != nil {
		return err
	}
	runs, problems, err := p.selectEventRuns(args, cluster)
	if err != nil {
		return err
	}
	var documents []runevents.Document
	for _, info := range slices.Backward(runs) {
		plan, journal, err := engine.LoadRun(p.runsDir(), info.ID)
		if err != nil {
			problems = append(problems, engine.Problem{Path: filepath.Join(p.runsDir(), info.ID), Err: err})
			continue
		}
		run := runevents.Run{Plan: plan, Journal: journal, Drill: drill.IsPractice(info) || info.Origin.Drill != ""}
		documents = append(documents, runevents.Convert(run)...)
	}
	for _, problem := range problems {
		p.say("novatui: %v", problem)
	}
	var records []runevents.Record
	var unreadable error
	if len(args) == 0 {
		records, unreadable = runevents.ReadRecords(string(p.stateDir()), cluster)
	}
	if len(runs)+len(records) > 0 {
		err = export(runevents.MergeRecords(documents, records))
	} else if len(problems) == 0 {
		p.say("%s", p.t("cmd.runs.none", "dir", p.runsDir()))
	}
	if err == nil && len(problems) > 0 {
		return msg.Error{Msg: msg.M("events.unreadable", "n", len(problems))}
	}
	return cmp.Or(err, unreadable)
}

// selectEventCluster returns the name of the cluster whose events are wanted, or "" for all.
func (p *program) selectEventCluster(args []string) (string, error) {
	if len(args) > 0 || p.flags.cluster == "" && p.flags.nodes == "" {
		return "", nil
	}
	cluster, err := p.named()
	return cluster.Name, err
}

// selectEventRuns returns the named run, or else all runs of this machine or of the named cluster, newest first.
func (p *program) selectEventRuns(args []string, cluster string) ([]engine.RunInfo, []engine.Problem, error) {
	if len(args) == 1 {
		info, err := engine.Info(p.runsDir(), args[0])
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil, wrongUsage(msg.M("usage.no-run", "run", args[0]), msg.M("usage.hint.runs"))
		}
		if err != nil {
			return nil, nil, fmt.Errorf("reading run %s: %w", args[0], err)
		}
		return []engine.RunInfo{info}, nil, nil
	}
	runs, problems := runhistory.ListStored(p.runsDir(), cluster)
	return runs, problems, nil
}

func (p *program) sendEvents(ctx context.Context, client *runevents.Client, documents []runevents.Document) error {
	result, err := client.Send(ctx, documents)
	if result.TemplateUnknown && result.Stored > 0 {
		p.advise("events.template-unknown")
	}
	for _, r := range result.Rejected[:min(len(result.Rejected), maxRejections)] {
		p.say("%s", p.t("events.rejected", "id", r.ID, "reason", r.Reason))
	}
	p.say("%s", p.t("events.summary", "total", result.Total, "stored", result.Stored, "duplicates", result.Duplicates,
		"rejected", len(result.Rejected), "unconfirmed", result.CountUnconfirmed()))
	if err == nil && len(result.Rejected) > 0 {
		return msg.WithHint(msg.Error{Msg: msg.M("events.send.rejected", "n", len(result.Rejected))}, msg.M("events.hint.rejected"))
	}
	return err
}
