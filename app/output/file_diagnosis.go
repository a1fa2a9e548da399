package output

import (
	"io"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/diagnosis/fromfiles"
	"github.com/novatui/novatui/remote"
)

// fileReport is the text of a diagnosis from files, while it is written.
type fileReport struct {
	text  strings.Builder
	pr    *msg.Printer
	width int
}

// WriteFileDiagnosis prints a diagnosis from files. Commands, paths and quoted lines may exceed the width.
func WriteFileDiagnosis(w io.Writer, d fromfiles.Diagnosis, pr *msg.Printer, width int) error {
	r := &fileReport{pr: pr.Marked(), width: width}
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
	for i, f := range d.Findings {
		r.writeFinding(f, i > 0 && f.IsSymptom())
		advised = advised || slices.ContainsFunc(f.Causes[0].Do, func(do msg.Msg) bool { return do.ID == "files.do.recover" })
	}
	for _, f := range d.Earlier {
		r.writeParagraph(msg.M("files.earlier", "members", f.Members, "title", f.Episode.Describe()))
		r.text.WriteString(formatQuotedLines(f.Causes[0].Evidence[:min(1, len(f.Causes[0].Evidence))], "  ", r.pr))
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
	return WriteText(w, "the diagnosis", msg.Unmarked(r.text.String()))
}

func (r *fileReport) writeItems(mark string, items ...msg.Msg) {
	for _, item := range items {
		r.text.WriteString(WrapItem(r.pr.S(item), mark, r.width) + "\n")
	}
}

func (r *fileReport) writeParagraph(text msg.Msg) {
	r.text.WriteString("\n")
	r.writeItems("", text)
}

func (r *fileReport) writeMember(m *fromfiles.Member) {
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

func (r *fileReport) writeFinding(f fromfiles.Finding, brief bool) {
	c := f.Causes[0]
	sure := msg.M("cmd.confidence." + string(c.Confidence))
	if f.IsSymptom() {
		sure = msg.M("explain.symptom")
	}
	r.writeParagraph(msg.M("files.cause", "members", f.Members, "cause", msg.M("explain.cause", "title", c.Title, "sure", sure, "id", c.ID)))
	if brief {
		r.text.WriteString(formatQuotedLines(slices.Concat(c.Evidence[:min(1, len(c.Evidence))], f.Unexplained), "  ", r.pr))
		return
	}
	r.writeItems("  ", c.Why)
	r.text.WriteString(formatQuotedLines(slices.Concat(c.Evidence, f.Unexplained), "  ", r.pr))
	for _, related := range f.Causes[1:] {
		r.writeItems("  ", msg.M("files.related", "title", related.Title))
		r.text.WriteString(formatQuotedLines(related.Evidence[:min(1, len(related.Evidence))], "  ", r.pr))
	}
	r.writeItems("  + ", c.Do...)
	r.writeItems("  - ", c.DoNot...)
	if len(c.Commands) > 0 {
		r.writeItems("  ", c.CommandsOn)
	}
	for _, command := range c.Commands {
		r.text.WriteString(commandIndent + remote.OneLine(command.Line) + "\n")
	}
}
