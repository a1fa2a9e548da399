//go:build e2e && linux

package e2e_test

import (
	"fmt"
	"testing"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/e2e/hosts"
	"github.com/novatui/novatui/e2e/replaytest"
	"github.com/novatui/novatui/lab/labtest"
)

// TestRescue needs only etcd's programs, as TestReplay does.
func TestRescue(t *testing.T) {
	besideOthers(t)
	versions, seeds := []string{hosts.DebianVersion}, uint64(1)
	if full {
		versions, seeds = []string{hosts.DebianVersion, etcd35, etcd36, version.Version}, 3
	}
	for _, release := range versions {
		programs, err := kit.Programs(t.Context(), release)
		if err != nil {
			t.Fatal(err)
		}
		for seed := range seeds {
			t.Run(fmt.Sprint(release, "/seed-", seed), func(t *testing.T) {
				labtest.MarkStandalone(t)
				replaytest.CompareRescue(t, programs, seed)
			})
		}
	}
}
