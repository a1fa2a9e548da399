package collect

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/kubeobject"
	"github.com/novatui/novatui/etcdops/data/objects"
	"github.com/novatui/novatui/remote"
)

const (
	// valuesPerRequest is below etcd's default --max-txn-ops, and keeps a response of the largest objects below valuesOutput.
	valuesPerRequest = 64
	valueReaders     = 4
	// maxSuspects bounds the values that a diagnosis reads to compare two histories.
	maxSuspects = 1000
)

// IndexValues is Index with the digest of every lasting object's value, for which a running member has to send them all.
func (c *Collector) IndexValues(ctx context.Context, f etcdops.Facts, of etcdops.Copy) (etcddb.Index, error) {
	x, err := c.Index(ctx, f, of)
	if err != nil {
		return x, err
	}
	return x, c.reader.digestValues(ctx, &f, of, x, listLasting(x))
}

// listLasting returns the positions of the objects in an index that Kubernetes does not write all the time.
func listLasting(x etcddb.Index) (positions []int) {
	registry := objects.Registry(x)
	for i, c := range x.Changes {
		if o, ok := kubeobject.Of(registry, c.Key); ok && !o.Fleeting() {
			positions = append(positions, i)
		}
	}
	return positions
}

// listSuspects returns the positions in x of the newest objects that another history has written at the same revision.
// Those that it has written after the two parted are the newest of them.
func listSuspects(x, other etcddb.Index) []int {
	revisions := make(map[string]int64, len(other.Changes))
	for _, c := range other.Changes {
		revisions[c.Key] = c.Revision
	}
	alike := slices.DeleteFunc(listLasting(x), func(i int) bool { return revisions[x.Changes[i].Key] != x.Changes[i].Revision })
	return alike[max(0, len(alike)-maxSuspects):]
}

// digestValues adds the digests at some positions to the index of a running member. That of a file has them all.
func (r copyReader) digestValues(ctx context.Context, f *etcdops.Facts, of etcdops.Copy, x etcddb.Index, positions []int) error {
	if of.Kind != etcddb.Member {
		return nil
	}
	n, _ := f.NodeByName(of.Node)
	e, err := r.clients.endpointOf(n)
	if err != nil {
		return err
	}
	return e.digestValues(ctx, x, positions)
}

// digestValues keeps nothing of a value but its digest.
func (e *endpoint) digestValues(ctx context.Context, x etcddb.Index, positions []int) error {
	shares := slices.Collect(slices.Chunk(positions, len(positions)/valueReaders+1))
	return errors.Join(remote.Each(shares, func(_ int, share []int) error {
		for batch := range slices.Chunk(share, valuesPerRequest) {
			if err := e.call(ctx, indexLimit, func(ctx context.Context) error { return e.digestBatch(ctx, x, batch) }); err != nil {
				return fmt.Errorf("reading the values: %w", err)
			}
		}
		return nil
	})...)
}

func (e *endpoint) digestBatch(ctx context.Context, x etcddb.Index, positions []int) error {
	var request pb.TxnRequest
	for _, i := range positions {
		get := &pb.RangeRequest{Key: []byte(x.Changes[i].Key), Revision: x.Revision, Serializable: true}
		request.Success = append(request.Success, &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: get}})
	}
	response, err := pb.NewKVClient(e.conn).Txn(ctx, &request, grpc.MaxCallRecvMsgSize(valuesOutput))
	if err != nil {
		return err
	}
	for at, r := range response.GetResponses() {
		if kvs := r.GetResponseRange().GetKvs(); at < len(positions) && len(kvs) == 1 {
			x.Changes[positions[at]] = x.Changes[positions[at]].WithValue(kvs[0].GetValue())
		}
	}
	return nil
}
