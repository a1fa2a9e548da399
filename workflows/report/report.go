// Package report tells of a run: what happened, what is proved, and what is left to do.
package report

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/novatui/novatui/assets/msg"
	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/internal/dataloss"
	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/verify"
)

// Schema is the version of report.json, which report.md is made from.
const Schema = "novatui/report/v1"

// The files of a report, in the run's folder.
const (
	jsonFile     = "report.json"
	markdownFile = "report.md"
)

// Report is a report before it is put into a language: what `novatui report` prints, in any language,
// also long after. Its JSON names are read by other programs and by later versions.
type Report struct {
	Schema      string         `json:"schema"`
	Run         string         `json:"run"`
	Cluster     string         `json:"cluster"`
	Environment string         `json:"environment"`
	Procedure   string         `json:"procedure"`
	Title       msg.Msg        `json:"title"`
	Started     time.Time      `json:"started"`
	Ended       time.Time      `json:"ended,omitzero"`
	Outcome     engine.Outcome `json:"outcome"`
	Error       string         `json:"error,omitempty"`
	// Why is the error in words for people.
	Why msg.Msg `json:"why,omitzero"`
	// LookedAt is when the proofs were taken; zero when nobody looked.
	LookedAt time.Time `json:"looked_at,omitzero"`
	// NoWrites is the time in which nothing could be written, if there was any.
	NoWrites *workflows.Outage `json:"no_writes,omitempty"`
	// Loss is what the run has lost.
	Loss     dataloss.Statement `json:"loss,omitzero"`
	Summary  Summary            `json:"report"`
	Timeline []Step             `json:"timeline"`
	// History is empty for a run that went through at the first attempt, and has not been rolled back.
	History  []Turn   `json:"history,omitempty"`
	Approval []string `json:"overrides,omitempty"`
	// Timing is missing from the stored reports of earlier versions.
	Timing Timing `json:"timing,omitzero"`
}

// Timing says where the time of a run went.
type Timing struct {
	// Facts is how long the facts for the plan took to collect, with any logins. That was before the run.
	Facts etcdops.Millis `json:"facts_ms"`
	// Login is the part of Facts until the last node was connected.
	Login etcdops.Millis `json:"login_ms,omitempty"`
	// Search is how long the search for snapshots and data directories took after that.
	Search etcdops.Millis       `json:"search_ms,omitempty"`
	Stages []engine.StageTiming `json:"stages,omitempty"`
}

// Summary is what the wizard shows of a report.
type Summary struct {
	// Happened opens the report, a sentence each: the cause, what it meant for the
	// users of Kubernetes, how long nothing could be written.
	Happened []msg.Msg `json:"Happened"`
	Path     string    `json:"Path"` // of the Markdown file
	Markdown string    `json:"Markdown"`
	// Proved says that every proof succeeded.
	Proved bool `json:"Proved"`
	// StillDown names members that are not healthy and that the run was not
	// about; with any, Proved does not mean that the cluster is healthy.
	StillDown []string       `json:"StillDown"`
	Headline  msg.Msg        `json:"Headline"`
	Proofs    []verify.Proof `json:"Proofs"`
	Changes   []Change       `json:"Changes"`
	Lost      []msg.Msg      `json:"Lost,omitempty"` // only in stored reports of earlier versions
	Todo      []Todo         `json:"Todo"`
	Files     []File         `json:"Files"`
	Cleanup   []Cleanup      `json:"Cleanup"`
	// Loss is Report.Loss, for the wizard.
	Loss dataloss.Statement `json:"-"`
	// Kubernetes says what was seen of the control plane after the run. Proved is about etcd alone.
	Kubernetes      msg.Msg                 `json:"Kubernetes,omitzero"`
	KubernetesState etcdops.KubernetesState `json:"KubernetesState,omitempty"`
	// ClusterState is that of etcd after the run. It is empty if the cluster was not diagnosed then.
	ClusterState etcdops.ClusterState `json:"ClusterState,omitempty"`
	// StarVault names its nodes' states after the run, and LoginsFail says that it was seen not to serve.
	StarVault  msg.Msg `json:"StarVault,omitzero"`
	LoginsFail bool    `json:"LoginsFail,omitempty"`
}

// KubernetesFails reports whether a part of the control plane was seen to fail after the run.
func (s Summary) KubernetesFails() bool {
	return s.KubernetesState == etcdops.KubernetesDown || s.KubernetesState == etcdops.KubernetesDegraded
}

// Change is what was done to a node.
type Change struct {
	Node string  `json:"Node"`
	Text msg.Msg `json:"Text"`
}

// Todo is what remains; with a Procedure it can be started from the report. Run
// is what a rollback would take back.
type Todo struct {
	Text      msg.Msg           `json:"Text"`
	Procedure nodeops.Procedure `json:"Procedure"`
	Nodes     []string          `json:"Nodes"`
	Run       string            `json:"Run,omitempty"`
	// Commands do it, in this order.
	Commands []etcdops.FixCommand `json:"Commands,omitempty"`
	// StaleNodes are the Node objects among which the operator chooses those that the Procedure deletes.
	StaleNodes []string `json:"StaleNodes,omitempty"`
	// IsCause marks the fix of a cause that the last diagnosis has found.
	IsCause bool `json:"-"`
}

// File is where something lies. Node is empty for the operator's machine.
type File struct {
	Title msg.Msg `json:"Title"`
	Node  string  `json:"Node"`
	Path  string  `json:"Path"`
}

// Cleanup is a command that may be run later by hand, never by us.
type Cleanup struct {
	Node string `json:"Node"`
	Line string `json:"Line"`
}

// Step is one step of the run as it went.
type Step struct {
	Stage  msg.Msg       `json:"stage"`
	Title  msg.Msg       `json:"title"`
	Node   string        `json:"node"`
	Status engine.Status `json:"status"`
	Start  time.Time     `json:"start,omitzero"`
	End    time.Time     `json:"end,omitzero"`
	Error  string        `json:"error,omitempty"`
	// Why is Error in words for people; reports of earlier versions have none.
	Why msg.Msg `json:"why,omitzero"`
}

// Look is what was seen of the cluster after the run; Known is false when nobody looked
// or nothing could be seen.
type Look struct {
	Known   bool
	Facts   etcdops.Facts
	Verdict etcdops.Verdict
	// Closed are the earlier runs that this one has superseded.
	Closed []string
}

// Stored reads the report that lies in a run's folder. One that was written before the run went on, and so
// before it ended, is none: fs.ErrNotExist.
func Stored(dir string, ended time.Time) (Report, error) {
	var r Report
	b, err := os.ReadFile(filepath.Join(dir, jsonFile))
	if err != nil {
		return r, fmt.Errorf("reading the report: %w", err)
	}
	if err := json.Unmarshal(b, &r); err != nil {
		return r, fmt.Errorf("reading the report: %w", err)
	}
	if r.Schema != Schema || !r.Ended.Equal(ended) {
		return r, fmt.Errorf("the report is older than the end of the run: %w", fs.ErrNotExist)
	}
	if r.Loss.Kind == "" {
		r.Loss = dataloss.ConvertEarlier(r.Summary.Lost)
	}
	r.Summary.Loss = r.Loss
	return r, nil
}

// Write stores the report in the run's folder: as data, and as Markdown in a language. Only a report that
// is written names itself among the files.
func (r Report) Write(dir string, pr *msg.Printer) (Report, error) {
	r.Summary.Markdown = ""
	r.Summary.Path = filepath.Join(dir, markdownFile)
	r.Summary.Files = slices.Insert(r.Summary.Files, 0, File{Title: msg.M("report.file.report"), Path: r.Summary.Path})
	b, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return r, fmt.Errorf("encoding the report: %w", err)
	}
	if err := engine.WriteFile(filepath.Join(dir, jsonFile), append(b, '\n')); err != nil {
		return r, err //nolint:wrapcheck // it names the file
	}
	r.Summary.Markdown = r.Markdown(pr)
	return r, engine.WriteFile(r.Summary.Path, []byte(r.Summary.Markdown)) //nolint:wrapcheck // it names the file
}
