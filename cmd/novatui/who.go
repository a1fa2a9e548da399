package main

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/auditlog"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/timearg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/remote"
)

func newWho(term *terminal, sessions *connector) *cobra.Command {
	var since string
	var reads, refused bool
	cmd := &cobra.Command{
		Use:     "who [KIND [NAMESPACE/]NAME]",
		GroupID: groupInspect,
		Example: `  novatui who configmap shop/prices
  novatui who namespace shop
  novatui who --since 3h
  novatui who secret shop/db --reads
  novatui who --refused`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			if len(args) == 1 {
				if _, _, _, isKind := kubeobject.FindBuiltIn(args[0]); !isKind {
					return wrongUsage(explainMissingKind(args[0]), helpHint(cmd))
				}
			}
			return exactly(msg.M("usage.arg.kind"), msg.M("usage.arg.object"))(cmd, args)
		},
		PreRunE: term.offerFormats("table", "json", "wide"),
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := parseWhoRequest(cmd, args, since)
			if err != nil {
				return err
			}
			switch {
			case reads && refused:
				return wrongUsage(msg.M("who.usage.topic"), helpHint(cmd))
			case reads:
				r.Topic = auditlog.Reads
			case refused:
				r.Topic = auditlog.Refusals
			}
			if since != "" {
				reportTime(term, "--since", r.Since)
			}
			return runWho(cmd.Context(), term, sessions, r)
		},
	}
	cmd.Flags().StringVar(&since, "since", "", "help.flag.who.since")
	cmd.Flags().BoolVar(&reads, "reads", false, "help.flag.who.reads")
	cmd.Flags().BoolVar(&refused, "refused", false, "help.flag.who.refused")
	return cmd
}

// explainMissingKind returns the error for a single argument that is no built-in kind: a name, or kubectl's KIND/NAME.
func explainMissingKind(given string) msg.Msg {
	kind, name, _ := strings.Cut(given, "/")
	if _, _, _, isKind := kubeobject.FindBuiltIn(kind); isKind && name != "" {
		return msg.M("who.usage.slash", "example", remote.Quote(kind)+" "+remote.Quote(name))
	}
	return msg.M("who.usage.kind", "name", remote.Quote(given))
}

func parseWhoRequest(cmd *cobra.Command, args []string, since string) (auditlog.Request, error) {
	var r auditlog.Request
	if len(args) > 0 {
		r.Object.Kind, r.Object.Name = args[0], args[1]
		if namespace, name, ok := strings.Cut(args[1], "/"); ok {
			r.Object.Namespace, r.Object.Name = namespace, name
		}
		if r.Object.Kind == "" || r.Object.Name == "" || strings.Contains(r.Object.Name, "/") {
			return r, wrongUsage(msg.M("who.usage.object", "given", strings.Join(args, " ")), helpHint(cmd))
		}
	} else if since == "" {
		since = "1h"
	}
	if since == "" {
		return r, nil
	}
	var err error
	if r.Since, err = timearg.Parse(since, time.Now()); err != nil {
		return r, wrongUsage(explainTime("--since", since, err), msg.M("time.examples"))
	}
	return r, nil
}

func runWho(ctx context.Context, term *terminal, sessions *connector, r auditlog.Request) error {
	s, err := sessions.open(ctx, toRead)
	if err != nil {
		return err
	}
	defer s.Close()
	report, err := auditlog.Investigate(ctx, s, r)
	if err != nil {
		return err
	}
	if term.wantsJSON() {
		err = output.WriteJSON(term.stdout, report)
	} else {
		err = auditlog.Print(term.console(), report)
	}
	if err != nil || !report.IsUnreachable() {
		return err
	}
	// The facts tell refused logins from nodes that are down, which have different exit statuses.
	facts, err := s.LastFacts(ctx)
	if err != nil {
		return err
	}
	return runner.RequireReachable(facts)
}
