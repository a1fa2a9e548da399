package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/internal/ctxio"
)

// explainOptions are those of `novatui explain`.
type explainOptions struct {
	term *terminal

	peers     []string
	etcdctl   []string
	unitState string
	members   int
	down      int
	version   string
}

func newExplain(term *terminal) *cobra.Command {
	o := &explainOptions{term: term}
	c := &cobra.Command{
		Use:     "explain [FILE|-]...",
		GroupID: groupInspect,
		Example: `  journalctl -u etcd -n 5000 | novatui explain
  kubectl logs -n kube-system etcd-m2 --previous | novatui explain --members 3 --down 1
  novatui explain m2.log --peers-log m1.log --etcdctl status.txt --etcdctl members.txt
  novatui explain m2.log --unit-state "failed" -o json | jq -r .remedy`,
		PreRunE: term.offerFormats("table", "json"),
		RunE:    func(cmd *cobra.Command, args []string) error { return o.run(cmd.Context(), args) },
	}
	fl := c.Flags()
	fl.StringArrayVar(&o.peers, "peers-log", nil, "help.flag.peers-log")
	fl.StringArrayVar(&o.etcdctl, "etcdctl", nil, "help.flag.etcdctl")
	fl.StringVar(&o.unitState, "unit-state", "", "help.flag.unit-state")
	fl.IntVar(&o.members, "members", explain.Unknown, "help.flag.members")
	fl.IntVar(&o.down, "down", explain.Unknown, "help.flag.down")
	fl.StringVar(&o.version, "etcd-version", "", "help.flag.etcd-version")
	fl.SortFlags = false
	_ = c.MarkFlagFilename("peers-log")
	_ = c.MarkFlagFilename("etcdctl")
	return c
}

// run reads the texts and prints the answer.
func (o *explainOptions) run(ctx context.Context, files []string) error {
	if err := o.checkExplain(&files); err != nil {
		return err
	}
	in := explain.Input{UnitState: o.unitState, Members: o.members, Down: o.down, Version: o.version}
	if in.Members <= 0 {
		in.Members = explain.Unknown
	}
	if text := pasted(files); text != "" {
		o.term.printLine("cmd.explain.as-text")
		in.Log, files = []explain.Text{{Name: "-", R: strings.NewReader(text)}}, nil
	}
	for _, part := range []struct {
		names []string
		into  *[]explain.Text
	}{{files, &in.Log}, {o.peers, &in.Peers}, {o.etcdctl, &in.Etcdctl}} {
		for _, name := range part.names {
			t, c, err := o.openText(ctx, name)
			if err != nil {
				return err
			}
			defer c.Close() // It is only read, so nothing can be lost.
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
	if o.term.wantsJSON() {
		return output.WriteJSON(o.term.stdout, output.NewExplanation(x, o.term.msgs()))
	}
	return output.WriteExplanation(o.term.stdout, x, o.term.msgs())
}

// checkExplain refuses what cannot be meant. Without a file, what is piped in or
// typed is the log.
func (o *explainOptions) checkExplain(files *[]string) error {
	switch {
	case o.members >= 0 && o.down > o.members && o.members != 0:
		return wrongUsage(msg.M("usage.too-many-down", "down", o.down, "members", o.members), msg.M("usage.hint.down"))
	case o.members < explain.Unknown || o.down < explain.Unknown:
		return wrongUsage(msg.M("usage.negative-members"), msg.M("usage.hint.help", "command", "novatui explain"))
	}
	if o.version != "" && !explain.IsVersion(o.version) {
		return wrongUsage(msg.M("usage.not-a-version", "given", o.version), msg.M("usage.hint.version"))
	}
	all := slices.Concat(*files, o.peers, o.etcdctl)
	if i := slices.Index(all, "-"); i >= 0 && slices.Contains(all[i+1:], "-") {
		return wrongUsage(msg.M("usage.stdin-twice"), msg.M("usage.hint.stdin-twice"))
	}
	if len(all) > 0 || o.unitState != "" {
		return nil
	}
	if o.term.stdin == nil {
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
func (o *explainOptions) openText(ctx context.Context, name string) (explain.Text, io.Closer, error) {
	if name == "-" {
		if onTerminal(o.term.stdin) {
			o.term.printLine("cmd.explain.waiting")
		}
		return explain.Text{Name: "-", R: ctxio.NewReader(ctx, o.term.stdin)}, io.NopCloser(o.term.stdin), nil
	}
	if b, err := bundle.Read(ctx, name); err == nil && b.Summary.State != "" { // The log of --debug is a text like any other.
		return explain.Text{}, nil, newNeedsFromError(name)
	}
	f, err := ctxio.Open(name)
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
	return explain.Text{Name: name, R: ctxio.NewReader(ctx, f)}, f, nil
}
