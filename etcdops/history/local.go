package history

import (
	"context"
	"os"
	"os/user"
	"path/filepath"
	"slices"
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
	x.Doubt = Doubt{Reason: "unknown", Path: x.File()}
	dir, dirErr := filepath.EvalSymlinks(filepath.Dir(x.File()))
	if info, err := os.Lstat(x.File()); err == nil && dirErr == nil {
		o := newOwners()
		x.Doubt = listLocalWriters().Judge(o.of(x.File(), info), o.above(dir))
	}
	return x, nil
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
