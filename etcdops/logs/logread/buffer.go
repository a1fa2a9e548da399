package logread

import (
	"bytes"
	"hash/maphash"
	"slices"
	"strings"
	"sync"

	"github.com/novatui/novatui/etcdops/logs/etcdlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/etcdops/logs/logsource"
	"github.com/novatui/novatui/etcdops/nodeops"
)

// Bounds of what is kept of a source, however long it is.
const (
	maxRecords = 4096
	maxBytes   = 8 << 20
	keepFirst  = 256 // lines at the start, which name the member and the platform
	keepLast   = 768 // lines at the end
	keepAlike  = 8   // newest lines of one kind between two successes, besides the first
)

// record is a line that is not yet parsed.
type record struct {
	text          []byte
	line          logsource.Line
	number, count int
	kind          uint64
	isSuccess     bool
}

// buffer keeps the lines of a log. Once they are many, it leaves out those in the middle of a series of their kind.
type buffer struct {
	records []record
	bytes   int
	seen    map[uint64]series
}

// series counts the lines of one kind between two successes.
type series struct{ total, passed, dropped int }

// landmarks are words of lines that matter although no rule has them.
var landmarks = []string{
	"running: ", "etcd version:", "starting an etcd server", "starting ", "started ", "stopping ", "stopped ", "exited", "name = ",
	`level":"warn`, `level":"error`, `level":"fatal`, `level":"panic`, `level\":\"error`, `level\":\"fatal`, `level\":\"panic`,
	"level=error", "level=fatal", " e | ", " c | ", "panic: ", "fatal error: ", "error:", "initial-cluster", "voters=(", "defragment",
}

// vocabulary tells lines apart by the words that the rules and the reader look for.
type vocabulary struct {
	etcd, kube *logrules.Scanner
	successes  logrules.Literals
	seed       maphash.Seed
}

var loadVocabulary = sync.OnceValue(func() *vocabulary {
	phrases := logrules.For(logrules.Successes).Phrases()
	ofEtcd, others := logrules.For(logrules.Etcd), logrules.For(logrules.Kubernetes)
	v := &vocabulary{
		etcd: logrules.NewScanner(slices.Concat(landmarks, phrases, ofEtcd.Keywords(logsource.Etcd), others.Keywords(logsource.Etcd))),
		kube: logrules.NewScanner(others.Phrases()), seed: maphash.MakeSeed(),
	}
	v.successes = v.etcd.Set(phrases...)
	return v
})

// findKind returns what lines have in common that say the same of the same subject.
func findKind(text []byte, l logsource.Line) (kind uint64, isSuccess bool) {
	v := loadVocabulary()
	var key struct {
		etcd, kube     logrules.Literals
		by, of         logsource.Speaker
		host           string
		member, peer   uint64
		level, isFatal bool
	}
	key.by, key.of, key.host = l.Speaker, l.Subject, l.Host
	if v.etcd.Scan(text, &key.etcd) {
		key.member, key.peer = hashID(text, `local-member-id`), hashID(text, `peer-id`)^hashID(text, ` peer `)
	}
	if l.Speaker != logsource.Etcd {
		v.kube.Scan(text, &key.kube)
		key.level, key.isFatal = strings.HasPrefix(l.Message, "I"), logsource.IsFatal(l.Message)
	}
	return maphash.Comparable(v.seed, key), key.etcd.Meets(&v.successes)
}

// hashID returns the hash of the ID that follows a key.
func hashID(text []byte, key string) uint64 {
	_, rest, _ := bytes.Cut(text, []byte(key))
	rest = bytes.TrimLeft(rest, `\":`)
	return maphash.Bytes(loadVocabulary().seed, rest[:len(rest)-len(bytes.TrimLeft(rest, "0123456789abcdef"))])
}

func (b *buffer) add(number int, text []byte, l logsource.Line) {
	if len(b.records) == maxRecords || b.bytes > maxBytes {
		b.compact()
	}
	b.records = slices.Grow(b.records, 1)[:len(b.records)+1]
	r := &b.records[len(b.records)-1] // It has the memory of a line that was left out.
	r.text, r.line, r.number, r.count = append(r.text[:0], text...), l, number, 1
	r.kind, r.isSuccess = findKind(text, l)
	b.bytes += len(text)
}

// compact folds the lines between the start and the end. If they are too varied for that, some go.
func (b *buffer) compact() {
	if b.seen == nil {
		b.seen = map[uint64]series{}
	}
	begin := min(keepFirst, len(b.records)/16)
	end := len(b.records) - min(keepLast, len(b.records)/4)
	from := begin
	for i := begin; i <= end; i++ {
		if i == end || b.records[i].isSuccess {
			b.fold(b.records[from:i])
			from = i + 1
		}
	}
	size := b.evict(begin)
	n := 0
	for i := range b.records {
		if r := &b.records[i]; r.count > 0 {
			b.records[n], *r = *r, b.records[n]
			n++
		} else if r.line = (logsource.Line{}); cap(r.text) > maxBytes/maxRecords {
			r.text = nil
		}
	}
	b.records, b.bytes = b.records[:n], size
}

// evict leaves out the oldest lines until there is room, those first of whose kind a newer one stays. It returns the
// size of the rest.
func (b *buffer) evict(from int) (size int) {
	clear(b.seen)
	kept := 0
	for i, r := range slices.Backward(b.records) {
		eighths := 4
		if _, isRepeated := b.seen[r.kind]; !isRepeated {
			eighths = 6
		}
		if r.count == 0 || i >= from && (kept >= maxRecords*eighths/8 || size >= maxBytes*eighths/8) {
			b.records[i].count = 0
			continue
		}
		b.seen[r.kind], kept, size = series{}, kept+1, size+len(r.text)
	}
	return size
}

// fold keeps the first and the newest lines of each kind. The count of the others goes to the next one that is kept.
func (b *buffer) fold(records []record) {
	if len(records) <= keepAlike {
		return
	}
	clear(b.seen)
	for _, r := range records {
		b.seen[r.kind] = series{total: b.seen[r.kind].total + 1}
	}
	for i := range records {
		r := &records[i]
		s := b.seen[r.kind]
		if s.passed++; s.passed > 1 && s.passed <= s.total-keepAlike {
			s.dropped, r.count = s.dropped+r.count, 0
		} else {
			s.dropped, r.count = 0, r.count+s.dropped
		}
		b.seen[r.kind] = s
	}
}

// listEntries parses the lines that were kept.
func (b *buffer) listEntries(file string) (entries []*Entry) {
	if len(b.records) > maxRecords/2 {
		b.compact()
	}
	commands := 0
	for _, r := range b.records {
		if r.line.Speaker == logsource.Shell {
			commands++
		}
		for text := range strings.Lines(etcdlog.Carried(string(r.text))) {
			e := &Entry{Line: r.line, Text: strings.TrimRight(text, "\r\n"), File: file, Number: r.number, Count: r.count, command: commands}
			if e.Message == "" {
				e.Host, _, e.Message = etcdlog.SplitPrefix(e.Text)
			}
			e.Parsed = etcdlog.Parse(nodeops.LogLine{N: r.number, Text: e.Text})
			e.Time, e.isTimed = readTime(e)
			e.classify()
			entries = append(entries, e)
		}
	}
	return entries
}
