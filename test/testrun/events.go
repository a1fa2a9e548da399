package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/novatui/novatui/test/testkit/labtest"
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

func (e event) isEnd() bool {
	return slices.Contains([]status{passed, failed, skipped}, status(e.Action))
}

func readEvents(path string) (events []event, err error) {
	content, err := os.ReadFile(path) //nolint:gosec // The developer names the file.
	if err != nil {
		return nil, err
	}
	for line := range bytes.Lines(content) {
		var e event
		if json.Unmarshal(line, &e) == nil && e.Package != "" { // A line may be torn, or come from the compiler.
			events = append(events, e)
		}
	}
	return events, nil
}

// outcome is what the events say of a test or, without a name, of its package.
type outcome struct {
	pkg, name string
	status    status
	took      time.Duration
	// own is what go test reports: the time without that of parallel subtests.
	own        time.Duration
	isParallel bool
	// standsAlone is set by labtest.MarkStandalone.
	standsAlone bool
	hasSubtests bool
	// hasCrashed is set by a data race or a panic.
	hasCrashed bool
	// why is the last line that the test has logged, or the first that its TestMain has printed.
	why   string
	began time.Time
}

// outcomes are in the order of their first events.
type outcomes []*outcome

// readOutcomes reads the output of go test -json, also that of several calls in a row. A failure stays one, whatever follows.
func readOutcomes(path string) (all outcomes, err error) {
	events, err := readEvents(path)
	if err != nil {
		return nil, err
	}
	known := map[[2]string]*outcome{}
	for _, e := range events {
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
	case "pause":
		o.isParallel = true
	case "attr":
		o.standsAlone = o.standsAlone || e.Key == labtest.StandaloneAttribute
	case "output":
		line := strings.TrimSpace(e.Output)
		// A test's log is indented, and often quotes an etcd that it has made panic.
		o.hasCrashed = o.hasCrashed || strings.Contains(line, "DATA RACE") || strings.HasPrefix(e.Output, "panic:")
		isLogged := strings.Contains(line, ".go:") && strings.Contains(line, ": ") || strings.HasPrefix(line, "panic:")
		if isLogged || o.name == "" && o.why == "" {
			o.why = line
		}
	case string(passed), string(failed), string(skipped):
		o.status, o.own = status(e.Action), time.Duration(e.Elapsed*float64(time.Second))
		o.took = max(o.own, e.Time.Sub(cmp.Or(o.began, e.Time)))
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

// listFailedTests returns the names of the top-level ones.
func (all outcomes) listFailedTests() (names []string) {
	for _, o := range all {
		if o.status == failed && o.name != "" && !strings.Contains(o.name, "/") {
			names = append(names, o.name)
		}
	}
	return names
}

// printSlowest prints the ten slowest packages and tests in some files of events. A test's time is the sum of its own
// and that of its parallel subtests: from its start to its end, it mostly waits for other tests to make room.
func (t tree) printSlowest(paths []string) error {
	packages, tests := map[string]time.Duration{}, map[string]time.Duration{}
	for _, path := range paths {
		all, err := readOutcomes(path)
		if err != nil {
			return err
		}
		for _, o := range all {
			switch top, _, isSubtest := strings.Cut(o.name, "/"); {
			case o.name == "":
				packages[o.pkg] += o.took
			case !isSubtest, o.isParallel:
				tests[o.pkg+" "+top] += o.own
			}
		}
	}
	t.printLongest("slowest packages:", packages)
	t.printLongest("slowest tests:", tests)
	return nil
}

func (t tree) printLongest(title string, took map[string]time.Duration) {
	names := slices.Sorted(maps.Keys(took))
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(took[b], took[a]) })
	fmt.Fprintln(t.out, title)
	for _, name := range names[:min(10, len(names))] {
		fmt.Fprintf(t.out, "%6.0fs  %s\n", took[name].Seconds(), name)
	}
}
