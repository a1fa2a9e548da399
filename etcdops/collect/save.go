package collect

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// silence is how long a member may send nothing while a snapshot is taken.
const silence = time.Minute

// Save writes a snapshot of the data that a quorum serves, as etcdctl snapshot save does, and names the node whose
// member sent it.
func (c *Collector) Save(ctx context.Context, f etcdops.Facts, to io.Writer) (node string, err error) {
	origin, err := c.SaveCurrent(ctx, f, to)
	return origin.Node, err
}

// SnapshotOrigin is where and when a snapshot was taken.
type SnapshotOrigin struct {
	Node string
	// CurrentAt is as in Copy, and zero if the read does not show it.
	CurrentAt time.Time
}

// SaveCurrent is Save that also dates the snapshot. A member that serves a linearizable read has applied every write
// that was acknowledged before that read began.
func (c *Collector) SaveCurrent(ctx context.Context, f etcdops.Facts, to io.Writer) (SnapshotOrigin, error) {
	if f.Auth.LacksRoot() {
		return SnapshotOrigin{}, lackError(f.Auth)
	}
	n, ok := f.ChooseSaver()
	if !ok {
		return SnapshotOrigin{}, msg.WithHint(msg.Error{Msg: msg.M("archive.no-member")}, msg.M("copies.save-unhealthy.hint"))
	}
	origin := SnapshotOrigin{Node: n.Node}
	if began := time.Now(); c.PollEndpoint(ctx, n).Healthy {
		origin.CurrentAt = dateRead(f, n, began)
	}
	return origin, c.SaveMember(ctx, f, n, to)
}

// dateRead returns a time that neither the operator's clock nor the node's had passed when a read on it began. It is
// zero unless all members follow one leader: a stale member that was forced into a cluster of its own serves reads too.
func dateRead(f etcdops.Facts, n nodeops.NodeFacts, began time.Time) time.Time {
	isApart := func(other nodeops.NodeFacts) bool {
		return !other.Bare() && (!other.Endpoint.Healthy || other.Endpoint.LeaderID != n.Endpoint.LeaderID)
	}
	if n.Host.SkewErrorMillis < 0 || slices.ContainsFunc(f.Nodes, isApart) {
		return time.Time{}
	}
	return began.Add(time.Duration(min(0, n.Host.SkewMillis-n.Host.SkewErrorMillis)) * time.Millisecond).UTC()
}

// SaveMember writes a snapshot of a member that responds. etcd gives one without quorum too.
func (c *Collector) SaveMember(ctx context.Context, f etcdops.Facts, n nodeops.NodeFacts, to io.Writer) error {
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return err
	}
	if f.Auth.NeedsLogin() {
		e.checkRoot(ctx, hashTimeout) // renews the token, which a stream cannot do
	}
	err = e.call(ctx, nodeops.BulkTimeout, func(ctx context.Context) error {
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		watch := time.AfterFunc(silence, func() { cancel(fmt.Errorf("no data received for %s", silence)) })
		defer watch.Stop()
		parts, err := pb.NewMaintenanceClient(e.conn).Snapshot(withToken(ctx, e.currentGrant().token), &pb.SnapshotRequest{})
		for err == nil {
			var part *pb.SnapshotResponse
			if part, err = parts.Recv(); err == nil {
				watch.Reset(silence)
				_, err = to.Write(part.GetBlob())
			}
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if cause := context.Cause(ctx); cause != nil {
			return cause //nolint:wrapcheck // wrapped below
		}
		return err //nolint:wrapcheck // wrapped below
	})
	if IsDenied(err) {
		err = msg.WithHint(err, msg.M("auth.how"))
	}
	if err != nil {
		return fmt.Errorf("taking a snapshot of %s: %w", n.Node, err)
	}
	return nil
}
