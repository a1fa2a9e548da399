package fromfiles

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/backupfile"
	"github.com/novatui/novatui/etcdops/data/boltformat"
	"github.com/novatui/novatui/etcdops/data/boltpages"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/etcdops/data/raftlog"
	"github.com/novatui/novatui/etcdops/logs/logrules"
	"github.com/novatui/novatui/internal/text/untrusted"
)

// Data is a data directory, or as much of one as was read.
type Data struct {
	Path     string
	Database *etcddb.Copy
	WAL      *raftlog.WAL
	// IsSnapshot marks a database that is in no data directory, and may be of any age.
	IsSnapshot bool
	// IsEmpty marks the database that etcd leaves when its first start fails, which has no bucket for keys.
	IsEmpty bool
	Alarms  []string

	files   collected.DataDir
	members []listedMember
	// history counts from 1.
	history int
}

// History is one raft log. A restore or a new bootstrap begins another.
type History struct {
	Members []string `json:"members"`
	// Newest are those whose WAL has the last entry.
	Newest []string `json:"newest"`
	Term   uint64   `json:"raft_term"`
	Index  uint64   `json:"raft_index"`
}

// sourceDisk is what a live diagnosis calls this evidence too.
const sourceDisk etcdops.EvidenceSource = "disk"

func formatID(id uint64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatUint(id, 16)
}

// IsIntact reports whether the database was read to its end, so that its numbers count.
func (d *Data) IsIntact() bool { return d.Database != nil && d.Database.Condition == etcddb.Whole }

func (d *Data) mayLackEnd() bool {
	return d.WAL != nil && (d.WAL.EndLost || d.IsIntact() && d.Database.Applied > max(d.WAL.End().Index, d.WAL.Commit))
}

func (r *reader) readDataDirs(ctx context.Context, dirs []collected.DataDir) {
	for _, dir := range dirs {
		d := &Data{Path: dir.Name, files: dir, IsSnapshot: dir.Name == dir.Database.Name}
		m := &Member{Data: d}
		if dir.Database.Path != "" && !dir.Database.Partial {
			r.noteFailure(dir.Database.Name, d.readDatabase(ctx))
		}
		if len(dir.WALs) > 0 && !slices.ContainsFunc(dir.WALs, func(f collected.File) bool { return f.Partial }) {
			var err error
			d.WAL, err = raftlog.Scan(ctx, dir.Name, dir.WALDir())
			r.noteFailure(dir.Name, err)
		}
		if d.WAL != nil {
			m.ID, m.ClusterID = formatID(d.WAL.MemberID), formatID(d.WAL.ClusterID)
			advanceTime(&r.modified, dir.WALs[len(dir.WALs)-1].Modified)
		}
		if d.IsIntact() {
			advanceTime(&r.AsOf, d.Database.Kubernetes.AsOf)
		}
		if d.Database != nil || d.WAL != nil {
			advanceTime(&r.modified, dir.Database.Modified)
			r.Members = append(r.Members, m)
		}
	}
	r.groupHistories()
	// The first data directory of a member gets its logs, and the first intact one of all has the membership and the alarms.
	slices.SortStableFunc(r.Members, func(a, b *Member) int { return slices.Compare(b.Data.rankFreshness(), a.Data.rankFreshness()) })
}

func (d *Data) rankFreshness() []uint64 {
	var kind, index uint64
	switch {
	case d.history == 1:
		kind = 2
	case !d.IsSnapshot:
		kind = 1
	}
	if d.IsIntact() {
		index = d.Database.Applied
	} else if d.WAL != nil {
		index = d.WAL.Commit
	}
	return []uint64{kind, index}
}

// findFreshest returns the intact database that has applied the most, or nil.
func (r *reader) findFreshest() (best *Data) {
	for _, m := range r.Members {
		if d := m.Data; d != nil && d.IsIntact() && !d.IsEmpty && (best == nil || slices.Compare(d.rankFreshness(), best.rankFreshness()) > 0) {
			best = d
		}
	}
	return best
}

func (d *Data) readDatabase(ctx context.Context) error {
	file := d.files.Database
	x, err := etcddb.Inspect(ctx, os.TempDir(), file.Path)
	if err != nil {
		return err
	}
	x.Path, x.Modified = file.Name, file.Modified
	switch {
	case x.Problem == etcddb.ProblemChanging, x.Condition == etcddb.Unreadable, d.IsSnapshot && x.Problem == etcddb.ProblemNone:
		return msg.Error{Msg: x.Explain()}
	case x.Unreadable != nil && x.Unreadable.Cause == backupfile.CauseOtherBolt:
		d.IsEmpty, x.Condition, x.Error = true, etcddb.Whole, ""
	case x.Condition == etcddb.Whole && x.Problem != "" && x.Problem != etcddb.ProblemEmpty:
		x.Condition, x.Error = etcddb.Damaged, "the checksum is wrong or incomplete"
	}
	if d.Database = &x.Copy; file.Size == 0 {
		return nil
	}
	content, unmap, err := boltpages.Map(file.Path)
	if err != nil {
		return err
	}
	defer unmap()
	d.readBuckets(boltpages.New(content))
	return nil
}

// readBuckets reads the members and the alarms, which a corrupt database often still has.
func (d *Data) readBuckets(file boltpages.File) {
	file.WalkPage(file.FindRoot(), visitElements(func(bucket boltpages.Element) {
		switch name := string(bucket.Key); {
		case !bucket.IsBucket:
		case name == schema.Members.String():
			file.WalkBucket(bucket, visitElements(func(e boltpages.Element) {
				var m listedMember
				if json.Unmarshal(e.Value, &m) == nil {
					d.members = append(d.members, m)
				}
			}))
		case name == schema.Alarm.String():
			file.WalkBucket(bucket, visitElements(func(e boltpages.Element) {
				var a pb.AlarmMember
				if proto.Unmarshal(e.Key, &a) == nil && a.Alarm != pb.AlarmType_NONE && !slices.Contains(d.Alarms, a.Alarm.String()) {
					d.Alarms = append(d.Alarms, a.Alarm.String())
				}
			}))
		}
	}))
}

// visitElements returns a visitor for a tree that is meant to be small.
func visitElements(visit func(boltpages.Element)) boltpages.Visitor {
	count := 0
	return boltpages.Visitor{
		IsKey: func([]byte) bool { return count < maxMembers },
		Hole:  func(boltformat.Range) {},
		Leaf: func(leaf boltpages.Page, _ boltformat.Range) {
			for _, e := range leaf.Elements {
				if count++; count <= maxMembers {
					visit(e)
				}
			}
		},
	}
}

func (r *reader) groupHistories() {
	for {
		var rest []*raftlog.WAL
		for _, m := range r.Members {
			if m.Data.WAL != nil && m.Data.history == 0 {
				rest = append(rest, m.Data.WAL)
			}
		}
		h := lineage.Group(rest).ChooseCurrent()
		if len(h.WALs) == 0 {
			return
		}
		r.Histories = append(r.Histories, History{Term: h.Log.End.Term, Index: h.Log.End.Index})
		for _, m := range r.Members {
			if h.Includes(m.Data.WAL) {
				m.Data.history = len(r.Histories)
			}
		}
	}
}

func (r *reader) judgeData(set collected.Set) {
	r.judgeHistories()
	advice := msg.M("files.recover", "paths", quotePaths(set.Paths))
	if len(r.Histories) > 1 { // The choice is the user's.
		advice = msg.M("files.recover.chosen")
	}
	// An old backup beside the members' own files says nothing about them.
	onlySnapshots := len(r.Etcdctl) == 0 && !slices.ContainsFunc(r.Members, func(m *Member) bool {
		return len(m.Logs) > 0 || m.Data != nil && !m.Data.IsSnapshot
	})
	for _, m := range r.Members {
		if m.Data != nil {
			r.Recover = advice
			if onlySnapshots || !m.Data.IsSnapshot {
				r.judgeFiles(m, set)
			}
		}
	}
	if d := r.findFreshest(); d != nil && (onlySnapshots || !d.IsSnapshot) {
		r.addAlarms(d.Alarms, sourceDisk, d.Database.Path)
		if len(d.Alarms) == 0 {
			r.unalarmed = d
		}
	}
}

func quotePaths(paths []string) string {
	var words []string
	for _, path := range paths {
		if strings.HasPrefix(path, "-") {
			path = "./" + path
		}
		words = append(words, untrusted.Quote(path))
	}
	return strings.Join(words, " ")
}

// judgeFiles is never certain: copying the files of a running member can corrupt them.
func (r *reader) judgeFiles(m *Member, set collected.Set) {
	add := func(id, file, text string) {
		c := describeCause(id, etcdops.Likely, etcdops.Evidence{Source: sourceDisk, File: file, Text: untrusted.OneLine(text)})
		c.Why, c.Do = msg.M("files.why."+id), append([]msg.Msg{msg.M("files.do.copy-again")}, r.adviseByQuorum()...)
		if m.Data.IsSnapshot {
			c.Do, c.DoNot = nil, nil
		}
		r.Current = addGroup(r.Current, CauseGroup{Members: []string{m.Name}, Causes: []etcdops.Cause{c}, Remedy: logrules.UnsafeToAct})
	}
	d := m.Data
	if d.Database != nil && !d.IsIntact() {
		add("db-corrupt", d.Database.Path, d.Database.Error)
	}
	if index := d.findMissingSnapshot(set); index > 0 {
		add("snap-missing", d.Database.Path, fmt.Sprintf("applied index %d, raft snapshot at index %d", d.Database.Applied, index))
	}
	if d.WAL != nil && d.WAL.Corrupt > 0 {
		add("wal-corrupt", filepath.Dir(d.files.WALs[0].Name), fmt.Sprintf("unreadable places: %d, last readable index: %d", d.WAL.Corrupt, d.WAL.End().Index))
	}
}

// findMissingSnapshot returns the index of the INDEX.snap.db that etcd would not find at its start, or 0.
func (d *Data) findMissingSnapshot(set collected.Set) (newest uint64) {
	if !d.IsIntact() || d.WAL == nil {
		return 0
	}
	for _, snap := range d.files.Snaps {
		var term, index uint64
		if _, err := fmt.Sscanf(filepath.Base(snap.Name), "%x-%x.snap", &term, &index); err == nil && index <= d.WAL.Commit {
			newest = max(newest, index)
		}
	}
	received := filepath.Join(filepath.Dir(d.Database.Path), fmt.Sprintf("%016x.snap.db", newest))
	if newest <= d.Database.Applied || slices.ContainsFunc(set.DataDirs, func(dir collected.DataDir) bool { return dir.Name == received }) {
		return 0
	}
	return newest
}

func (r *reader) judgeHistories() {
	var evidence []etcdops.Evidence
	for _, m := range r.Members {
		if m.Data == nil || m.Data.history == 0 {
			continue
		}
		h, end := &r.Histories[m.Data.history-1], m.Data.WAL.End()
		if h.Members = append(h.Members, m.Name); end == (raftlog.EntryID{Term: h.Term, Index: h.Index}) {
			h.Newest = append(h.Newest, m.Name)
		}
		evidence = append(evidence, etcdops.Evidence{Source: sourceDisk, File: m.Data.Path, Text: fmt.Sprintf(
			"history %d, cluster %s, term %d, index %d", m.Data.history, m.ClusterID, end.Term, end.Index)})
	}
	if len(r.Histories) > 1 { // One may be from before a restore, so it need not be a fault.
		c := etcdops.Cause{
			ID: "data-parted", Confidence: etcdops.Possible, Evidence: evidence,
			Title: msg.M("files.histories.title"), Why: msg.M("files.histories.why"),
			Do: []msg.Msg{msg.M("files.histories.do")}, DoNot: []msg.Msg{msg.M("diagnosis.dont.destroy-on-suspicion")},
		}
		r.Current = append(r.Current, CauseGroup{Causes: []etcdops.Cause{c}, Remedy: logrules.UnsafeToAct})
	}
}

func describeCause(id string, confidence etcdops.Confidence, evidence etcdops.Evidence) etcdops.Cause {
	names := func(string) []any {
		return []any{"node", msg.M("explain.this-node"), "member", msg.M("explain.this-member"), "detail", ""}
	}
	c := logrules.Known().Causes[id].Describe("", names)
	c.Confidence, c.Evidence = confidence, []etcdops.Evidence{evidence}
	return c
}
