package backup

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/session"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/distro"
)

// Cluster is what the backups of K3s, RKE2 and k0s are checked against. It is zero for an unknown cluster, and for one
// on another platform.
type Cluster struct {
	layout *distro.Layout
	tokens distro.Tokens
	// server is the first one whose data directory is known. Messages name its paths.
	server distro.Facts
}

// NewCluster returns the Cluster that some facts describe.
func NewCluster(f etcdops.Facts) Cluster {
	layout := f.Platform().Traits().Distro
	if layout == nil {
		return Cluster{}
	}
	c := Cluster{layout: layout, tokens: distro.Tokens{}, server: distro.Facts{DataDir: layout.DataDir}}
	if n, found := session.FindDistroServer(f); found {
		c.server = n.Distro
	}
	for _, n := range f.Nodes {
		if hash := n.Distro.EffectiveTokenHash(); hash != "" && !n.Distro.Agent {
			c.tokens[n.Node] = hash
		}
	}
	return c
}

// ReadCluster is NewCluster for a session, which may be nil.
func ReadCluster(ctx context.Context, s *session.Session) (Cluster, error) {
	if s == nil {
		return Cluster{}, nil
	}
	f, err := s.LastFacts(ctx)
	return NewCluster(f), err
}

// NeedsToken reports whether a restore from a snapshot needs the server token of K3s or RKE2.
func NeedsToken(snapshot etcddb.Copy) bool {
	return snapshot.Condition == etcddb.Whole && len(snapshot.Distro.TokenHashes) > 0
}

func (c Cluster) hasToken() bool { return c.layout != nil && c.layout.TokenFile != "" }

// checkToken returns "" where the question does not arise.
func (c Cluster) checkToken(snapshot etcddb.Copy) distro.TokenFit {
	if !c.hasToken() || snapshot.Condition != etcddb.Whole || snapshot.Kind == etcddb.Member {
		return ""
	}
	return c.tokens.Check(snapshot.Node, snapshot.Distro.TokenHashes)
}

// CheckTokens returns the rows of `snapshot list`.
func (c Cluster) CheckTokens(list []etcdops.Copy) []output.ListedSnapshot {
	rows := make([]output.ListedSnapshot, len(list))
	for i, snapshot := range list {
		rows[i] = output.ListedSnapshot{Copy: snapshot, Token: c.checkToken(snapshot.Copy)}
	}
	return rows
}

// DescribeRestore returns what the distribution's restore needs beside an intact snapshot, and whether that is there.
func (c Cluster) DescribeRestore(x etcddb.Inspection) []msg.Msg {
	if x.Problem != "" {
		return nil
	}
	var notes []msg.Msg
	for _, note := range []msg.Msg{describeK0sArchive(x.Distro.K0s), c.describeToken(x.Copy)} {
		if !note.Zero() {
			notes = append(notes, note)
		}
	}
	if c.layout != nil && !x.HasChecksum {
		notes = append(notes, msg.M("distro-backup.no-checksum", "distro", c.layout.Title))
	}
	return notes
}

func describeK0sArchive(a *etcddb.K0sArchive) msg.Msg {
	switch {
	case a == nil:
		return msg.Msg{}
	case a.Complete():
		return msg.M("distro-backup.k0s.complete", "address", a.PeerAddress)
	}
	return msg.M("distro-backup.k0s.incomplete", "files", a.Missing)
}

func (c Cluster) describeToken(snapshot etcddb.Copy) msg.Msg {
	needed, have := snapshot.Distro.TokenHashes, c.tokens.ListHashes(snapshot.Node)
	switch fit := c.checkToken(snapshot); {
	case fit == "" && len(needed) == 0:
		return msg.Msg{}
	case fit == "":
		return msg.M("distro-backup.token.no-cluster", "needed", needed)
	case fit == distro.TokenFits:
		return msg.M("distro-backup.token.fits", "have", have)
	case fit == distro.TokenMismatch:
		return msg.M("distro-backup.token.mismatch", "needed", needed, "have", have, "path", c.server.Path(c.layout.TokenFile))
	case len(needed) == 0:
		return msg.M("distro-backup.token.no-key", "distro", c.layout.Title)
	case len(have) == 0:
		return msg.M("distro-backup.token.unread", "needed", needed)
	}
	return msg.M("distro-backup.token.servers-differ", "needed", needed, "have", have)
}

// isComplete reports whether a server's archive was saved with what a restore needs: the token, or for k0s the CAs.
func (c Cluster) isComplete(m session.MasterFiles) bool {
	return c.layout != nil && m.Err == nil && slices.ContainsFunc(m.Files, func(name string) bool {
		return strings.HasSuffix(name, "/"+cmp.Or(c.layout.TokenFile, c.layout.ServerCA))
	})
}

// DescribeSaved returns what to know about a new snapshot. full says that a complete archive was saved with it.
func (c Cluster) DescribeSaved(x etcddb.Inspection, full bool) []msg.Msg {
	var notes []msg.Msg
	if c.hasToken() && c.checkToken(x.Copy) != distro.TokenFits {
		notes = append(notes, c.describeToken(x.Copy))
	}
	switch {
	case c.layout == nil:
	case full:
		notes = append(notes, msg.M("distro-backup.saved.full", "token", c.hasToken()))
	case c.hasToken():
		notes = append(notes, msg.M("distro-backup.saved.needs-token", "path", c.server.Path(c.layout.TokenFile)))
	default:
		notes = append(notes, msg.M("distro-backup.saved.needs-pki", "path", c.server.Path(c.layout.CertDir)))
	}
	return notes
}
