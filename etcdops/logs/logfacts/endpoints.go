package logfacts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/novatui/novatui/internal/text/lazyregexp"
)

// Status is a row of endpoint status. What its form lacks is zero.
type Status struct {
	ID, Cluster                    string
	Bytes                          int64
	IsLeader                       bool
	Term, Index, Applied, Revision int64
	At                             int
}

// Health is the result of a health check. Endpoint is empty if the line names only the member.
type Health struct {
	Endpoint  string
	IsHealthy bool
	// IsCheck is false where another request has failed, so that it is no part of a count of the members.
	IsCheck bool
	At      int
}

// Hash is a row of endpoint hashkv. Revision is empty if the form lacks it.
type Hash struct {
	Endpoint, Value, Revision string
	At                        int
}

// Revision is the one at which a member has answered.
type Revision struct {
	Value int64
	At    int
}

var (
	statusRow    = lazyregexp.MustParse(`:\d+ *[|│,] *([0-9a-f]{13,16}) *[|│,](.*)`)
	statusJSON   = lazyregexp.MustParse(`"cluster_id": ?(\d{1,20}), ?"member_id": ?(\d{1,20}), ?"revision": ?(\d{1,19})([^{]*"raftIndex"[^{]*)?`)
	numberJSON   = lazyregexp.MustParse(`"(\w+)": ?(\d{1,20})`)
	revisionLine = lazyregexp.MustParse(`^"Revision" ?: (\d{1,19})`)

	healthLine  = lazyregexp.MustParse(`^(\S+) is (healthy|unhealthy): |^member [0-9a-f]+ is (healthy|unhealthy|unreachable)(?:: got healthy result from (\S+))?`)
	healthRow   = lazyregexp.MustParse(`^\W*(\S+:\d+) *\| *(true|false)`)
	failedQuery = lazyregexp.MustParse(`endpoint (\S+) exceeded|status of endpoint (\S+)|health of member \w+ on (\S+:\d+)`)

	hashRow  = lazyregexp.MustParse(`^\s*[|│]\s*(\S+:\d+)\s*[|│]\s*(\d+)\s*[|│](?:\s*(\d+)\s*[|│])?\s*$|^(\S+:\d+), (\d{4,})(?:, (\d+))?\s*$`)
	hashJSON = lazyregexp.MustParse(`"Endpoint":\s?"([^"]+)","HashKV":\{"header":\{[^}]*?"revision":(\d+)[^}]*\},"hash":(\d+)(?:,"compact_revision":-?\d+)?(?:,"hash_revision":(\d+))?`)
)

var sizeUnits = map[string]float64{"B": 1, "kB": 1e3, "MB": 1e6, "GB": 1e9}

func parseNumber(text string) int64 {
	n, _ := strconv.ParseInt(text, 10, 64) // What is no number is unknown.
	return n
}

func (f *Facts) readStatuses(l line) {
	list := func(s Status) {
		isNew := len(f.Statuses) > 0 && !slices.ContainsFunc(f.Statuses[len(f.Statuses)-1], func(o Status) bool { return o.ID == s.ID })
		f.Statuses, f.lastStatus = addRow(f.Statuses, s, isNew && l.at-f.lastStatus <= 1), l.at
	}
	if m := match(l.message, "B", statusRow()); m != nil {
		list(parseStatusRow(m[1], m[2], l.at))
	}
	for _, m := range matchAll(l.message, `"member_id"`, statusJSON()) {
		f.Revisions = add(f.Revisions, Revision{parseNumber(m[3]), l.at})
		fields := map[string]string{}
		for _, field := range matchAll(m[4], ":", numberJSON()) {
			fields[field[1]] = field[2]
		}
		if len(fields) > 0 {
			list(Status{
				ID: formatID(m[2]), Cluster: m[1], Bytes: parseNumber(fields["dbSize"]), IsLeader: fields["leader"] == m[2], Term: parseNumber(fields["raftTerm"]),
				Index: parseNumber(fields["raftIndex"]), Applied: parseNumber(fields["raftAppliedIndex"]), Revision: parseNumber(m[3]), At: l.at,
			})
		}
	}
	if m := match(l.message, `"Revision"`, revisionLine()); m != nil {
		f.Revisions = add(f.Revisions, Revision{parseNumber(m[1]), l.at})
	}
}

// parseStatusRow goes by the types of the cells, because each version of etcdctl has other columns.
func parseStatusRow(id, cells string, at int) Status {
	s, hasRole := Status{ID: id, At: at}, false
	counters := []*int64{&s.Term, &s.Index, &s.Applied}
	for cell := range strings.FieldsFuncSeq(cells, func(r rune) bool { return r == '|' || r == '│' || r == ',' }) {
		cell = strings.TrimSpace(cell)
		number, unit, _ := strings.Cut(cell, " ")
		switch size, err := strconv.ParseFloat(number, 64); {
		case err == nil && sizeUnits[unit] > 0 && s.Bytes == 0:
			s.Bytes = int64(size * sizeUnits[unit])
		case !hasRole && (cell == "true" || cell == "false"):
			s.IsLeader, hasRole = cell == "true", true
		case hasRole && parseNumber(cell) > 0 && len(counters) > 0:
			*counters[0], counters = parseNumber(cell), counters[1:]
		}
	}
	return s
}

func (f *Facts) readHealth(l line) {
	if m := match(l.message, " is ", healthLine()); m != nil {
		f.Health = add(f.Health, Health{m[1] + m[4], m[2]+m[3] == "healthy", true, l.at})
	} else if m := match(l.message, "|", healthRow()); m != nil {
		f.Health = add(f.Health, Health{m[1], m[2] == "true", true, l.at})
	} else if m := cmp.Or(findGroup(match(l.message, "endpoint ", failedQuery())), findGroup(match(l.message, "health of", failedQuery()))); m != "" {
		f.Health = add(f.Health, Health{Endpoint: m, At: l.at})
	}
	if m := match(l.message[:min(len(l.message), 200)], ":", hashRow()); m != nil {
		f.Hashes = add(f.Hashes, Hash{m[1] + m[4], m[2] + m[5], m[3] + m[6], l.at})
	}
	for _, m := range matchAll(l.message, "HashKV", hashJSON()) {
		f.Hashes = add(f.Hashes, Hash{m[1], m[3], cmp.Or(m[4], m[2]), l.at}) // 3.4 and 3.5 name only the current revision.
	}
}

// Objects is how many objects a resource has.
type Objects struct {
	Resource string
	Count    float64
}

var objectMetric = lazyregexp.MustParse(`^(?:apiserver_storage_objects|apiserver_resource_objects|etcd_object_counts)\{[^}]*resource="([\w.-]{1,200})"[^}]*\} (\S+)`)

func (f *Facts) readObjects(l line) {
	if m := match(l.message, "_object", objectMetric()); m != nil {
		if count, err := strconv.ParseFloat(m[2], 64); err == nil && count > f.MostObjects.Count && count < 1e12 {
			f.MostObjects = Objects{m[1], count}
		}
	}
}
