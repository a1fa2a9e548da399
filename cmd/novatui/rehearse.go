package main

import (
	"cmp"
	"context"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/backup/rehearsal"
	"github.com/novatui/novatui/internal/scratch"
)

type rehearseOptions struct {
	term     *terminal
	sessions *connector

	rehearsal.Options
}

func newRehearse(term *terminal, sessions *connector) *cobra.Command {
	o := &rehearseOptions{term: term, sessions: sessions}
	cmd := &cobra.Command{
		Use:     "rehearse [FILE|DIR]",
		GroupID: groupCommon,
		Example: `  novatui rehearse backup.db.tar.gz
  novatui rehearse /backup
  novatui rehearse --nodes ops@m1
  novatui rehearse backup.db --out report.txt --sign ~/.ssh/id_ed25519
  echo "ops $(cat id_ed25519.pub)" >signers
  ssh-keygen -Y verify -f signers -I ops -n novatui -s report.txt.sig <report.txt`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd.Context(), cmd.Flags().Arg(0)) },
	}
	cmd.Flags().StringVar(&o.Out, "out", "", "help.flag.out-report")
	cmd.Flags().StringVar(&o.Key, "sign", "", "help.flag.sign")
	return cmd
}

// run restores a snapshot on a lab of its own, with the procedure that a real restore has. Without a file one is
// taken from the cluster first.
func (o *rehearseOptions) run(ctx context.Context, file string) error {
	format, err := o.term.outputFormat("text", "json")
	if err := cmp.Or(o.Check(), err); err != nil {
		return err
	}
	o.JSON, o.Version, o.Dirs = format == "json", currentVersion().Version, o.term.env.stateDir()
	if info, err := os.Stat(file); err == nil && info.IsDir() && o.sessions.finder.isNamed() {
		if o.Session, err = o.sessions.open(ctx, toRead); err != nil {
			return err
		}
		defer o.Session.Close()
	}
	if file == "" {
		dir, err := scratch.New("")
		if err != nil {
			return err
		}
		defer dir.Remove()
		if file, err = o.saveInto(ctx, dir.Path); err != nil {
			return err
		}
	}
	return rehearsal.Run(ctx, o.sessions.drills(), o.term.backups(), file, o.Options)
}

// saveInto takes a snapshot of the cluster.
func (o *rehearseOptions) saveInto(ctx context.Context, dir string) (path string, err error) {
	s, err := o.sessions.open(ctx, toRead)
	if err != nil {
		return "", err
	}
	defer s.Close()
	_, x, err := s.Saver().Save(ctx, filepath.Join(dir, "snapshot.db"))
	return x.Path, err //nolint:wrapcheck // it says what was done
}
