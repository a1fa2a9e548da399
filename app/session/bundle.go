package session

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/novatui/novatui/app/bundle"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/diagnosis"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
)

// Record returns a diagnosis as a bundle without secrets. Unless the cluster is healthy, it also reads from the nodes
// what a plan would. What it cannot read is unknown in the bundle.
func (s *Session) Record(ctx context.Context, f etcdops.Facts, held *engine.LockedError, runs []engine.RunInfo) (*bundle.Bundle, error) {
	v := diagnosis.Diagnose(f)
	b := bundle.Bundle{Schema: bundle.Schema, Version: s.Version, Facts: f, Local: s.readLocal(f, v), Holder: held}
	for _, run := range runs {
		run.Dir, run.Origin = "", engine.Origin{} // They lead to files of this machine.
		b.Runs = append(b.Runs, run)
	}
	advised, _ := b.Local.Advise(f, v)
	b.Summary = bundle.Summarize(advised)
	if v.State != etcdops.ClusterHealthy && f.Diagnosed() {
		b.Planning = site{s}.readForPlans(ctx, f, v)
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("recording the diagnosis: %w", err)
	}
	return b.Redact()
}

// readLocal returns what this machine's backups and runs add to a verdict.
func (s *Session) readLocal(f etcdops.Facts, v etcdops.Verdict) bundle.Local {
	loss := s.backups.estimateLoss(f, v)
	local := bundle.Local{PotentialLoss: loss, Snapshots: loss.Saved, JobWarnings: s.backups.listJobWarnings(f)}
	attempts := s.Runs().listRecentAttempts(f.CollectedAt.Add(-workflows.FailureCounts))
	if len(attempts) == 0 {
		return local
	}
	// What is advised after a failure has the procedure fix-cause, so a failed fix-cause differs only in its reason.
	advised, _ := workflows.Advise(f, v, attempts)
	if advised.Recommended.Procedure != v.Recommended.Procedure || advised.Recommended.Why.ID == "advice.rec.failed" {
		local.Failed, local.Instead = v.Recommended.Procedure, advised.Recommended
	}
	return local
}

// readForPlans finds the copies of the data. Without a quorum, it inspects the snapshot that a restore would offer first.
func (s site) readForPlans(ctx context.Context, f etcdops.Facts, v etcdops.Verdict) (p bundle.Planning) {
	if f.Copies.LookedAt.IsZero() {
		var err error
		if f, err = s.FindCopies(ctx, f, false); err != nil {
			return p
		}
	}
	p.Copies = f.Copies
	source := loss.FindRecommendedSnapshot(f, v)
	if source.Path == "" || v.Quorum.Holds && v.Recommended.Snapshot == "" {
		return p
	}
	inspected, err := s.Inspect(ctx, f, source.Node, source.Path, nil)
	if err != nil {
		return p
	}
	p.Snapshots, p.Copies = []nodeops.Snapshot{inspected}, s.CompareCopy(ctx, f, inspected.Node, inspected.Path).Copies
	p.Agents = map[string]nodeops.OwnTool{}
	for _, n := range s.Equip(ctx, f).Nodes {
		p.Agents[n.Node] = n.Versions.Own
	}
	return p
}

// logDiagnosis writes facts to the log of --debug as a bundle has them, so that `diagnose --from` can read that too.
func logDiagnosis(log *slog.Logger, f etcdops.Facts) {
	b, err := (&bundle.Bundle{Facts: f}).Redact()
	if err != nil {
		log.Warn("facts", "error", err.Error())
		return
	}
	log.Info("diagnosis", "facts", b.Facts, "verdict", diagnosis.Diagnose(b.Facts))
}
