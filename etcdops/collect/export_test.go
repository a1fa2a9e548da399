package collect

import (
	"testing"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// WithPlatform adds a row to the table of platforms for a test. like is the platform whose driver it has;
// without one it has none.
func WithPlatform(t *testing.T, row nodeops.Traits, like nodeops.Platform) {
	t.Helper()
	before := nodeops.Platforms
	t.Cleanup(func() { nodeops.Platforms = before })
	if like != "" {
		base := like.Traits()
		base.Name, base.Signs, base.JoinedBy, base.Look = row.Name, row.Signs, row.JoinedBy, row.Look
		row = base
	}
	nodeops.Platforms = append([]nodeops.Traits{row}, before...)
}

// PlatformOfFiles is the platform that the probe tells of a machine with some files.
func PlatformOfFiles(t *testing.T, files map[string]string) nodeops.Platform {
	t.Helper()
	n, _ := probedIn(t, shells(t)[0], files, noUnit)
	return n.Platform
}
