package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"

	"golang.org/x/term"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/runner"
	"github.com/novatui/novatui/cmd/novatui/internal/snapshot/snapshotbrowser"
	"github.com/novatui/novatui/cmd/novatui/internal/training/drill"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/session"
	"github.com/novatui/novatui/ui"
	"github.com/novatui/novatui/ui/backend"
)

// wizard opens the wizard on the cluster of the command line.
func (p *program) wizard(ctx context.Context) error {
	if err := p.needsTerminal(); err != nil {
		return err
	}
	cluster, err := p.inventory(ctx)
	var found *inventory.FindError
	switch {
	case errors.Is(err, inventory.ErrSeveral) && errors.As(err, &found):
		return p.fromList(ctx, found.Files)
	case err != nil:
		return err
	}
	return p.openWizard(ctx, cluster, "", false)
}

// screen is how this terminal wants to be written to.
func (p *program) screen() ui.Options {
	return ui.Options{Lang: p.language(), NoColor: p.colourless(), Env: p.env, Input: p.stdin, Output: p.stdout}
}

// needsTerminal refuses to start the wizard where it could not be seen or
// answered, and says what to use instead.
func (p *program) needsTerminal() error {
	out, ok := p.stdout.(*os.File)
	if !ok || p.stdin == nil || !term.IsTerminal(int(out.Fd())) || !term.IsTerminal(int(p.stdin.Fd())) {
		return wrongUsage(msg.M("usage.needs-terminal"), msg.M("usage.hint.no-terminal"))
	}
	if p.getenv("TERM") == "dumb" {
		return wrongUsage(msg.M("usage.dumb-terminal"), msg.M("usage.hint.no-terminal"))
	}
	return nil
}

// wizardOn shows the wizard on a cluster until the operator leaves it. A run
// that is still going then is stopped at the next boundary and waited for. listed: there is a
// list of clusters, and ui.ErrBack says that the operator wants it again. ui.ErrReread says that the cluster file was
// changed.
func (p *program) wizardOn(ctx context.Context, cluster inventory.Cluster, scenario string, listed bool) error {
	questions := session.NewQuestions()
	var warnings quietly
	s := p.newSession(cluster, questions, warnings.add)
	defer s.Close()
	s.Led.Drill = scenario
	d := &desk{Backend: &drill.Backend{Desk: session.NewDesk(s, questions), Training: p.training}, p: p, sum: inventory.Sum(cluster.Path)}
	d.Browser = snapshotbrowser.New(d.Desk)
	screen := p.screen()
	screen.List = listed
	var shown backend.Backend = d
	if place, sits := p.seat(); sits {
		shown = &seatedDesk{desk: d, seat: place}
	}
	err := ui.Run(ctx, shown, screen)
	d.WaitForCleanup()
	for _, w := range warnings.all() {
		p.warn(w.node, w.text)
	}
	if err != nil && runner.InterruptedBy(ctx) == "" {
		err = fmt.Errorf("running the wizard: %w", err)
	}
	err = errors.Join(err, d.settle(ctx))
	d.farewell()
	return err
}

// quietly keeps the transport's warnings while the screen belongs to the
// wizard.
type quietly struct {
	mu       sync.Mutex
	warnings []warning
}

type warning struct {
	node string
	text msg.Msg
}

func (q *quietly) add(node string, text msg.Msg) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.warnings = append(q.warnings, warning{node, text})
}

func (q *quietly) all() []warning {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.warnings
}
