package replay

import (
	"context"

	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/internal/raftlog"
)

// VerifyWALs returns the refusal of a replay, a msg.Error, unless some of the WALs continue a snapshot.
func VerifyWALs(ctx context.Context, base history.Copy, wals []*raftlog.WAL) error {
	_, _, err := chooseLog(ctx, base, wals)
	return err
}
