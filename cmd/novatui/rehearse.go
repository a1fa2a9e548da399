package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/rehearsal"
)

func newRehearse(p *program) *cobra.Command {
	var f rehearsal.Options
	cmd := &cobra.Command{
		Use:     "rehearse [FILE]",
		GroupID: groupLearn,
		Example: `  novatui rehearse backup.db.tar.gz
  novatui rehearse --nodes ops@m1
  novatui rehearse backup.db --out report.txt --sign ~/.ssh/id_ed25519
  echo "ops $(cat id_ed25519.pub)" >signers
  ssh-keygen -Y verify -f signers -I ops -n novatui -s report.txt.sig <report.txt`,
		Args: atMost(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			file := cmd.Flags().Arg(0)
			if err := f.Check(); err != nil {
				return err
			}
			return p.rehearse(cmd.Context(), file, f)
		},
	}
	cmd.Flags().StringVar(&f.Out, "out", "", "help.flag.out-report")
	cmd.Flags().StringVar(&f.Key, "sign", "", "help.flag.sign")
	return cmd
}

// rehearse restores a snapshot on a lab of its own, with the procedure that a real restore has. Without a file one is
// taken from the cluster first.
func (p *program) rehearse(ctx context.Context, file string, f rehearsal.Options) error {
	format, err := p.outputFormat("text", "json")
	if err != nil {
		return err
	}
	f.JSON, f.Version = format == "json", currentVersion().Version
	if file == "" {
		dir, err := os.MkdirTemp("", "novatui-rehearsal-") // readable by its owner alone
		if err != nil {
			return fmt.Errorf("creating a temporary directory: %w", err)
		}
		defer func() { _ = os.RemoveAll(dir) }()
		if file, err = p.saveInto(ctx, dir); err != nil {
			return err
		}
	}
	return rehearsal.Run(ctx, p.drills(), p.backups(), file, f)
}

// saveInto takes a snapshot of the cluster.
func (p *program) saveInto(ctx context.Context, dir string) (path string, err error) {
	p.looks = true
	s, err := p.openSession(ctx)
	if err != nil {
		return "", err
	}
	defer s.Close()
	_, x, err := s.Save(ctx, filepath.Join(dir, "snapshot.db"))
	return x.Path, err //nolint:wrapcheck // it says what was done
}
