package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/app/backend/snapshotbrowser"
	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/remote/inventory"
)

// desk is the session as the wizard works with it, with a shell on the terminal that shows the wizard.
type desk struct {
	*drill.Backend
	term *terminal
	// login and commands are for the palette.
	login    *etcdLogin
	commands []string
	sum      string // of the cluster file when it was read
}

// listServices returns all that the wizard can do with a live cluster.
func (d *desk) listServices(browser *snapshotbrowser.Browser) backend.Services {
	services := backend.Services{
		Backend: d, Monitor: d.Monitor, FileChanged: d.hasFileChanged, CheckLoss: d.CheckLoss,
		Preparer: d, Guide: d, History: d, Launcher: d, Browser: browser, Files: browser,
	}
	if d.Training != nil {
		services.Trainer = d
	}
	if place, sits := d.term.env.seat(); sits {
		services.Seat = &traineeSeat{seat: place}
	}
	return services
}

// BackUp implements backend.Trainer.
func (d *desk) BackUp(ctx context.Context) error {
	dir, backups := d.term.env.drillStore().BackupDir(), d.term.backups()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("creating a directory for the backup: %w", err)
	}
	backups.Console.Stdout, backups.Console.Stderr = io.Discard, io.Discard // The wizard has the terminal.
	return backups.Save(ctx, d.Session, dir, backup.SaveOptions{})
}

// hasFileChanged is backend.Services.FileChanged.
func (d *desk) hasFileChanged() (bool, error) {
	path := d.Inventory().Path
	if path == "" || d.Led.Drill != "" || inventory.Sum(path) == d.sum {
		return false, nil
	}
	_, _, err := inventory.Load(path)
	return err == nil, fileProblems(d.term, err)
}

// settle waits for the runs that are still going when the wizard is left: they
// are stopped at the next boundary, and aborted by a second signal.
func (d *desk) settle(ctx context.Context) error {
	d.WaitForGrade()
	var errs []error
	told, inDrill := []string{}, d.Led.Drill != "" // there, novatui drill leads back to what did not end
	for _, run := range d.Leave() {
		told = append(told, run.ID())
		d.term.runner().StopAndFollow(ctx, d.Session, run.Run, run.Plan)
		tell := d.term.runner().ReportResult
		if inDrill {
			tell = d.term.runner().ExplainResult
		}
		errs = append(errs, tell(run.Wait(), false))
	}
	if begun := d.Begun(); len(begun) > 0 && !inDrill {
		d.remind(ctx, slices.DeleteFunc(begun, func(id string) bool { return slices.Contains(told, id) }))
	}
	return errors.Join(errs...)
}

// remind says how to go on with those of some runs that stopped part-way:
// with the wizard's screen what it said about them is gone.
func (d *desk) remind(ctx context.Context, runs []string) {
	printState := sync.OnceFunc(func() { d.term.runner().ProbeState(ctx, d.Session) })
	for _, r := range d.Runs().Resumable() {
		if slices.Contains(runs, r.ID) && !r.Active {
			printState()
			d.term.printWrapped("cmd.run.outcome." + string(r.Outcome))
			d.term.advise("cmd.run.how-to-resume", "run", r.ID)
		}
	}
}

// farewell says in the shell what the wizard's screen said last: with
// the screen it is gone. Of a run without a report settle tells.
func (d *desk) farewell() {
	if t := d.Training; t != nil && !t.State.Guided {
		return // a trainee finds that out for himself
	}
	headline, file := d.Last()
	if headline.Zero() {
		return
	}
	d.term.printWrapped("cmd.wizard.seen", "cluster", d.Inventory().Name, "what", headline)
	if file != "" {
		d.term.printLine("cmd.run.report", "path", file) // on a line of its own, to be copied
	}
}
