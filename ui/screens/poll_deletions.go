package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/theme"
)

// rewatchAfter is how long a member that has ended a watch is left alone.
const rewatchAfter = 5 * time.Second

// deletionWatch is a watch for deleted objects on one member.
type deletionWatch struct {
	node      string
	cancel    context.CancelFunc
	confirmed bool
	// err says why it has ended, and endedAt when.
	err     error
	endedAt time.Time
}

type (
	objectsDeleted struct {
		watch *deletionWatch
		ids   []kubeobject.Object
	}
	watchEnded struct {
		watch *deletionWatch
		err   error
	}
)

// DeletionWatcher keeps one watch for deleted objects open.
type DeletionWatcher struct {
	source func() backend.Monitor
	do     func(work func(context.Context) tea.Msg) (tea.Cmd, context.CancelFunc)
	send   func(tea.Msg)
	// watch is nil while no member is watched.
	watch *deletionWatch
}

// follow keeps the watch on one of the healthy members, and closes it if there is none.
func (d *DeletionWatcher) follow(healthy []nodeops.NodeFacts, now time.Time) tea.Cmd {
	w := d.watch
	if w != nil && slices.ContainsFunc(healthy, func(n nodeops.NodeFacts) bool { return n.Node == w.node }) &&
		(w.err == nil || now.Sub(w.endedAt) < rewatchAfter) {
		return nil
	}
	d.Close()
	if len(healthy) == 0 {
		return nil
	}
	next := &deletionWatch{node: healthy[0].Node}
	cmd, cancel := d.do(func(ctx context.Context) tea.Msg {
		return watchEnded{next, d.source().WatchDeletions(ctx, healthy[0], func(ids []kubeobject.Object) { d.send(objectsDeleted{next, ids}) })}
	})
	d.watch, next.cancel = next, cancel
	return cmd
}

// Close ends the watch for deletions until the next tick.
func (d *DeletionWatcher) Close() {
	if d.watch != nil {
		d.watch.cancel()
	}
	d.watch = nil
}

// KeepsFrame leaves a deletion to the next tick, because a namespace brings hundreds.
func (objectsDeleted) KeepsFrame() bool { return true }

// describe says whether deletions are being seen.
func (d *DeletionWatcher) describe(registry string) (theme.Token, msg.Msg) {
	switch w := d.watch; {
	case w == nil:
		return theme.Warn, msg.M("ui.events.unwatched")
	case w.err != nil:
		return theme.Warn, msg.M("ui.events.watch-failed", "error", w.err.Error())
	case !w.confirmed:
		return theme.Dim, msg.M("ui.checking")
	}
	return theme.Dim, msg.M("ui.events.watched", "prefix", registry)
}
