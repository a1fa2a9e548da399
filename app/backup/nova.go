package backup

import (
	"context"
	"slices"
	"time"

	"github.com/novatui/novatui/app/backup/novabackup"
	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
)

// CheckNova returns the state of Nova's own backups by the live data, or else by the newest that Copies has found.
// It returns nil unless the cluster is known to be Nova.
func CheckNova(ctx context.Context, s *session.Session, f etcdops.Facts) *output.NovaBackups {
	from, found := f.Copies.Reference()
	if !found {
		return nil
	}
	values, err := s.ReadPrefixes(ctx, f, from, novabackup.KeyPrefixes())
	if err != nil {
		if !slices.ContainsFunc(f.Copies.List, isSavedByNova) {
			return nil
		}
		return &output.NovaBackups{Status: novabackup.Status{Jobs: []novabackup.Job{}, Warnings: []novabackup.Warning{{ID: "unknown"}}}}
	}
	result, now := output.NovaBackups{}, time.Now()
	if from.Kind != etcddb.Member {
		result.AsOf, now = from.Moment(), from.Moment()
	}
	status := novabackup.Evaluate(values, now)
	if status == nil {
		return nil
	}
	result.Status = *status
	return &result
}

func isSavedByNova(c etcdops.Copy) bool {
	name, _ := c.Saved()
	return name.NovaVersion != ""
}

// PrintNova prints what CheckNova has returned.
func (c Client) PrintNova(nova *output.NovaBackups) {
	if nova == nil {
		return
	}
	pr := c.Console.AdvicePrinter()
	if !nova.AsOf.IsZero() {
		c.Console.PrintWrapped(pr.T("novabackup.as-of", "time", msg.Stamp(nova.AsOf)))
	}
	for _, job := range nova.Jobs {
		c.Console.PrintWrapped(pr.T("novabackup.job", "velero", job.Method == "velero", "succeeded", !job.LastSuccess.IsZero(),
			"time", msg.Stamp(job.LastSuccess), "destination", job.Destination))
	}
	for _, w := range nova.Warnings {
		c.Console.PrintWrapped(pr.S(w.Message()))
	}
}
