package etcdops

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/history"
	"github.com/novatui/novatui/remote/script"
)

// SnapshotDoubt says why a snapshot may have been written, or put in the place of
// another, by somebody who does not own the cluster anyway.
type SnapshotDoubt history.Doubt

// Message is the doubt as a sentence; zero when there is none.
func (d SnapshotDoubt) Message() msg.Msg {
	if d.Reason == "" {
		return msg.Msg{}
	}
	return msg.M("snapshot.doubt."+d.Reason, "who", d.Who, "path", d.Path)
}

// Trusted reports whether only root and etcd's own user could have written it.
func (s SnapshotFile) Trusted() bool { return s.Doubt.Reason == "" }

// Time is as of when it is, by its content, or else by its name or its file.
func (s SnapshotFile) Time() time.Time {
	if !s.AsOf.IsZero() {
		return s.AsOf
	}
	if !s.TakenAt.IsZero() {
		return s.TakenAt
	}
	return s.Modified
}

// Usable reports whether nothing is known that keeps a restore from it.
func (s SnapshotFile) Usable() bool {
	return s.Condition == history.Whole || s.Condition == history.Unread
}

// Snapshots is what a restore could start from, on all nodes, in the order of SortSnapshots. Where
// the copies of the data were looked for these are all of them: also data that somebody set
// aside, and the databases of members that are down.
func (f Facts) Snapshots() []SnapshotFile {
	var all []SnapshotFile
	for _, n := range f.Nodes {
		if _, unseen := f.Copies.Unseen[n.Node]; f.Copies.LookedAt.IsZero() || unseen {
			all = append(all, n.Snapshots...)
		}
	}
	for _, c := range f.Copies.List {
		empty := c.Empty || c.Condition == history.Whole && c.Keys == 0 // a member that was started without its data leaves one
		if c.Kind != history.Member && !empty {
			all = append(all, c.file())
		}
	}
	for i, s := range all {
		if _, failed := f.Copies.FindFailure(s.Node, s.Path); failed {
			all[i].Condition = history.Damaged
		}
	}
	SortSnapshots(all)
	return all
}

// ExplainNoSnapshot says why Snapshots is empty. Only the search of `snapshot list` shows that there is none.
func (f Facts) ExplainNoSnapshot() msg.Msg {
	switch {
	case f.Copies.LookedAt.IsZero() || len(f.Copies.Unseen) > 0:
		return msg.M("copies.unsearched", "dirs", f.Config.SnapshotDirs)
	case slices.ContainsFunc(f.Copies.List, func(c Copy) bool { return c.Kind == history.Snapshot }):
		return msg.M("copies.only-empty")
	}
	return msg.M("cmd.diagnose.no-snapshots")
}

func (c Copy) file() SnapshotFile {
	s := SnapshotFile{
		Node: c.Node, Path: c.Path, SizeBytes: c.SizeBytes, Modified: c.Modified, Archive: c.Packing != history.Plain, Doubt: SnapshotDoubt(c.Doubt),
		Kind: c.Kind, Condition: c.Condition, AsOf: c.Kubernetes.AsOf, Revision: c.Revision, Lacks: c.To.Second, WrittenAt: c.WrittenAt,
	}
	if name, ok := ParseSnapshotName(path.Base(c.Path)); ok {
		s.NovaVersion, s.KubernetesVersion, s.TakenAt = name.NovaVersion, name.KubernetesVersion, name.TakenAt
	}
	return s
}

// SortSnapshots is the order in which snapshots are offered: those that cannot be used last, before
// them those that anybody could have written, and those that nobody has read. Among equals the newest
// comes first.
func SortSnapshots(files []SnapshotFile) {
	rank := func(s SnapshotFile) int {
		switch {
		case !s.Usable():
			return 3
		case !s.Trusted():
			return 2
		case s.Condition == history.Unread:
			return 1
		}
		return 0
	}
	dated := make([]written, len(files))
	for i, s := range files {
		dated[i] = written{s.Revision, s.Modified}
	}
	last := eras(dated)
	slices.SortStableFunc(files, func(a, b SnapshotFile) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), compareRecency(recency{a.Time(), a.WrittenAt, a.Revision}, recency{b.Time(), b.WrittenAt, b.Revision}, last),
			cmp.Compare(a.Node, b.Node), cmp.Compare(a.Path, b.Path))
	})
}

// owned is a file or a folder with its owner.
type owned struct {
	history.Owned
	bytes, time int64
}

// parseOwned reads a line of the function owned of lib.sh.
func parseOwned(line string) (owned, bool) {
	f := strings.SplitN(line, "|", 8)
	if len(f) != 8 || script.CheckPath(f[7]) != nil && f[7] != "/" {
		return owned{}, false
	}
	var n [5]int64
	for i, base := range []int{10, 10, 10, 10, 8} {
		v, err := strconv.ParseInt(f[i], base, 64)
		if err != nil || v < 0 {
			return owned{}, false
		}
		n[i] = v
	}
	return owned{Owned: history.Owned{
		UID: int(n[0]), GID: int(n[1]), Mode: uint64(n[4]), User: f[5], Group: f[6], Path: f[7],
	}, time: n[2], bytes: n[3]}, true
}

// etcdUsers are who may write to a node's snapshots beside root.
func (n NodeFacts) etcdUsers() history.Writers {
	w := history.Writers{UID: n.Host.UID}
	for _, name := range []string{n.Data.Owner, n.Service.User} {
		if name != "" {
			w.Users = append(w.Users, name)
		}
	}
	if n.Data.Owner != "" && n.Data.Group != "" {
		w.Groups = append(w.Groups, n.Data.Group)
	}
	return w
}

// parseSnapshotFiles reads what the functions above and snapshots of lib.sh print: the
// folders above a place in lines "in …", then the files in it.
func parseSnapshotFiles(text []byte, node string, etcd history.Writers) []SnapshotFile {
	var files []SnapshotFile
	var folders []history.Owned
	inside := false
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSuffix(line, "\n")
		line, isFolder := strings.CutPrefix(line, "in ")
		line, isLink := strings.CutPrefix(line, "link ")
		o, ok := parseOwned(line)
		o.Link = isLink
		if !ok {
			continue
		}
		if isFolder {
			if !inside {
				folders = nil
			}
			folders, inside = append(folders, o.Owned), true
			continue
		}
		inside = false
		s := SnapshotFile{Node: node, Path: o.Path, SizeBytes: o.bytes, Modified: unixTime(o.time), Archive: IsArchive(o.Path)}
		if name, ok := ParseSnapshotName(path.Base(o.Path)); ok {
			s.NovaVersion, s.KubernetesVersion, s.TakenAt = name.NovaVersion, name.KubernetesVersion, name.TakenAt
		}
		s.Doubt = SnapshotDoubt(etcd.Judge(o.Owned, folders))
		files = append(files, s)
	}
	SortSnapshots(files)
	return files
}
