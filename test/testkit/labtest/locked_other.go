//go:build !linux

package labtest

import "testing"

// Locked needs Linux.
func Locked(t testing.TB, _ string) (unlock func()) {
	t.Helper()
	t.Skip("only Linux locks files against root")
	return nil
}
