// Package fullbackup reads what `snapshot save --full` wrote to the operator's machine, and decides which of its files
// a blank node gets. Archives are untrusted: a node never unpacks one, it receives a bundle that is made here.
package fullbackup

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/remote"
)

// maxNodes bounds the archives that are read. etcd recommends at most seven members.
const maxNodes = 15

// Backup describes a full backup. It has no secrets: a plan stores it.
type Backup struct {
	Snapshot string `json:"snapshot"`
	Nodes    []Node `json:"nodes,omitempty"`
	// Other is the newest snapshot in the same directory that has archives, where this one has none.
	Other string `json:"other,omitempty"`
}

// Read describes the archives beside a snapshot. What is wrong with one of them is in its Node.Problem. roots
// are those of the cluster's nodes that have one (remote.Node.Root).
func Read(snapshot string, roots ...string) (Backup, error) {
	b, dir := Backup{Snapshot: snapshot}, filepath.Dir(snapshot)
	names, err := listDir(dir)
	if err != nil {
		return b, err
	}
	prefix := formatArchivePrefix(filepath.Base(snapshot))
	for _, name := range filterArchives(names, prefix) {
		if len(b.Nodes) == maxNodes {
			break
		}
		n, _ := readNode(filepath.Join(dir, name), roots...)
		n.Name = remote.OneLine(strings.TrimSuffix(strings.TrimPrefix(name, prefix), ArchiveSuffix))
		b.Nodes = append(b.Nodes, n)
	}
	if len(b.Nodes) == 0 {
		b.Other = FindNewest(dir, "")
	}
	return b, nil
}

// FindNewest returns the snapshot of the newest full backup in a directory, or "" if there is none. Given the name of
// a cluster, it passes over those that are named after another one.
func FindNewest(dir, cluster string) string {
	names, _ := listDir(dir) // A directory that cannot be read has none to offer.
	var newest os.FileInfo
	for _, name := range names {
		foreign := cluster != "" && strings.HasPrefix(name, SnapshotPrefix) && !strings.HasPrefix(name, SnapshotPrefix+cluster+"_")
		if foreign || strings.HasPrefix(name, ArchivePrefix) || len(filterArchives(names, formatArchivePrefix(name))) == 0 {
			continue
		}
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && (newest == nil || !info.ModTime().Before(newest.ModTime())) {
			newest = info
		}
	}
	if newest == nil {
		return ""
	}
	return filepath.Join(dir, newest.Name())
}

// FindNewestBeside is FindNewest in a snapshot's directory, for the cluster that the snapshot is named after.
func FindNewestBeside(snapshot string) string {
	named := savedName.FindStringSubmatch(filepath.Base(snapshot))
	if named == nil {
		return ""
	}
	return FindNewest(filepath.Dir(snapshot), named[1])
}

func listDir(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("listing the backup's directory: %w", err)
	}
	names := make([]string, len(entries))
	for i, e := range entries {
		names[i] = e.Name()
	}
	return names, nil
}

// FindProblem returns why no node can be rebuilt from the backup, or zero.
func (b Backup) FindProblem() msg.Msg {
	switch {
	case len(b.Nodes) == 0 && b.Other != "":
		return msg.M("rebuild.backup.other", "path", b.Snapshot, "other", remote.Quote(b.Other))
	case len(b.Nodes) == 0:
		return msg.M("rebuild.backup.not-full", "path", b.Snapshot)
	}
	owners := map[string]Node{}
	for _, n := range b.Nodes {
		switch first := b.Nodes[0]; {
		case !n.Problem.Zero():
			return n.Problem
		case len(n.CAs) > 0 && len(first.CAs) > 0 && !slices.Equal(n.CAs[0], first.CAs[0]):
			return msg.M("rebuild.backup.two-clusters", "path", n.Archive, "other", first.Archive)
		}
		for _, url := range n.Env().PeerURLs() {
			if other, taken := owners[url]; taken {
				return msg.M("rebuild.backup.same-member", "path", n.Archive, "other", other.Archive)
			}
			owners[url] = n
		}
	}
	return msg.Msg{}
}

// FindStranger returns an archive of a member that is not among those with the given peer URLs.
func (b Backup) FindStranger(peerURLs []string) (Node, bool) {
	at := slices.IndexFunc(b.Nodes, func(n Node) bool { return len(peerURLs) > 0 && !slices.ContainsFunc(peerURLs, n.HasPeerURL) })
	if at < 0 {
		return Node{}, false
	}
	return b.Nodes[at], true
}

// ListGaps returns what keeps the backup from rebuilding every member with the given peer URLs at some time.
func (b Backup) ListGaps(peerURLs []string, at time.Time) (gaps []msg.Msg) {
	if problem := b.FindProblem(); !problem.Zero() {
		return []msg.Msg{problem}
	}
	if n, found := b.FindStranger(peerURLs); found {
		gaps = append(gaps, msg.M("guard.full-backup.stranger", "path", n.Archive, "urls", n.Env().PeerURLs()))
	}
	for _, url := range peerURLs {
		if !slices.ContainsFunc(b.Nodes, func(n Node) bool { return n.HasPeerURL(url) }) {
			gaps = append(gaps, msg.M("rebuild.gap.member", "url", remote.OneLine(url)))
		}
	}
	for _, n := range b.Nodes {
		if len(n.Lacks) > 0 {
			gaps = append(gaps, msg.M("rebuild.gap.files", "node", n.Name, "files", n.Lacks))
		}
		if n.FirstExpiry.IsBefore(at) {
			gaps = append(gaps, msg.M("rebuild.gap.expired", "node", n.Name, "path", n.FirstExpiry.Path))
		}
	}
	return gaps
}

// HasPeerURL reports whether the node's member had a peer URL.
func (n Node) HasPeerURL(url string) bool { return slices.Contains(n.Env().PeerURLs(), url) }
