package output

import (
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
)

// fileReport is the text of a diagnosis from files, while it is written.
type fileReport struct{ causePrinter }

// WriteFileDiagnosis prints a diagnosis from files. Commands, paths and quoted lines may exceed the width.
func WriteFileDiagnosis(w io.Writer, d fromfiles.Diagnosis, pr *msg.Printer, width int) error {
	r := fileReport{causePrinter{b: new(strings.Builder), pr: pr.Marked(), width: width, isOffline: true}}
	r.writeItems("", msg.M("files.as-of", "time", msg.Stamp(d.AsOf), "modified", d.ByFileTime), d.Headline)
	for _, m := range d.Members {
		r.writeMember(m)
	}
	if len(d.Etcdctl) > 0 {
		r.writeParagraph(msg.M("files.etcdctl", "files", d.Etcdctl))
	}
	if len(d.OtherLogs) > 0 {
		r.writeParagraph(msg.M("files.other-logs", "files", d.OtherLogs))
	}
	for i, h := range d.Histories {
		r.writeParagraph(msg.M("files.history", "several", len(d.Histories) > 1, "number", i+1, "members", h.Members, "newest", h.Newest))
	}
	advised := false
	for i, g := range d.Current {
		r.writeGroup(g, i > 0 && g.IsSymptom())
		advised = advised || slices.ContainsFunc(g.Causes[0].Do, func(do msg.Msg) bool { return do.ID == "files.do.recover" })
	}
	for _, g := range d.Earlier {
		r.writeParagraph(msg.M("files.earlier", "members", g.Members, "title", g.Episode.Describe()))
		r.writeFirstLine(g.Causes[0], "  ")
	}
	r.writeParagraph(msg.M("files.unknown.title"))
	r.writeItems("  - ", d.Unknown...)
	if len(d.Skipped) > 0 {
		r.writeParagraph(msg.M("files.skipped"))
		r.writeItems("  - ", d.Skipped...)
	}
	if !d.Recover.Zero() && !advised {
		r.writeParagraph(d.Recover)
	}
	return WriteText(w, "the diagnosis", msg.Unmarked(r.b.String()))
}

func (r fileReport) writeMember(m *fromfiles.Member) {
	heading := msg.M("files.member", "name", m.Name, "id", m.ID, "version", m.Version, "file", m.Data != nil && m.Data.IsSnapshot)
	var lines []msg.Msg
	if m.Data != nil {
		lines = describeData(m.Data)
	}
	if m.IsUnmatched() && !m.Data.IsSnapshot {
		heading, lines = lines[0], lines[1:]
	}
	r.writeParagraph(heading)
	if n := len(m.Logs); n > 0 {
		lines = append(lines, msg.M("files.log", "path", m.Logs[n-1], "older", n-1, "time", msg.Stamp(m.LogEnd)))
	}
	if s := m.Status; s != nil {
		lines = append(lines, msg.M("files.status", "leader", s.Leader, "term", s.Term, "index", s.Index, "size", humanize.Bytes(s.DBSizeBytes)))
	}
	if h := m.Health; h != nil {
		lines = append(lines, msg.M("files.health", "healthy", h.Healthy, "error", h.Error))
	}
	if len(lines) == 0 {
		lines = append(lines, msg.M("files.member.none"))
	}
	r.writeItems("  ", lines...)
}

func describeData(d *fromfiles.Data) (lines []msg.Msg) {
	if !d.IsSnapshot {
		lines = append(lines, msg.M("files.data", "path", d.Path))
	}
	if db := d.Database; d.IsEmpty {
		lines = append(lines, msg.M("files.database.empty"))
	} else if db != nil {
		lines = append(lines, msg.M("files.database", "intact", d.IsIntact(), "revision", db.Revision, "keys", db.Keys, "index", db.Applied,
			"alarms", d.Alarms, "time", msg.Stamp(db.Kubernetes.AsOf)))
	}
	if w := d.WAL; w != nil {
		lines = append(lines, msg.M("files.wal", "corrupt", w.Corrupt > 0, "entries", w.End().Index > 0, "term", w.End().Term, "index", w.End().Index))
	}
	return lines
}

// writeGroup writes the first cause of a group, and the others below it. A brief one has only its heading and its lines.
func (r fileReport) writeGroup(g fromfiles.CauseGroup, isBrief bool) {
	roots := listOfflineRoots(g.Causes)
	root := roots[0]
	root.where, root.Symptom, root.unexplained = formatPlace(r.pr, g.Members...), g.IsSymptom(), g.Unexplained
	if isBrief {
		r.writeHeading(root)
		r.writeFirstLine(root.Cause, "  ")
		r.writeLines(root.unexplained, "", "  ")
		return
	}
	for _, other := range roots[1:] {
		root.related = append(root.related, other.Cause)
		for _, follows := range other.consequences {
			root.related = append(root.related, follows.Cause)
		}
	}
	r.writeCause(root)
}
