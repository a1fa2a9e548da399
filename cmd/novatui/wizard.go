package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/novatui/novatui/app/audit/runevents"
	"github.com/novatui/novatui/app/backend/snapshotbrowser"
	"github.com/novatui/novatui/app/practice/drill"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/app/session/runner"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/remote/ssh"
	"github.com/novatui/novatui/ui"
)

// wizard shows clusters in the terminal UI.
type wizard struct {
	term     *terminal
	finder   *clusterFinder
	sessions *connector
	// commands are the names of the commands that the help lists, and their aliases.
	commands []string
	from     offlineSource
}

// run opens the wizard on the cluster of the command line.
func (w *wizard) run(ctx context.Context) error {
	if err := w.term.needsTerminal(); err != nil {
		return err
	}
	cluster, err := w.finder.inventory(ctx)
	var found *inventory.FindError
	switch {
	case errors.Is(err, inventory.ErrSeveral) && errors.As(err, &found):
		return w.fromList(ctx, found.Files)
	case err != nil:
		return err
	}
	return w.openWizard(ctx, cluster, nil, false)
}

// openWizard shows the wizard on a cluster until the operator leaves it, and on each further etcd of the
// same machines that he chooses there. training is nil outside a drill.
func (w *wizard) openWizard(ctx context.Context, cluster inventory.Cluster, training *drill.Training, listed bool) error {
	began, home := w.finder.origin.Unit, ""
	for {
		err := w.wizardOn(ctx, ofUnit(cluster, w.finder.origin.Unit), training, listed)
		if errors.Is(err, ui.ErrReread) {
			w.finder.origin.ClusterFile = cluster.Path
			if cluster, err = w.finder.inventory(ctx); err != nil {
				return err
			}
			continue
		}
		var other *ui.OtherError
		if !errors.As(err, &other) {
			return err
		}
		w.finder.origin.Unit, home = other.Unit, cmp.Or(home, other.Left)
		if other.Unit == home { // under the name that it had, by which its runs are found
			w.finder.origin.Unit = began
		}
	}
}

// wizardOn shows the wizard on a cluster until the operator leaves it. A run
// that is still going then is stopped at the next boundary and waited for. listed: there is a
// list of clusters, and ui.ErrBack says that the operator wants it again. ui.ErrReread says that the cluster file was
// changed.
func (w *wizard) wizardOn(ctx context.Context, cluster inventory.Cluster, training *drill.Training, listed bool) error {
	questions := session.NewQuestions()
	var warnings quietly
	s := w.sessions.sessionWith(cluster, training, ssh.Options{Asker: questions, Warn: warnings.add})
	defer s.Close()
	if training != nil {
		s.Led.Drill = training.Scenario.Name
	}
	d := &desk{term: w.term, login: w.sessions.login, commands: w.commands, sum: inventory.Sum(cluster.Path)}
	d.Backend = &drill.Backend{Desk: session.NewDesk(s, questions), Training: training}
	browser := snapshotbrowser.New(d.Desk, func(action runevents.Action, completed bool) {
		if err := appendSecretAccess(w.term, s, action, completed); err != nil {
			warnings.add("novatui", msg.M("events.record.failed", "error", err.Error()))
		}
	})
	screen := w.term.screen()
	screen.List = listed
	err := ui.Run(ctx, d.listServices(browser), screen)
	browser.WaitForCleanup()
	for _, kept := range warnings.all() {
		w.term.warn(kept.node, kept.text)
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
