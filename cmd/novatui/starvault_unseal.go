package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/workflows/engine"
)

type unsealOptions struct {
	term     *terminal
	sessions *connector

	sharesFile string
}

func newStarVaultUnseal(term *terminal, sessions *connector) *cobra.Command {
	o := &unsealOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use: "unseal",
		Example: `  novatui starvault unseal
  novatui starvault unseal --shares-file shares.txt`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 { // The usual error would quote the argument, which may be a share.
				return wrongUsage(msg.M("starvault.unseal.argument"), msg.M("starvault.shares.hint"))
			}
			return nil
		},
		PreRunE: term.offerFormats("table", "json"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context()) },
	}
	addSharesFlag(cmd, &o.sharesFile)
	return cmd
}

func (o *unsealOptions) run(ctx context.Context) error {
	s, err := o.sessions.open(ctx, toChange)
	if err != nil {
		return err
	}
	defer s.Close()
	cluster := surveyStarVault(ctx, s, 0)
	if len(cluster.Servers) == 0 {
		return explainNoStarVault(ctx, s)
	}
	needed, threshold, attempt := cluster.CountSharesNeeded(ctx)
	if needed > 0 {
		if o.sharesFile == "" && needed < threshold {
			o.term.printWrapped("starvault.unseal.progress", "accepted", threshold-needed, "threshold", threshold)
		}
		shares, err := readShares(ctx, o.term, o.sharesFile, needed)
		if err != nil {
			return err
		}
		if o.sharesFile == "" { // A prompt can take long, and another process may have the port by now.
			if cluster = surveyStarVault(ctx, s, 0); len(cluster.Servers) == 0 {
				return explainNoStarVault(ctx, s)
			}
		}
		attempt = cluster.Unseal(ctx, shares)
		if attempt.Accepted && onTerminal(o.term.stderr) {
			o.term.printLine("starvault.unseal.waiting")
		}
		cluster.Refresh(ctx, starvault.ElectionTime)
		recordSecretAccess(o.term, s, runevents.Unseal, isReady(cluster))
	} else if len(cluster.NodesIn(starvault.Sealed)) == 0 {
		o.term.printLine("starvault.unseal.none-sealed")
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("unsealing StarVault: %w", err)
	}
	return o.reportUnseal(cluster, attempt)
}

// explainNoStarVault tells a cluster without StarVault from one whose nodes are all unreachable.
func explainNoStarVault(ctx context.Context, s *session.Session) (err error) {
	for _, n := range s.Inventory().Nodes {
		if _, err = s.Conn(ctx, n.Name); err == nil {
			return msg.Error{Msg: msg.M("starvault.not-found")}
		}
	}
	return fmt.Errorf("%w: %w", session.ErrNoNode, err)
}

// isReady reports whether every server is unsealed and has a leader.
func isReady(cluster starvault.Cluster) bool {
	return len(cluster.NodesIn(starvault.Active, starvault.Standby)) == len(cluster.Servers)
}

type unsealJSON struct {
	Schema string `json:"schema"`
	starvault.Cluster
}

func (o *unsealOptions) reportUnseal(cluster starvault.Cluster, attempt starvault.Attempt) (err error) {
	for _, failure := range attempt.Errors {
		o.term.printParagraph("novatui: " + o.term.console().FormatError(failure))
	}
	if o.term.wantsJSON() {
		err = output.WriteJSON(o.term.stdout, unsealJSON{"novatui/unseal/v1", cluster})
	} else {
		err = o.term.console().WriteUnsealed(cluster)
	}
	switch {
	case err != nil:
		return err
	case isReady(cluster):
		return nil
	case attempt.Accepted:
		return fmt.Errorf("%w: %w", engine.ErrStopped, errSilent)
	}
	return errSilent
}
