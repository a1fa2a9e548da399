package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/dashboard"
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

// watchDeletions keeps one watch open on a healthy member. There is none during a run: etcd would wait for it to stop.
func (s *Wizard) watchDeletions() tea.Cmd {
	source, w := s.Back.Monitor, s.deletions
	if source == nil {
		return nil
	}
	var healthy []nodeops.NodeFacts
	if s.HaveFacts && !s.Running && !s.starting && s.Manual == nil && s.Info.Drill == "" {
		healthy = slices.DeleteFunc(s.EvaluateStatus().Facts.Nodes, func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy || !monitor.CanPoll(n) })
	}
	if w != nil && slices.ContainsFunc(healthy, func(n nodeops.NodeFacts) bool { return n.Node == w.node }) &&
		(w.err == nil || s.Now().Sub(w.endedAt) < rewatchAfter) {
		return nil
	}
	s.CloseWatch()
	if len(healthy) == 0 {
		return nil
	}
	next := &deletionWatch{node: healthy[0].Node}
	cmd, cancel := s.DoCancellable(func(ctx context.Context) tea.Msg {
		return watchEnded{next, source().WatchDeletions(ctx, healthy[0], func(ids []kubeobject.Object) { s.Send(objectsDeleted{next, ids}) })}
	})
	s.deletions, next.cancel = next, cancel
	return cmd
}

// CloseWatch ends the watch for deletions until the next tick.
func (s *Wizard) CloseWatch() {
	if s.deletions != nil {
		s.deletions.cancel()
	}
	s.deletions = nil
}

// KeepsFrame leaves a deletion to the next tick, because a namespace brings hundreds.
func (objectsDeleted) KeepsFrame() bool { return true }

// describeWatch says whether deletions are being seen.
func (s *Wizard) describeWatch() (theme.Token, msg.Msg) {
	switch w := s.deletions; {
	case w == nil:
		return theme.Warn, msg.M("ui.events.unwatched")
	case w.err != nil:
		return theme.Warn, msg.M("ui.events.watch-failed", "error", w.err.Error())
	case !w.confirmed:
		return theme.Dim, msg.M("ui.checking")
	}
	return theme.Dim, msg.M("ui.events.watched", "prefix", s.Facts.Platform().Traits().Registry)
}

func (s *Wizard) listEvents() []monitor.Event {
	return dashboard.ListEvents(&s.polls().Monitor, s.polls().logEvents)
}
