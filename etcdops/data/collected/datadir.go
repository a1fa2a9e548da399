package collected

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/raftlog"
)

// The names in a data directory.
const (
	memberDir    = "member"
	walDir       = "wal"
	snapDir      = "snap"
	databaseFile = "db"
)

var (
	raftSnapshot = regexp.MustCompile(`^[0-9a-f]{16}-[0-9a-f]{16}\.snap$`)
	// leftover matches the unfinished databases of a defragmentation and of a transfer, and the metadata of macOS's tar.
	leftover = regexp.MustCompile(`/snap/(db\.tmp[.\d]*|tmp\d+)$|/\._[^/]*$`)
	// ownedWAL matches a WAL that is not the --wal-dir of another data directory: it is in its own, or in a WAL archive.
	ownedWAL = regexp.MustCompile(`/(member/wal|\d{8}-[0-9a-f]{16})/[^/]+$`)
)

type role int

const (
	roleOther role = iota
	roleSkipped
	roleDatabase
	roleWAL
	roleRaftSnapshot
)

// findRole goes by content, except for the names that etcd gives: a corrupt file may begin with anything.
func (l *lister) findRole(e entry) role {
	name := filepath.Base(e.place)
	switch {
	case raftlog.IsSegment(name):
		return roleWAL
	case raftSnapshot.MatchString(name):
		return roleRaftSnapshot
	case strings.HasSuffix(e.place, "/snap/db"):
		return roleDatabase
	case leftover.MatchString(e.place):
		return roleOther
	}
	var database bool
	var other *backupfile.UnreadableError
	err := e.Read(func(content *io.SectionReader) error {
		if database, other = backupfile.Identify(content); other != nil && other.Cause.Class() != backupfile.Foreign {
			other.Nested = other.Nested || e.Path != e.place
			return other
		}
		return nil
	})
	switch {
	case err != nil:
		l.noteFailure(e.Name, err)
		return roleSkipped
	case database, other == nil && name == databaseFile:
		return roleDatabase
	case other == nil && filepath.Ext(name) == ".wal":
		l.skipped = append(l.skipped, msg.M("collected.renamed-wal", "path", e.Name))
		return roleSkipped
	}
	return roleOther
}

// group is a DataDir while its files are gathered.
type group struct {
	name, place string
	database    entry
	wals        []entry
	snaps       []File
}

// locateGroup returns the name and the place of the data directory that a file is in.
func locateGroup(e entry) (name, place string) {
	name, place = filepath.Dir(e.Name), filepath.Dir(e.place)
	for _, parts := range [][]string{{walDir, snapDir}, {memberDir}} {
		if base := filepath.Base(place); slices.Contains(parts, base) {
			if place = filepath.Dir(place); filepath.Base(name) == base && name != base {
				name = filepath.Dir(name)
			}
		}
	}
	return name, place
}

func (l *lister) groupFiles() (set Set, err error) {
	var groups []*group
	byPlace := map[string]*group{}
	findGroup := func(e entry) *group {
		name, place := locateGroup(e)
		if byPlace[place] == nil {
			byPlace[place] = &group{name: name, place: place}
			groups = append(groups, byPlace[place])
		}
		return byPlace[place]
	}
	// Sorting puts member/snap/db before a copy that lies higher up.
	files := slices.SortedStableFunc(slices.Values(l.files), func(a, b entry) int { return rankBareDatabase(a) - rankBareDatabase(b) })
	for _, e := range files {
		switch l.findRole(e) {
		case roleSkipped:
		case roleOther:
			set.Others = append(set.Others, e.File)
		case roleWAL:
			g := findGroup(e)
			g.wals = append(g.wals, e)
		case roleRaftSnapshot:
			g := findGroup(e)
			g.snaps = append(g.snaps, e.File)
		case roleDatabase:
			if filepath.Base(e.place) == databaseFile && findGroup(e).database.Path == "" {
				findGroup(e).database = e
			} else {
				groups = append(groups, &group{name: e.Name, place: e.place, database: e})
			}
		}
	}
	joinSeparateWALs(groups)
	for _, g := range groups {
		if err := l.addGroup(&set, g); err != nil {
			return Set{}, fmt.Errorf("gathering the WAL of %s: %w", g.name, err)
		}
	}
	return set, nil
}

func rankBareDatabase(e entry) int {
	if filepath.Base(e.place) == databaseFile && filepath.Base(filepath.Dir(e.place)) != snapDir {
		return 1
	}
	return 0
}

func (l *lister) addGroup(set *Set, g *group) (err error) {
	dir := DataDir{Name: g.name, Database: g.database.File, Snaps: g.snaps}
	switch {
	case len(g.wals) > 0:
		dir.WALs, err = l.gatherSegments(g.wals)
	case g.database.Path == "":
		set.Others = append(set.Others, g.snaps...)
		return nil
	case rankBareDatabase(g.database) > 0:
		dir.Name = g.database.Name
	}
	set.DataDirs = append(set.DataDirs, dir)
	return err
}

// joinSeparateWALs gives the WAL of a --wal-dir to the data directory without one that is its only nearest neighbour.
func joinSeparateWALs(groups []*group) {
	members := slices.DeleteFunc(slices.Clone(groups), func(g *group) bool {
		return len(g.wals) == 0 && !strings.HasSuffix(g.database.place, "/snap/db")
	})
	for _, loose := range members {
		if loose.database.Path != "" || ownedWAL.MatchString(loose.wals[0].place) {
			continue
		}
		var near []*group
		for dir := loose.place + "/"; len(near) == 0 && dir != ""; dir, _ = filepath.Split(dir[:len(dir)-1]) {
			near = slices.DeleteFunc(slices.Clone(members), func(g *group) bool { return g == loose || !strings.HasPrefix(g.place+"/", dir) })
		}
		if len(near) == 1 && len(near[0].wals) == 0 && near[0].database.Path != "" {
			near[0].wals, loose.wals = loose.wals, nil
		}
	}
}

// gatherSegments copies segments into one directory, unless they are all that theirs has: raftlog reads directories.
func (l *lister) gatherSegments(segments []entry) (files []File, err error) {
	slices.SortStableFunc(segments, func(a, b entry) int { return strings.Compare(filepath.Base(a.place), filepath.Base(b.place)) })
	dir := filepath.Dir(segments[0].Path)
	names, _ := raftlog.ListSegments(dir, 0) // If it cannot be listed, they are copied.
	inPlace := slices.EqualFunc(segments, names, func(e entry, name string) bool { return e.Path == filepath.Join(dir, name) })
	if !inPlace {
		if dir, err = os.MkdirTemp(l.scratch, "wal-"); err != nil {
			return nil, err
		}
	}
	for _, e := range segments {
		if !inPlace {
			path := filepath.Join(dir, filepath.Base(e.place))
			if err := e.Read(func(content *io.SectionReader) error { _, err := writeFile(path, content); return err }); err != nil {
				l.noteFailure(e.Name, err)
				continue
			}
			e.Path = path
		}
		files = append(files, e.File)
	}
	return files, nil
}
