package etcdconf

import (
	"crypto/sha1" //nolint:gosec // etcd's own way to make an id, no protection
	"encoding/binary"
	"slices"
	"strconv"
	"strings"
)

// ClusterID returns the ID of a cluster bootstrapped from this config, or "" if the config is incomplete. etcd derives
// it from all members' peer URLs and the token (server/etcdserver/api/membership: computeMemberID, genID).
func (e EnvFacts) ClusterID() string {
	urls := map[string][]string{}
	for _, part := range SplitList(e.InitialCluster()) {
		name, url, ok := strings.Cut(part, "=")
		if !ok {
			return ""
		}
		urls[name] = append(urls[name], url)
	}
	if len(urls) == 0 || e.Token() == "" {
		return ""
	}
	var ids []uint64
	for _, own := range urls {
		ids = append(ids, computeMemberID(own, e.Token()))
	}
	slices.Sort(ids)
	var all []byte
	for _, id := range ids {
		all = binary.BigEndian.AppendUint64(all, id)
	}
	return strconv.FormatUint(hashID(all), 16)
}

// FounderID returns the ID of a member with these peer URLs in a cluster bootstrapped or restored with token.
func FounderID(peerURLs []string, token string) string {
	return strconv.FormatUint(computeMemberID(peerURLs, token), 16)
}

func computeMemberID(peerURLs []string, token string) uint64 {
	return hashID([]byte(strings.Join(slices.Sorted(slices.Values(peerURLs)), "") + token))
}

func hashID(b []byte) uint64 {
	sum := sha1.Sum(b) //nolint:gosec // as above
	return binary.BigEndian.Uint64(sum[:8])
}

// restoredInfix separates the original cluster token from the tag of the run that restored the cluster.
const restoredInfix = "-novatui-"

// RestoredToken returns the cluster token that replaces old when the run with the given tag restores the cluster.
func RestoredToken(old, tag string) string {
	token, _, _ := strings.Cut(old, restoredInfix)
	return token + restoredInfix + tag
}

// Founded returns the original cluster token and the tag of the last restore, if any. Later tags sort higher.
func (e EnvFacts) Founded() (token, tag string) {
	token, tag, _ = strings.Cut(e.Token(), restoredInfix)
	return token, tag
}
