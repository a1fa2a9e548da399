package backup

import (
	"context"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/cmd/novatui/internal/clierr"
	"github.com/novatui/novatui/cmd/novatui/internal/output"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/session"
)

// ReadIndexes returns the indexes of two sources for a diff. It refuses those of two Kubernetes clusters, whose
// revisions cannot be compared.
func ReadIndexes(ctx context.Context, names []string, from []session.Source) ([]history.Index, error) {
	x := make([]history.Index, len(from))
	for _, err := range remote.Each(from, func(i int, s session.Source) (err error) {
		x[i], err = session.ReadLatestIndex(ctx, s)
		return err
	}) {
		if err != nil {
			return nil, clierr.BadFile(err, msg.M("copies.hint.unread"))
		}
	}
	if a, b := x[0].Kubernetes, x[1].Kubernetes; a.Known() && b.Known() && a.UID != b.UID {
		return nil, clierr.Usage(msg.M("copies.foreign", "from", names[0], "to", names[1], "first", output.FormatDay(a.Created), "second", output.FormatDay(b.Created)), msg.M("copies.hint.foreign"))
	}
	return x, nil
}
