package main

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// optional are the tests that may be skipped in the full tier. Any other that is skipped there runs nowhere.
var optional = map[string]string{
	"test/distro TestHold":                             "keeps a cluster up for a person",
	"test/distro TestVendorBinary":                     "needs the vendors' programs",
	"test/kubeadm TestMakeHealthyLogs":                 "writes test data",
	"test/samples TestMakeHealthyLogs":                 "writes test data",
	"test/samples TestMakeSamples":                     "writes test data",
	"test/suite TestRestoreFromKopia":                  "needs kopia, which neither Debian nor conda-forge has",
	"etcdops/diagnosis TestMakeSamples":                "writes test data",
	"etcdops/distro TestCitationsOccurInVendorSources": "needs checkouts of the vendors' sources",
	"ui TestDemo":                                      "shows the wizard to a person",
}

// row is a campaign. It counts the tests that have no subtests, and those that have failed by themselves.
type row struct {
	name       string
	counts     map[status]int
	unfinished int
	took       time.Duration
}

// printTable returns an error unless every unit has passed, and every test has run.
func printTable(out io.Writer, results []result) error {
	var rows []*row
	var notes []string
	unproved := 0
	for _, r := range results {
		i := slices.IndexFunc(rows, func(known *row) bool { return known.name == r.nameCampaign() })
		if i < 0 {
			i, rows = len(rows), append(rows, &row{name: r.nameCampaign(), counts: map[status]int{}})
		}
		notes = append(notes, rows[i].addResult(r)...)
		for _, name := range r.listNeverRun() {
			unproved, notes = unproved+1, append(notes, "NEVER RUN "+name)
		}
	}
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "\nCAMPAIGN\tPASSED\tFAILED\tSKIPPED\tUNITS LEFT\tTIME")
	for _, r := range rows {
		unproved += r.counts[failed] + r.unfinished
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%s\n", r.name,
			r.counts[passed], r.counts[failed], r.counts[skipped], r.unfinished, r.took.Round(time.Second))
	}
	if err := table.Flush(); err != nil {
		return fmt.Errorf("printing the table: %w", err)
	}
	for _, note := range notes {
		fmt.Fprintln(out, note)
	}
	if unproved > 0 {
		return errors.New("not every test has run and passed")
	}
	return nil
}

// addResult returns a line for each test that has failed or was skipped.
func (r *row) addResult(added result) (notes []string) {
	if !added.isFinished() {
		r.unfinished++
	}
	r.took += added.outcomes.findPackage().took
	for _, o := range added.outcomes {
		name := unit{dir: added.dir, test: o.name}
		switch {
		case o.status == failed && !added.outcomes.listBelow(o).contains(failed):
			notes = append(notes, fmt.Sprintf("FAILED %s: %.200s\n  see %s", name, o.why, added.path))
		case o.name == "" || o.hasSubtests || o.status == "":
			continue
		case o.status == skipped:
			notes = append(notes, fmt.Sprintf("skipped %s: %.200s", name, o.why))
		}
		r.counts[o.status]++
	}
	return notes
}

// listNeverRun returns the tests that were skipped, or all of whose subtests were, and a unit's test that does not exist.
func (r result) listNeverRun() (names []string) {
	isOwn := func(o *outcome) bool { return o.name == r.test }
	if r.outcomes.findPackage().status == passed && !slices.ContainsFunc(r.outcomes, isOwn) {
		return []string{r.String()}
	}
	for _, o := range r.outcomes {
		name := unit{dir: r.dir, test: o.name}.String()
		if _, isOptional := optional[name]; isOptional || o.name == "" || strings.Contains(o.name, "/") {
			continue
		}
		below := r.outcomes.listBelow(o)
		ran := slices.ContainsFunc(below, func(sub *outcome) bool { return !sub.hasSubtests && sub.status != skipped })
		if o.status == skipped || o.status == passed && o.hasSubtests && !ran {
			names = append(names, name)
		}
	}
	return names
}
