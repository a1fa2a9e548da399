package snapshotbrowser

import (
	"context"
	"time"

	"github.com/novatui/novatui/app/audit/auditlog"
	"github.com/novatui/novatui/app/backend/snapshotview"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
)

// SearchAuditLogs implements snapshotview.Source.
func (b *Browser) SearchAuditLogs(ctx context.Context, f snapshotview.File, id kubeobject.Object) (snapshotview.Attribution, error) {
	if err := b.lock(ctx); err != nil {
		return snapshotview.Attribution{}, err
	}
	defer b.unlock()
	from, err := b.openSource(ctx, f)
	if err != nil {
		return snapshotview.Attribution{}, err
	}
	report, err := auditlog.Investigate(ctx, b.desk.Session, auditlog.Request{Object: id, Snapshot: &auditlog.Snapshot{Name: f.Name(), Source: from}})
	if err != nil {
		return snapshotview.Attribution{}, err
	}
	found := snapshotview.Attribution{Summary: report.Summarize(), Searched: report.DescribeSearch()}
	found.Next, found.Commands = report.DescribeNextStep()
	return found, nil
}

// ListLostChanges implements snapshotview.Source.
func (b *Browser) ListLostChanges(ctx context.Context, since, written time.Time) (snapshotview.Attribution, error) {
	report, err := auditlog.Investigate(ctx, b.desk.Session, auditlog.Request{Since: since})
	if err != nil {
		return snapshotview.Attribution{}, err
	}
	next := msg.M("ui.plan.who.all", "command", b.FormatCommand("who", "--since", since.UTC().Format(time.RFC3339)))
	lost, uncertain := report.SummarizeLoss(written)
	return snapshotview.Attribution{Summary: lost, Uncertain: uncertain, Searched: report.DescribeSearch(), Next: next}, nil
}
