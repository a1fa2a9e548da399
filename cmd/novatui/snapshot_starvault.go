package main

import (
	"context"
	"os"
	"path/filepath"
	"sync"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/backup"
	"github.com/novatui/novatui/internal/starvault"
)

// maxShares is how many shares there can be, and so how many are prompted for if a snapshot does not say.
const maxShares = 255

// verifyFlags say what `snapshot verify` does with a snapshot of StarVault.
type verifyFlags struct {
	sharesFile              string
	askShares, restoreSteps bool
}

func (f *verifyFlags) register(cmd *cobra.Command) {
	addSharesFlag(cmd, &f.sharesFile)
	cmd.Flags().BoolVar(&f.askShares, "ask-shares", false, "help.flag.ask-shares")
	cmd.Flags().BoolVar(&f.restoreSteps, "restore-steps", false, "help.flag.restore-steps")
}

// buildVerifyOptions reads a file of shares at once. A prompt waits until a snapshot says how many it needs.
func (p *program) buildVerifyOptions(ctx context.Context, f verifyFlags) (backup.VerifyOptions, error) {
	o := backup.VerifyOptions{RestoreSteps: f.restoreSteps, JSON: p.wantsJSON()}
	switch {
	case o.RestoreSteps && o.JSON:
		return o, wrongUsage(msg.M("vaultbackup.steps-not-json"), msg.Msg{})
	case f.askShares && f.sharesFile != "":
		return o, wrongUsage(msg.M("vaultbackup.two-share-flags"), msg.Msg{})
	case !f.askShares && f.sharesFile == "":
		return o, nil
	}
	needed := maxShares
	read := sync.OnceValues(func() ([]starvault.Secret, error) { return p.readShares(ctx, f.sharesFile, needed) })
	o.Shares = func(threshold int) ([]starvault.Secret, error) {
		if threshold > 0 {
			needed = threshold
		}
		return read()
	}
	if f.askShares {
		return o, nil
	}
	_, err := read()
	return o, err
}

// loadToken reads the file of --token-file, if there is one. A backup never prompts: it usually runs unattended.
func (p *program) loadToken(ctx context.Context, o *backup.SaveOptions) (err error) {
	switch {
	case o.TokenFile == "":
		return nil
	case !o.Full:
		return wrongUsage(msg.M("vaultbackup.needs-full"), msg.Msg{})
	}
	o.Token, err = p.readToken(ctx, o.TokenFile)
	return err
}

// checkTimerToken makes sure that the service will find a token, and makes the path of its file absolute.
func (p *program) checkTimerToken(ctx context.Context, o *backup.SaveOptions) error {
	if err := p.loadToken(ctx, o); err != nil || o.TokenFile == "" {
		return err
	}
	if info, err := os.Stat(o.TokenFile); err != nil || !info.Mode().IsRegular() {
		return wrongUsage(msg.M("vaultbackup.timer-token"), msg.Msg{})
	}
	var err error
	o.TokenFile, err = filepath.Abs(o.TokenFile)
	return err
}
