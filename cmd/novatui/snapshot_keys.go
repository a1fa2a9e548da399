package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/keyring"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/session"
)

const encryptionConfigFlag = "encryption-config"

// offerEncryptionConfig adds the flag that withKeys reads.
func offerEncryptionConfig(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().String(encryptionConfigFlag, "", "help.flag.encryption-config")
	return cmd
}

// withKeys is withSources for a command that decrypts.
func (p *program) withKeys(cmd *cobra.Command, names []string, use func(*keyring.Keyring, sources) error) error {
	keys := &keyring.Keyring{
		Connect: p.connectForKeys,
		Warn:    func(m msg.Msg) { p.say("%s", output.WrapSentence(p.msgs().S(m), "")) },
	}
	defer keys.Close()
	if flag := cmd.Flag(encryptionConfigFlag); flag.Changed {
		if err := keys.AddFile(cmd.Context(), flag.Value.String()); err != nil {
			return err
		}
	}
	return p.withSources(cmd, names, func(s *session.Session, read sources) error {
		if keys.Session = s; read.replayed != nil {
			keys.Backup = read.replayed.Base
		}
		return use(keys, read)
	})
}

// findTokens reads the cluster for the token check of local files. A failure is only a warning: the files can be
// verified without it.
func (p *program) findTokens(ctx context.Context) backup.Cluster {
	var cluster backup.Cluster
	s, err := p.connectForKeys(ctx)
	if s != nil {
		defer s.Close()
		cluster, err = backup.ReadCluster(ctx, s)
	}
	if err != nil && ctx.Err() == nil {
		p.console().PrintWrapped(p.t("distro-backup.token.unchecked", "why", p.console().FormatError(err)))
	}
	return cluster
}

// connectForKeys opens the cluster for a command on local files, which works without one too.
func (p *program) connectForKeys(ctx context.Context) (*session.Session, error) {
	p.looks = true
	s, err := p.openSession(ctx)
	if errors.Is(err, inventory.ErrNotFound) && p.flags.cluster == "" {
		return nil, nil
	}
	return s, err
}
