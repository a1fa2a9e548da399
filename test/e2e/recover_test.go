//go:build e2e && linux

package e2e_test

import (
	"testing"

	"github.com/novatui/novatui/test/hosts"
	"github.com/novatui/novatui/test/testkit"
	"github.com/novatui/novatui/test/testkit/replaytest"
)

// TestRecover needs only etcd's programs, as TestReplay does.
func TestRecover(t *testing.T) {
	besideOthers(t)
	versions := []string{hosts.DebianVersion, hosts.Newest}
	if full {
		versions = append(versions, etcd35, etcd36)
	}
	for _, release := range versions {
		programs, err := kit.Programs(t.Context(), release)
		testkit.Must(t, err)
		t.Run(release, func(t *testing.T) { replaytest.CompareRecover(t, program, programs) })
	}
}

func BenchmarkRecover(b *testing.B) {
	programs, err := kit.Programs(b.Context(), hosts.Newest)
	testkit.Must(b, err)
	b.Run("tenth", func(b *testing.B) { replaytest.MeasureRecover(b, program, programs, 215, 30) })
	b.Run("2GiB", func(b *testing.B) { replaytest.MeasureRecover(b, program, programs, 2150, 300) })
}
