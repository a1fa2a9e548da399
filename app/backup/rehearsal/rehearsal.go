// Package rehearsal restores a snapshot in a lab with the procedure of a real restore, and writes and signs the report.
package rehearsal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/novatui/novatui/app/backup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/practice/lab"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/planning"
)

// Options say how the report is written.
type Options struct {
	Out     string // the file to save it in, if any
	Key     string // the SSH key that signs that file, if any
	JSON    bool
	Version string // of novatui
	// Session, if set, picks its cluster's snapshot in a directory that several share.
	Session *session.Session
	Dirs    session.StateDir
}

// Run rehearses the restore of a file and prints the report. It returns drill.ErrRehearsal if the file does not serve.
func Run(ctx context.Context, d drill.Driver, backups backup.Client, file string, o Options) error {
	r := Result{Schema: "novatui/rehearsal/v1", At: time.Now().UTC().Truncate(time.Second)}
	info, err := os.Stat(file)
	of := session.Rehearsed{Path: file, IsChosen: err == nil && info.IsDir()}
	if o.Session != nil {
		of.Cluster = o.Session.Inventory().Name
	}
	// Whatever has kept the backup from being restored, the last success no longer stands for it.
	remember := func(failed error) error {
		if ctx.Err() != nil || errors.Is(failed, errNoLab) {
			return failed
		}
		of.Snapshot, of.IsFull = r.File.Copy, r.Rebuild != nil
		result := etcdops.Rehearsal{At: r.At, Took: etcdops.Millis(r.TookMS), Restores: r.OK && failed == nil, LacksFiles: of.IsFull && len(r.Rebuild.Why) > 0}
		if err := o.Dirs.RememberRehearsal(of, result); err != nil {
			return errors.Join(failed, err)
		}
		return failed
	}
	search := backups
	if of.IsChosen {
		search.Console.Stderr = io.Discard // The choice is printed once it is final.
	}
	local, remove, err := search.OpenSnapshot(ctx, o.Session, file, "stdin.db")
	if err != nil {
		return remember(err)
	}
	defer remove()
	if of.IsChosen {
		local.Path = o.Dirs.PreferSaved(of, local.Path)
		d.PrintWrapped(d.T("local.chosen", "path", local.Path))
	}
	of.Path = local.Path
	if err := remember(r.restore(ctx, d, backups, local, o.Dirs)); err != nil {
		return err
	}
	if err = WriteReport(ctx, d.Console, r, o); err == nil && !r.OK {
		return drill.ErrRehearsal
	}
	return err
}

// errNoLab is a failure of this machine, which says nothing of the backup.
var errNoLab = errors.New("starting the lab")

// restore fills in the result for a file.
func (r *Result) restore(ctx context.Context, d drill.Driver, backups backup.Client, file session.File, dirs session.StateDir) (err error) {
	if r.File, err = file.Inspect(ctx); err != nil {
		return clierr.BadFile(err, msg.Msg{})
	}
	if r.File.Problem != "" {
		d.PrintWrapped(backups.Describe(r.File))
		return drill.ErrRehearsal
	}
	restored, remove, err := r.replayArchive(ctx, d.Console, file, dirs)
	defer remove()
	if err == nil {
		err = restoreInLab(ctx, d, restored, r)
	}
	if err != nil {
		return err
	}
	if r.Archive != nil {
		r.OK, r.TookMS = r.OK && r.Archive.Problem == "", r.TookMS+r.Archive.TookMS
	}
	r.Rebuild = assessRebuild(d.Console, etcddb.FileOf(file.Path, r.File.Member), *r)
	return nil
}

func restoreInLab(ctx context.Context, d drill.Driver, file session.File, r *Result) (err error) {
	d.Printf("%s", d.T("rehearse.starting"))
	l, err := lab.Up(ctx, lab.Options{OwnedByCaller: true, Cluster: drill.NewClusterName(), Keys: 10})
	if err != nil {
		return fmt.Errorf("%w: %w", errNoLab, drill.WrapLabError(err))
	}
	defer func() { err = errors.Join(err, drill.StopLab(ctx, l)) }()
	if err := l.Break(ctx, "lose-all"); err != nil {
		return fmt.Errorf("wiping the lab's data: %w", err)
	}
	node := l.NodeNames()[0]
	there, err := r.stage(file, l.NodeRoot(node))
	if err != nil {
		return err
	}
	s, err := d.ConnectLab(l, nil)
	if err != nil {
		return err
	}
	defer s.Close()
	f, v, err := s.Diagnose(ctx)
	if err != nil {
		return err
	}
	plan, err := s.Build(ctx, f, v, planning.Request{Procedure: nodeops.ProcedureRestore, Snapshots: []planning.SnapshotRef{{Node: node, Path: there}}})
	if err != nil {
		return fmt.Errorf("planning the restore: %w", err)
	}
	d.Printf("%s", d.T("rehearse.restoring"))
	run, err := d.RunUnattended(ctx, s, plan)
	if err != nil {
		return err
	}
	return r.check(ctx, s, file, plan, run, node)
}

// Check refuses what would only fail after the rehearsal.
func (o Options) Check() error {
	if o.Key != "" && o.Out == "" {
		return clierr.Usage(msg.M("usage.sign-out"), msg.M("usage.hint.sign-out"))
	}
	for _, path := range []string{o.Out, o.signature()} {
		if err := output.CheckAbsent(path); err != nil {
			return err
		}
	}
	if o.Key == "" {
		return nil
	}
	if _, err := os.Stat(o.Key); err != nil {
		return fmt.Errorf("signing the report: %w", err)
	}
	if _, err := exec.LookPath("ssh-keygen"); err != nil {
		return fmt.Errorf("signing the report: %w", err)
	}
	return nil
}

// signature returns the file that ssh-keygen writes, or "" if nothing is signed.
func (o Options) signature() string {
	if o.Key == "" {
		return ""
	}
	return o.Out + ".sig"
}

// WriteReport prints the report, saves it if a file was named, and signs that.
func WriteReport(ctx context.Context, c output.Console, r Result, o Options) error {
	var report bytes.Buffer
	if o.JSON {
		if err := output.WriteJSON(&report, r); err != nil {
			return err
		}
	} else {
		report.WriteString(r.format(c, o.Version) + "\n")
	}
	if err := output.WriteText(c.Stdout, "the report", report.String()); err != nil || o.Out == "" {
		return err
	}
	if err := output.CreateFile(o.Out, report.String()); err != nil || o.Key == "" {
		return err
	}
	sign := exec.CommandContext(ctx, "ssh-keygen", "-q", "-Y", "sign", "-f", o.Key, "-n", "novatui", "--", o.Out) //nolint:gosec // the operator's own program and key
	sign.Stdin, sign.Stderr = os.Stdin, os.Stderr                                                                 // it asks for the key's passphrase itself
	if err := sign.Run(); err != nil {
		return fmt.Errorf("signing %s with ssh-keygen: %w", o.Out, err)
	}
	c.PrintWrapped(c.T("rehearse.signed", "path", o.signature()))
	return nil
}
