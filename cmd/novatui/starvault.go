package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/starvault/sharefile"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/starvault"
	"github.com/novatui/novatui/internal/ctxio"
	"github.com/novatui/novatui/remote"
)

// maxSecretFile bounds a file with a token or shares, in bytes.
const maxSecretFile = 64 << 10

func newStarVault(term *terminal, sessions *connector) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "starvault",
		GroupID: groupInspect,
		Example: `  novatui starvault unseal
  novatui starvault login alice`,
		Args: cobra.ArbitraryArgs,
		RunE: needsSubcommand,
	}
	cmd.AddCommand(newStarVaultUnseal(term, sessions), newStarVaultLogin(term, sessions), newStarVaultUsers(term, sessions))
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
func readToken(ctx context.Context, term *terminal, path string) (starvault.Secret, error) {
	hint := msg.M("starvault.token.hint")
	var data []byte
	if path == "" {
		answer, err := term.promptSecret(ctx, term.text("starvault.token.prompt"), hint)
		if err != nil {
			return "", err
		}
		data = []byte(answer)
	} else {
		var err error
		if data, err = readSecretFile(ctx, path); err != nil {
			return "", badFile(err, hint)
		}
	}
	token, err := starvault.ParseToken(data)
	return token, badFile(err, hint)
}

// readShares returns the distinct shares in the file of --shares-file. Without a file it prompts until it has as many
// as needed, or until an empty answer.
func readShares(ctx context.Context, term *terminal, path string, needed int) ([]starvault.Secret, error) {
	hint := msg.M("starvault.shares.hint")
	if path != "" {
		shares, err := readSharesAt(ctx, term, path)
		return shares, badFile(err, hint)
	}
	var shares []starvault.Secret
	for len(shares) < needed {
		answer, err := term.promptSecret(ctx, term.text("starvault.shares.prompt", "number", len(shares)+1, "needed", needed), hint)
		if err != nil {
			return nil, err
		}
		if strings.TrimSpace(answer) == "" {
			break
		}
		switch share, ok := starvault.ParseShare(answer); {
		case !ok:
			term.printLine("starvault.shares.not-a-share")
		case slices.Contains(shares, share):
			term.printLine("starvault.shares.repeated")
		default:
			shares = append(shares, share)
		}
	}
	if len(shares) == 0 {
		return nil, wrongUsage(msg.M("starvault.shares.none"), hint)
	}
	return shares, nil
}

// readSharesAt reads a file, or the node archives in a directory. The others may be enough without one of these.
func readSharesAt(ctx context.Context, term *terminal, path string) ([]starvault.Secret, error) {
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return readSharesFile(ctx, term, path)
	}
	archives, err := sharefile.ListArchives(path)
	if err != nil {
		return nil, err
	}
	var all sharefile.Found
	for _, archive := range archives {
		shares, err := readSharesFile(ctx, term, archive)
		if err != nil {
			term.printWrapped("starvault.shares.skipped", "archive", remote.OneLine(filepath.Base(archive)), "reason", term.console().FormatError(err))
		}
		all.Add(shares)
	}
	if len(all.Shares) == 0 {
		return nil, msg.Error{Msg: msg.M("starvault.shares.none")}
	}
	return all.Shares, nil
}

func readSharesFile(ctx context.Context, term *terminal, path string) ([]starvault.Secret, error) {
	data, err := readSecretUpTo(ctx, path, sharefile.MaxArchive)
	if err != nil {
		return nil, err
	}
	// Text is tried first, because a share can begin as bzip2 does.
	shares, err := []starvault.Secret(nil), error(msg.Error{Msg: msg.M("starvault.file.too-large")})
	if len(data) <= maxSecretFile {
		shares, err = starvault.ParseShares(data)
	}
	isText := err == nil && !bytes.Contains(data, make([]byte, 4)) // a plain tar can have lines that parse
	if isText || !backupfile.IsPacked(bytes.NewReader(data)) {
		return shares, err
	}
	found, err := sharefile.Search(ctx, data)
	if err == nil {
		term.printWrapped("starvault.shares.found", "count", len(found.Shares), "archive", remote.OneLine(filepath.Base(path)), "files", strings.Join(found.Members, ", "))
	}
	return found.Shares, err
}

func readSecretFile(ctx context.Context, path string) ([]byte, error) {
	return readSecretUpTo(ctx, path, maxSecretFile)
}

// readSecretUpTo reads a file, which may be a pipe, as with <(pass show starvault). Its errors omit the path:
// the secret itself may have been typed in its place.
func readSecretUpTo(ctx context.Context, path string, limit int64) ([]byte, error) {
	data, err := ctxio.ReadAtMost(ctx, path, limit+1)
	var withPath *os.PathError
	switch {
	case errors.As(err, &withPath):
		return nil, msg.Error{Msg: msg.M("starvault.file.unreadable", "reason", withPath.Err.Error())}
	case err != nil:
		return nil, fmt.Errorf("reading the file: %w", err)
	case int64(len(data)) > limit:
		return nil, msg.Error{Msg: msg.M("starvault.file.too-large")}
	}
	return data, nil
}
