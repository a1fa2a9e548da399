package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// WatchDeletions reports the Kubernetes objects that are deleted after the revision in n, until ctx ends or the member
// fails. Only their keys are transferred. The first report is empty, and confirms the watch. It needs a Collect before it.
func (c *Collector) WatchDeletions(ctx context.Context, n nodeops.NodeFacts, report func([]kubeobject.Object)) error {
	e, err := c.clients.endpointOf(n)
	if err == nil {
		err = e.watchDeletions(ctx, n.Platform.Traits().Registry, n.Endpoint.Revision+1, report)
	}
	return fmt.Errorf("watching for deletions on %s: %w", n.Node, err)
}

// watchDeletions returns only with an error. It does without clientv3's watcher, which would reconnect in silence.
func (e *endpoint) watchDeletions(ctx context.Context, registry string, from int64, report func([]kubeobject.Object)) error {
	ctx, cancel := context.WithCancel(withToken(clientv3.WithRequireLeader(ctx), e.currentGrant().token))
	defer cancel()
	stream, err := pb.NewWatchClient(e.conn).Watch(ctx)
	if err != nil {
		return err
	}
	err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{
		Key: []byte(registry + "/"), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(registry + "/")), StartRevision: from,
		Filters: []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_NOPUT}, Fragment: true,
	}}})
	if err != nil {
		return fmt.Errorf("starting the watch: %w", err)
	}
	for {
		response, err := stream.Recv()
		if err != nil {
			return rpctypes.Error(err)
		}
		if response.GetCanceled() {
			return errors.New(cmp.Or(remote.OneLine(response.GetCancelReason()), "the watch was cancelled"))
		}
		var deleted []kubeobject.Object
		for _, event := range response.GetEvents() {
			if id, ok := kubeobject.Of(registry, nodeops.TruncateLine(remote.OneLine(string(event.GetKv().GetKey())))); ok && !id.Generated() {
				deleted = append(deleted, id)
			}
		}
		if len(deleted) > 0 || response.GetCreated() {
			report(deleted)
		}
	}
}
