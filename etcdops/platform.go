package etcdops

import (
	"errors"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// ErrPlatform is about a way of running etcd that novatui does not repair yet.
var ErrPlatform = errors.New("platform not supported yet")

// PlatformError refuses to plan anything on a platform. It matches ErrPlatform.
type PlatformError struct{ Platform nodeops.Platform }

// Error is the sentence in English.
func (e *PlatformError) Error() string { return msg.New("en").S(e.Message()) }

// Message is the sentence for any language.
func (e *PlatformError) Message() msg.Msg { return e.Platform.Message() }

// Unwrap gives the sentinel.
func (e *PlatformError) Unwrap() error { return ErrPlatform }

// Platform is how etcd is run in the cluster: what the cluster file says, or else what
// most nodes show. It is empty where no node was seen.
func (f Facts) Platform() nodeops.Platform {
	if slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Platform == nodeops.PlatformFenced }) {
		return nodeops.PlatformFenced // a cluster file calls it openshift too
	}
	if p := f.Config.Platform; p != "" && p != "auto" {
		return nodeops.Platform(p)
	}
	count := map[nodeops.Platform]int{}
	for _, n := range f.Nodes {
		count[n.Platform]++
	}
	best := nodeops.PlatformSystemd
	for _, p := range nodeops.Platforms { // of two that are as frequent the earlier one counts
		if p.Name != nodeops.PlatformNone && count[p.Name] > count[best] {
			best = p.Name
		}
	}
	switch {
	case count[best] > 0:
		return best
	case slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.HasKubeadmPKI && n.Data.HasMember && !UsesExternalEtcd(n) }):
		return nodeops.PlatformKubeadm // Every node has lost etcd's manifest.
	case count[nodeops.PlatformNone] > 0:
		return nodeops.PlatformNone
	}
	return ""
}

// Diagnosed reports whether novatui can read the cluster's etcd. A distribution may have none.
func (f Facts) Diagnosed() bool {
	p := f.Platform()
	return p.Diagnosed() && (!p.Foreign() || slices.ContainsFunc(f.Nodes, func(n nodeops.NodeFacts) bool { return n.Distro.HasMember() }))
}

// ListLookCommands returns the commands that inspect the cluster by hand, without those for an etcd that it does not have.
func (f Facts) ListLookCommands() []string {
	lacksEtcd := f.Platform().Diagnosed() && !f.Diagnosed()
	return slices.DeleteFunc(slices.Clone(f.Platform().Traits().Look), func(command string) bool { return lacksEtcd && strings.Contains(command, "etcd") })
}

// SetUpAgain reports whether nothing of etcd was found on a machine, as after a new
// installation, in a cluster that can be repaired. Its old data may still lie on a disk that is
// not mounted. Data without a manifest or a unit are something: whoever puts that back has the
// member back. They are looked for where most have them; where the other members have theirs
// elsewhere, nothing is known.
func (f Facts) SetUpAgain(n nodeops.NodeFacts) bool {
	if !n.Bare() && !f.Spare(n) || f.Platform().Foreign() {
		return false
	}
	return !slices.ContainsFunc(f.Nodes, func(o nodeops.NodeFacts) bool {
		dir := o.Env.DataDir()
		return dir != "" && strings.TrimPrefix(dir, o.Root) != strings.TrimPrefix(n.Data.Path, n.Root)
	})
}
