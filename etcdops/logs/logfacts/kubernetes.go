package logfacts

import (
	"fmt"
	"slices"
	"strings"

	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Release is the version of Kubernetes that a kubelet or an API server runs.
type Release struct {
	// Node is empty for an API server.
	Node           string
	Minor          int64
	IsControlPlane bool
	At             int
}

func (r Release) String() string {
	if r.Node == "" {
		return fmt.Sprintf("kube-apiserver 1.%d", r.Minor)
	}
	return fmt.Sprintf("%s 1.%d", r.Node, r.Minor)
}

var (
	nodeRow    = lazyregexp.MustParse(`^\s*([\w.-]{1,253}) +(?:Not)?Ready\S* +(\S+) +\d\w+ +v1\.(\d{1,3})\.`)
	apiVersion = lazyregexp.MustParse(`^\s*Server Version: (?:.*GitVersion:")?v1\.(\d{1,3})\.`)
)

// ReadRelease adds the version in a line of kubectl get nodes or kubectl version. A later line replaces an earlier one.
func (f *Facts) ReadRelease(message string, at int) {
	var r Release
	if m := match(message, " v1.", nodeRow()); m != nil {
		r = Release{m[1], parseNumber(m[3]), strings.Contains(m[2], "control-plane") || strings.Contains(m[2], "master"), at}
	} else if m := match(message, "Server Version", apiVersion()); m != nil {
		r = Release{Minor: parseNumber(m[1]), IsControlPlane: true, At: at}
	} else {
		return
	}
	f.Releases = add(slices.DeleteFunc(f.Releases, func(o Release) bool { return o.Node == r.Node }), r)
}

// FindSkew returns a kubelet and a member of the control plane whose versions are at odds, and both in words.
func (f *Facts) FindSkew(areAtOdds func(kubelet, server Release) bool) (kubelet Release, both string) {
	for _, kubelet := range f.Releases {
		for _, server := range f.Releases {
			if kubelet.Node != "" && server.IsControlPlane && areAtOdds(kubelet, server) {
				return kubelet, kubelet.String() + ", " + server.String()
			}
		}
	}
	return Release{}, ""
}
