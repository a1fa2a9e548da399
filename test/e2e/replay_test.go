//go:build e2e && linux

package e2e_test

import (
	"fmt"
	"testing"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit/labtest"
	"github.com/novatui/novatui/test/testkit/replaytest"
)

// TestReplay needs only etcd's programs. It takes a set of hosts so that no more tests than those run at a time.
func TestReplay(t *testing.T) {
	besideOthers(t)
	compareVersions(t, 10, replaytest.CompareHistory)
}

// compareVersions runs some seeds on each version of etcd, and below the full tier one on 3.4. A sample has each seed
// and each version.
func compareVersions(t *testing.T, seeds uint64, compare func(t *testing.T, programs string, seed uint64)) {
	versions := []string{hosts.DebianVersion, etcd35, etcd36, version.Version}
	if !full {
		versions, seeds = versions[:1], 1
	}
	var cases []labtest.Case
	for _, release := range versions {
		for seed := range seeds {
			name := fmt.Sprint("seed-", seed)
			cases = append(cases, labtest.Case{Name: release + "/" + name, Traits: []string{release, name}, Run: func(t *testing.T) {
				programs, err := kit.Programs(t.Context(), release)
				if err != nil {
					t.Fatal(err)
				}
				compare(t, programs, seed)
			}})
		}
	}
	labtest.RunCases(t, cases)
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
