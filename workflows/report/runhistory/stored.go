package runhistory

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/novatui/novatui/workflows"
	"github.com/novatui/novatui/workflows/engine"
	"github.com/novatui/novatui/workflows/report"
)

// ListStored returns the runs in a directory, newest first: those of one cluster, unless its name is empty. A run that
// cannot be read is a problem whatever its cluster, because that is unknown.
func ListStored(runsDir, cluster string) ([]engine.RunInfo, []engine.Problem) {
	runs, problems := engine.Runs(runsDir)
	return slices.DeleteFunc(runs, func(r engine.RunInfo) bool { return cluster != "" && r.Cluster != cluster }), problems
}

// LoadReport returns the stored report of a run. For a run that ended without one, as after a crash, it builds one
// from the journal, which verifies nothing.
func LoadReport(runsDir, id string, stored engine.Plan, events []engine.Event) (report.Report, error) {
	plan, err := workflows.Open(stored)
	if err != nil {
		return report.Report{}, fmt.Errorf("reading run %s: %w", id, err)
	}
	state := engine.Replay(events)
	dir := filepath.Join(runsDir, id)
	r, err := report.Stored(dir, state.Ended)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		r = report.Build(dir, plan, state, report.Look{}, report.GoneFileOf(dir, plan, report.Look{}))
	case err != nil:
		return r, fmt.Errorf("the report of run %s: %w", id, err)
	}
	r.Update(runsDir, plan, state)
	if len(r.Summary.Happened) == 0 { // Early versions did not write it.
		r.Summary.Happened = plan.WhatHappened()
	}
	return r, nil
}

// FindOwner returns the name of the user who owns a run's directory, or "". Older journals do not record the operator.
func FindOwner(dir string) string {
	info, err := os.Stat(dir)
	if err != nil {
		return ""
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}
	uid := strconv.FormatUint(uint64(stat.Uid), 10)
	if current, err := user.Current(); err == nil && current.Uid == uid { // It also knows users that /etc/passwd lacks.
		return current.Username
	}
	if owner, err := user.LookupId(uid); err == nil {
		return owner.Username
	}
	return ""
}
