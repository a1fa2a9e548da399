package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/lab/labtest"
)

// status is how a test or a package has ended, in the words of go test -json. It is empty until then.
type status string

const (
	passed  status = "pass"
	failed  status = "fail"
	skipped status = "skip"
)

// event is a line of go test -json.
type event struct {
	Time                       time.Time
	Action                     string
	Package, Test, Output, Key string
	Elapsed                    float64
}

// outcome is what the events say of a test or, without a name, of its package.
type outcome struct {
	pkg, name string
	status    status
	took      time.Duration
	// standsAlone is set by labtest.MarkStandalone.
	standsAlone bool
	hasSubtests bool
	// why is the last line that the test has logged, or the first that its TestMain has printed.
	why   string
	began time.Time
}

// outcomes are in the order of their first events.
type outcomes []*outcome

// readOutcomes reads the output of go test -json, also that of several calls in a row. A failure stays one, whatever follows.
func readOutcomes(path string) (all outcomes, err error) {
	content, err := os.ReadFile(path) //nolint:gosec // The developer names the file.
	if err != nil {
		return nil, err
	}
	known := map[[2]string]*outcome{}
	for line := range bytes.Lines(content) {
		var e event
		if json.Unmarshal(line, &e) != nil || e.Package == "" { // A line may be torn, or come from the compiler.
			continue
		}
		o := known[[2]string{e.Package, e.Test}]
		if o == nil {
			o = &outcome{pkg: e.Package, name: e.Test}
			known[[2]string{e.Package, e.Test}], all = o, append(all, o)
			for i, c := range e.Test {
				if parent := known[[2]string{e.Package, e.Test[:i]}]; c == '/' && parent != nil {
					parent.hasSubtests = true
				}
			}
		}
		o.addEvent(e)
	}
	return all, nil
}

func (o *outcome) addEvent(e event) {
	if o.status == failed {
		return
	}
	switch e.Action {
	case "start", "run", "cont":
		o.began, o.status = e.Time, ""
	case "attr":
		o.standsAlone = o.standsAlone || e.Key == labtest.StandaloneAttribute
	case "output":
		line := strings.TrimSpace(e.Output)
		isLogged := strings.Contains(line, ".go:") && strings.Contains(line, ": ") || strings.HasPrefix(line, "panic:")
		if isLogged || o.name == "" && o.why == "" {
			o.why = line
		}
	case string(passed), string(failed), string(skipped):
		// Elapsed lacks the time of parallel subtests.
		o.status, o.took = status(e.Action), max(time.Duration(e.Elapsed*float64(time.Second)), e.Time.Sub(cmp.Or(o.began, e.Time)))
	}
}

// findPackage returns the outcome of the whole call, in the results of one unit.
func (all outcomes) findPackage() outcome {
	if i := slices.IndexFunc(all, func(o *outcome) bool { return o.name == "" }); i >= 0 {
		return *all[i]
	}
	return outcome{}
}

// listBelow returns a test's subtests at any depth, or a package's tests.
func (all outcomes) listBelow(parent *outcome) outcomes {
	return slices.DeleteFunc(slices.Clone(all), func(o *outcome) bool {
		return o == parent || parent.name != "" && !strings.HasPrefix(o.name, parent.name+"/")
	})
}

func (all outcomes) contains(s status) bool {
	return slices.ContainsFunc(all, func(o *outcome) bool { return o.status == s })
}

// printSlowest prints the ten slowest packages and tests in some files of events.
func (t tree) printSlowest(paths []string) error {
	var all outcomes
	for _, path := range paths {
		read, err := readOutcomes(path)
		if err != nil {
			return err
		}
		all = append(all, read...)
	}
	slices.SortStableFunc(all, func(a, b *outcome) int { return cmp.Compare(b.took, a.took) })
	list := func(title string, belongs func(*outcome) bool) {
		fmt.Fprintln(t.out, title)
		chosen := slices.DeleteFunc(slices.Clone(all), func(o *outcome) bool { return !belongs(o) })
		for _, o := range chosen[:min(10, len(chosen))] {
			fmt.Fprintf(t.out, "%6.0fs  %s\n", o.took.Seconds(), strings.TrimSpace(o.pkg+" "+o.name))
		}
	}
	list("slowest packages:", func(o *outcome) bool { return o.name == "" })
	list("slowest tests:", func(o *outcome) bool { return o.name != "" && !strings.Contains(o.name, "/") })
	return nil
}
