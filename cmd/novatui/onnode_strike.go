package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/drills/staging"
	"github.com/novatui/novatui/lab/etcdnode"
)

// newOnNodeStrike breaks a machine as a drill wants it (staging.Strike). It refuses where what etcd had does not lie
// aside: what it breaks is a copy.
func newOnNodeStrike(p *program) *cobra.Command {
	var on struck
	var within time.Duration
	c := &cobra.Command{
		Use: "strike DAMAGE", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), within)
			defer stop()
			if err := on.checkAside(); err != nil {
				return err
			}
			if err := os.WriteFile(on.mark, []byte(on.tag+"\n"), 0o644); err != nil { //nolint:gosec // everybody may know
				return fmt.Errorf("telling others of the drill: %w", err)
			}
			if err := on.strike(ctx, args[0]); err != nil {
				return fmt.Errorf("breaking what a drill is about: %w", err)
			}
			if _, err := fmt.Fprintln(p.stdout, "done"); err != nil {
				return fmt.Errorf("answering: %w", err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringVar(&on.db, "db", "", "etcd's database")
	f.StringVar(&on.wal, "wal", "", "the folder of its log")
	f.StringArrayVar(&on.dirs, "dir", nil, "a folder of its data")
	f.StringArrayVar(&on.asides, "aside", nil, "where what was in that folder lies, whole")
	f.StringVar(&on.mark, "mark", "", "the file that tells others of the drill")
	f.StringVar(&on.tag, "tag", "", "what stands in it")
	f.StringVar(&on.unit, "unit", "", "its unit")
	f.IntVar(&on.pid, "pid", 0, "its process")
	f.DurationVar(&within, "within", time.Minute, "how long it may take")
	return c
}

// struck is what a drill breaks on a machine.
type struck struct {
	db, wal      string
	dirs, asides []string
	unit         string
	pid          int
	mark, tag    string
}

func (s struck) checkAside() error {
	if len(s.asides) == 0 || len(s.asides) != len(s.dirs) {
		return errors.New("nobody said where the data lie that etcd had before")
	}
	for _, aside := range s.asides {
		if in, err := os.ReadDir(aside); err != nil || len(in) == 0 {
			return errors.Join(fmt.Errorf("the data that etcd had before do not lie at %s", aside), err)
		}
	}
	return nil
}

func (s struck) strike(ctx context.Context, damage string) error {
	switch damage {
	case staging.Stop:
		if out, err := exec.CommandContext(ctx, "systemctl", "stop", s.unit).CombinedOutput(); err != nil {
			return fmt.Errorf("stopping %s: %w: %s", s.unit, err, strings.TrimSpace(string(out)))
		}
		return nil
	case staging.Hang:
		if s.pid <= 1 {
			return errors.New("etcd does not run")
		}
		if err := syscall.Kill(s.pid, syscall.SIGSTOP); err != nil {
			return fmt.Errorf("stopping process %d where it stands: %w", s.pid, err)
		}
		return nil
	case staging.CorruptDB:
		return etcdnode.Scribble(s.db, 0, 8<<10)
	case staging.CorruptWAL:
		return etcdnode.CorruptWAL(s.wal)
	case staging.Ruin:
		return etcdnode.Ruin(s.db, s.wal)
	case staging.Empty:
		for i, dir := range s.dirs {
			if err := layAway(dir, s.asides[i]+".drill"); err != nil {
				return err
			}
		}
		return nil
	}
	return fmt.Errorf("no damage is called %q", damage)
}

// layAway empties a folder, as when a disk came back without its data. They are moved: a program that deletes data of
// etcd is one mistake away from the wrong ones.
func layAway(dir, to string) error {
	entries, err := os.ReadDir(dir)
	if err == nil {
		err = os.Mkdir(to, 0o700)
	}
	if err != nil {
		return fmt.Errorf("emptying %s: %w", dir, err)
	}
	for _, e := range entries {
		// Of a mount point, what was set aside lies inside.
		if strings.HasPrefix(e.Name(), "novatui-") || e.Name() == "lost+found" {
			continue
		}
		if err := os.Rename(filepath.Join(dir, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return fmt.Errorf("emptying %s: %w", dir, err)
		}
	}
	return nil
}
