package etcddb

import (
	"context"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"time"
)

// SearchLocal is Search on the operator's machine, where only the given places are searched: each of trees with its
// subdirectories, and each of files with the files beside it that are named like backups. Such a file may be in a home
// directory. root is as for Inspect.
func SearchLocal(ctx context.Context, root string, trees, files []string) Findings {
	areas := makeAreas(trees)
	for _, file := range files {
		areas = append(areas, area{path: filepath.Dir(file), mixed: true, beside: filepath.Base(file)})
	}
	l := &look{copies: map[string]Copy{}, scratch: &lazyScratch{root: rootOf(root)}}
	for _, a := range areas {
		l.unsearched = append(l.unsearched, a.path)
	}
	found := l.runWithin(ctx, func(ctx context.Context) {
		s := newSearch(Places{})
		s.living, s.writers = nil, listLocalWriters()
		l.run(ctx, s, areas, nil)
	})
	found.Unsearched = slices.Compact(found.Unsearched)
	return found
}

// InspectLocal is Inspect on the operator's machine. It also reports who else could have written the file, whose path
// must be absolute.
func InspectLocal(ctx context.Context, root, path string) (Inspection, error) {
	x, err := Inspect(ctx, root, path)
	if err != nil {
		return x, err
	}
	x.Doubt = CheckLocalWriters(x.File())
	return x, nil
}

// CheckLocalWriters reports who else could have written a file of the operator's machine, whose path must be absolute.
func CheckLocalWriters(file string) Doubt {
	dir, dirErr := filepath.EvalSymlinks(filepath.Dir(file))
	info, err := os.Lstat(file)
	if err != nil || dirErr != nil {
		return Doubt{Reason: "unknown", Path: file}
	}
	o := newOwners()
	return listLocalWriters().Judge(o.of(file, info), o.above(dir))
}

// pendingReads bounds the threads that wait for a share.
var pendingReads = make(chan struct{}, 32)

// ReadLocal returns the result of read, or zero if that takes longer than limit: backups may be on a share that never
// responds.
func ReadLocal[T any](limit time.Duration, read func() T) (result T) {
	select {
	case pendingReads <- struct{}{}:
	default:
		return result
	}
	done := make(chan T, 1)
	go func() {
		defer func() { <-pendingReads }()
		done <- read()
	}()
	select {
	case result = <-done:
	case <-time.After(limit):
	}
	return result
}

// ResolveLinks returns FILE or ARCHIVE#MEMBER without symlinks, and the name of the file alone.
func ResolveLinks(path string) (resolved, file string, err error) {
	name, member := splitMember(path)
	if file, err = filepath.EvalSymlinks(name); err != nil || member == "" {
		return file, file, err
	}
	return file + "#" + member, file, nil
}

// listLocalWriters trusts the operator, who is root on every node anyway, and their private group: systems that give
// each user one make files group-writable by default.
func listLocalWriters() Writers {
	w := Writers{UID: os.Geteuid()}
	if me, err := user.Current(); err == nil {
		if group, err := user.LookupGroupId(me.Gid); err == nil && group.Name == me.Username {
			w.Groups = []string{group.Name}
		}
	}
	return w
}
