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

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report/runhistory"
)

// maxRejections is how many rejected events are listed. One cause usually rejects them all.
const maxRejections = 5

type eventsOptions struct {
	term   *terminal
	finder *clusterFinder

	template bool
	target   runevents.Target
}

func newEvents(term *terminal, finder *clusterFinder, runs runStore) *cobra.Command {
	o := &eventsOptions{term: term, finder: finder}
	cmd := &cobra.Command{
		Use:     "events [RUN]",
		GroupID: groupRuns,
		Example: `  novatui events > novatui-events.jsonl
  novatui events | jq 'select(.novatui.overridden)'
  novatui events RUN --send https://opensearch.example.com:9200 \
    --cacert ca.pem --user novatui --password-file password.txt
  novatui events --template
  novatui events search https://opensearch.example.com:9200 --since 3h`,
		Args:              atMost(1),
		ValidArgsFunction: runs.complete,
		PreRunE:           term.offerFormats("json"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.checkFlags(cmd, args); err != nil {
				return err
			}
			if o.template {
				return output.WriteText(term.stdout, "the index template", runevents.Template)
			}
			return o.exportEvents(cmd, args)
		},
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.BoolVar(&o.template, "template", false, "help.flag.events-template")
	flags.StringVar(&o.target.URL, "send", "", "help.flag.events-send")
	addTargetFlags(cmd, &o.target)
	cmd.AddCommand(newEventSearch(term))
	return cmd
}

func addTargetFlags(cmd *cobra.Command, target *runevents.Target) {
	flags := cmd.Flags()
	flags.StringVar(&target.User, "user", "", "help.flag.events-user")
	flags.StringVar(&target.PasswordFile, "password-file", "", "help.flag.events-password-file")
	flags.StringVar(&target.TokenFile, "token-file", "", "help.flag.events-token-file")
	flags.StringVar(&target.CAFile, "cacert", "", "help.flag.events-cacert")
	flags.StringVar(&target.CertFile, "cert", "", "help.flag.events-cert")
	flags.StringVar(&target.KeyFile, "key", "", "help.flag.events-key")
}

func (o *eventsOptions) checkFlags(cmd *cobra.Command, args []string) error {
	if o.template && len(args) > 0 {
		return tooMany(cmd, args[0])
	}
	for _, name := range []string{"send", "user", "password-file", "token-file", "cacert", "cert", "key"} {
		switch flag := cmd.Flag(name); {
		case !flag.Changed:
		case flag.Value.String() == "": // With an unset variable, a timer would succeed and send nothing.
			return wrongUsage(msg.M("usage.empty-flag", "flag", "--"+name), msg.M("usage.hint.empty-flag"))
		case o.template:
			return wrongUsage(msg.M("events.usage.conflict", "flag", "--template", "other", "--"+name), helpHint(cmd))
		case o.target.URL == "":
			return wrongUsage(msg.M("events.usage.requires", "flag", "--"+name, "other", "--send"), helpHint(cmd))
		}
	}
	return nil
}

// exportEvents prints or sends events. An unreadable run does not hold back the others, but fails the command, because
// the export is incomplete.
func (o *eventsOptions) exportEvents(cmd *cobra.Command, args []string) error {
	export := func(documents []runevents.Document) error { return runevents.WriteLines(o.term.stdout, documents) }
	if o.target.URL != "" {
		client, err := runevents.NewClient(cmd.Context(), o.target)
		if err != nil {
			return badFile(err, helpHint(cmd))
		}
		export = func(documents []runevents.Document) error { return o.sendEvents(cmd.Context(), client, documents) }
	}
	cluster, err := o.selectEventCluster(args)
	if err != nil {
		return err
	}
	runs, problems, err := o.selectEventRuns(args, cluster)
	if err != nil {
		return err
	}
	var documents []runevents.Document
	for _, info := range slices.Backward(runs) {
		plan, journal, err := engine.LoadRun(o.term.env.runsDir(), info.ID)
		if err != nil {
			problems = append(problems, engine.Problem{Path: filepath.Join(o.term.env.runsDir(), info.ID), Err: err})
			continue
		}
		run := runevents.Run{Plan: plan, Journal: journal, Drill: drill.IsPractice(info) || info.Origin.Drill != ""}
		documents = append(documents, runevents.Convert(run)...)
	}
	for _, problem := range problems {
		o.term.printf("novatui: %v", problem)
	}
	var records []runevents.Record
	var unreadable error
	if len(args) == 0 {
		records, unreadable = runevents.ReadRecords(string(o.term.env.stateDir()), cluster)
	}
	if len(runs)+len(records) > 0 {
		err = export(runevents.MergeRecords(documents, records))
	} else if len(problems) == 0 {
		o.term.printLine("cmd.runs.none", "dir", o.term.env.runsDir())
	}
	if err == nil && len(problems) > 0 {
		return msg.Error{Msg: msg.M("events.unreadable", "n", len(problems))}
	}
	return cmp.Or(err, unreadable)
}

// selectEventCluster returns the name of the cluster whose events are wanted, or "" for all.
func (o *eventsOptions) selectEventCluster(args []string) (string, error) {
	if len(args) > 0 || !o.finder.isNamed() {
		return "", nil
	}
	cluster, err := o.finder.named()
	return cluster.Name, err
}

// selectEventRuns returns the named run, or else all runs of this machine or of the named cluster, newest first.
func (o *eventsOptions) selectEventRuns(args []string, cluster string) ([]engine.RunInfo, []engine.Problem, error) {
	if len(args) == 1 {
		info, err := engine.Info(o.term.env.runsDir(), args[0])
		if errors.Is(err, fs.ErrNotExist) {
			return nil, nil, newNoRunError(args[0])
		}
		if err != nil {
			return nil, nil, fmt.Errorf("reading run %s: %w", args[0], err)
		}
		return []engine.RunInfo{info}, nil, nil
	}
	runs, problems := runhistory.ListStored(o.term.env.runsDir(), cluster)
	return runs, problems, nil
}

func (o *eventsOptions) sendEvents(ctx context.Context, client *runevents.Client, documents []runevents.Document) error {
	result, err := client.Send(ctx, documents)
	if result.TemplateUnknown && result.Stored > 0 {
		o.term.advise("events.template-unknown")
	}
	for _, r := range result.Rejected[:min(len(result.Rejected), maxRejections)] {
		o.term.printLine("events.rejected", "id", r.ID, "reason", r.Reason)
	}
	o.term.printLine("events.summary", "total", result.Total, "stored", result.Stored, "duplicates", result.Duplicates,
		"rejected", len(result.Rejected), "unconfirmed", result.CountUnconfirmed())
	if err == nil && len(result.Rejected) > 0 {
		return msg.WithHint(msg.Error{Msg: msg.M("events.send.rejected", "n", len(result.Rejected))}, msg.M("events.hint.rejected"))
	}
	return err
}

// recordSecretAccess keeps for `novatui events` that a command handled secrets. s is nil if it read a local file.
// A failure to record is only a warning: a full disk on this machine must not stop a recovery.
func recordSecretAccess(term *terminal, s *session.Session, action runevents.Action, completed bool) {
	if err := appendSecretAccess(term, s, action, completed); err != nil {
		term.printWrapped("events.record.failed", "error", err.Error())
	}
}

func appendSecretAccess(term *terminal, s *session.Session, action runevents.Action, completed bool) error {
	r := runevents.Record{Action: action, Outcome: runevents.Failure}
	if completed {
		r.Outcome = runevents.Success
	}
	var sshUsers map[string]string
	if s != nil {
		r.Cluster, r.Environment, sshUsers = s.Inventory().Name, s.Inventory().Environment, s.ListSSHUsers()
		r.Drill = s.Led.Drill != "" || drill.IsPractice(engine.RunInfo{Cluster: r.Cluster, Environment: r.Environment})
	}
	r.Operator = engine.IdentifyOperator(sshUsers)
	return runevents.AppendRecord(string(term.env.stateDir()), r)
}
