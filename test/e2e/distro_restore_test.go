//go:build e2e && linux

package e2e_test

import (
	"testing"

	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/replaytest"
)

// TestDistroRestore needs only etcd's programs, in the minor versions that K3s, RKE2 and k0s ship.
func TestDistroRestore(t *testing.T) {
	labtest.OnlyFull(t)
	besideOthers(t)
	for _, release := range []string{etcd35, etcd36} {
		programs, err := kit.Programs(t.Context(), release)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(release, func(t *testing.T) { replaytest.CompareDistroRestore(t, programs) })
	}
}
