//go:build e2e && linux

package e2e_test

import (
	"testing"

	"github.com/novatui/novatui/test/testkit/replaytest"
)

// TestRescue needs only etcd's programs, as TestReplay does.
func TestRescue(t *testing.T) {
	besideOthers(t)
	compareVersions(t, 3, replaytest.CompareRescue)
}
