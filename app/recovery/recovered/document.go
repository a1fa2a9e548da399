package recovered

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/novatui/novatui/app/output"
	"github.com/novatui/novatui/app/recovery/rollforward"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops/data/etcddb"
	"github.com/novatui/novatui/etcdops/data/lineage"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/planning"
)

// Document is the output of -o json.
type Document struct {
	Schema string  `json:"schema"`
	Inputs []Input `json:"inputs"`
	// History is the one of Histories that was recovered, from 1. Newest has its most up-to-date WAL.
	Histories int    `json:"histories"`
	History   int    `json:"history,omitempty"`
	Newest    string `json:"newest,omitempty"`

	Method    rollforward.Method  `json:"method"`
	Base      string              `json:"base,omitempty"`
	Path      string              `json:"path"`
	Revision  int64               `json:"revision"`
	Keys      int64               `json:"keys"`
	AsOf      time.Time           `json:"as_of,omitzero"`
	Notes     []string            `json:"notes"`
	Loss      Loss                `json:"loss"`
	Rescue    *planning.Rescue    `json:"rescue,omitempty"`
	Discarded *planning.Discarded `json:"discarded,omitempty"`
	Restore   Restore             `json:"restore"`
}

// Input is a rollforward.Input.
type Input struct {
	Name       string                `json:"name"`
	Kind       rollforward.InputKind `json:"kind"`
	Database   etcddb.Condition      `json:"database,omitempty"`
	Revision   int64                 `json:"revision,omitempty"`
	MemberID   string                `json:"member_id,omitempty"`
	FirstIndex uint64                `json:"first_index,omitempty"`
	LastIndex  uint64                `json:"last_index,omitempty"`
	// Histories are those of its WAL. One that ends before a branch is in both.
	Histories []int `json:"histories,omitempty"`
}

// Loss is a statement in the reader's language.
type Loss struct {
	dataloss.Bounds
	Summary string `json:"summary,omitempty"`
	Reason  string `json:"reason,omitempty"`
	Settle  string `json:"settle,omitempty"`
}

func describeFiles(files *rollforward.Files, chosen *lineage.History) *Document {
	d := &Document{Schema: "novatui/recover/v1", Histories: len(files.Histories), History: slices.Index(files.Histories, chosen) + 1, Notes: []string{}}
	if len(chosen.WALs) > 0 {
		d.Newest = chosen.WALs[0].Name
	}
	for _, in := range files.Inputs {
		row := Input{Name: in.Name, Kind: in.Kind, Database: in.Database.Condition}
		if row.Database == etcddb.Whole {
			row.Revision = in.Database.Revision
		}
		if w := in.WAL; w != nil && w.End().Index > 0 {
			row.MemberID, row.FirstIndex, row.LastIndex = strconv.FormatUint(w.MemberID, 16), w.FindFirst(), w.End().Index
		}
		for i, h := range files.Histories {
			if h.Includes(in.WAL) {
				row.Histories = append(row.Histories, i+1)
			}
		}
		d.Inputs = append(d.Inputs, row)
	}
	return d
}

func (d *Document) addResult(pr *msg.Printer, files *rollforward.Files, made rollforward.Recovered) {
	d.Method, d.Base, d.Path, d.Revision = made.Method, made.Base, made.Path, made.Revision
	d.Keys, d.AsOf, d.Rescue, d.Discarded = made.Content.Keys, made.Content.Kubernetes.AsOf, made.Rescue, made.Replay.Discarded
	d.Loss = Loss{made.Loss.Bounds, pr.S(made.Loss.Summary), pr.S(made.Loss.Reason), pr.S(made.Loss.Settle)}
	for _, note := range slices.Concat(files.Notes, made.Notes) {
		d.Notes = append(d.Notes, pr.S(note))
	}
}

func (d *Document) writeInputs(c output.Console) error {
	table := output.Table{Columns: []output.Column{
		{Title: c.T("recover.col.source"), CutTo: output.NameWidth, KeepEnd: true},
		{Title: c.T("recover.col.kind")},
		{Title: c.T("recover.col.member"), WideOnly: true},
		{Title: c.T("recover.col.database")},
		{Title: c.T("recover.col.revision"), Right: true},
		{Title: c.T("recover.col.wal")},
		{Title: c.T("recover.col.history"), OmitEmpty: true},
	}}
	for _, in := range d.Inputs {
		var database, revision, entries string
		if in.Database == etcddb.Whole {
			database, revision = c.T("recover.intact"), strconv.FormatInt(in.Revision, 10)
		} else if in.Database != etcddb.Unread {
			database = c.T("recover.corrupt")
		}
		if in.LastIndex > 0 {
			entries = fmt.Sprintf("%d-%d", in.FirstIndex, in.LastIndex)
		}
		histories := strings.ReplaceAll(strings.Trim(fmt.Sprint(in.Histories), "[]"), " ", ",")
		table.Add(in.Name, c.T("recover.kind."+string(in.Kind)), in.MemberID, database, revision, entries, histories)
	}
	text := "\n"
	if d.Histories > 1 {
		text += wrapLine(c.T("recover.histories", "chosen", d.History, "count", d.Histories))
	}
	if d.Newest != "" && len(d.Inputs) > 1 {
		text += wrapLine(c.T("recover.newest", "name", d.Newest))
	}
	return errors.Join(c.WriteTable(table), output.WriteText(c.Stdout, "the inputs", text))
}

func wrapLine(text string) string { return output.Wrap(text, "", output.Width) + "\n" }

func (d *Document) writeResult(c output.Console, made rollforward.Recovered) error {
	var b strings.Builder
	b.WriteString(wrapLine(c.T("recover.method."+string(d.Method), "base", d.Base)))
	for _, note := range made.Notes {
		if text := c.Printer.S(note); text != d.Loss.Reason {
			b.WriteString(wrapLine(text))
		}
	}
	if d.Rescue != nil {
		b.WriteString(wrapLine(c.T("rescue.report", "path", d.Rescue.Report)))
	}
	var asOf string
	if !d.AsOf.IsZero() {
		asOf = msg.Stamp(d.AsOf)
	}
	b.WriteString(wrapLine(c.T("recover.written", "path", d.Path, "revision", d.Revision, "keys", d.Keys, "time", asOf)))
	b.WriteString("\n" + wrapLine(c.Printer.S(made.Loss.DescribeBriefly())))
	for _, sentence := range made.Loss.ListSentences() {
		b.WriteString(output.WrapItem(c.Printer.S(sentence), "  - ", output.Width) + "\n")
	}
	b.WriteString("\n" + wrapLine(d.Restore.Before) + "    " + remote.OneLine(d.Restore.Command) + "\n" + wrapLine(d.Restore.After))
	return output.WriteText(c.Stdout, "the result", b.String())
}
