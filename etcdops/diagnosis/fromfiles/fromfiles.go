// Package fromfiles diagnoses a cluster from copies of its data directories and logs. It sorts the files by member, and
// leaves their meaning to explain, history, raftlog and lineage.
package fromfiles

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/data/collected"
	"github.com/novatui/novatui/etcdops/diagnosis/explain"
	"github.com/novatui/novatui/etcdops/logs/logrules"
)

// Diagnosis is what the files show.
type Diagnosis struct {
	// AsOf is the latest time in the files. If they contain none, it is that of their last change, and ByFileTime is set.
	AsOf       time.Time
	ByFileTime bool
	Headline   msg.Msg
	// Members include those that the files only mention, and each database that is of no known member.
	Members []*Member
	// Histories begin with the one that lineage takes for the current one.
	Histories []History
	// Current are the causes that hold at the end of the files, the most important one first.
	Current []CauseGroup
	// Earlier are the faults that are over.
	Earlier []CauseGroup
	// Etcdctl names the files with its output, and OtherLogs those with the logs of other programs than etcd.
	Etcdctl, OtherLogs []string
	Unknown, Skipped   []msg.Msg
	// Recover says how to get a snapshot from the data, if there is any.
	Recover msg.Msg
}

// Member is what was read for one member. A zero value is unknown.
type Member struct {
	Name, ID, ClusterID, Version string
	Data                         *Data
	// Logs are oldest first.
	Logs   []string
	LogEnd time.Time
	Health *Health
	Status *Status

	logs    []*logFile
	learner bool
	urls    []string
}

// IsUnmatched reports whether m is only data, which may be that of another listed member. The WAL alone has the member ID.
func (m *Member) IsUnmatched() bool { return m.Data != nil && m.ID == "" }

// CauseGroup is a cause, followed by those that the same files show with it. Only the first has a fix.
type CauseGroup struct {
	// Members is empty for a cause of the entire cluster.
	Members []string
	Causes  []etcdops.Cause
	Remedy  logrules.Remedy
	// Unexplained are fatal lines that no cause accounts for.
	Unexplained []etcdops.Evidence
	// Episode is set for a fault that is over.
	Episode explain.Episode
}

// reader holds what is known while the files are read.
type reader struct {
	Diagnosis
	tools    toolOutputs
	others   []otherLog
	modified time.Time
	// unalarmed is the freshest database, if it has no alarm.
	unalarmed *Data
}

// maxMembers and maxSkipped bound the lists that untrusted files can fill.
const maxMembers, maxSkipped = 64, 30

// Diagnose reads the files of a set. If none is about etcd, the error is a msg.Error.
func Diagnose(ctx context.Context, set collected.Set) (Diagnosis, error) {
	r := &reader{Diagnosis: Diagnosis{Skipped: slices.Clone(set.Skipped)}}
	r.readDataDirs(ctx, set.DataDirs)
	logs := r.sortOthers(ctx, set.Others)
	r.addListedMembers()
	r.assignLogs(logs)
	r.nameMembers()
	r.judgeData(set)
	for _, m := range r.Members {
		r.judgeLogs(m)
	}
	r.addOthers(len(logs) > 0)
	r.judgeTools()
	if err := ctx.Err(); err != nil {
		return Diagnosis{}, fmt.Errorf("reading the files: %w", err)
	}
	if len(r.Members) == 0 && len(r.Etcdctl) == 0 && len(r.OtherLogs) == 0 {
		why := msg.M("files.nothing")
		for _, skipped := range r.Skipped {
			why = msg.M("backup.lines", "first", why, "second", skipped)
		}
		return Diagnosis{}, msg.Error{Msg: why}
	}
	if r.AsOf.IsZero() {
		r.AsOf, r.ByFileTime = r.modified, true
	}
	slices.SortStableFunc(r.Current, func(a, b CauseGroup) int { return slices.Compare(a.rank(), b.rank()) })
	r.Earlier = slices.DeleteFunc(r.Earlier, func(old CauseGroup) bool { return slices.ContainsFunc(r.Current, old.hasSameCause) })
	r.Headline = r.chooseHeadline()
	r.listUnknown()
	return r.Diagnosis, nil
}

func (r *reader) noteFailure(name string, err error) {
	if err != nil && len(r.Skipped) < maxSkipped {
		r.Skipped = append(r.Skipped, collected.ExplainFailure(name, err))
	}
}

func advanceTime(t *time.Time, to time.Time) {
	if to.After(*t) {
		*t = to
	}
}

// ensureMember returns the first member that matches, or adds one.
func (r *reader) ensureMember(matches func(*Member) bool) *Member {
	if i := slices.IndexFunc(r.Members, matches); i >= 0 {
		return r.Members[i]
	}
	m := new(Member)
	r.Members = append(r.Members, m)
	return m
}

// nameMembers gives each member a name of its own: two copies of one data directory have the same.
func (r *reader) nameMembers() {
	count := map[string]int{}
	for _, m := range r.Members {
		count[m.Name]++
	}
	for _, m := range r.Members {
		source := m.ID
		if m.Data != nil {
			source = m.Data.Path
		} else if len(m.Logs) > 0 {
			source = m.Logs[len(m.Logs)-1]
		}
		if m.Name == "" {
			m.Name = source
		} else if count[m.Name] > 1 {
			m.Name += " (" + source + ")"
		}
	}
	slices.SortStableFunc(r.Members, func(a, b *Member) int { return cmp.Compare(a.Name, b.Name) })
}

func (r *reader) listNames(matches func(*Member) bool) (names []string) {
	for _, m := range r.Members {
		if matches(m) {
			names = append(names, m.Name)
		}
	}
	return names
}

// IsSymptom reports whether the group shows what fails and not why, as a member's complaints about its peers do.
func (g CauseGroup) IsSymptom() bool {
	return g.Causes[0].Symptom || slices.Contains([]string{"peer-down", "quorum-lost", "unknown"}, g.Causes[0].ID)
}

func (g CauseGroup) rank() []int {
	c, order := g.Causes[0], 0
	switch {
	case g.IsSymptom() && (c.ID == "peer-down" || c.ID == "quorum-lost" || c.ID == "slow-disk"):
		order = 3
	case c.ID == "slow-disk", c.ID == "network-partition": // Working members log these beside one that has exited.
		order = 2
	case g.IsSymptom():
		order = 1
	}
	return []int{order, -c.Confidence.Weight(), logrules.Known().Rank(c.ID)}
}

func (g CauseGroup) hasSameCause(other CauseGroup) bool {
	return g.Causes[0].ID == other.Causes[0].ID && g.Causes[0].Title.ID == other.Causes[0].Title.ID
}

// addGroup joins groups of one cause, unless they are of different members and need different fixes.
func addGroup(list []CauseGroup, g CauseGroup) []CauseGroup {
	for i, old := range list {
		isNew := len(g.Members) > 0 && len(old.Members) > 0 && !slices.Contains(old.Members, g.Members[0])
		if !old.hasSameCause(g) || isNew && old.Remedy != g.Remedy {
			continue
		}
		if isNew {
			list[i].Members = append(list[i].Members, g.Members...)
		}
		head, added := &list[i].Causes[0], g.Causes[0]
		head.Evidence = append(head.Evidence, added.Evidence[:min(1, len(added.Evidence))]...)
		list[i].Unexplained = append(list[i].Unexplained, g.Unexplained...)
		if !isNew && added.Confidence.Weight() > head.Confidence.Weight() {
			added.Evidence = head.Evidence
			*head, list[i].Remedy = added, g.Remedy
		}
		return list
	}
	return append(list, g)
}

func (r *reader) chooseHeadline() msg.Msg {
	if len(r.Current) > 0 {
		f := r.Current[0]
		lead := f.Causes[0]
		return msg.M("files.headline", "symptom", f.IsSymptom(), "possible", lead.Confidence == etcdops.Possible, "title", lead.Title, "members", f.Members)
	}
	if names := r.listNames(func(m *Member) bool { return m.Health != nil && !m.Health.Healthy }); len(names) > 0 {
		return msg.M("files.headline.unhealthy", "members", names)
	}
	if names := r.listNames(func(m *Member) bool { return m.Data != nil && m.Data.IsEmpty }); len(names) > 0 {
		return msg.M("files.headline.empty", "members", names)
	}
	return msg.M("files.headline.none", "earlier", len(r.Earlier) > 0)
}

func (r *reader) listUnknown() {
	list := []msg.Msg{msg.M("files.unknown.now")}
	hasLogs := slices.ContainsFunc(r.Members, func(m *Member) bool { return len(m.Logs) > 0 })
	for _, gap := range []struct {
		id      string
		matches func(*Member) bool
	}{
		{"log", func(m *Member) bool { return len(m.Logs) == 0 && (!hasLogs || !m.IsUnmatched()) }},
		{"data", func(m *Member) bool { return m.Data == nil }},
		{"database", func(m *Member) bool { return m.Data != nil && m.Data.Database == nil }},
		{"wal", func(m *Member) bool { return m.Data != nil && m.Data.WAL == nil }},
		{"wal-end", func(m *Member) bool { return m.Data != nil && m.Data.mayLackEnd() }},
		{"mixed", func(m *Member) bool { return len(m.logs) > 0 && m.logs[0].IsMixed }},
	} {
		names := r.listNames(func(m *Member) bool { return gap.matches(m) && (m.Data == nil || !m.Data.IsSnapshot) })
		if len(names) > 0 {
			list = append(list, msg.M("files.unknown."+gap.id, "members", names))
		}
	}
	if len(r.tools.members) == 0 {
		list = append(list, msg.M("files.unknown.members"))
	}
	r.Unknown = list
}
