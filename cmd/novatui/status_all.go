package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/charmbracelet/x/ansi"
	"github.com/spf13/cobra"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
)

// errNeedsAction is what `status --check` finds.
var errNeedsAction = fmt.Errorf("something needs doing: %w", errSilent)

// checkAll is `novatui status --all`.
func (o *diagnoseOptions) checkAll(cmd *cobra.Command) error {
	for _, name := range []string{"cluster", "nodes", "from", "save"} {
		if cmd.Flag(name).Changed {
			return wrongUsage(msg.M("readiness.usage.all", "flag", "--"+name), helpHint(cmd))
		}
	}
	if o.term.format == "chat" {
		return wrongUsage(msg.M("readiness.usage.all", "flag", "-o chat"), helpHint(cmd))
	}
	files, err := inventory.ListFiles(o.term.env.get("XDG_CONFIG_HOME"))
	if err != nil {
		return badFile(err, msg.M("readiness.hint.no-files"))
	}
	clusters, err := newClusterList(o.term, o.sessions, files).summarizeAll(cmd.Context(), o.term)
	if err != nil {
		return err
	}
	switch o.term.format {
	case "prometheus":
		err = readiness.WriteMetrics(o.term.stdout, clusters)
	case "json":
		err = output.WriteJSON(o.term.stdout, output.NewReadiness(clusters, o.term.msgs()))
	default:
		err = o.term.console().WriteReadiness(clusters)
	}
	return o.judge(err, clusters...)
}

// judge returns the result of --check for a command that has not failed.
func (o *diagnoseOptions) judge(err error, clusters ...readiness.Summary) error {
	if err == nil && o.check && slices.ContainsFunc(clusters, func(s readiness.Summary) bool { return !s.IsReady() }) {
		return errNeedsAction
	}
	return err
}

// summarizeAll returns the rows of all clusters, the worst first. A terminal gets them as they arrive.
func (l *clusterList) summarizeAll(ctx context.Context, term *terminal) ([]readiness.Summary, error) {
	table := liveTable{term: term, isShown: onTerminal(term.stdout) && term.env.get("TERM") != "dumb" && slices.Contains([]string{"table", "wide"}, term.format)}
	for i := range l.files {
		table.pending = append(table.pending, l.name(i))
	}
	term.msgs() // It is made once, before several looks need it.
	errs := remote.Each(l.files, func(i int, _ string) error {
		table.add(l.name(i), l.look(ctx, i, true).Summary)
		return nil
	})
	if err := errors.Join(append(errs, ctx.Err())...); err != nil {
		return nil, fmt.Errorf("checking the clusters: %w", err)
	}
	return table.rows, nil
}

// liveTable collects rows, and redraws the worst of them while others are pending.
type liveTable struct {
	term    *terminal
	isShown bool

	mu      sync.Mutex
	rows    []readiness.Summary
	pending []string
	// height is that of what is drawn.
	height int
}

func (t *liveTable) add(name string, s readiness.Summary) {
	// The cursor cannot go up beyond the top of a terminal.
	const mostRows, mostNames = 15, 3
	t.mu.Lock()
	defer t.mu.Unlock()
	at := slices.Index(t.pending, name)
	t.rows, t.pending = append(t.rows, s), slices.Delete(t.pending, at, at+1)
	if slices.SortFunc(t.rows, readiness.Compare); !t.isShown {
		return
	}
	erase, drawn := strings.Repeat(ansi.CUU1, t.height)+ansi.EraseScreenBelow, ""
	if len(t.pending) > 0 {
		names := slices.Clone(t.pending[:min(len(t.pending), mostNames)])
		if len(t.pending) > mostNames {
			names = append(names, "…")
		}
		drawn = t.term.console().FormatReadiness(t.rows[:min(len(t.rows), mostRows)]) + t.term.text("readiness.waiting", "clusters", names) + "\n"
	}
	t.height = strings.Count(drawn, "\n")
	// A line that wraps would leave a remainder behind. A failed write shows again in the final table.
	_, _ = fmt.Fprint(t.term.stdout, erase, ansi.ResetModeAutoWrap, drawn, ansi.SetModeAutoWrap)
}
