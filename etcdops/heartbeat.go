package etcdops

import (
	"net/url"
	"slices"
	"time"

	"github.com/novatui/novatui/etcdops/nodeops"
)

// nodeSilence is after how long Kubernetes takes a node for lost.
const nodeSilence = 40 * time.Second

// KubernetesFacts is what the parts of Kubernetes have written into etcd about themselves.
type KubernetesFacts struct {
	// Servers are the API servers that write, by their addresses. An entry is gone fifteen
	// seconds after its server.
	Servers []Heartbeat `json:"servers,omitempty"`
	// Nodes are all that are registered.
	Nodes []Heartbeat `json:"nodes,omitempty"`
	// Requests are those of kubelets for the certificate with which they report, on which
	// nobody has decided.
	Requests []CertificateRequest `json:"requests,omitempty"`
	// CompactedAt is the revision at which an API server last had the history dropped. The
	// next time, after five minutes, it is dropped up to there. 0: none has done it yet.
	CompactedAt int64 `json:"compacted_at,omitempty"`
	// Operators are those of OpenShift, as they are now.
	Operators OperatorFacts `json:"operators,omitzero"`
}

// Heartbeat is the last sign of life of a part of Kubernetes.
type Heartbeat struct {
	Name     string `json:"name"`
	Revision int64  `json:"revision,omitempty"` // at which it was written; 0: never
	// At is when, by its own clock; zero for an API server, whose entry has no time.
	At time.Time `json:"at,omitzero"`
}

// CertificateRequest is one of Kubernetes' CertificateSigningRequests.
type CertificateRequest struct {
	Name string `json:"name"`
	By   string `json:"by"` // who asks
}

// SilentNodes are the nodes that have not reported for so long that Kubernetes takes them
// for lost. Time is what the last report of all says: nobody's clock is compared. Of a node
// whose report cannot be read, or that has just registered, nothing is claimed.
func (k KubernetesFacts) SilentNodes() []string {
	var last time.Time
	for _, n := range k.Nodes {
		if n.At.After(last) {
			last = n.At
		}
	}
	var silent []string
	for _, n := range k.Nodes {
		if !n.At.IsZero() && last.Sub(n.At) > nodeSilence {
			silent = append(silent, n.Name)
		}
	}
	return silent
}

// SilentSince are the nodes that have not reported after a revision.
func (k KubernetesFacts) SilentSince(revision int64) []string {
	var silent []string
	for _, n := range k.Nodes {
		if n.Revision <= revision {
			silent = append(silent, n.Name)
		}
	}
	return silent
}

// listAPIAddresses are those under which the node's API server may write. As a rule it is the
// one that etcd's peers use too.
func listAPIAddresses(n nodeops.NodeFacts) []string {
	all := []string{n.Address}
	for _, raw := range slices.Concat(n.Env.PeerURLs(), n.Env.ClientURLs()) {
		if u, err := url.Parse(raw); err == nil {
			all = append(all, u.Hostname())
		}
	}
	return all
}

// NotWriting are those of some nodes whose API server has not been seen to write after a
// revision. One may write under an address that is told nowhere else; so an entry that is
// nobody's counts for a node without any.
func (k KubernetesFacts) NotWriting(revision int64, nodes []nodeops.NodeFacts) []string {
	taken := map[string]bool{}
	var silent, nameless []string
	for _, n := range nodes {
		addresses := listAPIAddresses(n)
		i := slices.IndexFunc(k.Servers, func(s Heartbeat) bool { return slices.Contains(addresses, s.Name) })
		switch {
		case i < 0:
			nameless = append(nameless, n.Node)
			continue
		case k.Servers[i].Revision <= revision:
			silent = append(silent, n.Node)
		}
		taken[k.Servers[i].Name] = true
	}
	others := 0
	for _, s := range k.Servers {
		if !taken[s.Name] && s.Revision > revision {
			others++
		}
	}
	return append(silent, nameless[min(others, len(nameless)):]...)
}
