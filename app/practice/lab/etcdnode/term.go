package etcdnode

import (
	"context"
	"errors"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// RaiseTerm transfers the leadership between two members until their raft term has grown by count. Each client talks
// to one of them. A member that returns with a lower term is then never elected, however long its log is.
func RaiseTerm(ctx context.Context, one, other *clientv3.Client, count uint64) error {
	var target uint64
	for {
		term, err := transferLeadership(ctx, one, other)
		switch {
		case err != nil:
		case target == 0:
			target = term + count
		case term >= target:
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("raising the raft term: %w", errors.Join(err, ctx.Err()))
		case <-time.After(10 * time.Millisecond):
			one, other = other, one
		}
	}
}

// transferLeadership makes to the leader if from is, and returns the term before that.
func transferLeadership(ctx context.Context, from, to *clientv3.Client) (uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	next, err := to.Status(ctx, to.Endpoints()[0])
	if err != nil {
		return 0, err
	}
	if next.Leader != next.Header.MemberId {
		_, err = from.MoveLeader(ctx, next.Header.MemberId)
	}
	return next.RaftTerm, err
}
