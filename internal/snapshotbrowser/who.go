package snapshotbrowser

import (
	"context"

	"github.com/novatui/novatui/etcdops/objects"
	"github.com/novatui/novatui/internal/auditlog"
	"github.com/novatui/novatui/internal/snapshotview"
)

// SearchAuditLogs implements snapshotview.Source.
func (b *Browser) SearchAuditLogs(ctx context.Context, f snapshotview.File, id objects.Object) (snapshotview.Attribution, error) {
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
