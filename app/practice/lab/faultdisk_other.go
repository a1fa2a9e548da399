//go:build !linux

package lab

import (
	"context"
	"fmt"
	"runtime"
)

// faultDiskFull needs a small file system, and the lab knows how to make one on Linux only.
func faultDiskFull(context.Context, *supervisor, *node) error {
	return fmt.Errorf("%w on %s", ErrNoMount, runtime.GOOS)
}

func unmountDisks(string) error { return nil }
