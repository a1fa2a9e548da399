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

// TestReplay needs only etcd's programs. It takes a set of hosts so that no more tests than those run at a time.
func TestReplay(t *testing.T) {
	besideOthers(t)
	versions, seeds := []string{hosts.DebianVersion}, uint64(1)
	if full {
		versions, seeds = []string{hosts.DebianVersion, etcd35, etcd36, version.Version}, 10
	}
	for _, release := range versions {
		programs, err := kit.Programs(t.Context(), release)
		if err != nil {
			t.Fatal(err)
		}
		for seed := range seeds {
			t.Run(fmt.Sprint(release, "/seed-", seed), func(t *testing.T) {
				labtest.MarkStandalone(t)
				replaytest.CompareHistory(t, programs, seed)
			})
		}
	}
}

func BenchmarkReplay(b *testing.B) {
	programs, err := kit.Programs(b.Context(), version.Version)
	if err != nil {
		b.Fatal(err)
	}
	for _, megabytes := range []int{30, 300} {
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) { replaytest.MeasureReplay(b, programs, megabytes) })
	}
}
