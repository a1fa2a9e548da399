package etcddb

import (
	"bytes"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/encoding/protowire"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// Distro is what the restore of K3s, RKE2 or k0s depends on. It is zero for the data of other platforms.
type Distro struct {
	// TokenHashes identify the tokens that can decrypt the cluster's CAs in it; see distro.CheckToken.
	TokenHashes []string `json:"token_hashes,omitempty"`
	// Release is that of the newest kubelet, "v1.34.3+k3s1". No kubelet is newer than its servers, but a server without
	// a kubelet may have been newer still. k0s leaves out its build number: "v1.34.3+k0s".
	Release string `json:"release,omitempty"`
	// K0s is set for an archive in the form of `k0s backup`.
	K0s *K0sArchive `json:"k0s,omitempty"`
}

// Clean returns a node's report with all text made safe to print.
func (d Distro) Clean() Distro {
	cleanAll := func(texts []string) (clean []string) {
		for _, text := range texts {
			clean = append(clean, untrusted.OneLine(text))
		}
		return clean
	}
	d.TokenHashes, d.Release = cleanAll(d.TokenHashes), untrusted.OneLine(d.Release)
	if d.K0s != nil {
		d.K0s = &K0sArchive{Missing: cleanAll(d.K0s.Missing), PeerAddress: untrusted.OneLine(d.K0s.PeerAddress)}
	}
	return d
}

// The forms of what is reported from a file that anybody may have written.
var (
	// bootstrapKey: k3s-io/k3s, pkg/cluster/encrypt.go (storageKey).
	bootstrapKey  = regexp.MustCompile(`^/bootstrap/([0-9a-f]{12})$`)
	vendorRelease = regexp.MustCompile(`^v\d{1,3}\.\d{1,3}\.\d{1,3}(-[0-9a-z.]{1,20})?\+(k3s|rke2|k0s)[0-9a-z.-]{0,20}$`)
)

// timedName is NAME-NODE-UNIXTIME[.zip], where NAME is configurable (k3s-io/k3s, pkg/etcd/snapshot.go).
var timedName = regexp.MustCompile(`^.+-.+-([12]\d{9})(\.zip)?$`)

// ParseSnapshotTime returns the time in the name of a snapshot of K3s or RKE2. The name of a k0s backup is of no use:
// it has the node's local time, marked as UTC.
func ParseSnapshotTime(file string) (time.Time, bool) {
	match := timedName.FindStringSubmatch(path.Base(file))
	if match == nil {
		return time.Time{}, false
	}
	seconds, err := strconv.ParseInt(match[1], 10, 64)
	return time.Unix(seconds, 0).UTC(), err == nil
}

// Limits of what is kept from such a file. Kubernetes supports 5,000 nodes.
const (
	maxTokenHashes = 20
	maxNodes       = 20_000
)

// distroSigns collects a Distro from the changes in a database.
type distroSigns struct {
	tokenHashes map[string]bool
	releases    map[string]string // by the key of a Node
}

func newDistroSigns() *distroSigns {
	return &distroSigns{tokenHashes: map[string]bool{}, releases: map[string]string{}}
}

func (s *distroSigns) take(r *record) {
	switch {
	case bytes.HasPrefix(r.key, []byte("/bootstrap/")):
		match := bootstrapKey.FindSubmatch(r.key)
		if match == nil {
			return
		}
		// An empty value is a server's lock, not yet the data (k3s-io/k3s, pkg/cluster/storage.go).
		if delete(s.tokenHashes, string(match[1])); len(r.value) > 0 && len(s.tokenHashes) < maxTokenHashes {
			s.tokenHashes[string(match[1])] = true
		}
	case bytes.HasPrefix(r.key, []byte("/registry/minions/")):
		delete(s.releases, string(r.key))
		if release := readKubeletVersion(r.value); len(s.releases) < maxNodes && vendorRelease.Match(release) {
			s.releases[string(r.key)] = string(release)
		}
	}
}

func (s *distroSigns) result() Distro {
	d := Distro{TokenHashes: slices.Sorted(maps.Keys(s.tokenHashes))}
	var newest *version.Version
	// In sorted order, so that the later of two builds of one Kubernetes version wins.
	for _, release := range slices.Compact(slices.Sorted(maps.Values(s.releases))) {
		if v, err := version.ParseSemantic(release); err == nil && (newest == nil || v.AtLeast(newest)) {
			d.Release, newest = release, v
		}
	}
	return d
}

// readKubeletVersion returns status.nodeInfo.kubeletVersion of a stored Node, or nil. It goes by field numbers, because
// the types of k8s.io/api/core would add megabytes to the agent.
func readKubeletVersion(node []byte) []byte {
	const raw, status, nodeInfo, kubeletVersion = 2, 3, 7, 7
	message, isProto := bytes.CutPrefix(node, []byte("k8s\x00"))
	if !isProto {
		return nil
	}
	for _, field := range []protowire.Number{raw, status, nodeInfo, kubeletVersion} {
		message = raftlog.FindField(message, field)
	}
	return message
}
