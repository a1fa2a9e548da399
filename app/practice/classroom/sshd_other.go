//go:build !linux

package classroom

import "syscall"

// setParentDeathSignal: only Linux ends a child with its parent.
func setParentDeathSignal(*syscall.SysProcAttr) {}
