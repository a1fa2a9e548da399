package backup

import (
	"context"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/output/clierr"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote"
)

// ReadIndexes returns the indexes of two sources for a diff. It refuses those of two Kubernetes clusters, whose
// revisions cannot be compared.
func ReadIndexes(ctx context.Context, names []string, from []session.Source) ([]etcddb.Index, error) {
	x := make([]etcddb.Index, len(from))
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
