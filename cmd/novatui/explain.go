package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/etcdops/explain"
)

// explainFlags are the flags of `novatui explain`.
type explainFlags struct {
	peers     []string
	etcdctl   []string
	unitState string
	members   int
	down      int
	version   string
}

func newExplain(p *program) *cobra.Command {
	var f explainFlags
	c := &cobra.Command{
		Use:     "explain [FILE|-]...",
		GroupID: groupRepair,
		Example: `  journalctl -u etcd -n 5000 | novatui explain
  kubectl logs -n kube-system etcd-m2 --previous | novatui explain --members 3 --down 1
  novatui explain m2.log --peers-log m1.log --etcdctl status.txt --etcdctl members.txt
  novatui explain m2.log --unit-state "failed" -o json | jq -r .remedy`,
		PreRunE: p.offerFormats("table", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return p.explain(cmd.Context(), args, f) },
	}
	fl := c.Flags()
	fl.StringArrayVar(&f.peers, "peers-log", nil, "help.flag.peers-log")
	fl.StringArrayVar(&f.etcdctl, "etcdctl", nil, "help.flag.etcdctl")
	fl.StringVar(&f.unitState, "unit-state", "", "help.flag.unit-state")
	fl.IntVar(&f.members, "members", explain.Unknown, "help.flag.members")
	fl.IntVar(&f.down, "down", explain.Unknown, "help.flag.down")
	fl.StringVar(&f.version, "etcd-version", "", "help.flag.etcd-version")
	fl.SortFlags = false
	_ = c.MarkFlagFilename("peers-log")
	_ = c.MarkFlagFilename("etcdctl")
	return c
}

// explain reads the texts and prints the answer.
func (p *program) explain(ctx context.Context, files []string, f explainFlags) error {
	if err := p.checkExplain(&files, f); err != nil {
		return err
	}
	in := explain.Input{UnitState: f.unitState, Members: f.members, Down: f.down, Version: f.version}
	if in.Members <= 0 {
		in.Members = explain.Unknown
	}
	if text := pasted(files); text != "" {
		p.say("%s", p.t("cmd.explain.as-text"))
		in.Log, files = []explain.Text{{Name: "-", R: strings.NewReader(text)}}, nil
	}
	var opened []io.Closer
	defer func() {
		for _, c := range opened {
			_ = c.Close() // read only: nothing can be lost
		}
	}()
	for _, part := range []struct {
		names []string
		into  *[]explain.Text
	}{{files, &in.Log}, {f.peers, &in.Peers}, {f.etcdctl, &in.Etcdctl}} {
		for _, name := range part.names {
			t, c, err := p.openText(ctx, name)
			if err != nil {
				return err
			}
			opened = append(opened, c)
			*part.into = append(*part.into, t)
		}
	}
	x, err := explain.Texts(in)
	if ctx.Err() != nil {
		return fmt.Errorf("reading the log: %w", ctx.Err())
	}
	if err != nil {
		return badFile(err, msg.M("usage.hint.texts"))
	}
	if p.wantsJSON() {
		return output.WriteJSON(p.stdout, output.NewExplanation(x, p.msgs()))
	}
	return output.WriteExplanation(p.stdout, x, p.msgs())
}

// checkExplain refuses what cannot be meant. Without a file, what is piped in or
// typed is the log.
func (p *program) checkExplain(files *[]string, f explainFlags) error {
	switch {
	case f.members >= 0 && f.down > f.members && f.members != 0:
		return wrongUsage(msg.M("usage.too-many-down", "down", f.down, "members", f.members), msg.M("usage.hint.down"))
	case f.members < explain.Unknown || f.down < explain.Unknown:
		return wrongUsage(msg.M("usage.negative-members"), msg.M("usage.hint.help", "command", "novatui explain"))
	}
	if f.version != "" && !explain.IsVersion(f.version) {
		return wrongUsage(msg.M("usage.not-a-version", "given", f.version), msg.M("usage.hint.version"))
	}
	stdin := 0
	for _, list := range [][]string{*files, f.peers, f.etcdctl} {
		for _, name := range list {
			if name == "-" {
				stdin++
			}
		}
	}
	if stdin > 1 {
		return wrongUsage(msg.M("usage.stdin-twice"), msg.M("usage.hint.stdin-twice"))
	}
	if len(*files)+len(f.peers)+len(f.etcdctl) > 0 || f.unitState != "" {
		return nil
	}
	if p.stdin == nil {
		return wrongUsage(msg.M("usage.nothing-to-explain"), msg.M("usage.hint.pipe"))
	}
	*files = []string{"-"}
	return nil
}

// pasted is the text that stands where files are expected; empty when files are meant.
// Whoever has a line of a log at hand gives it as it is, in quotes or without.
func pasted(args []string) string {
	text := false
	for _, arg := range args {
		if _, err := os.Stat(arg); err == nil || arg == "-" || strings.HasPrefix(arg, "~") ||
			strings.HasPrefix(arg, "/") || strings.HasPrefix(arg, "./") || strings.HasPrefix(arg, "../") {
			return ""
		}
		text = text || strings.ContainsAny(arg, ": \t\n")
	}
	if !text {
		return ""
	}
	return strings.Join(args, " ")
}

// openText opens a file; a folder is none. A terminal is read until Ctrl-D, or until
// the operator interrupts the program.
func (p *program) openText(ctx context.Context, name string) (explain.Text, io.Closer, error) {
	if name == "-" {
		if term.IsTerminal(int(p.stdin.Fd())) {
			p.say("%s", p.t("cmd.explain.waiting"))
		}
		return explain.Text{Name: "-", R: contextReader{ctx: ctx, file: p.stdin}}, io.NopCloser(p.stdin), nil
	}
	f, err := os.Open(name)
	if err != nil {
		return explain.Text{}, nil, badFile(err, msg.Msg{})
	}
	info, err := f.Stat()
	if err == nil && info.IsDir() {
		err = msg.Error{Msg: msg.M("usage.is-folder", "path", name)}
	}
	if err != nil {
		_ = f.Close()
		return explain.Text{}, nil, badFile(err, msg.Msg{})
	}
	return explain.Text{Name: name, R: f}, f, nil
}
