package main

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/novatui/novatui/lab/labtest"
)

// unit is what a campaign, the release check and the rotation run at a time: a package, or a test where tests take
// minutes, or a part of a long test.
type unit struct {
	// dir is the package's, relative to the tree.
	dir string
	// test is empty for the whole package.
	test string
	// part counts from 1 to the test's entry in parts. It is 0 for a test that has none.
	part int
	// fuzz makes up inputs for the test.
	fuzz       bool
	needsHosts bool
	// hasTiers is false if make test leaves nothing of it to run.
	hasTiers bool
}

// nameTest returns the name without the part, which is the key of this package's tables.
func (u unit) nameTest() string { return strings.TrimSpace(u.dir + " " + u.test) }

func (u unit) String() string {
	switch {
	case u.fuzz:
		return "fuzz " + u.nameTest()
	case u.part > 0:
		return u.nameTest() + " " + u.formatPart()
	}
	return u.nameTest()
}

func (u unit) formatPart() string { return fmt.Sprint(u.part, "/", parts[u.nameTest()]) }

// nameCampaign returns the unit's row in the table.
func (u unit) nameCampaign() string {
	switch {
	case u.fuzz:
		return "fuzzers"
	case u.test == "":
		return "packages"
	}
	return u.dir
}

// filter is the user's choice of units. The zero value has all of them.
type filter struct {
	names   *regexp.Regexp
	noHosts bool
}

func (f filter) has(u unit) bool {
	return (f.names == nil || f.names.MatchString(u.String())) && (!f.noHosts || !u.needsHosts)
}

// listUnits returns the chosen ones. The long ones come first, so that none of them runs alone at the end.
func (t tree) listUnits(ctx context.Context, chosen filter) ([]unit, error) {
	packages, err := t.listPackages(ctx, "-tags=e2e")
	if err != nil {
		return nil, err
	}
	var units []unit
	for _, p := range packages {
		units = append(units, p.listUnits()...)
	}
	units = slices.DeleteFunc(units, func(u unit) bool { return !chosen.has(u) })
	if len(units) == 0 {
		return nil, fmt.Errorf("no unit's name matches %s", chosen.names)
	}
	slices.SortStableFunc(units, func(a, b unit) int { return cmp.Compare(a.rank(), b.rank()) })
	return units, nil
}

func (u unit) rank() int {
	_, isSearch := searches[u.nameTest()]
	return slices.Index([]bool{isSearch, u.part > 0, u.needsHosts, u.test != "" && !u.fuzz, !u.fuzz, true}, true)
}

func (p testPackage) listUnits() (units []unit) {
	byTest := strings.HasPrefix(p.dir+"/", "e2e/") || p.dir == "cmd/novatui"
	if !byTest {
		units = append(units, unit{dir: p.dir, hasTiers: p.hasTiers})
	}
	for _, test := range p.tests {
		u := unit{dir: p.dir, test: test.name, needsHosts: test.needsHosts, hasTiers: p.hasTiers || test.needsHosts}
		if strings.HasPrefix(test.name, "Fuzz") {
			units = append(units, unit{dir: p.dir, test: test.name, fuzz: true})
		}
		if count := parts[u.nameTest()]; byTest {
			for u.part = min(count, 1); u.part <= count; u.part++ {
				units = append(units, u)
			}
		}
	}
	return units
}

// scope is how much of a unit runs. The zero value is everything.
type scope struct {
	// sample is the seed by which long tests choose among their cases.
	sample string
	// freshSeed is where the random searches begin, which then have a time limit.
	freshSeed uint64
}

// prepareCall returns go test at the full tier. Tests run one lab or cluster at a time, so that lanes limit the load.
func (u unit) prepareCall(s scope) call {
	c := call{name: u.String(), dirs: []string{u.dir}, lanes: 1, flags: []string{"-tags=e2e", "-count=1", "-timeout=8h", "-parallel=1"}}
	c.env = []string{labtest.TierVariable + "=" + labtest.TierFull.String(), labtest.SampleVariable + "=" + s.sample, "CLUSTERS=1"}
	if u.test != "" {
		c.tests = []string{u.test}
	}
	if u.needsHosts {
		c.lanes = hostLanes
	}
	if u.part > 0 {
		c.env = append(c.env, labtest.PartVariable+"="+u.formatPart())
	}
	if search, found := searches[u.nameTest()]; found {
		c.defaults = search.listVariables(s)
	}
	switch {
	case u.fuzz:
		// By default, Go may spend a minute on shrinking each input that reaches new code.
		c.flags = append(c.flags, "-fuzz="+quoteTests(u.test), "-fuzztime="+s.chooseFuzzTime().String(), "-fuzzminimizetime=10x")
	case u.test == "":
		c.lanes, c.race = 2, slices.Contains(concurrent, u.dir)
		c.flags = append(c.flags, "-parallel=2")
	}
	return c
}
