package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/internal/starvault"
	"github.com/novatui/novatui/session"
)

// maxSecretFile bounds a file with a token or shares, in bytes.
const maxSecretFile = 64 << 10

func newStarVault(p *program) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "starvault",
		GroupID: groupRepair,
		Example: `  novatui starvault unseal
  novatui starvault login alice`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	cmd.AddCommand(newStarVaultUnseal(p), newStarVaultLogin(p))
	return cmd
}

// findStarVault returns the server of each node; none if the cluster has no StarVault. Cluster.Leader gives the
// active one's client, and Client.Conn the connection to its node.
func findStarVault(ctx context.Context, s *session.Session) starvault.Cluster {
	return surveyStarVault(ctx, s, starvault.ElectionTime)
}

func surveyStarVault(ctx context.Context, s *session.Session, patience time.Duration) starvault.Cluster {
	return starvault.Survey(ctx, s, listNodeNames(s), starvault.Settings(s.Inventory().StarVault), patience)
}

func listNodeNames(s *session.Session) (names []string) {
	for _, n := range s.Inventory().Nodes {
		names = append(names, n.Name)
	}
	return names
}

func addTokenFlag(cmd *cobra.Command, path *string) {
	cmd.Flags().StringVar(path, "token-file", "", "help.flag.token-file")
}

func addSharesFlag(cmd *cobra.Command, path *string) {
	cmd.Flags().StringVar(path, "shares-file", "", "help.flag.shares-file")
}

// readToken returns the token in the file of --token-file. Without a file it prompts.
func (p *program) readToken(ctx context.Context, path string) (starvault.Secret, error) {
	hint := msg.M("starvault.token.hint")
	var data []byte
	if path == "" {
		answer, err := p.promptSecret(ctx, p.t("starvault.token.prompt"), hint)
		if err != nil {
			return "", err
		}
		data = []byte(answer)
	} else {
		var err error
		if data, err = readSecretFile(path); err != nil {
			return "", badFile(err, hint)
		}
	}
	token, err := starvault.ParseToken(data)
	return token, badFile(err, hint)
}

// readShares returns the distinct shares in the file of --shares-file. Without a file it prompts until it has as many
// as needed, or until an empty answer.
func (p *program) readShares(ctx context.Context, path string, needed int) ([]starvault.Secret, error) {
	hint := msg.M("starvault.shares.hint")
	if path != "" {
		data, err := readSecretFile(path)
		if err != nil {
			return nil, badFile(err, hint)
		}
		shares, err := starvault.ParseShares(data)
		return shares, badFile(err, hint)
	}
	var shares []starvault.Secret
	for len(shares) < needed {
		answer, err := p.promptSecret(ctx, p.t("starvault.shares.prompt", "number", len(shares)+1, "needed", needed), hint)
		if err != nil {
			return nil, err
		}
		if strings.TrimSpace(answer) == "" {
			break
		}
		switch share, ok := starvault.ParseShare(answer); {
		case !ok:
			p.say("%s", p.t("starvault.shares.not-a-share"))
		case slices.Contains(shares, share):
			p.say("%s", p.t("starvault.shares.repeated"))
		default:
			shares = append(shares, share)
		}
	}
	if len(shares) == 0 {
		return nil, wrongUsage(msg.M("starvault.shares.none"), hint)
	}
	return shares, nil
}

// promptSecret reads an answer without echo. Without a terminal it returns a usage error with the hint.
func (p *program) promptSecret(ctx context.Context, question string, hint msg.Msg) (string, error) {
	tty, err := p.terminal()
	if err != nil {
		return "", wrongUsage(msg.M("starvault.no-terminal"), hint)
	}
	defer tty.Close()
	return tty.secret(ctx, question)
}

// readSecretFile reads a small file, which may be a pipe, as with <(pass show starvault). Its errors omit the path:
// the secret itself may have been typed in its place.
func readSecretFile(path string) ([]byte, error) {
	file, err := os.Open(path)
	var data []byte
	if err == nil {
		defer file.Close()
		data, err = io.ReadAll(io.LimitReader(file, maxSecretFile+1))
	}
	var withPath *os.PathError
	switch {
	case errors.As(err, &withPath):
		return nil, msg.Error{Msg: msg.M("starvault.file.unreadable", "reason", withPath.Err.Error())}
	case err != nil:
		return nil, fmt.Errorf("reading the file: %w", err)
	case len(data) > maxSecretFile:
		return nil, msg.Error{Msg: msg.M("starvault.file.too-large")}
	}
	return data, nil
}
