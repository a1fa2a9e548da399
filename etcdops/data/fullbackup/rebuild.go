package fullbackup

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"maps"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/collect"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
)

// Rebuild says which archive goes to which node, and what those nodes were like before. A plan stores it.
type Rebuild struct {
	Backup  Backup   `json:"backup"`
	Targets []Target `json:"targets,omitempty"`
	// PeerURLs are those of the members in the snapshot.
	PeerURLs []string `json:"peer_urls,omitempty"`
	// Alive are the addresses at which a server of the backup's cluster responded.
	Alive []string `json:"alive,omitempty"`
}

// Target is a node that is rebuilt from an archive.
type Target struct {
	Node   string `json:"node"`
	From   Node   `json:"from"`
	Survey Survey `json:"survey"`
}

// Prepare matches the archives of a backup with the given nodes, and surveys those that have one. It changes nothing.
func Prepare(ctx context.Context, conns collect.Conns, b Backup, peerURLs []string, nodes []nodeops.NodeFacts) (Rebuild, error) {
	r := Rebuild{Backup: b, PeerURLs: peerURLs}
	if !b.FindProblem().Zero() {
		return r, nil
	}
	var err error
	if r.Targets, err = surveyTargets(ctx, conns, b, nodes); err == nil {
		r.Alive, err = r.FindAlive(ctx, conns)
	}
	return r, err
}

func surveyTargets(ctx context.Context, conns collect.Conns, b Backup, nodes []nodeops.NodeFacts) ([]Target, error) {
	targets := matchArchives(b, nodes)
	errs := remote.Each(targets, func(i int, t Target) (err error) {
		at := slices.IndexFunc(nodes, func(n nodeops.NodeFacts) bool { return n.Node == t.Node })
		targets[i].Survey, err = runSurvey(ctx, conns, t, nodes[at].Root)
		return err
	})
	return targets, errors.Join(errs...)
}

// matchArchives gives each node at most one archive. An address decides before a name, because the certificates are
// for it, and because without a cluster file a node is named as the operator typed it.
func matchArchives(b Backup, nodes []nodeops.NodeFacts) (targets []Target) {
	left, matched := slices.Clone(b.Nodes), map[string]Node{}
	for _, fits := range []func(Node, nodeops.NodeFacts) bool{
		func(a Node, n nodeops.NodeFacts) bool {
			return slices.ContainsFunc(etcdops.HostsOf(a.Env().PeerURLs()), n.HasAddress)
		},
		func(a Node, n nodeops.NodeFacts) bool { return a.Name == n.Node },
		func(a Node, n nodeops.NodeFacts) bool {
			return strings.EqualFold(cmp.Or(a.Hostname, a.Name), n.Host.Hostname)
		},
	} {
		for _, n := range nodes {
			at := slices.IndexFunc(left, func(a Node) bool { return fits(a, n) })
			if _, has := matched[n.Node]; !has && at >= 0 {
				matched[n.Node], left = left[at], slices.Concat(left[:at], left[at+1:])
			}
		}
	}
	for _, n := range nodes {
		if from, has := matched[n.Node]; has {
			targets = append(targets, Target{Node: n.Node, From: from})
		}
	}
	return targets
}

// Nodes returns the names of the targets.
func (r Rebuild) Nodes() []string {
	names := make([]string, len(r.Targets))
	for i, t := range r.Targets {
		names[i] = t.Node
	}
	return names
}

// Assume returns the facts with each target as it is once it has its files: etcd is configured, masked, and has no data.
// The steps of a restore and of a rejoin are built from those.
func (r Rebuild) Assume(f etcdops.Facts) etcdops.Facts {
	f.Nodes = slices.Clone(f.Nodes)
	for _, t := range r.Targets {
		if at := slices.IndexFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Node == t.Node }); at >= 0 {
			f.Nodes[at] = t.assume(f.Nodes[at])
		}
	}
	return f
}

func (t Target) assume(n nodeops.NodeFacts) nodeops.NodeFacts {
	masked := nodeops.ServiceFacts{State: nodeops.ServiceStopped, Held: true, HeldByUs: true, SinceSeconds: -1}
	n.Env, n.Data, n.WAL = t.From.Env(), t.Survey.Data, t.Survey.WAL
	n.Env.Path, n.Env.Values = n.Root+n.Env.Path, maps.Clone(n.Env.Values)
	for name, value := range n.Env.Values {
		if path.IsAbs(value) {
			n.Env.Values[name] = n.Root + value
		}
	}
	if t.From.HasPods() {
		n.API, n.APIServer = masked, nodeops.APIServerPod
	}
	if unit := t.From.Unit; unit.Name != "" {
		n.Platform, n.Unit, n.Service.User = nodeops.PlatformSystemd, unit.Name, unit.User
		return n
	}
	n.Platform, n.Service = nodeops.PlatformKubeadm, masked
	if v, known := t.From.Version("etcd"); known {
		n.Versions.Etcd = v.String()
	}
	if t.Survey.Etcdutl != "" {
		n.Versions.Etcdutl, n.Versions.EtcdutlPath = t.Survey.EtcdutlVersion, t.Survey.Etcdutl
	}
	return n
}

// dialLimit bounds the wait for an address that nobody has any more.
const dialLimit = 3 * time.Second

// FindAlive returns the addresses of the old cluster at which a server shows a certificate of the backup's CAs, as
// seen from the first target: those of the members that are not rebuilt, and the API endpoint, behind which there may be
// a node that joined after the backup.
func (r Rebuild) FindAlive(ctx context.Context, conns collect.Conns) ([]string, error) {
	if len(r.Targets) == 0 {
		return nil, nil
	}
	first := r.Targets[0]
	conn, err := conns.Conn(ctx, first.Node)
	if err != nil {
		return nil, err
	}
	addresses := []string{first.From.Endpoint}
	if _, _, err := net.SplitHostPort(addresses[0]); err != nil {
		addresses[0] += ":443"
	}
	for _, peer := range r.ListOtherPeers() {
		if u, err := url.Parse(peer); err == nil {
			addresses = append(addresses, u.Host)
		}
	}
	remote.Each(addresses, func(i int, address string) error {
		if strings.HasPrefix(address, ":") || !isSignedBy(ctx, conn, address, first.From.CAs) {
			addresses[i] = ""
		}
		return nil
	})
	return slices.DeleteFunc(addresses, func(address string) bool { return address == "" }), ctx.Err()
}

// ListOtherPeers returns the peer URLs of the snapshot's members that are not rebuilt.
func (r Rebuild) ListOtherPeers() []string {
	return slices.DeleteFunc(slices.Clone(r.PeerURLs), func(url string) bool {
		return slices.ContainsFunc(r.Targets, func(t Target) bool { return t.From.HasPeerURL(url) })
	})
}

var errCertificateSeen = errors.New("the certificate was all that was wanted")

// isSignedBy reports whether the server at an address has a certificate of one of the CAs, expired or not. Nothing is
// sent beyond the greeting of TLS.
func isSignedBy(ctx context.Context, from remote.Conn, address string, cas [][]byte) (signed bool) {
	ctx, cancel := context.WithTimeout(ctx, dialLimit)
	defer cancel()
	tunnel, err := from.Dial(ctx, "tcp", address)
	if err != nil {
		return false
	}
	defer func() { _ = tunnel.Close() }() // nothing depends on it
	verify := func(state tls.ConnectionState) error {
		signed = len(state.PeerCertificates) > 0 && slices.ContainsFunc(cas, func(der []byte) bool {
			ca, err := x509.ParseCertificate(der)
			return err == nil && state.PeerCertificates[0].CheckSignatureFrom(ca) == nil
		})
		return errCertificateSeen
	}
	config := &tls.Config{InsecureSkipVerify: true, VerifyConnection: verify} //nolint:gosec // verify checks it, and ends the handshake.
	_ = tls.Client(tunnel, config).HandshakeContext(ctx)
	return signed
}
