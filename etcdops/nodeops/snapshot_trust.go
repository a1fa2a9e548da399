package nodeops

import (
	"strconv"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/remote/script"
)

// SnapshotDoubt says why a user who does not already control the cluster could have written or replaced a snapshot.
type SnapshotDoubt etcddb.Doubt

// Message returns the reason as a message, or zero if there is none.
func (d SnapshotDoubt) Message() msg.Msg {
	if d.Reason == "" {
		return msg.Msg{}
	}
	return msg.M("snapshot.doubt."+d.Reason, "who", d.Who, "path", d.Path)
}

// ownedPath is a file or a directory with its owner.
type ownedPath struct {
	etcddb.Owned
	bytes, time int64
}

// parseOwned parses a line printed by the function "owned" in lib.sh.
func parseOwned(line string) (ownedPath, bool) {
	f := strings.SplitN(line, "|", 8)
	if len(f) != 8 || script.CheckPath(f[7]) != nil && f[7] != "/" {
		return ownedPath{}, false
	}
	var n [5]int64
	for i, base := range []int{10, 10, 10, 10, 8} {
		v, err := strconv.ParseInt(f[i], base, 64)
		if err != nil || v < 0 {
			return ownedPath{}, false
		}
		n[i] = v
	}
	return ownedPath{Owned: etcddb.Owned{
		UID: int(n[0]), GID: int(n[1]), Mode: uint64(n[4]), User: f[5], Group: f[6], Path: f[7], //nolint:gosec // Not negative.
	}, time: n[2], bytes: n[3]}, true
}

// ListEtcdUsers returns the users and groups besides root that are trusted to write a node's snapshots.
func ListEtcdUsers(n NodeFacts) etcddb.Writers {
	w := etcddb.Writers{UID: n.Host.UID}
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

// ParseSnapshotFiles parses the output of the functions "above" and "snapshots" in lib.sh: for each location, its
// parent directories in lines that start with "in ", then its files.
func ParseSnapshotFiles(text []byte, node string, etcd etcddb.Writers) []Snapshot {
	var files []Snapshot
	var folders []etcddb.Owned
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
		s := NewSnapshot(node, o.Path)
		s.SizeBytes, s.Modified = o.bytes, ParseUnixTime(o.time)
		s.Doubt = SnapshotDoubt(etcd.Judge(o.Owned, folders))
		files = append(files, s)
	}
	SortSnapshots(files)
	return files
}
