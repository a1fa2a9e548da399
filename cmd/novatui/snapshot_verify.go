package main

import (
	"context"
	"sync"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/starvault"
)

// maxShares is how many shares there can be, and so how many are prompted for if a snapshot does not say.
const maxShares = 255

// verifyFlags say what `snapshot verify` does with a snapshot of StarVault.
type verifyFlags struct {
	sharesFile              string
	askShares, restoreSteps bool
}

func newSnapshotVerify(o *snapshotOptions) *cobra.Command {
	var f verifyFlags
	cmd := &cobra.Command{
		Use: "verify SOURCE...",
		Example: `  novatui snapshot verify /backup/*.db
  novatui snapshot verify master-1:/tmp/etcd.db
  novatui snapshot verify 'backups.zip#monday.db'
  novatui snapshot verify starvault_snapshot.db --ask-shares --restore-steps
  age --decrypt -i key.txt etcd.db.age | novatui snapshot verify -
  novatui snapshot verify etcd_snapshot.db.tar.gz -o json | jq .files[0].kubernetes`,
		Args:    oneOrMore(msg.M("usage.arg.file"), cobra.ArbitraryArgs),
		PreRunE: o.term.offerFormats("text", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.verify(cmd.Context(), args, f) },
	}
	addSharesFlag(cmd, &f.sharesFile)
	cmd.Flags().BoolVar(&f.askShares, "ask-shares", false, "help.flag.ask-shares")
	cmd.Flags().BoolVar(&f.restoreSteps, "restore-steps", false, "help.flag.restore-steps")
	return cmd
}

func (o *snapshotOptions) verify(ctx context.Context, names []string, f verifyFlags) error {
	options, err := f.buildOptions(ctx, o.term)
	if err != nil {
		return err
	}
	options.FindTokens = o.findTokens
	return o.withCopies(ctx, names, func(s *session.Session, from []session.Source) error {
		return o.term.backups().Verify(ctx, s, names, from, options)
	})
}

// buildOptions reads a file of shares at once. A prompt waits until a snapshot says how many it needs.
func (f verifyFlags) buildOptions(ctx context.Context, term *terminal) (backup.VerifyOptions, error) {
	o := backup.VerifyOptions{RestoreSteps: f.restoreSteps, JSON: term.wantsJSON()}
	switch {
	case o.RestoreSteps && o.JSON:
		return o, wrongUsage(msg.M("vaultbackup.steps-not-json"), msg.Msg{})
	case f.askShares && f.sharesFile != "":
		return o, wrongUsage(msg.M("vaultbackup.two-share-flags"), msg.Msg{})
	case !f.askShares && f.sharesFile == "":
		return o, nil
	}
	needed := maxShares
	read := sync.OnceValues(func() ([]starvault.Secret, error) { return readShares(ctx, term, f.sharesFile, needed) })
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
