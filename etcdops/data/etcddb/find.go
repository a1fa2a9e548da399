package etcddb

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"runtime"
	"slices"
	"sync"
	"time"
)

// How long a look may take.
const (
	longestLook = 10 * time.Minute
	// lastMoment is for those who read to notice that time is up.
	lastMoment = 100 * time.Millisecond
)

// Findings is the result of Search.
type Findings struct {
	Copies []Copy `json:"copies"`
	// Unsearched are directories that may hold more: the time ran out, they have too many files, or they cannot be read.
	// Only if it is empty does Copies show that there is no other backup.
	Unsearched []string `json:"unsearched,omitempty"`
}

// Search finds every copy of etcd's data on the machine that it runs on, and reads it. The newest
// comes first.
//
// When the context ends, what is known by then is told: a copy that nobody has read yet is
// Unread. A file that is being read then, or a disk that does not answer, is not waited for:
// it ends by itself, or with the program.
//
// Nothing is written but packed copies, which are unpacked in ScratchDir and deleted at once.
//
// It also returns the directories that were not searched to the end.
func Search(ctx context.Context, p Places) Findings {
	l := &look{copies: map[string]Copy{}, scratch: &lazyScratch{root: rootOf(p.Root)}, unsearched: []string{rootOf(p.Root)}}
	return l.runWithin(ctx, func(ctx context.Context) {
		s := newSearch(p)
		named, usual := s.areas()
		l.run(ctx, s, named, usual)
	})
}

// runWithin returns what run has found when it ends, or when the context does.
func (l *look) runWithin(ctx context.Context, run func(context.Context)) Findings {
	ctx, cancel := context.WithTimeout(ctx, longestLook)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		run(ctx)
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(lastMoment):
		}
	}
	return l.end()
}

// look is what one call of Search has found.
type look struct {
	scratch *lazyScratch

	mu     sync.Mutex
	copies map[string]Copy // by the file, and the member of an archive
	over   bool
	// unsearched is kept current, because a disk may stop responding at any point.
	unsearched []string
}

// run lists and reads what is on the machine's own disks, and then the rest: a disk of the
// network may never answer.
func (l *look) run(ctx context.Context, s *search, named, usual []area) {
	for _, all := range []bool{false, true} {
		if all {
			named, usual, s.later = nil, s.later, nil
		}
		listing, cancel := halfOf(ctx)
		s.list(listing, named, all)
		s.sniffListed(listing)
		s.list(listing, usual, all)
		files := s.take(listing)
		cancel()
		markOpen(ctx, s.Root, files)
		unread := slices.DeleteFunc(l.announce(files), func(f *found) bool { return f.Kind != Data && slices.Contains(s.Known, f.Stamp()) })
		l.setUnsearched(s.listUnsearched())
		l.read(ctx, unread)
		l.addBeside()
	}
}

func (l *look) setUnsearched(dirs []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unsearched = dirs
}

// addBeside says what was saved with the snapshots.
func (l *look) addBeside() {
	l.mu.Lock()
	copies := slices.Collect(maps.Values(l.copies))
	l.mu.Unlock()
	found := besides(copies) // a folder may take long to answer
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, c := range l.copies {
		if b, ok := found[c.Path]; ok && !l.over {
			c.Beside = b
			l.copies[id] = c
		}
	}
}

// halfOf gives half of the time that is left.
func halfOf(ctx context.Context) (context.Context, context.CancelFunc) {
	end, _ := ctx.Deadline()
	return context.WithTimeout(ctx, time.Until(end)/2)
}

// announce adds files to the result, and returns those that have to be read.
func (l *look) announce(files []*found) (unread []*found) {
	for _, f := range files {
		if prepared.MatchString(f.Path) {
			continue
		}
		if f.Condition == Unread {
			f.markTemporary()
		}
		if l.tell(f) && f.Condition == Unread {
			unread = append(unread, f)
		}
	}
	return unread
}

// read reads files in their order. etcd serves beside it, so half of the processors are left alone.
func (l *look) read(ctx context.Context, unread []*found) {
	next := make(chan *found)
	var readers sync.WaitGroup
	for range max(1, runtime.NumCPU()/2) {
		readers.Go(func() {
			for f := range next {
				if ctx.Err() == nil {
					l.readOne(ctx, f)
				}
			}
		})
	}
	for _, f := range unread {
		next <- f
	}
	close(next)
	readers.Wait()
}

// prepared is what a restore of ours has put beside a member's data, which is nobody's data until it is renamed.
var prepared = regexp.MustCompile(`novatui-\d{8}-\d{6}\.new(/|$)`)

// tell takes what is known of a file. The same file may be found again on a later round.
func (l *look) tell(f *found) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if known, ok := l.copies[f.id]; ok && known.Path != f.Path {
		return false
	}
	if !l.over {
		l.copies[f.id] = f.Copy
	}
	return true
}

// replace puts the databases in a file in the place of what was known of it.
func (l *look) replace(f *found, databases []Copy) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.over {
		return
	}
	delete(l.copies, f.id)
	for i, c := range databases {
		c.Owner, c.Mode, c.Doubt = f.Owner, f.Mode, f.Doubt
		if c.Packing == Plain {
			c.ContentBytes = 0
		}
		id := f.id
		if i > 0 {
			id += "#" + c.Member
		}
		l.copies[id] = c
	}
}

// readOne reads a file, and tells what is in it.
func (l *look) readOne(ctx context.Context, f *found) {
	databases, err := l.readFile(ctx, f)
	switch _, statErr := os.Lstat(f.Path); {
	case errors.Is(statErr, fs.ErrNotExist):
		l.replace(f, nil)
	case err == nil:
		l.replace(f, databases)
	case ctx.Err() == nil && !errors.Is(err, errClosed): // otherwise it stays unread
		if f.Error = err.Error(); errors.Is(err, errChanging) {
			f.Condition = Growing
		}
		l.tell(f)
	}
}

func (l *look) readFile(ctx context.Context, f *found) ([]Copy, error) {
	if !f.seen && !f.sniff(ctx) {
		return nil, ctx.Err()
	}
	file, err := f.open()
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	b := &backup{file: file, info: f.first, path: f.Path, kind: f.Kind, scratch: l.scratch}
	if f.Kind == Data { // it may have grown since it was found
		if b.info, err = file.Stat(); err != nil {
			return nil, fmt.Errorf("opening a database: %w", err)
		}
	}
	return b.list(ctx, false)
}

// end gives what was found, and deletes what was unpacked. Nothing is taken any more.
func (l *look) end() Findings {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.over = true
	l.scratch.close()
	var all []Copy
	for _, c := range l.copies {
		all = append(all, c)
	}
	slices.SortFunc(all, newestFirst)
	return Findings{Copies: all, Unsearched: l.unsearched}
}
