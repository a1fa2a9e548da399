// Package testkit has the setup that the tests of many packages share: waiting for a condition, issuing certificates
// and running a server process. It imports only the standard library, so that any test can use it without linking
// etcd, and so that a checker which uses it stays independent of the product.
package testkit

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	minPause = 2 * time.Millisecond
	maxPause = 200 * time.Millisecond
)

// Must ends the test if any of the errors is not nil.
func Must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatalf("want no error, got: %v", err)
	}
}

// Poll calls check until it returns nil. After the limit it returns an error that names what was waited for and wraps
// the last error. It is for callers that must not end the test, such as other goroutines.
func Poll(limit time.Duration, what string, check func() error) error {
	deadline := time.Now().Add(limit)
	for {
		began := time.Now()
		err := check()
		if err == nil {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("waited %s for %q: %w", limit, what, err)
		}
		// The pause follows the cost of the check: a cheap one catches a brief state, and one that starts a program
		// leaves the CPU to the server that it waits for.
		time.Sleep(min(max(10*time.Since(began), minPause), maxPause))
	}
}

// WaitFor calls check until it returns nil, and ends the test with the last error after the limit.
func WaitFor(t testing.TB, limit time.Duration, what string, check func() error) {
	t.Helper()
	if err := Poll(limit, what, check); err != nil {
		t.Fatal(err)
	}
}

// WaitUntil is WaitFor for a condition that has nothing to report when it is false.
func WaitUntil(t testing.TB, limit time.Duration, what string, condition func() bool) {
	t.Helper()
	WaitFor(t, limit, what, func() error { return Expect(condition(), "still false") })
}

// Expect returns nil if ok is true, and otherwise an error that describes what was seen instead.
func Expect(ok bool, format string, args ...any) error {
	if ok {
		return nil
	}
	return fmt.Errorf(format, args...)
}

// FindRoot returns the module's root directory, relative to that of the test.
func FindRoot(tb testing.TB) string {
	tb.Helper()
	const deepest = 8
	for depth := range deepest {
		dir := filepath.Clean(strings.Repeat("../", depth))
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	tb.Fatal("the test does not run in the module")
	return ""
}
