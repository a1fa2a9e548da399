package distro

import (
	"maps"
	"slices"
)

// TokenFit says whether a server's token can decrypt the cluster's CAs in a snapshot of K3s or RKE2.
type TokenFit string

// The results of CheckToken.
const (
	TokenFits     TokenFit = "fits"
	TokenMismatch TokenFit = "mismatch"
	TokenUnknown  TokenFit = "unknown"
)

// CheckToken compares the hash of a token with those of a snapshot's /bootstrap keys. A server refuses a snapshot that
// has such keys, but none for its token (k3s-io/k3s, pkg/cluster/storage.go: getBootstrapKeyFromStorage).
func CheckToken(tokenHash string, snapshotHashes []string) TokenFit {
	switch {
	case tokenHash == "" || len(snapshotHashes) == 0:
		return TokenUnknown
	case slices.Contains(snapshotHashes, tokenHash):
		return TokenFits
	}
	return TokenMismatch
}

// EffectiveTokenHash returns the hash of the token that the server would use, or "" if that is unknown. A configured
// token takes precedence over the one in the data directory (k3s-io/k3s, pkg/cluster/bootstrap.go: ReconcileBootstrapData).
func (f Facts) EffectiveTokenHash() string {
	_, hasToken := f.Find("token")
	_, hasFile := f.Find("token-file")
	if f.ConfiguredTokenHash != "" || hasToken || hasFile || len(f.Unreadable) > 0 {
		return f.ConfiguredTokenHash
	}
	return f.TokenHash
}

// Tokens has the EffectiveTokenHash of each server whose token could be read, by node.
type Tokens map[string]string

// Check is CheckToken for a snapshot on a node, where that node's token decides. For a snapshot elsewhere, all servers
// must give the same result.
func (t Tokens) Check(node string, snapshotHashes []string) TokenFit {
	hashes := t.ListHashes(node)
	if len(hashes) == 0 {
		return TokenUnknown
	}
	fit := CheckToken(hashes[0], snapshotHashes)
	if slices.ContainsFunc(hashes[1:], func(hash string) bool { return CheckToken(hash, snapshotHashes) != fit }) {
		return TokenUnknown
	}
	return fit
}

// ListHashes returns the distinct hashes that Check compares a snapshot on a node with.
func (t Tokens) ListHashes(node string) []string {
	if hash, known := t[node]; known {
		return []string{hash}
	}
	return slices.Compact(slices.Sorted(maps.Values(t)))
}
