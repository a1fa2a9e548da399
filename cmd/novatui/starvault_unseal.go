package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/audit/runevents"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/internal/starvault"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/workflows/engine"
)

func newStarVaultUnseal(p *program) *cobra.Command {
	var sharesFile string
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
		PreRunE: p.offerFormats("table", "json"),
		RunE:    func(cmd *cobra.Command, _ []string) error { return p.unseal(cmd.Context(), sharesFile) },
	}
	addSharesFlag(cmd, &sharesFile)
	return cmd
}

func (p *program) unseal(ctx context.Context, sharesFile string) error {
	s, err := p.openSession(ctx)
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
		if sharesFile == "" && needed < threshold {
			p.say("%s", output.WrapSentence(p.t("starvault.unseal.progress", "accepted", threshold-needed, "threshold", threshold), ""))
		}
		shares, err := p.readShares(ctx, sharesFile, needed)
		if err != nil {
			return err
		}
		if sharesFile == "" { // A prompt can take long, and another process may have the port by now.
			if cluster = surveyStarVault(ctx, s, 0); len(cluster.Servers) == 0 {
				return explainNoStarVault(ctx, s)
			}
		}
		attempt = cluster.Unseal(ctx, shares)
		if attempt.Accepted && onTerminal(p.stderr) {
			p.say("%s", p.t("starvault.unseal.waiting"))
		}
		cluster.Refresh(ctx, starvault.ElectionTime)
		p.recordSecretAccess(s, runevents.Unseal, isReady(cluster))
	} else if len(cluster.NodesIn(starvault.Sealed)) == 0 {
		p.say("%s", p.t("starvault.unseal.none-sealed"))
	}
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("unsealing StarVault: %w", err)
	}
	return p.reportUnseal(cluster, attempt)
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

func (p *program) reportUnseal(cluster starvault.Cluster, attempt starvault.Attempt) (err error) {
	for _, failure := range attempt.Errors {
		p.say("%s", output.WrapSentence("novatui: "+p.console().FormatError(failure), ""))
	}
	if p.wantsJSON() {
		err = output.WriteJSON(p.stdout, unsealJSON{"novatui/unseal/v1", cluster})
	} else {
		err = p.console().WriteUnsealed(cluster)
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
