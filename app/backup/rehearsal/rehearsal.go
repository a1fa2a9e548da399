// Package rehearsal restores a snapshot in a lab with the procedure of a real restore, and writes and signs the report.
package rehearsal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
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
}

// Run rehearses the restore of a file and prints the report. It returns drill.ErrRehearsal if the file does not serve.
func Run(ctx context.Context, d drill.Driver, backups backup.Client, file string, o Options) error {
	r := Result{Schema: "novatui/rehearsal/v1", At: time.Now().UTC().Truncate(time.Second)}
	local, remove, err := backups.OpenSnapshot(ctx, nil, file, "stdin.db")
	if err != nil {
		return err
	}
	defer remove()
	if r.File, err = local.Inspect(ctx); err != nil {
		return clierr.BadFile(err, msg.Msg{})
	}
	if r.File.Problem != "" {
		d.PrintWrapped(backups.Describe(r.File))
		return drill.ErrRehearsal
	}
	if err := restoreInLab(ctx, d, local, &r); err != nil {
		return err
	}
	r.Rebuild = assessRebuild(d.Console, etcddb.FileOf(local.Path, r.File.Member), r)
	if err = WriteReport(ctx, d.Console, r, o); err == nil && !r.OK {
		return drill.ErrRehearsal
	}
	return err
}

func restoreInLab(ctx context.Context, d drill.Driver, file session.File, r *Result) (err error) {
	d.Printf("%s", d.T("rehearse.starting"))
	l, err := lab.Up(ctx, lab.Options{OwnedByCaller: true, Cluster: drill.NewClusterName(), Keys: 10})
	if err != nil {
		return fmt.Errorf("starting the lab: %w", drill.WrapLabError(err))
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
