package etcddb

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode"
	"unicode/utf8"

	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/internal/scratch"
)

// What looking through folders may cost.
const (
	mostInArea = 200_000 // entries
	// Somebody who does not own the cluster anyway may make any number of files. Of each such owner
	// only the newest are told.
	mostOfOther  = 200
	mostCopies   = 1000
	mostReported = 20 // directories in Findings.Unsearched
	smallestFile = 64
	sniffed      = 4 << 20 // bytes unpacked to see what is in a file
)

// errStopWalk ends the walk of a file at the database that was wanted.
var errStopWalk = errors.New("found")

// found is a file that may be a copy.
type found struct {
	Copy
	id    string // of the file itself, whatever it is called
	first fs.FileInfo
	other int  // who owns it, if he does not own the cluster anyway
	seen  bool // somebody has looked how it begins
	// matches is the result of an earlier sniff.
	matches bool
}

// search looks through the folders of one machine.
type search struct {
	Places
	mounts  mounts
	owners  *owners
	writers Writers
	living  map[string]bool // the databases of the data directories
	folders map[string]int  // how many floors below a folder were looked at
	files   map[string]*found
	others  map[int]int // files by owner
	later   []area      // on file systems that may never answer
	skipped []string    // directories that were not searched to the end, the likeliest first
}

func newSearch(p Places) *search {
	p.Root = rootOf(p.Root)
	if real, err := filepath.EvalSymlinks(p.Root); err == nil {
		p.Root = real
	}
	s := &search{
		Places: p, mounts: p.mounts(), owners: newOwners(), living: map[string]bool{}, folders: map[string]int{},
		files: map[string]*found{}, others: map[int]int{}, writers: Writers{UID: os.Geteuid(), Users: slices.Clone(p.Users)},
	}
	data := p.Data
	if len(data) == 0 {
		data = usualData
	}
	for _, d := range data {
		d = p.inRoot(d)
		if db, err := filepath.EvalSymlinks(filepath.Join(d, "member/snap/db")); err == nil {
			s.living[db] = true
		}
		if info, err := os.Stat(d); err == nil && info.IsDir() {
			owner := s.owners.of(d, info)
			s.writers.Users, s.writers.Groups = append(s.writers.Users, owner.User), append(s.writers.Groups, owner.Group)
		}
	}
	return s
}

// rootOf is the folder that stands for / on the machine.
func rootOf(given string) string {
	given = filepath.Clean("/" + given)
	if lab := os.Getenv("NOVATUI_LAB"); lab != "" && given == "/" {
		// What belongs to a lab never looks at the machine on which the lab is played.
		return filepath.Join(lab, os.Getenv("NOVATUI_LAB_NODE"))
	}
	return given
}

// list lists the files in some areas that may be copies. What may never answer is put off,
// unless all is set.
func (s *search) list(ctx context.Context, areas []area, all bool) {
	for _, p := range areas {
		p.path = s.inRoot(p.path)
		if !all && s.mayHang(p.path) {
			s.later = append(s.later, p)
			continue
		}
		// An area may be a link. Those in it are not followed.
		real, err := filepath.EvalSymlinks(p.path)
		s.skipOnError(p.path, err)
		if err != nil || !within(s.Root, real) || s.mounts.of(real) == unreal {
			continue
		}
		p.path = real
		left := mostInArea
		s.folder(ctx, p, &left, all)
	}
}

// skip records a directory that may hold backups that were not listed.
func (s *search) skip(dir string) {
	covered := slices.ContainsFunc(s.skipped, func(known string) bool { return within(known, dir) })
	if !covered && len(s.skipped) < mostReported {
		s.skipped = append(s.skipped, dir)
	}
}

// skipOnError records a directory that exists, or may exist, and cannot be read.
func (s *search) skipOnError(dir string, err error) {
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
		s.skip(dir)
	}
}

// listUnsearched returns the directories that were skipped, and those that are still put off.
func (s *search) listUnsearched() []string {
	pending := search{skipped: slices.Clone(s.skipped)}
	for _, p := range s.later {
		pending.skip(p.path)
	}
	return pending.skipped
}

// mayHang reports whether a path is on a disk that may never answer, or is a link, which may lead
// to one.
func (s *search) mayHang(path string) bool {
	if s.mounts.of(path) == distant {
		return true
	}
	if !s.mounts.distant() {
		return false
	}
	info, err := os.Lstat(path)
	return err == nil && info.Mode()&fs.ModeSymlink != 0
}

// folder looks through one folder, its files first.
func (s *search) folder(ctx context.Context, p area, left *int, all bool) {
	info, err := os.Lstat(p.path)
	s.skipOnError(p.path, err)
	if err != nil || !info.IsDir() || scratch.IsName(info.Name()) {
		return
	}
	if !p.mixed && !p.homes {
		id := fileID(info)
		if seen, ok := s.folders[id]; ok && seen >= p.floors {
			return
		}
		s.folders[id] = p.floors
	}
	for _, next := range s.entries(ctx, p, left) {
		switch s.mounts.of(next.path) {
		case unreal:
			continue
		case distant:
			if !all {
				s.later = append(s.later, next)
				continue
			}
		}
		s.folder(ctx, next, left, all)
	}
}

// entries looks at the entries of a folder, and gives those that are folders to look through.
func (s *search) entries(ctx context.Context, p area, left *int) (below []area) {
	dir, err := os.OpenFile(p.path, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		s.skipOnError(p.path, err)
		return nil
	}
	defer func() { _ = dir.Close() }()
	for err == nil && ctx.Err() == nil && *left > 0 {
		var entries []fs.DirEntry
		entries, err = dir.ReadDir(min(256, *left))
		*left -= len(entries)
		for _, e := range entries {
			if next, ok := s.entry(p, e); ok {
				below = append(below, next)
			}
		}
	}
	if !errors.Is(err, io.EOF) {
		s.skip(p.path)
	}
	return below
}

// entry looks at one entry of a folder: it takes a file, and gives a folder back, which is looked
// through next.
func (s *search) entry(p area, e fs.DirEntry) (area, bool) {
	name := e.Name()
	if !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		return area{}, false // it could pass for something else wherever it is printed
	}
	path := filepath.Join(p.path, name)
	switch {
	case e.IsDir() && p.homes:
		return area{path: path, floors: p.floors, mixed: true}, true
	case p.homes, p.mixed && !p.telling(name, e.IsDir()):
	case e.IsDir():
		return area{path: path, floors: p.floors - 1}, p.floors > 0
	case e.Type().IsRegular():
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			s.file(path, info)
		}
	}
	return area{}, false
}

// file takes a file that may be a copy. One that was found under another name already is taken
// once, by the name that raises less doubt.
func (s *search) file(path string, info fs.FileInfo) {
	owner := s.owners.of(path, info)
	f := &found{id: fileID(info), first: info, Copy: Copy{
		Kind: Snapshot, Path: path, SizeBytes: info.Size(), Modified: info.ModTime().UTC(),
		Owner: owner.User, Mode: fmt.Sprintf("%04o", owner.Mode), Doubt: s.writers.Judge(owner, s.owners.above(filepath.Dir(path))),
	}}
	switch {
	case s.living[path]:
		f.Kind = Data
	case strings.HasSuffix(path, "/snap/db"):
		f.Kind = Aside
	case info.Size() < smallestFile:
		return
	}
	known := s.files[f.id]
	if known == nil || f.Kind == Data || known.Kind != Data && known.Doubt.Reason != "" && f.Doubt.Reason == "" {
		s.files[f.id] = f
	}
	if known == nil && !s.writers.own(owner) {
		f.other = owner.UID
		if s.others[f.other]++; s.others[f.other] > 10*mostOfOther {
			s.dropOldest(f.other)
		}
	}
}

// dropOldest keeps the newest files of an owner, so that nobody can fill the memory.
func (s *search) dropOldest(owner int) {
	var his []*found
	for _, f := range s.files {
		if f.other == owner {
			his = append(his, f)
		}
	}
	slices.SortFunc(his, worthReading)
	for _, f := range his[min(mostOfOther, len(his)):] {
		delete(s.files, f.id)
		s.skip(filepath.Dir(f.Path))
	}
	s.others[owner] = mostOfOther
}

// fileID is the same for all names of a file.
func fileID(info fs.FileInfo) string {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return fmt.Sprint(stat.Dev, ":", stat.Ino)
	}
	return info.Name()
}

// take gives the files that are copies by what they begin with, in the order in which they are
// worth reading: data directories, then what nobody else could have written, the newest first.
func (s *search) take(ctx context.Context) []*found {
	var all []*found
	for _, f := range s.files {
		all = append(all, f)
	}
	s.files, s.others = map[string]*found{}, map[int]int{}
	slices.SortFunc(all, worthReading)
	others := map[int]int{}
	var copies []*found
	for _, f := range all {
		others[f.other]++
		if f.other != 0 && others[f.other] > mostOfOther || len(copies) == mostCopies {
			s.skip(filepath.Dir(f.Path))
			continue
		}
		f.sniffOnce(ctx)
		switch {
		// When the time for this is up, the name must do until somebody reads the file.
		case f.matches || !f.seen && f.named():
			copies = append(copies, f)
		case !f.seen:
			s.skip(filepath.Dir(f.Path))
		}
	}
	return copies
}

// sniffListed examines the files listed so far, so that the directories that follow cannot use up their time.
func (s *search) sniffListed(ctx context.Context) {
	ctx, cancel := halfOf(ctx)
	defer cancel()
	files := slices.SortedFunc(maps.Values(s.files), worthReading)
	for _, f := range files[:min(len(files), mostOfOther)] {
		f.sniffOnce(ctx)
	}
}

func (f *found) sniffOnce(ctx context.Context) {
	if !f.seen && !f.matches && ctx.Err() == nil {
		f.matches = f.sniff(ctx)
	}
}

func worthReading(a, b *found) int {
	rank := func(f *found) int {
		switch {
		case f.Kind == Data:
			return 0
		case f.Doubt.Reason == "":
			return 1
		}
		return 2
	}
	if n := rank(a) - rank(b); n != 0 {
		return n
	}
	if n := b.Modified.Compare(a.Modified); n != 0 {
		return n
	}
	return strings.Compare(a.Path, b.Path)
}

// sniff reports whether a file is a copy by what it begins with. The database of a data directory is
// one wherever it lies: when nothing can be read of it, that is worth telling.
func (f *found) sniff(ctx context.Context) bool {
	if f.Kind != Snapshot {
		f.seen = true
		return true
	}
	file, err := f.open()
	if err != nil {
		f.seen = true
		return f.named() && !errors.Is(err, fs.ErrNotExist)
	}
	defer func() { _ = file.Close() }()
	options := backupfile.Options{Limits: backupfile.Limits{Bytes: sniffed, Entries: backupfile.DefaultMaxEntries}}
	err = backupfile.Walk(ctx, file, f.SizeBytes, options, func(db backupfile.Database) error {
		f.Packing = Packing(db.Packing)
		return errStopWalk
	})
	f.seen = ctx.Err() == nil
	// An archive may be truncated, or have other things in front.
	// Only a file in a backup directory, or with a telling name, gets here: that is all that can be known of an encrypted one.
	return errors.Is(err, errStopWalk) || ProblemOf(err) == ProblemEncrypted || !errors.Is(err, errNoDatabase) && f.named()
}

// named reports whether a file is worth a look by its name, where what it begins with does not tell.
func (f *found) named() bool { return f.Kind != Snapshot || isNamedLikeBackup(f.Path) }

func isNamedLikeBackup(path string) bool {
	name := strings.ToLower(filepath.Base(path))
	return timedName.MatchString(name) || slices.ContainsFunc([]string{"etcd", "snapshot", "k0s_backup", ".db"}, func(word string) bool {
		return strings.Contains(name, word)
	})
}

// open opens the file that was found, and no other that has taken its name.
func (f *found) open() (*os.File, error) {
	file, err := os.OpenFile(f.Path, os.O_RDONLY|syscall.O_NONBLOCK|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return nil, fmt.Errorf("opening a backup: %w", err)
	}
	if info, err := file.Stat(); err != nil || !os.SameFile(info, f.first) {
		_ = file.Close()
		return nil, errChanging
	}
	return file, nil
}

// newestFirst is the order in which copies are told: by when their data were last served, or else
// by when the file was written.
func newestFirst(a, b Copy) int {
	if n := b.Moment().Compare(a.Moment()); n != 0 {
		return n
	}
	return strings.Compare(a.Path, b.Path)
}
