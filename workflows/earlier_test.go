package workflows

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/novatui/novatui/etcdops"
	"github.com/novatui/novatui/etcdops/nodeops"
	"github.com/novatui/novatui/remote"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/planning"
)

// TestPlansOfEarlierVersions: what earlier versions have stored is read, and each step by which they changed
// anything is known by the same name, so that this version can finish their runs and take them back. The
// plans were made by the programs of the commits in their names, in a lab of each.
func TestPlansOfEarlierVersions(t *testing.T) {
	files, err := filepath.Glob("testdata/earlier/*.json.gz")
	if err != nil || len(files) == 0 {
		t.Fatalf("%d plans, %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".json.gz"), func(t *testing.T) {
			stored, err := engine.DecodePlan(unzipped(t, file))
			if err != nil {
				t.Fatal(err)
			}
			now, err := Rebuild(noSite{}, stored)
			if err != nil {
				t.Fatal(err)
			}
			for _, stage := range stored.Stages {
				for _, step := range stage.Steps {
					if _, known := now.Step(step.ID); known == nil && step.Effect != remote.Read {
						t.Errorf("%s is not known any more", step.ID)
					}
				}
			}
			if said := opened(t, stored).WhatHappened(); len(said) == 0 {
				t.Error("it is not known why the run was needed")
			}
		})
	}
}

func unzipped(t *testing.T, file string) []byte {
	t.Helper()
	f, err := os.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() //nolint:errcheck // only read
	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// planningSite finds what a saved plan found.
type planningSite struct {
	noSite
	saved planning.Stored
}

func (s planningSite) Inspect(_ context.Context, _ etcdops.Facts, node, _ string, _ []nodeops.Snapshot) (nodeops.Snapshot, error) {
	return s.saved.Snapshots[slices.IndexFunc(s.saved.Snapshots, func(x nodeops.Snapshot) bool { return x.Node == node })], nil
}

func (planningSite) FindCopies(_ context.Context, f etcdops.Facts, _ bool) (etcdops.Facts, error) {
	return f, nil
}

func (planningSite) CompareCopy(_ context.Context, f etcdops.Facts, _, _ string) etcdops.Facts {
	return f
}

func (planningSite) Equip(_ context.Context, f etcdops.Facts) etcdops.Facts { return f }

// reapplyEarlier applies a plan of an earlier version to the cluster that it was made for, after change has altered
// the plan or the cluster.
func reapplyEarlier(t *testing.T, file string, change func(saved *engine.Plan, now *planning.Stored)) (engine.Plan, error) {
	t.Helper()
	saved, err := engine.DecodePlan(unzipped(t, file))
	if err != nil {
		t.Fatal(err)
	}
	now := opened(t, saved).Before
	change(&saved, &now)
	return Reapply(t.Context(), planningSite{saved: now}, now.Facts, now.Verdict, saved, nil)
}

func TestSavedPlansOfEarlierVersionsApply(t *testing.T) {
	files, _ := filepath.Glob("testdata/earlier/cd9cfaa-*.json.gz")
	if len(files) == 0 {
		t.Fatal("no plans")
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			if plan, err := reapplyEarlier(t, file, func(*engine.Plan, *planning.Stored) {}); err != nil || len(plan.Stages) == 0 {
				t.Errorf("unchanged cluster: %d stages, %v", len(plan.Stages), err)
			}
			_, err := reapplyEarlier(t, file, func(_ *engine.Plan, now *planning.Stored) { now.Facts.Nodes[0].Host.MachineID = "reimaged" })
			if !errors.Is(err, engine.ErrPlanStale) || engine.Explain(err).ID != "advice.changed" {
				t.Errorf("changed cluster: %v", err)
			}
		})
	}
}

// TestSavedPlanThatMeansSomethingElse: nothing runs that was not reviewed, and the refusal does not blame the cluster.
func TestSavedPlanThatMeansSomethingElse(t *testing.T) {
	const file = "testdata/earlier/cd9cfaa-rejoin.json.gz"
	step := func(p *engine.Plan) (*engine.Stage, *engine.Step) {
		for i := range p.Stages {
			if stage := &p.Stages[i]; stage.ID == "remove" {
				return stage, &stage.Steps[0]
			}
		}
		t.Fatal("the plan removes no member")
		return nil, nil
	}
	for name, change := range map[string]func(*engine.Plan){
		"another argument": func(p *engine.Plan) {
			_, s := step(p)
			s.Commands[0].Command.Argv = append(s.Commands[0].Command.Argv, "--force")
		},
		"another node":   func(p *engine.Plan) { _, s := step(p); s.Commands[0].Node = "master-9" },
		"another effect": func(p *engine.Plan) { _, s := step(p); s.Effect = remote.Change },
		"a step less":    func(p *engine.Plan) { stage, _ := step(p); stage.Steps = nil },
		"a step more": func(p *engine.Plan) {
			stage, _ := step(p)
			stage.Steps = append(stage.Steps, engine.Step{ID: "wipe/master-1", Effect: remote.Destroy})
		},
		"another order":     func(p *engine.Plan) { slices.Reverse(p.Stages) },
		"an unknown option": func(p *engine.Plan) { p.Input = bytes.Replace(p.Input, []byte("{"), []byte(`{"gently":true,`), 1) },
	} {
		_, err := reapplyEarlier(t, file, func(saved *engine.Plan, _ *planning.Stored) { change(saved) })
		if !errors.Is(err, engine.ErrPlanStale) || engine.Explain(err).ID != "saved-plan.other-version" || strings.Contains(err.Error(), "cluster changed") {
			t.Errorf("%s: %v", name, err)
		}
	}
	_, err := reapplyEarlier(t, file, func(_ *engine.Plan, now *planning.Stored) {
		for i := range now.Verdict.Members {
			now.Verdict.Members[i].Leader = now.Verdict.Members[i].Healthy && !now.Verdict.Members[i].Leader
		}
	})
	if !errors.Is(err, engine.ErrPlanStale) || engine.Explain(err).ID != "saved-plan.other-facts" {
		t.Errorf("another leader: %v", err)
	}
}
