package session

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/inventory"
	"github.com/novatui/novatui/remote"
)

// looking is the session as the collector of facts has it, where errors end in
// what people read.
type looking struct{ *Session }

// silence is that a node did not answer.
type silence struct {
	err error
	at  time.Time
}

// silentFor is how long a node that did not answer is taken to be silent, once.
const silentFor = 30 * time.Second

// Conn implements etcdops.Conns.
func (l looking) Conn(ctx context.Context, name string) (remote.Conn, error) {
	l.mu.Lock()
	silent, ok := l.silent[name]
	refused := l.refused[name]
	l.mu.Unlock()
	if refused != nil {
		return nil, l.said(refused)
	}
	if ok && time.Since(silent.at) < silentFor {
		return nil, l.said(silent.err)
	}
	c, err := l.Session.Conn(ctx, name)
	l.remember(name, err)
	l.mu.Lock()
	delete(l.lately, name)
	if err != nil && remote.FailureOf(err).Silent() {
		l.lately[name] = silence{err, time.Now()}
		if slices.Contains(l.quiet, name) {
			l.silent[name] = l.lately[name]
		}
	}
	l.mu.Unlock()
	return c, l.said(err)
}

// collect asks every node and etcd for everything, and remembers the answer.
func (s *Session) collect(ctx context.Context) (etcdops.Facts, error) {
	return s.collectWith(ctx, s.collector.Collect)
}

// collectWith remembers the facts that collect returns.
func (s *Session) collectWith(ctx context.Context, collect func(context.Context) (etcdops.Facts, error)) (etcdops.Facts, error) {
	f, err := collect(ctx)
	f = s.programs.Equip(ctx, s, f)
	s.mu.Lock()
	maps.DeleteFunc(s.silent, func(name string, _ silence) bool { // the next look tries them again
		return !slices.Contains(s.quiet, name)
	})
	s.mu.Unlock()
	return s.keep(f, err)
}

// keep remembers the newest facts.
func (s *Session) keep(f etcdops.Facts, err error) (etcdops.Facts, error) {
	if err != nil {
		return f, fmt.Errorf("looking at the cluster: %w", err)
	}
	f = s.programs.NoteUninspected(f, etcdops.ProgramFacts{System: runtime.GOOS, Processor: runtime.GOARCH})
	if f.IsBlank() {
		f.FullBackup = s.findFullBackup(f)
		f.FullBackupContinued = isContinued(f.FullBackup)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.facts, s.verdict = f, sync.OnceValue(func() etcdops.Verdict {
		v := diagnosis.Diagnose(f)
		if s.Log != nil { // The diagnosis is a pure function, so the facts reproduce a wrong one.
			s.Log.Info("diagnosis", "facts", f, "verdict", v)
		}
		return v
	})
	return f, nil
}

// Diagnose collects facts and judges them.
func (s *Session) Diagnose(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	f, ok := s.lookedAhead()
	var err error
	if ok {
		f, err = s.keep(s.programs.Equip(ctx, s, f), nil)
	} else {
		f, err = s.collect(ctx)
	}
	if err != nil {
		return f, etcdops.Verdict{}, err
	}
	f, v, err := s.lastFacts(ctx)
	if err != nil || f.IsBlank() || !diagnosis.DataInDoubt(f, v) && (!f.Diagnosed() || !s.collector.NeedsLocalSearch(f)) {
		return f, v, err
	}
	return s.withDataCopies(ctx, f)
}

// withDataCopies judges again with all copies of the data, which are searched for on the nodes.
func (s *Session) withDataCopies(ctx context.Context, f etcdops.Facts) (etcdops.Facts, etcdops.Verdict, error) {
	if _, err := s.findCopies(ctx, f); err != nil {
		return f, etcdops.Verdict{}, err
	}
	f, v, err := s.lastFacts(ctx)
	if err != nil || v.Uninspected.Question != etcdops.QuestionReplaced {
		return f, v, err
	}
	// The namespaces let the operator recognise their cluster. If they cannot be read, the verdict does without them.
	served, _ := f.Served()
	n, _ := f.NodeByName(served.Node)
	f.Namespaces, _ = s.collector.ReadNamespaces(ctx, n)
	if _, err := s.keep(f, ctx.Err()); err != nil {
		return f, v, err
	}
	return s.lastFacts(ctx)
}

// findCopies adds all copies of the data to facts.
func (s *Session) findCopies(ctx context.Context, f etcdops.Facts) (etcdops.Facts, error) {
	if s.Waits != nil {
		s.Waits(msg.M("cmd.diagnose.reading-copies"))
	}
	err := s.collector.FindCopies(ctx, &f)
	return s.keep(f, err)
}

// lastFacts gives the newest facts, collecting when there are none yet.
func (s *Session) lastFacts(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	s.mu.Lock()
	f, verdict := s.facts, s.verdict
	s.mu.Unlock()
	if verdict != nil {
		return f, verdict(), nil
	}
	return s.Diagnose(ctx)
}

// configOf is what the cluster file says about etcd.
func configOf(c inventory.Cluster) etcdops.Config {
	var members map[string]etcdops.MemberURLs
	for node, m := range c.Members {
		if members == nil {
			members = map[string]etcdops.MemberURLs{}
		}
		members[node] = etcdops.MemberURLs(m)
	}
	return etcdops.Config{
		Members: members,
		Cluster: c.Name, Environment: c.Environment, Platform: c.Platform,
		Unit: c.Etcd.Unit, EnvFile: c.Etcd.EnvFile, BinDir: c.Etcd.BinDir,
		SnapshotDirs: slices.Clone(c.SnapshotDirs), Readyz: c.Readyz,
	}
}
