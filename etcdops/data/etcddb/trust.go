package etcddb

import (
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
)

// Doubt says why a file may have been written, or put in the place of another, by somebody who
// does not own the cluster anyway. Whoever can do that owns the cluster once it is restored from
// the file: its objects are in there, rights and secrets too.
type Doubt struct {
	// Reason is owner, mode, folder, folder-owner, link or unknown; empty: no doubt.
	Reason string `json:"reason,omitempty"`
	Who    string `json:"who,omitempty"`  // the owner's name on the node
	Path   string `json:"path,omitempty"` // the file or the folder that it is about
}

// Owned is a file or a folder with its owner.
type Owned struct {
	Path        string
	UID, GID    int
	User, Group string
	Mode        uint64 // as chmod takes it, with the sticky bit
	Link        bool
}

// Writers are who may write to a node's snapshots beside root: whoever runs etcd can write
// to its data anyway, and so can the user that our own commands run as, which is another
// one than root only where etcd needs no root, as in a lab.
type Writers struct {
	Users, Groups []string
	UID           int
}

// own reports whether a file or folder belongs to one of them, or to root.
func (w Writers) own(p Owned) bool {
	return p.UID == 0 || p.UID == w.UID || slices.Contains(w.Users, p.User)
}

// letOthersWrite reports whether the mode of a file or folder lets anybody else write.
func (w Writers) letOthersWrite(p Owned) bool {
	const (
		others = 0o002
		group  = 0o020
	)
	if p.Link {
		return false // the mode of a link says nothing
	}
	return p.Mode&others != 0 || p.Mode&group != 0 && p.GID != 0 && !slices.Contains(w.Groups, p.Group)
}

// Judge says whether anybody else could have written a file, by the file and the folders above
// it, the nearest first. Nothing is known without folders.
func (w Writers) Judge(file Owned, folders []Owned) Doubt {
	const sticky = 0o1000 // only the owner of an entry may replace it
	if file.Link {
		return Doubt{Reason: "link", Path: file.Path}
	}
	if len(folders) == 0 || folders[len(folders)-1].Path != "/" {
		return Doubt{Reason: "unknown", Path: file.Path}
	}
	for i, p := range append([]Owned{file}, folders...) {
		ours, open := w.own(p), w.letOthersWrite(p)
		switch {
		case !ours && i == 0:
			return Doubt{Reason: "owner", Who: p.User, Path: p.Path}
		case !ours:
			return Doubt{Reason: "folder-owner", Who: p.User, Path: p.Path}
		case open && i == 0:
			return Doubt{Reason: "mode", Path: p.Path}
		case open && p.Mode&sticky == 0:
			return Doubt{Reason: "folder", Path: p.Path}
		}
	}
	return Doubt{}
}

// owners says who files and folders belong to, and remembers it: a folder may have thousands of
// files, and a name is looked up in a file or in a directory service.
type owners struct {
	users, groups map[int]string
	folders       map[string][]Owned
}

func newOwners() *owners {
	return &owners{map[int]string{}, map[int]string{}, map[string][]Owned{}}
}

// of is a file as os.Lstat tells it.
func (o *owners) of(path string, info fs.FileInfo) Owned {
	p := Owned{
		Path: path, UID: -1, GID: -1, Mode: uint64(info.Mode().Perm()), Link: info.Mode()&fs.ModeSymlink != 0,
	}
	if info.Mode()&fs.ModeSticky != 0 {
		p.Mode |= 0o1000
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		p.UID, p.GID = int(stat.Uid), int(stat.Gid)
	}
	p.User = remembered(o.users, p.UID, func(id string) (string, error) {
		u, err := user.LookupId(id)
		if err != nil {
			return "", fmt.Errorf("looking up a user: %w", err)
		}
		return u.Username, nil
	})
	p.Group = remembered(o.groups, p.GID, func(id string) (string, error) {
		g, err := user.LookupGroupId(id)
		if err != nil {
			return "", fmt.Errorf("looking up a group: %w", err)
		}
		return g.Name, nil
	})
	return p
}

// remembered is the name that belongs to an id, or the id where it has none.
func remembered(names map[int]string, id int, look func(id string) (string, error)) string {
	name, ok := names[id]
	if !ok {
		name = strconv.Itoa(id)
		if found, err := look(name); err == nil {
			name = found
		}
		names[id] = name
	}
	return name
}

// above is a folder, given without links in it, and all above it, the nearest first. It ends early
// at one that cannot be read.
func (o *owners) above(folder string) []Owned {
	if known, ok := o.folders[folder]; ok {
		return known
	}
	var all []Owned
	if info, err := os.Lstat(folder); err == nil {
		all = []Owned{o.of(folder, info)}
		if up := filepath.Dir(folder); up != folder {
			all = append(all, o.above(up)...)
		}
	}
	o.folders[folder] = all
	return all
}
