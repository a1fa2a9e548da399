package lab

import (
	"context"
	"fmt"
	"syscall"
	"time"
)

// faultLoseDatabases is a power cut that corrupts the database of every member. The WALs stay as they are.
func faultLoseDatabases(ctx context.Context, _ *supervisor, nodes []*node) error {
	for _, n := range nodes { // First, so that no member outlives another by more than a moment.
		n.service.signal(syscall.SIGKILL)
	}
	for _, n := range nodes {
		if err := stop(ctx, n); err != nil {
			return err
		}
	}
	for _, n := range nodes {
		if err := corruptDB(n); err != nil {
			return err
		}
	}
	return startAndDie(ctx, nodes, "failed to open database")
}

// faultOldBackup replaces the lab's snapshot with one whose name, file and leases are a day old, and writes on.
func faultOldBackup(ctx context.Context, s *supervisor, nodes []*node) error {
	c, err := dialEtcd(nodes[0].nodeInfo)
	if err != nil {
		return err
	}
	defer c.Close()
	yesterday := time.Now().Add(-24 * time.Hour)
	if err := putAll(ctx, c, s.kubernetes.BuildLeases(yesterday)); err != nil {
		return fmt.Errorf("writing yesterday's leases: %w", err)
	}
	if err := s.replaceSnapshot(ctx, yesterday); err != nil {
		return err
	}
	return simulateWork(ctx, s.kubernetes, c)
}
