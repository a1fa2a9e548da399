// Package recovered is `snapshot recover`: it makes a snapshot from copied files, and says how to restore it.
package recovered

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/recovery/replay"
	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/ancestry"
	"github.com/novatui/novatui/internal/scratch"
	"github.com/novatui/novatui/workflows/engine"
)

// Request is the command line. Its fields are as in rollforward.Options.
type Request struct {
	Paths []string
	Out   string
	// Restores are those that this machine has run.
	Restores []ancestry.Restore
	// History counts from 1. With 0 it is chosen as in a rescue.
	History               int
	Until                 replay.Target
	Rescue, Stopped, JSON bool
}

// Run writes the snapshot and prints the result.
func Run(ctx context.Context, c output.Console, r Request) error {
	if err := r.checkPaths(); err != nil {
		return err
	}
	// By default the heap grows to twice the index of all keys.
	const gcPercent = 25
	defer debug.SetGCPercent(debug.SetGCPercent(gcPercent))
	// The work files are as large and as secret as the result, so they go where that does.
	work, err := scratch.New(filepath.Dir(r.Out))
	if err != nil {
		return clierr.BadFile(err, msg.M("usage.hint.writable"))
	}
	defer work.Remove()
	files, err := openFiles(ctx, c, work.Path, r.Paths, r.Restores)
	if err != nil {
		return err
	}
	o := rollforward.Options{Out: r.Out, History: files.Current, Until: r.Until, Rescue: r.Rescue, Stopped: r.Stopped}
	if r.History < 0 || r.History > len(files.Histories) {
		return clierr.Usage(msg.M("recover.no-history", "given", r.History, "count", len(files.Histories)), msg.Msg{})
	} else if r.History > 0 {
		o.History, o.Chosen = files.Histories[r.History-1], true
	}
	doc := describeFiles(files, o.History)
	if !r.JSON {
		if err := doc.writeInputs(c); err != nil {
			return err
		}
	}
	bar := c.NewProgressBar(c.T("replay.progress"))
	o.Progress = bar.Update
	made, err := files.Recover(ctx, o)
	if bar.Close(); errors.As(err, new(msg.Error)) {
		return fmt.Errorf("%w: %w", engine.ErrRefused, err)
	} else if err != nil {
		return err
	}
	doc.addResult(c.Printer, files, made)
	printer := c.Printer
	if !r.JSON {
		printer = printer.Marked() // A command must not be wrapped: the first half of Talos's reset erases the node.
	}
	doc.Restore = buildRestore(printer, findPlatform(ctx, work.Path, made), findVersion(files, made), made)
	if r.JSON {
		return output.WriteJSON(c.Stdout, doc)
	}
	return doc.writeResult(c, made)
}

func openFiles(ctx context.Context, c output.Console, dir string, paths []string, restores []ancestry.Restore) (*rollforward.Files, error) {
	bar := c.NewProgressBar(c.T("recover.reading"))
	bar.Update(0, 1)
	files, err := rollforward.OpenFiles(ctx, dir, paths, restores, bar.Update)
	if bar.Close(); err != nil {
		return nil, cmp.Or(ctx.Err(), clierr.BadFile(err, msg.Msg{}))
	}
	for _, note := range files.Notes {
		c.PrintWrapped(c.AdvicePrinter().S(note))
	}
	if len(files.Inputs) == 0 {
		return nil, clierr.Usage(msg.M("recover.no-data", "paths", paths), msg.M("recover.hint.no-data"))
	}
	return files, nil
}

// checkPaths refuses an output that exists, or that is inside an input or any data directory.
func (r Request) checkPaths() error {
	for _, path := range rollforward.ListOutputs(r.Out) {
		if err := output.CheckAbsent(path); err != nil {
			return err
		}
	}
	dir, err := filepath.Abs(filepath.Dir(r.Out))
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	if err != nil {
		return clierr.Usage(msg.M("usage.out-no-folder", "path", filepath.Dir(r.Out)), msg.M("usage.hint.out-no-folder"))
	}
	if strings.HasSuffix(dir, "/member/snap") || strings.HasSuffix(dir, "/member/wal") {
		return clierr.Usage(msg.M("recover.out-inside", "out", r.Out, "path", dir), msg.M("init.hint.exists"))
	}
	for _, path := range r.Paths {
		input, err := os.Stat(path)
		if err != nil {
			return clierr.BadFile(err, msg.M("recover.hint.no-data"))
		}
		if isWithin(dir, input) {
			return clierr.Usage(msg.M("recover.out-inside", "out", r.Out, "path", path), msg.M("init.hint.exists"))
		}
	}
	return nil
}

func isWithin(dir string, outer fs.FileInfo) bool {
	if info, err := os.Stat(dir); err == nil && os.SameFile(info, outer) {
		return true
	}
	return dir != filepath.Dir(dir) && isWithin(filepath.Dir(dir), outer)
}
