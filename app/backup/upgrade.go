package backup

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"time"
)

// ErrUpgraded ends a follower whose program was replaced, so that the caller can run the new one. The old one would
// keep its bugs for months, and may not speak the protocol of the new agent.
var ErrUpgraded = errors.New("novatui was upgraded")

// awaitUpgrade returns ErrUpgraded once another program that works is at a path, and nil when ctx ends.
func awaitUpgrade(ctx context.Context, program string, interval time.Duration) error {
	seen, _ := os.Stat(program) // Without it, any program there is new.
	for tick := time.Tick(interval); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-tick:
		}
		now, err := os.Stat(program)
		if err != nil || seen != nil && os.SameFile(now, seen) && now.ModTime().Equal(seen.ModTime()) {
			continue
		}
		if canRun(ctx, program) { // It may still be being written.
			return ErrUpgraded
		}
	}
}

func canRun(ctx context.Context, program string) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return exec.CommandContext(ctx, program, "version").Run() == nil
}
