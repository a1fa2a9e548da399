package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/remote/inventory"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/planning"
)

// prober collects facts about the cluster, and keeps the newest with their verdict.
type prober struct {
	options        *Options
	conns          *connections
	programs       *collect.NodePrograms
	collector      *collect.Collector
	findFullBackup func(etcdops.Facts) string
	listStops      func(etcdops.Facts) []etcdops.RunStop
	// endedHolders is what the last diagnosis has found, for the facts that a run collects.
	endedHolders atomic.Pointer[[]string]
	// ahead is of the look for nodes that nobody named, or of lookAhead. A diagnosis uses it once, and only while it is fresh.
	ahead atomic.Pointer[etcdops.Facts]
	// outage is the last diagnosis that knew since when writes fail.
	outage atomic.Pointer[planning.Stored]

	mu sync.Mutex
	// The newest facts, and the judgement over them, which is made when somebody first
	// asks for it; nil before the first look.
	facts   etcdops.Facts
	verdict func() etcdops.Verdict
}

// Diagnose collects facts and judges them.
func (s *Session) Diagnose(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	f, v, err := s.prober.diagnose(ctx)
	if err != nil {
		return f, v, err
	}
	if ended := s.Runs().findEndedHolders(ctx, f, v); !slices.Equal(ended, f.EndedHolders) {
		s.prober.endedHolders.Store(&ended)
		f, err = s.prober.keep(f, nil)
		f, v = s.prober.judgeKept(f)
	}
	return f, v, err
}

// LastFacts returns the newest facts, and collects them if there are none yet.
func (s *Session) LastFacts(ctx context.Context) (etcdops.Facts, error) {
	f, _, err := s.prober.lastFacts(ctx)
	return f, err
}

func (p *prober) newCollector(cluster inventory.Cluster, conns collect.Conns) *collect.Collector {
	collector := collect.NewCollector(configOf(cluster), cluster.Nodes, conns)
	collector.UsePrograms(p.programs)
	collector.UseLogin(p.conns.login)
	return collector
}

// collect asks every node and etcd for everything, and remembers the answer.
func (p *prober) collect(ctx context.Context) (f etcdops.Facts, err error) {
	errs := remote.Each([]func(){
		func() { f, err = p.collectWith(ctx, p.collector.Collect) },
		diagnosis.Preload,
	}, func(_ int, task func()) error { task(); return nil })
	return f, cmp.Or(err, errors.Join(errs...))
}

// collectWith remembers the facts that collect returns.
func (p *prober) collectWith(ctx context.Context, collect func(context.Context) (etcdops.Facts, error)) (etcdops.Facts, error) {
	f, err := collect(ctx)
	f = p.programs.Equip(ctx, p.conns, f)
	p.conns.retrySilent()
	return p.keep(f, err)
}

// keep remembers facts, unless it has newer ones: a slow diagnosis may end after the run that began beside it.
func (p *prober) keep(f etcdops.Facts, err error) (etcdops.Facts, error) {
	if err != nil {
		return f, fmt.Errorf("looking at the cluster: %w", err)
	}
	f = p.programs.NoteUninspected(f, nodeops.ProgramFacts{System: runtime.GOOS, Processor: runtime.GOARCH})
	f.Stops = p.listStops(f)
	if ended := p.endedHolders.Load(); ended != nil {
		f.EndedHolders = *ended
	}
	if f.IsBlank() {
		f.FullBackup = p.findFullBackup(f)
		f.FullBackupContinued = isContinued(f.FullBackup)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !f.CollectedAt.Before(p.facts.CollectedAt) {
		p.facts, p.verdict = f, sync.OnceValue(func() etcdops.Verdict { return p.judgeFacts(f) })
	}
	return f, nil
}

func (p *prober) judgeFacts(f etcdops.Facts) etcdops.Verdict {
	if p.options.Log != nil { // The diagnosis is a pure function, so the facts reproduce a wrong one.
		logDiagnosis(p.options.Log, f)
	}
	return p.dateOutage(f, diagnosis.Diagnose(f))
}

// judgeKept returns facts that were given to keep, with their verdict. Newer ones may lack what a diagnosis needs.
func (p *prober) judgeKept(f etcdops.Facts) (etcdops.Facts, etcdops.Verdict) {
	if kept, verdict := p.peek(); kept.CollectedAt.Equal(f.CollectedAt) {
		return kept, verdict()
	}
	return f, p.judgeFacts(f)
}

// dateOutage returns a verdict with the start of its outage, if an earlier one knew it.
func (p *prober) dateOutage(f etcdops.Facts, v etcdops.Verdict) etcdops.Verdict {
	if earlier := p.outage.Load(); earlier != nil {
		v.NoWritesSince = workflows.DateOutage(*earlier, planning.Stored{Facts: f, Verdict: v})
	}
	if v.Quorum.Holds {
		p.outage.Store(nil)
	} else if !v.NoWritesSince.IsZero() {
		p.outage.Store(&planning.Stored{Facts: f, Verdict: v})
	}
	return v
}

// diagnose collects the facts and evaluates them, a second time if a data directory was emptied in between.
func (p *prober) diagnose(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	f, v, err := p.diagnoseOnce(ctx)
	if err == nil && mayBeWipedSinceProbe(f) {
		f, v, err = p.diagnoseOnce(ctx)
	}
	if err != nil {
		return f, v, err
	}
	return p.withChanges(ctx, f, v)
}

// mayBeWipedSinceProbe reports whether the probe saw a WAL where the later search found only the database that a failed
// start leaves in an empty data directory. Taken together, the two would pass for a corrupt database.
func mayBeWipedSinceProbe(f etcdops.Facts) bool {
	return f.Copies.LookedAt.After(f.CollectedAt) && slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool {
		own, _ := f.Copies.Of(n.Node)
		return n.HasLog() && own.Unreadable != nil && own.Unreadable.Cause == backupfile.CauseOtherBolt
	})
}

func (p *prober) diagnoseOnce(ctx context.Context) (f etcdops.Facts, v etcdops.Verdict, err error) {
	ahead := p.ahead.Swap(nil)
	if ahead != nil && time.Since(ahead.CollectedAt) <= lookAheadFor {
		f, err = p.keep(p.programs.Equip(ctx, p.conns, *ahead), nil)
	} else {
		f, err = p.collect(ctx)
	}
	if err != nil {
		return f, etcdops.Verdict{}, err
	}
	if f, v = p.judgeKept(f); f.IsBlank() || !f.Diagnosed() || !p.needsSearch(f, v) {
		return f, v, nil
	}
	return p.withDataCopies(ctx, f)
}

// needsSearch reports whether a diagnosis has to know the copies of the data. Without quorum it always does: they have the
// member list, and the operator's first question is which backups there are.
func (p *prober) needsSearch(f etcdops.Facts, v etcdops.Verdict) bool {
	isDown := !v.Quorum.Holds && slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Reachable })
	return isDown || diagnosis.DataInDoubt(f, v) || p.collector.NeedsLocalSearch(f)
}

// diagnoseSince is diagnose, but probes only the control plane if etcd has just been probed, after the given time.
func (p *prober) diagnoseSince(ctx context.Context, since time.Time) (etcdops.Facts, etcdops.Verdict, error) {
	if f, _ := p.peek(); !since.IsZero() && f.CollectedAt.After(since) && time.Since(f.CollectedAt) < lookAheadFor {
		f = p.collector.AddControlPlane(ctx, f)
		p.ahead.Store(&f)
	}
	return p.diagnose(ctx)
}

// withDataCopies judges again with all copies of the data, which are searched for on the nodes.
func (p *prober) withDataCopies(ctx context.Context, f etcdops.Facts) (etcdops.Facts, etcdops.Verdict, error) {
	f, err := p.findCopies(ctx, f)
	if err != nil {
		return f, etcdops.Verdict{}, err
	}
	f, v := p.judgeKept(f)
	if v.Uninspected.Question != etcdops.QuestionReplaced {
		return f, v, nil
	}
	// The namespaces let the operator recognise their cluster. If they cannot be read, the verdict does without them.
	served, _ := f.Served()
	n, _ := f.NodeByName(served.Node)
	f.Namespaces, _ = p.collector.ReadNamespaces(ctx, n)
	if _, err := p.keep(f, ctx.Err()); err != nil {
		return f, v, err
	}
	f, v = p.judgeKept(f)
	return f, v, nil
}

// findCopies adds all copies of the data to facts.
func (p *prober) findCopies(ctx context.Context, f etcdops.Facts) (etcdops.Facts, error) {
	if p.options.Waits != nil {
		p.options.Waits(msg.M("cmd.diagnose.reading-copies"))
	}
	err := p.collector.FindCopies(ctx, &f)
	return p.keep(f, err)
}

// peek returns the newest facts without collecting any. The verdict is nil if there are none.
func (p *prober) peek() (etcdops.Facts, func() etcdops.Verdict) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.facts, p.verdict
}

// lastFacts gives the newest facts, collecting when there are none yet.
func (p *prober) lastFacts(ctx context.Context) (etcdops.Facts, etcdops.Verdict, error) {
	f, verdict := p.peek()
	if verdict != nil {
		return f, verdict(), nil
	}
	return p.diagnose(ctx)
}

// lookAhead is lastFacts for a question that comes just before a diagnosis, which then does not probe again.
func (p *prober) lookAhead(ctx context.Context) (etcdops.Facts, error) {
	if f, verdict := p.peek(); verdict != nil {
		return f, nil
	}
	f, _, err := p.diagnose(ctx)
	if err == nil {
		p.ahead.Store(&f)
	}
	return f, err
}

// configOf is what the cluster file says about etcd.
func configOf(c inventory.Cluster) nodeops.Config {
	var members map[string]nodeops.MemberURLs
	for node, m := range c.Members {
		if members == nil {
			members = map[string]nodeops.MemberURLs{}
		}
		members[node] = nodeops.MemberURLs(m)
	}
	return nodeops.Config{
		Members: members,
		Cluster: c.Name, Environment: c.Environment, Platform: c.Platform,
		Unit: c.Etcd.Unit, EnvFile: c.Etcd.EnvFile, BinDir: c.Etcd.BinDir,
		SnapshotDirs: slices.Clone(c.SnapshotDirs), Readyz: c.Readyz,
	}
}
