package past

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

type lossKind string

const (
	lossNone    lossKind = "none"
	lossKnown   lossKind = "known"
	lossAtMost  lossKind = "at-most"
	lossUnknown lossKind = "unknown"
)

var lossKinds = []lossKind{lossNone, lossKnown, lossAtMost, lossUnknown}

// statement is the field loss of a plan or a report.
type statement struct {
	Kind  lossKind `json:"kind"`
	After int64    `json:"after_revision"`
	Until int64    `json:"until_revision"`
	// Since is the bound where After is missing.
	Since time.Time `json:"after"`
}

func (s statement) String() string {
	if s.Kind == lossNone || s.Kind == lossUnknown {
		return string(s.Kind)
	}
	if s.isByTime() {
		return fmt.Sprintf("%s (after %s)", s.Kind, s.Since.Format(time.TimeOnly))
	}
	return fmt.Sprintf("%s (after %d, until %d)", s.Kind, s.After, s.Until)
}

func (s statement) isByTime() bool { return s.Kind == lossAtMost && s.After == 0 && !s.Since.IsZero() }

// covers reports whether the statement allows the loss of a write.
func (s statement) covers(v version) bool {
	if s.isByTime() {
		return v.recorded.After(s.Since)
	}
	return s.Kind == lossUnknown || s.Kind != lossNone && v.revision > s.After && (s.Until == 0 || v.revision <= s.Until)
}

// listLost returns the acknowledged writes to a key that a read lacks. Without ok, the read is none of the key's versions.
func (l *ledger) listLost(key string, read version) (lost []version, ok bool) {
	versions := l.listVersions(key)
	i := findLast(versions, read)
	return slices.DeleteFunc(versions[i+1:], func(v version) bool { return v.unacknowledged }), i >= 0
}

// countDiffering returns the number of keys that are not as they were last acknowledged.
func (l *ledger) countDiffering(read contents) (n int) {
	for _, key := range l.listKeys(read) {
		if lost, ok := l.listLost(key, read[key]); !ok || len(lost) > 0 {
			n++
		}
	}
	return n
}

// judgeStatement returns how a statement is false, one line for each key.
func (l *ledger) judgeStatement(s statement, read contents) (wrong []string) {
	switch {
	case !slices.Contains(lossKinds, s.Kind):
		return []string{fmt.Sprintf("%q is no kind of loss", s.Kind)}
	case s.Kind == lossUnknown:
		return nil
	case s.Kind == lossKnown && (s.Until <= s.After || s.Until > l.end):
		wrong = append(wrong, fmt.Sprintf("there is no such range: the last revision was %d", l.end))
	}
	for _, key := range l.listKeys(read) {
		if why := l.judgeKey(s, key, read[key]); why != "" {
			wrong = append(wrong, key+": "+why)
		}
	}
	return wrong
}

func (l *ledger) judgeKey(s statement, key string, read version) string {
	lost, ok := l.listLost(key, read)
	uncovered := slices.IndexFunc(lost, func(v version) bool { return !s.covers(v) })
	switch {
	case (!ok || uncovered >= 0) && l.isOfDiscardedBackup(s, key, read):
		return ""
	case !ok:
		return fmt.Sprintf("its value at revision %d was not written in this history", read.revision)
	case uncovered >= 0:
		return fmt.Sprintf("the write at revision %d is lost", lost[uncovered].revision)
	case s.Kind == lossKnown && l.findNewest(key).revision <= s.Until && !l.findAt(key, s.After).matches(read):
		return "a write that is stated as lost is there"
	}
	return ""
}

// isOfDiscardedBackup reports whether a read is explained by a backup from a history that an earlier restore has
// discarded. That overwrites the writes which both histories share, and loses only the others.
func (l *ledger) isOfDiscardedBackup(s statement, key string, read version) bool {
	return s.Kind == lossAtMost && slices.ContainsFunc(l.discarded, func(h history) bool {
		// After a split the bound is the last shared write, and the backup has later ones of its own.
		versions := h.listVersions(key)
		i := findLast(versions, read)
		explains := i >= 0 && (s.isByTime() || s.After <= h.end && versions[i].revision >= h.findAt(key, s.After).revision)
		return explains && !slices.ContainsFunc(l.keys[key], func(v version) bool {
			return !v.unacknowledged && !s.covers(v) && !slices.Contains(h.keys[key], v)
		})
	})
}

// rescueReport is the .tsv of a rescue.
type rescueReport struct {
	// revision is the one that the statuses refer to.
	revision int64
	exact    map[string]bool
	// doubted has the other keys, and "?" if the report admits that unknown ones are lost.
	doubted map[string]bool
}

func parseRescueReport(tsv string, revision int64) (rescueReport, error) {
	r := rescueReport{revision: revision, exact: map[string]bool{}, doubted: map[string]bool{}}
	for line := range strings.Lines(tsv) {
		switch fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); {
		case len(fields) < 3:
			return r, fmt.Errorf("reading the rescue's report: %q has too few fields", line)
		case fields[0] == "exact":
			r.exact[fields[2]] = true
		case fields[0] != "STATUS":
			r.doubted[fields[2]] = true
		}
	}
	return r, nil
}

// judgeRescue returns how a rescue's report is false. It is true if it is so of one history that has reached its
// revision: which history that is, is for the loss statement to say.
func (l *ledger) judgeRescue(r rescueReport, read contents) []string {
	judge := func(h history) (wrong []string) {
		for _, key := range l.listKeys(read) {
			switch want := h.findAt(key, r.revision); {
			case want.matches(read[key]):
			case r.exact[key]:
				wrong = append(wrong, fmt.Sprintf("%s: reported exact at revision %d, but has the write of %d, not of %d",
					key, r.revision, read[key].revision, want.revision))
			case !r.doubted[key] && !r.doubted["?"]:
				wrong = append(wrong, fmt.Sprintf("%s: not as written at revision %d, and the rescue does not name it", key, want.revision))
			}
		}
		return wrong
	}
	if slices.ContainsFunc(l.discarded, func(h history) bool { return r.revision <= h.end && len(judge(h)) == 0 }) {
		return nil
	}
	return judge(l.history)
}
