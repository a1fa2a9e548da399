package collect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/agent/protocol"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// copyReader reads a copy wherever it is: in a running member, on a node or on the operator's machine.
type copyReader struct {
	access  *nodeAccess
	clients *clientPool
	local   *localFiles
}

// indexOf is the index of one copy.
func (r copyReader) indexOf(ctx context.Context, f *etcdops.Facts, of etcdops.Copy) (etcddb.Index, error) {
	if of.Node == etcdops.LocalNode {
		return etcddb.ReadPackedIndex(ctx, r.local.listBackups().Scratch, of.Path)
	}
	n, _ := f.NodeByName(of.Node)
	if of.Kind == etcddb.Member {
		e, err := r.clients.endpointOf(n)
		if err != nil {
			return etcddb.Index{}, err
		}
		return e.index(ctx, indexLimit, of.Kubernetes)
	}
	limit := indexLimit
	if of.Packing != etcddb.Plain {
		limit = packedLimit
	}
	request := &protocol.Index{Target: protocol.Target{File: of.Path, Root: n.Root}}
	return queryAgent(ctx, r.access, n, request, callLimits{timeout: limit, maxOutput: indexOutput})
}

// Index lists the changes in a copy. The living cluster tells the last one of each key alone.
func (c *Collector) Index(ctx context.Context, f etcdops.Facts, of etcdops.Copy) (etcddb.Index, error) {
	return c.reader.indexOf(ctx, &f, of)
}

// Inspect looks into a file on a node.
func (c *Collector) Inspect(ctx context.Context, f etcdops.Facts, of etcdops.Copy) (x etcddb.Inspection, err error) {
	if of.Node == etcdops.LocalNode {
		return c.reader.local.inspect(ctx, of.Path)
	}
	n, _ := f.NodeByName(of.Node)
	request := &protocol.Inspect{Target: protocol.Target{File: of.Path, Root: n.Root}}
	return queryAgent(ctx, c.access, n, request, callLimits{timeout: nodeops.BulkTimeout})
}

// valuesOutput bounds the values that a node sends: they travel in base64.
const valuesOutput = 400 << 20

// Select reads the selected keys of a file on a node, or of a live member.
func (c *Collector) Select(ctx context.Context, f etcdops.Facts, of etcdops.Copy, sel etcddb.Selection) (found etcddb.Selected, err error) {
	return c.reader.selectKeys(ctx, &f, of, sel)
}

func (r copyReader) selectKeys(ctx context.Context, f *etcdops.Facts, of etcdops.Copy, sel etcddb.Selection) (found etcddb.Selected, err error) {
	if of.Node == etcdops.LocalNode {
		return etcddb.Select(ctx, r.local.listBackups().Scratch, of.Path, sel)
	}
	n, _ := f.NodeByName(of.Node)
	if of.Kind == etcddb.Member {
		e, err := r.clients.endpointOf(n)
		if err != nil {
			return found, err
		}
		return e.selectKeys(ctx, sel)
	}
	request := &protocol.Select{Target: protocol.Target{File: of.Path, Root: n.Root}, Selection: sel}
	return queryAgent(ctx, r.access, n, request, callLimits{timeout: nodeops.BulkTimeout, maxOutput: valuesOutput})
}

// selectKeys lists the member's keys, and then reads the directories that have a selected one.
func (e *endpoint) selectKeys(ctx context.Context, sel etcddb.Selection) (etcddb.Selected, error) {
	x, err := e.index(ctx, indexLimit, etcddb.Kubernetes{})
	if err != nil {
		return etcddb.Selected{}, err
	}
	dirs := map[string]bool{}
	for _, c := range x.Changes {
		if sel.Matches(c.Key) {
			dirs[cmp.Or(c.Key[:strings.LastIndexByte(c.Key, '/')+1], c.Key)] = true
		}
	}
	values, err := e.values(ctx, indexLimit, slices.Sorted(maps.Keys(dirs)))
	maps.DeleteFunc(values, func(key string, _ []byte) bool { return !sel.Matches(key) })
	return etcddb.Selected{Registry: objects.Registry(x), Values: values}, err
}

func (e *endpoint) values(ctx context.Context, limit time.Duration, prefixes []string) (map[string][]byte, error) {
	values := map[string][]byte{}
	err := e.call(ctx, limit, func(ctx context.Context) error {
		for _, p := range prefixes {
			r, err := pb.NewKVClient(e.conn).Range(ctx, &pb.RangeRequest{
				Key: []byte(p), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(p)), Serializable: true,
			}, grpc.MaxCallRecvMsgSize(valuesOutput))
			if err != nil {
				return fmt.Errorf("reading keys: %w", err)
			}
			for _, kv := range r.GetKvs() {
				values[string(kv.GetKey())] = kv.GetValue()
			}
		}
		return nil
	})
	return values, err
}

// Deletions are deleted keys, with their last values and the revisions that have deleted them.
type Deletions struct {
	Values    map[string][]byte
	Revisions map[string]int64
	// Terminating has, by the key of a namespace, the revision at which Kubernetes last began to delete it, or 1 if
	// that was compacted. It stays if the namespace is created again, as GitOps tools do at once.
	Terminating map[string]int64
	// Created has, by the key of a namespace, the revision at which it was last created.
	Created map[string]int64
}

func (d Deletions) record(ev *mvccpb.Event, prefix string) {
	key, revision := string(ev.GetKv().GetKey()), ev.GetKv().GetModRevision()
	if !strings.HasPrefix(key, prefix) {
		return
	}
	delete(d.Values, key)
	delete(d.Revisions, key)
	if ev.GetType() == clientv3.EventTypeDelete && ev.GetPrevKv() != nil {
		d.Values[key], d.Revisions[key] = ev.GetPrevKv().GetValue(), revision
	}
	switch {
	case !strings.HasPrefix(key, prefix+"namespaces/"):
	case etcddb.IsTerminating(ev.GetPrevKv().GetValue()):
		d.Terminating[key] = max(1, d.Terminating[key])
	case etcddb.IsTerminating(ev.GetKv().GetValue()):
		d.Terminating[key] = revision
		if ev.GetPrevKv() == nil {
			d.Terminating[key] = 1
		}
	case ev.GetKv().GetCreateRevision() == revision:
		d.Created[key] = revision
	}
}

// ListDeletions returns the keys below a prefix that the running cluster has deleted and not created again. etcd
// remembers them for five to ten minutes, until an API server compacts the history.
func (c *Collector) ListDeletions(ctx context.Context, f etcdops.Facts, prefix string) (Deletions, error) {
	of, ok := f.Served()
	if !ok {
		return Deletions{}, errors.New("no member responds")
	}
	n, _ := f.NodeByName(of.Node)
	e, err := c.clients.endpointOf(n)
	if err != nil {
		return Deletions{}, err
	}
	var deleted Deletions
	err = e.call(ctx, indexLimit, func(ctx context.Context) (err error) {
		deleted, err = e.deleted(ctx, prefix, of.Revision)
		return err
	})
	return deleted, err
}

// deleted replays the history up to a revision. It speaks the protocol itself, because the client's own watcher needs a
// whole client around it.
func (e *endpoint) deleted(ctx context.Context, prefix string, last int64) (Deletions, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	gone := Deletions{Values: map[string][]byte{}, Revisions: map[string]int64{}, Terminating: map[string]int64{}, Created: map[string]int64{}}
	for from := int64(1); ; {
		stream, err := pb.NewWatchClient(e.conn).Watch(ctx)
		if err != nil {
			return Deletions{}, fmt.Errorf("reading the history: %w", err)
		}
		// All keys are watched: that of the last revision is the sign that everything was sent.
		err = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{
			Key: []byte{0}, RangeEnd: []byte{0}, StartRevision: from, PrevKv: true, Fragment: true,
		}}})
		if err != nil {
			return Deletions{}, fmt.Errorf("reading the history: %w", err)
		}
		begins, err := replay(stream, prefix, last, gone)
		if err != nil || begins == 0 {
			return gone, err
		}
		if begins <= from {
			return Deletions{}, errors.New("reading the history: the watch was closed")
		}
		from = begins
	}
}

// quiet is after how long without an answer a member is asked whether it has sent everything. Some versions answer too
// early while they still send (etcd#15220).
const quiet = time.Second

// replay notes what was deleted. Where the history was dropped up to a later revision, it gives that one.
func replay(stream pb.Watch_WatchClient, prefix string, last int64, gone Deletions) (begins int64, err error) {
	ask := time.AfterFunc(quiet, func() {
		_ = stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}})
	})
	defer ask.Stop()
	for {
		r, err := stream.Recv()
		if err != nil {
			return 0, fmt.Errorf("reading the history: %w", err)
		}
		if r.GetCompactRevision() > 0 {
			return r.GetCompactRevision(), nil
		}
		if r.GetCanceled() {
			return 0, fmt.Errorf("reading the history: %s", r.GetCancelReason())
		}
		ask.Reset(quiet)
		seen := int64(0)
		for _, ev := range r.GetEvents() {
			seen = max(seen, ev.GetKv().GetModRevision())
			gone.record(ev, prefix)
		}
		if told := len(r.GetEvents()) == 0 && !r.GetCreated(); told {
			seen = r.GetHeader().GetRevision()
		}
		if seen >= last && !r.GetFragment() {
			return 0, nil
		}
	}
}
