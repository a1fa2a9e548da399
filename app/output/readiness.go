package output

import (
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/app/readiness"
	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/risk"
	"github.com/novatui/novatui/internal/text"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
)

// Risk is one in JSON.
type Risk struct {
	ID       risk.Kind     `json:"id"`
	Severity risk.Severity `json:"severity"`
	Nodes    []string      `json:"nodes"`
	Due      time.Time     `json:"due,omitzero"`
	Text     string        `json:"text"`
	// Fix is a command for this machine; absent if the text says what to do instead.
	Fix string `json:"fix,omitempty"`
}

// EncodeRisks gives each fix the flags that lead to its cluster.
func EncodeRisks(risks risk.List, origin engine.Origin, pr *msg.Printer) []Risk {
	encoded := []Risk{}
	for _, r := range risks {
		one := Risk{ID: r.Kind, Severity: r.Severity(), Nodes: append([]string{}, r.Nodes...), Due: r.Due, Text: pr.S(r.Text)}
		if r.Fix != "" {
			if r.NamesNodes {
				r.Fix += " --node " + remote.Quote(strings.Join(r.Nodes, ","))
			}
			one.Fix = strings.TrimSpace("novatui " + r.Fix + " " + origin.Flags())
		}
		encoded = append(encoded, one)
	}
	return encoded
}

// Readiness is the JSON of `novatui status --all`.
type Readiness struct {
	Schema   string        `json:"schema"`
	Clusters []summaryJSON `json:"clusters"`
}

type summaryJSON struct {
	Cluster     string          `json:"cluster"`
	Environment string          `json:"environment,omitempty"`
	File        string          `json:"file"`
	CheckedAt   time.Time       `json:"checked_at"`
	State       readiness.State `json:"state"`
	Ready       bool            `json:"ready"`
	Headline    string          `json:"headline"`
	// Tolerates is absent without quorum.
	Tolerates    *int              `json:"tolerates,omitempty"`
	BackedUp     time.Time         `json:"backed_up,omitzero"`
	LossSeconds  *int64            `json:"would_lose_seconds,omitempty"`
	Rehearsal    etcdops.Rehearsal `json:"rehearsal,omitzero"`
	QuotaPercent *int64            `json:"quota_percent,omitempty"`
	CertsExpire  time.Time         `json:"certs_expire,omitzero"`
	Risks        []Risk            `json:"risks"`
}

// NewReadiness keeps the order of the clusters.
func NewReadiness(clusters []readiness.Summary, pr *msg.Printer) Readiness {
	r := Readiness{Schema: "novatui/readiness/v1", Clusters: []summaryJSON{}}
	for _, s := range clusters {
		one := summaryJSON{
			Cluster: s.Cluster, Environment: s.Environment, File: s.Origin.ClusterFile, CheckedAt: s.At.UTC().Truncate(time.Second), State: s.State,
			Ready: s.IsReady(), Headline: pr.S(s.Headline), BackedUp: s.Loss.BackedUp, LossSeconds: s.Loss.DisksLost.Seconds,
			Rehearsal: s.Loss.Rehearsal, QuotaPercent: s.QuotaPercent, CertsExpire: s.CertsExpire, Risks: EncodeRisks(s.Risks, s.Origin, pr),
		}
		if s.Quorum.Holds {
			one.Tolerates = new(s.Quorum.Spare())
		}
		r.Clusters = append(r.Clusters, one)
	}
	return r
}

// riskWidth is how far the last column is cut before others are hidden.
const riskWidth = 28

// FormatReadiness returns the table of some clusters, in their order.
func (c Console) FormatReadiness(clusters []readiness.Summary) string {
	p := text.New(c.Printer.Lang())
	var t Table
	for _, column := range readiness.Columns {
		t.Columns = append(t.Columns, Column{Title: p.T(column.Title), Right: column.Right, Drop: column.Drop})
	}
	t.Columns[0].CutTo, t.Columns[len(t.Columns)-1].CutTo = NameWidth, riskWidth
	for _, s := range clusters {
		var cells []string
		for _, column := range readiness.Columns {
			cells = append(cells, column.Format(s, p))
		}
		t.Add(cells...)
	}
	return c.formatTable(t)
}

// WriteReadiness prints the table, and the command that tells more of the worst cluster.
func (c Console) WriteReadiness(clusters []readiness.Summary) error {
	err := WriteText(c.Stdout, "the table", c.FormatReadiness(clusters))
	if at := slices.IndexFunc(clusters, func(s readiness.Summary) bool { return !s.IsReady() }); at >= 0 && err == nil {
		c.PrintWrapped(c.Printer.Marked().T("readiness.hint", "name", remote.Quote(clusters[at].Cluster)))
	}
	return err
}
