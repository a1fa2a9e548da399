package workflows

import (
	"encoding/json"
	"fmt"
	"path"
	"strconv"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/distro/runbook"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/loss"
	"github.com/novatui/novatui/workflows/maintain"
	"github.com/novatui/novatui/workflows/planning"
	"github.com/novatui/novatui/workflows/restore"
)

// Opened is a plan with what it was made of. Whatever is to be known of a plan or its run is a method
// of it, so that nobody else reads the plan's JSON.
type Opened struct {
	engine.Plan
	Request planning.Request
	// Before is what the plan rests on.
	Before planning.Stored
	// Book is the decoded Plan.Runbook. It has no steps unless the plan is manual and no guard stops it.
	Book runbook.Runbook
}

// Open reads what a plan was made of.
func Open(p engine.Plan) (Opened, error) {
	o := Opened{Plan: p}
	if err := json.Unmarshal(p.Input, &o.Request); err != nil {
		return o, fmt.Errorf("reading the plan's input: %w", err)
	}
	if err := json.Unmarshal(p.Basis, &o.Before); err != nil {
		return o, fmt.Errorf("reading the plan's facts: %w", err)
	}
	if len(p.Runbook) > 0 {
		if err := json.Unmarshal(p.Runbook, &o.Book); err != nil {
			return o, fmt.Errorf("reading the plan's runbook: %w", err)
		}
	}
	return o, nil
}

// input returns what the plan was made from.
func (o Opened) input() *planning.Input { return planning.NewInput(o.Before, o.Request) }

// Backup tells where the plan of a backup puts its files. The node is empty for every other plan.
func (o Opened) Backup() (node, dir string) {
	in := o.input()
	if o.Request.Procedure != nodeops.ProcedureBackup {
		return "", ""
	}
	if node, _ = maintain.BackupSource(in); node != "" {
		dir = in.Host(node).OpenShift().BackupDir(o.Request.Tag)
	}
	return node, dir
}

// FailedSources returns the source of a restore or a salvage if the run found it corrupt, and what the run made of it.
func (o Opened) FailedSources(state engine.State) []etcdops.FailedSource {
	if state.Values[restore.SlotCorruptSource] == "" {
		return nil
	}
	in, f := o.input(), o.Before.Facts
	var failed []etcdops.FailedSource
	saved := nodeops.Snapshot{ContentSHA256: state.Values[planning.SlotSum], SHA256: state.Values[planning.SlotSum]}
	saved.Revision, _ = strconv.ParseInt(state.Values[planning.SlotRevision], 10, 64) // 0 where the run did not get so far
	saved.SizeBytes, _ = strconv.ParseInt(state.Values[planning.SlotSize], 10, 64)
	saved.ContentBytes = saved.SizeBytes
	if len(o.Before.Snapshots) > 0 {
		s := o.Before.Snapshots[0]
		c, _ := loss.FromFile(s.Node, s.Path)(f)
		if saved.Node = s.Node; s.Node == etcdops.LocalNode {
			saved.Node = in.Targets()[0] // every node has got it
		}
		failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: s.Node, Path: s.Path, File: s, Copy: c.Copy})
	} else {
		n, _ := in.SalvageSource()
		c, _ := f.Copies.Of(n.Node)
		saved.Node = n.Node
		failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: n.Node, Copy: c.Copy, Log: n.Log})
		if saved.Revision > 0 { // the member gave a snapshot, so the fault is in its database and not in its log
			db := nodeops.Snapshot{Node: n.Node, Path: path.Join(n.Data.Actual(), "member/snap/db"), Own: true, Revision: c.Revision}
			failed = append(failed, etcdops.FailedSource{Run: state.Run, Node: n.Node, Path: db.Path, File: db, Copy: c.Copy})
		}
	}
	if saved.Revision == 0 {
		return failed
	}
	made := etcdops.FailedSource{Run: state.Run, Node: saved.Node, Path: in.SnapshotPath(saved.Node), File: saved}
	if bump := in.RevisionBump(in.Node(saved.Node)); bump > 0 {
		made.RestoredRevision = saved.Revision + bump
	}
	return append(failed, made)
}

// Gone lists the machines that a plan takes for gone for good.
func (o Opened) Gone() []string { return o.input().Gone() }

// WithoutSay lists the machines that do not count for the majority that grants a run its lease. A backup changes nothing
// that they could be asked about, and is needed most when they are silent.
func (o Opened) WithoutSay() []string {
	if o.Request.Procedure == nodeops.ProcedureBackup {
		return o.Quiet()
	}
	return o.Gone()
}

// Quiet lists the machines that gave no sign of life when a plan was made: those that it takes for
// gone, and others that it can leave alone. No plan repairs a machine that it cannot reach.
func (o Opened) Quiet() []string {
	var quiet []string
	for _, n := range o.Before.Facts.Nodes {
		if n.Silent() {
			quiet = append(quiet, n.Node)
		}
	}
	return quiet
}
