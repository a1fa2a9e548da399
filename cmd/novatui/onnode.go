package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/backupfile"
)

// newOnNode is what novatui does on a node, where it was brought by another novatui
// (etcdops.NodePrograms). Nobody types it, so it has no texts; it must start fast, reads no
// settings, and ends by itself when nobody waits for it any more.
func newOnNode(p *program) *cobra.Command {
	c := &cobra.Command{Use: "on-node", Hidden: true, Args: cobra.NoArgs, RunE: needsSubcommand}
	var limits map[string]string
	c.PersistentFlags().StringToStringVar(&limits, "limit", nil, "a limit from the operator's environment, which SSH and sudo do not pass on")
	c.PersistentPreRunE = func(*cobra.Command, []string) error {
		p.oneLine = true
		return backupfile.SetLimits(limits)
	}
	c.AddCommand(
		&cobra.Command{
			// The node is asked with it whether it lets the program run.
			Use: "ready", Args: cobra.NoArgs,
			RunE: func(*cobra.Command, []string) error {
				if _, err := fmt.Fprintln(p.stdout, "ready"); err != nil {
					return fmt.Errorf("answering: %w", err)
				}
				return nil
			},
		},
		newOnNodeCopies(p),
		newOnNodeIndex(p),
		newOnNodeInspect(p),
		newOnNodeStrike(p),
		newOnNodeUnpack(p),
		newOnNodeSelect(p),
		newOnNodeUsage(p),
	)
	return c
}

// copiesAnswer is the JSON of `novatui on-node copies`.
type copiesAnswer struct {
	Schema string         `json:"schema"`
	Copies []history.Copy `json:"copies"`
}

func newOnNodeCopies(p *program) *cobra.Command {
	var places history.Places
	var within time.Duration
	c := &cobra.Command{
		Use: "copies", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, stop := endsWithin(cmd.Context(), within)
			defer stop()
			found := history.Find(ctx, places)
			if found == nil {
				found = []history.Copy{}
			}
			return writeJSON(p.stdout, copiesAnswer{Schema: "novatui/copies/v1", Copies: found})
		},
	}
	f := c.Flags()
	f.StringVar(&places.Root, "root", "", "the folder that stands for / on the node")
	f.StringArrayVar(&places.Data, "data", nil, "a data directory")
	f.StringArrayVar(&places.Dirs, "dir", nil, "a folder with snapshots")
	f.StringArrayVar(&places.Users, "user", nil, "a user that etcd runs as")
	f.DurationVar(&within, "within", time.Minute, "how long it may take")
	return c
}

func newOnNodeIndex(p *program) *cobra.Command {
	var at place
	c := &cobra.Command{
		Use: "index FILE", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), at.within)
			defer stop()
			x, err := history.ReadPackedIndex(ctx, at.root, args[0])
			if err != nil {
				return fmt.Errorf("listing the changes in a copy: %w", err)
			}
			return x.Encode(p.stdout)
		},
	}
	at.flags(c)
	return c
}

func newOnNodeInspect(p *program) *cobra.Command {
	var at place
	c := &cobra.Command{
		Use: "inspect FILE", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), at.within)
			defer stop()
			x, err := history.Inspect(ctx, at.root, args[0])
			if errors.Is(err, fs.ErrNotExist) {
				x.Problem, x.Error, err = history.ProblemAbsent, "no such file", nil
			}
			if err != nil {
				return fmt.Errorf("inspecting a copy: %w", err)
			}
			return writeJSON(p.stdout, x)
		},
	}
	at.flags(c)
	return c
}

func newOnNodeSelect(p *program) *cobra.Command {
	var at place
	var sel history.Selection
	c := &cobra.Command{
		Use: "select FILE", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), at.within)
			defer stop()
			found, err := history.Select(ctx, at.root, args[0], sel)
			if err != nil {
				return fmt.Errorf("reading objects in a copy: %w", err)
			}
			return writeJSON(p.stdout, found)
		},
	}
	at.flags(c)
	c.Flags().StringArrayVar(&sel.Prefixes, "prefix", nil, "select keys with this prefix")
	c.Flags().StringArrayVar(&sel.Suffixes, "suffix", nil, "select keys with this suffix")
	c.Flags().StringArrayVar(&sel.Contains, "contains", nil, "select keys that contain this")
	return c
}

// newOnNodeUnpack writes the database in a packed copy to a file of its own. FILE may be "-", for what
// arrives on standard input.
func newOnNodeUnpack(p *program) *cobra.Command {
	var d history.Delivery
	var size int64
	var within time.Duration
	c := &cobra.Command{
		Use: "unpack FILE DEST", Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			ctx, stop := endsWithin(cmd.Context(), within)
			defer stop()
			d.Dest = args[1]
			result, err := "", error(nil)
			if args[0] == "-" {
				result, err = d.UnpackStream(ctx, p.stdin, size)
			} else {
				result, err = d.UnpackFile(ctx, args[0])
			}
			if err != nil {
				return fmt.Errorf("unpacking %s: %w", args[0], err)
			}
			if _, err := fmt.Fprintln(p.stdout, "result="+result); err != nil {
				return fmt.Errorf("answering: %w", err)
			}
			return nil
		},
	}
	f := c.Flags()
	f.Int64Var(&d.Max, "max", 0, "how many bytes the database may have")
	f.StringVar(&d.SHA256, "sha256", "", "what it must have")
	f.Int64Var(&size, "size", 0, "how many bytes arrive on standard input")
	f.DurationVar(&within, "within", time.Hour, "how long it may take")
	return c
}

// place is where a command on a node works, and how long.
type place struct {
	root   string
	within time.Duration
}

func (at *place) flags(c *cobra.Command) {
	c.Flags().StringVar(&at.root, "root", "", "the folder that stands for / on the node")
	c.Flags().DurationVar(&at.within, "within", time.Hour, "how long it may take")
}

// endsWithin gives a command on a node its deadline. Who hangs on a dead disk hears of none, and must
// not be left behind either.
func endsWithin(ctx context.Context, limit time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	end := time.AfterFunc(limit+5*time.Second, func() { os.Exit(1) })
	return ctx, func() {
		end.Stop()
		cancel()
	}
}
