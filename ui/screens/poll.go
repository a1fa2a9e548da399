package screens

import (
	"context"
	"slices"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/novatui/novatui/app/backend"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/monitor"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/ui/internal/dashboard"
	"github.com/novatui/novatui/ui/internal/timeline"
	"github.com/novatui/novatui/workflows"
)

const (
	// readyzEvery is in ticks. Each poll of an API server is a TLS handshake.
	readyzEvery = 5
	// While polls confirm a healthy diagnosis it is repeated rarely, because its probe starts hundreds of processes on
	// a node. When they contradict it, it is repeated almost at once.
	refreshWhileConfirmed = time.Minute
	refreshWhenOutdated   = 2 * time.Second
)

// Poller polls the members, and keeps what is known of the cluster between two diagnoses.
type Poller struct {
	monitor.Monitor
	source func() backend.Monitor
	do     func(work func(context.Context) tea.Msg) tea.Cmd
	// served outlasts the poller, which a run replaces.
	served *servedTimes

	ticks    int
	inFlight map[pollKey]bool
	// changing means that the last diagnosis may have been taken in the middle of a change.
	changing bool
	// logEvents are the warnings in the logs of the last diagnosis.
	logEvents []dashboard.LogEvent
	// usage is measured on request only.
	usage   etcdops.UsageFacts
	usageAt time.Time
}

type pollKind int

const (
	pollEndpoint pollKind = iota
	pollMetrics
	pollService
	pollReadyz
	pollUsage
)

type pollKey struct {
	node string
	kind pollKind
}

// recordFunc stores a response, and reports whether that has to be shown before the next tick.
type recordFunc func() (urgent bool)

// polled carries a response to Update, which calls record. A response to an earlier Poller is dropped with it.
type polled struct {
	from   *Poller
	key    pollKey
	record recordFunc
	urgent bool
}

// KeepsFrame reports, once the response is handled, that the screen need not be drawn again for it. Most of the CPU
// time of an idle wizard would go into that.
func (p *polled) KeepsFrame() bool { return !p.urgent }

// start runs a request unless the same one is still waiting for its response.
func (p *Poller) start(key pollKey, request func(context.Context) recordFunc) tea.Cmd {
	if p.inFlight[key] {
		return nil
	}
	p.inFlight[key] = true
	return p.do(func(ctx context.Context) tea.Msg { return &polled{from: p, key: key, record: request(ctx)} })
}

// pollMembers polls each member by itself, so that one that hangs delays no other.
func (p *Poller) pollMembers(nodes []nodeops.NodeFacts, at time.Time) tea.Cmd {
	var cmds []tea.Cmd
	for _, n := range nodes {
		if !monitor.CanPoll(n) {
			continue
		}
		cmds = append(cmds, p.start(pollKey{n.Node, pollEndpoint}, func(ctx context.Context) recordFunc {
			e := p.source().PollForScreen(ctx, n)
			return func() bool {
				if e.Healthy {
					p.served.record(n.Node, timeline.Span{From: at, To: at})
				}
				return p.RecordEndpoint(n.Node, at, e)
			}
		}))
		if p.ticks%int(monitor.Step/time.Second) == 0 && n.Endpoint.Answers {
			cmds = append(cmds, p.start(pollKey{n.Node, pollMetrics}, func(ctx context.Context) recordFunc {
				metrics, err := p.source().ReadMetrics(ctx, n)
				fsyncs, ok := monitor.ParseFsyncs(metrics)
				return func() bool { p.RecordFsyncs(n.Node, fsyncs, ok && err == nil); return false }
			}))
		}
		// A member that is down refuses connections in the same way, whatever its service does.
		if p.ticks%int(monitor.Step/time.Second) == 0 && !n.Endpoint.Answers && n.Service.Installed() {
			cmds = append(cmds, p.start(pollKey{n.Node, pollService}, func(ctx context.Context) recordFunc {
				service := p.source().PollService(ctx, n)
				return func() bool { p.RecordService(n.Node, at, service); return false }
			}))
		}
		if p.ticks%readyzEvery == readyzEvery-1 && n.Readyz.Asked {
			cmds = append(cmds, p.start(pollKey{n.Node, pollReadyz}, func(ctx context.Context) recordFunc {
				r := p.source().Readyz(ctx, n.Node)
				return func() bool { p.RecordReadyz(n.Node, at, r); return false }
			}))
		}
	}
	p.ticks++
	return tea.Batch(cmds...)
}

// measureUsage has the agent on a node find out what fills its database.
func (p *Poller) measureUsage(f etcdops.Facts, node string, at time.Time) tea.Cmd {
	n, found := p.UpdateFacts(f).NodeByName(node)
	if p.source == nil || !found {
		return nil
	}
	return p.start(pollKey{kind: pollUsage}, func(ctx context.Context) recordFunc {
		usage := p.source().MeasureUsage(ctx, n)
		return func() bool { p.usage, p.usageAt = usage, at; return true }
	})
}

func (p *Poller) listEvents() []monitor.Event { return dashboard.ListEvents(&p.Monitor, p.logEvents) }

// Polls returns the poller of the time since the last run.
func (s *Wizard) Polls() *Poller {
	if s.poller == nil {
		s.poller = &Poller{source: s.Back.Monitor, do: s.Do, served: &s.served, inFlight: map[pollKey]bool{}}
	}
	return s.poller
}

// poll runs on every tick. A run polls for itself, and has no watch beside it: etcd would wait for that to stop.
func (s *Wizard) poll() tea.Cmd {
	if s.Back.Monitor == nil {
		return nil
	}
	var polls tea.Cmd
	var watchable []nodeops.NodeFacts
	isIdle := s.HaveFacts && !s.Run.IsActive()
	if isIdle && !s.Graded() {
		polls = s.Polls().pollMembers(s.Facts.Nodes, s.Now())
	}
	if isIdle && !s.Run.Starting && s.Manual == nil && s.Info.Drill == "" {
		watchable = slices.DeleteFunc(s.EvaluateStatus().Facts.Nodes, func(n nodeops.NodeFacts) bool { return !n.Endpoint.Healthy || !monitor.CanPoll(n) })
	}
	return tea.Batch(polls, s.Deletions.follow(watchable, s.Now()))
}

// EvaluateStatus returns the state that the status band shows.
func (s *Wizard) EvaluateStatus() monitor.Status {
	return s.Polls().Evaluate(s.Facts, s.Verdict, s.FactsAt)
}

// IsHealthy reports whether the status band says so.
func (s *Wizard) IsHealthy() bool { return s.EvaluateStatus().State == monitor.Healthy }

// chooseRefreshInterval returns how old a diagnosis may get.
func (s *Wizard) chooseRefreshInterval() time.Duration {
	if s.repair.decision == workflows.Settle && s.CollectErr == nil {
		return workflows.SettleInterval
	}
	if s.Back.Monitor == nil || !s.HaveFacts || s.CollectErr != nil {
		return refreshEvery
	}
	switch status := s.EvaluateStatus(); {
	case status.Outdated, s.Polls().changing:
		return refreshWhenOutdated
	case status.State == monitor.Healthy && len(s.Verdict.Causes) == 0:
		return refreshWhileConfirmed
	}
	return refreshEvery
}

// RenderStatusBand returns the line with the cluster's state and the age of the data. It is empty where there is no
// diagnosis, during a run, and while a trainee has yet to name the fault.
func (s *Wizard) RenderStatusBand(w int) string {
	if s.Manual != nil {
		if band := s.Manual.RenderBand(w); band != "" {
			return band
		}
	}
	if !s.HaveFacts || s.Run.IsActive() || s.drill.isBlind() || s.Graded() || s.Screens.Top().Step() == StepExecute {
		return ""
	}
	staleAfter := 3 * refreshEvery
	if s.Back.Monitor != nil && slices.ContainsFunc(s.Facts.Nodes, monitor.CanPoll) {
		staleAfter = dashboard.StaleAfter
	}
	return dashboard.Renderer{Painter: s.paint(), Now: s.readClusterClock(), Saved: s.IsOffline()}.RenderBand(s.EvaluateStatus(), staleAfter, w)
}

// HasSeenDeletion reports whether an object was seen to be deleted after a time.
func (p *Poller) HasSeenDeletion(after time.Time) bool {
	return slices.ContainsFunc(p.Events(), func(e monitor.Event) bool { return e.IsDeletion() && e.At.After(after) })
}
