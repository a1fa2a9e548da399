package logrules

import (
	"fmt"
	"strings"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// versions is a range of versions of etcd, both ends in it.
type versions struct{ from, to nodeops.Version }

func (r versions) has(v nodeops.Version) bool {
	return v.AtLeast(r.from.Major, r.from.Minor, r.from.Patch) && r.to.AtLeast(v.Major, v.Minor, v.Patch)
}

// parseVersions reads "3.5.0-3.5.2" or one version.
func parseVersions(s string) (versions, error) {
	from, to, two := strings.Cut(s, "-")
	if !two {
		to = from
	}
	a, ok := nodeops.ParseVersion(from)
	b, ok2 := nodeops.ParseVersion(to)
	if !ok || !ok2 {
		return versions{}, fmt.Errorf("versions %q", s)
	}
	return versions{a, b}, nil
}
